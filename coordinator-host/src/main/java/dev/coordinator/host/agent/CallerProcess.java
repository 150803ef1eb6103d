package dev.coordinator.host.agent;

import dev.coordinator.common.net.PeerProcess;
import dev.coordinator.gateway.http.CallerHeaders;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.inprocess.InProcessSocketAddress;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.OptionalInt;

/** The way of a connection's {@link PeerProcess} to the calls on that connection. */
final class CallerProcess {

    private static final Attributes.Key<OptionalInt> PID = Attributes.Key.create("peer-process");

    private CallerProcess() {}

    /**
     * Returns the id of the process that has opened the connection of a call; empty for TCP. Only the agent's own HTTP
     * gateway may name it in a header.
     */
    static OptionalInt of(ServerCall<?, ?> call, Metadata headers) {
        if (call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InProcessSocketAddress) {
            String pid = headers.get(CallerHeaders.PEER_PROCESS);
            return pid == null ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(pid));
        }
        OptionalInt pid = call.getAttributes().get(PID);
        return pid == null ? OptionalInt.empty() : pid;
    }

    /**
     * Copies the peer of a new gRPC connection into the attributes of its calls. gRPC hides the connection from calls,
     * but collects their attributes in an event that passes the connection's pipeline.
     */
    static void passToCalls(Channel connection) {
        connection.pipeline().addFirst(new ChannelInboundHandlerAdapter() {
            @Override
            public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
                if (!(event instanceof ProtocolNegotiationEvent negotiation)) {
                    ctx.fireUserEventTriggered(event);
                    return;
                }
                Attributes attributes = InternalProtocolNegotiationEvent.getAttributes(negotiation).toBuilder()
                        .set(PID, PeerProcess.of(connection))
                        .build();
                ctx.fireUserEventTriggered(InternalProtocolNegotiationEvent.withAttributes(negotiation, attributes));
                ctx.pipeline().remove(this);
            }
        });
    }
}
