package dev.coordinator.host.cron;

import dev.coordinator.client.internal.TextFiles;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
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
    private record CrontabText(String text, Optional<String> failure) {}

    private final Path path;
    private final boolean mustBeProtected;
    private final Time time;
    private OptionalLong retrySince = OptionalLong.empty();
    private CrontabText accepted = new CrontabText("", Optional.of("it is not a regular file"));
    private CrontabText latest = accepted;
    private boolean wasRead;

    CrontabFile(Path path, Time time) {
        this(path, false, time);
    }

    /** @param mustBeProtected whether it is rejected if others could have written it, as cron does in /etc/cron.d */
    CrontabFile(Path path, boolean mustBeProtected, Time time) {
        this.mustBeProtected = mustBeProtected;
        this.time = time;
        this.path = path;
    }

    /** @throws IllegalArgumentException if the file can't be read */
    String read() {
        latest = isPipe() && (wasRead || mustBeProtected) ? accepted : readNow();
        wasRead = true;
        return accept();
    }

    /**
     * Returns the text if it has changed.
     *
     * @throws IllegalArgumentException once, if the file can no longer be read
     */
    Optional<String> readIfChanged() {
        CrontabText before = latest;
        latest = isPipe() ? accepted : readNow();
        return latest.equals(before) && (!latest.equals(accepted) || isRetryDue())
                ? Optional.of(accept())
                : Optional.empty();
    }

    /** Lets {@link #readIfChanged} return the current text once more after a delay, even if it has not changed. */
    void retryLater() {
        retrySince = accepted.failure().isEmpty() ? OptionalLong.of(time.nanoTime()) : OptionalLong.empty();
    }

    /** A pipe can be read only once. */
    private boolean isPipe() {
        return Files.exists(path) && !Files.isRegularFile(path);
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

    private CrontabText readNow() {
        try {
            Optional<String> exposure = mustBeProtected ? exposure() : Optional.empty();
            return new CrontabText(exposure.isEmpty() ? TextFiles.read(path) : "", exposure);
        } catch (IOException e) {
            return new CrontabText(
                    "", Optional.of(TextFiles.reason(e.getCause() instanceof IOException cause ? cause : e)));
        }
    }

    private Optional<String> exposure() throws IOException {
        PosixFileAttributes attributes = Files.readAttributes(path, PosixFileAttributes.class);
        boolean isOfRoot = Files.getAttribute(path, "unix:uid").equals(0);
        if (!isOfRoot && !attributes.owner().equals(Files.getOwner(Path.of("/proc/self")))) {
            return Optional.of("it belongs to " + attributes.owner().getName()
                    + ", who could then run commands as the user of coordctl");
        }
        // A user's own group usually has no other member.
        boolean isOpen = attributes.permissions().contains(PosixFilePermission.OTHERS_WRITE)
                || (isOfRoot && attributes.permissions().contains(PosixFilePermission.GROUP_WRITE));
        return isOpen ? Optional.of("other users may write it. Run: chmod go-w") : Optional.empty();
    }

    Path path() {
        return path;
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
