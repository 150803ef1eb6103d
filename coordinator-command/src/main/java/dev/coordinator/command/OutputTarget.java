package dev.coordinator.command;

import dev.coordinator.common.io.DurableFiles;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;

/**
 * Place where the user wants a result: a file, or a stream. {@code -} is standard output; a pipe or a character device
 * is written to. A link is followed. None of them is ever replaced by a file.
 */
public record OutputTarget(CommandContext context, Path path) {

    private static final Set<String> STANDARD_OUTPUT = Set.of("-", "/dev/stdout", "/dev/fd/1", "/proc/self/fd/1");
    private static final int FILE_TYPE = 0170000;
    private static final int PIPE = 0010000;
    private static final int CHARACTER_DEVICE = 0020000;

    private boolean isStandardOutput() {
        return STANDARD_OUTPUT.contains(path.toString());
    }

    public boolean isStream() {
        try {
            return isStandardOutput()
                    || Set.of(PIPE, CHARACTER_DEVICE).contains((int) Files.getAttribute(path, "unix:mode") & FILE_TYPE);
        } catch (IOException | UnsupportedOperationException missing) {
            return false;
        }
    }

    /** Refuses to write a result that is no text to the terminal. */
    public void requireNoTerminal() {
        if (isStandardOutput() && context.layout().isTerminal()) {
            throw new UsageException("Standard output is a terminal. Name a file, or use a pipe.");
        }
    }

    /** Opens the stream; for a pipe, this waits for a reader. Standard output stays open when it is closed. */
    public OutputStream openStream() throws IOException {
        if (!isStandardOutput()) {
            return Files.newOutputStream(path, StandardOpenOption.WRITE);
        }
        return new BufferedOutputStream(context.binaryOut()) {
            @Override
            public void close() throws IOException {
                flush();
            }
        };
    }

    /**
     * Writes the whole result: to the stream, or to a new file that only its owner may read.
     *
     * @throws FileAlreadyExistsException if anything else has that name
     */
    public void create(byte[] content) throws IOException {
        if (isStream()) {
            try (OutputStream out = openStream()) {
                out.write(content);
            }
        } else if (Files.exists(path)) {
            throw new FileAlreadyExistsException(path.toString());
        } else {
            PrivateFiles.create(DurableFiles.regularTarget(path), content);
        }
    }

    /** Prints the report about the result: to standard error if the result itself is on standard output. */
    public void report(Runnable print) {
        if (isStandardOutput()) {
            context.printToStandardError(print);
        } else {
            print.run();
        }
    }

    /** The name for messages. */
    @Override
    public String toString() {
        return isStandardOutput() ? "standard output" : path.toString();
    }
}
