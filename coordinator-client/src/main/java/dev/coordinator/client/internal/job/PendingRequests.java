package dev.coordinator.client.internal.job;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.coordinator.client.Checkpoints;
import java.util.Optional;

/**
 * What an operator has requested for a job. Nodes store each request as a checkpoint of its own, so that it never
 * competes with a write of the record. The primary removes a run or a resume in the write that follows it.
 *
 * @param endedPause a pause that has ended, and that the record doesn't reflect yet
 */
record PendingRequests(boolean paused, boolean runNow, Optional<EndedPause> endedPause) {

    static final String RUN = "job-run/";
    static final String PAUSE = "job-pause/";
    static final String RESUME = "job-resume/";

    static final PendingRequests NONE = new PendingRequests(false, false, Optional.empty());

    /** Times by the clocks of the nodes. Both ends belong to the pause. */
    record EndedPause(long from, long to) {}

    static PendingRequests of(Checkpoints checkpoints, String job) {
        return new PendingRequests(
                checkpoints.get(PAUSE + job).isPresent(),
                checkpoints.get(RUN + job).isPresent(),
                checkpoints.get(RESUME + job).map(PendingRequests::endedPause));
    }

    /** Damaged times skip nothing. */
    private static EndedPause endedPause(String text) {
        return JobRecord.ifValid(() -> {
                    JsonObject json = JsonParser.parseString(text).getAsJsonObject();
                    return new EndedPause(JobRecord.time(json, "from"), JobRecord.time(json, "at"));
                })
                .orElse(new EndedPause(0, 0));
    }
}
