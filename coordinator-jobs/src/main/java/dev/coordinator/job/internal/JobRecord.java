package dev.coordinator.job.internal;

import static dev.coordinator.job.internal.JobJson.MAX_NUMBER;
import static dev.coordinator.job.internal.JobJson.MAX_TIME;
import static dev.coordinator.job.internal.JobJson.count;
import static dev.coordinator.job.internal.JobJson.ifValid;
import static dev.coordinator.job.internal.JobJson.number;
import static dev.coordinator.job.internal.JobJson.require;
import static dev.coordinator.job.internal.JobJson.time;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.coordinator.job.internal.UsedTimes.TimeRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Value of the checkpoint of a job. {@code docs/reference/job-records.md} defines its JSON, which nodes and other
 * clients read too. {@link PastRuns} adds the fields that only inform operators.
 *
 * <p>A record is invalid unless its numbers are whole and between 0 and 2^53, its times lie before the year 10000, a
 * {@code result} has a {@code due}, and the ranges of {@code used} don't overlap.
 *
 * @param next the due time that the job waits for. Each earlier one was started or counted as missed. During a run with
 *     a fixed delay it is the time of that run, because the next one is not known yet
 * @param epoch of the primary that wrote it; 0: unknown
 */
public record JobRecord(
        long next, long epoch, LastRun run, Tally missed, Tally interrupted, UsedTimes used, ZoneMark zone) {

    public enum RunResult {
        NONE,
        RUNNING,
        OK,
        FAILED,
        INTERRUPTED;

        static RunResult parse(String word) {
            return valueOf(word.toUpperCase(Locale.ROOT));
        }

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * The latest run that has started.
     *
     * @param repeats how often it was started again after an interruption
     * @param failures number of failed runs since the last one that has succeeded
     */
    public record LastRun(long due, RunResult result, long repeats, long failures) {}

    /** Number of events, and the time when the latest one was noticed. */
    public record Tally(long count, long at) {

        public Tally plus(long more, long now) {
            return more == 0 ? this : new Tally(Math.min(count + more, MAX_NUMBER), now);
        }

        public Tally noLaterThan(long now) {
            return new Tally(count, Math.min(at, now));
        }
    }

    /**
     * What a primary in another time zone needs, in order to run each local time once.
     *
     * @param nextLocal {@code next} plus the offset of the writer's zone; 0: unknown
     * @param doneUntil the due times up to this one have already passed in an earlier zone; 0: none
     */
    public record ZoneMark(long nextLocal, long doneUntil) {

        public static final ZoneMark NONE = new ZoneMark(0, 0);
    }

    public static JobRecord waitingFor(long next) {
        Tally none = new Tally(0, 0);
        return new JobRecord(next, 0, new LastRun(0, RunResult.NONE, 0, 0), none, none, UsedTimes.NONE, ZoneMark.NONE);
    }

    public JobRecord withNext(long time) {
        return new JobRecord(time, epoch, run, missed, interrupted, used, zone);
    }

    public JobRecord withEpoch(long writer) {
        return new JobRecord(next, writer, run, missed, interrupted, used, zone);
    }

    public JobRecord withRun(long due, RunResult result, long repeats) {
        long failures =
                result == RunResult.OK ? 0 : Math.min(run.failures + (result == RunResult.FAILED ? 1 : 0), MAX_NUMBER);
        return new JobRecord(next, epoch, new LastRun(due, result, repeats, failures), missed, interrupted, used, zone);
    }

    public JobRecord withTallies(Tally newMissed, Tally newInterrupted) {
        return new JobRecord(next, epoch, run, newMissed, newInterrupted, used, zone);
    }

    public JobRecord withUsed(long from, long to, DueTimes schedule) {
        return new JobRecord(next, epoch, run, missed, interrupted, used.with(from, to, schedule), zone);
    }

    public JobRecord withZone(ZoneMark mark) {
        return new JobRecord(next, epoch, run, missed, interrupted, used, mark);
    }

    public String toJson() {
        return toJsonObject().toString();
    }

    JsonObject toJsonObject() {
        JsonObject json = new JsonObject();
        json.addProperty("next", next);
        json.addProperty("epoch", epoch);
        json.addProperty("due", run.due);
        json.addProperty("repeats", run.repeats);
        json.addProperty("failures", run.failures);
        json.addProperty("missed", missed.count);
        json.addProperty("missedAt", missed.at);
        json.addProperty("interrupted", interrupted.count);
        json.addProperty("interruptedAt", interrupted.at);
        json.addProperty("nextLocal", zone.nextLocal);
        json.addProperty("doneUntil", zone.doneUntil);
        json.entrySet()
                .removeIf(field ->
                        !field.getKey().equals("next") && field.getValue().getAsLong() == 0);
        if (run.result != RunResult.NONE) {
            json.addProperty("result", run.result.word());
        }
        JsonArray ranges = new JsonArray();
        for (TimeRange range : used.ranges()) {
            JsonArray ends = new JsonArray();
            ends.add(range.from());
            ends.add(range.to());
            ranges.add(ends);
        }
        json.add("used", ranges);
        return json;
    }

    /** Returns nothing if the text is not a record. Ignores unknown fields. */
    public static Optional<JobRecord> parse(String text) {
        return ifValid(() -> of(JobJson.object(text)));
    }

    /** Call it in {@link JobJson#ifValid}. */
    static JobRecord of(JsonObject json) {
        RunResult result =
                json.has("result") ? RunResult.parse(json.get("result").getAsString()) : RunResult.NONE;
        require(json.has("next") && (result == RunResult.NONE || json.has("due")));
        return new JobRecord(
                time(json, "next"),
                count(json, "epoch"),
                new LastRun(time(json, "due"), result, count(json, "repeats"), count(json, "failures")),
                new Tally(count(json, "missed"), time(json, "missedAt")),
                new Tally(count(json, "interrupted"), time(json, "interruptedAt")),
                json.has("used") ? usedTimes(json.get("used").getAsJsonArray()) : UsedTimes.NONE,
                new ZoneMark(time(json, "nextLocal"), time(json, "doneUntil")));
    }

    private static UsedTimes usedTimes(JsonArray pairs) {
        List<TimeRange> ranges = new ArrayList<>();
        long last = -1;
        for (JsonElement pair : pairs) {
            JsonArray ends = pair.getAsJsonArray();
            require(ends.size() == 2);
            TimeRange range = new TimeRange(number(ends.get(0), MAX_TIME), number(ends.get(1), MAX_TIME));
            require(last < range.from() && range.from() <= range.to());
            ranges.add(range);
            last = range.to();
        }
        return new UsedTimes(List.copyOf(ranges));
    }
}
