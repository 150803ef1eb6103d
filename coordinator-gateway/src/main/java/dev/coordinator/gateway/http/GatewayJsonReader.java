package dev.coordinator.gateway.http;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.MalformedJsonException;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.ListValue;
import com.google.protobuf.Message;
import com.google.protobuf.NullValue;
import com.google.protobuf.Struct;
import com.google.protobuf.Timestamp;
import com.google.protobuf.Value;
import dev.coordinator.text.internal.TextDecoder;
import java.io.EOFException;
import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Strict reader of protobuf messages from JSON. It rejects everything ambiguous: unknown or duplicate fields, a
 * number for an enum, a string for a boolean. As in protobuf's mapping, a field that is {@code null} counts as omitted.
 *
 * <p>The parser of the protobuf library keeps the last of two equal keys, and doesn't report the position of an error.
 */
final class GatewayJsonReader {

    /** Far below the limit of the binary format, which needs three levels for each of these. */
    private static final int MAX_LEVELS = 20;

    private static final int MAX_PLACE = 160;
    private static final int EXCERPT_CHARACTERS = 20;

    /** Message of the JSON library that advises programmers to use a lenient reader. */
    private static final Pattern ADVICE = Pattern.compile("Use JsonReader.* at line (\\d+) column (\\d+) path .*");

    private static final FieldDescriptor STRUCT_FIELDS =
            Struct.getDescriptor().findFieldByNumber(Struct.FIELDS_FIELD_NUMBER);
    private static final FieldDescriptor LIST_VALUES =
            ListValue.getDescriptor().findFieldByNumber(ListValue.VALUES_FIELD_NUMBER);

    private final JsonReader in;

    private GatewayJsonReader(String text) {
        in = new JsonReader(new StringReader(text));
        in.setStrictness(Strictness.STRICT);
        in.setNestingLimit(MAX_LEVELS);
    }

    /** Reads {@code bytes} completely into {@code message}. */
    static void read(ByteBuffer bytes, Message.Builder message) throws RequestRejectedException {
        String text;
        try {
            text = TextDecoder.charsetOf(bytes).newDecoder().decode(bytes).toString();
        } catch (CharacterCodingException _) {
            throw malformed("it is not UTF-8");
        }
        try {
            GatewayJsonReader body = new GatewayJsonReader(text);
            body.object(message);
            if (body.in.peek() != JsonToken.END_DOCUMENT) {
                throw malformed("unexpected text after its end");
            }
        } catch (MalformedJsonException e) {
            throw malformed(describe(e, text));
        } catch (EOFException _) {
            throw malformed("it is incomplete");
        } catch (IOException e) {
            throw malformed(String.valueOf(e.getMessage()));
        }
    }

    /** Returns the field that a request may call {@code holdingEpoch} or {@code holding_epoch}. */
    static Optional<FieldDescriptor> field(Descriptor type, String name) {
        for (FieldDescriptor field : type.getFields()) {
            if (field.getJsonName().equals(name) || field.getName().equals(name)) {
                return Optional.of(field);
            }
        }
        return Optional.empty();
    }

    private void object(Message.Builder message) throws IOException, RequestRejectedException {
        begin(JsonToken.BEGIN_OBJECT);
        Set<FieldDescriptor> seen = new HashSet<>();
        while (in.hasNext()) {
            FieldDescriptor field =
                    field(message.getDescriptorForType(), in.nextName()).orElseThrow(() -> invalid("unknown field"));
            requireNew(seen.add(field));
            if (in.peek() == JsonToken.NULL) {
                in.nextNull();
            } else if (field.isMapField()) {
                map(field, message);
            } else if (field.isRepeated()) {
                array(field, message);
            } else {
                message.setField(field, single(field, message));
            }
        }
        in.endObject();
    }

    private void map(FieldDescriptor field, Message.Builder message) throws IOException, RequestRejectedException {
        begin(JsonToken.BEGIN_OBJECT);
        FieldDescriptor value = field.getMessageType().findFieldByNumber(2);
        Set<String> seen = new HashSet<>();
        while (in.hasNext()) {
            String key = wellFormed(in.nextName());
            requireNew(seen.add(key));
            Message.Builder entry = message.newBuilderForField(field);
            entry.setField(field.getMessageType().findFieldByNumber(1), key);
            entry.setField(value, single(value, entry));
            message.addRepeatedField(field, entry.build());
        }
        in.endObject();
    }

    private void array(FieldDescriptor field, Message.Builder message) throws IOException, RequestRejectedException {
        begin(JsonToken.BEGIN_ARRAY);
        while (in.hasNext()) {
            message.addRepeatedField(field, single(field, message));
        }
        in.endArray();
    }

