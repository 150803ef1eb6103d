package dev.coordinator.cli.pool;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.cli.text.Style;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolSettings;
import dev.coordinator.v1.PoolState;
import org.junit.jupiter.api.Test;

/** An overdue primary is never green, even if its node reports no findings. */
final class OverduePrimaryTest {

    @Test
    void primaryThatWasSilentForAMinuteIsAWarning() {
        assertThat(PoolText.style(silentFor(60_000))).isEqualTo(Style.WARNING);
        assertThat(PoolText.summary(silentFor(60_000))).isEqualTo("renewal overdue");
        assertThat(PoolText.style(silentFor(33_000))).isEqualTo(Style.GOOD);
    }

    private static Pool silentFor(long millis) {
        return PoolText.withOverdue(Pool.newBuilder()
                .setState(PoolState.POOL_STATE_HELD)
                .setSettings(PoolSettings.newBuilder().setLeaseTtlMs(120_000).setCheckInIntervalMs(30_000))
                .setLeaseRemainingMs(120_000 - millis)
                .build());
    }
}
