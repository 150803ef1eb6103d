package dev.coordinator.job.internal;

import static dev.coordinator.job.internal.JobNames.PAUSE;
import static dev.coordinator.job.internal.JobNames.RECORD;
import static dev.coordinator.job.internal.JobNames.RESUME;
import static dev.coordinator.job.internal.JobNames.RUN;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An operator's requests for one job: run, pause and resume. Each is a checkpoint beside the record of the job, so no
 * request can overwrite what the primary records. The primary removes a run or a resume when it has followed it, and
 * never touches a pause.
 *
 * <p>The methods that make a request return the checkpoints to change; none if the request is in effect already.
 *
 * <p>A resume has room for nine pauses. A further one is merged with
 * the last, so the due times between those two are skipped as well.
 *
 * @param checkpoints all those of the job's pool
 */
public record PendingRequests(Map<String, String> checkpoints, String job) {

    /** Author of the pause that a job of a crontab has left in its own pool, when it has moved into that of the crontab. */
    public static final String MOVER = "coordctl cron";

    private static final int MAX_NOTE_CHARACTERS = 80;
    private static final int MAX_EARLIER_PAUSES = 8;

    public record JobPause(long at, String by, String reason) {}

    /** Times by the clocks of the nodes. Both ends belong to the pause. */
    public record EndedPause(long from, long to) {}

    public boolean runNow() {
        return has(RUN);
    }

    /** Returns when the run was requested; 0 if that is unknown. */
    public long runRequestedAt() {
        return time(RUN, "at");
    }

    public boolean paused() {
        return has(PAUSE);
    }

    /** Whether the job has left this pool; see {@link #MOVER}. */
    public boolean hasMoved() {
        return currentPause().filter(pause -> pause.by().equals(MOVER)).isPresent();
    }

    public Optional<JobPause> currentPause() {
        return stored(PAUSE)
                .map(pause ->
                        new JobPause(time(pause, "at"), JobJson.text(pause, "by"), JobJson.text(pause, "reason")));
    }

    /** Returns the time of the resume that waits for the primary; 0 if there is none. */
    public long resumedAt() {
        return time(RESUME, "at");
    }

    /** Returns the pauses that have ended, and that the record doesn't reflect yet; oldest first. */
    public List<EndedPause> endedPauses() {
        List<JsonElement> pauses = new ArrayList<>();
        stored(RESUME).ifPresent(resume -> {
            if (resume.get("earlier") instanceof JsonArray earlier) {
                pauses.addAll(earlier.asList());
            }
            pauses.add(resume);
        });
        return pauses.stream()
                .map(pause -> new EndedPause(time(pause, "from"), time(pause, "at")))
                .toList();
    }

    public Map<String, String> run(long nowSeconds) {
        return has(RUN) ? Map.of() : Map.of(RUN + job, "{\"at\":" + nowSeconds + "}");
    }

    public Map<String, String> pause(String by, String reason, long nowSeconds) {
        JsonObject pause = new JsonObject();
        pause.addProperty("at", nowSeconds);
        // Even when empty, these make a pause larger than the resume that replaces it. So a resume always has room.
        pause.addProperty("by", shortened(by));
        pause.addProperty("reason", shortened(reason));
        return has(PAUSE) ? Map.of() : Map.of(PAUSE + job, pause.toString());
    }

    /** Leaves the times of the pause for the primary, which may see them much later, or never have seen the pause. */
    public Map<String, String> resume(long nowSeconds) {
        if (!has(PAUSE)) {
            return Map.of();
        }
        JsonObject resume = new JsonObject();
        resume.addProperty("from", time(PAUSE, "at"));
        resume.addProperty("at", nowSeconds);
        stored(RESUME).ifPresent(pending -> addEarlier(pending, resume));
        return Map.of(PAUSE + job, "", RESUME + job, has(RECORD) ? resume.toString() : "");
    }

    /** Keeps the pauses of a resume that no primary has followed yet. Beyond the limit, the last two become one. */
    private void addEarlier(JsonObject pending, JsonObject resume) {
        JsonArray earlier = pending.remove("earlier") instanceof JsonArray list ? list : new JsonArray();
        if (earlier.size() < MAX_EARLIER_PAUSES) {
            earlier.add(pending);
        } else {
            resume.addProperty("from", time(RESUME, "from"));
        }
        resume.add("earlier", earlier);
    }

    private boolean has(String prefix) {
        return checkpoints.containsKey(prefix + job);
    }

    /** Returns a time of a request in seconds; 0 if it is missing or invalid. */
    private long time(String prefix, String field) {
        return stored(prefix).map(request -> time(request, field)).orElse(0L);
    }

    private static long time(JsonElement request, String field) {
        return JobJson.ifValid(() -> JobJson.time(request.getAsJsonObject(), field))
                .orElse(0L);
    }

    /** A request counts whatever its text is. */
    private Optional<JsonObject> stored(String prefix) {
        return Optional.ofNullable(checkpoints.get(prefix + job))
                .map(text -> JobJson.ifValid(() -> JobJson.object(text)).orElseGet(JsonObject::new));
    }

    private static String shortened(String text) {
        return text.codePointCount(0, text.length()) <= MAX_NOTE_CHARACTERS
                ? text
                : text.substring(0, text.offsetByCodePoints(0, MAX_NOTE_CHARACTERS - 3)) + "...";
    }
}
