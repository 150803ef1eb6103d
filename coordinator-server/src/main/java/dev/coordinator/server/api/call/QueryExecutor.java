package dev.coordinator.server.api.call;

import static dev.coordinator.lease.CommandResult.Rejected.unknownInstance;
import static dev.coordinator.lease.CommandResult.Rejected.unknownPool;

import com.google.rpc.Status;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolView.InstanceView;
import dev.coordinator.server.api.call.CommandDispatcher.ResponseMapper;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.StateReader;
import dev.coordinator.time.Time;
import dev.coordinator.v1.Consistency;
import java.util.Optional;
import java.util.function.Function;

/**
 * Executes reads for clients. Only the query itself blocks the state; responses are built afterwards, on the thread
 * that has read.
 */
public final class QueryExecutor {

    private final StateReader stateReader;
    private final ReplicationErrors errors;
    private final Time time;
    private final Optional<PoolName> probed;

    public QueryExecutor(StateReader stateReader, ReplicationErrors errors, Time time) {
        this(stateReader, errors, time, Optional.empty());
    }

    private QueryExecutor(StateReader stateReader, ReplicationErrors errors, Time time, Optional<PoolName> probed) {
        this.time = time;
        this.probed = probed;
        this.stateReader = stateReader;
        this.errors = errors;
    }

    /** Processes the result of a query, now or later. */
    public interface ResultHandler<T> {
        void handle(long logIndex, T result);
    }

    /** Reads from a pool, or responds that the pool doesn't exist. */
    public <T, R> void readPool(
            PoolName pool,
            ReadConsistency consistency,
            Function<LeaseStateMachine, Optional<T>> query,
            Responder<R> responder,
            ResponseMapper<T, R> mapper) {
        run(
                consistency,
                query,
                responder,
                (logIndex, result) -> result.ifPresentOrElse(
                        found -> responder.buildAndSend(() -> mapper.of(logIndex, found)),
                        () -> responder.fail(ApiErrors.rejected(unknownPool(pool)))));
    }

    /** Result of a search for an instance. */
    private record InstanceLookup(boolean isPool, Optional<InstanceView> instance) {}

    /** Reads an instance, or responds that the pool or the instance doesn't exist. */
    public <R> void readInstance(
            PoolName pool,
            InstanceId id,
            ReadConsistency consistency,
            Responder<R> responder,
            ResponseMapper<InstanceView, R> mapper) {
        run(
                consistency,
                machine -> new InstanceLookup(machine.view(pool).isPresent(), machine.instance(pool, id)),
                responder,
                (logIndex, found) -> found.instance()
                        .ifPresentOrElse(
                                view -> responder.buildAndSend(() -> mapper.of(logIndex, view)),
                                () -> responder.fail(ApiErrors.rejected(
                                        found.isPool() ? unknownInstance("instance_id", id) : unknownPool(pool)))));
    }

    /** Runs a query and sends the response. */
    public <T, R> void read(
            ReadConsistency consistency,
            Function<LeaseStateMachine, T> query,
            Responder<R> responder,
            ResponseMapper<T, R> mapper) {
        run(
                consistency,
                query,
                responder,
                (logIndex, result) -> responder.buildAndSend(() -> mapper.of(logIndex, result)));
    }

    /** Runs a query, or responds that there is no result. */
    public <T> void run(
            ReadConsistency consistency,
            Function<LeaseStateMachine, T> query,
            Responder<?> responder,
            ResultHandler<T> handler) {
        read(consistency, query, new StateReader.ReadCallback<>() {
            @Override
            public void succeeded(long logIndex, T result) {
                handler.handle(logIndex, result);
            }

            @Override
            public void failed(CommandFailure failure) {
                responder.fail(toError(failure));
            }
        });
    }

    public <T> void read(
            ReadConsistency consistency,
            Function<LeaseStateMachine, T> query,
            StateReader.ReadCallback<T> readCallback) {
        switch (consistency) {
            case LINEARIZABLE ->
                probed.ifPresentOrElse(
                        pool -> new ProbeRead<>(stateReader, pool, query, readCallback).start(time),
                        () -> stateReader.readLinearizable(query, readCallback));
            case STALE -> stateReader.readStale(query, readCallback);
        }
    }

    /** Returns an executor whose linearizable reads are {@linkplain ProbeRead probes} of this pool. */
    public QueryExecutor orLastKnown(PoolName pool) {
        return new QueryExecutor(stateReader, errors, time, Optional.of(pool));
    }

    /** Copies the state that this node has applied; blocks. */
    public StateReader.StateCopy copyState() {
        return stateReader.copyState();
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

        public static ReadConsistency parse(Consistency wire, int number, FieldViolations violations) {
            return switch (wire) {
                case CONSISTENCY_UNSPECIFIED, CONSISTENCY_LINEARIZABLE -> LINEARIZABLE;
                case CONSISTENCY_STALE -> STALE;
                case UNRECOGNIZED -> {
                    violations.add("consistency", "LINEARIZABLE or STALE", number);
                    yield LINEARIZABLE;
                }
            };
        }
    }
}
