package dev.coordinator.common.io;

import dev.coordinator.common.text.SizeText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;

/** Reads text files that operators write, up to a maximum size and in the encoding of their byte order mark. */
public final class BoundedTextFile {

    /** Maximum length of a file. */
    public static final int MAX_BYTES = 1 << 20;

    private static final char MARK = '\uFEFF';

    private BoundedTextFile() {}

    /** The file cannot be read. The message continues the file's name: {@code does not exist}. */
    public static final class UnreadableException extends IOException {

        private static final long serialVersionUID = 1L;

        public UnreadableException(String why) {
            super(why);
        }

        /** The message, never null. */
        public String why() {
            return String.valueOf(getMessage());
        }
    }

    /**
     * Text of {@code file}, without its byte order mark.
     *
     * @param unmarked encoding of a file without a byte order mark; invalid bytes become U+FFFD
     */
    public static String read(Path file, Charset unmarked) throws UnreadableException {
        try (InputStream in = Files.newInputStream(file)) {
            return read(in, unmarked);
        } catch (NoSuchFileException e) {
            throw new UnreadableException("does not exist");
        } catch (AccessDeniedException e) {
            throw new UnreadableException("is not readable by this user");
        } catch (UnreadableException e) {
            throw e;
        } catch (IOException e) {
            throw new UnreadableException("cannot be read: " + e.getMessage());
        }
    }

    /** As above, for a stream, which stays open. */
    public static String read(InputStream in, Charset unmarked) throws IOException {
        byte[] bytes = in.readNBytes(MAX_BYTES + 1);
        if (bytes.length > MAX_BYTES) {
            throw new UnreadableException("must be no longer than " + SizeText.write(MAX_BYTES));
        }
        return decode(bytes, unmarked);
    }

    /** Whether every user of this machine may read the file; false if the file system has no such permissions. */
    public static boolean isWorldReadable(Path file) {
        try {
            return Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ);
        } catch (IOException | UnsupportedOperationException unknown) {
            return false;
        }
    }

    private static String decode(byte[] bytes, Charset unmarked) {
        int first = bytes.length < 2 ? -1 : ((bytes[0] & 0xff) << 8) | (bytes[1] & 0xff);
        Charset charset = switch (first) {
            case 0xFEFF -> StandardCharsets.UTF_16BE;
            case 0xFFFE -> StandardCharsets.UTF_16LE;
            case 0xEFBB -> StandardCharsets.UTF_8;
            default -> unmarked;
        };
        String text = new String(bytes, charset);
        return !text.isEmpty() && text.charAt(0) == MARK ? text.substring(1) : text;
    }
}
