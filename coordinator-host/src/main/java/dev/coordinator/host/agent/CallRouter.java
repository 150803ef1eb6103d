package dev.coordinator.host.agent;

import dev.coordinator.gateway.errors.ErrorStatuses;
import dev.coordinator.gateway.http.CallerHeaders;
import dev.coordinator.gateway.http.RawMarshaller;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.SessionRequest;
import dev.coordinator.v1.SessionResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import org.jspecify.annotations.Nullable;

/**
 * Router for the gRPC calls to the agent: it handles check-ins and leaves itself, and forwards all other calls without
 * reading them, also those that only a newer node knows.
 */
final class CallRouter extends HandlerRegistry {

    private final ServerServiceDefinition lease;
    private final UpstreamConnection upstream;
    private final HostSite site;
    private final ProcessWatchInterceptor processWatches;

    CallRouter(
            AgentLeaseService own, UpstreamConnection upstream, HostSite site, ProcessWatchInterceptor processWatches) {
        this.site = site;
        this.processWatches = processWatches;
        this.lease = own.bindService();
        this.upstream = upstream;
    }

    @Override
    public @Nullable ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String authority) {
        ServerMethodDefinition<?, ?> own = lease.getMethod(name);
        return own == null ? proxied(name) : forAnonymousCallers(own);
    }

    private ServerMethodDefinition<?, ?> proxied(String name) {
        MethodDescriptor<byte[], byte[]> method = MethodDescriptor.newBuilder(
                        RawMarshaller.INSTANCE, RawMarshaller.INSTANCE)
                .setFullMethodName(name)
                .setType(MethodDescriptor.MethodType.UNKNOWN)
                .build();
        return ServerMethodDefinition.create(method, handlerFor(method));
    }

    /**
     * The shared session has the permissions of the agent: calls with a credential of their own are forwarded instead.
     */
    private <Q, A> ServerMethodDefinition<Q, A> forAnonymousCallers(ServerMethodDefinition<Q, A> own) {
        ServerCallHandler<Q, A> forwarding = handlerFor(own.getMethodDescriptor());
        ServerCallHandler<Q, A> routing = (call, headers) -> headers.containsKey(CallerHeaders.AUTHORIZATION)
                ? forwarding.startCall(call, headers)
                : CallerTimeout.startCall(call, headers, own.getServerCallHandler());
        ServerCallHandler<Q, A> labelling = (call, headers) -> site.interceptCall(call, headers, routing);
        return own.withServerCallHandler((call, headers) -> processWatches.interceptCall(call, headers, labelling));
    }

    /** Returns a handler that forwards the calls of one method. */
    private <Q, A> ServerCallHandler<Q, A> handlerFor(MethodDescriptor<Q, A> method) {
        return (call, headers) -> {
            headers.discardAll(CallerHeaders.PEER);
            headers.discardAll(CallerHeaders.PEER_PROCESS);
            headers.discardAll(CallerHeaders.LONG_POLL_INSTANCE);
            ProxiedCall<Q, A> proxiedCall = new ProxiedCall<>(method, call, headers);
            upstream.connect(proxiedCall::onConnected, why -> ErrorStatuses.close(call, why));
            return proxiedCall;
        };
    }

    /**
     * Forwarded call: messages, headers, deadline and cancellation, with flow control in both directions. Reads the
     * messages of the caller once a node is connected. For callers without a credential, the agent adds its own.
     */
    private final class ProxiedCall<Q, A> extends ServerCall.Listener<Q> {

        private final MethodDescriptor<Q, A> method;
        private final ServerCall<Q, A> callerCall;
        private final Metadata headers;
        private final @Nullable Deadline deadline = Context.current().getDeadline();
        private @Nullable ClientCall<Q, A> nodeCall;
        private @Nullable Channel connectedNode;
        private boolean halfClosed;
        private boolean cancelled;
        private boolean callerReadPending;
        private boolean nodeReadPending;

        ProxiedCall(MethodDescriptor<Q, A> method, ServerCall<Q, A> callerCall, Metadata headers) {
            this.method = method;
            this.callerCall = callerCall;
            this.headers = headers;
        }

        synchronized void onConnected(Channel node) {
            if (cancelled) {
                return;
            }
            Channel channel = headers.containsKey(CallerHeaders.AUTHORIZATION) ? node : upstream.withToken(node);
            ClientCall<Q, A> call = channel.newCall(method, CallOptions.DEFAULT.withDeadline(deadline));
            nodeCall = call;
            connectedNode = node;
            call.start(new NodeCallListener(node), headers);
            call.request(1);
            if (halfClosed) {
                call.halfClose();
            }
            callerCall.request(1);
        }

        @Override
        public synchronized void onMessage(Q message) {
            ClientCall<Q, A> call = nodeCall;
            if (call == null) {
                return;
            }
            call.sendMessage(message);
            if (connectedNode != null && (message instanceof SessionRequest || message instanceof CheckInRequest)) {
                upstream.expectResponse(connectedNode);
            }
            if (call.isReady()) {
                callerCall.request(1);
            } else {
                callerReadPending = true;
            }
        }

        @Override
        public synchronized void onHalfClose() {
            halfClosed = true;
            if (nodeCall != null) {
                nodeCall.halfClose();
            }
        }

        @Override
        public synchronized void onCancel() {
            cancelled = true;
            if (nodeCall != null) {
                nodeCall.cancel("cancelled by the caller", null);
            }
        }

        @Override
        public synchronized void onReady() {
            if (nodeReadPending && nodeCall != null) {
                nodeReadPending = false;
                nodeCall.request(1);
            }
        }

        private synchronized void onNodeReady() {
            if (callerReadPending) {
                callerReadPending = false;
                callerCall.request(1);
            }
        }

        private synchronized void forward(A message) {
            callerCall.sendMessage(message);
            if (!callerCall.isReady()) {
                nodeReadPending = true;
            } else if (nodeCall != null) {
                nodeCall.request(1);
            }
        }

        private final class NodeCallListener extends ClientCall.Listener<A> {

            private final Channel node;

            NodeCallListener(Channel node) {
                this.node = node;
            }

            @Override
            public void onHeaders(Metadata headers) {
                callerCall.sendHeaders(headers);
            }

            @Override
            public void onMessage(A message) {
                if (message instanceof SessionResponse response && !response.hasNudge()) {
                    upstream.recordResponse(node, response);
                } else if (message instanceof CheckInResponse response) {
                    upstream.recordResponse(
                            node,
                            SessionResponse.newBuilder().setCheckIn(response).build());
                }
                forward(message);
            }

            @Override
            public void onClose(io.grpc.Status status, Metadata trailers) {
                // A call that the caller has given up says nothing about the node.
                if (status.getCode() != io.grpc.Status.Code.CANCELLED
                        && status.getCode() != io.grpc.Status.Code.DEADLINE_EXCEEDED) {
                    upstream.recordResponse(node, status.getCode() != io.grpc.Status.Code.UNAVAILABLE);
                }
                callerCall.close(status, trailers);
            }

            @Override
            public void onReady() {
                onNodeReady();
            }
        }
    }
}
