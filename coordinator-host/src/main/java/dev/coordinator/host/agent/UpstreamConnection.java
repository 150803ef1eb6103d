package dev.coordinator.host.agent;

import com.google.rpc.Code;
import com.google.rpc.Status;
import dev.coordinator.client.Endpoint;
import dev.coordinator.client.internal.NodeProbe;
import dev.coordinator.command.connection.EventLoopTimer;
import dev.coordinator.v1.SessionResponse;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Connection to the cluster: to one node at a time, and to the next one when that fails. Confined to the agent's event
 * loop, except where a method says so.
 *
 * <p>It has its own failover, because it must not block, and must know that a node is connected before it sends a
 * request: the agent never repeats one. Some minutes after a failover it returns to the first node, if that serves.
 *
 * <p>A watch notices a silent node only by the keepalive of the channel, within 40 s.
 */
final class UpstreamConnection {

    /** Caller that waits for a node. */
    private record ConnectionCallback(Consumer<Channel> onConnected, Consumer<Status> onUnavailable) {}

    private final List<Endpoint> endpoints;
    private final EventLoopTimer timer;
    private final EventLoop loop;
    private final Agent.UpstreamConfig config;
    private final NodePatience patience;
    private final Consumer<String> reporter;
    private final Deque<ConnectionCallback> callbacks = new ArrayDeque<>();
    private Optional<ManagedChannel> current = Optional.empty();
    private final List<ManagedChannel> draining = new ArrayList<>();
    private Optional<ConnectionRace> race = Optional.empty();
    private Optional<Endpoint> abandoned = Optional.empty();
    private final Supplier<Duration> probePause;
    private OptionalLong nextProbeNanos = OptionalLong.empty();
    private Optional<ManagedChannel> probed = Optional.empty();
    private Optional<Channel> leftForFirstNode = Optional.empty();
    private int position;
    private OptionalLong unavailableSinceNanos = OptionalLong.empty();
    private OptionalLong awaitedSinceNanos = OptionalLong.empty();
    private boolean closed;
    private String lastReport = "";

    /** @param reporter receives a message whenever the connected node changes, or no node can be reached */
    UpstreamConnection(EventLoopTimer timer, Agent.UpstreamConfig config, Consumer<String> reporter) {
        this(timer, config, reporter, () -> NodeProbe.pause(ThreadLocalRandom.current()));
    }

    UpstreamConnection(
            EventLoopTimer timer,
            Agent.UpstreamConfig config,
            Consumer<String> reporter,
            Supplier<Duration> probePause) {
        this.probePause = probePause;
        this.endpoints = List.copyOf(config.endpoints());
        this.config = config;
        this.patience = new NodePatience(timer.time());
        this.timer = timer;
        this.loop = timer.loop();
        this.reporter = reporter;
    }

    /** Adds the agent's own token to the calls of a channel. Thread-safe. */
    Channel withToken(Channel channel) {
        return config.token()
                .map(own -> ClientInterceptors.intercept(channel, own.interceptor()))
                .orElse(channel);
    }

    /**
     * Connects if necessary. Thread-safe; runs the callbacks on the event loop, in order.
     *
     * @param onConnected a node is connected, or was a moment ago
     * @param onUnavailable no node can be reached; nothing was sent
     */
    void connect(Consumer<Channel> onConnected, Consumer<Status> onUnavailable) {
        loop.execute(() -> {
            if (current.filter(UpstreamConnection::isReady).isPresent()) {
                onConnected.accept(current.get());
                return;
            }
            callbacks.add(new ConnectionCallback(onConnected, onUnavailable));
            if (race.isEmpty()) {
                current.ifPresent(this::disconnect);
                startRace();
            }
        });
    }

    private static boolean isReady(ManagedChannel channel) {
        return channel.getState(false) == ConnectivityState.READY;
    }

    private void startRace() {
        if (closed) {
            raceFailed("the agent is stopping");
            return;
        }
        List<Endpoint> order = new ArrayList<>(endpoints);
        Collections.rotate(order, -Math.floorMod(position, endpoints.size()));
        ConnectionRace started =
                new ConnectionRace(timer, config, patience.headStart(), this::raceWon, this::raceFailed);
        race = Optional.of(started);
        started.start(order, abandoned);
    }

    private void raceWon(Endpoint endpoint, ManagedChannel channel) {
        race = Optional.empty();
        position = endpoints.indexOf(endpoint);
        current = Optional.of(channel);
        report("connected to " + endpoint);
        notifyCallbacks(callback -> callback.onConnected().accept(channel));
    }

    private void raceFailed(String why) {
        race = Optional.empty();
        abandoned = Optional.empty();
        report("can't reach any node: " + why);
        notifyCallbacks(callback -> callback.onUnavailable().accept(AgentErrors.noCoordinator(why)));
    }

