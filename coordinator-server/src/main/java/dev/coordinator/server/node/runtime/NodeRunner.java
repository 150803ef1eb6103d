package dev.coordinator.server.node.runtime;

import dev.coordinator.common.launch.MissingClassArchive;
import dev.coordinator.common.launch.Preloader;
import dev.coordinator.server.api.checkin.HandoverRehearsal;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.config.NodeConfiguration;
import dev.coordinator.server.config.NodeConfiguration.UnixSocket;
import dev.coordinator.server.node.command.ServerExitStatus;
import dev.coordinator.server.node.command.ServerVersion;
import dev.coordinator.server.replication.FailStop;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a node in this process until a signal stops it. */
public final class NodeRunner {

    private static final Logger LOG = LoggerFactory.getLogger(NodeRunner.class);

    /** How long the end of the process waits for the last log lines. */
    private static final Duration LAST_LINES = Duration.ofSeconds(1);

    /** A node needs the processor most just after its start. */
    private static final Duration ARCHIVE_DELAY = Duration.ofSeconds(30);

    /** Time for a stop beyond {@code shutdown.grace}. A stop that needs more waits for a disk or a blocked thread. */
    private static final Duration MAX_STOP = Duration.ofSeconds(15);

    /** Work before the node starts. */
    @FunctionalInterface
    public interface Preparation {
        void prepare() throws IOException;
    }

    private final NodeConfiguration configuration;
    private final DevOptions dev;
    private final Time time;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final FailStop failStop = new ProcessFailStop();
    private Optional<CoordinatorNode> node = Optional.empty();

    public NodeRunner(NodeConfiguration configuration, DevOptions dev, Time time) {
        this.time = time;
        this.dev = dev;
        this.configuration = configuration;
    }

    /**
     * Starts the node, and returns when it has stopped.
     *
     * @param preparation runs first; {@code afterwards} is called even if it fails
     * @param started called when the node accepts requests
     * @param afterwards called when the node has stopped, before the process ends
     */
    public int runUntilStopped(Preparation preparation, Runnable started, Runnable afterwards) throws Exception {
        LogQueue.STANDARD_OUTPUT.start();
        // Java would print them to standard error, on the thread that ends.
        Thread.setDefaultUncaughtExceptionHandler(
                (thread, thrown) -> LOG.error("event=thread-failed thread={}", thread.getName(), thrown));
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
            LogQueue.STANDARD_OUTPUT.flush(LAST_LINES);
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
        LogQueue.STANDARD_OUTPUT.flush(LAST_LINES);
        started.run();
        // Java's authorities for webhooks and issuers, its native library for the metrics, and the code of a handover.
        Preloader.start(
                time,
                List.of(SSLContext::getDefault, ManagementFactory::getOperatingSystemMXBean, HandoverRehearsal::run));
        MissingClassArchive.writeAfter(
                ARCHIVE_DELAY, "COORDINATOR_ARCHIVE", "dev/coordinator/server/node/classes.txt", time);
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
        node = Optional.of(CoordinatorNode.start(configuration, failStop, dev, time));
    }

    private synchronized void stop(Runnable afterwards) {
        LOG.info("event=stopping node={}", configuration.node().id());
        Duration limit = configuration.shutdown().grace().plus(MAX_STOP);
        Thread.ofPlatform().name("coordinator-stop-limit").daemon().start(() -> {
            if (!time.awaitUninterruptibly(limit, stopped::await)) {
                failStop.stop(
                        "the stop did not end within " + limit.toSeconds() + " s",
                        new IllegalStateException("no progress"));
            }
        });
        try {
            node.ifPresent(CoordinatorNode::close);
        } finally {
            afterwards.run();
            LOG.info("event=stopped node={}", configuration.node().id());
            LogQueue.STANDARD_OUTPUT.flush(LAST_LINES);
            stopped.countDown();
        }
    }
}
