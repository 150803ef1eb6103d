package dev.coordinator.common.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;

/**
 * Connection from its accept until a server has it. It waits for its turn in {@link TlsHandshakes}, completes the
 * handshake on that thread, and moves to a thread of the server. The server sees it become active only then.
 */
final class NewTlsConnection extends ChannelDuplexHandler {

    private static final long HANDSHAKE_SECONDS = 10;
    private static final int RECORD_HEADER_BYTES = 5;
    private static final int HANDSHAKE_RECORD = 22;

    /** Two records of the largest size. */
    private static final int MAX_EARLY_BYTES = 33 * 1024;

    private enum Phase {
        SILENT,
        WAITING,
        HANDSHAKING,
        MOVING,
        SERVED
    }

    private final ChannelHandlerContext listener;
    private final Channel channel;
    private final String address;
    private final SslContext context;
    private final BiPredicate<Channel, SslHandler> isWelcome;
    private final TlsHandshakes handshakes;
    private final Future<?> deadline;

    /** What has arrived too early: first for TLS, later for the server. On the heap, so it needs no release. */
    private ByteBuf early = Unpooled.buffer(0);

    private Phase phase = Phase.SILENT;
    private Runnable onHandshake = () -> {};
    private Runnable onEnd = () -> {};

    NewTlsConnection(
            ChannelHandlerContext listener,
            Channel channel,
            SslContext context,
            BiPredicate<Channel, SslHandler> isWelcome,
            TlsHandshakes handshakes) {
        this.listener = listener;
        this.channel = channel;
        this.address = RemoteAddress.quotaKey(RemoteAddress.of(channel.remoteAddress()));
        this.context = context;
        this.isWelcome = isWelcome;
        this.handshakes = handshakes;
        this.deadline = listener.executor().schedule(() -> close(channel), HANDSHAKE_SECONDS, TimeUnit.SECONDS);
    }

    /** The address of the client, as limits count it. */
    String address() {
        return address;
    }

    boolean isGone() {
        return !channel.isActive();
    }

    /** Reading continues while the connection waits, because only so its end is noticed. */
    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (phase != Phase.SILENT && phase != Phase.WAITING) {
            ctx.fireChannelRead(message);
            return;
        }
        keep((ByteBuf) message);
        if (early.readableBytes() > MAX_EARLY_BYTES) {
            close(channel);
        } else if (phase == Phase.SILENT && hasFirstRecord()) {
            phase = Phase.WAITING;
            handshakes.enqueue(this);
        }
    }

    private void keep(ByteBuf bytes) {
        early.writeBytes(bytes);
        bytes.release();
    }

    /** Also true for bytes that aren't TLS. The handshake rejects them with a reason. */
    private boolean hasFirstRecord() {
        return early.readableBytes() >= RECORD_HEADER_BYTES
                && (early.getByte(0) != HANDSHAKE_RECORD
                        || early.readableBytes() >= RECORD_HEADER_BYTES + early.getUnsignedShort(3));
    }

    /**
     * @param onHandshake runs on this thread when the handshake is complete, and the connection starts to move
     * @param onEnd runs, on any thread, when the server has the connection or it is closed
     */
    void begin(Runnable onHandshake, Runnable onEnd) {
        this.onHandshake = onHandshake;
        this.onEnd = onEnd;
        // Not in channelInactive: a connection that closes while it moves has lost its handlers by then.
        var _ = channel.closeFuture().addListener(closed -> onEnd.run());
        phase = Phase.HANDSHAKING;
        SslHandler tls = context.newHandler(channel.alloc());
        tls.setHandshakeTimeoutMillis(0);
        channel.pipeline().addLast(tls, new EmptyFlushFilter(), new BehindTls(tls));
        channel.pipeline().fireChannelRead(takeEarly()).fireChannelReadComplete();
    }

    private ByteBuf takeEarly() {
        ByteBuf taken = early;
        early = Unpooled.buffer(0);
        return taken;
    }

    /** A read that the old thread still has to do would overlap with those of the new one. */
    @Override
    public void read(ChannelHandlerContext ctx) {
        if (phase != Phase.MOVING) {
            ctx.read();
        }
    }

    private void move() {
        phase = Phase.MOVING;
        onHandshake.run();
        deadline.cancel(false);
        channel.config().setAutoRead(false);
        // The extra turn lets the tasks end that the old thread has queued for this connection.
        var _ = channel.deregister().addListener(left -> listener.executor().execute(this::passToServer));
    }

    private void passToServer() {
        if (channel.isActive() && listener.channel().isActive()) {
            listener.fireChannelRead(channel);
        } else {
            close(channel);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        deadline.cancel(false);
        early = Unpooled.buffer(0);
        ctx.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        close(channel);
    }

    private static void close(Channel channel) {
        var _ = channel.close();
    }

    /** Last handler until the server adds its own. */
    private final class BehindTls extends ChannelInboundHandlerAdapter {

        private final SslHandler tls;

        BehindTls(SslHandler tls) {
            this.tls = tls;
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (event instanceof SslHandshakeCompletionEvent handshake && handshake.isSuccess()) {
                if (isWelcome.test(channel, tls)) {
                    move();
                } else {
                    close(channel);
                }
            } else {
                ctx.fireUserEventTriggered(event);
            }
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            keep((ByteBuf) message);
        }

        /** On the server's thread. The server adds its handlers in this event, and repeats it for them. */
        @Override
        public void channelRegistered(ChannelHandlerContext ctx) {
            boolean hasArrived = phase == Phase.MOVING;
            phase = Phase.SERVED;
            ctx.fireChannelRegistered();
            if (hasArrived && channel.isActive()) {
                channel.pipeline().remove(NewTlsConnection.this);
                channel.config().setAutoRead(true);
                ctx.fireChannelActive();
                if (early.isReadable()) {
                    ctx.fireChannelRead(takeEarly()).fireChannelReadComplete();
                }
                channel.pipeline().remove(this);
                onEnd.run();
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            close(channel);
        }
    }
}
