package dev.coordinator.cli.daemon.compose;

import com.google.common.collect.Comparators;
import com.google.common.collect.Streams;
import dev.coordinator.cli.daemon.service.ContainerEngine;
import dev.coordinator.cli.daemon.service.HostCommands;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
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
            int added = container.restarts() - restarts;
            List<Integer> statuses = added == 1 && !container.isRunning()
                    ? List.of(container.exitStatus())
                    : ContainerEngine.DOCKER.lastExits(container.id(), added, commands);
            lastStatus =
                    container.isRunning() ? Streams.findLast(statuses.stream()) : Optional.of(container.exitStatus());
            // Some workers exit with 0, and rely on their restart. A long run without a known status may be such a one.
            int failed = uptime.compareTo(SHORT_RUN) < 0
                    ? added - Collections.frequency(statuses, 0)
                    : statuses.size() - Collections.frequency(statuses, 0);
            if (failed > 0) {
                crashes += failed;
                proof = Comparators.min(SHORT_RUN.plus(uptime.multipliedBy(2)), LONGEST_PROOF);
            }
        }
        uptime = container.uptime(commands.time().instant());
        boolean wasStartedByHand = container.restarts() < restarts;
        if (wasStartedByHand || hasSucceeded() || uptime.compareTo(proof) >= 0) {
            crashes = 0;
            proof = FIRST_PROOF;
        }
        restarts = container.restarts();
    }

    boolean isSteady() {
        return hasSucceeded() || uptime.compareTo(Comparators.min(proof, LONGEST_UNSTEADY)) >= 0;
    }

    private boolean hasSucceeded() {
        return lastStatus.equals(Optional.of(0));
    }

    /** The end of a sentence about the container. */
    Optional<String> fault() {
        return crashes < MAX_CRASHES
                ? Optional.empty()
                : Optional.of("keeps crashing"
                        + lastStatus.map(status -> " with status " + status).orElse(""));
    }
}
