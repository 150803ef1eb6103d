package dev.coordinator.host.state;

import dev.coordinator.command.CommandContext;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Option for the root of the {@link StateDirectory}. */
public final class StateOptions {

    @Option(
            names = "--state-dir",
            order = 40,
            paramLabel = "DIR",
            description =
                    "Directory that records earlier processes of this host. Default: 'coordctl' in XDG_STATE_HOME, or "
                            + "in ~/.local/state. Without a home directory: coordctl-UID in TMPDIR or /tmp.")
    @Nullable
    private Path directory;

    /**
     * Returns the absolute path of the root.
     *
     * @throws RunRejectedException if the user has no home directory, and no private one can be created
     */
    public Path root(CommandContext context) {
        return (directory == null ? defaultRoot(context) : directory).toAbsolutePath();
    }

    /** Like {@link #root}, but creates nothing; empty if the user has no home directory. */
    public Optional<Path> rootIfKnown(CommandContext context) {
        return Optional.ofNullable(directory).or(context::stateDirectory);
    }

    private static Path defaultRoot(CommandContext context) {
        return context.stateDirectory().orElseGet(() -> StateRoots.of(context).withoutHome());
    }
}
