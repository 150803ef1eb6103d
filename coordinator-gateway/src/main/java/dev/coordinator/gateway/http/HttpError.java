package dev.coordinator.gateway.http;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.rpc.BadRequest;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import com.google.rpc.Status;
import dev.coordinator.common.net.FairQuota;
import dev.coordinator.gateway.errors.ErrorStatuses;
import io.grpc.Metadata;
import io.grpc.protobuf.StatusProto;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Error response.
 *
 * @param status error as clients read it in the body
 * @param headers of the response
 */
record HttpError(HttpResponseStatus httpStatus, Status status, Map<String, String> headers) {

    private static final HttpResponseStatus CLIENT_CLOSED_REQUEST =
            HttpResponseStatus.valueOf(499, "Client Closed Request");

    private static final String REALM = "Bearer realm=\"coordinator\"";
    private static final int MAX_CHARACTERS_OF_VALUE = 64;

    /** Returns the error of a gRPC call. */
    static HttpError of(io.grpc.Status status, Metadata trailers) {
        return of(StatusProto.fromStatusAndTrailers(status, trailers));
    }

    /** Returns the error of a gRPC call. */
    static HttpError of(Status status) {
        io.grpc.Status.Code code =
                io.grpc.Status.fromCodeValue(status.getCode()).getCode();
        HttpError httpError = new HttpError(httpStatus(code), status, Map.of());
        Optional<RetryInfo> retry = detail(status, RetryInfo.class);
        if (retry.isPresent()) {
            // HTTP requires whole seconds; the body contains the delay in milliseconds.
            var delay = retry.get().getRetryDelay();
            return httpError.with(
                    HttpHeaderNames.RETRY_AFTER, Long.toString(delay.getSeconds() + (delay.getNanos() > 0 ? 1 : 0)));
        }
        return switch (code) {
            case UNAVAILABLE -> httpError.with(HttpHeaderNames.RETRY_AFTER, "1");
            case UNAUTHENTICATED -> {
                // RFC 6750: no error code if the request had no credentials.
                boolean hadCredentials = detail(status, ErrorInfo.class)
                        .filter(info -> info.getReason().equals("NO_CREDENTIAL"))
                        .isEmpty();
                yield httpError.with(
                        HttpHeaderNames.WWW_AUTHENTICATE, REALM + (hadCredentials ? ", error=\"invalid_token\"" : ""));
            }
            case PERMISSION_DENIED ->
                httpError.with(HttpHeaderNames.WWW_AUTHENTICATE, REALM + ", error=\"insufficient_scope\"");
            default -> httpError;
        };
    }

    /** Returns the status that {@code google/rpc/code.proto} defines. */
    private static HttpResponseStatus httpStatus(io.grpc.Status.Code code) {
        return switch (code) {
            case OK -> HttpResponseStatus.OK;
            case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> HttpResponseStatus.BAD_REQUEST;
            case UNAUTHENTICATED -> HttpResponseStatus.UNAUTHORIZED;
            case PERMISSION_DENIED -> HttpResponseStatus.FORBIDDEN;
            case NOT_FOUND -> HttpResponseStatus.NOT_FOUND;
            case ALREADY_EXISTS, ABORTED -> HttpResponseStatus.CONFLICT;
            case RESOURCE_EXHAUSTED -> HttpResponseStatus.TOO_MANY_REQUESTS;
            case CANCELLED -> CLIENT_CLOSED_REQUEST;
            case UNIMPLEMENTED -> HttpResponseStatus.NOT_IMPLEMENTED;
            case UNAVAILABLE -> HttpResponseStatus.SERVICE_UNAVAILABLE;
            case DEADLINE_EXCEEDED -> HttpResponseStatus.GATEWAY_TIMEOUT;
            case UNKNOWN, INTERNAL, DATA_LOSS -> HttpResponseStatus.INTERNAL_SERVER_ERROR;
        };
    }