    private Object single(FieldDescriptor field, Message.Builder message) throws IOException, RequestRejectedException {
        if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
            return scalar(field);
        }
        Descriptor type = field.getMessageType();
        if (type.equals(Timestamp.getDescriptor())) {
            return time();
        }
        if (type.equals(Value.getDescriptor())) {
            return anything();
        }
        Message.Builder nested = message.newBuilderForField(field);
        if (type.equals(Struct.getDescriptor())) {
            map(STRUCT_FIELDS, nested);
        } else {
            object(nested);
        }
        return nested.build();
    }

    private Object scalar(FieldDescriptor field) throws IOException, RequestRejectedException {
        JsonToken token = in.peek();
        boolean fits = switch (field.getType()) {
            case BOOL -> token == JsonToken.BOOLEAN;
            case STRING, ENUM -> token == JsonToken.STRING;
            default -> token == JsonToken.STRING || token == JsonToken.NUMBER;
        };
        if (!fits) {
            throw wrongType(token, ScalarParser.rule(field));
        }
        String text = token == JsonToken.BOOLEAN ? Boolean.toString(in.nextBoolean()) : in.nextString();
        return ScalarParser.parse(field, text).orElseThrow(() -> invalidValue(ScalarParser.rule(field), text));
    }

    private Timestamp time() throws IOException, RequestRejectedException {
        if (in.peek() != JsonToken.STRING) {
            throw wrongType(in.peek(), ScalarParser.TIME_RULE);
        }
        String text = in.nextString();
        return ScalarParser.time(text).orElseThrow(() -> invalidValue(ScalarParser.TIME_RULE, text));
    }

    private Value anything() throws IOException, RequestRejectedException {
        Value.Builder value = Value.newBuilder();
        switch (in.peek()) {
            case STRING -> value.setStringValue(wellFormed(in.nextString()));
            case NUMBER -> value.setNumberValue(finite(in.nextString()));
            case BOOLEAN -> value.setBoolValue(in.nextBoolean());
            case BEGIN_OBJECT -> map(STRUCT_FIELDS, value.getStructValueBuilder());
            case BEGIN_ARRAY -> array(LIST_VALUES, value.getListValueBuilder());
            default -> {
                in.nextNull();
                value.setNullValue(NullValue.NULL_VALUE);
            }
        }
        return value.build();
    }

    private double finite(String text) throws RequestRejectedException {
        double number = Double.parseDouble(text);
        if (Double.isInfinite(number)) {
            throw invalidValue("in the range of a double", text);
        }
        return number;
    }

    private void requireNew(boolean isNew) throws RequestRejectedException {
        if (!isNew) {
            throw invalid("must be set only once");
        }
    }

    private String wellFormed(String text) throws RequestRejectedException {
        if (!ScalarParser.isWellFormed(text)) {
            throw invalid("contains an unpaired surrogate");
        }
        return text;
    }

    private void begin(JsonToken token) throws IOException, RequestRejectedException {
        boolean isObject = token == JsonToken.BEGIN_OBJECT;
        if (in.peek() != token) {
            throw wrongType(in.peek(), isObject ? "an object" : "an array");
        }
        if (isObject) {
            in.beginObject();
        } else {
            in.beginArray();
        }
    }

    private RequestRejectedException wrongType(JsonToken found, String rule) {
        String what = switch (found) {
            case NULL -> "null";
            case BEGIN_OBJECT -> "an object";
            case BEGIN_ARRAY -> "an array";
            case STRING -> "a string";
            case NUMBER -> "a number";
            case BOOLEAN -> "true or false";
            default -> "nothing";
        };
        return invalid("must be " + rule + ", not " + what);
    }

    private RequestRejectedException invalid(String rule) {
        return invalid(rule, in.getPath());
    }

    /** The value was read already. */
    private RequestRejectedException invalidValue(String rule, String text) {
        return invalid("must be " + rule + ", not " + HttpError.quoted(text), in.getPreviousPath());
    }

    private static RequestRejectedException invalid(String rule, String path) {
        String place = path.equals("$") ? "body" : path.substring(path.startsWith("$.") ? 2 : 1);
        String shown = place.length() <= MAX_PLACE ? place : place.substring(0, MAX_PLACE) + "…";
        return new RequestRejectedException(HttpError.invalidField("INVALID_JSON", shown, rule));
    }

    private static RequestRejectedException malformed(String reason) {
        return new RequestRejectedException(HttpError.invalidField("INVALID_JSON", "body", "must be JSON: " + reason));
    }

    private static String describe(MalformedJsonException e, String text) {
        String first = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
        Matcher advice = ADVICE.matcher(first);
        if (!advice.matches()) {
            return first;
        }
        int line = Integer.parseInt(advice.group(1));
        int column = Integer.parseInt(advice.group(2));
        String near = text.lines().skip(line - 1L).findFirst().orElse("");
        int begin = Math.clamp(column - 3, 0, near.length());
        return "line " + line + ", column " + column + ", at "
                + HttpError.quoted(near.substring(begin, Math.min(near.length(), begin + EXCERPT_CHARACTERS)))
                + ": names and strings need double quotes; comments, trailing commas and words other than true, false"
                + " and null are not allowed";
    }
}
