package dev.coordinator.host.service;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * What one look has found out about the runs of a service or container. Each ended run is reported by one look only.
 *
 * @param name of the unit, the container, or the service of a project
 * @param subject for people. No other part of its member has the same
 * @param ended since the last look, in order. A stop that a command has requested is left out
 * @param uptime of the present run; zero without one
 * @param outage why it doesn't work now, and no restart is to be expected: "was stopped". The end of a sentence about it
 */
public record PartRuns(
        String name,
        String subject,
        PartRole role,
        List<PartRunEnd> ended,
        Duration uptime,
        Restarts restarts,
        Optional<String> outage) {

    public PartRuns {
        ended = List.copyOf(ended);
    }

    /** Without an outage. */
    public PartRuns(
            String name, String subject, PartRole role, List<PartRunEnd> ended, Duration uptime, Restarts restarts) {
        this(name, subject, role, ended, uptime, restarts, Optional.empty());
    }

    /** What it is to its member. */
    public enum PartRole {
        /** The member does nothing without it. */
        WHOLE,
        /** One of several containers of a project, which may be unimportant. */
        CONTAINER,
        /** The service of a timer. */
        JOB
    }

    /** What follows the end of a run. */
    public enum Restarts {
        /** The next run, as soon as systemd or the engine allows it. */
        EAGERLY,
        /** A pause that is intended, so its runs may be short. */
        PACED
    }

    /**
     * A run that has ended.
     *
     * @param length it has lasted at least this long
     * @param crash how it has failed, such as "status 3"; empty after a success, and if that isn't known
     */
    public record PartRunEnd(Duration length, Optional<String> crash) {}

    /** The value of {@code --accept} which declares that its runs may be short. */
    public String declaration() {
        return "short-runs=" + name;
    }

    PartRuns declaredBy(Collection<String> accepted) {
        return restarts == Restarts.EAGERLY && accepted.contains(declaration())
                ? new PartRuns(name, subject, role, ended, uptime, Restarts.PACED, outage)
                : this;
    }
}
