package dev.coordinator.shaded;

import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.LeaveResponse;
import dev.coordinator.v1.Role;
import dev.coordinator.v1.SessionRequest;
import dev.coordinator.v1.SessionResponse;
import io.grpc.Server;
import io.grpc.ServerCredentials;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.util.Optional;

/** Node that makes every instance primary. */
final class GrantingNode extends LeaseServiceGrpc.LeaseServiceImplBase implements AutoCloseable {

    private final Server server;
    private final String endpoint;

    private GrantingNode(NettyServerBuilder builder, Optional<Path> socket) throws IOException {
        server = builder.addService(this).build().start();
        endpoint = socket.map(path -> "unix:" + path).orElse("127.0.0.1:" + server.getPort());
    }

    static GrantingNode atPort(ServerCredentials credentials) throws IOException {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        return new GrantingNode(NettyServerBuilder.forAddress(address, credentials), Optional.empty());
    }

    static GrantingNode atSocket(Path socket) throws IOException {
        EventLoopGroup loop =
                new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("node", true), NioIoHandler.newFactory());
        return new GrantingNode(
                NettyServerBuilder.forAddress(UnixDomainSocketAddress.of(socket))
                        .bossEventLoopGroup(loop)
                        .workerEventLoopGroup(loop)
                        .withChildOption(ChannelOption.SO_KEEPALIVE, null)
                        .channelType(NioServerDomainSocketChannel.class),
                Optional.of(socket));
    }

    String endpoint() {
        return endpoint;
    }

    @Override
    public StreamObserver<SessionRequest> session(StreamObserver<SessionResponse> responses) {
        return new StreamObserver<>() {
            @Override
            public void onNext(SessionRequest request) {
                SessionResponse.Builder response = SessionResponse.newBuilder().setId(request.getId());
                if (request.hasLeave()) {
                    response.setLeave(LeaveResponse.getDefaultInstance());
                } else {
                    response.setCheckIn(CheckInResponse.newBuilder()
                            .setSeq(request.getCheckIn().getSeq())
                            .setRole(Role.ROLE_PRIMARY)
                            .setEpoch(7)
                            .setLeaseValidMs(100_000)
                            .setNextCheckInMs(30_000));
                }
                responses.onNext(response.build());
            }

            @Override
            public void onError(Throwable error) {}

            @Override
            public void onCompleted() {}
        };
    }

    @Override
    public void close() {
        server.shutdownNow();
    }
}
