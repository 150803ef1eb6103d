package dev.coordinator.gateway.http;

import io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Target of a request: {@code /v1/pools/billing/instances/a:checkIn?x=y}.
 *
 * <p>A colon in the last segment always starts a verb; in a name it must be written {@code %3A}. So a verb that a later
 * release adds never changes the meaning of a path.
 *
 * @param parts segments of the path, still encoded, without the verb
 * @param verb empty if there is none
 * @param query still encoded
 */
record RequestTarget(List<String> parts, String verb, String query) {

    /** More than any route has; the library ignores the rest. */
    private static final int MAX_PARAMETERS = 1_024;

    /** Character by which the library replaces invalid UTF-8. */
    private static final String REPLACEMENT = "\uFFFD";

    static RequestTarget parse(String text) throws RequestRejectedException {
        for (int i = 0; i < text.length(); i++) {
            char each = text.charAt(i);
            if (each <= ' ' || each >= 0x7f || each == '#' || each == '\\') {
                throw new RequestRejectedException(HttpError.badRequest(
                        "the request target contains a character that must be percent-encoded, at position " + i));
            }
        }
        String path = withoutAuthority(text);
        int question = path.indexOf('?');
        String query = question < 0 ? "" : path.substring(question + 1);
        String all = question < 0 ? path : path.substring(0, question);
        if (!all.startsWith("/")) {
            throw new RequestRejectedException(
                    HttpError.badRequest("the request target must start with /, not " + HttpError.quoted(text)));
        }
        int verb = all.indexOf(':', all.lastIndexOf('/')) < 0 ? all.length() : all.lastIndexOf(':');
        return new RequestTarget(
                List.of(all.substring(1, verb).split("/", -1)),
                verb == all.length() ? "" : all.substring(verb + 1),
                query);
    }

    /** Removes the scheme and host, which proxies may include. */
    private static String withoutAuthority(String text) {
        for (String scheme : List.of("http://", "https://")) {
            if (text.regionMatches(true, 0, scheme, 0, scheme.length())) {
                int path = text.indexOf('/', scheme.length());
                return path < 0 ? "/" : text.substring(path);
            }
        }
        return text;
    }

    /** Returns the decoded query parameters in order. */
    Map<String, List<String>> parameters() throws RequestRejectedException {
        return query.isEmpty()
                ? Map.of()
                : decode(
                        "query",
                        query,
                        text -> new QueryStringDecoder(text, StandardCharsets.UTF_8, false, MAX_PARAMETERS, true)
                                .parameters());
    }

    /** @param name of the field that the segment contains */
    static String decodeSegment(String name, String segment) throws RequestRejectedException {
        return segment.indexOf('%') < 0 ? segment : decode(name, segment, text -> new QueryStringDecoder(text).path());
    }

    private static <T> T decode(String place, String text, Function<String, T> decoder)
            throws RequestRejectedException {
        try {
            T decoded = decoder.apply(text);
            if (!decoded.toString().contains(REPLACEMENT)) {
                return decoded;
            }
        } catch (IllegalArgumentException invalidEscape) {
            // Rejected below.
        }
        throw new RequestRejectedException(HttpError.invalidField(
                "INVALID_FIELD",
                place,
                "must be percent-encoded UTF-8, with two hexadecimal digits after each %, not "
                        + HttpError.quoted(text)));
    }
}
