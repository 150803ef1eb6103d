package dev.coordinator.server.raft;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.util.Endpoint;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.RoutedAddress;
import dev.coordinator.server.cluster.StorageId;
import dev.coordinator.server.membership.NodeInfo;
import dev.coordinator.server.raft.transport.NodeInfoProtocol;
import dev.coordinator.server.raft.transport.PeerClient;
import dev.coordinator.server.raft.transport.PeerRpcMessage.PeerRpcRequest;
import dev.coordinator.server.raft.transport.PeerRpcMessage.PeerRpcResponse;
import dev.coordinator.server.raft.transport.PeerServer;
import dev.coordinator.server.replication.PeerTransport;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Check for a running cluster, done before a node gets its first data directory.
 *
 * <p>A node that lost its data directory has forgotten its vote. With a new directory of the same number it could
 * elect a second leader that lacks acknowledged entries. The replicated state of the other nodes tells whether this
 * node ever had a data directory. So a first start is allowed while other nodes already run, and a second one is not.
 */
public final class ClusterProbe {

    private static final int CONNECT_MILLIS = 1_000;
    private static final int CLOSE_CHECK_MILLIS = 200;

    /** A node that has just started responds slowly on a busy machine. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(10);

    private static final long REQUEST_MILLIS = 2_000;
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    /** Several times the interval at which a node samples the status of its log. */
    private static final Duration STATUS_SAMPLE_DELAY = Duration.ofMillis(500);

    private static final String HAS_RUN_PREFIX = "has this node run before? ";
    private static final byte[] YES = "yes".getBytes(StandardCharsets.UTF_8);
    private static final byte[] NOT_YET_KNOWN = "not yet known".getBytes(StandardCharsets.UTF_8);
    private static final byte[] NO = "no".getBytes(StandardCharsets.UTF_8);

    private final RaftNodeConfig settings;
    private final long firstIndex;
    private final Duration maxWait;
    private final Time time;

    /**
     * @param firstIndex the last log entry that the cluster's initial snapshot covers; 0: it begins empty. A node
     *     whose log ends there has had no leader.
     */
    public ClusterProbe(RaftNodeConfig settings, long firstIndex, Time time) {
        this(settings, firstIndex, MAX_WAIT, time);
    }

    ClusterProbe(RaftNodeConfig settings, long firstIndex, Duration maxWait, Time time) {
        this.settings = settings;
        this.firstIndex = firstIndex;
        this.maxWait = maxWait;
        this.time = time;
    }

    /** Whether something accepts connections at the address of another configured node. */
    public static boolean anyNodeListens(RaftNodeConfig settings) {
        return !listeners(settings).isEmpty();
    }

    /** The node of this cluster that responds at an address; empty if none does. */
    public Optional<NodeId> nodeAt(HostPort address) throws InterruptedException {
        if (!acceptsConnections(address)) {
            return Optional.empty();
        }
        try (PeerClient client = newClient()) {
            return send(client, address, NodeInfoProtocol.request(settings.clusterId(), new byte[0]))
                    .flatMap(NodeInfoProtocol::parse)
                    .map(NodeInfo::node);
        }
    }

    /**
     * The other configured nodes whose release doesn't work with this one. Asks each of them once, and only if this node
     * has run. Leaves out nodes without a log, which may not report their release.
     */
    public List<NodeId> findTooOldNodes() throws InterruptedException {
        if (!DataDirectory.hasRun(settings.directory())) {
            return List.of();
        }
        PeerRpcRequest request = NodeInfoProtocol.request(settings.clusterId(), new byte[0]);
        List<NodeId> tooOld = new ArrayList<>();
        try (PeerClient client = newClient()) {
            for (HostPort address : listeners(settings).values()) {
                sendOnce(client, PeerAddressResolver.endpoint(address), request)
                        .flatMap(response -> NodeInfoProtocol.parse(response.body()))
                        .filter(info -> info.isTooOld() && info.lastLogIndex() > 0)
                        .ifPresent(info -> tooOld.add(info.node()));
            }
            return List.copyOf(tooOld);
        }
    }

    /** Whether something other than a node of another cluster listens at an address. */
    public boolean mayHaveNodeAt(HostPort address) throws InterruptedException {
        if (!acceptsConnections(address)) {
            return false;
        }
        try (PeerClient client = newClient()) {
            return !isOfAnotherCluster(client, address);
        }
    }

