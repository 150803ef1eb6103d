package dev.coordinator.host.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.host.guard.StopTimeBudget.LeaseSettings;
import dev.coordinator.host.guard.StopTimeBudget.StopDeadlines;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolSettings;
import dev.coordinator.v1.TimingSource;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StopTimeBudgetTest {

    private static final StopTimeBudget.LeaseSettings DEFAULTS = settings(120_000, 12_000, 30_000);
    private static final StopTimeBudget.LeaseSettings SHORT = settings(3_000, 300, 1_000);

    @Test
    void theProgramIsKilledBeforeTheLeaseEnds() {
        StopTimeBudget budget = new StopTimeBudget(Duration.ofSeconds(10));

        assertThat(budget.deadlines(5_000, Duration.ofSeconds(100))).isEqualTo(new StopDeadlines(13_975, 14_975));
    }

    @Test
    void withTooLittleTimeToStopTheProgramIsKilled() {
        StopTimeBudget budget = new StopTimeBudget(Duration.ofSeconds(10));

        assertThat(budget.deadlines(5_000, Duration.ofSeconds(4))).isEqualTo(new StopDeadlines(5_000, 5_375));
        assertThat(budget.deadlines(5_000, Duration.ofMillis(100))).isEqualTo(new StopDeadlines(5_000, 5_000));
        assertThat(budget.deadlines(5_000, Duration.ofMillis(100)).killAt()).isLessThanOrEqualTo(5_000);
    }

    /** The times are in milliseconds. An empty TTL stands for unknown settings. */
    @ParameterizedTest
    @CsvSource({
        // TTL, the work's own time, after a failure, before the lease ends, planned
        "120000,  10000,  10000, 10000,  10000",
        "120000,  90000,  38750, 12000,  38750",
        " 10000,  10000,   3000,  1000,  10000",
        " 10000,  90000,   3000,  1000,  38750",
        "  5000,  90000,   1375,  1000,  38750",
        "  5000,    500,    500,   500,    500",
        "600000, 300000, 194750, 60000, 194750",
        "      ,  90000,  90000, 10000,  38750",
    })
    void aShortLeaseShortensEachStopButAPlannedOne(Long ttl, long own, long stop, long beforeLeaseEnd, long planned) {
        Optional<LeaseSettings> lease =
                Optional.ofNullable(ttl).map(millis -> LeaseSettings.ofNewPool(Optional.of(Duration.ofMillis(millis))));

        assertThat(StopTimeBudget.of(Optional.empty(), Duration.ofMillis(own), lease))
                .isEqualTo(new StopTimeBudget(
                        Duration.ofMillis(stop),
                        Duration.ofMillis(beforeLeaseEnd),
                        Duration.ofMillis(planned),
                        ttl == null));
    }

    @Test
    void aStopTimeoutHoldsForEachKindOfStop() {
        assertThat(ofProgram(Optional.of(Duration.ofMillis(500)), Optional.of(SHORT)))
                .isEqualTo(new StopTimeBudget(Duration.ofMillis(500)));
    }

    @ParameterizedTest
    @CsvSource({"60000, 10000", "9000, 6000", "300, 600"})
    void aPlannedStopEndsBeforeItsHandoverIsCancelledButIsNoShorterThanOneAfterAFailure(long limit, long planned) {
        assertThat(ofProgram(Optional.empty(), Optional.of(SHORT)).plannedWithin(Optional.of(Duration.ofMillis(limit))))
                .isEqualTo(Duration.ofMillis(planned));
    }

    @ParameterizedTest
    @CsvSource({
        "TIMING_SOURCE_APPLICATION, 60, 60",
        "TIMING_SOURCE_APPLICATION, 5, 10",
        "TIMING_SOURCE_OPERATOR, 60, 10"
    })
    void aStopTimeoutMayCountOnALongerStatedLeaseUnlessAnOperatorOverridesIt(
            TimingSource source, long stated, long expected) {
        Pool pool = Pool.newBuilder()
                .setTimingSource(source)
                .setSettings(PoolSettings.newBuilder().setLeaseTtlMs(10_000))
                .build();

        assertThat(LeaseSettings.expected(pool, Optional.of(Duration.ofSeconds(stated)))
                        .ttl())
                .hasSeconds(expected);
    }

    @Test
    void aStopTimeoutBeyondTheLeaseIsRejected() {
        Optional<StopTimeBudget.LeaseSettings> leaseSettings = Optional.of(DEFAULTS);

        assertThat(ofProgram(Optional.of(Duration.ofMillis(38_750)), leaseSettings)
                        .stop())
                .isEqualTo(Duration.ofMillis(38_750));
        assertThatThrownBy(() -> ofProgram(Optional.of(Duration.ofMillis(38_751)), leaseSettings))
                .hasMessageContainingAll("--stop-timeout", "38.75s", "38.751s", "2m", "12s", "30s");
    }

    @Test
    void aLeaseThatLeavesNoTimeToStopIsRejected() {
        assertThatThrownBy(() -> ofProgram(Optional.empty(), Optional.of(settings(1_000, 200, 300))))
                .hasMessageContainingAll("1s", "200ms", "300ms");
    }

    /** Otherwise every check-in that comes just in time would stop the program. */
    @Test
    void theLongestStopTimeoutLeavesRoomForTheNextCheckIn() {
        for (StopTimeBudget.LeaseSettings leaseSettings : new StopTimeBudget.LeaseSettings[] {DEFAULTS, SHORT}) {
            StopTimeBudget longest = new StopTimeBudget(leaseSettings.maxStopTime());
            Duration left = leaseSettings.ttl().minus(leaseSettings.margin()).minus(leaseSettings.interval());

            assertThat(longest.fitsInto(left)).isTrue();
            assertThat(longest.fitsInto(left.minusMillis(1))).isFalse();
        }
    }

    @Test
    void aShorterLeaseShortensTheStopTimeout() {
        StopTimeBudget budget = new StopTimeBudget(Duration.ofSeconds(10));

        assertThat(budget.cappedFor(Duration.ofSeconds(108))).isEqualTo(budget);
        assertThat(budget.cappedFor(Duration.ofMillis(2_700)).stop()).isEqualTo(Duration.ofMillis(650));
        assertThat(budget.cappedFor(Duration.ofMillis(90)).stop()).isZero();
    }

    @Test
    void onlyForAPoolWithUnknownSettingsTheFirstLeaseMayShortenTheStopTimeout() {
        StopTimeBudget known = ofProgram(Optional.empty(), Optional.of(DEFAULTS));
        StopTimeBudget unknown = ofProgram(Optional.empty(), Optional.empty());

        assertThat(known.mayBeCappedFor(Duration.ofMillis(13_500))).isFalse();
        assertThat(unknown.mayBeCappedFor(Duration.ofMillis(13_500))).isTrue();
        assertThat(unknown.mayBeCappedFor(Duration.ofMillis(3_749)))
                .as("with less than a second to stop")
                .isFalse();
    }

    /** Whatever the first lease is, and even if it is never renewed. */
    @Test
    void aProgramStartedWithTheFirstLeaseHasItsWholeTimeToStopBeforeTheLeaseEnds() {
        for (long first = 3_750; first < 20_500; first += 250) {
            Duration lease = Duration.ofMillis(first);
            StopTimeBudget budget =
                    ofProgram(Optional.empty(), Optional.empty()).cappedFor(lease);
            StopDeadlines deadlines = budget.deadlines(5_000, lease);

            assertThat(budget.fitsInto(lease)).isTrue();
            assertThat(deadlines.isTimeToStop(5_000)).isFalse();
            assertThat(deadlines.killAt() - deadlines.stopAt()).isEqualTo(StopTimeBudget.hundredths(budget.stop()));
            assertThat(deadlines.killAt())
                    .isLessThanOrEqualTo(5_000 + StopTimeBudget.hundredths(lease.minus(StopTimeBudget.RESERVE)));
        }
    }

    private static StopTimeBudget.LeaseSettings settings(long ttl, long margin, long interval) {
        return new StopTimeBudget.LeaseSettings(
                Duration.ofMillis(ttl), Duration.ofMillis(margin), Duration.ofMillis(interval));
    }

    @Test
    void theFirstHostOfAPoolRunsAsFarIntoItsLeaseAsTheSecond() {
        Duration lease = Duration.ofSeconds(18);
        StopTimeBudget first = ofProgram(Optional.empty(), Optional.empty()).cappedFor(lease);
        StopTimeBudget second =
                ofProgram(Optional.empty(), Optional.of(LeaseSettings.ofNewPool(Optional.of(Duration.ofSeconds(20)))));

        assertThat(first.correctedBy(second).deadlines(0, lease)).isEqualTo(second.deadlines(0, lease));
    }

    private static StopTimeBudget ofProgram(Optional<Duration> asked, Optional<LeaseSettings> settings) {
        return StopTimeBudget.of(asked, StopTimeBudget.DEFAULT, settings);
    }
}
