package dev.coordinator.cli.text;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import com.google.protobuf.util.JsonFormat;
import com.google.protobuf.util.Values;
import java.util.List;

/** JSON format of protobuf messages, as in the HTTP API: all fields present, 64-bit numbers as strings. */
public final class MessageJson {

    private MessageJson() {}

    /** On several lines. */
    public static String pretty(MessageOrBuilder message) {
        return print(JsonFormat.printer().includingDefaultValueFields(), message);
    }

    /** On one line. */
    public static String line(MessageOrBuilder message) {
        return print(JsonFormat.printer().includingDefaultValueFields().omittingInsignificantWhitespace(), message);
    }

    private static String print(JsonFormat.Printer printer, MessageOrBuilder message) {
        try {
            return printer.print(message);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("a message can't be written as JSON", e);
        }
    }

    /** Builder of JSON objects for output. Integers are strings, as in all JSON of the API. */
    public static final class JsonObjectBuilder {

        private final Struct.Builder object = Struct.newBuilder();

        public JsonObjectBuilder with(String name, Value value) {
            object.putFields(name, value);
            return this;
        }

        public JsonObjectBuilder with(String name, String text) {
            return with(name, Values.of(text));
        }

        public JsonObjectBuilder with(String name, boolean value) {
            return with(name, Values.of(value));
        }

        public JsonObjectBuilder with(String name, long number) {
            return with(name, Long.toUnsignedString(number));
        }

        public JsonObjectBuilder with(String name, Struct value) {
            return with(name, Values.of(value));
        }

        public JsonObjectBuilder with(String name, List<Struct> values) {
            return with(name, Values.of(values.stream().map(Values::of).toList()));
        }

        public Struct build() {
            return object.build();
        }
    }
}
