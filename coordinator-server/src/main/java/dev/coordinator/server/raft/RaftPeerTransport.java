package dev.coordinator.server.raft;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.common.annotations.VisibleForTesting;
import com.google.common.collect.Comparators;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.membership.NodeInfo;
import dev.coordinator.server.raft.transport.NodeInfoProtocol;
import dev.coordinator.server.raft.transport.PeerClient;
import dev.coordinator.server.raft.transport.PeerRpcMessage;
import dev.coordinator.server.raft.transport.PeerRpcMessage.PeerRpcRequest;
import dev.coordinator.server.raft.transport.PeerRpcMessage.PeerRpcResponse;
import dev.coordinator.server.raft.transport.ReplacementNotice;
import dev.coordinator.server.replication.PeerTransport;
import dev.coordinator.server.replication.PeerTransport.PeerRequestHandler;
import dev.coordinator.server.tls.ListenerTls;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests between nodes through the raft port.
 *
 * <p>They have their own connections: a large forwarded batch must not delay a heartbeat.
 */
final class RaftPeerTransport implements PeerTransport {

    private static final Logger LOG = LoggerFactory.getLogger(RaftPeerTransport.class);
    private static final int THREADS = 2;
    private static final Duration MAX_CONNECT = Duration.ofMillis(500);

    private final String clusterId;
    private final NodeId self;
    private final Supplier<NodeInfo> nodeInfo;
    private final Consumer<byte[]> rosterReceiver;
    private final PeerAddressResolver peerAddressResolver;
    private final PeerClient client;
    private final Time time;
    private final ThreadPoolExecutor executor = NonRejectingExecutors.withQueue("raft-peers", THREADS);
    private final AtomicReference<Optional<PeerRequestHandler>> service = new AtomicReference<>(Optional.empty());
    private volatile BiConsumer<ReplacementNotice, Endpoint> noticeListener = (notice, source) -> {};
    private volatile boolean closed;

    /**
     * @param nodeInfo supplies this node's response to {@link NodeInfoProtocol} requests
     * @param rosterReceiver receives the roster in such requests
     */
    RaftPeerTransport(
            String clusterId,
            NodeId self,
            PeerAddressResolver peerAddressResolver,
            Optional<ListenerTls> tls,
            Supplier<NodeInfo> nodeInfo,
            Consumer<byte[]> rosterReceiver,
            Time time) {
        this.time = time;
        this.rosterReceiver = rosterReceiver;
        this.clusterId = clusterId;
        this.self = self;
        this.peerAddressResolver = peerAddressResolver;
        this.nodeInfo = nodeInfo;
        this.client = new PeerClient(time);
        tls.ifPresent(client::enableTls);
    }

    /** @param onRequest receives the remote address of each request; must not block */
    void registerOn(RpcServer server, Consumer<String> onRequest) {
        server.registerProcessor(
                new PeerRequestProcessor(clusterId, onRequest, nodeInfo, rosterReceiver, service::get, executor));
    }

    /** Sets who learns that a response says that this cluster was replaced. It may block. */
    void onReplacement(BiConsumer<ReplacementNotice, Endpoint> listener) {
        noticeListener = listener;
    }

    /**
     * Sends a request to each other node, only for the sake of a {@link ReplacementNotice}. Completes when all have
     * responded or refused, or after the timeout.
     */
    CompletableFuture<Void> askForReplacement(Duration timeout) {
        CompletableFuture<Void> all = CompletableFuture.allOf(peerAddressResolver.endpointsExcept(self).stream()
                .map(peer -> askForReplacement(peer, timeout))
                .toArray(CompletableFuture[]::new));
        Future<?> timer = time.schedule(timeout, () -> all.complete(null));
        return all.whenComplete((_, _) -> timer.cancel(false));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The callback reports the result.
    private CompletableFuture<Void> askForReplacement(Endpoint peer, Duration timeout) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        PeerRpcRequest request = NodeInfoProtocol.request(clusterId, new byte[0]);
        client.connect(peer)
                .whenCompleteAsync(
                        (_, _) -> transmit(peer, request, timeout, new NodeInfoCallback(info -> ended.complete(null))),
                        executor);
        return ended;
    }

    @Override
    public void serve(PeerRequestHandler newService) {
        if (service.getAndSet(Optional.of(newService)).isPresent()) {
            throw new IllegalStateException("there is already a service for requests from nodes");
        }
    }

