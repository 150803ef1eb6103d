package dev.coordinator.server.raft.transport;

import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.coordinator.server.raft.transport.PeerRpcMessage.PeerRpcRequest;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;
import io.netty.util.concurrent.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Connection to a peer, with the requests that are in flight.
 *
 * <p>Requests are sent in the order in which they were submitted, from whichever thread; JRaft relies on that. Each
 * ends exactly once: with a response, a timeout, or the end of the connection. Only the event loop of the connection
 * accesses the requests in flight.
 */
final class PeerConnection extends SimpleChannelInboundHandler<ByteBuf> {

    private final Channel channel;
    private final AtomicInteger lastNumber = new AtomicInteger();
    private final Queue<OutstandingRequest> sendQueue = new ConcurrentLinkedQueue<>();
    private final IntObjectMap<OutstandingRequest> inFlight = new IntObjectHashMap<>();
    private boolean keepaliveSent;

    PeerConnection(Channel channel) {
        this.channel = channel;
    }

    boolean isOpen() {
        return channel.isActive();
    }

    void close() {
        var _ = channel.close();
    }

    /**
     * Sends a request. It is encoded before this returns. The callback runs on the event loop of the connection for
     * responses to AppendEntries, otherwise on its own executor.
     *
     * @throws RemotingException if nothing was sent; then the callback is not called
     */
    void sendRequest(Object request, InvokeCallback callback, long timeoutMillis) throws RemotingException {
        PeerRpc rpc = PeerRpc.ofRequest(request.getClass().getName());
        int number = lastNumber.updateAndGet(last -> last == Integer.MAX_VALUE ? 1 : last + 1);
        ByteBuf frame = encode(rpc, number, request);
        send(new OutstandingRequest(number, frame, rpc, callback, timeoutMillis));
    }

    /** Sends a one-way message. It may be lost, and is rejected if the peer reads too slowly. */
    void sendOneWay(PeerRpcRequest message) throws RemotingException {
        if (!channel.isWritable()) {
            throw new RemotingException(channel.remoteAddress() + " reads too slowly");
        }
        ByteBuf frame = encode(PeerRpc.MESSAGE, PeerFrameCodec.ONE_WAY, message);
        send(new OutstandingRequest(PeerFrameCodec.ONE_WAY, frame, PeerRpc.MESSAGE, (response, _) -> {}, 0));
    }

    /** JRaft would give up a peer permanently if any other exception were thrown. */
    private ByteBuf encode(PeerRpc rpc, int number, Object request) throws RemotingException {
        try {
            return PeerFrameCodec.encode(channel.alloc(), rpc.number(), number, request);
        } catch (IllegalArgumentException | OutOfMemoryError tooMuch) {
            throw new RemotingException("can't encode the request: " + tooMuch.getMessage(), tooMuch);
        }
    }

    private void send(OutstandingRequest outstandingRequest) throws RemotingException {
        sendQueue.add(outstandingRequest);
        if (channel.eventLoop().inEventLoop()) {
            flushQueue();
            return;
        }
        try {
            channel.eventLoop().execute(this::flushQueue);
        } catch (RejectedExecutionException closed) {
            if (sendQueue.remove(outstandingRequest)) {
                outstandingRequest.frame.release();
                throw new RemotingException("the connection to " + channel.remoteAddress() + " is closed", closed);
            }
        }
    }

    private void flushQueue() {
        for (OutstandingRequest next = sendQueue.poll(); next != null; next = sendQueue.poll()) {
            if (channel.isActive()) {
                awaitResponse(next);
                var _ = channel.write(next.frame);
            } else {
                next.frame.release();
                next.fail(closedException());
            }
        }
        channel.flush();
    }

    private void awaitResponse(OutstandingRequest outstandingRequest) {
        if (outstandingRequest.number != PeerFrameCodec.ONE_WAY) {
            inFlight.put(outstandingRequest.number, outstandingRequest);
            outstandingRequest.timer = channel.eventLoop()
                    .schedule(
                            () -> timeOut(outstandingRequest), outstandingRequest.timeoutMillis, TimeUnit.MILLISECONDS);
        }
    }

    private void timeOut(OutstandingRequest outstandingRequest) {
        inFlight.remove(outstandingRequest.number);
        outstandingRequest.fail(new InvokeTimeoutException(
                channel.remoteAddress() + " did not respond within " + outstandingRequest.timeoutMillis + " ms"));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) {
        keepaliveSent = false;
        byte kind = frame.readByte();
        OutstandingRequest outstandingRequest = inFlight.remove(frame.readInt());
        if (outstandingRequest != null) {
            outstandingRequest.complete(kind, frame);
        }
    }

    /**
     * Sends a keepalive to a silent peer, and closes the connection if there is no response. A peer whose machine died
     * closes nothing, and this node would continue to wait for it at an address that it may have left.
     */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
        if (!(event instanceof IdleStateEvent)) {
            super.userEventTriggered(context, event);
        } else if (keepaliveSent) {
            close();
        } else {
            keepaliveSent = true;
            var _ = context.writeAndFlush(
                    PeerFrameCodec.encodeEmpty(context.alloc(), PeerFrameCodec.KEEPALIVE, PeerFrameCodec.ONE_WAY));
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        List<OutstandingRequest> unanswered = new ArrayList<>(inFlight.values());
        inFlight.clear();
        unanswered.forEach(outstandingRequest -> outstandingRequest.fail(closedException()));
        flushQueue();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        close();
    }

    private RemotingException closedException() {
        return new RemotingException("the connection to " + channel.remoteAddress() + " was closed");
    }

    private static final class OutstandingRequest {

        private final int number;
        private final ByteBuf frame;
        private final PeerRpc rpc;
        private final InvokeCallback callback;
        private final long timeoutMillis;
        private @Nullable Future<?> timer;

        OutstandingRequest(int number, ByteBuf frame, PeerRpc rpc, InvokeCallback callback, long timeoutMillis) {
            this.number = number;
            this.frame = frame;
            this.rpc = rpc;
            this.callback = callback;
            this.timeoutMillis = timeoutMillis;
        }

        void complete(byte kind, ByteBuf body) {
            stopTimer();
            Object response;
            try {
                response = kind == PeerFrameCodec.RESPONSE
                        ? rpc.parseResponse(body.nioBuffer())
                        : ErrorResponse.parseFrom(body.nioBuffer());
            } catch (InvalidProtocolBufferException unreadable) {
                fail(unreadable);
                return;
            }
            if (rpc == PeerRpc.APPEND_ENTRIES) {
                callback.complete(response, null);
            } else {
                runCallback(response, null);
            }
        }

        /** Runs the callback on its own executor, because the caller may hold a lock that the callback needs. */
        void fail(Exception failure) {
            stopTimer();
            runCallback(null, failure);
        }

        private void runCallback(@Nullable Object response, @Nullable Exception failure) {
            Executor executor = callback.executor();
            if (executor == null) {
                callback.complete(response, failure);
            } else {
                executor.execute(() -> callback.complete(response, failure));
            }
        }

        private void stopTimer() {
            if (timer != null) {
                timer.cancel(false);
            }
        }
    }
}
