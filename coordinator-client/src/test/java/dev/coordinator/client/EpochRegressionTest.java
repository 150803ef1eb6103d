package dev.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class EpochRegressionTest {

    @Test
    void aLowerEpochIsReportedOnceButALateResponseIsNot() {
        EpochRegression regression = new EpochRegression();

        assertThat(regression.check(5, 7)).isEmpty();
        assertThat(regression.check(4, 6)).isEmpty();
        assertThat(regression.check(6, 0)).isEmpty();
        assertThat(regression.check(7, 1)).get().asString().contains("in epoch 1", "had epoch 7");
        assertThat(regression.check(8, 2)).isEmpty();
    }
}
