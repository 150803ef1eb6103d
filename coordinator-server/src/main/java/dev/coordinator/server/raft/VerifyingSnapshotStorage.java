package dev.coordinator.server.raft;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.SnapshotCopierOptions;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotWriter;
import com.alipay.sofa.jraft.util.Utils;
import dev.coordinator.common.net.RateLimiter;
import dev.coordinator.server.replication.LogMetrics;
import dev.coordinator.server.replication.ReplicatedStateMachine;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * JRaft's snapshot storage, for snapshots that may be damaged and disks that may be full.
 *
 * <p>JRaft replaces a node's snapshot with a received one before it reads that. Here it is verified first, and damage
 * fails only the transfer. {@link SnapshotSendCheck} is the leader's side.
 */
final class VerifyingSnapshotStorage extends LocalSnapshotStorage {

    private static final Logger LOG = LoggerFactory.getLogger(VerifyingSnapshotStorage.class);
    private final RateLimiter logLimiter;

    /** The leader would send the same files again with its next heartbeat. */
    private static final long PAUSE_AFTER_DAMAGE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Path folder;
    private final RaftOptions options;
    private final ReplicatedStateMachine stateMachine;
    private final LogMetrics meter;
    private final Time time;
    private volatile Optional<Download> download = Optional.empty();
    private volatile long pausedUntilNanos;
    private volatile boolean wasOpened;

    VerifyingSnapshotStorage(NodeOptions options, ReplicatedStateMachine stateMachine, LogMetrics meter, Time time) {
        super(options.getSnapshotUri(), options.getSnapshotTempUri(), options.getRaftOptions());
        this.time = time;
        this.logLimiter = RateLimiter.ofLogLines(time);
        this.pausedUntilNanos = time.nanoTime();
        this.folder = Path.of(options.getSnapshotUri());
        this.options = options.getRaftOptions();
        this.stateMachine = stateMachine;
        this.meter = meter;
    }

    /**
     * For this node's own snapshots. JRaft stops the node if it can't create the directory. Here the attempt continues,
     * and fails when the state is written.
     */
    @Override
    public SnapshotWriter create() {
        SnapshotWriter made = super.create(true);
        return made == null ? new LocalSnapshotWriter(folder.resolve("not-made").toString(), this, options) : made;
    }

    /** For received snapshots. */
    @Override
    public @Nullable SnapshotWriter create(boolean fromEmpty) {
        SnapshotWriter made = super.create(fromEmpty);
        return made == null ? null : new DownloadWriter(made.getPath(), download.orElseThrow());
    }

    @Override
    public @Nullable SnapshotCopier startToCopyFrom(String uri, SnapshotCopierOptions copierOptions) {
        Download next = new Download();
        next.setStorage(this);
        if (time.nanoTime() - pausedUntilNanos < 0 || !next.init(uri, copierOptions)) {
            return null;
        }
        download = Optional.of(next);
        next.start();
        return next;
    }

    /**
     * The first call is part of the start, and must fail for unreadable metadata. Later that would stop a leader whose
     * state is sound, so the damage is left to {@link SnapshotSendCheck}.
     */
    @Override
    public @Nullable SnapshotReader open() {
        if (!wasOpened) {
            wasOpened = true;
            return super.open();
        }
        SnapshotReader reader;
        try {
            reader = super.open();
        } catch (RuntimeException unreadable) {
            reader = null;
        }
        long index = getLastSnapshotIndex();
        return index == 0 || (reader != null && isAt(reader.load(), index)) ? reader : unreadable(reader, index);
    }

    private static boolean isAt(@Nullable SnapshotMeta meta, long index) {
        return meta != null && meta.getLastIncludedIndex() == index;
    }

    /** A reader that has only the index. Nothing can be fetched from it. */
    private SnapshotReader unreadable(@Nullable SnapshotReader wrong, long index) {
        Utils.closeQuietly(wrong);
        String path = folder.resolve(Snapshot.JRAFT_SNAPSHOT_PREFIX + index).toString();
        return new LocalSnapshotReader(this, null, null, options, path) {
            @Override
            public SnapshotMeta load() {
                return SnapshotMeta.newBuilder()
                        .setLastIncludedIndex(index)
                        .setLastIncludedTerm(0)
                        .build();
            }

            @Override
            public String generateURIForCopy() {
                return "";
            }

            @Override
            public void close() {}
        };
    }

    /** Transfer of a snapshot from the leader. */
    private static final class Download extends LocalSnapshotCopier {

        private static final String LEADER_CANNOT_READ = "Fail to read from path=";

        /** JRaft stops this node on EIO, even if the error is that of the leader's disk. */
        @Override
        public int getCode() {
            return String.valueOf(getErrorMsg()).contains(LEADER_CANNOT_READ)
                    ? RaftError.EAGAIN.getNumber()
                    : super.getCode();
        }
    }

    /** Writer of a received snapshot. JRaft ignores its errors when it closes it, so the download gets them too. */
    private final class DownloadWriter extends LocalSnapshotWriter {

        private final Download source;

        DownloadWriter(String path, Download source) {
            super(path, VerifyingSnapshotStorage.this, options);
            this.source = source;
        }

        @Override
        public void close(boolean keepDataOnError) throws IOException {
            if (isOk()) {
                verify();
            }
            try {
                super.close(keepDataOnError);
            } catch (IOException notStored) {
                source.setError(RaftError.EIO, "%s", notStored);
                throw notStored;
            }
        }

        private void verify() {
            try {
                SnapshotFiles.verify(Path.of(getPath()), getSnapshotIndex(), stateMachine);
            } catch (IOException damaged) {
                setError(RaftError.EAGAIN, "%s", damaged);
                if (source.isOk()) { // Otherwise it was cancelled, which interrupts the reading.
                    source.setError(RaftError.EAGAIN, "%s", damaged);
                    reportDamage(damaged);
                }
            }
        }

        private void reportDamage(IOException damaged) {
            pausedUntilNanos = time.nanoTime() + PAUSE_AFTER_DAMAGE_NANOS;
            meter.snapshotDamaged();
            if (logLimiter.tryAcquire()) {
                LOG.error("event=snapshot-rejected index={} why=\"{}\"", getSnapshotIndex(), damaged.toString());
            }
        }
    }
}
