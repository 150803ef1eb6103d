package dev.coordinator.server.replication;

import dev.coordinator.server.replication.ReplicatedLog.Proposal;
import dev.coordinator.server.replication.ReplicatedLog.Term;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;

/**
 * State machine that the replicated log drives: entries, leadership and snapshots, in log order, on one thread at a
 * time (the apply thread).
 *
 * <p>No method may block. An exception from any of them is a broken invariant: the log stops the node through
 * {@link FailStop} and never continues with the next entry.
 */
public interface ReplicatedStateMachine {

    /**
     * The entries up to {@code index} were in the log when this node started, so applying them is a replay. Called before
     * the first entry is applied, and on any thread with a lower index if the leader replaces some of them.
     */
    default void replayEndsAt(long index) {}

    /**
     * A leader has sent entries to this node. Called on any thread, before they enter the log, and also if the log then
     * rejects them.
     */
    void entriesArrived();

    /** This node became the leader in {@code term}. Every entry of earlier terms has been applied. */
    void leadershipGained(Term term);

    /** This node is no longer the leader. */
    void leadershipLost();

    /**
     * Applies a committed entry. Called exactly once per entry since the state from which this node started.
     *
     * @param proposal the one given to {@link ReplicatedLog#append}, if this process appended the entry
     */
    void apply(long index, byte[] entry, Optional<Proposal> proposal);

    /**
     * Snapshot of the state after the last applied entry. Must return within milliseconds; the snapshot is written
     * later, on another thread.
     */
    SnapshotSource snapshot();

    /**
     * Replaces the state with that of a snapshot.
     *
     * @param index the last entry that the snapshot includes
     * @throws IOException if the snapshot cannot be read or is damaged; the node stops
     */
    void installSnapshot(long index, InputStream snapshot) throws IOException;

    /**
     * Verifies the checksum of a snapshot. Called on any thread, and may block.
     *
     * @throws IOException if the snapshot cannot be read or is damaged
     */
    void verifySnapshot(InputStream snapshot) throws IOException;

    /** Appends an entry without commands if this node leads, because a new snapshot needs one. Called on any thread. */
    void requestEntry();

    /** State as of one log entry, to be written outside the apply thread while the log continues. */
    @FunctionalInterface
    public interface SnapshotSource extends AutoCloseable {

        /** Writes the whole snapshot with its checksum, once. Leaves {@code out} open. */
        void writeTo(OutputStream out) throws IOException;

        /** To be called when the snapshot was written, or will not be. */
        @Override
        default void close() {}
    }
}
