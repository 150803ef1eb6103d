package dev.coordinator.cli.daemon.compose;

import com.google.common.collect.Comparators;
import com.google.common.collect.Streams;
import com.google.common.primitives.Ints;
import dev.coordinator.cli.daemon.service.ContainerEngine;
import dev.coordinator.cli.daemon.service.HostCommands;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Recent crashes of one container, from a series of looks. Between two crashes, Docker shows it as running. */
final class CrashHistory {

    static final int MAX_CRASHES = 3;

    /** A container that fails at its start runs for a moment. */
    private static final Duration FIRST_PROOF = Duration.ofSeconds(3);

    /** After this time, Docker takes a start for successful. */
    private static final Duration SHORT_RUN = Duration.ofSeconds(10);

    private static final Duration LONGEST_PROOF = Duration.ofMinutes(5);

    /** A single crash must not make the project look as if its start hung. */
    private static final Duration LONGEST_UNSTEADY = Duration.ofSeconds(30);

    private int restarts;
    private int crashes;
    private Optional<Integer> lastStatus = Optional.empty();
    private Duration uptime = Duration.ZERO;

    /** How long it must run until its crashes are forgotten. */
    private Duration proof = FIRST_PROOF;

    void observe(ProjectContainer container, HostCommands commands) throws IOException {
        if (container.restarts() > restarts) {
            lastStatus = container.isRunning() ? lastExit(container, commands) : Optional.of(container.exitStatus());
            // Some workers exit with 0 from time to time, and rely on their restart.
            if (uptime.compareTo(SHORT_RUN) < 0 || lastStatus.orElse(0) != 0) {
                crashes += container.restarts() - restarts;
                proof = Comparators.min(SHORT_RUN.plus(uptime.multipliedBy(2)), LONGEST_PROOF);
            }
        }
        uptime = container.uptime(commands.time().instant());
        boolean wasStartedByHand = container.restarts() < restarts;
        if (wasStartedByHand || uptime.compareTo(proof) >= 0) {
            crashes = 0;
            proof = FIRST_PROOF;
        }
        restarts = container.restarts();
    }

    /** Once a container runs again, only the recent events have its exit status. */
    private static Optional<Integer> lastExit(ProjectContainer container, HostCommands commands) throws IOException {
        List<String> events = ContainerEngine.DOCKER.command(
                "events",
                "--since=5m",
                "--until=0s",
                "--format={{.Actor.Attributes.exitCode}}",
                "--filter=container=" + container.id(),
                "--filter=event=die");
        return Streams.findLast(commands.run(HostCommands.QUICK, events).lines())
                .map(Ints::tryParse);
    }

    boolean isSteady() {
        return uptime.compareTo(Comparators.min(proof, LONGEST_UNSTEADY)) >= 0;
    }

    /** The end of a sentence about the container. */
    Optional<String> fault() {
        return crashes < MAX_CRASHES
                ? Optional.empty()
                : Optional.of("keeps crashing"
                        + lastStatus.map(status -> " with status " + status).orElse(""));
    }
}
