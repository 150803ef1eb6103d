package dev.coordinator.host.agent;

import com.google.common.util.concurrent.ListenableFuture;
import dev.coordinator.client.Endpoint;
import dev.coordinator.command.connection.EventLoopTimer;
import dev.coordinator.command.connection.FailedAttempt;
import dev.coordinator.v1.ClusterServiceGrpc;
import dev.coordinator.v1.StatusRequest;
import dev.coordinator.v1.StatusResponse;
import io.grpc.CallOptions;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Attempt to connect to any node. Confined to the agent's event loop.
 *
 * <p>A node in a lost site doesn't refuse a connection but stays silent, and a distant one is merely slow. Neither a
 * short nor a long timeout suits both. So each node gets a head start, and then the next one is tried beside it, as in
 * RFC 8305. The first connection that is ready wins.
 */
final class ConnectionRace {

    private final EventLoopTimer timer;
    private final Agent.UpstreamConfig config;
    private final Duration headStart;
    private final BiConsumer<Endpoint, ManagedChannel> onConnected;
    private final Consumer<String> onFailed;
    private final Deque<Endpoint> untried = new ArrayDeque<>();
    private final Map<ManagedChannel, Endpoint> connecting = new LinkedHashMap<>();
    private final List<Future<?>> timers = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    private Optional<Endpoint> lastResort = Optional.empty();

    /** @param onFailed receives the reasons of all nodes */
    ConnectionRace(
            EventLoopTimer timer,
            Agent.UpstreamConfig config,
            Duration headStart,
            BiConsumer<Endpoint, ManagedChannel> onConnected,
            Consumer<String> onFailed) {
        this.timer = timer;
        this.config = config;
        this.headStart = headStart;
        this.onConnected = onConnected;
        this.onFailed = onFailed;
    }

    /**
     * @param order the nodes, in the order in which they are tried
     * @param abandoned the node that was just left. It is tried only if the others fail, because it may be the nearest
     *     node and win the race, although it has no leader
     */
    void start(List<Endpoint> order, Optional<Endpoint> abandoned) {
        untried.addAll(order);
        abandoned.ifPresent(untried::remove);
        lastResort = abandoned;
        tryNext();
    }

    private void tryNext() {
        if (!untried.isEmpty()) {
            attempt(untried.remove());
        } else if (connecting.isEmpty() && lastResort.isPresent()) {
            Endpoint endpoint = lastResort.get();
            lastResort = Optional.empty();
            attempt(endpoint);
        } else if (connecting.isEmpty()) {
            cancel();
            onFailed.accept(String.join("; ", failures));
        }
    }

    /** The last resort follows the others, so both get half of the timeout. */
    private void attempt(Endpoint endpoint) {
        ManagedChannel channel = config.channelFactory().apply(endpoint);
        connecting.put(channel, endpoint);
        Duration timeout =
                config.timeout().dividedBy(Math.min(2, config.endpoints().size()));
        timers.add(timer.schedule(timeout, () -> giveUp(channel, "no response in time")));
        timers.add(timer.schedule(headStart, () -> {
            if (connecting.containsKey(channel)) {
                tryNext();
            }
        }));
        awaitReady(channel, endpoint);
    }

    private void awaitReady(ManagedChannel channel, Endpoint endpoint) {
        if (!connecting.containsKey(channel)) {
            return;
        }
        ConnectivityState state = channel.getState(true);
        if (state == ConnectivityState.READY) {
            connecting.remove(channel);
            cancel();
            onConnected.accept(endpoint, channel);
        } else if (state == ConnectivityState.TRANSIENT_FAILURE) {
            findConnectError(channel, endpoint);
        } else {
            channel.notifyWhenStateChanged(state, () -> timer.loop().execute(() -> awaitReady(channel, endpoint)));
        }
    }

    private void giveUp(ManagedChannel channel, String why) {
        Endpoint endpoint = connecting.remove(channel);
        if (endpoint != null) {
            failures.add(endpoint + ": " + why);
            channel.shutdownNow();
            tryNext();
        }
    }

    /** Finds the reason for a failed connection: gRPC only reports it to a call, which fails at once. */
    private void findConnectError(ManagedChannel channel, Endpoint endpoint) {
        ListenableFuture<StatusResponse> response = ClientCalls.futureUnaryCall(
                channel.newCall(ClusterServiceGrpc.getStatusMethod(), CallOptions.DEFAULT),
                StatusRequest.getDefaultInstance());
        response.addListener(() -> giveUp(channel, describeEnd(endpoint, response)), timer.loop());
    }

    private static String describeEnd(Endpoint endpoint, Future<?> call) {
        if (call.state() == Future.State.SUCCESS) {
            return "the connection was lost";
        }
        return new FailedAttempt(
                        endpoint, Status.fromThrowable(call.exceptionNow()).asRuntimeException(), false)
                .description();
    }

    /** Ends all attempts, and returns their channels, which are terminating. No callback follows. */
    List<ManagedChannel> cancel() {
        List<ManagedChannel> channels = List.copyOf(connecting.keySet());
        connecting.clear();
        channels.forEach(ManagedChannel::shutdownNow);
        timers.forEach(pending -> pending.cancel(false));
        return channels;
    }
}
