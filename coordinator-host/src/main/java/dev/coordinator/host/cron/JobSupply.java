package dev.coordinator.host.cron;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Membership;
import dev.coordinator.client.Registration;
import java.util.List;

/** Source of the jobs of an instance. Safe for use by any thread; no method blocks. */
public interface JobSupply {

    /** Receiver of the jobs. */
    interface JobReceiver {

        /**
         * Replaces all jobs.
         *
         * @param isComplete whether the pool should have no other job
         */
        void replace(List<JobSpec> jobs, boolean isComplete);

        /** Notes that {@link #isReadyIn} has changed. */
        void wake();
    }

    /** Supplies the jobs and each change of them, until the registration is closed. */
    Registration supply(Coordinator coordinator, Membership membership, JobReceiver receiver);

    /** Whether the pool has the records of the jobs, so that these may run. */
    default boolean isReadyIn(Epoch epoch) {
        return true;
    }

    /** Reads the jobs again, even if they seem unchanged. */
    default void reload() {}

    /** Returns the supply of one job that never changes. */
    static JobSupply of(JobSpec job) {
        return (_, _, receiver) -> {
            receiver.replace(List.of(job), false);
            return () -> {};
        };
    }
}
