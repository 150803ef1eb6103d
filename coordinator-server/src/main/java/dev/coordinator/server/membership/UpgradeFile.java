package dev.coordinator.server.membership;

import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.lease.RulesVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * File of the data directory with this node's {@link UpgradeProgress}. Not thread-safe.
 *
 * <p>The release of a rollback may leave it unchanged. So the file names the generation of the log, which changes whenever any
 * release opens the log. If that differs at the next start, another release has run, and the time begins again.
 */
public final class UpgradeFile {

    private static final Pattern LINES = Pattern.compile("rules=([0-9]{1,9})\nlog=(.*)\nprogress=(.*)\n");

    private final Path file;
    private final Supplier<String> logGeneration;
    private final UpgradeProgress atStart;
    private String savedGeneration = "";

    /**
     * Reads the file. Call it before the log is opened. A damaged file counts as none: the time begins again, and the
     * other nodes know the hold.
     *
     * @param logGeneration one line; may wait for the disk
     */
    public UpgradeFile(Path dataDirectory, Supplier<String> logGeneration) {
        this.file = dataDirectory.resolve("upgrade");
        this.logGeneration = logGeneration;
        this.atStart = readText(file)
                .map(LINES::matcher)
                .filter(Matcher::matches)
                .flatMap(lines -> progress(lines, logGeneration.get()))
                .orElse(UpgradeProgress.NONE);
    }

    private static Optional<String> readText(Path file) {
        try {
            return Files.exists(file) ? DurableFiles.readText(file) : Optional.empty();
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }

    private static Optional<UpgradeProgress> progress(Matcher lines, String generation) {
        boolean continues =
                Integer.parseInt(lines.group(1)) == RulesVersion.latestNumber() && generation.equals(lines.group(2));
        return UpgradeProgress.parse(lines.group(3))
                .map(stored -> continues ? stored : new UpgradeProgress(Duration.ZERO, stored.hold()));
    }

    UpgradeProgress atStart() {
        return atStart;
    }

    /** Whether the log was opened since the last attempt to save. */
    boolean isOutdated() {
        return !savedGeneration.equals(logGeneration.get());
    }

    void save(UpgradeProgress progress) throws IOException {
        savedGeneration = logGeneration.get();
        DurableFiles.writeText(
                file,
                "rules=" + RulesVersion.latestNumber() + "\nlog=" + savedGeneration + "\nprogress=" + progress.text()
                        + "\n");
    }
}
