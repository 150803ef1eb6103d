package dev.coordinator.client.internal;

import java.nio.file.Path;
import java.util.List;

/** Place where a client records the runs of its instances: state directories, or their simulation in the test kit. */
public interface StateStore {

    /** Store that locks nothing and knows no earlier run. */
    StateStore NONE = (directory, pool, instanceId) -> LockedRuns.NONE;

    /**
     * Locks the record of an instance. If the directory can't be used, it warns and returns {@link LockedRuns#NONE}.
     *
     * @throws IllegalStateException if a run of that instance is alive and has locked it
     */
    LockedRuns lock(Path directory, String pool, String instanceId);

    /** Record of the runs of one instance, which only its holder reads and writes. Thread-safe. */
    interface LockedRuns {

        /** Record that stores nothing. */
        LockedRuns NONE = new LockedRuns() {
            @Override
            public List<Long> deadRuns() {
                return List.of();
            }

            @Override
            public void record(List<Long> runs) {}

            @Override
            public void unlock() {}
        };

        /** Returns the runs that were recorded before the lock was taken, oldest first, if their work has certainly ended. */
        List<Long> deadRuns();

        /** Replaces the recorded runs, or warns if that fails. Does nothing after {@link #unlock}. */
        void record(List<Long> runs);

        /** Declares that the work of the recorded runs has ended, so the next holder may supersede them. Safe to repeat. */
        void unlock();
    }
}
