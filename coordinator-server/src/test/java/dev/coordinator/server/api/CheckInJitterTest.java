package dev.coordinator.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.CommandResult.NextCheckIn;
import dev.coordinator.server.api.CheckInProtoMapper.CheckInJitter;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class CheckInJitterTest {

    private final CheckInJitter checkInJitter = new CheckInJitter(new SplittableRandom(7));

    @Test
    void checkInIntervalsVaryByTenPercentInBothDirections() {
        NextCheckIn next = new NextCheckIn(30_000, false);

        long[] reported = LongStream.range(0, 10_000)
                .map(i -> checkInJitter.delayMillis(next))
                .toArray();

        assertThat(LongStream.of(reported).min().orElseThrow()).isBetween(27_000L, 27_100L);
        assertThat(LongStream.of(reported).max().orElseThrow()).isBetween(32_900L, 33_000L);
        assertThat(LongStream.of(reported).average().orElseThrow()).isBetween(29_900.0, 30_100.0);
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
