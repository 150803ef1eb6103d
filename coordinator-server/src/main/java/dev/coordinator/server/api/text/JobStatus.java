package dev.coordinator.server.api.text;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.protobuf.Timestamp;
import dev.coordinator.lease.PoolView;
import dev.coordinator.v1.Job;
import dev.coordinator.v1.JobResult;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * A scheduled job, as a node reads it from its checkpoint {@code job/NAME}; see {@code docs/guide/jobs.md}. Clients write
 * these records, so any text can be there. No lease rule depends on them.
 *
 * @param troubles what needs attention, as text for people
 */
public record JobStatus(Job job, Map<JobTrouble, String> troubles) {

    public static final String PREFIX = "job/";

    /** Added to the TTL, which a failover may need, before a run counts as overdue. */
    private static final long GRACE_MILLIS = 10_000;

    private static final long RECENT_MILLIS = Duration.ofDays(1).toMillis();

    /** The end of the year 9999, in seconds. */
    private static final long MAX_TIME = 253_402_300_799L;

    private static final long MAX_NUMBER = 1L << 53;

    /** Kinds of findings about a job. */
    public enum JobTrouble {
        OVERDUE,
        INTERRUPTED,
        MISSED,
        FAILED,
        UNREADABLE
    }

    /** Returns the jobs of a pool, by name. */
    public static List<JobStatus> allOf(PoolView pool, long wallMillis) {
        return pool.checkpoints().values().entrySet().stream()
                .filter(checkpoint -> checkpoint.getKey().startsWith(PREFIX))
                .map(checkpoint ->
                        read(checkpoint.getKey().substring(PREFIX.length()), checkpoint.getValue(), pool, wallMillis))
                .toList();
    }

    private static JobStatus read(String name, String text, PoolView pool, long wallMillis) {
        try {
            return of(name, JsonParser.parseString(text).getAsJsonObject(), pool, wallMillis);
        } catch (JsonParseException
                | IllegalArgumentException
                | IllegalStateException
                | UnsupportedOperationException
                | ArithmeticException damaged) {
            return new JobStatus(
                    Job.newBuilder()
                            .setName(name)
                            .setResult(JobResult.JOB_RESULT_UNREADABLE)
                            .build(),
                    Map.of(JobTrouble.UNREADABLE, "the checkpoint " + PREFIX + name + " is not a valid record"));
        }
    }

    private static JobStatus of(String name, JsonObject record, PoolView pool, long wallMillis) {
        JobResult result = result(record, pool);
        if (!record.has("next") || (result != JobResult.JOB_RESULT_NONE && !record.has("due"))) {
            throw new IllegalArgumentException("a field is missing");
        }
        long next = millis(record, "next");
        long due = millis(record, "due");
        // A fixed delay begins only after the run.
        boolean isNextKnown = next != due
                || result == JobResult.JOB_RESULT_NONE
                || !record.get("result").getAsString().equalsIgnoreCase("running");
        Job.Builder job = Job.newBuilder()
                .setName(name)
                .setResult(result)
                .setMissed(number(record, "missed", MAX_NUMBER))
                .setInterrupted(number(record, "interrupted", MAX_NUMBER));
        if (isNextKnown) {
            job.setNextRun(Timestamp.newBuilder().setSeconds(next / 1000))
                    .setOverdue(wallMillis - next > pool.settings().leaseTtlMillis() + GRACE_MILLIS);
        }
        if (result != JobResult.JOB_RESULT_NONE) {
            job.setLastRun(Timestamp.newBuilder().setSeconds(due / 1000));
        }

        Map<JobTrouble, String> troubles = new EnumMap<>(JobTrouble.class);
        String lastRun = "the run for " + ChangeText.time(due);
        if (job.getOverdue()) {
            troubles.put(
                    JobTrouble.OVERDUE,
                    "job " + name + " is overdue since " + ChangeText.time(next)
                            + (result == JobResult.JOB_RESULT_RUNNING
                                    ? ", because " + lastRun + " has not ended"
                                    : ""));
        }
        long interruptedAt = millis(record, "interruptedAt");
        if (result == JobResult.JOB_RESULT_INTERRUPTED) {
            troubles.put(JobTrouble.INTERRUPTED, "job " + name + ": " + lastRun + " was interrupted");
        } else if (wallMillis - interruptedAt < RECENT_MILLIS) {
            troubles.put(JobTrouble.INTERRUPTED, tally(name, "interrupted", job.getInterrupted(), interruptedAt));
        }
        long missedAt = millis(record, "missedAt");
        if (wallMillis - missedAt < RECENT_MILLIS) {
            troubles.put(JobTrouble.MISSED, tally(name, "missed", job.getMissed(), missedAt));
        }
        long failures = number(record, "failures", MAX_NUMBER);
        if (result == JobResult.JOB_RESULT_FAILED) {
            troubles.put(JobTrouble.FAILED, "job " + name + ": " + lastRun + " has failed");
        } else if (failures > 0) {
            troubles.put(
                    JobTrouble.FAILED,
                    "job " + name + " has " + failures + (failures == 1 ? " failed run" : " failed runs")
                            + ", and none has succeeded since");
        }
        return new JobStatus(job.build(), troubles);
    }

    private static JobResult result(JsonObject record, PoolView pool) {
        long epoch = number(record, "epoch", MAX_NUMBER);
        boolean isWriterPrimary = pool.primary()
                .filter(primary -> epoch == 0 || primary.epoch().number() == epoch)
                .isPresent();
        return switch (record.has("result") ? record.get("result").getAsString().toLowerCase(Locale.ROOT) : "none") {
            case "none" -> JobResult.JOB_RESULT_NONE;
            case "running" -> isWriterPrimary ? JobResult.JOB_RESULT_RUNNING : JobResult.JOB_RESULT_INTERRUPTED;
            case "ok" -> JobResult.JOB_RESULT_OK;
            case "failed" -> JobResult.JOB_RESULT_FAILED;
            case "interrupted" -> JobResult.JOB_RESULT_INTERRUPTED;
            default -> throw new IllegalArgumentException("unknown result");
        };
    }

    private static String tally(String name, String kind, long count, long atMillis) {
        return "job " + name + " has " + count + " " + kind + (count == 1 ? " run" : " runs, the latest")
                + " noticed at " + ChangeText.time(atMillis);
    }

    private static long millis(JsonObject record, String field) {
        return number(record, field, MAX_TIME) * 1000;
    }

    private static long number(JsonObject record, String field, long max) {
        long number = record.has(field)
                ? record.get(field).getAsJsonPrimitive().getAsBigDecimal().longValueExact()
                : 0;
        if (number < 0 || number > max) {
            throw new IllegalArgumentException(field + " is out of range");
        }
        return number;
    }
}
