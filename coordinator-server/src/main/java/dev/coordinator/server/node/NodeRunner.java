package dev.coordinator.server.node;

import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.config.NodeConfiguration;
import dev.coordinator.server.config.NodeConfiguration.UnixSocket;
import dev.coordinator.server.node.ServerCommand.ServerVersion;
import dev.coordinator.server.replication.ReplicatedStateMachine.FailStop;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a node in this process until a signal stops it. */
final class NodeRunner {

    private static final Logger LOG = LoggerFactory.getLogger(NodeRunner.class);

    /** Work before the node starts. */
    @FunctionalInterface
    interface Preparation {
        void prepare() throws IOException;
    }

    private final NodeConfiguration configuration;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private Optional<CoordinatorNode> node = Optional.empty();

    NodeRunner(NodeConfiguration configuration) {
        this.configuration = configuration;
    }

    /**
     * Starts the node, and returns when it has stopped.
     *
     * @param preparation runs first; {@code afterwards} is called even if it fails
     * @param started called when the node accepts requests
     * @param afterwards called when the node has stopped, before the process ends
     */
    int runUntilStopped(Preparation preparation, Runnable started, Runnable afterwards) throws Exception {
        Thread hook = new Thread(() -> stop(afterwards), "coordinator-shutdown");
        if (!tryChangeShutdownHook(() -> Runtime.getRuntime().addShutdownHook(hook))) {
            return ServerExitStatus.OK;
        }
        try {
            start(preparation);
        } catch (IOException | RuntimeException failed) {
            if (!tryChangeShutdownHook(() -> Runtime.getRuntime().removeShutdownHook(hook))) {
                return ServerExitStatus.OK;
            }
            afterwards.run();
            throw failed;
        }
        LOG.info(
                "event=started node={} cluster={} api={} http={} raft={} version={}",
                configuration.node().id(),
                configuration.cluster().id(),
                listenAddresses(
                        Optional.of(configuration.api().listen()),
                        configuration.api().unix()),
                listenAddresses(
                        configuration.http().listen(), configuration.http().unix()),
                configuration.raft().listen(),
                ServerVersion.current());
        started.run();
        stopped.await();
        return ServerExitStatus.OK;
    }

    /** False if a signal is already ending the process: then the signal decides the exit status. */
    private static boolean tryChangeShutdownHook(Runnable change) {
        try {
            change.run();
            return true;
        } catch (IllegalStateException shutdownInProgress) {
            return false;
        }
    }

    /** For example {@code 127.0.0.1:7400,unix:/run/coordinator/api.sock}. */
    private static String listenAddresses(Optional<HostPort> port, UnixSocket socket) {
        String both = Stream.concat(port.stream(), socket.path().map(path -> "unix:" + path).stream())
                .map(Object::toString)
                .collect(Collectors.joining(","));
        return both.isEmpty() ? "off" : both;
    }

    /** A signal during the start waits until all parts exist, and then stops them in order. */
    private synchronized void start(Preparation preparation) throws IOException {
        if (stopped.getCount() == 0) {
            return;
        }
        preparation.prepare();
        node = Optional.of(CoordinatorNode.start(configuration, new ProcessFailStop()));
    }

    private synchronized void stop(Runnable afterwards) {
        LOG.info("event=stopping node={}", configuration.node().id());
        try {
            node.ifPresent(CoordinatorNode::close);
        } finally {
            afterwards.run();
            LOG.info("event=stopped node={}", configuration.node().id());
            stopped.countDown();
        }
    }

    /** Halts the process at once. A broken node can't be trusted with a clean shutdown. */
    static final class ProcessFailStop implements FailStop {

        private static final Logger LOG = LoggerFactory.getLogger(ProcessFailStop.class);

        private final AtomicBoolean stopped = new AtomicBoolean();

        @Override
        public void stop(String why, Throwable cause) {
            if (stopped.compareAndSet(false, true)) {
                LOG.error("event=fail-stop why=\"{}\" exit={}", why, ServerExitStatus.FAIL_STOP, cause);
                Thread halt = new Thread(() -> Runtime.getRuntime().halt(ServerExitStatus.FAIL_STOP), "fail-stop");
                halt.setDaemon(true);
                halt.start();
            }
        }
    }

    /**
     * Status messages to systemd: the node serves, and then regularly that this process runs.
     *
     * <p>The regular messages come from a thread that uses no disk, lock or network. So systemd restarts a frozen JVM, but
     * not a node that waits for its disk or for an election.
     */
    static final class SystemdNotifier {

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
        static void reportReady(Map<String, String> environment) {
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
                            Duration.ofNanos(TimeUnit.MICROSECONDS.toNanos(limitMicros) / MESSAGES_PER_LIMIT));
                }
            } catch (IOException | UnsatisfiedLinkError failed) {
                LOG.error("event=systemd-not-notified socket={} why=\"{}\"", address, failed.toString());
            }
        }

        private void reportAlive(Duration interval) {
            Thread thread = new Thread(
                    () -> {
                        while (true) {
                            LockSupport.parkNanos(interval.toNanos());
                            try {
                                send("WATCHDOG=1");
                            } catch (IOException retried) {
                                // If this continues, systemd restarts the process.
                            }
                        }
                    },
                    "coordinator-watchdog");
            thread.setDaemon(true);
            thread.start();
        }

        private void send(String message) throws IOException {
            byte[] bytes = message.getBytes(StandardCharsets.UTF_8);
            ByteBuffer buffer = ByteBuffer.allocateDirect(bytes.length).put(bytes);
            socket.sendToDomainSocket(buffer, 0, bytes.length, address);
        }
    }
}
