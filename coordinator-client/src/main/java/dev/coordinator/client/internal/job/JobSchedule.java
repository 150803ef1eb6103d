package dev.coordinator.client.internal.job;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** Due times of a job. */
public sealed interface JobSchedule {

    /** Returns the first due time after this one. */
    long after(long seconds);

    /**
     * A run is due a fixed time after the end of the last one.
     *
     * @param initialDelay from the first record of the job to its first run
     */
    record FixedDelay(Duration delay, Duration initialDelay) implements JobSchedule {

        @Override
        public long after(long seconds) {
            return seconds + delay.toSeconds();
        }
    }

    /**
     * Runs are due at local times. Times that daylight saving time skips are due at the moment of the change. Times
     * that it repeats are due the first time only, unless the job is due in every hour of the day.
     *
     * @param nextLocal returns the first matching time after its argument, in a calendar without such changes
     */
    record LocalTimes(UnaryOperator<LocalDateTime> nextLocal, ZoneId zone) implements JobSchedule {

        @Override
        public long after(long seconds) {
            long from = seconds;
            ZoneOffset offset = zone.getRules().getOffset(Instant.ofEpochSecond(from));
            ZoneOffsetTransition change = zone.getRules().nextTransition(Instant.ofEpochSecond(from));
            while (true) {
                LocalDateTime local = nextLocal.apply(LocalDateTime.ofEpochSecond(from, 0, offset));
                long due = local.toEpochSecond(offset);
                if (change == null || due < change.toEpochSecond()) {
                    ZoneOffsetTransition overlap = zone.getRules().getTransition(local);
                    if (overlap == null || overlap.getOffsetBefore().equals(offset) || isHourly(local)) {
                        return due;
                    }
                    from = overlap.getDateTimeBefore().toEpochSecond(offset) - 1;
                } else if (change.isGap() && local.isBefore(change.getDateTimeAfter())) {
                    return change.toEpochSecond();
                } else {
                    from = change.toEpochSecond() - 1;
                    offset = change.getOffsetAfter();
                    change = zone.getRules().nextTransition(change.getInstant());
                }
            }
        }

        private boolean isHourly(LocalDateTime local) {
            return IntStream.range(0, 24)
                    .mapToObj(local::withHour)
                    .allMatch(time -> nextLocal.apply(time.minusSeconds(1)).equals(time));
        }
    }
}
