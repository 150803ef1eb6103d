package dev.coordinator.host.cycle;

import dev.coordinator.common.net.UnixListenAddress;
import dev.coordinator.common.net.UnixSocketFile;
import dev.coordinator.host.cycle.CycleApi.CycleResponse;
import dev.coordinator.host.cycle.CycleConnection.CycleRequest;
import dev.coordinator.time.Time;
import java.io.Closeable;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Listener for Cycle's API on a Unix domain socket, with the threads of the adapter. */
public final class CycleServer implements AutoCloseable {

    private static final int MAX_CONNECTIONS = 1_000;
    private static final long TICK_MILLIS = 50;

    /** For sending a request, and for reading a response. */
    private static final long PEER_TIMEOUT_SECONDS = 5;

    private final Time time;
    private final CycleApi api;
    private final ServerSocketChannel listener;
    private final UnixSocketFile file;
    private final Consumer<String> reporter;
    private final ThreadFactory threads =
            Thread.ofPlatform().daemon().name("coordctl-cycle").factory();
    private final ThreadPoolExecutor requests = pool(MAX_CONNECTIONS);

    /** Apart from the requests, so that idle connections don't delay a release. Has one thread per busy instance. */
    private final ThreadPoolExecutor ownCalls = pool(Integer.MAX_VALUE);

    private final ScheduledExecutorService timer;

    private CycleServer(
            Time time, CycleApi api, ServerSocketChannel listener, UnixSocketFile file, Consumer<String> reporter) {
        this.time = time;
        this.api = api;
        this.listener = listener;
        this.file = file;
        this.reporter = reporter;
        this.timer = time.newScheduler(threads);
    }

    /**
     * Starts to listen.
     *
     * @param reporter receives messages for the operator
     * @throws IOException if the socket can't be opened; the message says why
     */
    public static CycleServer start(Time time, CycleSettings settings, NodeCalls node, Consumer<String> reporter)
            throws IOException {
        CycleApi api = new CycleApi(time, settings.sidecar(), new GrpcCycleCluster(node), reporter);
        try {
            return start(time, settings.socket(), api, reporter);
        } catch (IOException e) {
            throw new IOException("can't listen for Cycle's API on " + settings.socket() + ": " + e.getMessage(), e);
        }
    }

    static CycleServer start(Time time, UnixListenAddress address, CycleApi api, Consumer<String> reporter)
            throws IOException {
        CycleConnection.loadDecoder();
        UnixSocketFile file = UnixSocketFile.prepare(address);
        CycleServer server =
                new CycleServer(time, api, ServerSocketChannel.open(StandardProtocolFamily.UNIX), file, reporter);
        try {
            server.listener.bind(UnixDomainSocketAddress.of(file.bindPath()), MAX_CONNECTIONS);
            file.publish();
        } catch (IOException e) {
            server.close();
            throw e;
        }
        server.threads.newThread(server::acceptAll).start();
        var _ = server.timer.scheduleWithFixedDelay(server::runDue, 0, TICK_MILLIS, TimeUnit.MILLISECONDS);
        return server;
    }

    private ThreadPoolExecutor pool(int maxThreads) {
        return new ThreadPoolExecutor(0, maxThreads, 1, TimeUnit.MINUTES, new SynchronousQueue<>(), threads);
    }

    private void runDue() {
        api.activeInstances().stream()
                .filter(CycleInstance::isDue)
                .forEach(instance -> ownCalls.execute(instance::runDue));
    }

    private void acceptAll() {
        while (listener.isOpen()) {
            try {
                SocketChannel channel = listener.accept();
                try {
                    requests.execute(() -> serve(channel));
                } catch (RejectedExecutionException tooMany) {
                    closeQuietly(channel);
                }
            } catch (IOException closedOrOutOfFiles) {
                CycleWaits.sleep(time, Duration.ofMillis(TICK_MILLIS));
            }
        }
    }

    private void serve(SocketChannel channel) {
        try (channel) {
            CycleConnection connection = new CycleConnection(time, channel);
            CycleResponse response = handle(connection, channel);
            Future<?> timeout = closeLater(channel);
            response.onEnd().accept(connection.respond(response.status(), response.body()));
            timeout.cancel(false);
        } catch (IOException | RejectedExecutionException peerGoneOrStopping) {
            // No response is possible.
        }
    }

    private CycleResponse handle(CycleConnection connection, SocketChannel channel) throws IOException {
        Future<?> timeout = closeLater(channel);
        try {
            CycleRequest request = connection.readRequest();
            timeout.cancel(false);
            return api.handle(request);
        } catch (CycleException error) {
            return CycleResponse.of(error);
        } catch (RuntimeException defect) {
            reporter.accept("a request to Cycle's API failed: " + defect);
            return CycleResponse.of(new CycleException("500.unknown", "internal error; see the output of the agent"));
        }
    }

    private Future<?> closeLater(SocketChannel channel) {
        return timer.schedule(() -> closeQuietly(channel), PEER_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private static void closeQuietly(Closeable channel) {
        try {
            channel.close();
        } catch (IOException alreadyBroken) {
            // Nothing is left to release.
        }
    }

    /** Removes the socket. Leases continue until their deadlines, because their programs may still be working. */
    @Override
    public void close() {
        file.remove();
        closeQuietly(listener);
        timer.shutdownNow();
        requests.shutdownNow();
        ownCalls.shutdownNow();
    }
}
