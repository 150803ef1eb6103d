package dev.coordinator.server.api.text;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.protobuf.Timestamp;
import dev.coordinator.lease.PoolCheckpoints;
import dev.coordinator.lease.PoolJobs;
import dev.coordinator.lease.PoolView;
import dev.coordinator.lease.Requester;
import dev.coordinator.v1.Suspension;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An operator's requests for one job: run, pause and resume. Each is a checkpoint beside the record of the job, so no
 * request can overwrite what the primary records. The primary removes a run or a resume when it has followed it, and
 * never touches a pause. {@code docs/reference/job-records.md} defines the format.
 *
 * <p>The methods that make a request return the checkpoints to change; none if the request is in effect already.
 */
public final class JobRequests {

    private static final int MAX_NOTE_CHARACTERS = 80;
    private static final int MAX_EARLIER_PAUSES = 8;

    /** In a fuller pool a pause omits its author and reason, because the records need the room. */
    private static final int MAX_BYTES_FOR_NOTES = PoolCheckpoints.MAX_BYTES * 3 / 4;

    private static final Pattern IN_HISTORY = Pattern.compile("(set|removed) job-(run|pause|resume)/([^,; ]+)(;|$)");

    private final SortedMap<String, String> checkpoints;
    private final String job;

    public JobRequests(PoolView pool, String job) {
        this.checkpoints = pool.checkpoints().values();
        this.job = job;
    }

    public Map<String, String> run(long nowSeconds) {
        return has(PoolJobs.RUN) ? Map.of() : Map.of(PoolJobs.RUN + job, "{\"at\":" + nowSeconds + "}");
    }

    public Map<String, String> pause(Requester requester, long nowSeconds) {
        boolean hasRoom = PoolCheckpoints.bytes(checkpoints) <= MAX_BYTES_FOR_NOTES;
        JsonObject pause = new JsonObject();
        pause.addProperty("at", nowSeconds);
        // Even when empty, these make a pause larger than the resume that replaces it. So a resume always has room.
        pause.addProperty("by", hasRoom ? shortened(requester.name()) : "");
        pause.addProperty("reason", hasRoom ? shortened(requester.comment()) : "");
        return has(PoolJobs.PAUSE) ? Map.of() : Map.of(PoolJobs.PAUSE + job, pause.toString());
    }

    /** Leaves the times of the pause for the primary, which may see them much later, or never have seen the pause. */
    public Map<String, String> resume(long nowSeconds) {
        if (!has(PoolJobs.PAUSE)) {
            return Map.of();
        }
        JsonObject resume = new JsonObject();
        resume.addProperty("from", time(PoolJobs.PAUSE, "at"));
        resume.addProperty("at", nowSeconds);
        stored(PoolJobs.RESUME).ifPresent(pending -> addEarlier(pending, resume));
        return Map.of(PoolJobs.PAUSE + job, "", PoolJobs.RESUME + job, has(PoolJobs.RECORD) ? resume.toString() : "");
    }

    /** Keeps the pauses of a resume that no primary has followed yet. Beyond the limit, the last two become one. */
    private void addEarlier(JsonObject pending, JsonObject resume) {
        JsonArray earlier = pending.remove("earlier") instanceof JsonArray list ? list : new JsonArray();
        if (earlier.size() < MAX_EARLIER_PAUSES) {
            earlier.add(pending);
        } else {
            resume.addProperty("from", time(PoolJobs.RESUME, "from"));
        }
        resume.add("earlier", earlier);
    }

    /** Returns what a request has done, if this is the comment of its entry in the history. */
    public static Optional<String> describe(String comment) {
        Matcher change = IN_HISTORY.matcher(comment);
        if (!change.lookingAt()) {
            return Optional.empty();
        }
        String job = "job " + change.group(3);
        return switch (change.group(1) + " " + change.group(2)) {
            case "set run" -> Optional.of("a run of " + job + " was requested");
            case "set pause" -> Optional.of(job + " was paused");
            case "set resume", "removed pause" -> Optional.of(job + " was resumed");
            default -> Optional.empty();
        };
    }

    Optional<Suspension> currentPause() {
        return stored(PoolJobs.PAUSE)
                .map(pause -> Suspension.newBuilder()
                        .setSince(Timestamp.newBuilder().setSeconds(time(PoolJobs.PAUSE, "at")))
                        .setActor(JobJson.text(pause, "by"))
                        .setComment(JobJson.text(pause, "reason"))
                        .build());
    }

    boolean has(String prefix) {
        return checkpoints.containsKey(prefix + job);
    }

    /** Returns a time of a request in seconds; 0 if it is missing or invalid. */
    long time(String prefix, String field) {
        return stored(prefix)
                .flatMap(request -> JobJson.ifValid(() -> JobJson.seconds(request, field)))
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
