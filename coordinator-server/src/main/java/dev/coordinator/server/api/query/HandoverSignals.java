package dev.coordinator.server.api.query;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.PoolName;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/**
 * Wakes the thread that waits for the end of a handover. A pool has one such signal, and not every end gives it, so the
 * thread must also poll. Safe for use by any thread.
 */
public final class HandoverSignals {

    private final Map<PoolName, Semaphore> signals = new ConcurrentHashMap<>();

    public void add(PoolName pool, Semaphore signal) {
        signals.put(pool, signal);
    }

    public void remove(PoolName pool, Semaphore signal) {
        signals.remove(pool, signal);
    }

    void applied(Change change) {
        if (change.kind() == ChangeKind.GRANTED || change.kind() == ChangeKind.DRAIN_CALLED_OFF) {
            Semaphore signal = signals.get(change.pool());
            if (signal != null) {
                signal.release();
            }
        }
    }
}
