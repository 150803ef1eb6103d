package dev.coordinator.client;

import com.google.common.collect.Comparators;
import dev.coordinator.client.LeaseClock.ClockDeadline;
import dev.coordinator.client.LeaseClock.LeaseTime;
import dev.coordinator.client.internal.EventLoop;
import dev.coordinator.client.internal.NodeProbe;
import io.grpc.ManagedChannel;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Manager of the connection to the cluster: uses one node at a time, and fails over to the next.
 *
 * <p>After a failover the previous connection stays open until the new one has received a response or is replaced too,
 * because a late response still counts. The last connection that has responded stays open even then: over a link that
 * loses packets, its response may come sooner than any new handshake ends. Some minutes later the client returns to its first node, if that serves.
 *
 * <p>Streams are preferred. Single calls are used for endpoints that don't support streams, and for every endpoint in
 * every second round of attempts while streams get no response or are aborted: something between may block streams, or
 * the cluster had no leader. Streams are then retried, soon at first and later after each failure. Used on the event
 * loop only.
 *
 * <p>It never gives up, and the remaining lease decides when it switches. That is why coordctl's requests, which have a
 * time limit, don't use it.
 */
final class ConnectionManager {

    private static final Duration FIRST_STREAM_RETRY = Duration.ofSeconds(5);
    private static final Duration MAX_STREAM_RETRY = Duration.ofMinutes(5);
    /** Time for the responses that are under way when the client returns to its first node. */
    private static final Duration RETURN_OVERLAP = Duration.ofSeconds(20);

    private static final BackgroundLog LOG = new BackgroundLog(ConnectionManager.class);

    /** In the order in which they are tried. */
    private final List<Endpoint> endpoints;

    private final Function<Endpoint, ManagedChannel> channelFactory;
    private final Random random;
    private final EventLoop eventLoop;
    private final MembershipCallbacks listener;
    private final Set<Endpoint> streamsUnsupported = new HashSet<>();
    private final Set<String> loggedTlsErrors = new HashSet<>();
    private final OutageLog outages;

    private Optional<CheckInConnection> current = Optional.empty();
    private Optional<CheckInConnection> previous = Optional.empty();
    /** The last connection that has responded, while the current one has not. */
    private Optional<CheckInConnection> lastResponder = Optional.empty();
    /** The connection that was left for the first node, although it works. */
    private Optional<CheckInConnection> overlapping = Optional.empty();

    private ClockDeadline overlapEnd = ClockDeadline.NEVER;
    private ClockDeadline nextProbe = ClockDeadline.NEVER;
    private Optional<ManagedChannel> probed = Optional.empty();
    private int position;
    private int failedAttempts;
    private long servedCheckIns;
    private Duration streamRetry = FIRST_STREAM_RETRY;
    /** Whether the current connection has received a response: then its end alone is no outage. */
    private boolean currentHasResponded;

    private boolean hasOpened;
    private boolean closed;

    ConnectionManager(
            List<Endpoint> endpoints,
            Random random,
            Function<Endpoint, ManagedChannel> channelFactory,
            EventLoop eventLoop,
            MembershipCallbacks listener) {
        List<Endpoint> shuffled = new ArrayList<>(endpoints);
        Collections.shuffle(shuffled, random);
        this.endpoints = shuffled;
        putFirst(List.of());
        this.outages = new OutageLog(this.endpoints);
        this.channelFactory = channelFactory;
        this.random = random;
        this.eventLoop = eventLoop;
        this.listener = listener;
    }

    /** Listener for events that concern memberships, called on the event loop. */
    interface MembershipCallbacks {

        void nudgeReceived(String pool, String instanceId);

        /** The next request will use another connection. */
        void connectionReplaced();
    }

    /** Begins with these nodes, and returns to one of them. No effect once a connection was opened. */
    void prefer(List<Endpoint> near) {
        if (!hasOpened) {
            putFirst(near);
        }
    }

    /** Sockets come before all others, because only an agent can watch the process. */
    private void putFirst(List<Endpoint> near) {
        endpoints.sort(Comparator.comparing((Endpoint each) -> each instanceof TcpEndpoint)
                .thenComparing(each -> !near.contains(each)));
    }

    CheckInConnection current() {
        CheckInConnection connection = current.orElseGet(this::open);
        current = Optional.of(connection);
        return connection;
    }

    /**
     * A request over this connection got no response in time, or the node responded that it can't serve it.
     *
     * @param silent whether there was no response
     */
    void reportUnresponsive(CheckInConnection connection, boolean silent) {
        if (isCurrent(connection)) {
            if (silent && !currentHasResponded) {
                outages.noResponse(endpoint(), "no response in time");
            }
            failedAttempts++;
            switchEndpoint("it does not respond");
        }
    }

    void checkInSucceeded() {
        servedCheckIns++;
        outages.checkInSucceeded(endpoint());
    }

