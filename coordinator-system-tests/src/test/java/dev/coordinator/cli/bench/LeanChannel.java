package dev.coordinator.cli.bench;

import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Channel of gRPC that is one TLS connection and nothing else. With gRPC's own channels, the attempts of a storm need more
 * than a core. This one sets up HTTP/2 only after the handshake, and never reconnects. Confined to its event loop.
 */
final class LeanChannel extends ManagedChannel {

    private final Channel socket;
    private final SslHandler tls;

    private LeanChannel(InetSocketAddress node, SslContext context, EventLoop loop) {
        tls = context.newHandler(ByteBufAllocator.DEFAULT); // Without a host name, it resumes no session.
        tls.setHandshakeTimeoutMillis(0); // The instance decides when to give up.
        socket = new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .handler(tls)
                .connect(node)
                .channel();
        socket.pipeline().addLast(new ClosingOnError());
        tls.handshakeFuture().addListener(handshake -> {
            if (handshake.isSuccess()) {
                startHttp2();
            }
        });
    }

    /** Opens channels to these nodes, each given as an IP address and a port. */
    static ChannelOpener opener(List<String> addresses, SslContext context) {
        List<InetSocketAddress> nodes = addresses.stream()
                .map(HostAndPort::fromString)
                .map(node -> new InetSocketAddress(InetAddresses.forString(node.getHost()), node.getPort()))
                .toList();
        return (instance, node, loop) -> new LeanChannel(nodes.get(node), context, loop);
    }

    private void startHttp2() {
        socket.pipeline()
                .addLast(
                        Http2FrameCodecBuilder.forClient()
                                .gracefulShutdownTimeoutMillis(0)
                                .build(),
                        new Http2MultiplexHandler(new ClosingOnError()),
                        new ClosingOnError());
    }

    @Override
    public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
        return new LeanCall<>(method, authority(), socket, tls.handshakeFuture());
    }

    @Override
    public String authority() {
        return "localhost";
    }

    @Override
    public ManagedChannel shutdown() {
        return shutdownNow();
    }

    @Override
    public ManagedChannel shutdownNow() {
        var _ = socket.close();
        return this;
    }

    @Override
    public boolean isShutdown() {
        return !socket.isOpen();
    }

    @Override
    public boolean isTerminated() {
        return isShutdown();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return socket.closeFuture().await(timeout, unit);
    }

    /** Handler that closes a broken connection. Its calls then fail. */
    private static final class ClosingOnError extends ChannelInboundHandlerAdapter {

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            var _ = context.close();
        }
    }
}
