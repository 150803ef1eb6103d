package dev.coordinator.server.api.cluster;

import com.google.common.collect.EvictingQueue;
import com.google.common.collect.Lists;
import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.v1.ActivityPeriod;
import java.util.List;
import java.util.Queue;

/** Recent activity in the memory of a node: the last changes, and one sample a second. Thread-safe. */
public final class ActivityLog {

    private static final int MAX_CHANGES = 256;
    private static final int MAX_SAMPLES = 1_800;
    public static final int MAX_PERIODS = 120;

    /** An older change is replayed from the log, and doesn't belong to the current sample. */
    private static final long CURRENT_MILLIS = 60_000;

    /** A change with the index of its log entry. */
    public record LoggedChange(long logIndex, Change change) {}

    private final Queue<LoggedChange> changes = EvictingQueue.create(MAX_CHANGES);
    private final Queue<ActivityPeriod> samples = EvictingQueue.create(MAX_SAMPLES);
    private int failovers;
    private int handovers;
    private long sampleCount;

    /** Called by the thread that applies the log. */
    public synchronized void record(long logIndex, List<Change> applied, long wallMillis) {
        for (Change change : applied) {
            changes.add(new LoggedChange(logIndex, change));
            boolean isMove = change.kind() == ChangeKind.GRANTED && change.cause() != ChangeCause.FIRST;
            if (isMove && wallMillis - change.wallMillis() < CURRENT_MILLIS) {
                handovers += change.isPlanned() ? 1 : 0;
                failovers += change.isPlanned() ? 0 : 1;
            }
        }
    }

    /** Adds a sample, with the grants since the last one. */
    public synchronized void sample(ActivityPeriod.Builder sample) {
        samples.add(sample.setFailovers(failovers).setHandovers(handovers).build());
        sampleCount++;
        failovers = 0;
        handovers = 0;
    }

    /** Newest first. */
    public synchronized List<LoggedChange> changes() {
        return List.copyOf(changes).reversed();
    }

    /** Merges the samples. A period keeps its samples from one call to the next, so that a chart doesn't jitter. */
    public List<ActivityPeriod> periods() {
        List<ActivityPeriod> all;
        long first;
        synchronized (this) {
            all = List.copyOf(samples);
            first = sampleCount - all.size();
        }
        int each = Math.max(1, Math.ceilDiv(all.size(), MAX_PERIODS));
        int skipped = Math.min(all.size(), Math.floorMod(-first, each));
        return Lists.partition(all.subList(skipped, all.size()), each).stream()
                .map(ActivityLog::merge)
                .toList();
    }

    private static ActivityPeriod merge(List<ActivityPeriod> parts) {
        return ActivityPeriod.newBuilder()
                .setEndMs(parts.getLast().getEndMs())
                .setLengthMs(
                        parts.stream().mapToInt(ActivityPeriod::getLengthMs).sum())
                .setCheckIns(
                        parts.stream().mapToInt(ActivityPeriod::getCheckIns).sum())
                .setFailovers(
                        parts.stream().mapToInt(ActivityPeriod::getFailovers).sum())
                .setHandovers(
                        parts.stream().mapToInt(ActivityPeriod::getHandovers).sum())
                .setCommitUs((int) parts.stream()
                        .mapToInt(ActivityPeriod::getCommitUs)
                        .filter(micros -> micros > 0)
                        .average()
                        .orElse(0))
                .build();
    }
}
