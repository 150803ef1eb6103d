package dev.coordinator.test;

import dev.coordinator.client.internal.StateStore.LockedIncarnations;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** State directories of the simulated processes, in memory. A crash releases the locks of its process. */
final class SimulatedDisk {

    private final Map<RecordName, List<Long>> records = new HashMap<>();
    private final Map<RecordName, Lock> locks = new HashMap<>();

    private record RecordName(Path directory, String pool, String instanceId) {}

    synchronized LockedIncarnations lock(SimulatedProcess process, Path directory, String pool, String instanceId) {
        RecordName name = new RecordName(directory, pool, instanceId);
        Lock lock = new Lock(process, name, records.getOrDefault(name, List.of()));
        Lock held = locks.putIfAbsent(name, lock);
        if (held != null) {
            throw new IllegalStateException("another process of " + instanceId + " of " + pool
                    + " is alive: the client \"" + held.process.name() + "\" has locked " + directory);
        }
        return lock;
    }

    synchronized void processEnded(SimulatedProcess process) {
        locks.values().removeIf(lock -> lock.process.equals(process));
    }

    private final class Lock implements LockedIncarnations {

        private final SimulatedProcess process;
        private final RecordName name;
        private final List<Long> deadIncarnations;

        Lock(SimulatedProcess process, RecordName name, List<Long> deadIncarnations) {
            this.process = process;
            this.name = name;
            this.deadIncarnations = deadIncarnations;
        }

        @Override
        public List<Long> deadIncarnations() {
            return deadIncarnations;
        }

        @Override
        public void record(List<Long> incarnations) {
            synchronized (SimulatedDisk.this) {
                if (equals(locks.get(name))) {
                    records.put(name, incarnations);
                }
            }
        }

        @Override
        public void unlock() {
            synchronized (SimulatedDisk.this) {
                locks.remove(name, this);
            }
        }
    }
}
