package dev.coordinator.client.internal;

import dev.coordinator.text.internal.TextDecoder;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Supplier;

/** Reader of text files that users write. */
public final class TextFiles {

    private static final int MAX_BYTES = 1 << 20;

    private TextFiles() {}

    /**
     * Reads a whole file with the {@link TextDecoder}.
     *
     * @throws IOException with a message for the user that names the file
     */
    public static String read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw new IOException("longer than 1 MiB");
            }
            return TextDecoder.decode(bytes);
        } catch (IOException e) {
            if (Secrets.areIn(file.toString())) {
                // Without the cause, whose message has the secret.
                throw new IOException("a token or key was given in place of the path of its file");
            }
            throw new IOException(file + ": " + reason(e), e);
        }
    }

    /** Describes why a file can't be used. The messages of most file system exceptions only name the file. */
    public static String reason(IOException failure) {
        return switch (failure) {
            case NoSuchFileException _ -> "no such file or directory";
            case AccessDeniedException _ -> "permission denied";
            case FileSystemException system when system.getReason() != null -> system.getReason();
            default -> Objects.requireNonNullElse(failure.getMessage(), failure.toString());
        };
    }

    /** Runs a parser, and puts the origin of its text before the message of an {@link IllegalArgumentException}. */
    public static <T> T parse(Object origin, Supplier<T> parser) {
        try {
            return parser.get();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(origin + ": " + e.getMessage(), e);
        }
    }
}