    @Override
    public void send(NodeId to, byte[] request, Duration timeout, PeerCallback reply) {
        boolean tooLong = request.length > PeerRpcMessage.MAX_BYTES;
        if (tooLong) {
            LOG.error("event=peer-request-too-long bytes={} most={}", request.length, PeerRpcMessage.MAX_BYTES);
        }
        Optional<Endpoint> endpoint = closed || tooLong ? Optional.empty() : peerAddressResolver.endpointOf(to);
        if (endpoint.isEmpty()) {
            reply.notSent();
            return;
        }
        send(endpoint.get(), new PeerRpcRequest(clusterId, request), timeout, reply);
    }

    /** Requests the info of the node that listens there; empty if no node of this cluster responds in time. */
    void requestNodeInfo(HostPort raft, Duration timeout, Consumer<Optional<NodeInfo>> callback) {
        if (closed) {
            callback.accept(Optional.empty());
            return;
        }
        Endpoint there = new Endpoint(raft.host(), raft.port());
        send(
                there,
                NodeInfoProtocol.request(clusterId, peerAddressResolver.encodedRoster()),
                timeout,
                new NodeInfoCallback(callback));
    }

    private record NodeInfoCallback(Consumer<Optional<NodeInfo>> callback) implements PeerCallback {

        @Override
        public void responded(byte[] response) {
            callback.accept(NodeInfoProtocol.parse(response));
        }

        @Override
        public void notSent() {
            callback.accept(Optional.empty());
        }

        @Override
        public void outcomeUnknown() {
            callback.accept(Optional.empty());
        }
    }

    private void send(Endpoint to, PeerRpcRequest message, Duration timeout, PeerCallback reply) {
        if (client.checkConnection(to)) {
            transmit(to, message, timeout, reply);
        } else {
            connectThenTransmit(to, message, timeout, reply);
        }
    }

    @Override
    public void broadcast(byte[] message) {
        requireMaxLength(message);
        PeerRpcRequest request = new PeerRpcRequest(clusterId, message);
        for (Endpoint to : closed ? List.<Endpoint>of() : peerAddressResolver.endpointsExcept(self)) {
            sendOneWay(to, request);
        }
    }

    @VisibleForTesting
    boolean isConnectedTo(NodeId node) {
        return peerAddressResolver
                .endpointOf(node)
                .filter(client::checkConnection)
                .isPresent();
    }

    private void sendOneWay(Endpoint to, PeerRpcRequest message) {
        try {
            client.sendOneWay(to, message);
        } catch (RemotingException lost) {
            LOG.debug("event=not-told peer={} why=\"{}\"", to, lost.getMessage());
        }
    }

    private static void requireMaxLength(byte[] request) {
        if (request.length > PeerRpcMessage.MAX_BYTES) {
            throw new IllegalArgumentException(
                    "a request to a node has at most " + PeerRpcMessage.MAX_BYTES + " bytes, not " + request.length);
        }
    }

    /** Connecting may use at most half of the timeout; the rest is for the response. */
    @SuppressWarnings("FutureReturnValueIgnored") // The reply reports the result.
    private void connectThenTransmit(Endpoint to, PeerRpcRequest message, Duration timeout, PeerCallback reply) {
        Duration connectTimeout = Comparators.min(timeout.dividedBy(2), MAX_CONNECT);
        CompletableFuture<Void> attempt = client.connect(to).copy();
        Future<?> timer = time.schedule(connectTimeout, () -> attempt.complete(null));
        attempt.whenCompleteAsync(
                (_, _) -> {
                    timer.cancel(false);
                    transmit(to, message, timeout.minus(connectTimeout), reply);
                },
                executor);
    }

    private void transmit(Endpoint to, PeerRpcRequest message, Duration timeout, PeerCallback reply) {
        Consumer<PeerRpcResponse> onRejection = rejection -> {
            if (isAddressOfVoter(to)) {
                ReplacementNotice.in(rejection, clusterId).ifPresent(notice -> noticeListener.accept(notice, to));
            }
        };
        try {
            client.invokeAsync(
                    to,
                    message,
                    null,
                    new ReplyCallback(reply, onRejection, executor),
                    Math.max(1, timeout.toMillis()));
        } catch (RemotingException notSent) {
            reply.notSent();
        }
    }

