package dev.coordinator.server.api.listener;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.tls.ClientTls;
import dev.coordinator.server.api.TestNode;
import dev.coordinator.server.config.NodeConfiguration.ClientAuth;
import dev.coordinator.server.tls.ListenerTls;
import dev.coordinator.server.tls.TestAuthority;
import dev.coordinator.server.tls.TlsFiles;
import dev.coordinator.server.tls.TlsFiles.ConfiguredFile;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.testing.Timeouts;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A proxy that closes connections after more than a minute without data must never close that of a gRPC client. */
final class SilentConnectionPingerTest {

    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final int SETTINGS = 4;
    private static final int PING = 6;
    private static final int ACK = 1;

    @Test
    void silentClientIsPingedEveryMinute() throws Exception {
        try (TestNode node = TestNode.start();
                Socket socket = new Socket(LOOPBACK, node.server.port())) {
            assertPingedEveryMinute(node, socket);
        }
    }

    @Test
    void silentClientIsPingedWithTlsToo(@TempDir Path folder) throws Exception {
        TestAuthority authority = new TestAuthority("An authority");
        authority.node("n1").writeTo(folder, "n1");
        TlsFiles files = new TlsFiles(
                "api",
                new ConfiguredFile("api.tls.certificate", folder.resolve("n1.crt")),
                new ConfiguredFile("api.tls.key", folder.resolve("n1.key")),
                Optional.empty(),
                ClientAuth.NONE,
                Optional.empty());
        try (TestNode node = TestNode.withTls(ListenerTls.open(files, Optional.empty(), new ManualTime()));
                SSLSocket socket = (SSLSocket) ClientTls.trusting(authority.writeTo(folder, "ca.crt"))
                        .context()
                        .getSocketFactory()
                        .createSocket(LOOPBACK, node.server.port())) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setApplicationProtocols(new String[] {"h2"});
            socket.setSSLParameters(parameters);

            assertPingedEveryMinute(node, socket);
        }
    }

    @Test
    void clientThatSendsIsNotPinged() throws Exception {
        try (TestNode node = TestNode.start();
                Socket socket = new Socket(LOOPBACK, node.server.port())) {
            Http2Client client = new Http2Client(socket);

            for (int round = 0; round < 5; round++) {
                node.time.advance(Duration.ofSeconds(49));
                assertThat(client.exchangeSettings()).isEmpty();
            }
        }
    }

    @Test
    void timerEndsWithTheLastConnection() throws Exception {
        try (TestNode node = TestNode.start()) {
            try (Socket socket = new Socket(LOOPBACK, node.server.port())) {
                assertThat(new Http2Client(socket).exchangeSettings()).isEmpty();
                assertThat(node.time.timers()).contains(SilentConnectionPinger.CHECK_PERIOD);
            }

            await("the end of the timer").until(() -> {
                node.time.advance(SilentConnectionPinger.CHECK_PERIOD);
                return !node.time.timers().contains(SilentConnectionPinger.CHECK_PERIOD);
            });
        }
    }

    private static void assertPingedEveryMinute(TestNode node, Socket socket) throws IOException {
        List<String> warnings = new CopyOnWriteArrayList<>();
        Handler recorder = new StreamHandler() {
            @Override
            public synchronized void publish(LogRecord record) {
                warnings.add(record.getMessage());
            }
        };
        Logger library = Logger.getLogger("io.grpc.netty.NettyServerHandler");
        library.addHandler(recorder);
        try {
            Http2Client client = new Http2Client(socket);
            for (int round = 0; round < 3; round++) {
                node.time.advance(Duration.ofSeconds(60));

                Frame ping = client.read();
                assertThat(ping.type).isEqualTo(PING);
                assertThat(ping.flags).isZero();
                client.write(PING, ACK, ping.payload);
                assertThat(client.exchangeSettings()).isEmpty();
            }
        } finally {
            library.removeHandler(recorder);
        }
        assertThat(warnings).isEmpty();
    }

    private static final class Frame {

        private final int type;
        private final int flags;
        private final byte[] payload;

        Frame(DataInputStream in) throws IOException {
            int lengthAndType = in.readInt();
            type = lengthAndType & 0xff;
            flags = in.readUnsignedByte();
            in.skipNBytes(Integer.BYTES); // The stream.
            payload = in.readNBytes(lengthAndType >>> 8);
        }
    }

    /** Client that sends no pings of its own. */
    private static final class Http2Client {

        private final Socket socket;

        Http2Client(Socket socket) throws IOException {
            this.socket = socket;
            socket.setSoTimeout(Math.toIntExact(Timeouts.PATIENCE.toMillis()));
            socket.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII));
            // The node's own settings and its window have arrived after the second round trip at the latest.
            exchangeSettings();
            exchangeSettings();
        }

        /** Makes a round trip, and returns the types of the other frames that have arrived meanwhile. */
        List<Integer> exchangeSettings() throws IOException {
            List<Integer> others = new CopyOnWriteArrayList<>();
            write(SETTINGS, 0, new byte[0]);
            for (Frame frame = read(); frame.type != SETTINGS || frame.flags != ACK; frame = read()) {
                others.add(frame.type);
            }
            return others;
        }

        Frame read() throws IOException {
            return new Frame(new DataInputStream(socket.getInputStream()));
        }

        void write(int type, int flags, byte[] payload) throws IOException {
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(9 + payload.length)
                            .putInt(payload.length << 8 | type)
                            .put((byte) flags)
                            .putInt(0)
                            .put(payload)
                            .array());
        }
    }
}
