package dev.coordinator.job.internal;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Due times that must never start again, as a few ranges in ascending order. It only grows.
 *
 * <p>The latest started time alone would not do: after a clock has jumped forward and back, nothing would run until
 * that time. The jump leaves a gap between two ranges, and a primary with a right clock continues in that gap.
 */
public record UsedTimes(List<TimeRange> ranges) {

    public static final UsedTimes NONE = new UsedTimes(List.of());
    public static final int MAX_RANGES = 4;

    /** Both ends belong to it. */
    public record TimeRange(long from, long to) {}

    public boolean contains(long time) {
        return ranges.stream().anyMatch(range -> range.from <= time && time <= range.to);
    }

    /** Returns the first due time after this time that is not used. */
    public long firstOpenAfter(long time, DueTimes schedule) {
        long due = schedule.after(time);
        for (TimeRange range : ranges) {
            if (range.from <= due && due <= range.to) {
                due = schedule.after(range.to);
            }
        }
        return due;
    }

    /** Returns this second, or the first later one that is not used. */
    public long firstUnusedFrom(long time) {
        long unused = time;
        for (TimeRange range : ranges) {
            if (range.from <= unused && unused <= range.to) {
                unused = range.to + 1;
            }
        }
        return unused;
    }

    /** Adds a range. Ranges without a due time between them become one. */
    public UsedTimes with(long from, long to, DueTimes schedule) {
        List<TimeRange> all = new ArrayList<>(ranges);
        all.add(new TimeRange(from, to));
        all.sort(Comparator.comparingLong(TimeRange::from));
        int next = 1;
        while (next < all.size()) {
            if (schedule.after(all.get(next - 1).to) >= all.get(next).from) {
                closeGapBefore(next, all);
            } else {
                next++;
            }
        }
        while (all.size() > MAX_RANGES) {
            closeGapBefore(
                    IntStream.range(1, all.size())
                            .boxed()
                            .min(Comparator.comparingDouble(i -> worth(all.get(i - 1).to, all.get(i).from, to)))
                            .orElseThrow(),
                    all);
        }
        return new UsedTimes(List.copyOf(all));
    }

    /**
     * Length of a gap in relation to its distance from the present, up to 1. The true time can lie in the gap of a jump
     * only while that is above a half.
     */
    private static double worth(long from, long to, long present) {
        return (double) (to - from) / Math.max(to - present, present - from);
    }

    private static void closeGapBefore(int index, List<TimeRange> all) {
        TimeRange later = all.remove(index);
        TimeRange earlier = all.get(index - 1);
        all.set(index - 1, new TimeRange(earlier.from, Math.max(earlier.to, later.to)));
    }
}
