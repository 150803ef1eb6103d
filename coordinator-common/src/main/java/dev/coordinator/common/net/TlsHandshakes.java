package dev.coordinator.common.net;

import dev.coordinator.time.Time;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Promise;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;

/**
 * Thread that accepts the TLS connections of all listeners and completes their handshakes. A server receives a
 * connection only afterwards, on one of its own threads. So thousands of clients that connect at once don't delay those
 * that are connected. In return, one CPU limits the handshakes per second.
 */
public final class TlsHandshakes {

    /**
     * Connections between the begin of their handshake and their arrival at the server. Enough for 1,000 per second with
     * round trips of 60 ms. If clients are slow, fewer begin.
     */
    private static final int MAX_IN_PROGRESS = 128;

    /**
     * No handshake begins while this many connections have completed theirs, and wait for a thread of the server. A slow
     * server would otherwise get only connections whose clients give up before its response.
     */
    private static final int MAX_AWAITING_SERVER = 8;

    /** After this time a handshake no longer counts, so that clients that never finish can't block the others. */
    private static final long COUNTED_MILLIS = 3_000;

    /** With more handshakes waiting or in progress than this, many clients connect at once. */
    private static final int CROWD = 16;

    /**
     * Accepting must keep up with the clients. Otherwise they wait in the kernel's queue, which is always in order of
     * arrival, and even the newest connection that this thread knows is old. With epoll, Netty accepts only one by default.
     */
    private static final int ACCEPTS_PER_TURN = 64;

    private static final long SWEEP_SECONDS = 5;

    private final EventLoops thread = EventLoops.start("handshake", 1);
    private final EventLoop loop = thread.group().next();
    private final HandshakeQueue<NewTlsConnection> waiting;
    private final FairQuota inProgress = new FairQuota(MAX_IN_PROGRESS);
    private final Set<NewTlsConnection> awaitingServer = new HashSet<>();
    private boolean isScheduled;

    public TlsHandshakes(Time time) {
        waiting = new HandshakeQueue<>(NewTlsConnection::isGone, time);
        var _ = loop.scheduleWithFixedDelay(waiting::removeGone, SWEEP_SECONDS, SWEEP_SECONDS, TimeUnit.SECONDS);
    }

    /** The thread on which a server channel with an {@link #acceptor} must run. */
    public EventLoopGroup group() {
        return thread.group();
    }

    /**
     * Returns the handler for a server channel that holds each connection back until its handshake is complete.
     *
     * @param isWelcome decides then whether the server gets the connection
     */
    public ChannelHandler acceptor(SslContext tls, BiPredicate<Channel, SslHandler> isWelcome) {
        return new ChannelInboundHandlerAdapter() {
            @Override
            public void handlerAdded(ChannelHandlerContext listener) {
                listener.channel()
                        .config()
                        .setRecvByteBufAllocator(new ServerChannelRecvByteBufAllocator()
                                .respectMaybeMoreData(false)
                                .maxMessagesPerRead(ACCEPTS_PER_TURN));
            }

            @Override
            public void channelRead(ChannelHandlerContext listener, Object accepted) {
                Channel channel = (Channel) accepted;
                channel.pipeline()
                        .addFirst(new NewTlsConnection(listener, channel, tls, isWelcome, TlsHandshakes.this));
                var _ = loop.register(channel);
            }
        };
    }

    /** Whether many clients connect at the moment. To be called on the {@linkplain #group thread}. */
    public boolean isCrowded() {
        return waiting.size() + inProgress.inUse() > CROWD;
    }

    /** The client's first message has arrived. */
    void enqueue(NewTlsConnection connection) {
        waiting.add(connection.address(), connection);
        scheduleNext();
    }

    /** One handshake begins in each turn of the loop. In between it finishes others, and notices who has gone. */
    private void scheduleNext() {
        if (!isScheduled && hasRoom() && !waiting.isEmpty() && !loop.isShuttingDown()) {
            isScheduled = true;
            var _ = loop.schedule(this::beginNext, 0, TimeUnit.NANOSECONDS);
        }
    }

    private boolean hasRoom() {
        return inProgress.inUse() < MAX_IN_PROGRESS && awaitingServer.size() < MAX_AWAITING_SERVER;
    }

    private void beginNext() {
        isScheduled = false;
        if (hasRoom()) {
            waiting.poll(inProgress::tryAcquire).ifPresent(this::begin);
        }
    }

    private void begin(NewTlsConnection connection) {
        Promise<Boolean> ended = loop.newPromise();
        Future<?> overdue = loop.schedule(() -> ended.trySuccess(true), COUNTED_MILLIS, TimeUnit.MILLISECONDS);
        var _ = ended.addListener(_ -> {
            overdue.cancel(false);
            inProgress.release(connection.address());
            awaitingServer.remove(connection);
            scheduleNext();
        });
        scheduleNext();
        connection.begin(
                () -> {
                    if (!ended.isDone()) {
                        awaitingServer.add(connection);
                    }
                },
                () -> ended.trySuccess(true));
    }

    /** Closes the connections that no server has received yet. */
    public void stop(long maxMillis) {
        thread.stop(maxMillis);
    }
}
