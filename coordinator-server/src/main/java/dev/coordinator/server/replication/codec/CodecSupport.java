package dev.coordinator.server.replication.codec;

import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.InstanceId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * Conversions that all codecs share. An absent id is an empty string, the time "never" is an absent field, and an enum
 * constant is its ordinal.
 */
final class CodecSupport {

    private CodecSupport() {}

    /**
     * Decodes each of {@code messages}. Without a stream, because most lists are short and there are millions of them.
     */
    static <A, B> List<B> decodeList(List<A> messages, Function<A, B> decode) {
        if (messages.isEmpty()) {
            return List.of();
        }
        List<B> decoded = new ArrayList<>(messages.size());
        for (A message : messages) {
            decoded.add(decode.apply(message));
        }
        return Collections.unmodifiableList(decoded);
    }

    static <T> Optional<T> optional(String value, Function<String, T> type) {
        return value.isEmpty() ? Optional.empty() : Optional.of(type.apply(value));
    }

    static String idText(Optional<InstanceId> instance) {
        return instance.map(InstanceId::value).orElse("");
    }

    static OptionalLong optional(boolean present, long value) {
        return present ? OptionalLong.of(value) : OptionalLong.empty();
    }

    /** Passes the time to {@code out}, unless it is "never". */
    static void setUnlessNever(ClusterTime time, LongConsumer out) {
        if (!time.equals(ClusterTime.NEVER)) {
            out.accept(time.millis());
        }
    }

    static ClusterTime timeOrNever(boolean present, long millis) {
        return present ? new ClusterTime(millis) : ClusterTime.NEVER;
    }

    static boolean isWellFormed(Map<String, String> texts) {
        return texts.entrySet().stream().allMatch(each -> isWellFormed(each.getKey()) && isWellFormed(each.getValue()));
    }

    /** Whether a text has a UTF-8 encoding: a lone surrogate has none. */
    static boolean isWellFormed(String text) {
        int next;
        for (int i = 0; i < text.length(); i += Character.charCount(next)) {
            next = text.codePointAt(i);
            if (next >= Character.MIN_SURROGATE && next <= Character.MAX_SURROGATE) {
                return false;
            }
        }
        return true;
    }

    @SuppressWarnings("EnumOrdinal") // The order of these enums is append-only, as documented at their declarations.
    static int ordinal(Enum<?> constant) {
        return constant.ordinal();
    }

    static <E extends Enum<E>> E enumConstant(E[] constants, int ordinal) {
        if (ordinal < 0 || ordinal >= constants.length) {
            throw new DecodingException(
                    "no " + constants[0].getDeclaringClass().getSimpleName() + " with ordinal " + ordinal);
        }
        return constants[ordinal];
    }
}
