package dev.coordinator.server.metrics;

import dev.coordinator.lease.PoolName;
import dev.coordinator.server.metrics.MetricFactory.Point;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Findings about scheduled jobs, collected for one scrape. The first ones get series that name their jobs. */
public final class JobFindingCount {

    static final int MAX_SERIES = 1_000;

    private final Map<String, Integer> byKind = new HashMap<>();
    private final List<Point> series = new ArrayList<>();
    private int leftOut;

    /** Counts one finding of a job. */
    public void add(PoolName pool, String job, Enum<?> kind) {
        String label = CheckInMetrics.label(kind);
        byKind.merge(label, 1, Integer::sum);
        if (series.size() < MAX_SERIES) {
            series.add(new Point(1, List.of(pool.value(), job, label)));
        } else {
            leftOut++;
        }
    }

    int ofKind(String kind) {
        return byKind.getOrDefault(kind, 0);
    }

    List<Point> series() {
        return series;
    }

    int leftOut() {
        return leftOut;
    }
}
