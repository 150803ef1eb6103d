package dev.coordinator.command.connection;

import com.google.common.util.concurrent.ListenableFuture;
import dev.coordinator.client.Endpoint;
import dev.coordinator.time.Time;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/**
 * Request to one node whose result is pending. Not thread-safe.
 *
 * <p>Its time limit follows a {@link Time}, which a deadline of the gRPC library can't. So this class cancels the call,
 * and sends the header that tells the node the deadline.
 */
final class PendingCall<A> {

    private static final Metadata.Key<String> TIMEOUT_HEADER =
            Metadata.Key.of("grpc-timeout", Metadata.ASCII_STRING_MARSHALLER);

    /** The header has at most eight digits. */
    private static final long MAX_HEADER_AMOUNT = 99_999_999;

    private final Time time;
    private final Endpoint endpoint;
    private final long endNanos;
    private final CountDownLatch endedOrTimedOut = new CountDownLatch(1);
    private final Future<?> timer;
    private final ClientCall<?, A> call;
    private final ListenableFuture<A> response;

    /** False is certain; true is not. Set by the network thread, read after the call has ended. */
    private volatile boolean mayHaveBeenSent;

    /** Sends the request. */
    <Q> PendingCall(
            Time time, Endpoint endpoint, Channel channel, MethodDescriptor<Q, A> method, Q request, Duration timeout) {
        this.time = time;
        this.endpoint = endpoint;
        endNanos = time.nanoTime() + timeout.toNanos();
        timer = time.schedule(timeout, endedOrTimedOut::countDown);
        ClientCall<Q, A> started = channel.newCall(method, CallOptions.DEFAULT.withStreamTracerFactory(new Tracer()));
        call = started;
        response = ClientCalls.futureUnaryCall(started, request);
        response.addListener(endedOrTimedOut::countDown, Runnable::run);
    }

    /** Waits for the result, up to the time limit of the request. */
    CallResult<A> await() {
        try {
            if (!response.isDone()) {
                endedOrTimedOut.await();
            }
            if (!response.isDone()) {
                call.cancel("no response in time", null);
            }
            // A cancelled call ends soon. Until then, the network thread may still send the request.
            return CallResult.succeeded(response.get());
        } catch (ExecutionException e) {
            return failed(
                    e.getCause() instanceof StatusRuntimeException rejection
                            ? rejection // Keeps the error details.
                            : Status.fromThrowable(e.getCause()).asRuntimeException());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            response.cancel(true);
            return failed(Status.CANCELLED.withDescription("interrupted").asRuntimeException());
        } finally {
            timer.cancel(false);
        }
    }

    private CallResult<A> failed(StatusRuntimeException failure) {
        boolean isTimeout = failure.getStatus().getCode() == Status.Code.CANCELLED && time.nanoTime() - endNanos >= 0;
        StatusRuntimeException reason = isTimeout
                ? Status.DEADLINE_EXCEEDED
                        .withDescription("no response in time")
                        .asRuntimeException()
                : failure;
        return CallResult.failed(new FailedAttempt(endpoint, reason, mayHaveBeenSent));
    }

    /** Formats the remaining time as gRPC's protocol over HTTP/2 defines it. */
    static String timeoutHeader(Duration left) {
        long micros = Math.max(1, left.toNanos() / 1_000);
        if (micros <= MAX_HEADER_AMOUNT) {
            return micros + "u";
        }
        return left.toMillis() <= MAX_HEADER_AMOUNT
                ? left.toMillis() + "m"
                : Math.min(left.toSeconds(), MAX_HEADER_AMOUNT) + "S";
    }

    /** Tracer for the moment at which the call has a connection, and its request is about to leave this machine. */
    private final class Tracer extends ClientStreamTracer.Factory {

        @Override
        public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata unsent) {
            return new ClientStreamTracer() {
                @Override
                public void streamCreated(Attributes transport, Metadata headers) {
                    mayHaveBeenSent = true;
                    headers.discardAll(TIMEOUT_HEADER);
                    headers.put(TIMEOUT_HEADER, timeoutHeader(Duration.ofNanos(endNanos - time.nanoTime())));
                }
            };
        }
    }
}
