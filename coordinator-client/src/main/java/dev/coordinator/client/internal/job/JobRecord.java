package dev.coordinator.client.internal.job;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import dev.coordinator.client.internal.job.UsedTimes.TimeRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Value of the checkpoint of a job. {@code docs/reference/job-records.md} defines its JSON, which nodes and other
 * clients read too. {@link PastRuns} adds the fields that only inform operators.
 *
 * @param next the due time that the job waits for. Each earlier one was started or counted as missed. During a run with
 *     a fixed delay it is the time of that run, because the next one is not known yet
 * @param epoch of the primary that wrote it; 0: unknown
 */
record JobRecord(long next, long epoch, LastRun run, Tally missed, Tally interrupted, UsedTimes used) {

    /** The end of the year 9999. Also rejects milliseconds. */
    private static final long MAX_TIME = 253_402_300_799L;

    private static final long MAX_NUMBER = 1L << 53;

    enum RunResult {
        NONE,
        RUNNING,
        OK,
        FAILED,
        INTERRUPTED
    }

    /**
     * The latest run that has started.
     *
     * @param repeats how often it was started again after an interruption
     * @param failures number of failed runs since the last one that has succeeded
     */
    record LastRun(long due, RunResult result, long repeats, long failures) {}

    /** Number of events, and the time when the latest one was noticed. */
    record Tally(long count, long at) {

        Tally plus(long more, long now) {
            return more == 0 ? this : new Tally(Math.min(count + more, MAX_NUMBER), now);
        }

        Tally noLaterThan(long now) {
            return new Tally(count, Math.min(at, now));
        }
    }

    static JobRecord waitingFor(long next) {
        Tally none = new Tally(0, 0);
        return new JobRecord(next, 0, new LastRun(0, RunResult.NONE, 0, 0), none, none, UsedTimes.NONE);
    }

    JobRecord withNext(long time) {
        return new JobRecord(time, epoch, run, missed, interrupted, used);
    }

    JobRecord withEpoch(long writer) {
        return new JobRecord(next, writer, run, missed, interrupted, used);
    }

    JobRecord withRun(long due, RunResult result, long repeats) {
        long failures =
                result == RunResult.OK ? 0 : Math.min(run.failures + (result == RunResult.FAILED ? 1 : 0), MAX_NUMBER);
        return new JobRecord(next, epoch, new LastRun(due, result, repeats, failures), missed, interrupted, used);
    }

    JobRecord withTallies(Tally newMissed, Tally newInterrupted) {
        return new JobRecord(next, epoch, run, newMissed, newInterrupted, used);
    }

    JobRecord withUsed(long from, long to, JobSchedule schedule) {
        return new JobRecord(next, epoch, run, missed, interrupted, used.with(from, to, schedule));
    }

    String toJson() {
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
        json.entrySet()
                .removeIf(field ->
                        !field.getKey().equals("next") && field.getValue().getAsLong() == 0);
        if (run.result != RunResult.NONE) {
            json.addProperty("result", run.result.name().toLowerCase(Locale.ROOT));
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
    static Optional<JobRecord> parse(String text) {
        return ifValid(() -> {
            JsonObject json = JsonParser.parseString(text).getAsJsonObject();
            RunResult result = json.has("result")
                    ? RunResult.valueOf(json.get("result").getAsString().toUpperCase(Locale.ROOT))
                    : RunResult.NONE;
            require(json.has("next") && (result == RunResult.NONE || json.has("due")));
            return new JobRecord(
                    field(json, "next", MAX_TIME),
                    field(json, "epoch", MAX_NUMBER),
                    new LastRun(
                            field(json, "due", MAX_TIME),
                            result,
                            field(json, "repeats", MAX_NUMBER),
                            field(json, "failures", MAX_NUMBER)),
                    new Tally(field(json, "missed", MAX_NUMBER), field(json, "missedAt", MAX_TIME)),
                    new Tally(field(json, "interrupted", MAX_NUMBER), field(json, "interruptedAt", MAX_TIME)),
                    json.has("used") ? usedTimes(json.get("used").getAsJsonArray()) : UsedTimes.NONE);
        });
    }

    /** Returns what a reader of JSON returns; empty if it meets invalid input. */
    static <T> Optional<T> ifValid(Supplier<T> reader) {
        try {
            return Optional.of(reader.get());
        } catch (JsonParseException
                | IllegalArgumentException
                | IllegalStateException
                | IndexOutOfBoundsException
                | UnsupportedOperationException
                | ArithmeticException damaged) {
            return Optional.empty();
        }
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

    static long time(JsonObject json, String name) {
        return field(json, name, MAX_TIME);
    }

    static long count(JsonObject json, String name) {
        return field(json, name, MAX_NUMBER);
    }

    private static long field(JsonObject json, String name, long max) {
        return json.has(name) ? number(json.get(name), max) : 0;
    }

    private static long number(JsonElement value, long max) {
        long number = value.getAsJsonPrimitive().getAsBigDecimal().longValueExact();
        require(number >= 0 && number <= max);
        return number;
    }

    private static void require(boolean valid) {
        if (!valid) {
            throw new IllegalArgumentException();
        }
    }
}
