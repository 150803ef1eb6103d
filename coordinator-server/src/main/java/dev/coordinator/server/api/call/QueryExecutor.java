package dev.coordinator.server.api.call;

import static dev.coordinator.lease.CommandResult.Rejected.unknownPool;

import com.google.rpc.Code;
import com.google.rpc.Status;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.PoolName;
import dev.coordinator.server.api.call.CommandDispatcher.ResponseMapper;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.LastKnownState;
import dev.coordinator.server.replication.StateReader;
import dev.coordinator.server.replication.StateReader.ReadCallback;
import dev.coordinator.time.Time;
import dev.coordinator.v1.Consistency;
import io.grpc.Context;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/** Executes reads for clients. Each method waits for its result, and throws an {@link ApiException} if there is none. */
public record QueryExecutor(StateReader reader, ReplicationErrors errors, Time time) {

    /** Runs a query with a small result. The log can't be applied meanwhile, so it must be quick. */
    public <T> Indexed<T> read(ReadConsistency consistency, Function<LeaseStateMachine, T> query) {
        return readAndConvert(consistency, query, Indexed::new);
    }

    /**
     * Runs a query, and converts its result on the same thread while the log continues. For large results and long
     * computations: the few threads of reads bound the CPUs and the memory that these need, however many calls wait.
     */
    public <T, R> R readAndConvert(
            ReadConsistency consistency, Function<LeaseStateMachine, T> query, ResponseMapper<T, R> converter) {
        return BlockingCalls.await(start(consistency, query, converter));
    }

    /** Waits until later stale reads see everything that a read with this consistency would see now. */
    public void catchUp(ReadConsistency consistency) {
        read(consistency, LeaseStateMachine::pools);
    }

    /**
     * Reads from one pool.
     *
     * @param orLastKnown whether the {@link LastKnownState} replaces a linearizable read that fails or is slow
     */
    public <T> Indexed<T> probe(
            PoolName pool, ReadConsistency consistency, boolean orLastKnown, Function<LeaseStateMachine, T> query) {
        if (!orLastKnown || consistency == ReadConsistency.STALE) {
            return read(consistency, query);
        }
        Future<Indexed<T>> confirmed = start(consistency, query, Indexed::new);
        try {
            // A read through a leader that has just hung fails only after seconds.
            return time.get(confirmed, LastKnownState.PATIENCE);
        } catch (ExecutionException | TimeoutException _) {
            Optional<LastKnownState<T>> known =
                    BlockingCalls.awaitCallback(found -> LastKnownState.read(reader, pool, query, found));
            return known.map(last -> new Indexed<>(last.logIndex(), last.result()))
                    .orElseGet(() -> BlockingCalls.await(confirmed));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new ApiException(ApiErrors.nodeStopping());
        }
    }

    private <T, R> Future<R> start(
            ReadConsistency consistency, Function<LeaseStateMachine, T> query, ResponseMapper<T, R> converter) {
        Context call = Context.current();
        CompletableFuture<R> converted = new CompletableFuture<>();
        consistency.read(
                reader,
                query,
                ReadCallback.of(
                        (logIndex, result) -> {
                            try {
                                if (call.isCancelled()) {
                                    throw new ApiException(Status.newBuilder()
                                            .setCode(Code.CANCELLED_VALUE)
                                            .build());
                                }
                                converted.complete(converter.of(logIndex, result));
                            } catch (RuntimeException e) {
                                converted.completeExceptionally(e);
                            }
                        },
                        failure -> converted.completeExceptionally(new ApiException(toError(failure)))));
        return converted;
    }

    /** Returns what a query has found of a pool, or throws that the pool doesn't exist. */
    public static <T> T existing(PoolName pool, Optional<T> found) {
        return found.orElseThrow(() -> new ApiException(ApiErrors.rejected(unknownPool(pool))));
    }

    public Status toError(CommandFailure failure) {
        return errors.toError(failure, ReplicationErrors.RetryAdvice.SAME_REQUEST);
    }

    /** Consistency of a read. */
    public enum ReadConsistency {
        /** Linearizable: sees every decision that was sent to a client before. */
        LINEARIZABLE,
        /** Sees what this node has applied, which may be behind the leader. */
        STALE;

        /** Parses the number of a {@link Consistency}. */
        public static ReadConsistency parse(int number, FieldViolations violations) {
            violations.require(Consistency.forNumber(number) != null, "consistency", "LINEARIZABLE or STALE", number);
            return number == Consistency.CONSISTENCY_STALE_VALUE ? STALE : LINEARIZABLE;
        }

        /** Starts a read with this consistency, and doesn't wait. */
        public <T> void read(StateReader reader, Function<LeaseStateMachine, T> query, ReadCallback<T> callback) {
            switch (this) {
                case LINEARIZABLE -> reader.readLinearizable(query, callback);
                case STALE -> reader.readStale(query, callback);
            }
        }
    }
}
