package dev.coordinator.common.net;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Event loops: the threads that serve network connections.
 *
 * @param isNative whether they use epoll, which is faster than the JDK's own selectors
 * @param onUnixConnection receives each connection to a Unix domain socket, before anything is read from it
 */
public record EventLoops(EventLoopGroup group, boolean isNative, Consumer<Channel> onUnixConnection) {

    /** How long a client's host may acknowledge nothing, before the kernel closes its connection. Linux's default is 15 minutes. */
    public static final int UNACKNOWLEDGED_MILLIS = 70_000;

    public EventLoops(EventLoopGroup group, boolean isNative) {
        this(group, isNative, connection -> {});
    }

    /** Starts one event loop for each processor, at least two. */
    public static EventLoops start(String name) {
        return start(name, Math.max(2, Runtime.getRuntime().availableProcessors()));
    }

    /** Starts event loops. A thread starts with its first connection; connections are assigned in turn. */
    public static EventLoops start(String name, int threads) {
        ThreadFactory named = new DefaultThreadFactory(name, true);
        return Epoll.isAvailable()
                ? new EventLoops(new MultiThreadIoEventLoopGroup(threads, named, EpollIoHandler.newFactory()), true)
                : new EventLoops(new MultiThreadIoEventLoopGroup(threads, named, NioIoHandler.newFactory()), false);
    }

    /** Returns the same threads, with another listener for connections to Unix domain sockets. */
    public EventLoops withUnixConnectionListener(Consumer<Channel> listener) {
        return new EventLoops(group, isNative, onUnixConnection.andThen(listener));
    }

    /** Returns a factory of client channels for TCP. */
    public ChannelFactory<Channel> tcpClientChannels() {
        return isNative ? EpollSocketChannel::new : NioSocketChannel::new;
    }

    /** Returns a factory of server channels for TCP, without a limit of connections. */
    public ChannelFactory<ServerChannel> tcpServerChannels() {
        return isNative ? EpollServerSocketChannel::new : NioServerSocketChannel::new;
    }

    /** Returns a factory of server channels for TCP that limits connections. */
    public ChannelFactory<ServerChannel> tcpServerChannels(ConnectionAcceptLimiter connectionAcceptLimiter) {
        return limited(connectionAcceptLimiter, tcpServerChannels());
    }

    /** Applies {@link #UNACKNOWLEDGED_MILLIS} to the connections of a TCP server. Only epoll has that option. */
    public ServerBootstrap closeVanishedClients(ServerBootstrap server) {
        return isNative ? server.childOption(EpollChannelOption.TCP_USER_TIMEOUT, UNACKNOWLEDGED_MILLIS) : server;
    }

    /** Returns a factory of server channels for Unix domain sockets that limits connections. */
    public ChannelFactory<ServerChannel> unixServerChannels(ConnectionAcceptLimiter connectionAcceptLimiter) {
        ChannelFactory<ServerChannel> listener = limited(
                connectionAcceptLimiter,
                isNative ? EpollServerDomainSocketChannel::new : NioServerDomainSocketChannel::new);
        return () -> {
            ServerChannel channel = listener.newChannel();
            channel.pipeline().addLast(new ChannelInboundHandlerAdapter() {
                @Override
                public void channelRead(ChannelHandlerContext ctx, Object accepted) {
                    onUnixConnection.accept((Channel) accepted);
                    ctx.fireChannelRead(accepted);
                }
            });
            return channel;
        };
    }

    private static ChannelFactory<ServerChannel> limited(
            ConnectionAcceptLimiter connectionAcceptLimiter, ChannelFactory<ServerChannel> listener) {
        return () -> {
            ServerChannel channel = listener.newChannel();
            channel.pipeline().addLast(new FairReadHandler(), connectionAcceptLimiter);
            return channel;
        };
    }

    /** Returns the address to which a server channel for Unix domain sockets is bound. */
    public SocketAddress bindAddress(UnixSocketFile file) {
        return isNative
                ? new DomainSocketAddress(file.bindPath().toString())
                : UnixDomainSocketAddress.of(file.bindPath());
    }

    /** Ends the threads, and waits for that up to {@code maxMillis}. */
    public void stop(long maxMillis) {
        group.shutdownGracefully(0, maxMillis, TimeUnit.MILLISECONDS).awaitUninterruptibly(maxMillis);
    }
}
