package dev.coordinator.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.PoolName;
import dev.coordinator.server.api.jobstatus.JobStatus.JobTrouble;
import org.junit.jupiter.api.Test;

final class JobFindingCountTest {

    @Test
    void findingsBeyondTheLimitOfSeriesAreStillCounted() {
        JobFindingCount count = new JobFindingCount();
        for (int i = 0; i < 1_003; i++) {
            count.add(new PoolName("pool-" + i), "backup", JobTrouble.FAILED);
        }

        assertThat(count.series()).hasSize(1_000);
        assertThat(count.series().get(0).labels()).containsExactly("pool-0", "backup", "failed");
        assertThat(count.leftOut()).isEqualTo(3);
        assertThat(count.ofKind("failed")).isEqualTo(1_003);
    }
}
