package dev.coordinator.server.dns;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.common.net.ListenerLimits.LimitMeter;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.testing.FreePorts;
import dev.coordinator.testing.ManualTime;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import javax.naming.NamingException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Queries over loopback, by the JDK's DNS client and by hand. */
final class DnsServerTest {

    private final PoolState state = new PoolState().checkIn("billing", "a", "10.0.0.7:8080");
    private final int port = FreePorts.draw();
    private DnsServer server;

    @BeforeEach
    void start() throws IOException {
        server = DnsServer.start(
                new HostPort("127.0.0.1", port),
                "c.test",
                Optional.empty(),
                state,
                List::of,
                result -> {},
                LimitMeter.NONE,
                new ManualTime());
    }

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void clientFindsThePrimary() throws NamingException {
        assertThat(Dig.resolve(port, "billing.primary.c.test", "A").get()).isEqualTo("10.0.0.7");
        assertThat(Dig.resolve(port, "billing.primary.c.test", "SRV").get())
                .isEqualTo("0 1 8080 0a000007.addr.c.test.");
    }

    @Test
    void clientRepeatsATruncatedResponseOverTcp() throws NamingException {
        for (int i = 0; i < 200; i++) {
            state.checkIn("large", "i" + i, "10.0.1." + i + ":80");
        }

        assertThat(Dig.resolve(port, "large.members.c.test", "A").size()).isEqualTo(200);
    }

    @Test
    void malformedDatagramsDoNotStopTheServer() throws Exception {
        try (DatagramSocket socket = new DatagramSocket()) {
            for (int length : new int[] {0, 1, 12, 600, 4_000}) {
                socket.send(new DatagramPacket(new byte[length], length, InetAddress.getLoopbackAddress(), port));
            }
        }

        assertThat(Dig.resolve(port, "billing.primary.c.test", "A").get()).isEqualTo("10.0.0.7");
    }

    @Test
    void oneConnectionServesSeveralQueriesAndEndsWithATooLongOne() throws IOException {
        byte[] query = Dig.query("billing.primary.c.test", "A");
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout((int) PATIENCE.toMillis());
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            for (int i = 0; i < 2; i++) {
                out.writeShort(query.length);
                out.write(query);
            }
            for (int i = 0; i < 2; i++) {
                byte[] response = in.readNBytes(in.readUnsignedShort());
                assertThat(Dig.print(Dig.bytes(response))).isEqualTo("NOERROR, A 1 10.0.0.7");
            }
            out.write(new byte[] {(byte) 0xff, 0, 0});
            assertThat(in.read()).isEqualTo(-1);
        }
    }
}
