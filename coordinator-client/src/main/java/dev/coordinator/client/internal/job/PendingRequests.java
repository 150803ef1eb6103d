package dev.coordinator.client.internal.job;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import dev.coordinator.client.Checkpoints;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * What an operator has requested for a job. Nodes store each request as a checkpoint of its own, so that it never
 * competes with a write of the record. The primary removes a run or a resume in the write that follows it.
 *
 * @param endedPauses pauses that have ended, and that the record doesn't reflect yet; oldest first
 */
record PendingRequests(OptionalLong pausedAt, boolean runNow, List<EndedPause> endedPauses) {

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
                checkpoints.get(RESUME + job).map(PendingRequests::endedPauses).orElse(List.of()));
    }

    /** A resume lists the pauses of earlier ones that no primary has followed yet. */
    private static List<EndedPause> endedPauses(String resume) {
        List<String> all = new ArrayList<>(JobRecord.ifValid(() -> {
                    JsonElement earlier =
                            JsonParser.parseString(resume).getAsJsonObject().get("earlier");
                    return earlier == null
                            ? List.<String>of()
                            : earlier.getAsJsonArray().asList().stream()
                                    .map(JsonElement::toString)
                                    .toList();
                })
                .orElse(List.of()));
        all.add(resume);
        return all.stream()
                .map(pause -> new EndedPause(time(pause, "from"), time(pause, "at")))
                .toList();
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
