package dev.coordinator.server.link;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ElectionTimeoutTest {

    private final ElectionTimeout timeout = ElectionTimeout.followingLinks(ElectionTimeout.DEFAULT);

    @ParameterizedTest
    @CsvSource({"0, 600", "39, 600", "40, 1200", "80, 1500", "150, 1900", "300, 2800", "500, 4000", "1900, 4000"})
    void followsTheRoundTrip(long roundTripMillis, long timeoutMillis) {
        timeout.follow(ofMillis(roundTripMillis), 0);

        assertThat(timeout.current()).hasMillis(timeoutMillis);
    }

    @Test
    void staysAsTheOperatorHasSetIt() {
        ElectionTimeout fixed = ElectionTimeout.fixed(ofMillis(600));

        assertThat(fixed.follow(ofMillis(300), 0)).isFalse();
        assertThat(fixed.current()).hasMillis(600);
    }

    @Test
    void jitterChangesNothing() {
        assertThat(timeout.follow(ofMillis(41), 0)).isTrue();

        assertThat(timeout.follow(ofMillis(38), 0)).isFalse();
        assertThat(timeout.follow(ofMillis(45), 0)).isFalse();
    }

    @Test
    void returnsToTheBaseWhenTheLinksHaveBeenFastForTenSeconds() {
        timeout.follow(ofMillis(300), 0);

        assertThat(timeout.follow(ofMillis(1), ofSeconds(10).toNanos() - 1)).isFalse();
        assertThat(timeout.follow(ofMillis(1), ofSeconds(10).toNanos())).isTrue();
        assertThat(timeout.extension()).isZero();
    }

    @Test
    void changesOnceWhileSlowAndFastResponsesAlternate() {
        assertThat(timeout.follow(ofMillis(80), 0)).isTrue();

        for (int second = 1; second < 60; second++) {
            assertThat(timeout.follow(
                            ofMillis(second % 5 == 0 ? 80 : 1),
                            ofSeconds(second).toNanos()))
                    .isFalse();
        }
    }
}
