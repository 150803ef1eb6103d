package dev.coordinator.server.dns;

import dev.coordinator.common.net.EventLoops;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioDatagramChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.StandardSocketOptions;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * UDP listener whose responses come from the address that was asked. Clients discard others (RFC 2181, section 4.1).
 *
 * <p>For a socket that listens on all addresses, the kernel chooses the source by the route. So each local address gets
 * a socket of its own. The native transport reports the IPv4 address to which a query was sent. Other addresses are
 * found in the list of network interfaces.
 */
@ChannelHandler.Sharable
final class DatagramListener extends SimpleChannelInboundHandler<DatagramPacket> {

    private static final int MAX_SOCKETS = 256;
    private static final long SCAN_SECONDS = 5;

    private final EventLoops loops;
    private final InetSocketAddress listen;
    private final BiConsumer<DatagramPacket, Consumer<ByteBuf>> server;
    private final Runnable onError;

    /** The least recently used first. Only the event loop uses it. */
    private final SequencedMap<InetAddress, ChannelFuture> sockets = new LinkedHashMap<>(16, 0.75f, true);

    /**
     * @param loops with one thread
     * @param server receives each query, and what sends its response
     */
    DatagramListener(
            EventLoops loops,
            InetSocketAddress listen,
            BiConsumer<DatagramPacket, Consumer<ByteBuf>> server,
            Runnable onError) {
        this.loops = loops;
        this.listen = listen;
        this.server = server;
        this.onError = onError;
    }

    ChannelFuture bind() {
        if (listen.isUnresolved() || !listen.getAddress().isAnyLocalAddress()) {
            return bootstrap().bind(listen);
        }
        Bootstrap all = sharingThePort();
        if (loops.isNative()) {
            all.option(EpollChannelOption.IP_RECVORIGDSTADDR, true);
        }
        ChannelFuture bound = all.bind(listen);
        var _ = loops.group().scheduleWithFixedDelay(this::scanInterfaces, 0, SCAN_SECONDS, TimeUnit.SECONDS);
        return bound;
    }

    private Bootstrap bootstrap() {
        ChannelFactory<Channel> socket = loops.isNative() ? EpollDatagramChannel::new : NioDatagramChannel::new;
        return new Bootstrap().group(loops.group()).channelFactory(socket).handler(this);
    }

    /** With SO_REUSEADDR instead, a process of another user could take the queries. */
    private Bootstrap sharingThePort() {
        ChannelOption<Boolean> option = loops.isNative()
                ? EpollChannelOption.SO_REUSEPORT
                : NioChannelOption.of(StandardSocketOptions.SO_REUSEPORT);
        return bootstrap().option(option, true);
    }

    private void scanInterfaces() {
        try {
            NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    // A host of containers has hundreds of link-local addresses, and one for each route is the right
                    // one.
                    .filter(address -> !address.isLinkLocalAddress())
                    .limit(MAX_SOCKETS / 2)
                    .forEach(address -> {
                        var _ = socketOf(address);
                    });
        } catch (SocketException _) {
            // The machine has no interface yet. The next scan looks again.
        }
    }

    private ChannelFuture socketOf(InetAddress address) {
        ChannelFuture socket = sockets.get(address);
        if (socket == null || (socket.isDone() && !socket.isSuccess())) {
            socket = sharingThePort().bind(address, listen.getPort());
            sockets.put(address, socket);
        }
        if (sockets.size() > MAX_SOCKETS) {
            var _ = sockets.pollFirstEntry().getValue().channel().close();
        }
        return socket;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, DatagramPacket query) {
        InetSocketAddress client = query.sender();
        InetAddress asked = query.recipient().getAddress();
        boolean needsSocket = !asked.isAnyLocalAddress()
                && ctx.channel().localAddress() instanceof InetSocketAddress local
                && local.getAddress().isAnyLocalAddress();
        ChannelFuture source = needsSocket ? socketOf(asked) : ctx.newSucceededFuture();
        server.accept(query, response -> {
            var _ = source.addListener(
                    bound -> send(bound.isSuccess() ? source.channel() : ctx.channel(), response, client));
        });
    }

    /** A response that doesn't fit into the send buffer is lost, like any datagram. */
    private static void send(Channel channel, ByteBuf response, InetSocketAddress client) {
        if (channel.isWritable()) {
            var _ = channel.writeAndFlush(new DatagramPacket(response, client));
        }
    }

    /** The socket stays open for the other clients. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        onError.run();
    }
}
