package dev.coordinator.system.hostile;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** HTTP/2 client that writes single frames (RFC 9113) without keeping the protocol's rules. */
final class RawHttp2 implements AutoCloseable {

    static final int DATA = 0;
    static final int HEADERS = 1;
    static final int RESET = 3;
    static final int SETTINGS = 4;
    static final int PING = 6;
    static final int WINDOW_UPDATE = 8;
    static final int CONTINUATION = 9;

    static final int END_STREAM = 1;
    static final int END_HEADERS = 4;

    private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
    private static final int INITIAL_WINDOW_SIZE = 4;
    private static final int MIN_LONG_NUMBER = 127;

    private final RawSocket socket;
    private final SettingsAckCounter settingsAckCounter;
    private int lastStream = -1;
    private int settings = 1;

    private RawHttp2(RawSocket socket, SettingsAckCounter settingsAckCounter) {
        this.socket = socket;
        this.settingsAckCounter = settingsAckCounter;
    }

    /** Opens a connection with the client's preface, and reads what the server sends. */
    static RawHttp2 to(int port) throws IOException {
        SettingsAckCounter settingsAckCounter = new SettingsAckCounter();
        RawHttp2 connection =
                new RawHttp2(new RawSocket(port, Optional.of(settingsAckCounter::read)), settingsAckCounter);
        connection.socket.send(PREFACE);
        connection.frame(SETTINGS, 0, 0);
        return connection;
    }

    /** Opens a connection that never reads, with a flow-control window of zero. */
    static RawHttp2 nonReading(int port) throws IOException {
        RawHttp2 connection = new RawHttp2(RawSocket.nonReading(port), new SettingsAckCounter());
        connection.socket.send(PREFACE);
        connection.frame(
                SETTINGS,
                0,
                0,
                ByteBuffer.allocate(6)
                        .putShort((short) INITIAL_WINDOW_SIZE)
                        .putInt(0)
                        .array());
        return connection;
    }

    /** Sends a frame. False: the server has closed the connection, or accepts no more. */
    boolean frame(int type, int flags, int stream, byte... payload) {
        ByteBuffer bytes = ByteBuffer.allocate(9 + payload.length);
        bytes.putInt(payload.length << 8 | type)
                .put((byte) flags)
                .putInt(stream)
                .put(payload)
                .flip();
        return socket.send(bytes);
    }

    /** Waits until the server has read everything and thereby, by its flow control, allows more. */
    boolean isRead() {
        settings++;
        return frame(SETTINGS, 0, 0) && socket.readUntil(() -> settingsAckCounter.count() == settings);
    }

    /** Opens the next stream, for a method such as {@code coordinator.v1.PoolService/ListPools}. */
    int nextStream() {
        lastStream += 2;
        return lastStream;
    }

    boolean call(int stream, String method) {
        return frame(HEADERS, END_HEADERS, stream, headersOf(method));
    }

    /** Sends the beginning of a gRPC message with any announced length. */
    boolean message(int stream, int flags, int length, byte... begin) {
        return frame(
                DATA,
                flags,
                stream,
                ByteBuffer.allocate(5 + begin.length)
                        .put((byte) 0)
                        .putInt(length)
                        .put(begin)
                        .array());
    }

    static byte[] headersOf(String method) {
        ByteArrayOutputStream block = new ByteArrayOutputStream();
        block.writeBytes(new byte[] {(byte) 0x83, (byte) 0x86}); // :method POST, :scheme http
        block.writeBytes(header(":path", "/" + method));
        block.writeBytes(header(":authority", "localhost"));
        block.writeBytes(header("content-type", "application/grpc"));
        block.writeBytes(header("te", "trailers"));
        return block.toByteArray();
    }

    /** Literal header field that HPACK doesn't store in its table. */
    static byte[] header(String name, String value) {
        ByteArrayOutputStream field = new ByteArrayOutputStream();
        field.write(0);
        text(name, field);
        text(value, field);
        return field.toByteArray();
    }

    private static void text(String text, ByteArrayOutputStream field) {
        int length = text.length();
        if (length < MIN_LONG_NUMBER) {
            field.write(length);
        } else {
            field.write(MIN_LONG_NUMBER);
            int rest = length - MIN_LONG_NUMBER;
            while (rest > 127) {
                field.write((rest & 127) | 128);
                rest >>= 7;
            }
            field.write(rest);
        }
        field.writeBytes(text.getBytes(StandardCharsets.US_ASCII));
    }

    RawSocket socket() {
        return socket;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
