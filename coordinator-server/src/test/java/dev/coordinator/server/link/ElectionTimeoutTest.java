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
        timeout.follow(ofMillis(roundTripMillis));

        assertThat(timeout.current()).hasMillis(timeoutMillis);
    }

    @Test
    void staysAsTheOperatorHasSetIt() {
        ElectionTimeout fixed = ElectionTimeout.fixed(ofMillis(600));

        assertThat(fixed.follow(ofMillis(300))).isFalse();
        assertThat(fixed.current()).hasMillis(600);
    }

    @Test
    void isHalvedWhileThereAreShortLeases() {
        assertThat(timeout.followLeases(true)).isTrue();
        assertThat(timeout.followLeases(true)).isFalse();
        assertThat(timeout.current()).hasMillis(300);
        assertThat(timeout.base()).hasMillis(600);
        assertThat(timeout.extension()).isZero();

        assertThat(timeout.followLeases(false)).isTrue();
        assertThat(timeout.current()).hasMillis(600);
        assertThat(timeout.ofNearNodes()).hasMillis(600);
    }

    @Test
    void slowLinkComesBeforeShortLeases() {
        timeout.followLeases(true);

        timeout.follow(ofMillis(80));
        assertThat(timeout.current()).hasMillis(1_500);
        assertThat(timeout.ofNearNodes()).hasMillis(300);

        timeout.follow(ofMillis(1));
        assertThat(timeout.current()).hasMillis(300);
    }

    @Test
    void shortLeasesChangeOnlyTheHeartbeatsOfAFixedTimeout() {
        ElectionTimeout fixed = ElectionTimeout.fixed(ofSeconds(2));

        fixed.followLeases(true);

        assertThat(fixed.current()).hasMillis(2_000);
        assertThat(fixed.ofNearNodes()).hasMillis(300);
    }

    @Test
    void jitterChangesNothing() {
        assertThat(timeout.follow(ofMillis(41))).isTrue();

        assertThat(timeout.follow(ofMillis(38))).isFalse();
        assertThat(timeout.follow(ofMillis(45))).isFalse();
    }

    @Test
    void returnsToTheBaseWhenTheLinksAreFastAgain() {
        timeout.follow(ofMillis(300));

        assertThat(timeout.follow(ofMillis(1))).isTrue();
        assertThat(timeout.extension()).isZero();
    }
}
