package dev.coordinator.lease;

import dev.coordinator.lease.LeaseStateMachine.RenewalListener;
import java.util.function.Consumer;

/**
 * Context in which a log entry is applied: its time, the allocator of ids, and the listeners for changes and renewals.
 */
record ApplyContext(
        ClusterTime now,
        long wallMillis,
        IdAllocator idAllocator,
        Consumer<Change> changes,
        RenewalListener renewalListener) {

    /** Whether these or later rules are in use. An earlier command of the same entry may have raised them. */
    boolean usesRules(RulesVersion version) {
        return idAllocator.rules().isAtLeast(version);
    }
}
