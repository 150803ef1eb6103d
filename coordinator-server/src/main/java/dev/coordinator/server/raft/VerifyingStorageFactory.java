package dev.coordinator.server.raft;

import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.codec.LogEntryCodecFactory;
import com.alipay.sofa.jraft.entity.codec.LogEntryDecoder;
import com.alipay.sofa.jraft.entity.codec.LogEntryEncoder;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import com.alipay.sofa.jraft.storage.SnapshotStorage;
import dev.coordinator.server.raft.SnapshotFiles.SnapshotMetadata;
import dev.coordinator.server.raft.TimedLogStorage.WriteLatencyWindow;
import dev.coordinator.server.replication.LogMetrics;
import dev.coordinator.server.replication.ReplicatedStateMachine;
import dev.coordinator.server.replication.WriteLatency;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Factory for JRaft's storage that verifies what it opens and measures writes.
 *
 * <p>JRaft logs an unreadable configuration entry and continues without it, and treats a lost vote as a first start.
 * Here both stop the node. So do a damaged vote, which JRaft would trust, and files that RocksDB would read only in
 * part, or not notice as missing.
 */
final class VerifyingStorageFactory extends DefaultJRaftServiceFactory {

    private final FatalErrorLatch fatalErrorLatch;
    private final WriteLatencyWindow writes;
    private final ReplicatedStateMachine stateMachine;
    private final SlowVotes slowVotes;
    private final LogMetrics meter;
    private final Time time;
    private volatile @Nullable TimedLogStorage log;
    private volatile @Nullable VoteFile meta;

    VerifyingStorageFactory(
            FatalErrorLatch fatalErrorLatch,
            ReplicatedStateMachine stateMachine,
            SlowVotes slowVotes,
            LogMetrics meter,
            Time time) {
        this.slowVotes = slowVotes;
        this.time = time;
        this.stateMachine = stateMachine;
        this.meter = meter;
        this.fatalErrorLatch = fatalErrorLatch;
        writes = new WriteLatencyWindow(meter, time);
    }

    @Override
    public LogStorage createLogStorage(String uri, RaftOptions options) {
        try {
            RocksDbFileVerifier.prepareForOpening(Path.of(uri));
        } catch (RocksDbFileVerifier.DamagedFileException damagedFileException) {
            throw new IllegalStateException(
                    damagedFileException.getMessage() + "; " + DataDirectory.replacementAdvice(), damagedFileException);
        } catch (IOException unreadable) {
            throw new IllegalStateException("the log in " + uri + " can't be read: " + unreadable, unreadable);
        }
        TimedLogStorage created = new TimedLogStorage(uri, options, writes, fatalErrorLatch, time);
        RocksDbTuning.pinTableFormat(created);
        log = created;
        return created;
    }

    /**
     * Called when the log is open. A node stores its term before the first entry of that term, so a log without one
     * has lost it.
     */
    @Override
    public RaftMetaStorage createRaftMetaStorage(String uri, RaftOptions options) {
        LogStorage open = log;
        boolean remembersEntries = open != null && open.getLastLogIndex() > 0;
        if (remembersEntries && !Files.exists(Path.of(uri, VoteFile.NAME))) {
            throw new IllegalStateException("there is a log, but its term and vote are missing in " + uri + "; "
                    + DataDirectory.replacementAdvice());
        }
        VoteFile created = VoteFile.open(Path.of(uri), slowVotes, time);
        meta = created;
        return created;
    }

    /** Called when the log is open, and before the node takes part in anything. */
    @Override
    public SnapshotStorage createSnapshotStorage(NodeOptions options) {
        TimedLogStorage open = log;
        if (open != null && options.getFsm() instanceof JRaftStateMachineAdapter machine) {
            Path folder = Path.of(options.getRaftMetaUri());
            try {
                long snapshot = SnapshotMetadata.latestIndex(Path.of(options.getSnapshotUri()));
                LogPositionFile.requireNoLostEntries(folder, Math.max(open.getLastLogIndex(), snapshot));
                open.trackPosition(folder, machine::appliedIndex);
                machine.replayEndsAt(open.lastDataIndex());
                open.onTruncation(machine::logTruncated);
            } catch (IOException missing) {
                throw new IllegalStateException(
                        missing.getMessage() + "; " + DataDirectory.replacementAdvice(), missing);
            }
        }
        return new VerifyingSnapshotStorage(options, stateMachine, meter, time);
    }

    /** Latency of the latest writes to the log. */
    WriteLatency writes() {
        return writes.summary();
    }

    /** Number of the write in progress, of term and vote or else of the log; see {@link WorkMarker}. */
    long write() {
        VoteFile vote = meta;
        TimedLogStorage entries = log;
        if (vote == null || entries == null) {
            return WorkMarker.IDLE;
        }
        long voteWrite = vote.work().current();
        return voteWrite == WorkMarker.IDLE ? entries.work().current() : -voteWrite;
    }

    /** The highest known term; 0 if there is none yet. */
    long term() {
        RaftMetaStorage open = meta;
        return open == null ? 0 : open.getTerm();
    }

    /** For a node that never started; one that did closes its log itself. */
    void close() {
        LogStorage open = log;
        if (open != null) {
            open.shutdown();
        }
    }

    @Override
    public LogEntryCodecFactory createLogEntryCodecFactory() {
        LogEntryCodecFactory lenient = super.createLogEntryCodecFactory();
        return new LogEntryCodecFactory() {
            @Override
            public LogEntryEncoder encoder() {
                return lenient.encoder();
            }

            @Override
            public LogEntryDecoder decoder() {
                return bytes -> decodeStrictly(lenient.decoder(), bytes);
            }
        };
    }

    private @Nullable LogEntry decodeStrictly(LogEntryDecoder lenient, byte[] bytes) {
        LogEntry entry = lenient.decode(bytes);
        if (entry == null || entry.isCorrupted()) {
            fatalErrorLatch.raise(
                    "an entry of the log is damaged",
                    new IllegalStateException(entry == null ? "not an entry" : "wrong checksum at " + entry.getId()));
        }
        return entry;
    }
}
