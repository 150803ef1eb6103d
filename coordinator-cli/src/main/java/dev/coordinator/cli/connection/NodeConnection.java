package dev.coordinator.cli.connection;

import com.google.common.util.concurrent.ListenableFuture;
import dev.coordinator.client.Endpoint;
import dev.coordinator.client.TcpEndpoint;
import dev.coordinator.client.internal.GrpcChannels;
import dev.coordinator.client.token.ClientToken;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ChannelCredentials;
import io.grpc.ClientStreamTracer;
import io.grpc.ConnectivityState;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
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
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Connection to one endpoint: a gRPC channel, and the results of its calls. Not thread-safe. */
record NodeConnection(Endpoint endpoint, ManagedChannel channel) {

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
        return builder.eventLoopGroup(group)
                .offloadExecutor(NodeConnection::runOnNewThread)
                .maxInboundMessageSize(MAX_MESSAGE_BYTES);
    }

    /** Resolves a host name. The library's own thread pool would load 50 classes for the names of its threads. */
    private static void runOnNewThread(Runnable task) {
        Thread thread = new Thread(task, "coordctl-names");
        thread.setDaemon(true);
        thread.start();
    }

    /** Sends a request. Reconnects at once, even right after a failed attempt: the caller wants a current result. */
    <Q, A> PendingCall<A> call(MethodDescriptor<Q, A> method, Q request, Duration timeout) {
        channel.resetConnectBackoff();
        SentTracker sentTracker = new SentTracker();
        CallOptions options = CallOptions.DEFAULT
                .withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS)
                .withStreamTracerFactory(sentTracker);
        return new PendingCall<>(
                endpoint, ClientCalls.futureUnaryCall(channel.newCall(method, options), request), sentTracker);
    }

    /** Request whose result is pending. */
    record PendingCall<A>(Endpoint endpoint, ListenableFuture<A> response, SentTracker sentTracker) {

        /** Waits for the result, up to the time limit of the request. */
        CallResult<A> await() {
            try {
                return CallResult.succeeded(response.get());
            } catch (ExecutionException e) {
                return failed(
                        e.getCause() instanceof StatusRuntimeException rejection
                                ? rejection // Keeps the error details.
                                : Status.fromThrowable(e.getCause()).asRuntimeException());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                response.cancel(true);
                return failed(Status.CANCELLED.withDescription("interrupted").asRuntimeException());
            }
        }

        private CallResult<A> failed(StatusRuntimeException failure) {
            return CallResult.failed(new FailedAttempt(endpoint, failure, sentTracker.mayHaveBeenSent));
        }
    }

    /**
     * Tracer that records whether a request may have left this machine.
     *
     * <p>False is certain; true is not. Set by the network thread, read after the call has ended.
     */
    static final class SentTracker extends ClientStreamTracer.Factory {

        private volatile boolean mayHaveBeenSent;

        @Override
        public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
            return new ClientStreamTracer() {
                @Override
                public void streamCreated(Attributes transport, Metadata sent) {
                    mayHaveBeenSent = true;
                }
            };
        }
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
        long endNanos = System.nanoTime() + timeout.toNanos();
        Context context = Context.current();
        Semaphore stateChanged = new Semaphore(0);
        Context.CancellationListener cancelled = ended -> stateChanged.release();
        context.addListener(cancelled, Runnable::run);
        try {
            if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
                // The network thread may execute this later. Until then, a call would get the old failure.
                channel.notifyWhenStateChanged(ConnectivityState.TRANSIENT_FAILURE, stateChanged::release);
                channel.enterIdle();
                awaitChange(stateChanged, endNanos);
            }
            ConnectivityState state = channel.getState(true);
            while (state == ConnectivityState.IDLE || state == ConnectivityState.CONNECTING) {
                channel.notifyWhenStateChanged(state, stateChanged::release);
                awaitChange(stateChanged, endNanos);
                state = channel.getState(true);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw Status.CANCELLED.withCause(interrupted).asRuntimeException();
        } finally {
            context.removeListener(cancelled);
        }
    }

    private static void awaitChange(Semaphore stateChanged, long endNanos) throws InterruptedException {
        if (!stateChanged.tryAcquire(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
            throw Status.DEADLINE_EXCEEDED.asRuntimeException();
        }
        if (Context.current().isCancelled()) {
            throw Status.CANCELLED.asRuntimeException();
        }
    }
}
