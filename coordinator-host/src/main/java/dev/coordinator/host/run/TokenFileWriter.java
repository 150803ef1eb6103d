package dev.coordinator.host.run;

import dev.coordinator.client.Registration;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.PrivateFiles;
import dev.coordinator.host.linux.RunRejectedException;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Writer that keeps the latest signed fencing token in a file for the program, readable by its user only. A variable in
 * the program's environment would keep the first token, and each is valid for one lease only. Without a token there is
 * no file.
 */
final class TokenFileWriter implements AutoCloseable {

    private static final long RETRY_MILLIS = 100;

    private final Path file;
    private final Supplier<Optional<String>> latest;
    private final Consumer<String> reporter;
    private final ScheduledExecutorService timer;
    private Optional<String> written = Optional.empty();
    private boolean failed;
    private boolean isRetryDue;
    private boolean closed;
    private Registration changes = () -> {};

    private TokenFileWriter(Path file, Supplier<Optional<String>> latest, Consumer<String> reporter, Time time) {
        this.file = file;
        this.latest = latest;
        this.reporter = reporter;
        this.timer = time.newScheduler(
                Thread.ofPlatform().daemon().name("token-file").factory());
    }

    /**
     * Starts to update the file.
     *
     * @param onChange registers a listener for the changes of the token
     * @throws RunRejectedException when an old file can't be removed
     */
    static TokenFileWriter start(
            Path file,
            Supplier<Optional<String>> latest,
            Function<Runnable, Registration> onChange,
            Consumer<String> reporter,
            Time time) {
        TokenFileWriter followed = new TokenFileWriter(file, latest, reporter, time);
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            throw new RunRejectedException(ExitStatus.FAILED, "Can't remove " + file + ": " + e);
        }
        followed.changes = onChange.apply(followed::update);
        followed.update();
        return followed;
    }

    private synchronized void update() {
        Optional<String> token = latest.get();
        if (closed || token.equals(written)) {
            return;
        }
        try {
            if (token.isPresent()) {
                replace(token.get());
            } else {
                Files.deleteIfExists(file);
            }
            written = token;
            failed = false;
        } catch (IOException | UncheckedIOException e) {
            if (!failed) {
                failed = true;
                reporter.accept("Can't write the fencing token to " + file + ", trying again: " + e);
            }
            if (!isRetryDue) {
                isRetryDue = true;
                var _ = timer.schedule(this::retry, RETRY_MILLIS, TimeUnit.MILLISECONDS);
            }
        }
    }

    private synchronized void retry() {
        isRetryDue = false;
        update();
    }

    /** Replaces the file atomically: a reader always sees a complete token. */
    private void replace(String token) throws IOException {
        Path next = file.resolveSibling(file.getFileName() + ".new");
        Files.deleteIfExists(next);
        PrivateFiles.create(next, (token + "\n").getBytes(StandardCharsets.US_ASCII));
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Stops, and removes the file. */
    @Override
    public void close() {
        changes.close();
        synchronized (this) {
            closed = true;
            timer.shutdownNow();
            try {
                Files.deleteIfExists(file);
            } catch (IOException e) {
                reporter.accept("Can't remove " + file + ": " + e);
            }
        }
    }
}
