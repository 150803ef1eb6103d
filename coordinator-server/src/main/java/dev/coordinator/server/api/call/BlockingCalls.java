package dev.coordinator.server.api.call;

import com.google.protobuf.Message;
import dev.coordinator.common.net.FairQuota;
import dev.coordinator.common.net.ListenerLimits.LimitKind;
import dev.coordinator.common.net.ListenerLimits.LimitMeter;
import dev.coordinator.gateway.errors.ErrorStatuses;
import dev.coordinator.gateway.http.CallerHeaders;
import io.grpc.Context;
import io.grpc.ServerCallHandler;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runner of operators' calls. Each handler has a virtual thread and the context of its call, and returns the response or
 * throws an {@link ApiException}. Safe for use by any thread.
 *
 * <p>A handler may wait, but must neither compute for long nor touch the disk: virtual threads aren't preempted, and
 * share one carrier thread for each CPU. See {@link #runOn} and {@link QueryExecutor#readAndConvert}.
 *
 * <p>A call that is cancelled or has expired frees its place at once. Its handler isn't interrupted, so that a change of
 * several steps is completed.
 */
public final class BlockingCalls {

    /** One caller gets 45 % of a quota, which must be more than 2,000: one call for each pool of a large fleet. */
    static final int MAX_WAITING = 5_000;

    /**
     * Also counts cancelled calls, whose read or command is still queued. So operators can't fill the queue of 10,000 reads,
     * nor the three quarters of the default queue of commands from which on it refuses check-ins.
     */
    static final int MAX_UNFINISHED = 9_000;

    /** A handler keeps its request in memory, so a large one needs several places. */
    static final int BYTES_PER_PLACE = 4 * 1024;

    /** The largest request that a node can be configured for must fit into the share of one caller. */
    private static final int MAX_PLACES_OF_A_CALL = 2_000;

    private final FairQuota waiting = new FairQuota(MAX_WAITING);
    private final FairQuota unfinished = new FairQuota(MAX_UNFINISHED);
    private final ExecutorService threads = Executors.newThreadPerTaskExecutor(
            Thread.ofVirtual().name("api-call").factory());
    private final CallExecutors executors;
    private final LimitMeter meter;

    public BlockingCalls(CallExecutors executors, LimitMeter meter) {
        this.executors = executors;
        this.meter = meter;
    }

    /** Serves a method by a handler that may wait. */
    public <Q extends Message, R> ServerCallHandler<Q, R> blocking(Function<Q, R> handler) {
        return (call, headers) -> {
            // The read that ends a long poll is part of a check-in. The limit of connections bounds their number.
            boolean isLimited =
                    !Caller.current().origin().byHttp() || !headers.containsKey(CallerHeaders.LONG_POLL_INSTANCE);
            ServerCalls.UnaryMethod<Q, R> method = (request, observer) ->
                    start(_ -> handler.apply(request), isLimited ? placesFor(request) : 0, observer);
            return ServerCalls.asyncUnaryCall(method).startCall(call, headers);
        };
    }

    /** Serves a stream by a handler that may wait. It passes each message to the consumer, but returns the last. */
    public <Q extends Message, R> ServerCallHandler<Q, R> streaming(int places, BiFunction<Q, Consumer<R>, R> handler) {
        return ServerCalls.asyncServerStreamingCall((request, observer) ->
                start(stream -> handler.apply(request, stream), Math.max(places, placesFor(request)), observer));
    }

    /** Serves a method of applications on its event loop, outside the limit. The handler must not wait. */
    public <Q, R> ServerCallHandler<Q, R> immediate(Function<Q, R> handler) {
        return ServerCalls.asyncUnaryCall(
                (request, observer) -> Responder.to(observer, executors).send(() -> handler.apply(request)));
    }

    private static int placesFor(Message request) {
        return Math.min(1 + request.getSerializedSize() / BYTES_PER_PLACE, MAX_PLACES_OF_A_CALL);
    }

    private <R> void start(Function<Consumer<R>, R> handler, int places, StreamObserver<R> observer) {
        Places ofCall = new Places(waiting);
        Places ofHandler = new Places(unfinished);
        Responder<R> responder = Responder.to(observer, executors, ofCall::release);
        // Before the response, so that the caller's next request finds its places free.
        Runnable release = () -> {
            ofCall.release();
            ofHandler.release();
        };
        try {
            ofCall.acquire(places, "calls may wait at one node");
            ofHandler.acquire(places, "calls, cancelled ones included, may be unfinished at one node");
            threads.execute(Context.current()
                    .wrap(() -> responder.buildAndSend(() -> {
                        try {
                            return handler.apply(responder::sendPart);
                        } finally {
                            release.run();
                        }
                    })));
        } catch (ApiException refused) {
            release.run();
            responder.fail(refused.status());
        } catch (RejectedExecutionException _) {
            release.run();
            responder.fail(ApiErrors.nodeStopping());
        }
    }

    /** Ends the handlers that still wait. To be called when their calls have ended. */
    public void close() {
        threads.shutdownNow();
    }

    /** Waits for a result, or throws its exception. */
    public static <T extends @Nullable Object> T await(Future<T> result) {
        try {
            return result.get();
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(failed);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new ApiException(ApiErrors.nodeStopping());
        }
    }

    /** Starts work that reports to a callback, and waits for what it reports. */
    public static <T> T awaitCallback(Consumer<Consumer<T>> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        work.accept(result::complete);
        return await(result);
    }

    /** Waits for work that needs a platform thread, because it can hang in the kernel. */
    public static <T> T runOn(Executor platformThreads, Supplier<T> work) {
        try {
            return await(CompletableFuture.supplyAsync(work, platformThreads));
        } catch (RejectedExecutionException _) {
            throw new ApiException(ApiErrors.nodeStopping());
        }
    }

    /** What the current call holds of a quota. */
    private final class Places {

        private final String caller = Caller.current().quotaKey().name();
        private final FairQuota quota;
        private int held;

        Places(FairQuota quota) {
            this.quota = quota;
        }

        synchronized void acquire(int places, String limit) {
            for (; held < places; held++) {
                if (!quota.tryAcquire(caller)) {
                    meter.reached(LimitKind.LONG_ANSWERS);
                    throw new ApiException(ErrorStatuses.withRetryDelay(
                            ApiErrors.limitReached("calls", limit, quota).toBuilder(), ApiErrors.RETRY_MILLIS));
                }
            }
        }

        synchronized void release() {
            for (; held > 0; held--) {
                quota.release(caller);
            }
        }
    }
}
