package dev.coordinator.server.replication;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.LeaseStateMachine.RenewalListener;
import java.util.List;

/**
 * Metrics of a node's log: batches, renewals, disk writes, snapshots, rejected connections. Must not block or throw;
 * what an implementation leaves out is not recorded.
 */
public interface LogMetrics extends RenewalListener {

    /** Records nothing. */
    LogMetrics NONE = new LogMetrics() {};

    /**
     * This node, the leader, has closed a batch.
     *
     * @param queuedNanos time since its first command was queued; 0 without commands
     */
    default void batchClosed(int commands, long queuedNanos) {}

    /**
     * A quorum has stored a batch of this node.
     *
     * @param nanos time since it was closed
     */
    default void batchCommitted(long nanos) {}

    /**
     * A batch of this node was applied.
     *
     * @param nanos duration
     */
    default void batchApplied(long nanos, List<Change> changes) {}

    @Override
    default void renewed(long leftMillis, long ttlMillis) {}

    /** A write to the log has reached the disk. */
    default void written(long nanos) {}

    /**
     * A snapshot was written to the disk.
     *
     * @param nanos duration
     */
    default void snapshotTaken(long nanos) {}

    /** A snapshot could not be written. The log keeps the entries that it would have replaced. */
    default void snapshotFailed() {}

    /** A snapshot was damaged: this node's own before it was sent, or a received one. */
    default void snapshotDamaged() {}

    /**
     * The latest snapshot on the disk: just taken, received from the leader, or found at startup.
     *
     * @param index the last entry that it includes
     * @param writtenAtMillis when its file was written, by this machine's wall clock
     */
    default void snapshotStored(long index, long bytes, long writtenAtMillis) {}

    /**
     * A connection to the Raft port was rejected: the caller did not authenticate as a node, or there were too many
     * unauthenticated connections.
     */
    default void connectionRejected() {}
}
