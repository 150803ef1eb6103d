package dev.coordinator.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.ClusterTime;
import dev.coordinator.server.Clocks;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.testing.SearchDepth;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Timestamps of a leader: they count from the time that was applied when its leadership began, and never run faster
 * than the monotonic clock.
 */
@Tag("search")
final class LeaderClockTest {

    private final ManualTime time = new ManualTime();
    private final LeaderClock clock = new LeaderClock(time);

    @Test
    void stampIsTheAppliedTimeAtTheStartPlusTheElapsedTime() {
        clock.start(new ClusterTime(50_000));
        time.advance(Duration.ofMillis(700));

        assertThat(read(50_000)).isEqualTo(50_700);
        assertThat(clock.nextTimestamp(new ClusterTime(50_000)).wallMillis()).isEqualTo(time.millis());
    }

    @Test
    void newLeadershipCountsFromItsOwnStart() {
        clock.start(new ClusterTime(50_000));
        time.advance(Duration.ofSeconds(10));

        clock.start(new ClusterTime(50_100));
        time.advance(Duration.ofMillis(5));

        assertThat(read(50_100)).isEqualTo(50_105);
    }

    @Test
    void newLeaderCountsFromTheArrivalOfTheLastEntry() {
        clock.entriesArrived();
        time.advance(Duration.ofMillis(400));
        clock.entriesArrived();
        time.advance(Duration.ofMillis(900));

        clock.start(new ClusterTime(50_000));

        assertThat(read(50_000)).isEqualTo(50_900);
    }

    @Test
    void longElectionCountsAsTwoSeconds() {
        clock.entriesArrived();
        time.advance(Duration.ofHours(1));
        clock.start(new ClusterTime(50_000));

        assertThat(read(50_000)).isEqualTo(52_000);
        time.advance(Duration.ofMillis(10));
        assertThat(read(52_000)).isEqualTo(52_010);
    }

    /** As after a transfer that has timed out. */
    @Test
    void nodeThatLeadsAgainCountsNoTimeTwice() {
        clock.entriesArrived();
        time.advance(Duration.ofMillis(900));
        clock.start(new ClusterTime(0));
        long own = read(0);

        clock.start(new ClusterTime(own));

        assertThat(read(own)).isEqualTo(900);
    }

    @Test
    void fractionsOfAMillisecondDoNotCount() {
        clock.start(new ClusterTime(0));
        time.advance(Duration.ofNanos(1_999_999));

        assertThat(read(0)).isEqualTo(1);
    }

    @Test
    void stampIsNeverMoreThanTwoSecondsAfterTheLastApplied() {
        clock.start(new ClusterTime(1_000));
        time.advance(Duration.ofHours(1));

        assertThat(read(1_000)).isEqualTo(3_000);
    }

    @Test
    void timeAboveTheLimitIsDroppedAndNotMadeUpForLater() {
        clock.start(new ClusterTime(0));
        time.advance(Duration.ofMinutes(1));
        read(0);
        time.advance(Duration.ofMillis(100));

        assertThat(read(2_000)).isEqualTo(2_100);
        assertThat(clock.estimatedTime()).isEqualTo(new ClusterTime(2_100));
    }

    @Test
    void stallWithoutAnyReadingIsDroppedToo() {
        clock.start(new ClusterTime(0));
        time.advance(Duration.ofMinutes(1));

        assertThat(read(500)).isEqualTo(2_500);
        time.advance(Duration.ofMillis(10));
        assertThat(read(2_500)).isEqualTo(2_510);
    }

    @Test
    void clockThatWrapsAroundContinues() {

        LeaderClock wrapping = new LeaderClock(Clocks.overflowingAfter(Duration.ofMillis(1), time));
        wrapping.start(new ClusterTime(0));
        time.advance(Duration.ofMillis(1_500));

        assertThat(wrapping.nextTimestamp(new ClusterTime(0)).time().millis()).isEqualTo(1_500);
    }

    /** Random advances, stalls, applies, entries of other leaders and leaderships; every stamp is compared with all earlier ones. */
    @Test
    void clusterTimeNeverRunsFasterThanTheMonotonicClockOverAnyInterval() {
        for (long seed = 0; seed < SearchDepth.times(300); seed++) {
            new Run(seed).run();
        }
    }

    private long read(long appliedMillis) {
        return clock.nextTimestamp(new ClusterTime(appliedMillis)).time().millis();
    }

    private static final class Run {
        private final long seed;
        private final Random random;
        private final ManualTime time = new ManualTime();
        private final LeaderClock clock;
        private final Deque<Long> inFlight = new ArrayDeque<>();
        private long applied;
        private long last;
        /** Cluster time after everything in flight is applied. */
        private long reached;
        /** Largest lead of the clock over a stamp so far, in nanoseconds. */
        private long maxLead = Long.MIN_VALUE / 2;

        Run(long seed) {
            this.seed = seed;
            random = new Random(seed);
            time.advance(Duration.ofNanos(random.nextInt(1_000_000_000)));
            clock = new LeaderClock(time);
            clock.start(new ClusterTime(0));
        }

        void run() {
            for (int step = 0; step < 500; step++) {
                time.advance(Duration.ofNanos(
                        random.nextInt(10) == 0 ? random.nextLong(20_000_000_000L) : random.nextLong(3_000_000)));
                switch (random.nextInt(9)) {
                    case 8 -> follow();
                    case 0 -> lead();
                    case 1, 2, 3 -> apply();
                    default -> stamp(clock);
                }
            }
        }

        /** Entries in flight are applied first, or lost; or applied later, if the node led in the same term before. */
        private void lead() {
            while (!inFlight.isEmpty() && random.nextBoolean()) {
                apply();
            }
            if (random.nextBoolean()) {
                inFlight.clear();
                reached = applied;
            }
            last = applied;
            clock.start(new ClusterTime(applied));
        }

        /** Another leader with the same clock appends entries. They arrive later, or in a snapshot. Then this one leads. */
        private void follow() {
            while (!inFlight.isEmpty()) {
                apply();
            }
            for (int left = 1 + random.nextInt(3); left > 0; left--) {
                LeaderClock other = new LeaderClock(time);
                other.start(new ClusterTime(applied));
                pause();
                stamp(other);
                pause();
                if (random.nextBoolean()) {
                    clock.entriesArrived();
                } else {
                    clock.stateReplaced();
                }
                apply();
            }
            pause();
            lead();
        }

        private void pause() {
            time.advance(Duration.ofNanos(random.nextLong(3_000_000_000L)));
        }

        private void apply() {
            if (!inFlight.isEmpty()) {
                applied = Math.max(applied, inFlight.remove());
            }
        }

        private void stamp(LeaderClock leader) {
            long now = time.nanoTime();
            long stamp = leader.nextTimestamp(new ClusterTime(applied)).time().millis();
            assertThat(stamp).as("seed %d", seed).isBetween(last, applied + LeaderClock.MAX_AHEAD_MILLIS);
            reached = Math.max(reached, stamp);
            // Equivalent: since every earlier stamp, cluster time advanced by no more than the elapsed time. Rounding
            // down hides less than a millisecond.
            long lead = now - reached * 1_000_000;
            assertThat(lead).as("seed %d", seed).isGreaterThan(maxLead - 1_000_000);
            maxLead = Math.max(maxLead, lead);
            last = stamp;
            inFlight.add(stamp);
        }
    }
}
