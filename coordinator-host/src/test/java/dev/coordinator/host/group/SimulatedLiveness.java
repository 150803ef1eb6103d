package dev.coordinator.host.group;

import dev.coordinator.host.group.GroupEvent.LivenessFailed;
import dev.coordinator.host.group.GroupEvent.LivenessPassed;
import java.time.Duration;
import java.util.Optional;

/** The liveness check of one start, with the default interval and failures. */
final class SimulatedLiveness {

    static final Duration INTERVAL = Duration.ofSeconds(10);

    private static final int FAILURES = 3;

    private final long attempt;
    private final Duration startPeriodEnd;

    private Duration nextProbe;
    private boolean hasPassed;
    private int failures;

    SimulatedLiveness(long attempt, Duration now, Duration startPeriod) {
        this.attempt = attempt;
        this.startPeriodEnd = now.plus(startPeriod);
        this.nextProbe = now.plus(INTERVAL);
    }

    static Duration timeToPass(Duration startPeriod) {
        return startPeriod.plus(INTERVAL.multipliedBy(FAILURES));
    }

    Optional<GroupEvent> tick(Duration now, boolean responds) {
        if (now.compareTo(nextProbe) < 0) {
            return Optional.empty();
        }
        nextProbe = now.plus(INTERVAL);
        if (responds) {
            boolean isFirst = !hasPassed;
            hasPassed = true;
            failures = 0;
            return isFirst ? Optional.of(new LivenessPassed(attempt)) : Optional.empty();
        }
        boolean counts = hasPassed || now.compareTo(startPeriodEnd) >= 0;
        return counts && ++failures == FAILURES
                ? Optional.of(new LivenessFailed(attempt, "the liveness check has failed"))
                : Optional.empty();
    }
}