    private void notifyCallbacks(Consumer<ConnectionCallback> action) {
        List<ConnectionCallback> all = List.copyOf(callbacks);
        callbacks.clear();
        all.forEach(action);
    }

    /**
     * Records a response. A node that can't serve because it sees no leader is abandoned if that lasts longer than the
     * {@link NodePatience}. Thread-safe.
     */
    void recordResponse(Channel channel, boolean serves) {
        loop.execute(() -> {
            if (!isCurrent(channel)) {
                return;
            }
            awaitedSinceNanos = OptionalLong.empty();
            if (serves) {
                unavailableSinceNanos = OptionalLong.empty();
                returnToFirstNode(channel);
            } else if (unavailableSinceNanos.isEmpty()) {
                unavailableSinceNanos = OptionalLong.of(timer.time().nanoTime());
            } else if (timer.time().since(unavailableSinceNanos.getAsLong()).compareTo(patience.withoutLeader()) > 0) {
                disconnect(channel);
            }
        });
    }

    /** Records a response of a session or to a single check-in. Thread-safe. */
    void recordResponse(Channel channel, SessionResponse response) {
        recordResponse(channel, response.getError().getCode() != Code.UNAVAILABLE_VALUE);
        loop.execute(() -> patience.record(response.getCheckIn()));
    }

    /** Abandons the node if it responds to nothing in time after a check-in that bypasses the shared session. Thread-safe. */
    void expectResponse(Channel channel) {
        loop.execute(() -> {
            if (isCurrent(channel) && awaitedSinceNanos.isEmpty()) {
                OptionalLong since = OptionalLong.of(timer.time().nanoTime());
                awaitedSinceNanos = since;
                var _ = timer.schedule(patience.withoutResponse(), () -> {
                    if (awaitedSinceNanos.equals(since)) {
                        disconnect(channel);
                    }
                });
            }
        });
    }

    NodePatience patience() {
        return patience;
    }

    private void returnToFirstNode(Channel serving) {
        if (closed || endpoint().equals(endpoints.get(0))) {
            nextProbeNanos = OptionalLong.empty();
        } else if (nextProbeNanos.isEmpty()) {
            nextProbeNanos =
                    OptionalLong.of(timer.time().nanoTime() + probePause.get().toNanos());
        } else if (timer.time().nanoTime() - nextProbeNanos.getAsLong() >= 0 && probed.isEmpty()) {
            nextProbeNanos = OptionalLong.empty();
            ManagedChannel first = config.channelFactory().apply(endpoints.get(0));
            probed = Optional.of(first);
            NodeProbe.send(withToken(first), serves -> loop.execute(() -> probeEnded(serving, first, serves)));
        }
    }

    private void probeEnded(Channel serving, ManagedChannel first, boolean serves) {
        probed = Optional.empty();
        if (!serves || closed || !isCurrent(serving)) {
            first.shutdownNow();
            return;
        }
        disconnect(serving);
        leftForFirstNode = Optional.of(serving);
        position = 0;
        current = Optional.of(first);
        report("connected to " + endpoint());
    }

    /** Whether this channel was left although its node serves. */
    boolean wasLeftForFirstNode(Channel channel) {
        return leftForFirstNode.filter(channel::equals).isPresent();
    }

    /** Abandons a node that has not responded in time. Thread-safe. */
    void recordSilence(Channel channel) {
        loop.execute(() -> disconnect(channel));
    }

    boolean isCurrent(Channel channel) {
        return current.filter(channel::equals).isPresent();
    }

    /** Abandons this node: the next request connects to the next one. Active requests continue. */
    void disconnect(Channel channel) {
        if (isCurrent(channel)) {
            current.ifPresent(left -> {
                left.shutdown();
                draining.removeIf(ManagedChannel::isTerminated);
                draining.add(left);
            });
            current = Optional.empty();
            unavailableSinceNanos = OptionalLong.empty();
            awaitedSinceNanos = OptionalLong.empty();
            abandoned = Optional.of(endpoint());
            position++;
        }
    }

    /** Closes all connections, and returns the channels that are terminating. */
    List<ManagedChannel> close() {
        closed = true;
        List<ManagedChannel> connecting = race.map(ConnectionRace::cancel).orElse(List.of());
        if (race.isPresent()) {
            raceFailed("the agent is stopping");
        }
        List<ManagedChannel> all = Stream.of(draining.stream(), connecting.stream(), probed.stream(), current.stream())
                .flatMap(channels -> channels)
                .toList();
        all.forEach(ManagedChannel::shutdownNow);
        return all;
    }

    private void report(String message) {
        if (!message.equals(lastReport) && !closed) {
            lastReport = message;
            reporter.accept(message);
        }
    }

    private Endpoint endpoint() {
        return endpoints.get(Math.floorMod(position, endpoints.size()));
    }
}
