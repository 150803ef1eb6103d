package dev.coordinator.common.io;

import dev.coordinator.common.text.DurationText;
import dev.coordinator.time.Time;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/** Runner of a command of the system that ends soon, such as {@code systemctl} or {@code getent}. */
public final class ShortCommand {

    /** A command blocks while its pipe is full. */
    private static final Duration READ_INTERVAL = Duration.ofMillis(50);

    private static final int MAX_OUTPUT_BYTES = 4 << 20;

    /** Exit status, standard output and standard error of a command. */
    public record CommandOutcome(int status, String output, String errors) {}

    private ShortCommand() {}

    /**
     * Runs the command with an empty input, until it exits.
     *
     * @throws IOException if it can't be started, or was killed because of too much time or output
     */
    public static CommandOutcome run(ProcessBuilder command, Duration limit, Time time) throws IOException {
        String name = programOf(command.command());
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        long start = time.nanoTime();
        Process process = command.start();
        try {
            process.getOutputStream().close();
            while (true) {
                boolean hasExited = time.await(READ_INTERVAL, process::waitFor);
                output.writeBytes(writtenTo(process.getInputStream()));
                errors.writeBytes(writtenTo(process.getErrorStream()));
                if (hasExited) {
                    return new CommandOutcome(
                            process.exitValue(),
                            output.toString(StandardCharsets.UTF_8),
                            errors.toString(StandardCharsets.UTF_8));
                }
                if (time.since(start).compareTo(limit) >= 0) {
                    throw new IOException(name + " has not responded within " + DurationText.write(limit));
                }
                if (output.size() + errors.size() > MAX_OUTPUT_BYTES) {
                    throw new IOException(name + " has printed more than " + MAX_OUTPUT_BYTES + " bytes");
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException(name + " was interrupted");
        } finally {
            process.destroyForcibly();
        }
    }

    /** Returns the name of the program for messages. It looks behind {@code env}, with its options and variables. */
    public static String programOf(List<String> command) {
        return command.stream()
                .filter(word -> !word.startsWith("-") && !word.matches("\\w+=.*"))
                .map(word -> new File(word).getName())
                .filter(name -> !name.equals("env"))
                .findFirst()
                .orElse("env");
    }

    /** Doesn't wait for the end of the stream, because a daemon that the command has started may keep it open. */
    private static byte[] writtenTo(InputStream stream) throws IOException {
        return stream.readNBytes(stream.available());
    }
}
