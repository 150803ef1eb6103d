package dev.coordinator.system.breadth;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.JsonFormat;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.WatchResponse.MessageCase;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketAddress;
import java.net.URLEncoder;
import java.nio.CharBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.util.Locale;

/** Connection for HTTP, over TCP or a Unix socket. The client of the JDK has no Unix sockets. All text must be ASCII. */
final class HttpApiConnection implements ApiConnection {

    private static final String LENGTH = "content-length: ";
    private static final String EVENT = "event: ";

    private final SocketChannel socket;
    private final BufferedReader in;

    HttpApiConnection(SocketAddress address) throws IOException {
        socket = SocketChannel.open(address);
        in = new BufferedReader(Channels.newReader(socket, ISO_8859_1));
    }

    @Override
    public CheckInResponse checkIn(CheckInRequest request) throws IOException {
        String body = JsonFormat.printer().print(request.toBuilder().clearPool().clearInstanceId());
        send("POST /v1/pools/" + URLEncoder.encode(request.getPool(), ISO_8859_1) + "/instances/"
                + request.getInstanceId() + ":checkIn HTTP/1.1\r\nHost: localhost\r\n"
                + "Content-Type: application/json\r\nContent-Length: " + body.length() + "\r\n\r\n" + body);
        CheckInResponse.Builder response = CheckInResponse.newBuilder();
        JsonFormat.parser().merge(readResponse(), response);
        return response.build();
    }

    /** Uses HTTP/1.0, whose responses have no chunks. */
    @Override
    public WatchMessages watch(String prefix) throws IOException {
        send("GET /v1/pools:watch?prefix=" + URLEncoder.encode(prefix, ISO_8859_1)
                + " HTTP/1.0\r\nHost: localhost\r\n\r\n");
        return () -> {
            String line = readLine();
            while (!line.startsWith(EVENT)) {
                line = readLine();
            }
            if (line.equals(EVENT + "failure")) {
                throw new IOException(readLine());
            }
            return MessageCase.valueOf(line.substring(EVENT.length()).toUpperCase(Locale.ROOT));
        };
    }

    private void send(String request) throws IOException {
        socket.write(ISO_8859_1.encode(request));
    }

    private String readResponse() throws IOException {
        String status = readLine();
        int length = 0;
        for (String header = readLine(); !header.isEmpty(); header = readLine()) {
            if (header.toLowerCase(Locale.ROOT).startsWith(LENGTH)) {
                length = Integer.parseInt(header.substring(LENGTH.length()));
            }
        }
        CharBuffer body = CharBuffer.allocate(length);
        while (body.hasRemaining()) {
            if (in.read(body) < 0) {
                throw new EOFException();
            }
        }
        String text = body.flip().toString();
        assertThat(status).as(text).startsWith("HTTP/1.1 200");
        return text;
    }

    private String readLine() throws IOException {
        String line = in.readLine();
        if (line == null) {
            throw new EOFException();
        }
        return line;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
