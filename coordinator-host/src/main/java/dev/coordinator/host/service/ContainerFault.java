package dev.coordinator.host.service;

import java.util.List;
import java.util.Optional;

/**
 * Reason why a container doesn't work although it is up.
 *
 * @param text the end of a sentence about it. It quotes no output of its health check, which may have passwords
 * @param isProven false if its health check can't be run, or has not run again since it has found the container unhealthy
 */
public record ContainerFault(String text, boolean isProven) {

    private static final int USUAL_RETRIES = 3;

    /** With these, a shell reports that it can't run a command. */
    private static final List<Integer> STATUSES_OF_SHELL = List.of(126, 127);

    /** Reads the output of {@code inspect}. */
    public static Optional<ContainerFault> of(EngineData container) {
        String status = container.text("State", "Status");
        if (status.equals("paused")) {
            return Optional.of(new ContainerFault("is paused", true));
        }
        boolean isUnhealthy = status.equals("running")
                && container.text("State", "Health", "Status").equals("unhealthy");
        return isUnhealthy ? Optional.of(ofHealthCheck(container)) : Optional.empty();
    }

    private static ContainerFault ofHealthCheck(EngineData container) {
        String text = "is unhealthy: its health check ";
        EngineData probe = lastProbe(container);
        int status = probe.number("ExitCode");
        if (probe.text("Output").contains("exec failed") || STATUSES_OF_SHELL.contains(status)) {
            return new ContainerFault(text + "can't be run" + ErrorCauses.causeIn(probe.text("Output")), false);
        }
        int retries = container.number("Config", "Healthcheck", "Retries");
        return new ContainerFault(
                text + (status > 0 ? "exits with " + status : "doesn't complete"),
                container.number("State", "Health", "FailingStreak") > (retries > 0 ? retries : USUAL_RETRIES));
    }

    /** Returns the latest run of its health check; empty data without one. */
    public static EngineData lastProbe(EngineData container) {
        List<EngineData> probes = container.items("State", "Health", "Log");
        return probes.isEmpty() ? container.at("State", "Health", "Log") : probes.getLast();
    }

    /** Returns the {@linkplain PartRuns#outage outage} that it proves. */
    public Optional<String> outage() {
        return isProven ? Optional.of(text) : Optional.empty();
    }
}
