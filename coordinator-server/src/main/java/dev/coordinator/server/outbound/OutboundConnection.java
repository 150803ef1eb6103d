package dev.coordinator.server.outbound;

import com.google.common.net.InetAddresses;
import dev.coordinator.time.Time;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/** Blocking HTTP/1.1 connection. One thread uses it at a time; any thread may close it, which ends every wait. */
final class OutboundConnection {

    private static final int MAX_HEADER_BYTES = 64 << 10;
    private static final int READ_BYTES = 8 << 10;
    private static final ByteBufAllocator HEAP = new UnpooledByteBufAllocator(false);

    private final Socket tcp;
    private final InetAddress address;
    private final Time time;
    private Socket socket;
    private boolean reusable;
    private long usedNanos;

    /** @param tcp not connected yet */
    OutboundConnection(Socket tcp, InetAddress address, Time time) {
        this.time = time;
        this.tcp = tcp;
        this.address = address;
        this.socket = tcp;
    }

    InetAddress address() {
        return address;
    }

    /** Whether the latest response was read to its end, and allows another request. */
    boolean isReusable() {
        return reusable;
    }

    long idleNanos() {
        return time.nanoTime() - usedNanos;
    }

    /** @param timeoutMillis also for each wait in the handshakes that follow */
    void connect(int port, int timeoutMillis) throws IOException {
        tcp.setTcpNoDelay(true);
        tcp.setSoTimeout(timeoutMillis);
        tcp.connect(new InetSocketAddress(address, port), timeoutMillis);
    }

    /** Asks the proxy at the other end for a tunnel. */
    void tunnelTo(String hostAndPort) throws IOException {
        write("CONNECT " + hostAndPort + " HTTP/1.1\r\nHost: " + hostAndPort + "\r\n\r\n", new byte[0]);
        try (ResponseReader reader = new ResponseReader()) {
            int status = reader.readHead().status().code();
            if (HttpStatusClass.valueOf(status) != HttpStatusClass.SUCCESS) {
                throw new ProtocolException("the proxy responded with status " + status);
            }
        }
    }

    /** Verifies that the certificate names the host. Certificates and SNI have no last dot. */
    void startTls(Optional<SSLContext> trust, String host, int port) throws IOException {
        String name = host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
        SSLSocketFactory factory = trust.map(SSLContext::getSocketFactory)
                .orElseGet(() -> (SSLSocketFactory) SSLSocketFactory.getDefault());
        SSLSocket tls = (SSLSocket) factory.createSocket(tcp, name, port, true);
        SSLParameters parameters = tls.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        if (!name.contains(":") && !InetAddresses.isInetAddress(name)) {
            parameters.setServerNames(List.of(new SNIHostName(name)));
        }
        tls.setSSLParameters(parameters);
        tls.startHandshake();
        socket = tls;
    }

    /**
     * Sends a request, and reads the response.
     *
     * @param onHead receives the response without its body, as soon as the headers have arrived
     */
    OutboundResponse exchange(String head, byte[] body, int maxBytes, Consumer<OutboundResponse> onHead)
            throws IOException {
        reusable = false;
        tcp.setSoTimeout(0);
        write(head, body);
        try (ResponseReader reader = new ResponseReader()) {
            HttpResponse response = reader.readHead();
            int status = response.status().code();
            Optional<String> retryAfter = Optional.ofNullable(response.headers().get(HttpHeaderNames.RETRY_AFTER));
            onHead.accept(new OutboundResponse(status, retryAfter, Optional.empty()));
            Optional<String> text = reader.readBody(maxBytes);
            reusable = text.isPresent() && HttpUtil.isKeepAlive(response) && !reader.hasEnded;
            usedNanos = time.nanoTime();
            return new OutboundResponse(status, retryAfter, text);
        }
    }

    private void write(String head, byte[] body) throws IOException {
        ByteArrayOutputStream request = new ByteArrayOutputStream();
        request.writeBytes(head.getBytes(StandardCharsets.US_ASCII));
        request.writeBytes(body);
        request.writeTo(socket.getOutputStream());
    }

    /** Closes the TCP socket only, because closing TLS may wait for the other side. */
    void close() {
        try {
            tcp.close();
        } catch (IOException alreadyBroken) {
            // Nothing is left to release.
        }
    }

    /** Reader of one response, which feeds the bytes of the socket to Netty's decoder. */
    private final class ResponseReader implements AutoCloseable {

        private final EmbeddedChannel decoder = new EmbeddedChannel(
                new HttpResponseDecoder(new HttpDecoderConfig().setMaxHeaderSize(MAX_HEADER_BYTES)));
        private boolean hasEnded;

        ResponseReader() {
            decoder.config().setAllocator(HEAP);
        }

        /** Skips interim responses. */
        HttpResponse readHead() throws IOException {
            while (true) {
                HttpObject next = next();
                ReferenceCountUtil.release(next);
                if (next instanceof HttpResponse response
                        && response.status().codeClass() != HttpStatusClass.INFORMATIONAL) {
                    return response;
                }
            }
        }

        /** Returns empty if the body is too long. */
        Optional<String> readBody(int maxBytes) throws IOException {
            ByteArrayOutputStream body = new ByteArrayOutputStream();
            while (true) {
                HttpContent content = (HttpContent) next();
                body.writeBytes(ByteBufUtil.getBytes(content.content()));
                content.release();
                if (body.size() > maxBytes) {
                    return Optional.empty();
                }
                if (content instanceof LastHttpContent) {
                    return Optional.of(body.toString(StandardCharsets.UTF_8));
                }
            }
        }

        private HttpObject next() throws IOException {
            while (decoder.inboundMessages().isEmpty()) {
                if (hasEnded) {
                    throw new EOFException();
                }
                byte[] bytes = new byte[READ_BYTES];
                int count = socket.getInputStream().read(bytes);
                if (count < 0) {
                    hasEnded = true;
                    decoder.finish();
                } else {
                    decoder.writeInbound(Unpooled.wrappedBuffer(bytes, 0, count));
                }
            }
            HttpObject next = decoder.readInbound();
            if (next.decoderResult().isFailure()) {
                ReferenceCountUtil.release(next);
                throw hasEnded ? new EOFException() : new ProtocolException("the response is not HTTP");
            }
            return next;
        }

        @Override
        public void close() {
            decoder.finishAndReleaseAll();
        }
    }
}
