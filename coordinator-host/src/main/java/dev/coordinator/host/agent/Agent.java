package dev.coordinator.host.agent;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.coordinator.client.Endpoint;
import dev.coordinator.client.token.ClientToken;
import dev.coordinator.command.connection.EventLoopTimer;
import dev.coordinator.common.net.EventLoops;
import dev.coordinator.gateway.http.LocalRoute;
import dev.coordinator.gateway.http.LongPolls;
import dev.coordinator.host.agent.AgentListeners.ListenAddresses;
import dev.coordinator.host.cycle.NodeCalls;
import dev.coordinator.time.Time;
import dev.coordinator.v1.Nudge;
import dev.coordinator.v1.NudgeReason;
import io.grpc.ManagedChannel;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/** Running agent: its listeners and its connection to the cluster. */
final class Agent implements AutoCloseable {

    private static final Duration GRACE = Duration.ofSeconds(2);
    private static final int STOP_MILLIS = 500;

    private final EventLoops loops;
    private final EventLoop loop;
    private final UpstreamConnection upstreamConnection;
    private final SharedSession session;
    private final LocalSessions sessions;
    private final ProcessWatches processWatches;
    private final AgentListeners listeners;
    private final NodeCalls nodeCalls;

    private Agent(
            Time time,
            EventLoops loops,
            UpstreamConfig upstream,
            HostSite site,
            ListenAddresses addresses,
            ProcessMonitor monitor,
            Consumer<String> reporter)
            throws IOException {
        this.loops = loops;
        loop = loops.group().next();
        EventLoopTimer timer = new EventLoopTimer(time, loop);
        upstreamConnection = new UpstreamConnection(timer, upstream, reporter);
        nodeCalls = new UpstreamCalls(
                time, upstreamConnection, site, upstream.timeout().plus(GRACE));
        sessions = new LocalSessions(loop);
        LongPolls longPolls = new PoolWatches(timer, upstreamConnection).longPolls();
        session = new SharedSession(
                timer, upstreamConnection, nudge -> passOn(nudge, longPolls), sessions::onSessionEnded);
        AgentLeaseService lease = new AgentLeaseService(loop, session, new RenewalCompressor(session), sessions);
        processWatches = new ProcessWatches(monitor, timer, upstreamConnection, reporter);
        listeners = AgentListeners.open(
                time,
                addresses,
                loops.withUnixConnectionListener(processWatches::connected),
                new CallRouter(lease, upstreamConnection, site, new ProcessWatchInterceptor(processWatches)),
                longPolls,
                healthRoutes(upstreamConnection));
    }

    /**
     * Configuration of the connection to the cluster.
     *
     * @param channelFactory opens a channel without a token
     * @param token of the agent itself
     * @param timeout for one round of all endpoints
     */
    record UpstreamConfig(
            List<Endpoint> endpoints,
            Function<Endpoint, ManagedChannel> channelFactory,
            Optional<ClientToken> token,
            Duration timeout) {}

    /**
     * Opens the listeners and serves requests.
     *
     * @param monitor the agent closes it
     * @param reporter receives messages about the connection to the cluster, and about watched processes
     * @throws IOException when a listener can't be opened; the message says which and why
     */
    static Agent start(
            Time time,
            UpstreamConfig upstream,
            HostSite site,
            ListenAddresses addresses,
            ProcessMonitor monitor,
            Consumer<String> reporter)
            throws IOException {
        EventLoops loops = EventLoops.start("api");
        try {
            return new Agent(time, loops, upstream, site, addresses, monitor, reporter);
        } catch (IOException | RuntimeException e) {
            monitor.close();
            loops.stop(STOP_MILLIS);
            throw e;
        }
    }

    /** A nudge reaches the agent sooner than the watch of its pool, so it also ends the long poll of a successor. */
    private void passOn(Nudge nudge, LongPolls longPolls) {
        sessions.onNudge(nudge);
        if (nudge.getReason() == NudgeReason.NUDGE_REASON_DESIGNATED) {
            longPolls.designated(nudge.getPool(), nudge.getInstanceId(), Long.MAX_VALUE);
        }
    }

    /** Health routes, the same as those of a node: /livez for restarts, /readyz for load balancing. */
    private static List<LocalRoute> healthRoutes(UpstreamConnection upstreamConnection) {
        return List.of(
                new LocalRoute("/livez", (_, responder) -> responder.accept(healthPage("live", List.of()))),
                new LocalRoute(
                        "/readyz",
                        (_, responder) -> upstreamConnection.connect(
                                _ -> responder.accept(healthPage("ready", List.of())),
                                why -> responder.accept(healthPage("ready", List.of(why.getMessage()))))));
    }

    private static LocalRoute.Page healthPage(String field, List<String> problems) {
        JsonArray reasons = new JsonArray();
        problems.forEach(reasons::add);
        JsonObject body = new JsonObject();
        body.addProperty(field, problems.isEmpty());
        body.add("reasons", reasons);
        return new LocalRoute.Page(problems.isEmpty() ? 200 : 503, "application/json", body + "\n");
    }

    /** Returns blocking access to the cluster over the agent's connection. */
    NodeCalls nodeCalls() {
        return nodeCalls;
    }

    OptionalInt grpcPort() {
        return listeners.grpcPort();
    }

    OptionalInt httpPort() {
        return listeners.httpPort();
    }

    /** Stops accepting requests, removes the sockets, and gives active requests a short time to finish. Idempotent. */
    @Override
    public void close() {
        if (loop.isShuttingDown()) {
            return;
        }
        loop.execute(sessions::onSessionEnded);
        listeners.close(GRACE);
        processWatches.close();
        List<ManagedChannel> channels = loop.submit(() -> {
                    session.close();
                    return upstreamConnection.close();
                })
                .syncUninterruptibly()
                .getNow();
        awaitEnd(channels);
        loops.stop(STOP_MILLIS);
    }

    /** Waits for the channels to terminate, before the event loop that runs their callbacks is stopped. */
    private static void awaitEnd(List<ManagedChannel> channels) {
        try {
            for (ManagedChannel channel : channels) {
                if (!channel.awaitTermination(STOP_MILLIS, TimeUnit.MILLISECONDS)) {
                    return;
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
