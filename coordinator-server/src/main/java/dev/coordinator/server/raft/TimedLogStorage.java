package dev.coordinator.server.raft;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;
import com.codahale.metrics.Clock;
import com.codahale.metrics.SlidingTimeWindowArrayReservoir;
import dev.coordinator.server.replication.LogMetrics;
import dev.coordinator.server.replication.WriteLatency;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * JRaft's log storage with measured writes. Writes return when they are on the disk.
 *
 * <p>Caches the last entry: for each message to a follower JRaft looks up the previous entry, which it drops from its
 * own cache as soon as it is applied.
 */
final class TimedLogStorage extends RocksDBLogStorage {

    /**
     * How long old entries remain readable. JRaft checks that the log has an entry, reads it without its lock, and stops
     * the node if a snapshot has removed it in between.
     */
    static final Duration COMPACTION_DELAY = Duration.ofSeconds(5);

    private final WriteLatencyWindow times;
    private final FatalErrorLatch fatalErrorLatch;
    private final Time time;
    private final WorkMarker work = new WorkMarker();
    private volatile Optional<LastEntry> lastEntry = Optional.empty();
    private volatile Optional<LogPositionFile> position = Optional.empty();
    private volatile LongConsumer truncationListener = lastIndexKept -> {};

    /** The last entry before the latest write; only that write may be torn after a power cut. */
    private volatile long durableIndex;

    /** Removals of old entries that are not due yet, oldest first. */
    private final Deque<Compaction> compactions = new ConcurrentLinkedDeque<>();

    private record Compaction(long firstIndexKept, long dueNanos) {}

    /** The index is stored separately, because JRaft changes the id of its latest entry when it truncates the log. */
    private record LastEntry(long index, LogEntry entry) {

        /** Whether a write of these entries leaves this one as it is. */
        boolean precedes(List<LogEntry> entries) {
            return entries.isEmpty() || index < entries.getFirst().getId().getIndex();
        }
    }

    /** @param fatalErrorLatch raised if JRaft overwrites an applied entry */
    TimedLogStorage(
            String path, RaftOptions options, WriteLatencyWindow times, FatalErrorLatch fatalErrorLatch, Time time) {
        super(path, options);
        this.time = time;
        this.times = times;
        this.fatalErrorLatch = fatalErrorLatch;
    }

    /** Sets the listener that receives the last kept index when the end of the log is removed. */
    void onTruncation(LongConsumer listener) {
        truncationListener = listener;
    }

    /** Index of the last entry that the state machine would receive; 0 if there is none. JRaft's own entries may follow it. */
    long lastDataIndex() {
        for (long index = getLastLogIndex(); index >= getFirstLogIndex(); index--) {
            LogEntry entry = getEntry(index);
            if (entry == null || entry.getType() == EntryType.ENTRY_TYPE_DATA) {
                return entry == null ? 0 : index;
            }
        }
        return 0;
    }

    /** Starts to record in {@code folder} how far the log reaches. */
    void trackPosition(Path folder, LongSupplier applied) throws IOException {
        durableIndex = getLastLogIndex();
        LogPositionFile file = new LogPositionFile(folder, () -> Math.min(applied.getAsLong(), durableIndex), time);
        position = Optional.of(file);
        file.start();
    }

    @Override
    public int appendEntries(List<LogEntry> entries) {
        Optional<String> contradiction =
                entries.isEmpty() ? Optional.empty() : findOverwrittenEntry(entries.getFirst());
        if (contradiction.isPresent()) {
            fatalErrorLatch.raise(contradiction.get(), new IllegalStateException("JRaft overwrites an applied entry"));
            return 0;
        }
        if (!compactIfDue()) {
            return 0;
        }
        times.writeStarted();
        work.begin();
        try {
            // The leader looks the last entry up during this write, to send the new ones to its followers.
            lastEntry = lastEntry.filter(last -> last.precedes(entries));
            int appended = super.appendEntries(entries);

            if (appended > 0) {
                durableIndex = entries.getFirst().getId().getIndex() - 1;
                LogEntry latest = entries.get(appended - 1);
                lastEntry = Optional.of(new LastEntry(latest.getId().getIndex(), latest));
            }
            return appended;
        } finally {
            work.end();
            times.writeEnded();
        }
    }

    /**
     * Finds an entry that {@code next} would overwrite with different content. JRaft truncates the log before it
     * replaces entries, except if they were applied: then it only logs that, and appends the leader's entries over
     * them.
     */
    private Optional<String> findOverwrittenEntry(LogEntry next) {
        long index = next.getId().getIndex();
        long end = lastEntry.map(LastEntry::index).orElseGet(super::getLastLogIndex);
        LogEntry known = index <= end ? getEntry(index) : null;
        return known == null || isSameEntry(known, next)
                ? Optional.empty()
                : Optional.of("entry " + index + " of the leader's log, of term "
                        + next.getId().getTerm() + ", differs from the one that this node has applied, of term "
                        + known.getId().getTerm()
                        + ": a disk was reset to an older state or has lost writes; if this node stops again after a"
                        + " restart, "
                        + DataDirectory.replacementAdvice());
    }

