package dev.coordinator.server.api.call;

import com.google.rpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the response of a call; drops it if the client has cancelled. Safe for use by any thread; never blocks.
 */
public record Responder<R>(ServerCallStreamObserver<R> call, CallExecutors.CallExecutor executor) {

    private static final Logger LOG = LoggerFactory.getLogger(Responder.class);

    /** Must be called on the thread that starts the call. */
    public static <R> Responder<R> to(StreamObserver<R> observer, CallExecutors executors) {
        return to(observer, executors, () -> {});
    }

    static <R> Responder<R> to(StreamObserver<R> observer, CallExecutors executors, Runnable onCancel) {
        ServerCallStreamObserver<R> call = (ServerCallStreamObserver<R>) observer;
        call.setOnCancelHandler(onCancel);
        return new Responder<>(call, executors.current());
    }

    /** Builds the response on the call's event loop, to relieve the calling thread, and sends it. */
    public void send(Supplier<R> message) {
        executor.run(() -> {
            if (!call.isCancelled()) {
                build(message, this::sendNow);
            }
        });
    }

    /** Builds the response on the calling thread, even if the client has cancelled, and sends it. */
    void buildAndSend(Supplier<R> message) {
        build(message, made -> executor.run(() -> sendNow(made)));
    }

    private void build(Supplier<R> message, Consumer<R> whenMade) {
        R made;
        try {
            made = message.get();
        } catch (ApiException e) {
            fail(e.status());
            return;
        } catch (RuntimeException e) {
            LOG.error("event=answer-not-made", e);
            fail(ApiErrors.internalError());
            return;
        }
        whenMade.accept(made);
    }

    /** Sends a message of a stream that more will follow. */
    void sendPart(R part) {
        executor.run(() -> {
            if (!call.isCancelled()) {
                call.onNext(part);
            }
        });
    }

    private void sendNow(R made) {
        if (!call.isCancelled()) {
            call.onNext(made);
            call.onCompleted();
        }
    }

    public void fail(Status status) {
        executor.run(() -> {
            if (!call.isCancelled()) {
                call.onError(ApiErrors.toException(status));
            }
        });
    }
}
