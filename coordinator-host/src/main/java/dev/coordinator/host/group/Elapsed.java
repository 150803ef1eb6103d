package dev.coordinator.host.group;

import java.time.Duration;
import java.util.Optional;

/** Arithmetic for the times of the state machine, which count from its creation. */
final class Elapsed {

    private Elapsed() {}

    /** Returns since when a condition has held without a break. */
    static Optional<Duration> since(boolean holds, Optional<Duration> earlier, Duration now) {
        return holds ? Optional.of(earlier.orElse(now)) : Optional.empty();
    }

    static boolean atLeast(Duration length, Optional<Duration> since, Duration now) {
        return since.isPresent() && atLeast(length, since.get(), now);
    }

    static boolean atLeast(Duration length, Duration since, Duration now) {
        return now.minus(since).compareTo(length) >= 0;
    }
}