    private static boolean isSameEntry(LogEntry one, LogEntry other) {
        return one.getId().getTerm() == other.getId().getTerm()
                && (one.getType() != EntryType.ENTRY_TYPE_DATA || Objects.equals(one.getData(), other.getData()));
    }

    @Override
    public @Nullable LogEntry getEntry(long index) {
        Optional<LastEntry> known = lastEntry;
        return known.isPresent() && known.get().index() == index ? known.get().entry() : super.getEntry(index);
    }

    /** Immediate only if the log does not reach the snapshot, because it would have a gap otherwise. */
    @Override
    public boolean truncatePrefix(long firstIndexKept) {
        if (firstIndexKept > getLastLogIndex() + 1) {
            compactions.clear();
            return compact(firstIndexKept);
        }
        compactions.add(new Compaction(firstIndexKept, times.nowNanos() + COMPACTION_DELAY.toNanos()));
        return compactIfDue();
    }

    private boolean compactIfDue() {
        long firstIndexKept = 0;
        while (!compactions.isEmpty() && compactions.getFirst().dueNanos() - times.nowNanos() <= 0) {
            firstIndexKept = compactions.removeFirst().firstIndexKept();
        }
        return firstIndexKept == 0 || compact(firstIndexKept);
    }

    private boolean compact(long firstIndexKept) {
        lastEntry = Optional.empty();
        return work.run(() -> super.truncatePrefix(firstIndexKept));
    }

    @Override
    public boolean truncateSuffix(long lastIndexKept) {
        lastEntry = Optional.empty();
        durableIndex = Math.min(durableIndex, lastIndexKept);
        truncationListener.accept(lastIndexKept);
        return work.run(() -> {
            position.ifPresent(file -> file.lowerTo(lastIndexKept));
            return getLastLogIndex() <= lastIndexKept || super.truncateSuffix(lastIndexKept);
        });
    }

    /**
     * Empties a log that contradicts a snapshot. JRaft's own method destroys the database and creates it again, so a
     * crash in between leaves no log. After a crash between these two steps, the next start repeats them.
     */
    @Override
    public boolean reset(long nextLogIndex) {
        compactions.clear();
        return truncateSuffix(nextLogIndex - 1) && compact(nextLogIndex);
    }

    /** The write in progress. */
    WorkMarker work() {
        return work;
    }

    @Override
    public void shutdown() {
        position.ifPresent(LogPositionFile::close);
        position = Optional.empty();
        Compaction last = compactions.peekLast();
        if (last != null) {
            compact(last.firstIndexKept());
        }
        super.shutdown();
    }

    /**
     * Latencies of the writes of the last minute. One thread writes; any thread may read.
     *
     * <p>A write to a hung disk does not end, so a write in progress counts with its duration so far.
     */
    static final class WriteLatencyWindow {

        private static final Duration WINDOW = Duration.ofMinutes(1);
        private static final long MAX_NANOS = TimeUnit.MICROSECONDS.toNanos((1 << 30) - 1);
        private static final long IDLE = Long.MIN_VALUE;

        private final Time time;
        private final LogMetrics meter;
        private final SlidingTimeWindowArrayReservoir finished;
        private volatile long startedNanos = IDLE;

        /**
         * @param meter receives the duration of each write
         */
        WriteLatencyWindow(LogMetrics meter, Time time) {
            this.time = time;
            this.meter = meter;
            this.finished = new SlidingTimeWindowArrayReservoir(WINDOW.toSeconds(), TimeUnit.SECONDS, new Clock() {
                @Override
                public long getTick() {
                    return time.nanoTime();
                }
            });
        }

        long nowNanos() {
            return time.nanoTime();
        }

        void writeStarted() {
            startedNanos = time.nanoTime();
        }

        void writeEnded() {
            long nanos = time.nanoTime() - startedNanos;
            startedNanos = IDLE;
            finished.update(nanos);
            meter.written(nanos);
        }

        WriteLatency summary() {
            long started = startedNanos;
            long[] nanos = finished.getSnapshot().getValues();
            if (started != IDLE) {
                nanos = Arrays.copyOf(nanos, nanos.length + 1);
                nanos[nanos.length - 1] = time.nanoTime() - started;
                Arrays.sort(nanos);
            }
            return new WriteLatency(
                    WINDOW, nanos.length, percentile(nanos, 50), percentile(nanos, 99), percentile(nanos, 100));
        }

        private static Duration percentile(long[] sorted, int percent) {
            return sorted.length == 0
                    ? Duration.ZERO
                    : Duration.ofNanos(Math.min(
                            MAX_NANOS, sorted[(int) (((long) sorted.length * percent + 99) / 100) - 1]));
        }
    }
}
