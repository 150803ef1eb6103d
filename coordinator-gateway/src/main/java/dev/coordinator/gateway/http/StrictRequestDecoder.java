package dev.coordinator.gateway.http;

import com.google.rpc.Code;
import dev.coordinator.common.net.MemoryQuota;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import java.util.List;

/**
 * Decoder that rejects requests whose end two servers could interpret differently (request smuggling). The library
 * would ignore one of two contradicting lengths, and accept unknown transfer codings.
 */
final class StrictRequestDecoder extends PausableRequestDecoder {

    private static final int MAX_LINE_BYTES = 8 * 1024;
    private static final int MAX_HEADER_BYTES = 16 * 1024;

    StrictRequestDecoder(MemoryQuota.Share memory, Runnable onOverMemory) {
        super(
                new HttpDecoderConfig()
                        .setMaxInitialLineLength(MAX_LINE_BYTES)
                        .setMaxHeaderSize(MAX_HEADER_BYTES)
                        .setAllowDuplicateContentLengths(false)
                        .setStrictLineParsing(true),
                memory,
                onOverMemory);
    }

    /** Checks the headers. Called before the body is read. */
    @Override
    protected boolean isContentAlwaysEmpty(HttpMessage message) {
        List<String> codings = message.headers().getAll(HttpHeaderNames.TRANSFER_ENCODING);
        if (!codings.isEmpty()) {
            if (codings.size() > 1 || !codings.getFirst().equalsIgnoreCase("chunked")) {
                throw new IllegalArgumentException("the only supported transfer coding is chunked");
            }
            if (!message.protocolVersion().equals(HttpVersion.HTTP_1_1)) {
                throw new IllegalArgumentException("transfer codings require HTTP/1.1");
            }
        }
        return super.isContentAlwaysEmpty(message);
    }

    @Override
    protected void handleTransferEncodingChunkedWithContentLength(HttpMessage message) {
        throw new IllegalArgumentException("a request must not have both Content-Length and Transfer-Encoding");
    }

    /** Rejects a request that this decoder could not decode. Nothing that follows on its connection can be trusted. */
    static void requireValid(FullHttpRequest request) throws RequestRejectedException {
        if (request.decoderResult().isFailure()) {
            throw new RequestRejectedException(problem(request.decoderResult().cause()));
        }
        boolean is11 = request.protocolVersion().equals(HttpVersion.HTTP_1_1);
        if (!is11 && !request.protocolVersion().equals(HttpVersion.HTTP_1_0)) {
            throw new RequestRejectedException(HttpError.of(
                    HttpResponseStatus.HTTP_VERSION_NOT_SUPPORTED,
                    Code.UNIMPLEMENTED,
                    "VERSION_NOT_SUPPORTED",
                    "this server supports HTTP/1.1 and HTTP/1.0"));
        }
        int hosts = request.headers().getAll(HttpHeaderNames.HOST).size();
        if (hosts > 1 || (hosts == 0 && is11)) {
            throw new RequestRejectedException(
                    HttpError.badRequest("a request must have one Host header, not " + hosts));
        }
    }

    private static HttpError problem(Throwable cause) {
        String invalid = "this is not a valid HTTP/1.1 request";
        return switch (cause) {
            case TooLongHttpLineException _ ->
                HttpError.tooLarge(HttpResponseStatus.REQUEST_URI_TOO_LONG, "request line", MAX_LINE_BYTES);
            case TooLongHttpHeaderException _ ->
                HttpError.tooLarge(HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE, "headers", MAX_HEADER_BYTES);
            case IllegalArgumentException _
            when cause.getMessage() != null ->
                HttpError.badRequest(invalid + ": " + HttpError.quoted(cause.getMessage()));
            default -> HttpError.badRequest(invalid);
        };
    }
}
