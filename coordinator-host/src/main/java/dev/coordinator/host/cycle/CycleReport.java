package dev.coordinator.host.cycle;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import java.io.IOException;
import java.io.StringReader;

/** Content of a program's check-in. */
record CycleReport(String token, boolean electable, int priority) {

    private static final int MAX_PRIORITY = 1_000_000;
    private static final int MAX_UNCHANGED = 900_000;
    private static final int EXACT_AT_THE_END = 10_000;
    private static final int MAX_CHARACTERS_SHOWN = 40;
    private static final String EXAMPLE = "{\"electable\": true, \"priority\": 0}";

    /** @throws CycleException if the body is invalid. Unknown fields are ignored */
    static CycleReport parse(String token, String body) {
        JsonObject fields = object(body);
        JsonElement electable = required(fields, "electable");
        if (!electable.isJsonPrimitive() || !electable.getAsJsonPrimitive().isBoolean()) {
            throw invalid("electable must be true or false", electable);
        }
        return new CycleReport(token, electable.getAsBoolean(), priority(required(fields, "priority")));
    }

    private static JsonObject object(String body) {
        JsonReader reader = new JsonReader(new StringReader(body));
        reader.setStrictness(Strictness.STRICT);
        try {
            JsonElement parsed = JsonParser.parseReader(reader);
            if (parsed.isJsonObject() && reader.peek() == JsonToken.END_DOCUMENT) {
                return parsed.getAsJsonObject();
            }
        } catch (IOException | JsonParseException malformed) {
            throw new CycleException(
                    "400.invalid-syntax", "the body is not valid JSON at " + reader.getPath() + "; send " + EXAMPLE);
        }
        throw new CycleException("400.invalid-syntax", "the body must be a JSON object, such as " + EXAMPLE);
    }

    private static JsonElement required(JsonObject fields, String name) {
        if (!fields.has(name)) {
            throw new CycleException("422.missing-argument", name + " is required, as in " + EXAMPLE);
        }
        return fields.get(name);
    }

    private static int priority(JsonElement value) {
        String rule = "priority must be a whole number from " + Integer.MIN_VALUE + " to " + Integer.MAX_VALUE;
        if (!value.isJsonPrimitive() || !value.getAsJsonPrimitive().isNumber()) {
            throw invalid(rule, value);
        }
        try {
            return value.getAsBigDecimal().intValueExact();
        } catch (ArithmeticException | NumberFormatException _) {
            throw invalid(rule, value);
        }
    }

    private static CycleException invalid(String rule, JsonElement value) {
        String text = value.toString();
        return new CycleException(
                "422.invalid-argument",
                rule + ", not " + text.substring(0, Math.min(text.length(), MAX_CHARACTERS_SHOWN)));
    }

    /**
     * Maps the priority into the cluster's range, and keeps the order. Usual values stay unchanged, and those at the ends
     * of the range stay distinct. Between them, values that differ by less than 0.01 % may become equal.
     */
    int clusterPriority() {
        long size = Math.abs((long) priority);
        long belowEnd = (1L << 31) - size;
        if (size <= MAX_UNCHANGED) {
            return priority;
        }
        if (belowEnd < EXACT_AT_THE_END) {
            return Integer.signum(priority) * (MAX_PRIORITY - (int) belowEnd);
        }
        double share = Math.log((double) size / MAX_UNCHANGED) / Math.log((double) (1L << 31) / MAX_UNCHANGED);
        return Integer.signum(priority)
                * (MAX_UNCHANGED + (int) Math.ceil(share * (MAX_PRIORITY - EXACT_AT_THE_END - MAX_UNCHANGED)));
    }

    /** Omits the token. */
    @Override
    public String toString() {
        return "CycleReport[electable=" + electable + ", priority=" + priority + "]";
    }
}
