package dev.coordinator.gateway.http;

import com.google.common.io.CharStreams;
import com.google.gson.stream.JsonWriter;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import com.google.protobuf.TypeRegistry;
import com.google.protobuf.util.JsonFormat;
import com.google.rpc.BadRequest;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import java.io.IOException;
import java.time.Instant;
import java.util.List;

/**
 * Formatter of protobuf messages as JSON, as the protobuf specification defines it: all fields present, 64-bit numbers
 * as strings, times in UTC.
 *
 * <p>Gson writes our own messages, because {@link JsonFormat} takes a fifth of the time of a check-in. A test compares
 * the two.
 */
public final class GatewayJson {

    private static final JsonFormat.Printer PRINTER = JsonFormat.printer()
            .usingTypeRegistry(TypeRegistry.newBuilder()
                    .add(ErrorInfo.getDescriptor())
                    .add(BadRequest.getDescriptor())
                    .add(RetryInfo.getDescriptor())
                    .build())
            .alwaysPrintFieldsWithNoPresence()
            .omittingInsignificantWhitespace();

    private GatewayJson() {}

    /** Returns the JSON on one line. */
    public static String print(Message message) {
        StringBuilder text = new StringBuilder(1_024);
        JsonWriter out = new JsonWriter(CharStreams.asWriter(text));
        out.setHtmlSafe(true);
        try {
            writeMessage(message, out);
        } catch (IOException e) {
            throw new IllegalStateException("a message of this project can't be written as JSON", e);
        }
        return text.toString();
    }

    private static void writeMessage(Message message, JsonWriter out) throws IOException {
        Descriptor type = message.getDescriptorForType();
        if (message instanceof Timestamp time) {
            out.value(Instant.ofEpochSecond(time.getSeconds(), time.getNanos()).toString());
        } else if (type.getFullName().startsWith("google.")) {
            out.jsonValue(PRINTER.print(message));
        } else {
            out.beginObject();
            for (FieldDescriptor field : type.getFields()) {
                if (!field.hasPresence() || message.hasField(field)) {
                    writeField(field, message.getField(field), out.name(field.getJsonName()));
                }
            }
            out.endObject();
        }
    }

    private static void writeField(FieldDescriptor field, Object value, JsonWriter out) throws IOException {
        if (field.isMapField()) {
            out.beginObject();
            for (Object each : (List<?>) value) {
                MapEntry<?, ?> entry = (MapEntry<?, ?>) each;
                out.name(entry.getKey().toString());
                writeValue(field.getMessageType().findFieldByNumber(2), entry.getValue(), out);
            }
            out.endObject();
        } else if (field.isRepeated()) {
            out.beginArray();
            for (Object each : (List<?>) value) {
                writeValue(field, each, out);
            }
            out.endArray();
        } else {
            writeValue(field, value, out);
        }
    }

    private static void writeValue(FieldDescriptor field, Object value, JsonWriter out) throws IOException {
        switch (field.getType()) {
            case STRING, INT64 -> out.value(value.toString());
            case UINT64 -> out.value(Long.toUnsignedString((long) value));
            case INT32 -> out.value((int) value);
            case UINT32 -> out.value(Integer.toUnsignedLong((int) value));
            case BOOL -> out.value((boolean) value);
            case MESSAGE -> writeMessage((Message) value, out);
            case ENUM -> {
                // A value of a later release has no name.
                EnumValueDescriptor constant = (EnumValueDescriptor) value;
                if (constant.getIndex() < 0) {
                    out.value(constant.getNumber());
                } else {
                    out.value(constant.getName());
                }
            }
            default -> throw new IllegalStateException("this type is not supported over HTTP: " + field);
        }
    }
}
