package dev.coordinator.job.internal;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** Due times of a job. */
public sealed interface JobSchedule extends DueTimes {

    /**
     * A run is due a fixed time after the end of the last one.
     *
     * @param initialDelay from the first record of the job to its first run
     * @param isRate whether the delay begins at the due time of the last run instead
     */
    record FixedDelay(Duration delay, Duration initialDelay, boolean isRate) implements JobSchedule {

        public FixedDelay(Duration delay, Duration initialDelay) {
            this(delay, initialDelay, false);
        }

        @Override
        public long after(long seconds) {
            return seconds + delay.toSeconds();
        }
    }

    /** What happens to due times that a change of daylight saving time skips or repeats. */
    enum DaylightSaving {
        /** Skipped times are not due, and repeated ones are due twice. */
        FOLLOW_THE_CLOCK,
        /** Skipped times are due at the moment of the change, and repeated ones the first time only. */
        RUN_ONCE,
        /** As {@link #RUN_ONCE}, but a job that is due in every hour of the day also runs in the repeated one. */
        RUN_ONCE_UNLESS_HOURLY
    }

    /**
     * Runs are due at local times.
     *
     * @param nextLocal returns the first matching time after its argument, in a calendar without daylight saving time
     */
    record LocalTimes(UnaryOperator<LocalDateTime> nextLocal, ZoneId zone, DaylightSaving daylightSaving)
            implements JobSchedule {

        public LocalTimes(UnaryOperator<LocalDateTime> nextLocal, ZoneId zone) {
            this(nextLocal, zone, DaylightSaving.RUN_ONCE_UNLESS_HOURLY);
        }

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
                    if (overlap == null || overlap.getOffsetBefore().equals(offset) || isDueTwice(local)) {
                        return due;
                    }
                    from = overlap.getDateTimeBefore().toEpochSecond(offset) - 1;
                } else if (daylightSaving != DaylightSaving.FOLLOW_THE_CLOCK
                        && change.isGap()
                        && local.isBefore(change.getDateTimeAfter())) {
                    return change.toEpochSecond();
                } else {
                    from = change.toEpochSecond() - 1;
                    offset = change.getOffsetAfter();
                    change = zone.getRules().nextTransition(change.getInstant());
                }
            }
        }

        boolean isDueTwice(LocalDateTime repeated) {
            return switch (daylightSaving) {
                case FOLLOW_THE_CLOCK -> true;
                case RUN_ONCE -> false;
                case RUN_ONCE_UNLESS_HOURLY -> isHourly(repeated);
            };
        }

        boolean isHourly(LocalDateTime local) {
            return IntStream.range(0, 24)
                    .mapToObj(local::withHour)
                    .allMatch(time -> nextLocal.apply(time.minusSeconds(1)).equals(time));
        }
    }
}
