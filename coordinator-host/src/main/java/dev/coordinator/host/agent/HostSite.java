package dev.coordinator.host.agent;

import dev.coordinator.client.internal.OwnSite;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.SessionRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.Optional;

/**
 * The site of the agent's host. Instances that know only the agent's socket have no connection file, so the agent adds
 * the label {@code site} to each check-in that lacks it.
 *
 * <p>It intercepts the calls that the agent serves, and those that it makes for programs written for Cycle.
 */
record HostSite(Optional<String> name) implements ServerInterceptor, ClientInterceptor {

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            @Override
            public void onMessage(Q message) {
                super.onMessage(labelled(message));
            }
        };
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void sendMessage(Q message) {
                super.sendMessage(labelled(message));
            }
        };
    }

    @SuppressWarnings("unchecked") // Each message is replaced by one of its own class.
    private <Q> Q labelled(Q message) {
        if (message instanceof CheckInRequest checkIn) {
            return (Q) OwnSite.labelled(checkIn, name);
        }
        if (message instanceof SessionRequest request && request.hasCheckIn() && name.isPresent()) {
            return (Q) request.toBuilder()
                    .setCheckIn(OwnSite.labelled(request.getCheckIn(), name))
                    .build();
        }
        return message;
    }
}