    /** Of all memberships. */
    long servedCheckIns() {
        return servedCheckIns;
    }

    /** Probes the first node if that is due. Called right after a successful check-in, when there is most time. */
    void returnToFirstNode(LeaseTime now) {
        if (now.isPast(overlapEnd)) {
            closeOverlapping();
        }
        if (closed || endpoint().equals(endpoints.getFirst())) {
            nextProbe = ClockDeadline.NEVER;
        } else if (nextProbe.equals(ClockDeadline.NEVER)) {
            nextProbe =
                    now.after(endpoints.getFirst() instanceof UnixEndpoint ? Duration.ZERO : NodeProbe.pause(random));
        } else if (now.isPast(nextProbe) && probed.isEmpty() && hasWorkingStream()) {
            nextProbe = ClockDeadline.NEVER;
            ManagedChannel channel = channelFactory.apply(endpoints.getFirst());
            probed = Optional.of(channel);
            NodeProbe.send(channel, serves -> eventLoop.execute(() -> probeEnded(now, channel, serves)));
        }
    }

    private void probeEnded(LeaseTime sent, ManagedChannel channel, boolean serves) {
        probed = Optional.empty();
        if (!serves || closed || !hasWorkingStream()) {
            channel.shutdownNow();
            return;
        }
        LOG.log(Level.DEBUG, "returning to coordinator={0}", endpoints.getFirst());
        closeOverlapping();
        overlapping = current;
        overlapEnd = sent.after(RETURN_OVERLAP);
        position = 0;
        currentHasResponded = false;
        current = Optional.of(new StreamConnection(channel, eventLoop, this));
        listener.connectionReplaced();
    }

    private boolean hasWorkingStream() {
        return currentHasResponded
                && current.filter(StreamConnection.class::isInstance).isPresent();
    }

    private void closeOverlapping() {
        overlapping.ifPresent(CheckInConnection::close);
        overlapping = Optional.empty();
    }

    /** A node can't serve a check-in at the moment. */
    void checkInPostponed(String reason) {
        outages.checkInPostponed(endpoint(), reason);
    }

    void close() {
        closed = true;
        current.ifPresent(CheckInConnection::close);
        closePrevious();
        closeOverlapping();
        closeLastResponder();
        probed.ifPresent(ManagedChannel::shutdownNow);
        current = Optional.empty();
    }

    /** A response arrived, so the connection works. */
    void responseReceived(CheckInConnection connection) {
        outages.responseReceived();
        if (isCurrent(connection)) {
            currentHasResponded = true;
            failedAttempts = 0;
            streamRetry = connection instanceof StreamConnection ? FIRST_STREAM_RETRY : streamRetry;
            loggedTlsErrors.clear();
            closePrevious();
            closeLastResponder();
        }
    }

    /** The connection can't be used any more. */
    void connectionFailed(CheckInConnection connection, FailureKind failureKind, String reason) {
        if (!isCurrent(connection)) {
            return;
        }
        if (failureKind != FailureKind.STREAMS_UNSUPPORTED && !currentHasResponded) {
            outages.noResponse(endpoint(), reason);
        }
        switch (failureKind) {
            case UNREACHABLE -> {}
            case ABORTED -> failedAttempts++;
            case STREAMS_UNSUPPORTED -> {
                streamsUnsupported.add(endpoint());
                position--;
            }
        }
        switchEndpoint("the connection failed");
    }

    /** Logs a TLS failure. Only an operator can fix it, so each kind is logged once until a response arrives. */
    void tlsFailed(String reason) {
        String problem = endpoint() + ": " + reason;
        if (loggedTlsErrors.add(problem)) {
            LOG.log(Level.WARNING, "no connection to coordinator={0}", problem);
        }
    }

    /** The node requests an instance to check in now. */
    void nudgeReceived(String pool, String instanceId) {
        listener.nudgeReceived(pool, instanceId);
    }

    private boolean isCurrent(CheckInConnection connection) {
        return current.filter(connection::equals).isPresent();
    }

    private void switchEndpoint(String reason) {
        LOG.log(Level.DEBUG, "leaving coordinator={0}: {1}", endpoint(), reason);
        closePrevious();
        if (currentHasResponded) {
            closeLastResponder();
            lastResponder = current;
        } else {
            previous = current;
        }
        current = Optional.empty();
        position++;
        listener.connectionReplaced();
    }

    private void closePrevious() {
        previous.ifPresent(CheckInConnection::close);
        previous = Optional.empty();
    }

    private void closeLastResponder() {
        lastResponder.ifPresent(CheckInConnection::close);
        lastResponder = Optional.empty();
    }

