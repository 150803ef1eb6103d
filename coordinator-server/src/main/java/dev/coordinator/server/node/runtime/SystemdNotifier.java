package dev.coordinator.server.node.runtime;

import dev.coordinator.time.Time;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Status messages to systemd: the node serves, and then regularly that this process runs.
 *
 * <p>The regular messages come from a thread that uses no disk, lock or network. So systemd restarts a frozen JVM, but
 * not a node that waits for its disk or for an election.
 */
public final class SystemdNotifier {

    private static final Logger LOG = LoggerFactory.getLogger(SystemdNotifier.class);
    private static final int MESSAGES_PER_LIMIT = 4;

    private final Socket socket = Socket.newSocketDomainDgram();
    private final byte[] address;

    /** @param address path of the socket, or a name that begins with {@code @} */
    private SystemdNotifier(String address) {
        this.address = address.getBytes(StandardCharsets.UTF_8);
        if (this.address[0] == '@') {
            this.address[0] = 0;
        }
    }

    /**
     * Reports that the node serves. Does nothing if systemd didn't start this process with {@code Type=notify}.
     *
     * @param environment with {@code NOTIFY_SOCKET} and {@code WATCHDOG_USEC}
     */
    public static void reportReady(Map<String, String> environment, Time time) {
        String address = environment.getOrDefault("NOTIFY_SOCKET", "");
        if (address.isEmpty()) {
            return;
        }
        try {
            Epoll.ensureAvailability();
            SystemdNotifier systemd = new SystemdNotifier(address);
            systemd.send("READY=1");
            long limitMicros = Long.parseLong(environment.getOrDefault("WATCHDOG_USEC", "0"));
            if (limitMicros > 0) {
                systemd.reportAlive(
                        Duration.ofNanos(TimeUnit.MICROSECONDS.toNanos(limitMicros) / MESSAGES_PER_LIMIT), time);
            }
        } catch (IOException | UnsatisfiedLinkError failed) {
            LOG.error("event=systemd-not-notified socket={} why=\"{}\"", address, failed.toString());
        }
    }

    private void reportAlive(Duration interval, Time time) {
        Thread.ofPlatform().name("coordinator-watchdog").daemon().start(() -> {
            while (true) {
                try {
                    time.sleep(interval);
                    send("WATCHDOG=1");
                } catch (IOException retried) {
                    // If this continues, systemd restarts the process.
                } catch (InterruptedException stopping) {
                    return;
                }
            }
        });
    }

    private void send(String message) throws IOException {
        byte[] bytes = message.getBytes(StandardCharsets.UTF_8);
        ByteBuffer buffer = ByteBuffer.allocateDirect(bytes.length).put(bytes);
        socket.sendToDomainSocket(buffer, 0, bytes.length, address);
    }
}
