package dev.coordinator.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ApplyBacklogTest {

    private final ApplyBacklog backlog = new ApplyBacklog();

    @Test
    void entriesThatWaitForTenSamplesAreWorkInProgress() {
        sample(9);
        assertThat(backlog.current()).isEqualTo(WorkMarker.IDLE);

        sample(1);
        assertThat(backlog.current()).isEqualTo(100);

        backlog.observe(200, 100, false);
        assertThat(backlog.current()).isEqualTo(WorkMarker.IDLE);
    }

    @Test
    void aRestCountsForTheSamplesThatItReplaces() {
        backlog.observe(100, 0, true);
        assertThat(backlog.isBehind()).as("at the first sight").isFalse();
        sample(4);
        assertThat(backlog.isBehind()).isTrue();
        assertThat(backlog.current()).isEqualTo(WorkMarker.IDLE);

        sample(1);

        assertThat(backlog.current()).isEqualTo(100);
    }

    private void sample(int times) {
        for (int i = 0; i < times; i++) {
            backlog.observe(100, 0, false);
        }
    }
}
