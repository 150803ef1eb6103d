package dev.coordinator.server.api.query;

import com.google.protobuf.MessageLite;
import dev.coordinator.server.api.call.FieldViolations;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Page of a list. Limited in the number of messages, and in bytes, so that clients accept it with their default
 * limits.
 *
 * @param nextToken for the next page; empty: this is the last
 */
public record ResultPage<M extends MessageLite>(List<M> messages, String nextToken) {

    private static final int MAX_BYTES = 1 << 20;

    /**
     * Creates a page.
     *
     * @param rows one more than fits on the page, if there are more
     * @param shown whether the caller may see a row; hidden rows count, so the page may be shorter
     */
    public static <R, M extends MessageLite> ResultPage<M> cut(
            List<R> rows, int size, Predicate<R> shown, Function<R, M> message, Function<R, String> key) {
        List<M> messages = new ArrayList<>();
        long bytes = 0;
        for (int i = 0; i < rows.size(); i++) {
            if (i == size || bytes >= MAX_BYTES) {
                return new ResultPage<>(messages, PageRequest.tokenAfter(key.apply(rows.get(i - 1))));
            }
            if (shown.test(rows.get(i))) {
                M next = message.apply(rows.get(i));
                bytes += next.getSerializedSize();
                messages.add(next);
            }
        }
        return new ResultPage<>(messages, "");
    }

    /**
     * Parameters of a request for a page.
     *
     * @param after the last row of the previous page
     * @param size at most this many rows
     */
    public record PageRequest<K>(Optional<K> after, int size) {

        private static final int MAX_SIZE = 1000;
        private static final int DEFAULT_SIZE = 100;

        public static <K> PageRequest<K> parse(
                int size, String token, Function<String, K> key, FieldViolations violations) {
            violations.require(
                    size >= 0 && size <= MAX_SIZE,
                    "page_size",
                    "1 to " + MAX_SIZE + ", or 0 for " + DEFAULT_SIZE,
                    size);
            Optional<K> after = Optional.empty();
            try {
                after = token.isEmpty() ? after : Optional.of(key.apply(decode(token)));
            } catch (IllegalArgumentException e) {
                violations.add("page_token", "the token from the previous page", token);
            }
            return new PageRequest<>(after, size == 0 ? DEFAULT_SIZE : size);
        }

        /** Returns the token for the page after {@code last}. */
        static String tokenAfter(String last) {
            return Base64.getUrlEncoder().withoutPadding().encodeToString(last.getBytes(StandardCharsets.UTF_8));
        }

        private static String decode(String token) {
            return new String(Base64.getUrlDecoder().decode(token), StandardCharsets.UTF_8);
        }
    }
}
