package dev.coordinator.cli.daemon.agent;

import com.google.rpc.Status;
import dev.coordinator.cli.connection.EventLoopTimer;
import dev.coordinator.cli.connection.FailedAttempt;
import dev.coordinator.client.Endpoint;
import dev.coordinator.client.internal.NodeProbe;
import dev.coordinator.client.token.ClientToken;
import dev.coordinator.v1.ClusterServiceGrpc;
import dev.coordinator.v1.StatusRequest;
import dev.coordinator.v1.StatusResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Connection to the cluster: to one node at a time, and to the next one when that fails. Confined to the agent's event
 * loop, except where a method says so.
 *
 * <p>It has its own failover, because it must not block, and must know that a node is connected before it sends a
 * request: the agent never repeats one. Some minutes after a failover it returns to the first node, if that serves.
 */
final class UpstreamConnection {

    /** Caller that waits for a node. */
    private record ConnectionCallback(Consumer<Channel> onConnected, Consumer<Status> onUnavailable) {}

    /** Time after which a node without a response or a leader is abandoned; longer than an election. */
    static final long NODE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final List<Endpoint> endpoints;
    private final Function<Endpoint, ManagedChannel> channelFactory;
    private final Optional<ClientToken> token;
    private final EventLoopTimer timer;
    private final EventLoop loop;
    private final Duration timeout;
    private final Consumer<String> reporter;
    private final Deque<ConnectionCallback> callbacks = new ArrayDeque<>();
    private final List<String> failures = new ArrayList<>();
    private Optional<ManagedChannel> current = Optional.empty();
    private final List<ManagedChannel> draining = new ArrayList<>();
    private Optional<ManagedChannel> connecting = Optional.empty();
    private final Supplier<Duration> probePause;
    private OptionalLong nextProbeNanos = OptionalLong.empty();
    private Optional<ManagedChannel> probed = Optional.empty();
    private Optional<Channel> leftForFirstNode = Optional.empty();
    private int position;
    private OptionalLong unavailableSinceNanos = OptionalLong.empty();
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
        this.channelFactory = config.channelFactory();
        this.token = config.token();
        this.timeout = config.timeout();
        this.timer = timer;
        this.loop = timer.loop();
        this.reporter = reporter;
    }

    /** Adds the agent's own token to the calls of a channel. Thread-safe. */
    Channel withToken(Channel channel) {
        return token.map(own -> ClientInterceptors.intercept(channel, own.interceptor()))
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
            if (connecting.isEmpty()) {
                current.ifPresent(this::disconnect);
                failures.clear();
                tryNext();
            }
        });
    }

    private static boolean isReady(ManagedChannel channel) {
        return channel.getState(false) == ConnectivityState.READY;
    }

    private void tryNext() {
        if (closed || failures.size() == endpoints.size()) {
            String why = closed ? "the agent is stopping" : String.join("; ", failures);
            report("can't reach any node: " + why);
            notifyCallbacks(callback -> callback.onUnavailable().accept(AgentErrors.noCoordinator(why)));
            return;
        }
        ManagedChannel channel = channelFactory.apply(endpoint());
        connecting = Optional.of(channel);
        Future<?> tooLong =
                timer.schedule(timeout.dividedBy(endpoints.size()), () -> giveUp(channel, "no response in time"));
        awaitReady(channel, tooLong);
    }

    private void awaitReady(ManagedChannel channel, Future<?> tooLong) {
        if (connecting.filter(channel::equals).isEmpty()) {
            return;
        }
        ConnectivityState state = channel.getState(true);
        if (state == ConnectivityState.READY) {
            tooLong.cancel(false);
            connecting = Optional.empty();
            current = Optional.of(channel);
            report("connected to " + endpoint());
            notifyCallbacks(callback -> callback.onConnected().accept(channel));
        } else if (state == ConnectivityState.TRANSIENT_FAILURE) {
            tooLong.cancel(false);
            findConnectError(channel);
        } else {
            channel.notifyWhenStateChanged(state, () -> loop.execute(() -> awaitReady(channel, tooLong)));
        }
    }

    /** Abandons this endpoint and tries the next one. */
    private void giveUp(ManagedChannel channel, String why) {
        if (connecting.filter(channel::equals).isPresent()) {
            connecting = Optional.empty();
            failures.add(endpoint() + ": " + why);
            channel.shutdownNow();
            position++;
            tryNext();
        }
    }

    /** Finds the reason for a failed connection: gRPC only reports it to a call, which fails at once. */
    private void findConnectError(ManagedChannel channel) {
        ClientCalls.asyncUnaryCall(
                channel.newCall(ClusterServiceGrpc.getStatusMethod(), CallOptions.DEFAULT),
                StatusRequest.getDefaultInstance(),
                new StreamObserver<StatusResponse>() {
                    @Override
                    public void onNext(StatusResponse connectedAfterAll) {}

                    @Override
                    public void onError(Throwable failure) {
                        StatusRuntimeException reason =
                                io.grpc.Status.fromThrowable(failure).asRuntimeException();
                        loop.execute(() -> giveUp(channel, new FailedAttempt(endpoint(), reason, false).description()));
                    }

                    @Override
                    public void onCompleted() {
                        loop.execute(() -> giveUp(channel, "the connection was lost"));
                    }
                });
    }

    private void notifyCallbacks(Consumer<ConnectionCallback> action) {
        List<ConnectionCallback> all = List.copyOf(callbacks);
        callbacks.clear();
        all.forEach(action);
    }

    /**
     * Records a response. A node that can't serve because it sees no leader is abandoned if that lasts longer than an
     * election. Thread-safe.
     */
    void recordResponse(Channel channel, boolean serves) {
        loop.execute(() -> {
            if (!isCurrent(channel)) {
                return;
            }
            if (serves) {
                unavailableSinceNanos = OptionalLong.empty();
                returnToFirstNode(channel);
            } else if (unavailableSinceNanos.isEmpty()) {
                unavailableSinceNanos = OptionalLong.of(timer.time().nanoTime());
            } else if (timer.time().nanoTime() - unavailableSinceNanos.getAsLong() > NODE_TIMEOUT_NANOS) {
                disconnect(channel);
            }
        });
    }

    private void returnToFirstNode(Channel serving) {
        if (closed || endpoint().equals(endpoints.get(0))) {
            nextProbeNanos = OptionalLong.empty();
        } else if (nextProbeNanos.isEmpty()) {
            nextProbeNanos =
                    OptionalLong.of(timer.time().nanoTime() + probePause.get().toNanos());
        } else if (timer.time().nanoTime() - nextProbeNanos.getAsLong() >= 0 && probed.isEmpty()) {
            nextProbeNanos = OptionalLong.empty();
            ManagedChannel first = channelFactory.apply(endpoints.get(0));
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
            position++;
        }
    }

    /** Closes all connections, and returns the channels that are terminating. */
    List<ManagedChannel> close() {
        closed = true;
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
