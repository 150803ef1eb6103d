package dev.coordinator.command.connection;

import dev.coordinator.client.Endpoint;
import dev.coordinator.client.TcpEndpoint;
import dev.coordinator.client.internal.GrpcChannels;
import dev.coordinator.client.token.ClientToken;
import dev.coordinator.time.Time;
import io.grpc.CallOptions;
import io.grpc.ChannelCredentials;
import io.grpc.ConnectivityState;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.time.Duration;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** Connection to one endpoint: a gRPC channel, and the results of its calls. Not thread-safe. */
record NodeConnection(Time time, Endpoint endpoint, ManagedChannel channel) {

    private static final int MAX_MESSAGE_BYTES = 64 << 20;

    /**
     * Opens a channel. It connects on first use, or when its state is requested with {@code requestConnection}.
     * Callbacks run on the threads of {@code group}.
     *
     * @param credentials for TCP; Unix domain sockets are always plaintext
     * @param token sent with each call; empty: none
     */
    static ManagedChannel openChannel(
            Endpoint endpoint,
            Supplier<ChannelCredentials> credentials,
            Optional<ClientToken> token,
            EventLoopGroup group) {
        return channelBuilder(endpoint, credentials, token, group).build();
    }

    /** Returns the builder of {@link #openChannel}. */
    static NettyChannelBuilder channelBuilder(
            Endpoint endpoint,
            Supplier<ChannelCredentials> credentials,
            Optional<ClientToken> token,
            EventLoopGroup group) {
        NettyChannelBuilder builder = GrpcChannels.builder(endpoint, credentials, token.map(ClientToken::interceptor));
        if (endpoint instanceof TcpEndpoint) {
            builder.channelType(NioSocketChannel.class);
        }
        // It resolves host names. The library's own thread pool would load 50 classes for the names of its threads.
        Executor resolver =
                task -> Thread.ofPlatform().name("coordctl-names").daemon().start(task);
        return builder.eventLoopGroup(group).offloadExecutor(resolver).maxInboundMessageSize(MAX_MESSAGE_BYTES);
    }

    /** Sends a request. Reconnects at once, even right after a failed attempt: the caller wants a current result. */
    <Q, A> PendingCall<A> call(MethodDescriptor<Q, A> method, Q request, Duration timeout) {
        channel.resetConnectBackoff();
        return new PendingCall<>(time, endpoint, channel, method, request, timeout);
    }

    /**
     * Opens a stream without a deadline. Waits for the connection first: if a port is open but silent, a stream would
     * wait forever. After a failed connection it tries again at once; gRPC alone would pause for up to two minutes.
     *
     * @throws StatusRuntimeException at once when the node isn't reached in time; later from the iterator
     */
    <Q, A> Iterator<A> openStream(MethodDescriptor<Q, A> method, Q request, Duration timeout) {
        awaitConnection(timeout);
        return ClientCalls.blockingServerStreamingCall(channel, method, CallOptions.DEFAULT, request);
    }

    /** Waits for the connection. Also returns when it has failed: the next call then reports the reason. */
    private void awaitConnection(Duration timeout) {
        Context context = Context.current();
        Semaphore stateChanged = new Semaphore(0);
        Context.CancellationListener cancelled = _ -> stateChanged.release();
        AtomicBoolean timedOut = new AtomicBoolean();
        Future<?> timer = time.schedule(timeout, () -> {
            timedOut.set(true);
            stateChanged.release();
        });
        context.addListener(cancelled, Runnable::run);
        try {
            if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
                // The network thread may execute this later. Until then, a call would get the old failure.
                channel.notifyWhenStateChanged(ConnectivityState.TRANSIENT_FAILURE, stateChanged::release);
                channel.enterIdle();
                awaitChange(stateChanged, timedOut);
            }
            ConnectivityState state = channel.getState(true);
            while (state == ConnectivityState.IDLE || state == ConnectivityState.CONNECTING) {
                channel.notifyWhenStateChanged(state, stateChanged::release);
                awaitChange(stateChanged, timedOut);
                state = channel.getState(true);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw Status.CANCELLED.withCause(interrupted).asRuntimeException();
        } finally {
            timer.cancel(false);
            context.removeListener(cancelled);
        }
    }

    private static void awaitChange(Semaphore stateChanged, AtomicBoolean timedOut) throws InterruptedException {
        stateChanged.acquire();
        if (timedOut.get()) {
            throw Status.DEADLINE_EXCEEDED.asRuntimeException();
        }
        if (Context.current().isCancelled()) {
            throw Status.CANCELLED.asRuntimeException();
        }
    }
}