    /**
     * Asks the other configured nodes whether their cluster has one of these ids. A node doesn't reveal its id.
     *
     * @return by node that responded, the id that it accepts; empty if it belongs to another cluster
     */
    public SortedMap<NodeId, Optional<String>> findClusterIds(List<String> candidates) throws InterruptedException {
        SortedMap<NodeId, Optional<String>> found = new TreeMap<>();
        try (PeerClient client = newClient()) {
            for (Map.Entry<NodeId, HostPort> other : listeners(settings).entrySet()) {
                for (String candidate : candidates) {
                    Optional<PeerRpcResponse> answer = sendOnce(
                            client,
                            PeerAddressResolver.endpoint(other.getValue()),
                            NodeInfoProtocol.request(candidate, new byte[0]));
                    if (answer.isEmpty()) {
                        break;
                    }
                    if (answer.get().kind() == PeerRpcResponse.ResponseKind.HANDLED) {
                        found.put(other.getKey(), Optional.of(candidate));
                        break;
                    }
                    found.put(other.getKey(), Optional.empty());
                }
            }
            return found;
        }
    }

    private PeerClient newClient() {
        JRaftProcessSetup.setSystemProperties();
        PeerClient client = new PeerClient(time);
        settings.tls().ifPresent(client::enableTlsOfTheJdk);
        return client;
    }

    /**
     * Why this node must not get a first data directory; empty: it may.
     *
     * @param ignoreOtherPrograms whether to ignore listeners that do not identify themselves as nodes of the cluster
     */
    public Optional<String> findReasonNotToBootstrap(boolean ignoreOtherPrograms) throws InterruptedException {
        return findReasonNotToBootstrap(ignoreOtherPrograms, 0, () -> {});
    }

    /**
     * @param minResponses how many other nodes must respond, even if none of them has data
     * @param onRunning runs when a node has data, before it is asked about this node
     */
    private Optional<String> findReasonNotToBootstrap(boolean ignoreOtherPrograms, int minResponses, Runnable onRunning)
            throws InterruptedException {
        try (PeerClient client = newClient()) {
            List<NodeId> answered = new ArrayList<>();
            boolean isRunning = false;
            for (Map.Entry<NodeId, HostPort> other : listeners(settings).entrySet()) {
                Optional<NodeInfo> nodeInfo = requestNodeInfo(client, other.getValue());
                if (nodeInfo.isEmpty()
                        && !ignoreOtherPrograms
                        && acceptsConnections(other.getValue())
                        && !isOfAnotherCluster(client, other.getValue())) {
                    return Optional.of("something listens at " + other.getValue()
                            + ", the address of node " + other.getKey()
                            + ", but did not report in time whether cluster " + settings.clusterId()
                            + " is running. Make sure that node " + other.getKey()
                            + " is healthy and try again. If no node of this cluster has ever run, and another"
                            + " program listens there, add --even-if-others-answer. " + lostDiskAdvice());
                }
                if (nodeInfo.isPresent()) {
                    answered.add(other.getKey());
                    if (nodeInfo.get().lastLogIndex() > firstIndex) {
                        isRunning = true;
                        onRunning.run();
                        if (mayHaveRunBefore(client, other.getValue())) {
                            return Optional.of("cluster " + settings.clusterId() + " is running: node " + other.getKey()
                                    + " at " + other.getValue() + " has its log, and node " + settings.self()
                                    + " already had a data directory. " + lostDiskAdvice());
                        }
                    }
                }
            }
            int majority = settings.members().size() / 2 + 1;
            if (isRunning && answered.size() < majority) {
                return Optional.of("cluster " + settings.clusterId() + " is running, and only " + answered
                        + " responded: too few to know whether node " + settings.self()
                        + " already had a data directory. If it never had one, start the other nodes and try again. "
                        + lostDiskAdvice());
            }
            if (answered.size() < minResponses) {
                return Optional.of("waiting for other nodes of cluster " + settings.clusterId() + ": " + minResponses
                        + " must respond before node " + settings.self() + " starts for the first time, but only "
                        + answered + " did");
            }
            return Optional.empty();
        }
    }

