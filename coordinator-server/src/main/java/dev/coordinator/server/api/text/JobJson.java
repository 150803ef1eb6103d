package dev.coordinator.server.api.text;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.protobuf.Timestamp;
import dev.coordinator.v1.JobResult;
import dev.coordinator.v1.JobRun;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;

/** Reader of the JSON in the checkpoints of jobs. Clients write it, so any text can be there: use {@link #ifValid}. */
final class JobJson {

    static final long MAX_NUMBER = 1L << 53;

    /** The end of the year 9999, in seconds. */
    private static final long MAX_TIME = 253_402_300_799L;

    private static final int MAX_RUNS = 10;

    private JobJson() {}

    /** Returns what the reader returns; empty if it meets invalid input. */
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

    static JsonObject object(String text) {
        return JsonParser.parseString(text).getAsJsonObject();
    }

    static String text(JsonObject json, String field) {
        return json.has(field) && json.get(field).isJsonPrimitive()
                ? json.get(field).getAsString()
                : "";
    }

    static long seconds(JsonObject json, String field) {
        return number(json, field, MAX_TIME);
    }

    static long number(JsonObject json, String field, long max) {
        return json.has(field) ? number(json.get(field), max) : 0;
    }

    static JobResult result(String word) {
        return switch (word.toLowerCase(Locale.ROOT)) {
            case "none" -> JobResult.JOB_RESULT_NONE;
            case "running" -> JobResult.JOB_RESULT_RUNNING;
            case "ok" -> JobResult.JOB_RESULT_OK;
            case "failed" -> JobResult.JOB_RESULT_FAILED;
            case "interrupted" -> JobResult.JOB_RESULT_INTERRUPTED;
            default -> throw new IllegalArgumentException("unknown result");
        };
    }

    /** Returns the runs that a record lists; none if the list is invalid, which doesn't invalidate the record. */
    static List<JobRun> runs(JsonObject record) {
        if (!record.has("runs")) {
            return List.of();
        }
        return ifValid(() -> record.get("runs").getAsJsonArray().asList().stream()
                        .limit(MAX_RUNS)
                        .map(run -> run(run.getAsJsonArray()))
                        .toList())
                .orElse(List.of());
    }

    private static JobRun run(JsonArray fields) {
        JobRun.Builder run = JobRun.newBuilder()
                .setDue(Timestamp.newBuilder().setSeconds(number(fields.get(0), MAX_TIME)))
                .setStarted(Timestamp.newBuilder().setSeconds(number(fields.get(1), MAX_TIME)))
                .setInstanceId(fields.get(2).getAsString())
                .setRequested(number(fields.get(3), 1) == 1)
                .setResult(result(fields.get(4).getAsString()));
        if (fields.size() > 5) {
            run.setDurationMs(number(fields.get(5), MAX_NUMBER));
        }
        if (fields.size() > 6) {
            run.setExitStatus(fields.get(6).getAsBigDecimal().intValueExact());
        }
        return run.build();
    }

    private static long number(JsonElement value, long max) {
        long number = value.getAsJsonPrimitive().getAsBigDecimal().longValueExact();
        if (number < 0 || number > max) {
            throw new IllegalArgumentException("out of range");
        }
        return number;
    }
}
