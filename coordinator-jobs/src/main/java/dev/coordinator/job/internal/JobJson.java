package dev.coordinator.job.internal;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import java.util.Optional;
import java.util.function.Supplier;

/** Reader of the JSON in the checkpoints of jobs. Clients write it, so any text can be there: use {@link #ifValid}. */
final class JobJson {

    static final long MAX_NUMBER = 1L << 53;

    /** The end of the year 9999, in seconds. This limit also rejects milliseconds. */
    static final long MAX_TIME = 253_402_300_799L;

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

    /** A new job has no text yet, for which the parser would throw two exceptions. */
    static JsonObject object(String text) {
        return text.isEmpty() ? new JsonObject() : JsonParser.parseString(text).getAsJsonObject();
    }

    static String text(JsonObject json, String field) {
        return json.has(field) && json.get(field).isJsonPrimitive()
                ? json.get(field).getAsString()
                : "";
    }

    /** Returns 0 if the field is missing, as {@link #count} does. */
    static long time(JsonObject json, String field) {
        return json.has(field) ? number(json.get(field), MAX_TIME) : 0;
    }

    static long count(JsonObject json, String field) {
        return json.has(field) ? number(json.get(field), MAX_NUMBER) : 0;
    }

    static long number(JsonElement value, long max) {
        long number = value.getAsJsonPrimitive().getAsBigDecimal().longValueExact();
        require(number >= 0 && number <= max);
        return number;
    }

    static void require(boolean valid) {
        if (!valid) {
            throw new IllegalArgumentException();
        }
    }
}
