package dev.coordinator.command.connection;

import dev.coordinator.client.Endpoint;
import dev.coordinator.client.internal.ErrorDetails;
import dev.coordinator.client.internal.GrpcChannels;
import dev.coordinator.client.token.ClientToken;
import dev.coordinator.time.Time;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.netty.channel.EventLoopGroup;
import java.time.Duration;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Client of a cluster, which uses the first endpoint that responds.
 *
 * <p>Endpoints are tried in the order given. Each one gets an equal part of the remaining time, so that an unresponsive
 * one doesn't use up the time of the others. If nodes report that there is no leader, the round is repeated until the
 * time limit: elections are short. It is also repeated if a connection has timed out before that limit.
 *
 * <p>Not thread-safe.
 */
public final class ClusterClient implements AutoCloseable {

    private static final Duration ROUND_INTERVAL = Duration.ofMillis(200);
    private static final long MIN_SHARE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final Duration CLOSE_TIMEOUT = Duration.ofMillis(200);

    /** A shorter round would probably time out, and leave the outcome of a change unknown. */
    private static final Duration MIN_ROUND = Duration.ofMillis(200);

    private final Time time;
    private final List<Endpoint> endpoints;
    private final Duration timeout;
    private final Supplier<ChannelCredentials> credentials;
    private final Optional<ClientToken> token;
    private final Map<Endpoint, NodeConnection> connections = new LinkedHashMap<>();
    private @Nullable EventLoopGroup group;
    private Optional<Endpoint> lastResponder = Optional.empty();
    private boolean prefersLastResponder;

    /** Creates a client without TLS and without a token. */
    public ClusterClient(Time time, List<Endpoint> endpoints, Duration timeout) {
        this(time, endpoints, timeout, InsecureChannelCredentials::create, Optional.empty());
    }

    /**
     * Creates a client.
     *
     * @param endpoints at least one
     * @param timeout for one request, all endpoints together
     * @param credentials for TCP connections; called for each of them
     * @param token sent with each request; empty: none
     */
    public ClusterClient(
            Time time,
            List<Endpoint> endpoints,
            Duration timeout,
            Supplier<ChannelCredentials> credentials,
            Optional<ClientToken> token) {
        if (endpoints.isEmpty()) {
            throw new IllegalArgumentException("no endpoints");
        }
        this.time = time;
        this.endpoints = List.copyOf(endpoints);
        this.timeout = timeout;
        this.credentials = credentials;
        this.token = token;
    }

    /** Starts each request at the endpoint that responded last, so that a silent node delays only one of many. */
    public ClusterClient preferLastResponder() {
        prefersLastResponder = true;
        return this;
    }

    /** The time that the limits and pauses of this client follow. */
    public Time time() {
        return time;
    }

    public List<Endpoint> endpoints() {
        return endpoints;
    }

    /** Time limit for one request, all endpoints together. */
    public Duration timeout() {
        return timeout;
    }

    /** All endpoints; the one that responded last comes first. */
    public List<Endpoint> endpointsByLastResponse() {
        return Stream.concat(lastResponder.stream(), endpoints.stream())
                .distinct()
                .toList();
    }

    /**
     * Sends a request that changes nothing.
     *
     * @throws StatusRuntimeException when the cluster rejects it
     * @throws ClusterUnavailableException when no endpoint responds in time
     */
    public <Q, A> A read(MethodDescriptor<Q, A> method, Q request) {
        return callAny(method, request, RequestKind.READ);
    }

    /**
     * Sends a change that is safe to repeat. The first endpoint gets half of the time, because a change takes longer
     * than a read, and only one node may be able to make it.
     *
     * @throws StatusRuntimeException when the cluster rejects it
     * @throws ClusterUnavailableException when no endpoint responds in time; nothing was changed
     * @throws OutcomeUnknownException when no endpoint confirms the change, and one may have made it
     */
    public <Q, A> A write(MethodDescriptor<Q, A> method, Q request) {
        return callAny(method, request, RequestKind.REPEATABLE_CHANGE);
    }

    /**
     * Sends a change that must not be made twice. Tries another endpoint only if the previous one has certainly not
     * executed it.
     *
     * @throws StatusRuntimeException when the cluster rejects it
     * @throws ClusterUnavailableException when no endpoint responds in time; nothing was changed
     * @throws OutcomeUnknownException when the change may have been made, or may still be made
     */
    public <Q, A> A writeOnce(MethodDescriptor<Q, A> method, Q request) {
        return callAny(method, request, RequestKind.SINGLE_CHANGE);
    }

    /** Decides what may be repeated when an endpoint doesn't respond. */
    private enum RequestKind {
        READ,
        REPEATABLE_CHANGE,
        SINGLE_CHANGE
    }

