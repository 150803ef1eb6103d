package dev.coordinator.server.api.call;

import com.google.rpc.BadRequest;
import com.google.rpc.Status;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.PoolName;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Invalid fields of a request. Limited in number, as errors are sent in headers. */
public final class FieldViolations {

    private static final int MAX_REPORTED = 16;
    private static final int MAX_CHARACTERS_OF_VALUE = 64;
    private static final String NAME = " characters of [A-Za-z0-9._:/-], no / at either end";
    private static final Pattern PART_OF_A_NAME = Pattern.compile("[A-Za-z0-9._:/-]*");

    private final List<BadRequest.FieldViolation> found = new ArrayList<>();
    private int omitted;

    /** Adds a violation unless {@code isAllowed}. */
    public void require(boolean isAllowed, String field, String allowed, Object value) {
        if (!isAllowed) {
            add(field, allowed, value);
        }
    }

    public void requirePool(String value) {
        requireName("pool", value, PoolName.MAX_CHARACTERS, PoolName::new);
    }

    public void requireInstance(String value) {
        requireInstance("instance_id", value);
    }

    public void requireInstance(String field, String value) {
        requireName(field, value, InstanceId.MAX_CHARACTERS, InstanceId::of);
    }

    private void requireName(String field, String value, int max, Consumer<String> shape) {
        try {
            shape.accept(value);
        } catch (IllegalArgumentException e) {
            add(field, "1 to " + max + NAME, value);
        }
    }

    /** Requires the beginning of a pool's name. */
    public void requirePrefix(String value) {
        boolean allowed = value.length() <= PoolName.MAX_CHARACTERS
                && PART_OF_A_NAME.matcher(value).matches();
        require(allowed, "prefix", "at most " + PoolName.MAX_CHARACTERS + " characters of [A-Za-z0-9._:/-]", value);
    }

    /** An incarnation and a sequence number must be sent together. */
    public void requireIncarnationAndSequence(long incarnation, long seq) {
        requireUnsigned("seq", seq);
        if (incarnation == 0) {
            require(seq <= 0, "seq", "0 without an incarnation", seq);
        } else {
            require(seq != 0, "seq", "above 0 with an incarnation", seq);
        }
    }

    /** Only values up to 2^63 - 1 are allowed for unsigned numbers in protobuf messages. */
    public void requireUnsigned(String field, long value) {
        if (value < 0) {
            add(field, "at most " + Long.MAX_VALUE, new BigInteger(Long.toUnsignedString(value)));
        }
    }

    public void requireText(String field, String value, int max) {
        boolean allowed = value.length() <= max || value.codePointCount(0, value.length()) <= max;
        require(allowed, field, "at most " + max + " characters", value);
    }

    public void add(String field, String allowed, Object value) {
        add(field, allowed + ", not " + quoted(value));
    }

    public void add(String field, String description) {
        if (found.size() == MAX_REPORTED) {
            omitted++;
            return;
        }
        found.add(BadRequest.FieldViolation.newBuilder()
                .setField(field)
                .setDescription(description)
                .build());
    }

    public boolean isEmpty() {
        return found.isEmpty();
    }

    List<BadRequest.FieldViolation> toList() {
        return List.copyOf(found);
    }

    /** Returns the first violation and the number of the others, for people. */
    String summary() {
        BadRequest.FieldViolation first = found.getFirst();
        int more = found.size() - 1 + omitted;
        return first.getField() + ": " + first.getDescription() + (more == 0 ? "" : " (and " + more + " more)");
    }

    private static String quoted(Object value) {
        return value instanceof String text ? '"' + truncated(text) + '"' : truncated(value.toString());
    }

    /** Truncates a value to 64 characters and an ellipsis. */
    public static String truncated(String value) {
        if (value.codePointCount(0, value.length()) <= MAX_CHARACTERS_OF_VALUE) {
            return value;
        }
        return value.substring(0, value.offsetByCodePoints(0, MAX_CHARACTERS_OF_VALUE)) + "…";
    }

    /** Ends the call if there are violations. */
    public void throwIfAny() {
        if (!isEmpty()) {
            throw new ApiException(ApiErrors.invalidFields(this));
        }
    }

    /** Converts the request by {@code value} if there are no violations. */
    public <T> Validated<T> validated(Supplier<T> value) {
        return isEmpty() ? new Validated.Valid<>(value.get()) : new Validated.Invalid<>(ApiErrors.invalidFields(this));
    }

    /** Result of checking a request on an event loop, where nothing is thrown. */
    public sealed interface Validated<T> {

        /** The request is valid. */
        record Valid<T>(T value) implements Validated<T> {}

        /** The request is rejected. */
        record Invalid<T>(Status status) implements Validated<T> {}
    }
}
