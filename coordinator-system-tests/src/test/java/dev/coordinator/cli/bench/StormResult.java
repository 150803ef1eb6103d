package dev.coordinator.cli.bench;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/**
 * Result of one {@link StormCase} for one contender.
 *
 * @param joined arriving instances that have had a response
 * @param seconds until all had joined, or the time limit
 * @param failedAttempts of the arriving instances
 * @param dropped connected instances that have lost their connection, or had no response within their timeout
 * @param unexpected responses that no instance of a healthy pool gets
 */
record StormResult(
        int joined, double seconds, long failedAttempts, int dropped, int lostLeases, List<String> unexpected) {

    static final Comparator<StormResult> BEST_FIRST = Comparator.comparingInt(StormResult::joined)
            .reversed()
            .thenComparingInt(StormResult::dropped)
            .thenComparingDouble(StormResult::seconds);

    /** Describes the median of each figure. */
    static String describe(StormCase storm, List<StormResult> runs) {
        return String.format(
                Locale.ROOT,
                "%.0f of %d joined in %.1f s, %.0f failed attempts, %.0f of %d connected instances dropped",
                median(runs, StormResult::joined),
                storm.arriving,
                median(runs, StormResult::seconds),
                median(runs, run -> (double) run.failedAttempts()),
                median(runs, StormResult::dropped),
                storm.connected);
    }

    private static double median(List<StormResult> runs, ToDoubleFunction<StormResult> figure) {
        return ComparisonTable.median(runs.stream().mapToDouble(figure).sorted().toArray());
    }
}
