package dev.coordinator.host.guard;

import dev.coordinator.time.Time;
import java.io.BufferedReader;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** The two pipes to a guard. Java can pass no descriptor to a child, so the guard creates them, and this opens them in /proc. */
final class GuardPipes implements AutoCloseable {

    private static final int COMMANDS = 20;
    private static final int REPORTS = 21;

    private static final Duration READY_TIMEOUT = Duration.ofMinutes(1);
    private static final long LONGEST_PAUSE_MILLIS = 50;

    private final BufferedReader reports;
    private final OutputStream commands;

    private GuardPipes(Process guard) throws IOException {
        reports = new BufferedReader(
                new InputStreamReader(
                        new FileInputStream(descriptor(guard, REPORTS).toFile()), StandardCharsets.UTF_8),
                512);
        try {
            commands = new FileOutputStream(descriptor(guard, COMMANDS).toFile(), true);
        } catch (IOException e) {
            reports.close();
            throw e;
        }
    }

    /** Waits until the guard has created the pipes. From then until the first command, its descriptors stand still. */
    static GuardPipes open(Process guard, Time time) throws IOException {
        long start = time.nanoTime();
        for (long pause = 1; !Files.exists(descriptor(guard, REPORTS), LinkOption.NOFOLLOW_LINKS); pause++) {
            if (time.awaitUninterruptibly(Duration.ofMillis(Math.min(pause, LONGEST_PAUSE_MILLIS)), guard::waitFor)) {
                throw new IOException("the guard has exited with " + guard.exitValue());
            }
            if (time.since(start).compareTo(READY_TIMEOUT) > 0) {
                throw new IOException("the guard isn't ready after " + READY_TIMEOUT.toSeconds() + "s");
            }
        }
        return new GuardPipes(guard);
    }

    static Path descriptor(Process guard, int number) {
        return Path.of("/proc/" + guard.pid() + "/fd/" + number);
    }

    /** A guard that has ended takes no command. That shows as the end of its reports. */
    void send(byte[] bytes) {
        try {
            commands.write(bytes);
        } catch (IOException hasEnded) {
            return;
        }
    }

    void send(String command) {
        send((command + "\0").getBytes(StandardCharsets.US_ASCII));
    }

    /** Blocks until the next report. Returns empty when no process of the guard is left. */
    Optional<String> nextReport() throws IOException {
        return Optional.ofNullable(reports.readLine());
    }

    @Override
    public void close() throws IOException {
        try (reports) {
            commands.close();
        }
    }
}
