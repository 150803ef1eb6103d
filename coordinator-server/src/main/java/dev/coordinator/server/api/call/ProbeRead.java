package dev.coordinator.server.api.call;

import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.PoolName;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.LastKnownState;
import dev.coordinator.server.replication.StateReader;
import dev.coordinator.server.replication.StateReader.ReadCallback;
import dev.coordinator.time.Time;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/** Linearizable read of a pool that uses the {@link LastKnownState} if it fails or is slow. */
final class ProbeRead<T> {

    private final StateReader reader;
    private final PoolName pool;
    private final Function<LeaseStateMachine, T> query;
    private final ReadCallback<T> callback;
    private final AtomicBoolean hasEnded = new AtomicBoolean();

    ProbeRead(StateReader reader, PoolName pool, Function<LeaseStateMachine, T> query, ReadCallback<T> callback) {
        this.reader = reader;
        this.pool = pool;
        this.query = query;
        this.callback = callback;
    }

    void start(Time time) {
        // A read through a leader that has just hung fails only after seconds.
        Future<?> patience = time.schedule(LastKnownState.PATIENCE, () -> useLastKnown(() -> {}));
        reader.readLinearizable(query, new ReadCallback<>() {
            @Override
            public void succeeded(long logIndex, T result) {
                patience.cancel(false);
                end(() -> callback.succeeded(logIndex, result));
            }

            @Override
            public void failed(CommandFailure failure) {
                patience.cancel(false);
                useLastKnown(() -> end(() -> callback.failed(failure)));
            }
        });
    }

    private void useLastKnown(Runnable otherwise) {
        LastKnownState.read(
                reader,
                pool,
                query,
                found -> found.ifPresentOrElse(
                        known -> end(() -> callback.succeeded(known.logIndex(), known.result())), otherwise));
    }

    private void end(Runnable outcome) {
        if (hasEnded.compareAndSet(false, true)) {
            outcome.run();
        }
    }
}
