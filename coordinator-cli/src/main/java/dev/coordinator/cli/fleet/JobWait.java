package dev.coordinator.cli.fleet;

import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.OptionalLong;
import picocli.CommandLine.Option;

/** The time that a command waits for running jobs before it moves their primaries. All pools share it. */
final class JobWait {

    /** Pause between two looks at a job. */
    static final Duration POLL = Duration.ofMillis(500);

    @Option(
            names = "--wait-for-jobs",
            order = 15,
            paramLabel = "DURATION",
            defaultValue = "10m",
            description = "Wait at most this long for running jobs, in all pools together. Default: ${DEFAULT-VALUE}.")
    private Duration limit = Duration.ZERO;

    private OptionalLong beganNanos = OptionalLong.empty();

    /** Whether the time is used up. It begins with the first call. */
    synchronized boolean isOver(Time time) {
        if (beganNanos.isEmpty()) {
            beganNanos = OptionalLong.of(time.nanoTime());
        }
        return time.since(beganNanos.getAsLong()).compareTo(limit) >= 0;
    }
}
