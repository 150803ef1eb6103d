package dev.coordinator.server.api.checkin;

import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.server.api.call.CallExecutors.CallExecutor;
import dev.coordinator.server.api.checkin.NudgeDispatcher.InstanceKey;
import dev.coordinator.server.replication.StateReader;
import dev.coordinator.server.replication.StateReader.ReadCallback;
import dev.coordinator.time.Time;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Search for the departed instances of a session, which the session then forgets. Belongs to the session's event loop.
 *
 * <p>Silence proves nothing: a TTL may be many intervals long, and no instance is lost while there is no leader. So the
 * replicated state decides about each silent instance.
 */
final class DepartureSearch {
    /** A search reads all instances of the session, so it starts at most this often. */
    private static final long MIN_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Limits how long one read keeps the state locked. */
    private static final int INSTANCES_PER_READ = 1_000;

    private final SessionInstances instances;
    private final StateReader state;
    private final CallExecutor executor;
    private final Time time;
    private boolean isRunning;
    private long startedNanos;

    DepartureSearch(SessionInstances instances, StateReader state, CallExecutor executor, Time time) {
        this.instances = instances;
        this.state = state;
        this.executor = executor;
        this.time = time;
        this.startedNanos = time.nanoTime() - MIN_INTERVAL_NANOS;
    }

    /** Starts a search, unless one is running or has just run. */
    void start() {
        if (!isRunning && time.nanoTime() - startedNanos >= MIN_INTERVAL_NANOS) {
            startedNanos = time.nanoTime();
            search(instances.silent(), 0);
        }
    }

    private void search(List<InstanceKey> silent, int from) {
        isRunning = from < silent.size();
        if (!isRunning) {
            return;
        }
        int to = Math.min(silent.size(), from + INSTANCES_PER_READ);
        state.readStale(
                machine -> departed(silent.subList(from, to), machine),
                ReadCallback.of(
                        (logIndex, departed) -> executor.run(() -> {
                            departed.forEach(instance -> instances.departed(instance, logIndex));
                            search(silent, to);
                        }),
                        _ -> executor.run(() -> isRunning = false)));
    }

    private static List<InstanceKey> departed(List<InstanceKey> silent, LeaseStateMachine machine) {
        return silent.stream()
                .filter(key -> !machine.isLive(key.pool(), key.instance()))
                .toList();
    }
}
