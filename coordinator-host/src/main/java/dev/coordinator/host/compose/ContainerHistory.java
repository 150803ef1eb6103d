package dev.coordinator.host.compose;

import dev.coordinator.host.service.ContainerEngine;
import dev.coordinator.host.service.ContainerRuns;
import dev.coordinator.host.service.HostCommands;
import dev.coordinator.host.service.PartRuns;
import dev.coordinator.host.service.PartRuns.PartRunEnd;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The runs of one container of a project, and whether they let the project count as ready. */
final class ContainerHistory {

    /** A container that fails at its start runs for a moment. */
    private static final Duration FIRST_PROOF = Duration.ofSeconds(3);

    /** After this time, Docker takes a start for successful. */
    private static final Duration PROOF_AFTER_CRASH = Duration.ofSeconds(10);

    private final ContainerRuns runs;
    private final Time time;

    /** How long it must run to be steady. */
    private Duration proof = FIRST_PROOF;

    private final List<PartRunEnd> unreported = new ArrayList<>();

    ContainerHistory(HostCommands commands) {
        this.runs = new ContainerRuns(ContainerEngine.DOCKER, commands);
        this.time = commands.time();
    }

    /** Returns whether it has run for a moment, or its last run has not crashed. */
    boolean observe(ProjectContainer container) throws IOException {
        for (PartRunEnd run : runs.observe(container.look())) {
            unreported.add(run);
            proof = run.crash().isPresent() ? PROOF_AFTER_CRASH : Duration.ZERO;
        }
        return container.uptime(time.instant()).compareTo(proof) >= 0;
    }

    /** Each ended run is in one report only. */
    PartRuns report(ProjectContainer container, PartRuns.PartRole role, Optional<String> outage) {
        PartRuns report = new PartRuns(
                container.service(),
                "the container " + container.name(),
                role,
                unreported,
                container.uptime(time.instant()),
                container.isUp() ? PartRuns.Restarts.EAGERLY : PartRuns.Restarts.PACED,
                outage);
        unreported.clear();
        return report;
    }
}
