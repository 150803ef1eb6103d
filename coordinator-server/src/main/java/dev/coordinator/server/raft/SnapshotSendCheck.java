package dev.coordinator.server.raft;

import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import dev.coordinator.server.replication.LogMetrics;
import dev.coordinator.server.replication.ReplicatedStateMachine;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Check of the leader's snapshot before it is offered to a follower. A damaged one is replaced by a new snapshot of the
 * state in memory. Runs on the thread that writes snapshots.
 */
final class SnapshotSendCheck {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotSendCheck.class);

    /** JRaft repeats an offer with every heartbeat while the follower refuses it. */
    private static final long VERIFIED_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long BETWEEN_REPLACEMENTS_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Path snapshots;
    private final ReplicatedStateMachine stateMachine;
    private final Runnable takeSnapshot;
    private final LogMetrics meter;
    private final Time time;
    private long verifiedIndex;
    private long verifiedAtNanos;
    private long damagedIndex;
    private long damagedAtNanos;
    private long replaceAtNanos;

    SnapshotSendCheck(
            Path snapshots, ReplicatedStateMachine stateMachine, Runnable takeSnapshot, LogMetrics meter, Time time) {
        this.time = time;
        this.replaceAtNanos = time.nanoTime();
        this.snapshots = snapshots;
        this.stateMachine = stateMachine;
        this.takeSnapshot = takeSnapshot;
        this.meter = meter;
    }

    /** Whether the snapshot that ends with this entry may be sent. */
    boolean maySend(long index) {
        boolean wasVerified = index == verifiedIndex && time.nanoTime() - verifiedAtNanos < VERIFIED_NANOS;
        // The error may have been transient.
        boolean wasDamaged = index == damagedIndex && time.nanoTime() - damagedAtNanos < VERIFIED_NANOS;
        if (!wasDamaged && (wasVerified || verify(index))) {
            return true;
        }
        if (time.nanoTime() - replaceAtNanos >= 0) {
            replaceAtNanos = time.nanoTime() + BETWEEN_REPLACEMENTS_NANOS;
            // JRaft takes no second snapshot at the same entry, so an idle cluster succeeds at the next attempt.
            stateMachine.requestEntry();
            takeSnapshot.run();
        }
        return false;
    }

    private boolean verify(long index) {
        Path snapshot = snapshots.resolve(Snapshot.JRAFT_SNAPSHOT_PREFIX + index);
        try {
            SnapshotFiles.verify(snapshot, index, stateMachine);
            verifiedIndex = index;
            verifiedAtNanos = time.nanoTime();
            return true;
        } catch (IOException damaged) {
            damagedIndex = index;
            damagedAtNanos = time.nanoTime();
            if (Files.exists(snapshot)) { // Otherwise a newer one may have replaced it.
                meter.snapshotDamaged();
                LOG.error("event=snapshot-damaged snapshot={} why=\"{}\"", snapshot, damaged.toString());
            }
            return false;
        }
    }
}
