package dev.coordinator.server.api.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.server.api.cluster.ClusterEndpoint.TruncatedMetrics;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TruncatedMetricsTest {

    private static final String UP = "# HELP up Whether it is.\n# TYPE up gauge\nup 1\n";
    private static final String POOLS = "# TYPE pools gauge\npools{pool=\"a\"} 1\npools{pool=\"bü\"} 2\n";
    private static final String LATE =
            "# HELP late_seconds How late.\n# TYPE late_seconds counter\nlate_seconds_total 3.0\n";

    @Test
    void metricsWithinTheLimitAreUnchanged() {
        String all = UP + POOLS + LATE;

        assertThat(TruncatedMetrics.truncate(all, all.length() + 1)).isEqualTo(new TruncatedMetrics(all, List.of()));
    }

    @Test
    void largestFamiliesAreLeftOutAsAWholeAndNamed() {
        assertThat(POOLS.length()).isLessThan(LATE.length());

        assertThat(TruncatedMetrics.truncate(UP + POOLS + LATE, UP.length() + POOLS.length() + 1))
                .isEqualTo(new TruncatedMetrics(UP + POOLS, List.of("late_seconds")));
        assertThat(TruncatedMetrics.truncate(UP + POOLS + LATE, UP.length()))
                .isEqualTo(new TruncatedMetrics(UP, List.of("late_seconds", "pools")));
    }

    @Test
    void limitCountsBytesAndNotCharacters() {
        assertThat(TruncatedMetrics.truncate(POOLS, POOLS.length()).leftOut()).containsExactly("pools");
        assertThat(TruncatedMetrics.truncate(POOLS, POOLS.length() + 1).leftOut())
                .isEmpty();
    }

    @Test
    void emptyPageStaysEmpty() {
        assertThat(TruncatedMetrics.truncate("", 10)).isEqualTo(new TruncatedMetrics("", List.of()));
    }
}
