package dev.coordinator.host.run;

import com.google.common.collect.Comparators;
import java.time.Duration;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** Restart policy: whether and when a program that has exited is started again. Not thread-safe. */
final class RestartPolicy {

    /** When to restart. */
    enum Mode {
        NEVER,
        ON_FAILURE,
        ALWAYS
    }

    /** Once a program has run this long, earlier failures no longer count. */
    static final Duration STABLE_UPTIME = Duration.ofMinutes(1);

    private final Mode mode;
    private final Duration first;
    private final Duration longest;
    private final int limit;
    private final RandomGenerator random;
    private int consecutiveRestarts;

    /**
     * Creates a policy without any failures yet.
     *
     * @param first doubled with every restart in a row, up to {@code longest}
     * @param limit maximum number of restarts in a row
     */
    RestartPolicy(Mode mode, Duration first, Duration longest, int limit, RandomGenerator random) {
        this.mode = mode;
        this.first = first;
        this.longest = longest;
        this.limit = limit;
        this.random = random;
    }

    /** Records an exit. Returns the delay until the restart; empty if there is none. */
    Optional<Duration> nextDelay(int status, Duration ranFor) {
        if (ranFor.compareTo(STABLE_UPTIME) >= 0) {
            consecutiveRestarts = 0;
        }
        boolean wanted = mode == Mode.ALWAYS || (mode == Mode.ON_FAILURE && status != 0);
        if (!wanted || consecutiveRestarts >= limit) {
            return Optional.empty();
        }
        Duration doubled = first.multipliedBy(1L << Math.min(consecutiveRestarts, 20));
        Duration ceiling = Comparators.min(doubled, longest);
        consecutiveRestarts++;
        return Optional.of(Duration.ofMillis((long) (ceiling.toMillis() * (0.5 + random.nextDouble() / 2))));
    }
}