    /**
     * Waits until this node may get a first data directory, also if nodes that could object are stopped: so many others
     * must respond that one of them knows whether this node has run before. The nodes of a new cluster wait for each
     * other, so this node responds to them until one has data. Data in the directory, such as that of a node that
     * joins, ends the wait.
     *
     * @param reporter receives the reason for the wait when it changes
     * @throws IOException if this node can't listen on its address
     */
    public void awaitPermission(Consumer<String> reporter) throws IOException, InterruptedException {
        int others = settings.members().size() - 1;
        int minResponses = Math.min(others, settings.members().size() / 2 + 1);
        JRaftProcessSetup.setSystemProperties();
        PeerServer server =
                PeerServer.withoutDataDirectory(PeerAddressResolver.endpoint(settings.bind()), settings.tls(), time);
        server.registerProcessor(new EmptyNodeProcessor());
        AtomicBoolean isOpen = new AtomicBoolean(true);
        // A running node would try to send its log here, without a pause.
        Runnable close = () -> {
            if (isOpen.getAndSet(false)) {
                server.shutdown();
            }
        };
        try {
            server.init(null);
            String reported = "";
            while (!DataDirectory.hasData(settings.directory())) {
                Optional<String> reason = findReasonNotToBootstrap(false, minResponses, close);
                if (reason.isEmpty()) {
                    return;
                }
                if (!reason.get().equals(reported)) {
                    reported = reason.get();
                    reporter.accept(reported);
                }
                time.sleep(STATUS_SAMPLE_DELAY);
            }
        } catch (IllegalStateException taken) {
            throw new IOException(taken.getMessage() + ": " + taken.getCause(), taken);
        } finally {
            close.run();
        }
    }

    /**
     * Responds to probes that this node has no log. Rejects requests of running nodes, which contain their roster, so
     * that this node counts as stopped there.
     */
    private final class EmptyNodeProcessor implements RpcProcessor<PeerRpcRequest> {

        @Override
        public void handleRequest(RpcContext context, PeerRpcRequest request) {
            boolean isProbe = NodeInfoProtocol.isRequest(request, settings.clusterId()) && request.body().length == 0;
            context.sendResponse(
                    isProbe
                            ? PeerRpcResponse.handled(
                                    NodeInfoProtocol.encode(new NodeInfo(settings.self(), StorageId.FIRST, 0, false)))
                            : PeerRpcResponse.rejected());
        }

        @Override
        public String interest() {
            return PeerRpcRequest.class.getName();
        }
    }

    private String lostDiskAdvice() {
        return "If its disk was lost, it must join as a new voter: see \"Replace a node\" in docs/operate/cluster.md"
                + " (coordinator-server install FILE --join, or without a node file coordinator-server join; then coordctl"
                + " cluster replace " + settings.self() + " " + settings.self() + " --api HOST:PORT --raft "
                + settings.members().get(settings.self()) + ")";
    }

    private static SortedMap<NodeId, HostPort> listeners(RaftNodeConfig settings) {
        SortedMap<NodeId, HostPort> found = new TreeMap<>(settings.members());
        found.remove(settings.self());
        found.values().removeIf(address -> !acceptsConnections(address));
        return found;
    }

    private static boolean acceptsConnections(HostPort address) {
        try (Socket socket = new Socket()) {
            socket.connect(RoutedAddress.of(address.host(), address.port()), CONNECT_MILLIS);
            return !isClosedByRemote(socket);
        } catch (IOException closed) {
            return false;
        }
    }

    /**
     * A node sends nothing before the first request. A proxy, such as Docker's for published ports, accepts the
     * connection and closes it if nothing listens behind it.
     */
    private static boolean isClosedByRemote(Socket socket) throws IOException {
        socket.setSoTimeout(CLOSE_CHECK_MILLIS);
        try {
            return socket.getInputStream().read() < 0;
        } catch (SocketTimeoutException stillOpen) {
            return false;
        }
    }

    private Optional<NodeInfo> requestNodeInfo(PeerClient client, HostPort address) throws InterruptedException {
        PeerRpcRequest request = NodeInfoProtocol.request(settings.clusterId(), new byte[0]);
        Optional<NodeInfo> nodeInfo = send(client, address, request).flatMap(NodeInfoProtocol::parse);
        if (nodeInfo.filter(response -> response.lastLogIndex() <= firstIndex).isPresent()) {
            // A node that has just started to listen may not have sampled the status of its log yet.
            time.sleep(STATUS_SAMPLE_DELAY);
            return send(client, address, request).flatMap(NodeInfoProtocol::parse);
        }
        return nodeInfo;
    }

