package dev.coordinator.common.io;

import dev.coordinator.common.text.SizeText;
import dev.coordinator.text.internal.TextDecoder;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;

/** Reads text files that operators write, up to a maximum size. */
public final class BoundedTextFile {

    /** Maximum length of a file. */
    public static final int MAX_BYTES = 1 << 20;

    private BoundedTextFile() {}

    /** The file cannot be read. The message continues the file's name: {@code does not exist}. */
    public static final class UnreadableException extends IOException {

        public UnreadableException(String why) {
            super(why);
        }

        /** The message, never null. */
        public String why() {
            return String.valueOf(getMessage());
        }
    }

    /** Text of {@code file}, from the {@link TextDecoder}. */
    public static String read(Path file) throws UnreadableException {
        try (InputStream in = Files.newInputStream(file)) {
            return read(in);
        } catch (NoSuchFileException _) {
            throw new UnreadableException("does not exist");
        } catch (AccessDeniedException _) {
            throw new UnreadableException("is not readable by this user");
        } catch (UnreadableException | CharConversionException e) {
            throw new UnreadableException(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw new UnreadableException("cannot be read: " + e.getMessage());
        }
    }

    /** As above, for a stream, which stays open. */
    public static String read(InputStream in) throws IOException {
        byte[] bytes = in.readNBytes(MAX_BYTES + 1);
        if (bytes.length > MAX_BYTES) {
            throw new UnreadableException("must be no longer than " + SizeText.write(MAX_BYTES));
        }
        return TextDecoder.decode(bytes);
    }

    /** Whether every user of this machine may read the file; false if the file system has no such permissions. */
    public static boolean isWorldReadable(Path file) {
        try {
            return Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ);
        } catch (IOException | UnsupportedOperationException unknown) {
            return false;
        }
    }
}