    private static <T extends Message> Optional<T> detail(Status status, Class<T> type) {
        for (Any detail : status.getDetailsList()) {
            if (detail.is(type)) {
                try {
                    return Optional.of(detail.unpack(type));
                } catch (InvalidProtocolBufferException _) {
                    return Optional.empty();
                }
            }
        }
        return Optional.empty();
    }

    /** Returns an error for an invalid part of a request. A retry would fail again. */
    static HttpError invalidField(String reason, String where, String what) {
        String place = writable(where);
        String rule = writable(what);
        Any violation = Any.pack(BadRequest.newBuilder()
                .addFieldViolations(
                        BadRequest.FieldViolation.newBuilder().setField(place).setDescription(rule))
                .build());
        Status status = status(Code.INVALID_ARGUMENT, reason, place + ": " + rule, Map.of("fields", place));
        return new HttpError(
                HttpResponseStatus.BAD_REQUEST,
                status.toBuilder().addDetails(violation).build(),
                Map.of());
    }

    /** Replaces unpaired surrogates, which a request can contain in JSON, but a response can't. */
    private static String writable(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
    }

    /** Returns an error for a malformed request. */
    static HttpError badRequest(String reason) {
        return of(HttpResponseStatus.BAD_REQUEST, Code.INVALID_ARGUMENT, "BAD_REQUEST", reason);
    }

    static HttpError methodNotAllowed(String method, List<String> allowed) {
        String list = String.join(", ", allowed);
        return of(
                        HttpResponseStatus.METHOD_NOT_ALLOWED,
                        Code.UNIMPLEMENTED,
                        "METHOD_NOT_ALLOWED",
                        quoted(method) + " is not allowed for this path; allowed: " + list)
                .with(HttpHeaderNames.ALLOW, list);
    }

    static HttpError tooLarge(HttpResponseStatus http, String what, int max) {
        return limitReached(http, what, max, "at most " + max + " bytes");
    }

    static HttpError tooManyConnections(FairQuota fairQuota) {
        return limitReached(
                        HttpResponseStatus.SERVICE_UNAVAILABLE,
                        "connections",
                        fairQuota.max(),
                        "at most " + fairQuota.max() + " HTTP connections to one node" + fairQuota.fairnessRule())
                .with(HttpHeaderNames.RETRY_AFTER, "1");
    }

    private static HttpError limitReached(HttpResponseStatus http, String field, int limit, String rule) {
        Map<String, String> metadata = Map.of("field", field, "limit", Integer.toString(limit));
        return new HttpError(
                http, status(Code.RESOURCE_EXHAUSTED, "LIMIT_REACHED", field + ": " + rule, metadata), Map.of());
    }

    static HttpError outOfMemoryQuota() {
        return of(
                        HttpResponseStatus.SERVICE_UNAVAILABLE,
                        Code.RESOURCE_EXHAUSTED,
                        "LIMIT_REACHED",
                        "bytes: too many incomplete requests, or too many responses that clients have not received yet")
                .with(HttpHeaderNames.RETRY_AFTER, "1");
    }

    static HttpError internalError() {
        return of(
                HttpResponseStatus.INTERNAL_SERVER_ERROR,
                Code.INTERNAL,
                "BROKEN",
                "internal error; see the log of this node");
    }

    static HttpError of(HttpResponseStatus http, Code code, String reason, String message) {
        return new HttpError(http, status(code, reason, message, Map.of()), Map.of());
    }

    HttpError with(CharSequence header, String value) {
        return new HttpError(httpStatus, status, Map.of(header.toString(), value));
    }

    /** Returns the text in quotes, truncated if it is long. */
    static String quoted(String text) {
        String value = ScalarParser.isWellFormed(text) ? text : "an unpaired surrogate";
        String cut = value.codePointCount(0, value.length()) <= MAX_CHARACTERS_OF_VALUE
                ? value
                : value.substring(0, value.offsetByCodePoints(0, MAX_CHARACTERS_OF_VALUE)) + "…";
        return '"' + cut + '"';
    }

    private static Status status(Code code, String reason, String message, Map<String, String> metadata) {
        return ErrorStatuses.error(code, message, reason, metadata).build();
    }
}
