package dev.coordinator.host.liveness;

import dev.coordinator.common.text.DurationText;
import java.time.Duration;
import java.util.Optional;

/** One attempt of a health check or a liveness check. */
@FunctionalInterface
interface Probe {

    /**
     * Makes the attempt, and returns within the timeout.
     *
     * @return why it has failed, as the rest of a sentence about the probe: "exited with 1"; empty after a success
     */
    Optional<String> failure(Duration timeout) throws InterruptedException, NoVerdictException;

    /** The failure of an attempt that was cut off. */
    static Optional<String> timedOut(Duration timeout) {
        return Optional.of("took longer than " + DurationText.exact(timeout.toMillis()));
    }
}