    /** Also true if the other node does not deny it. */
    private boolean mayHaveRunBefore(PeerClient client, HostPort address) throws InterruptedException {
        byte[] request = (HAS_RUN_PREFIX + settings.self()).getBytes(StandardCharsets.UTF_8);
        long end = time.nanoTime() + maxWait.toNanos();
        Optional<byte[]> answer;
        do {
            answer = send(client, address, new PeerRpcRequest(settings.clusterId(), request));
            if (answer.filter(response -> Arrays.equals(response, NO)).isPresent()) {
                return false;
            }
            time.sleep(RETRY_DELAY);
        } while (answer.filter(response -> Arrays.equals(response, NOT_YET_KNOWN))
                        .isPresent()
                && time.nanoTime() - end < 0);
        return true;
    }

    private Optional<byte[]> send(PeerClient client, HostPort address, PeerRpcRequest request)
            throws InterruptedException {
        long end = time.nanoTime() + maxWait.toNanos();
        while (time.nanoTime() - end < 0) {
            Optional<PeerRpcResponse> answer = sendOnce(client, PeerAddressResolver.endpoint(address), request);
            if (answer.isPresent() && answer.get().kind() == PeerRpcResponse.ResponseKind.HANDLED) {
                return Optional.of(answer.get().body());
            }
            if (!acceptsConnections(address) || isRejectedNodeInfoRequest(request, answer)) {
                return Optional.empty();
            }
            time.sleep(RETRY_DELAY);
        }
        return Optional.empty();
    }

    /** Every node identifies itself to nodes of its own cluster. */
    private boolean isRejectedNodeInfoRequest(PeerRpcRequest request, Optional<PeerRpcResponse> answer) {
        return NodeInfoProtocol.isRequest(request, settings.clusterId())
                && answer.filter(given -> given.kind() == PeerRpcResponse.ResponseKind.REJECTED)
                        .isPresent();
    }

    /** For example the cluster whose backup this one is restored from, if that still runs. */
    private boolean isOfAnotherCluster(PeerClient client, HostPort address) throws InterruptedException {
        PeerRpcRequest request = NodeInfoProtocol.request(settings.clusterId(), new byte[0]);
        return isRejectedNodeInfoRequest(request, sendOnce(client, PeerAddressResolver.endpoint(address), request));
    }

    private Optional<PeerRpcResponse> sendOnce(PeerClient client, Endpoint peer, PeerRpcRequest request)
            throws InterruptedException {
        CompletableFuture<Optional<PeerRpcResponse>> answer = new CompletableFuture<>();
        try {
            time.get(client.connect(peer), MAX_WAIT);
            client.invokeAsync(
                    peer,
                    request,
                    null,
                    (response, _) -> answer.complete(
                            response instanceof PeerRpcResponse given ? Optional.of(given) : Optional.empty()),
                    REQUEST_MILLIS);
            return time.get(answer, Duration.ofMillis(2 * REQUEST_MILLIS));
        } catch (RemotingException | ExecutionException | TimeoutException failed) {
            return Optional.empty();
        }
    }

    /**
     * Wraps {@code peers} so that probes are answered too.
     *
     * @param hasRun whether a node may have had a data directory, by the replicated state; empty until this node has
     *     applied its log; must not block
     */
    public static PeerTransport answerProbes(PeerTransport peerTransport, Function<NodeId, Optional<Boolean>> hasRun) {
        return peerTransport.answeringFirst(request -> parse(request)
                .map(asking ->
                        hasRun.apply(asking).map(known -> known ? YES : NO).orElse(NOT_YET_KNOWN)));
    }

    /**
     * The node that the probe is about; empty for every other request: those are protobuf messages, which begin with
     * another byte.
     */
    private static Optional<NodeId> parse(byte[] request) {
        byte[] question = HAS_RUN_PREFIX.getBytes(StandardCharsets.UTF_8);
        if (request.length <= question.length
                || !Arrays.equals(request, 0, question.length, question, 0, question.length)) {
            return Optional.empty();
        }
        String name = new String(request, question.length, request.length - question.length, StandardCharsets.UTF_8);
        try {
            return Optional.of(new NodeId(name));
        } catch (IllegalArgumentException notANode) {
            return Optional.empty();
        }
    }
}
