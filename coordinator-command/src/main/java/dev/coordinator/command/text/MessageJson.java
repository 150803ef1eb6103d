package dev.coordinator.command.text;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.Struct;
import com.google.protobuf.util.JsonFormat;

/** JSON format of protobuf messages, as in the HTTP API: all fields present, 64-bit numbers as strings. */
public final class MessageJson {

    private MessageJson() {}

    /** On several lines. */
    public static String pretty(MessageOrBuilder message) {
        return print(JsonFormat.printer().alwaysPrintFieldsWithNoPresence(), message);
    }

    /** On one line. */
    public static String line(MessageOrBuilder message) {
        return print(JsonFormat.printer().alwaysPrintFieldsWithNoPresence().omittingInsignificantWhitespace(), message);
    }

    /** As an object that can be part of a larger one. */
    public static Struct struct(MessageOrBuilder message) {
        Struct.Builder struct = Struct.newBuilder();
        try {
            JsonFormat.parser().merge(line(message), struct);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the JSON of a response can't be parsed", e);
        }
        return struct.build();
    }

    private static String print(JsonFormat.Printer printer, MessageOrBuilder message) {
        try {
            return printer.print(message);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("a message can't be written as JSON", e);
        }
    }
}
