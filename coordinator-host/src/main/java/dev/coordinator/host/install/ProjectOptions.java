package dev.coordinator.host.install;

import com.google.common.collect.Range;
import dev.coordinator.command.DurationConverter;
import dev.coordinator.command.UsageException;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.host.compose.ProjectMounts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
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
            description =
                    "Install a project of Compose although that changes its name, files, mounts, variables, ports or commands.")
    private boolean acceptsChanges;

    @Option(
            names = "--optional-mount",
            order = 7,
            paramLabel = "FOLDER",
            description = "Start a project of Compose also while this folder isn't mounted. Repeatable.")
    private List<Path> optionalMounts = new ArrayList<>();

    private boolean keepsInstalled;

    /** For a command that only gives an installed group a crontab. */
    static ProjectOptions asInstalled() {
        ProjectOptions options = new ProjectOptions();
        options.keepsInstalled = true;
        return options;
    }

    boolean keepsInstalled() {
        return keepsInstalled;
    }

    /**
     * Returns the paths without whose mounts the project must not start.
     *
     * @throws UsageException if an optional folder has none of the paths
     */
    List<String> required(List<String> paths) {
        List<String> required = new ArrayList<>(paths);
        for (Path folder : optionalMounts) {
            List<String> optional = ProjectMounts.below(folder.normalize(), paths);
            if (optional.isEmpty()) {
                throw new UsageException("--optional-mount: the project mounts nothing in '"
                        + SanitizedText.of(folder.toString()) + "'.");
            }
            required.removeAll(optional);
        }
        return required;
    }

    /** The options that the next {@code install} needs again. */
    Stream<String> lasting() {
        return Stream.concat(
                startTimeout().map(limit -> "--start-timeout=" + DurationText.write(limit)).stream(),
                optionalMounts.stream().map(folder -> "--optional-mount=" + folder));
    }

    Optional<Duration> startTimeout() {
        return Optional.ofNullable(startTimeout);
    }

    boolean acceptsChanges() {
        return acceptsChanges;
    }

    void validate(boolean hasProject) {
        if (!hasProject && (startTimeout != null || acceptsChanges || !optionalMounts.isEmpty())) {
            throw new UsageException("Each of --start-timeout, --accept-changes and --optional-mount needs --compose.");
        }
        for (Path folder : optionalMounts) {
            if (!folder.isAbsolute() || folder.normalize().getNameCount() == 0) {
                throw new UsageException("--optional-mount must be a full path below /, not '"
                        + SanitizedText.of(folder.toString()) + "'.");
            }
        }
        if (startTimeout != null
                && !Range.closed(MIN_START_TIMEOUT, MAX_START_TIMEOUT).contains(startTimeout)) {
            throw new UsageException("--start-timeout must be between " + DurationText.write(MIN_START_TIMEOUT)
                    + " and " + DurationText.write(MAX_START_TIMEOUT) + ", not " + DurationText.write(startTimeout)
                    + ".");
        }
    }
}
