package dev.coordinator.client.internal.job;

import com.google.gson.JsonParser;
import dev.coordinator.client.Checkpoints;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What an operator has requested for a job. Nodes store each request as a checkpoint of its own, so that it never
 * competes with a write of the record. The primary removes a run or a resume in the write that follows it.
 *
 * @param endedPause a pause that has ended, and that the record doesn't reflect yet
 */
record PendingRequests(OptionalLong pausedAt, boolean runNow, Optional<EndedPause> endedPause) {

    static final String RUN = "job-run/";
    static final String PAUSE = "job-pause/";
    static final String RESUME = "job-resume/";

    /** Times by the clocks of the nodes. Both ends belong to the pause. */
    record EndedPause(long from, long to) {}

    static PendingRequests of(Checkpoints checkpoints, String job) {
        return new PendingRequests(
                checkpoints.get(PAUSE + job).stream()
                        .mapToLong(text -> time(text, "at"))
                        .findAny(),
                checkpoints.get(RUN + job).isPresent(),
                checkpoints.get(RESUME + job).map(text -> new EndedPause(time(text, "from"), time(text, "at"))));
    }

    boolean paused() {
        return pausedAt.isPresent();
    }

    /** Returns 0 for a damaged time. The request still counts. */
    private static long time(String request, String field) {
        return JobRecord.ifValid(
                        () -> JobRecord.time(JsonParser.parseString(request).getAsJsonObject(), field))
                .orElse(0L);
    }
}
