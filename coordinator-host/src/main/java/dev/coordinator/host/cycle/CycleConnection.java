package dev.coordinator.host.cycle;

import com.google.gson.JsonObject;
import dev.coordinator.time.Time;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.util.ReferenceCountUtil;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Connection of a program, for one request. It blocks; closing its channel ends every wait.
 *
 * <p>It finds out whether the program has read the response. On Linux, a peer that closes a Unix domain socket with
 * unread data resets the connection. So an orderly end after the response means that the peer has read all of it.
 */
record CycleConnection(Time time, SocketChannel channel) {

    private static final int MAX_BODY_BYTES = 16 << 10;
    private static final int MAX_HEADER_BYTES = 16 << 10;
    private static final int READ_BYTES = 4 << 10;

    private static final boolean RESETS_IF_UNREAD = "Linux".equals(System.getProperty("os.name"));

    /** Time for a peer that has shut down its output to close the socket too. */
    private static final Duration CLOSING = Duration.ofMillis(100);

    /**
     * Request of a program.
     *
     * @param token empty if there is none
     */
    record CycleRequest(String method, String path, Optional<String> containerId, String token, String body) {

        /** Omits the token. */
        @Override
        public String toString() {
            return method + " " + path;
        }
    }

    /**
     * Decodes a sample request. On a busy machine, loading the decoder's classes takes seconds, which would otherwise
     * count against the time that the first program has for sending its request.
     */
    static void loadDecoder() {
        EmbeddedChannel decoder = newDecoder();
        decoder.writeInbound(
                Unpooled.copiedBuffer("POST / HTTP/1.1\r\nContent-Length: 2\r\n\r\n{}", StandardCharsets.US_ASCII));
        decoder.finishAndReleaseAll();
    }

    private static EmbeddedChannel newDecoder() {
        EmbeddedChannel decoder =
                new EmbeddedChannel(new HttpRequestDecoder(new HttpDecoderConfig().setMaxHeaderSize(MAX_HEADER_BYTES)));
        decoder.config().setAllocator(new UnpooledByteBufAllocator(false));
        return decoder;
    }

    /** @throws CycleException if the request is malformed or too long */
    CycleRequest readRequest() throws IOException {
        EmbeddedChannel decoder = newDecoder();
        try {
            HttpRequest head = (HttpRequest) next(decoder);
            ByteArrayOutputStream body = new ByteArrayOutputStream();
            HttpContent content;
            do {
                content = (HttpContent) next(decoder);
                content.content().readBytes(body, content.content().readableBytes());
                content.release();
                if (body.size() > MAX_BODY_BYTES) {
                    throw new CycleException(
                            "422.max-exceeded", "the body must have at most " + MAX_BODY_BYTES + " bytes");
                }
            } while (!(content instanceof LastHttpContent));
            return request(head, body.toString(StandardCharsets.UTF_8));
        } finally {
            decoder.finishAndReleaseAll();
        }
    }

    private HttpObject next(EmbeddedChannel decoder) throws IOException {
        while (decoder.inboundMessages().isEmpty()) {
            ByteBuffer bytes = ByteBuffer.allocate(READ_BYTES);
            if (channel.read(bytes) < 0) {
                throw new EOFException();
            }
            decoder.writeInbound(Unpooled.wrappedBuffer(bytes.flip()));
        }
        HttpObject next = decoder.readInbound();
        if (next.decoderResult().isFailure()) {
            ReferenceCountUtil.release(next);
            throw new CycleException(
                    "400.invalid-syntax",
                    "the request must be HTTP/1.1, with headers of at most " + MAX_HEADER_BYTES + " bytes");
        }
        return next;
    }

    private static CycleRequest request(HttpRequest head, String body) {
        try {
            QueryStringDecoder target = new QueryStringDecoder(head.uri());
            return new CycleRequest(
                    head.method().name(),
                    target.path().replaceFirst("/$", ""),
                    target.parameters().getOrDefault("container-id", List.of()).stream()
                            .filter(id -> !id.isEmpty())
                            .findFirst(),
                    head.headers().get("X-CYCLE-TOKEN", ""),
                    body);
        } catch (IllegalArgumentException _) {
            throw new CycleException("400.invalid-syntax", "the path has an invalid escape sequence");
        }
    }

    /**
     * Sends the response, and waits until the program closes the connection.
     *
     * @return test whether the program has certainly read it; it blocks for a moment
     */
    BooleanSupplier respond(int status, JsonObject json) {
        byte[] body = (json + "\n").getBytes(StandardCharsets.UTF_8);
        byte[] head = ("HTTP/1.1 " + HttpResponseStatus.valueOf(status) + "\r\nContent-Type: application/json\r\n"
                        + "Content-Length: " + body.length + "\r\nConnection: close\r\n\r\n")
                .getBytes(StandardCharsets.US_ASCII);
        ByteBuffer response = ByteBuffer.allocate(head.length + body.length)
                .put(head)
                .put(body)
                .flip();
        ByteBuffer ignored = ByteBuffer.allocate(READ_BYTES);
        try {
            boolean hadEnded = hasInputEnded(ignored);
            while (response.hasRemaining()) {
                channel.write(response);
            }
            channel.shutdownOutput();
            while (channel.read(ignored.clear()) >= 0) {
                // Only the way in which the input ends matters.
            }
            return () -> RESETS_IF_UNREAD && !hadEnded && isNotReset();
        } catch (IOException resetOrTimedOut) {
            return () -> false;
        }
    }

    private boolean isNotReset() {
        CycleWaits.sleep(time, CLOSING);
        try {
            return channel.read(ByteBuffer.allocate(1)) < 0;
        } catch (IOException reset) {
            return false;
        }
    }

    /** An end of the input before the response says nothing about reading it. */
    private boolean hasInputEnded(ByteBuffer ignored) throws IOException {
        channel.configureBlocking(false);
        int count = channel.read(ignored);
        channel.configureBlocking(true);
        return count != 0;
    }
}
