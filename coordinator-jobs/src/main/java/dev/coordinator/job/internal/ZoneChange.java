package dev.coordinator.job.internal;

import dev.coordinator.job.internal.JobRecord.ZoneMark;
import dev.coordinator.job.internal.JobSchedule.LocalTimes;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;

/**
 * Move of a job to another time zone, because its next primary has another one. As at a change of daylight saving time, each
 * local time of a job with a fixed time of day is due once. Pure.
 */
public final class ZoneChange {

    private ZoneChange() {}

    /** Returns the record with the local time of its next run, for the next primary. */
    public static JobRecord mark(JobRecord record, JobSchedule schedule, long now) {
        if (!(schedule instanceof LocalTimes times)
                || times.isDueTwice(LocalDateTime.ofInstant(Instant.ofEpochSecond(record.next()), times.zone()))) {
            return record.withZone(ZoneMark.NONE);
        }
        long doneUntil = record.zone().doneUntil();
        return record.withZone(new ZoneMark(localTime(record.next(), times), doneUntil > now ? doneUntil : 0));
    }

    /** Returns the record as if it had been written in the zone of this schedule. */
    static JobRecord follow(JobRecord record, JobSchedule schedule, long now) {
        long nextLocal = record.zone().nextLocal();
        if (!(schedule instanceof LocalTimes times) || nextLocal == 0 || nextLocal == localTime(record.next(), times)) {
            return record;
        }
        LocalDateTime local = LocalDateTime.ofEpochSecond(nextLocal, 0, ZoneOffset.UTC);
        long next = local.atZone(times.zone()).toEpochSecond();
        // If that is no due time, the schedule has changed too, perhaps in order to make up for the zone.
        if (times.isDueTwice(local) || times.isHourly(local) || times.after(next - 1) != next) {
            return record;
        }
        long passed = Math.max(record.zone().doneUntil(), Math.min(now, record.next() - 1));
        return record.withNext(next).withZone(new ZoneMark(nextLocal, passed + next - record.next()));
    }

    private static long localTime(long time, LocalTimes times) {
        return time
                + times.zone().getRules().getOffset(Instant.ofEpochSecond(time)).getTotalSeconds();
    }
}
