package dev.coordinator.server.api.checkin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.CommandResult.NextCheckIn;
import dev.coordinator.server.api.checkin.CheckInProtoMapper.CheckInJitter;
import dev.coordinator.server.replication.Urgency;
import java.util.LongSummaryStatistics;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class CheckInJitterTest {

    private final CheckInJitter checkInJitter = new CheckInJitter(new SplittableRandom(7));

    @Test
    void checkInIntervalsVaryByTenPercentInBothDirections() {
        NextCheckIn next = new NextCheckIn(10_000, false);

        long[] reported = LongStream.range(0, 10_000)
                .map(i -> checkInJitter.delayMillis(next))
                .toArray();

        assertThat(LongStream.of(reported).min().orElseThrow()).isBetween(9_000L, 9_100L);
        assertThat(LongStream.of(reported).max().orElseThrow()).isBetween(10_900L, 11_000L);
        assertThat(LongStream.of(reported).average().orElseThrow()).isBetween(9_950.0, 10_050.0);
    }

    /** Guarantee 6: 120 s of TTL, less 12 s of margin and these 33 s, are 75 s. */
    @Test
    void twoRoutineRenewalsAreCommittedWithinElevenTenthsOfTheInterval() {
        LongSummaryStatistics delays = LongStream.range(0, 10_000)
                .map(i -> checkInJitter.delayMillis(new NextCheckIn(30_000, false)))
                .summaryStatistics();

        assertThat(delays.getMin()).isBetween(27_000L, 27_100L);
        assertThat(delays.getMax() + 2 * Urgency.LONGEST_WAIT.toMillis()).isBetween(32_900L, 33_000L);
        assertThat(delays.getAverage()).as("evenly spread").isBetween(29_350.0, 29_450.0);
    }

    @Test
    void exactTimeIsNotVaried() {
        assertThat(LongStream.range(0, 100).map(i -> checkInJitter.delayMillis(new NextCheckIn(1_234, true))))
                .containsOnly(1_234L);
    }

    @Test
    void noCheckInIsRequestedBeforeTheMinimum() {
        assertThat(LongStream.range(0, 1_000).map(i -> checkInJitter.delayMillis(new NextCheckIn(50, false))))
                .allMatch(millis -> millis >= 50);
    }

    @Test
    void sameSeedGivesTheSameJitter() {
        CheckInJitter same = new CheckInJitter(new SplittableRandom(7));
        NextCheckIn next = new NextCheckIn(30_000, false);

        assertThat(LongStream.range(0, 100)
                        .map(i -> checkInJitter.delayMillis(next))
                        .boxed())
                .containsExactlyElementsOf(LongStream.range(0, 100)
                        .map(i -> same.delayMillis(next))
                        .boxed()
                        .toList());
    }
}
