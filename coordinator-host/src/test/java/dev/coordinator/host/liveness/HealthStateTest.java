package dev.coordinator.host.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.host.liveness.HealthChecker.HealthState;
import org.junit.jupiter.api.Test;

class HealthStateTest {

    private final HealthState health = new HealthState(3);

    @Test
    void itIsUnhealthyUntilTheFirstSuccess() {
        assertThat(health.isHealthy()).isFalse();
        assertThat(health.update(false)).isFalse();
        assertThat(health.update(true)).isTrue();
        assertThat(health.isHealthy()).isTrue();
    }

    @Test
    void consecutiveFailuresMakeItUnhealthyAndOneSuccessHealthy() {
        health.update(true);

        assertThat(health.update(false)).isFalse();
        assertThat(health.update(false)).isFalse();
        assertThat(health.update(true)).isFalse();
        assertThat(health.update(false)).isFalse();
        assertThat(health.update(false)).isFalse();
        assertThat(health.isHealthy()).isTrue();
        assertThat(health.update(false)).isTrue();
        assertThat(health.isHealthy()).isFalse();
        assertThat(health.update(false)).isFalse();
        assertThat(health.update(true)).isTrue();
    }
}
