package dev.coordinator.server.replication.codec;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Rejects messages with unknown fields. A later release has written them, and this one could only guess what they mean.
 */
final class UnknownFieldCheck {

    /**
     * Fields that contain messages, by type of message. Cached, because finding them takes longer than all other
     * decoding.
     */
    private static final Map<Descriptor, List<FieldDescriptor>> MESSAGE_FIELDS = new ConcurrentHashMap<>();

    private UnknownFieldCheck() {}

    /** Parses a message and skips its unknown fields. {@link #requireNothingSkipped} must follow. */
    static <M extends Message> M parseKnownFields(Parser<M> parser, byte[] bytes)
            throws InvalidProtocolBufferException {
        return DiscardUnknownFieldsParser.wrap(parser).parseFrom(bytes);
    }

    /**
     * Like {@link #check}, but usually without its reflection, which is slow. If the known fields alone
     * give the same bytes again, there are no others. Different bytes prove nothing, because a message has several
     * encodings.
     *
     * @param known what {@link #parseKnownFields} has made of the bytes
     * @throws DecodingException with the first message that has an unknown field
     */
    static void requireNothingSkipped(Message known, byte[] bytes) throws InvalidProtocolBufferException {
        if (!Arrays.equals(known.toByteArray(), bytes)) {
            check(known.getParserForType().parseFrom(bytes));
        }
    }

    /**
     * Checks a message and all messages within it.
     *
     * @throws DecodingException with the first message that has an unknown field
     */
    static void check(Message message) {
        Descriptor type = message.getDescriptorForType();
        if (!message.getUnknownFields().asMap().isEmpty()) {
            throw new DecodingException(type.getName() + " has fields that this release does not know: "
                    + message.getUnknownFields().asMap().keySet());
        }
        for (FieldDescriptor field : MESSAGE_FIELDS.computeIfAbsent(type, UnknownFieldCheck::messageFields)) {
            if (field.isRepeated()) {
                ((List<?>) message.getField(field)).forEach(each -> check((Message) each));
            } else if (message.hasField(field)) {
                check((Message) message.getField(field));
            }
        }
    }

    private static List<FieldDescriptor> messageFields(Descriptor type) {
        return type.getFields().stream()
                .filter(field -> field.getJavaType() == FieldDescriptor.JavaType.MESSAGE)
                .toList();
    }
}