    /**
     * Sends a request to all these nodes at once, and waits this long for each. The results are in the order of the
     * nodes.
     */
    public <Q, A> Map<Endpoint, CallResult<A>> callEach(
            Collection<Endpoint> nodes, MethodDescriptor<Q, A> method, Q request, Duration callTimeout) {
        Map<Endpoint, PendingCall<A>> pending = new LinkedHashMap<>();
        nodes.forEach(node -> pending.put(node, connectionTo(node).call(method, request, callTimeout)));
        Map<Endpoint, CallResult<A>> results = new LinkedHashMap<>();
        pending.forEach((node, reply) -> results.put(node, reply.await()));
        return results;
    }

    /** Sends all these requests to one node at once, each with the time limit of this client. */
    public <Q, A> List<CallResult<A>> callMany(Endpoint node, MethodDescriptor<Q, A> method, List<Q> requests) {
        List<PendingCall<A>> pending = requests.stream()
                .map(request -> connectionTo(node).call(method, request, timeout))
                .toList();
        return pending.stream().map(PendingCall::await).toList();
    }

    /** Sends a request to this node only, with the time limit of this client. */
    public <Q, A> CallResult<A> callNode(Endpoint node, MethodDescriptor<Q, A> method, Q request) {
        return callNode(node, method, request, timeout);
    }

    /** As above, but waits this long. */
    public <Q, A> CallResult<A> callNode(
            Endpoint node, MethodDescriptor<Q, A> method, Q request, Duration callTimeout) {
        return connectionTo(node).call(method, request, callTimeout).await();
    }

    /**
     * Opens a stream from one endpoint, which must connect within its part of the time limit. The stream itself has no
     * deadline, and is not retried.
     *
     * @throws StatusRuntimeException when the endpoint can't be reached
     */
    public <Q, A> Iterator<A> openStream(Endpoint endpoint, MethodDescriptor<Q, A> method, Q request) {
        return connectionTo(endpoint).openStream(method, request, timeout.dividedBy(endpoints.size()));
    }

    /**
     * Reads a stream to its end, from the first endpoint that sends all of it. There is no deadline while messages
     * arrive.
     *
     * @param begin creates the consumer for each attempt; the messages of earlier attempts are void
     * @throws StatusRuntimeException when the cluster rejects the request
     * @throws ClusterUnavailableException when no endpoint sends all of it
     */
    public <Q, A> void readStream(MethodDescriptor<Q, A> method, Q request, Supplier<Consumer<A>> begin) {
        tryEach(endpointsByLastResponse(), RequestKind.READ, (endpoint, _) -> {
            Consumer<A> consumer = begin.get();
            try {
                openStream(endpoint, method, request).forEachRemaining(consumer);
                return CallResult.succeeded(endpoint);
            } catch (StatusRuntimeException failure) {
                return CallResult.failed(new FailedAttempt(endpoint, failure, true));
            }
        });
    }

    private <Q, A> A callAny(MethodDescriptor<Q, A> method, Q request, RequestKind requestKind) {
        List<Endpoint> order = prefersLastResponder ? endpointsByLastResponse() : endpoints;
        return tryEach(order, requestKind, (endpoint, share) -> callNode(endpoint, method, request, share));
    }

    /** Tries one endpoint after another, and all again while the cluster has no leader, until one succeeds. */
    private <A> A tryEach(
            List<Endpoint> order, RequestKind requestKind, BiFunction<Endpoint, Duration, CallResult<A>> attempt) {
        long endNanos = time.nanoTime() + timeout.toNanos();
        Map<Endpoint, FailedAttempt> attempts = new LinkedHashMap<>();
        Optional<FailedAttempt> unconfirmed = Optional.empty();
        do {
            int untried = order.size();
            for (Endpoint endpoint : order) {
                boolean isFavoured = requestKind == RequestKind.REPEATABLE_CHANGE && untried == order.size();
                long share = (endNanos - time.nanoTime()) / (isFavoured ? Math.min(2, untried) : untried);
                CallResult<A> result = attempt.apply(endpoint, Duration.ofNanos(Math.max(MIN_SHARE_NANOS, share)));
                if (result.response().isPresent()) {
                    lastResponder = Optional.of(endpoint);
                    return result.response().get();
                }
                FailedAttempt failedAttempt = result.failure().orElseThrow();
                if (!failedAttempt.isWorthAnotherNode()) {
                    throw failedAttempt.mayBeCausedByEarlierAttempt() && unconfirmed.isPresent()
                            ? new OutcomeUnknownException(unconfirmed.get(), true)
                            : failedAttempt.failure();
                }
                if (requestKind != RequestKind.READ && failedAttempt.mayHaveTakenEffect()) {
                    if (requestKind == RequestKind.SINGLE_CHANGE) {
                        throw new OutcomeUnknownException(failedAttempt, false);
                    }
                    unconfirmed = Optional.of(failedAttempt);
                }
                attempts.merge(endpoint, failedAttempt, FailedAttempt::moreInformative);
                untried--;
            }
        } while (sleepUntilNextRound(attempts.values(), endNanos));
        if (unconfirmed.isPresent()) {
            throw new OutcomeUnknownException(unconfirmed.get(), true);
        }
        throw new ClusterUnavailableException(List.copyOf(attempts.values()));
    }

