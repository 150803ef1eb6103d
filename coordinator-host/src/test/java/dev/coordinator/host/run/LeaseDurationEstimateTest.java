package dev.coordinator.host.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.Lease;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class LeaseDurationEstimateTest {

    private final LeaseDurationEstimate lengths = new LeaseDurationEstimate();

    @Test
    void aLeaseWasRenewedWhenMoreOfItRemains() {
        saw(7, 900);
        saw(7, 800);
        assertThat(lengths.latestRenewal()).isEmpty();

        saw(7, 2_600);
        saw(7, 2_500);
        assertThat(lengths.latestRenewal()).contains(Duration.ofMillis(2_600));
    }

    @Test
    void anotherEpochStartsANewEstimate() {
        saw(7, 900);
        saw(7, 2_600);

        saw(8, 2_700);

        assertThat(lengths.latestRenewal()).isEmpty();
    }

    @Test
    void afterAChangeOfSettingsTheLatestRenewalCounts() {
        saw(7, 80_000);
        saw(7, 108_000);
        saw(7, 10_000);
        saw(7, 1_700);
        assertThat(lengths.latestRenewal()).contains(Duration.ofSeconds(108));

        saw(7, 2_700);
        assertThat(lengths.latestRenewal()).contains(Duration.ofMillis(2_700));
    }

    private void saw(long epoch, long millis) {
        lengths.observe(new Lease(new Epoch(epoch), Duration.ofMillis(millis)));
    }
}
