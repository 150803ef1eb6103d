package dev.coordinator.cli.text;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.util.JsonFormat;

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
}
