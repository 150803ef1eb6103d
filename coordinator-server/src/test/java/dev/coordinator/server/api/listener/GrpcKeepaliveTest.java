package dev.coordinator.server.api.listener;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.common.net.EventLoops;
import dev.coordinator.testing.FullTier;
import dev.coordinator.testing.Timeouts;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.EpollChannelOption;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

@FullTier("needs epoll, which not every machine can load")
final class GrpcKeepaliveTest {

    @Test
    void theKernelGivesUpOnAHostThatAcknowledgesNothingForSeventySeconds() throws Exception {
        EventLoops loops = EventLoops.start("test");
        CompletableFuture<Channel> accepted = new CompletableFuture<>();
        InetAddress loopback = InetAddress.getLoopbackAddress();
        NettyServerBuilder builder = NettyServerBuilder.forAddress(new InetSocketAddress(loopback, 0))
                .bossEventLoopGroup(loops.group())
                .workerEventLoopGroup(loops.group())
                .channelFactory(reportingTo(accepted, loops));
        Server server = GrpcKeepalive.forTcp(builder, loops).build().start();
        try (Socket client = new Socket(loopback, server.getPort())) {
            ChannelConfig socket = accepted.get(Timeouts.PATIENCE.toSeconds(), TimeUnit.SECONDS)
                    .config();

            assertThat(client.isConnected()).isTrue();
            assertThat(socket.getOption(EpollChannelOption.TCP_USER_TIMEOUT)).isEqualTo(70_000);
        } finally {
            server.shutdownNow();
            loops.stop(Timeouts.PATIENCE.toMillis());
        }
    }

    /** Reports the first connection, once it has its options. */
    private static ChannelFactory<ServerChannel> reportingTo(CompletableFuture<Channel> accepted, EventLoops loops) {
        return () -> {
            ServerChannel listener = loops.tcpServerChannels().newChannel();
            listener.pipeline().addLast(new ChannelInboundHandlerAdapter() {
                @Override
                public void channelRead(ChannelHandlerContext context, Object connection) {
                    context.fireChannelRead(connection);
                    accepted.complete((Channel) connection);
                }
            });
            return listener;
        };
    }
}
