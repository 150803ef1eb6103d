package dev.coordinator.server.raft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.LeaderChangeContext;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.util.Utils;
import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.server.raft.SnapshotFiles.SnapshotChecksum;
import dev.coordinator.server.raft.SnapshotFiles.SnapshotMetadata;
import dev.coordinator.server.replication.LogChecksumHistory;
import dev.coordinator.server.replication.LogChecksumHistory.LogChecksum;
import dev.coordinator.server.replication.LogMetrics;
import dev.coordinator.server.replication.ReplicatedLog.Proposal;
import dev.coordinator.server.replication.ReplicatedLog.Term;
import dev.coordinator.server.replication.ReplicatedStateMachine;
import dev.coordinator.server.replication.ReplicatedStateMachine.SnapshotSource;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adapter from JRaft's state machine to a {@link ReplicatedStateMachine}.
 *
 * <p>After a fatal error the state machine is not called again. Only the apply thread accesses {@code leading} and the
 * state machine.
 */
final class JRaftStateMachineAdapter extends StateMachineAdapter {

    private static final Logger LOG = LoggerFactory.getLogger(JRaftStateMachineAdapter.class);

    /** More than JRaft writes into a snapshot's directory. */
    private static final int SPARE_BYTES = 1 << 16;

    private final PeerId self;
    private final ReplicatedStateMachine stateMachine;
    private final FatalErrorLatch fatalErrorLatch;
    private final CurrentLeader currentLeader;
    private final Executor snapshotWriter;
    private final SnapshotTrigger snapshotTrigger;
    private final LogMetrics meter;
    private final Time time;
    private final LogChecksumHistory checksum = new LogChecksumHistory();
    private final WorkMarker work = new WorkMarker();
    private volatile long appliedIndex;
    private volatile long replayEnd;
    private volatile boolean hasStarted;
    private boolean leading;

    JRaftStateMachineAdapter(
            PeerId self,
            ReplicatedStateMachine stateMachine,
            FatalErrorLatch fatalErrorLatch,
            CurrentLeader currentLeader,
            Executor snapshotWriter,
            SnapshotTrigger snapshotTrigger,
            LogMetrics meter,
            Time time) {
        this.time = time;
        this.self = self;
        this.stateMachine = stateMachine;
        this.fatalErrorLatch = fatalErrorLatch;
        this.currentLeader = currentLeader;
        this.snapshotWriter = snapshotWriter;
        this.snapshotTrigger = snapshotTrigger;
        this.meter = meter;
    }

    long appliedIndex() {
        return appliedIndex;
    }

    /** To be called when JRaft has loaded this node's own snapshot, if it has one. Later ones are the leader's. */
    void markStarted() {
        hasStarted = true;
    }

    /** See {@link ReplicatedStateMachine#replayEndsAt}. */
    void replayEndsAt(long index) {
        replayEnd = index;
        stateMachine.replayEndsAt(index);
    }

    /** See {@link ReplicatedStateMachine#entriesArrived}. */
    void entriesArrived() {
        stateMachine.entriesArrived();
    }

    /** Called when the leader replaces the entries after this one. */
    void logTruncated(long lastIndexKept) {
        replayEndsAt(Math.min(replayEnd, lastIndexKept));
    }

    /** Whether the log had entries at the start that are not applied yet. */
    boolean isReplaying() {
        return appliedIndex < replayEnd;
    }

    /** The call of the state machine in progress. */
    WorkMarker work() {
        return work;
    }

    /** Checksum of the entries that the state machine has applied. */
    LogChecksumHistory checksum() {
        return checksum;
    }

    /**
     * Triggers the snapshot for the entries of earlier calls: JRaft counts entries as applied only after this method
     * returns, and takes no snapshot if it counts none.
     */
    @Override
    public void onApply(Iterator entries) {
        snapshotTrigger.entryApplied(appliedIndex);
        while (entries.hasNext()) {
            if (!applyNext(entries)) {
                entries.setErrorAndRollback(1, new Status(RaftError.ESTATEMACHINE, "this node stops"));
                return;
            }
            entries.next();
        }
    }

    private boolean applyNext(Iterator entries) {
        long index = entries.getIndex();
        boolean done = runUnlessFailed("entry " + index + " could not be applied", () -> {
            byte[] entry = copyOf(entries.getData());
            stateMachine.apply(index, entry, proposalOf(entries.done()));
            checksum.addEntry(index, entry);
        });
        if (done) {
            appliedIndex = index;
        }
        return done;
    }

    /** A copy, because JRaft still sends its own buffer to other nodes. */
    private static byte[] copyOf(ByteBuffer data) {
        byte[] entry = new byte[data.remaining()];
        data.duplicate().get(entry);
        return entry;
    }

    private static Optional<Proposal> proposalOf(Closure closure) {
        return closure instanceof PendingEntries.PendingEntry pendingEntry
                ? pendingEntry.takeProposal()
                : Optional.empty();
    }

    @Override
    public void onLeaderStart(long term) {
        currentLeader.set(self, term);
        boolean succeeded = runUnlessFailed("this node could not take over leadership in term " + term, () -> {
            leading = true;
            stateMachine.leadershipGained(new Term(term));
        });
        LOG.info("event=leadership-gained term={} fit={}", term, succeeded);
    }

    /**
     * Also called for a leadership that ended before its first entry was committed; the state machine was not notified of
     * that one.
     */
    @Override
    public void onLeaderStop(Status status) {
        currentLeader.clear();
        if (leading) {
            leading = false;
            boolean succeeded =
                    runUnlessFailed("this node could not step down as leader", stateMachine::leadershipLost);
            LOG.info("event=leadership-lost why=\"{}\" fit={}", status, succeeded);
        }
    }

