package dev.coordinator.gateway.http;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Timestamp;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Parser of field values from text. */
final class ScalarParser {

    private static final Pattern WHOLE_NUMBER = Pattern.compile("-?(0|[1-9][0-9]*)");

    /** Rule for times; continues "must be". */
    static final String TIME_RULE = "a time such as 2027-01-31T00:00:00Z";

    private static final Pattern TIME_SHAPE = Pattern.compile(
            "[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\\.[0-9]{1,9})?(Z|[+-][0-9]{2}:[0-9]{2})");

    private ScalarParser() {}

    /** Parses a value; empty if the text is invalid. */
    static Optional<Object> parse(FieldDescriptor field, String text) {
        return switch (field.getType()) {
            case STRING -> isWellFormed(text) ? Optional.of(text) : Optional.empty();
            case BOOL ->
                text.equals("true") || text.equals("false") ? Optional.of(text.equals("true")) : Optional.empty();
            case ENUM -> Optional.ofNullable(field.getEnumType().findValueByName(text));
            default -> wholeNumber(field, text);
        };
    }

    private static Optional<Object> wholeNumber(FieldDescriptor field, String text) {
        if (!WHOLE_NUMBER.matcher(text).matches()) {
            return Optional.empty();
        }
        try {
            return switch (field.getType()) {
                case INT32 -> Optional.of(Integer.parseInt(text));
                case UINT32 -> Optional.of(Integer.parseUnsignedInt(text));
                case INT64 -> Optional.of(Long.parseLong(text));
                case UINT64 -> Optional.of(Long.parseUnsignedLong(text));
                default -> throw unsupported(field);
            };
        } catch (NumberFormatException outOfRange) {
            return Optional.empty();
        }
    }

    /** Returns the rule for the values of a field; continues "must be". */
    static String rule(FieldDescriptor field) {
        return switch (field.getType()) {
            case STRING -> "a string";
            case BOOL -> "true or false";
            case ENUM ->
                "one of "
                        + field.getEnumType().getValues().stream()
                                .filter(value -> value.getNumber() != 0)
                                .map(EnumValueDescriptor::getName)
                                .collect(Collectors.joining(", "));
            case INT32 -> "a whole number from " + Integer.MIN_VALUE + " to " + Integer.MAX_VALUE;
            case UINT32 -> "a whole number from 0 to " + Integer.toUnsignedString(-1);
            case INT64 -> "a whole number from " + Long.MIN_VALUE + " to " + Long.MAX_VALUE;
            case UINT64 -> "a whole number from 0 to " + Long.toUnsignedString(-1);
            default -> throw unsupported(field);
        };
    }

    private static IllegalStateException unsupported(FieldDescriptor field) {
        return new IllegalStateException("this type is not supported over HTTP: " + field);
    }

    /**
     * Parses a time in the format of RFC 3339; empty if the text is invalid. The call itself checks which times are
     * allowed.
     */
    static Optional<Timestamp> time(String text) {
        if (!TIME_SHAPE.matcher(text).matches()) {
            return Optional.empty();
        }
        try {
            Instant time = OffsetDateTime.parse(text).toInstant();
            return Optional.of(Timestamp.newBuilder()
                    .setSeconds(time.getEpochSecond())
                    .setNanos(time.getNano())
                    .build());
        } catch (DateTimeParseException noSuchDay) {
            return Optional.empty();
        }
    }

    /** Whether the text has no unpaired surrogates, which can't be encoded in UTF-8. */
    static boolean isWellFormed(String text) {
        return StandardCharsets.UTF_8.newEncoder().canEncode(text);
    }
}
