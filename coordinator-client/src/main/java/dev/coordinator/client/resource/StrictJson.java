package dev.coordinator.client.resource;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;

/** Strict reader of the JSON in tokens and key sets: rejects missing fields and wrong types. */
final class StrictJson {

    private StrictJson() {}

    static JsonObject object(byte[] bytes) throws TokenRefusedException {
        try {
            JsonReader reader = new JsonReader(new StringReader(new String(bytes, StandardCharsets.UTF_8)));
            reader.setStrictness(Strictness.STRICT);
            JsonElement read = JsonParser.parseReader(reader);
            if (read.isJsonObject() && reader.peek() == JsonToken.END_DOCUMENT) {
                return read.getAsJsonObject();
            }
        } catch (JsonParseException | IOException malformed) {
            // As below.
        }
        throw new TokenRefusedException("this is not a JSON object");
    }

    static String text(JsonObject object, String name) throws TokenRefusedException {
        if (object.get(name) instanceof JsonPrimitive value && value.isString()) {
            return value.getAsString();
        }
        throw new TokenRefusedException("it has no string " + name);
    }

    /** Returns an integer. */
    static long number(JsonObject object, String name) throws TokenRefusedException {
        try {
            if (object.get(name) instanceof JsonPrimitive value && value.isNumber()) {
                return value.getAsBigDecimal().longValueExact();
            }
        } catch (ArithmeticException | NumberFormatException notWhole) {
            // As below.
        }
        throw new TokenRefusedException("it has no integer " + name);
    }
}