    private CheckInConnection open() {
        if (closed) {
            throw new IllegalStateException("the client is closed");
        }
        hasOpened = true;
        currentHasResponded = false;
        if (streamsUnsupported.contains(endpoint())) {
            return openUnary(MAX_STREAM_RETRY);
        }
        boolean silentRound = failedAttempts / endpoints.size() % 2 == 1;
        return silentRound
                ? openUnary(streamRetry)
                : new StreamConnection(channelFactory.apply(endpoint()), eventLoop, this);
    }

    private CheckInConnection openUnary(Duration untilStreams) {
        CheckInConnection connection = new UnaryConnection(channelFactory.apply(endpoint()), eventLoop, this);
        var _ = eventLoop.schedule(untilStreams, () -> {
            streamsUnsupported.clear();
            if (isCurrent(connection)) {
                retryStreams();
            }
        });
        return connection;
    }

    /**
     * Retries a stream at the same endpoint, which responds to single calls. One failure is enough to return to those,
     * because a primary has little time.
     */
    private void retryStreams() {
        position--;
        failedAttempts = endpoints.size() - 1;
        streamRetry = Comparators.min(streamRetry.multipliedBy(2), MAX_STREAM_RETRY);
        switchEndpoint("retrying a stream");
    }

    /** Returns the endpoint of the {@link #current} connection. */
    Endpoint endpoint() {
        return endpoints.get(Math.floorMod(position, endpoints.size()));
    }

    /**
     * Log of outages that affect all memberships of a client. Logs one warning for each kind of failure until a
     * check-in succeeds. What ends within one round through the endpoints, such as the restart of one node, isn't
     * logged. Used on the event loop only.
     */
    static final class OutageLog {

        /** More responses in a row that a check-in can't be served than a change of the leader causes. */
        private static final int MAX_POSTPONED = 5;

        private static final BackgroundLog LOG = new BackgroundLog(OutageLog.class);

        private final List<Endpoint> endpoints;
        private final Map<Endpoint, String> unresponsive = new LinkedHashMap<>();
        private final Set<String> logged = new HashSet<>();
        private int postponed;

        OutageLog(List<Endpoint> endpoints) {
            this.endpoints = endpoints;
        }

        void noResponse(Endpoint endpoint, String reason) {
            unresponsive.put(endpoint, reason + hint(endpoint, reason));
            if (unresponsive.size() == endpoints.size() && logged.addAll(withoutNumbers(unresponsive))) {
                LOG.log(
                        Level.WARNING,
                        "no coordinator responds, so no instance of this client can become or stay primary: {0}. Check"
                                + " that the nodes are running, their addresses (the default gRPC port is {1}), and whether"
                                + " they use TLS",
                        unresponsive.entrySet().stream()
                                .map(each -> each.getKey() + ": " + each.getValue())
                                .collect(Collectors.joining("; ")),
                        Integer.toString(Endpoint.DEFAULT_PORT));
            }
        }

        /** Nodes and agents also listen for HTTP/1.1, and that address is easily mistaken for the one for gRPC. */
        private static String hint(Endpoint endpoint, String reason) {
            boolean isOtherProtocol = reason.contains(RequestFailure.NOT_HTTP_2) || reason.contains("http2 exception");
            return switch (endpoint) {
                case TcpEndpoint _ ->
                    isOtherProtocol ? ". If this is the HTTP port (7402 by default), use the gRPC port (7400)" : "";
                case UnixEndpoint(Path path) ->
                    (isOtherProtocol || path.endsWith("http.sock"))
                            ? " (the Java client needs the agent's socket for gRPC, unix:"
                                    + path.resolveSibling("api.sock") + ")"
                            : "";
            };
        }

        /** A coordinator can't serve a check-in at the moment. */
        void checkInPostponed(Endpoint endpoint, String reason) {
            if (++postponed >= MAX_POSTPONED && logged.add(withoutNumbers(reason))) {
                LOG.log(
                        Level.WARNING,
                        "check-ins are not served, so no instance of this client can become or stay primary: {0}: {1}."
                                + " Run `coordctl doctor` to find the cause",
                        endpoint,
                        reason);
            }
        }

        /** A coordinator responded, even if with an error. */
        void responseReceived() {
            unresponsive.clear();
        }

        void checkInSucceeded(Endpoint endpoint) {
            postponed = 0;
            if (!logged.isEmpty()) {
                logged.clear();
                LOG.log(Level.INFO, "check-ins succeed again, served by coordinator={0}", endpoint);
            }
        }

        private static Set<String> withoutNumbers(Map<Endpoint, String> reasons) {
            return reasons.entrySet().stream()
                    .map(each -> each.getKey() + withoutNumbers(each.getValue()))
                    .collect(Collectors.toSet());
        }

        /** Removes the numbers of a message: another time or size doesn't make it another kind of failure. */
        static String withoutNumbers(String reason) {
            return reason.replaceAll("[0-9]+", "0");
        }
    }
}
