package dev.coordinator.lease;

/** Reason for the role of an instance. The order is part of the log format: append only. */
public enum RoleReason {
    /** This check-in got the lease. */
    GRANTED,
    /** This check-in renewed the lease. */
    RENEWED,
    /** Another instance holds the lease. */
    ANOTHER_HOLDS,
    /** Another instance is designated and gets the lease with its next check-in. */
    ANOTHER_DESIGNATED,
    /** An earlier incarnation of this instance holds the lease until its deadline. */
    PREDECESSOR_HOLDS,
    /** Another incarnation is current: check in again with the nonce. */
    PROVE_INCARNATION,
    /** It released the lease and ranks last for one interval. */
    YIELDED,
    /** The epoch that it reported has ended: it must stop being primary. */
    EPOCH_ENDED,
    /** The pool waits for more instances before its first grant. */
    BOOTSTRAPPING,
    /** It reported that it must not be primary. */
    REPORTED_UNELECTABLE,
    /** A newer incarnation replaced it. */
    REPLACED,
    /** This incarnation has left. */
    LEFT,
    /** The pool is paused, and this instance was not the last primary. */
    PAUSED,
    /** A lease of a lost cluster may still be valid, so none is granted yet. */
    QUIET,
    /** An operator cordoned it. */
    CORDONED,
    /** The lease is being handed over to another instance. */
    HANDOVER,
    /** The pool was deleted, and its last lease has not ended yet. */
    POOL_DELETED,
    /** An operator evicted this incarnation. */
    EVICTED
}
