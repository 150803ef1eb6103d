package dev.coordinator.server.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.testing.ManualTime;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Messages that systemd receives from a node. */
final class SystemdNotifierTest {

    private final ManualTime time = new ManualTime();

    @TempDir
    private Path folder;

    private Socket systemd;
    private String address;

    @BeforeEach
    void listen() throws IOException {
        Epoll.ensureAvailability();
        address = folder.resolve("notify").toString();
        systemd = Socket.newSocketDomainDgram();
        systemd.bind(new DomainSocketAddress(address));
    }

    @AfterEach
    void close() throws IOException {
        systemd.close();
    }

    @Test
    void readinessIsReportedOnceWithoutAWatchdog() throws IOException {
        SystemdNotifier.reportReady(Map.of("NOTIFY_SOCKET", address), time);

        assertThat(receive()).isEqualTo("READY=1");
        assertThat(receive()).isEmpty();
    }

    @Test
    void aWatchdogReceivesMessagesRegularly() throws IOException {
        SystemdNotifier.reportReady(Map.of("NOTIFY_SOCKET", address, "WATCHDOG_USEC", "320000"), time);

        assertThat(receive()).isEqualTo("READY=1");
        for (int message = 0; message < 3; message++) {
            assertThat(time.advanceToNextTimer()).hasMillis(80);
            await().until(this::receive, "WATCHDOG=1"::equals);
        }
    }

    @Test
    void withoutSystemdNothingHappens() throws IOException {
        SystemdNotifier.reportReady(Map.of("WATCHDOG_USEC", "4000"), time);

        assertThat(receive()).isEmpty();
    }

    /** Next message; empty if there is none. */
    private String receive() throws IOException {
        ByteBuffer buffer = ByteBuffer.allocateDirect(100);
        int length = systemd.recv(buffer, 0, buffer.capacity());
        return length <= 0
                ? ""
                : StandardCharsets.UTF_8.decode(buffer.limit(length)).toString();
    }
}
