package dev.coordinator.cli.daemon.cron;

import dev.coordinator.client.internal.TextFiles;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * File of a crontab, which notices its changes when it is read periodically.
 *
 * <p>It compares the text, so that it also notices a replaced file or link, as in a ConfigMap. A new text counts only
 * when two readings in a row agree, because an editor may still be writing.
 */
final class CrontabFile {

    static final Duration RETRY_DELAY = Duration.ofSeconds(10);

    /** The text of the file, or why it can't be read. */
    private record Reading(String text, Optional<String> failure) {}

    private final Path path;
    private final Time time;
    private OptionalLong retrySince = OptionalLong.empty();
    private Reading accepted = new Reading("", Optional.empty());
    private Reading latest = accepted;

    CrontabFile(Path path, Time time) {
        this.time = time;
        this.path = path;
    }

    /** @throws IllegalArgumentException if the file can't be read */
    String read() {
        latest = readNow();
        return accept();
    }

    /**
     * Returns the text if it has changed.
     *
     * @throws IllegalArgumentException once, if the file can no longer be read
     */
    Optional<String> readIfChanged() {
        Reading before = latest;
        latest = Files.isRegularFile(path) || !Files.exists(path)
                ? readNow()
                : accepted; // A pipe can be read only once.
        return latest.equals(before) && (!latest.equals(accepted) || isRetryDue())
                ? Optional.of(accept())
                : Optional.empty();
    }

    /** Lets {@link #readIfChanged} return the current text once more after a delay, even if it has not changed. */
    void retryLater() {
        retrySince = accepted.failure().isEmpty() ? OptionalLong.of(time.nanoTime()) : OptionalLong.empty();
    }

    private boolean isRetryDue() {
        return retrySince.isPresent() && time.since(retrySince.getAsLong()).compareTo(RETRY_DELAY) >= 0;
    }

    private String accept() {
        retrySince = OptionalLong.empty();
        accepted = latest;
        if (accepted.failure().isPresent()) {
            throw new IllegalArgumentException(accepted.failure().get());
        }
        return accepted.text();
    }

    private Reading readNow() {
        try {
            return new Reading(TextFiles.read(path), Optional.empty());
        } catch (IOException e) {
            return new Reading(
                    "", Optional.of(TextFiles.reason(e.getCause() instanceof IOException cause ? cause : e)));
        }
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
