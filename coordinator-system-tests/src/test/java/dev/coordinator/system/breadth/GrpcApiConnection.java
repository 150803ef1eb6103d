package dev.coordinator.system.breadth;

import dev.coordinator.client.Endpoint;
import dev.coordinator.client.TcpEndpoint;
import dev.coordinator.client.internal.GrpcChannels;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.WatchRequest;
import dev.coordinator.v1.WatchResponse;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.util.Iterator;
import java.util.Optional;

/** Connection for gRPC, over TCP or a Unix socket. */
final class GrpcApiConnection implements ApiConnection {

    /** Enough threads that a response doesn't wait in this process for the messages of hundreds of watches. */
    private static final EventLoopGroup LOOPS =
            new MultiThreadIoEventLoopGroup(32, new DefaultThreadFactory("grpc", true), NioIoHandler.newFactory());

    private final ManagedChannel channel;

    GrpcApiConnection(String address) {
        Endpoint endpoint = Endpoint.parse(address);
        NettyChannelBuilder builder =
                GrpcChannels.builder(endpoint, InsecureChannelCredentials::create, Optional.empty());
        if (endpoint instanceof TcpEndpoint) {
            builder.channelType(NioSocketChannel.class);
        }
        channel = builder.eventLoopGroup(LOOPS).build();
    }

    @Override
    public CheckInResponse checkIn(CheckInRequest request) {
        return LeaseServiceGrpc.newBlockingStub(channel).checkIn(request);
    }

    @Override
    public WatchMessages watch(String prefix) {
        Iterator<WatchResponse> messages = PoolServiceGrpc.newBlockingStub(channel)
                .watch(WatchRequest.newBuilder().setPrefix(prefix).build());
        return () -> {
            try {
                return messages.next().getMessageCase();
            } catch (StatusRuntimeException ended) {
                throw new IOException(ended);
            }
        };
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
