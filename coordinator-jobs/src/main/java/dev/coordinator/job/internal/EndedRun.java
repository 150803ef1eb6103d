package dev.coordinator.job.internal;

import dev.coordinator.job.internal.JobRecord.RunResult;
import java.util.OptionalInt;

/**
 * Run that has ended, as its primary reports it.
 *
 * @param result {@code OK}, {@code FAILED} or {@code INTERRUPTED}
 * @param millis its duration
 */
public record EndedRun(long due, RunResult result, long millis, OptionalInt exitStatus) {

    public EndedRun {
        millis = Math.clamp(millis, 0, JobJson.MAX_NUMBER);
    }
}