    @Override
    public void onStartFollowing(LeaderChangeContext change) {
        currentLeader.set(change.getLeaderId(), change.getTerm());
        LOG.info("event=following leader={} term={}", change.getLeaderId().getEndpoint(), change.getTerm());
    }

    @Override
    public void onStopFollowing(LeaderChangeContext change) {
        currentLeader.clear();
    }

    @Override
    public void onSnapshotSave(SnapshotWriter writer, Closure done) {
        SnapshotSource[] source = new SnapshotSource[1];
        long index = appliedIndex;
        LogChecksum applied = checksum.latest();
        if (runUnlessFailed(
                "the state could not be copied for a snapshot", () -> source[0] = stateMachine.snapshot())) {
            snapshotWriter.execute(() -> done.run(save(index, applied, source[0], writer)));
        } else {
            done.run(new Status(RaftError.ESTATEMACHINE, "this node stops"));
        }
    }

    /**
     * Writes a snapshot. A disk error fails the snapshot, not the node: nothing is lost, the log keeps the entries,
     * and the next attempt may succeed. (JRaft stops the node only on EIO, so this returns another error.) A disk that
     * rejects log writes stops the node anyway.
     *
     * <p>JRaft does report EIO if it can't write its own small files afterwards, so space is reserved for them.
     */
    private Status save(long index, LogChecksum applied, SnapshotSource source, SnapshotWriter writer) {
        Path folder = Path.of(writer.getPath());
        long began = time.nanoTime();
        try (source) {
            if (!Files.isDirectory(folder)) {
                throw new IOException(
                        "can't create a folder in " + folder.getParent() + ": is the disk full or read-only?");
            }
            Path spare = folder.resolve("spare");
            DurableFiles.writeAtomically(spare, new byte[SPARE_BYTES]);
            SnapshotFiles.write(folder, source);
            SnapshotMetadata.write(folder, writer.getCurrentMeta());
            SnapshotChecksum.write(folder, writer.getCurrentMeta().getLastIncludedIndex(), applied);
            Files.delete(spare);
            meter.snapshotTaken(time.nanoTime() - began);
            SnapshotFiles.reportSize(folder, index, meter);
            return writer.addFile(SnapshotFiles.NAME)
                            && writer.addFile(SnapshotMetadata.NAME)
                            && writer.addFile(SnapshotChecksum.NAME)
                    ? Status.OK()
                    : new Status(RaftError.EINTERNAL, "the snapshot's files could not be added");
        } catch (IOException refused) {
            meter.snapshotFailed();
            LOG.error("event=snapshot-failed then=\"the log grows until a snapshot succeeds\"", refused);
            return new Status(RaftError.EAGAIN, "%s", refused);
        } catch (RuntimeException broken) {
            fatalErrorLatch.raise("the snapshot of the state could not be written", broken);
            return new Status(RaftError.ESTATEMACHINE, "%s", broken);
        }
    }

    @Override
    public boolean onSnapshotLoad(SnapshotReader reader) {
        SnapshotMeta meta = reader.load();
        long index = meta.getLastIncludedIndex();
        boolean installed = runUnlessFailed("the snapshot at entry " + index + " could not be installed", () -> {
            work.end(); // A large snapshot may need any time.
            SnapshotMetadata.verify(Path.of(reader.getPath()), meta);
            LogChecksum applied = SnapshotChecksum.read(Path.of(reader.getPath()), index);
            try (InputStream snapshot = SnapshotFiles.open(Path.of(reader.getPath()))) {
                stateMachine.installSnapshot(index, snapshot);
            }
            checksum.reset(applied);
            SnapshotFiles.reportSize(Path.of(reader.getPath()), index, meter);
        });
        if (installed) {
            appliedIndex = index;
            snapshotTrigger.snapshotInstalled(index);
        }
        if (hasStarted) {
            // JRaft closes only the reader of the start. It deletes no snapshot that has an open reader.
            Utils.closeQuietly(reader);
        }
        return installed;
    }

    @Override
    public void onError(RaftException error) {
        fatalErrorLatch.raise(
                "the log can't be read or written: " + error.getStatus() + "; check the disk, then start the node",
                error);
    }

    /**
     * Runs the action unless a fatal error has occurred; returns whether it succeeded. Also catches {@link Error},
     * because JRaft would log one and continue with the next entry.
     */
    @SuppressWarnings("CatchingUnchecked")
    private boolean runUnlessFailed(String otherwise, Action action) {
        if (fatalErrorLatch.isRaised()) {
            return false;
        }
        work.begin();
        try {
            action.run();
            return true;
        } catch (Throwable broken) {
            fatalErrorLatch.raise(otherwise, broken);
            return false;
        } finally {
            work.end();
        }
    }

    @FunctionalInterface
    private interface Action {
        void run() throws Exception;
    }

    /** Requests a snapshot when a given number of entries was applied since the last one. */
    static final class SnapshotTrigger {

        private final long interval;
        private final Runnable request;
        private final AtomicBoolean requested = new AtomicBoolean();
        private volatile long lastSnapshotIndex;

        SnapshotTrigger(long entries, Runnable snapshot) {
            this.interval = entries;
            this.request = snapshot;
        }

        void entryApplied(long index) {
            if (index - lastSnapshotIndex >= interval && requested.compareAndSet(false, true)) {
                request.run();
            }
        }

        /**
         * Records the end of an attempt at {@code index}, successful or not; the next is due the given number of
         * entries later.
         */
        void snapshotAttempted(long index) {
            lastSnapshotIndex = index;
            requested.set(false);
        }

        void snapshotInstalled(long index) {
            lastSnapshotIndex = index;
        }
    }
}