    /** Other addresses are asked too, for example that of a node that an operator wants to add. */
    private boolean isAddressOfVoter(Endpoint address) {
        return peerAddressResolver.votersExcept(self).stream()
                .anyMatch(voter -> PeerAddressResolver.endpoint(voter.raft()).equals(address));
    }

    /**
     * Like {@link #requestNodeInfo}, for a node whose threads may be blocked: the callback runs on the thread of the
     * connection, and only with a response.
     */
    void pollNodeInfo(HostPort raft, Duration timeout, Consumer<NodeInfo> callback) {
        InvokeCallback reply = (response, _) -> {
            if (response instanceof PeerRpcResponse received) {
                NodeInfoProtocol.parse(received.body()).ifPresent(callback);
            }
        };
        try {
            client.invokeAsync(
                    PeerAddressResolver.endpoint(raft),
                    NodeInfoProtocol.request(clusterId, new byte[0]),
                    null,
                    reply,
                    timeout.toMillis());
        } catch (RemotingException notConnected) {
            LOG.debug("event=not-told peer={} why=\"{}\"", raft, notConnected.getMessage());
        }
    }

    /** The outcome of requests in flight is unknown. */
    void close() {
        closed = true;
        client.shutdown();
        executor.shutdown();
    }

    /** @param pool runs what may block; {@code onRejection} may */
    private record ReplyCallback(PeerCallback reply, Consumer<PeerRpcResponse> onRejection, Executor pool)
            implements InvokeCallback {

        @Override
        public void complete(@Nullable Object response, @Nullable Throwable failure) {
            if (!(response instanceof PeerRpcResponse received)) {
                reply.outcomeUnknown();
                return;
            }
            switch (received.kind()) {
                case HANDLED -> reply.responded(received.body());
                case REJECTED ->
                    pool.execute(() -> {
                        onRejection.accept(received);
                        reply.notSent();
                    });
                case FAILED -> reply.outcomeUnknown();
            }
        }

        @Override
        public Executor executor() {
            return reply.onlyHandsOver() ? Runnable::run : pool;
        }
    }

    /**
     * Processor of requests from other nodes: passes them to the service if they are for this cluster and a service
     * exists.
     *
     * @param onRequest receives the remote address of each request
     * @param nodeInfo supplies this node's response to {@link NodeInfoProtocol} requests
     * @param rosterReceiver receives the roster in such requests; must not block
     */
    record PeerRequestProcessor(
            String clusterId,
            Consumer<String> onRequest,
            Supplier<NodeInfo> nodeInfo,
            Consumer<byte[]> rosterReceiver,
            Supplier<Optional<PeerRequestHandler>> service,
            Executor executor)
            implements RpcProcessor<PeerRpcRequest> {

        private static final Logger LOG = LoggerFactory.getLogger(PeerRequestProcessor.class);

        @Override
        public void handleRequest(RpcContext context, PeerRpcRequest request) {
            onRequest.accept(context.getRemoteAddress());
            if (NodeInfoProtocol.isRequest(request, clusterId)) {
                rosterReceiver.accept(request.body());
                context.sendResponse(PeerRpcResponse.handled(NodeInfoProtocol.encode(nodeInfo.get())));
                return;
            }
            Optional<PeerRequestHandler> serving = service.get();
            if (!request.clusterId().equals(clusterId) || serving.isEmpty()) {
                context.sendResponse(PeerRpcResponse.rejected());
                return;
            }
            AtomicBoolean responded = new AtomicBoolean();
            try {
                serving.get().handle(request.body(), response -> {
                    requireSingleResponse(responded);
                    context.sendResponse(toResponse(response));
                });
            } catch (RuntimeException broken) {
                LOG.error("event=peer-request-failed remote={}", context.getRemoteAddress(), broken);
                if (responded.compareAndSet(false, true)) {
                    context.sendResponse(PeerRpcResponse.failed());
                }
            }
        }

        private static void requireSingleResponse(AtomicBoolean responded) {
            if (!responded.compareAndSet(false, true)) {
                throw new IllegalStateException("a request from a node already has a response");
            }
        }

        private static PeerRpcResponse toResponse(byte[] response) {
            if (response.length > PeerRpcMessage.MAX_BYTES) {
                LOG.error("event=peer-answer-too-long bytes={} most={}", response.length, PeerRpcMessage.MAX_BYTES);
                return PeerRpcResponse.failed();
            }
            return PeerRpcResponse.handled(response);
        }

        @Override
        public String interest() {
            return PeerRpcRequest.class.getName();
        }
    }
}