    /** Sleeps before another round. Returns false at once if that is pointless, or if there is no time for it. */
    private boolean sleepUntilNextRound(Collection<FailedAttempt> attempts, long endNanos) {
        Optional<Duration> pause = attempts.stream()
                .filter(failedAttempt -> failedAttempt.hasNoLeader()
                        || failedAttempt.isNotLeader()
                        || failedAttempt.hasConnectionTimedOut())
                .map(failedAttempt -> ErrorDetails.of(failedAttempt.failure())
                        .retryAfter()
                        .filter(wanted -> !wanted.isZero())
                        .orElse(ROUND_INTERVAL))
                .min(Duration::compareTo);
        return pause.isPresent()
                && pause.get().plus(MIN_ROUND).toNanos() < endNanos - time.nanoTime()
                && sleep(time, pause.get());
    }

    /** Pauses between two requests. Returns false if the thread was interrupted. */
    public static boolean sleep(Time time, Duration pause) {
        try {
            time.sleep(pause);
            return true;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /**
     * Opens a separate channel for the check-ins of others, without a token. The caller shuts it down before this client is closed.
     * Thread-safe.
     */
    public ManagedChannel openAnonymousChannel(Endpoint endpoint) {
        return NodeConnection.channelBuilder(endpoint, credentials, Optional.empty(), group())
                .keepAliveTime(GrpcChannels.CHECK_IN_KEEPALIVE_SECONDS, TimeUnit.SECONDS)
                .build();
    }

    /**
     * Opens a separate channel to one endpoint, for many requests. The caller shuts it down.
     *
     * @param group event loops that carry the channel and run its callbacks
     */
    public ManagedChannel openChannel(Endpoint endpoint, EventLoopGroup group) {
        return NodeConnection.openChannel(endpoint, credentials, token, group);
    }

    private NodeConnection connectionTo(Endpoint endpoint) {
        return connections.computeIfAbsent(
                endpoint,
                absent -> new NodeConnection(
                        time, absent, NodeConnection.openChannel(absent, credentials, token, group())));
    }

    /** Event loop of all connections. Thread-safe, as {@link #openAnonymousChannel} is. */
    private synchronized EventLoopGroup group() {
        if (group == null) {
            group = GrpcChannels.newEventLoops("coordctl-network", 1);
        }
        return group;
    }

    @Override
    public void close() {
        connections.values().forEach(connection -> connection.channel().shutdownNow());
        awaitChannels();
        stopEventLoop();
    }

    /** A channel that is still connecting would print a stack trace if its event loop ended first. */
    private void awaitChannels() {
        long end = time.nanoTime() + CLOSE_TIMEOUT.toNanos();
        try {
            for (NodeConnection connection : connections.values()) {
                connection.channel().awaitTermination(end - time.nanoTime(), TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Waits for the thread to end: otherwise the JVM waits up to 300 ms at its exit for a thread inside a system call.
     */
    private synchronized void stopEventLoop() {
        if (group != null) {
            group.shutdownGracefully(0, CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .awaitUninterruptibly(CLOSE_TIMEOUT.toMillis());
        }
    }

    /** Exception for a request to which no endpoint responded. It was not executed, or changes nothing. */
    public static final class ClusterUnavailableException extends RuntimeException {

        private final transient List<FailedAttempt> attempts;

        public ClusterUnavailableException(List<FailedAttempt> attempts) {
            super("no node responded");
            this.attempts = List.copyOf(attempts);
            this.attempts.forEach(attempt -> addSuppressed(attempt.failure()));
        }

        /** The last attempt for each endpoint, in the order tried. */
        public List<FailedAttempt> attempts() {
            return attempts;
        }

        /** Whether a follower responded, but the leader was not reached. */
        public boolean leaderNotReached() {
            return attempts.stream().anyMatch(FailedAttempt::isNotLeader);
        }

        /** Whether a node responded that it knows no leader: the cluster has no quorum, or is still electing. */
        public boolean hasNoLeader() {
            return attempts.stream().anyMatch(FailedAttempt::hasNoLeader);
        }
    }

    /** Exception for a change that was sent but not confirmed. It may have been made, or may still be made. */
    public static final class OutcomeUnknownException extends RuntimeException {

        private final transient FailedAttempt attempt;
        private final boolean repeatable;

        /** @param repeatable whether the same request may be sent again without a check */
        OutcomeUnknownException(FailedAttempt attempt, boolean repeatable) {
            super("the outcome is unknown", attempt.failure());
            this.attempt = attempt;
            this.repeatable = repeatable;
        }

        public FailedAttempt attempt() {
            return attempt;
        }

        public boolean isRepeatable() {
            return repeatable;
        }
    }
}
