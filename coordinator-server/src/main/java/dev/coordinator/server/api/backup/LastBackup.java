package dev.coordinator.server.api.backup;

import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.v1.ConfirmedBackup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The last backup that a client has stored and verified, in a file of the data directory. Only the client knows that, so
 * it tells each node. Safe for use by any thread.
 */
public final class LastBackup {

    private static final Pattern LINES = Pattern.compile("saved_ms=([0-9]{1,18})\nmax_age_ms=([0-9]{1,18})\n");

    private final Path file;
    private volatile Optional<ConfirmedBackup> last;

    /** A file that can't be read counts as no backup. The other nodes know the same, and the next backup replaces it. */
    public LastBackup(Path dataDirectory) {
        this.file = dataDirectory.resolve("last-backup");
        this.last = read(file);
    }

    private static Optional<ConfirmedBackup> read(Path file) {
        try {
            return (Files.exists(file) ? DurableFiles.readText(file) : Optional.<String>empty())
                    .map(LINES::matcher)
                    .filter(Matcher::matches)
                    .map(lines -> backup(Long.parseLong(lines.group(1)), Long.parseLong(lines.group(2))));
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }

    private static ConfirmedBackup backup(long savedMillis, long maxAgeMillis) {
        return ConfirmedBackup.newBuilder()
                .setSavedMs(savedMillis)
                .setMaxAgeMs(maxAgeMillis)
                .build();
    }

    /** Never blocks. */
    public Optional<ConfirmedBackup> get() {
        return last;
    }

    /** Its time in seconds since 1970; 0 if there is none. */
    public long savedSeconds() {
        return last.map(ConfirmedBackup::getSavedMs).orElse(0L) / 1_000;
    }

    /** The age at which it is overdue; 0 if that is never. */
    public long maxAgeSeconds() {
        return last.map(ConfirmedBackup::getMaxAgeMs).orElse(0L) / 1_000;
    }

    /** @param maxAgeMillis empty: as before, so that a backup by hand doesn't end the watch over the nightly ones */
    synchronized void confirm(long nowMillis, OptionalLong maxAgeMillis) throws IOException {
        long maxAge = maxAgeMillis.orElse(last.map(ConfirmedBackup::getMaxAgeMs).orElse(0L));
        DurableFiles.writeText(file, "saved_ms=" + nowMillis + "\nmax_age_ms=" + maxAge + "\n");
        last = Optional.of(backup(nowMillis, maxAge));
    }
}
