package dev.coordinator.host.install;

import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options of {@code install} and {@code uninstall} for other work than a service, and for the dry run. */
final class WorkOptions {

    @Option(names = "--crontab", order = 3, paramLabel = "FILE", description = "A crontab, or a directory of crontabs.")
    @Nullable
    private Path crontab;

    @Option(names = "--agent", order = 4, description = "The agent.")
    private boolean agent;

    @Option(names = "--dry-run", order = 9, description = "Only show what would change.")
    private boolean dryRun;

    Optional<Path> crontab() {
        return Optional.ofNullable(crontab);
    }

    boolean isAgent() {
        return agent;
    }

    boolean isDryRun() {
        return dryRun;
    }
}
