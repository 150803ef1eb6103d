package dev.coordinator.client.internal;

import java.nio.file.Path;
import java.util.List;

/**
 * Place where a client records the incarnations of its instances: state directories, or their simulation in the test
 * kit.
 */
public interface StateStore {

    /** Store that locks nothing and knows no earlier incarnation. */
    StateStore NONE = (directory, pool, instanceId) -> LockedIncarnations.NONE;

    /**
     * Locks the record of an instance. If the directory can't be used, it warns and returns {@link
     * LockedIncarnations#NONE}.
     *
     * @throws IllegalStateException if an incarnation of that instance is alive and has locked it
     */
    LockedIncarnations lock(Path directory, String pool, String instanceId);

    /** Record of the incarnations of one instance, which only its holder reads and writes. Thread-safe. */
    interface LockedIncarnations {

        /** Record that stores nothing. */
        LockedIncarnations NONE = new LockedIncarnations() {
            @Override
            public List<Long> deadIncarnations() {
                return List.of();
            }

            @Override
            public void record(List<Long> incarnations) {}

            @Override
            public void unlock() {}
        };

        /**
         * Returns the incarnations that were recorded before the lock was taken, oldest first, if their work has
         * certainly ended.
         */
        List<Long> deadIncarnations();

        /** Replaces the recorded incarnations, or warns if that fails. Does nothing after {@link #unlock}. */
        void record(List<Long> incarnations);

        /**
         * Declares that the work of the recorded incarnations has ended, so the next holder may supersede them. Safe to
         * repeat.
         */
        void unlock();
    }
}
