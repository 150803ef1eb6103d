package dev.coordinator.cli.daemon.install;

import com.google.common.collect.Range;
import dev.coordinator.cli.command.DurationConverter;
import dev.coordinator.cli.command.UsageException;
import dev.coordinator.common.text.DurationText;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options of {@code install} for a project of Compose. The unit of coordctl doesn't receive them. */
final class ProjectOptions {

    private static final Duration MIN_START_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration MAX_START_TIMEOUT = Duration.ofDays(1);

    @Option(
            names = "--start-timeout",
            order = 7,
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description =
                    "How long a project of Compose may take to start, including the recovery of a database. Default: 10m.")
    @Nullable
    private Duration startTimeout;

    @Option(
            names = "--accept-changes",
            order = 7,
            description = "Install a project of Compose although that changes its name, its mounts or its variables.")
    private boolean acceptsChanges;

    Optional<Duration> startTimeout() {
        return Optional.ofNullable(startTimeout);
    }

    boolean acceptsChanges() {
        return acceptsChanges;
    }

    void validate(boolean hasProject) {
        if (!hasProject && (startTimeout != null || acceptsChanges)) {
            throw new UsageException((acceptsChanges ? "--accept-changes" : "--start-timeout") + " needs --compose.");
        }
        if (startTimeout != null
                && !Range.closed(MIN_START_TIMEOUT, MAX_START_TIMEOUT).contains(startTimeout)) {
            throw new UsageException("--start-timeout must be between " + DurationText.write(MIN_START_TIMEOUT)
                    + " and " + DurationText.write(MAX_START_TIMEOUT) + ", not " + DurationText.write(startTimeout)
                    + ".");
        }
    }
}
