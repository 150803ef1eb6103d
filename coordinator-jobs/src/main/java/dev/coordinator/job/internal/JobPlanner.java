package dev.coordinator.job.internal;

import dev.coordinator.job.internal.JobRecord.LastRun;
import dev.coordinator.job.internal.JobRecord.RunResult;
import dev.coordinator.job.internal.PendingRequests.EndedPause;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * One decision about a job, by a primary that doesn't run it at the moment. Pure.
 *
 * <p>Invariants, whatever the clocks do: A due time starts only if it is not in {@link UsedTimes}, and is added with its
 * start; only an interrupted run is repeated. {@link JobRecord#next} passes a due time only if that is started or
 * counted as missed, or lies within a pause.
 *
 * <p>The delay of a {@code fixedDelay} job begins again after a requested run. If the delay has passed during a pause,
 * the resume starts a run at once. A new job first runs after its {@code initialDelay}, which a restart doesn't begin
 * again.
 *
 * <p>When the schedule changes, a run that is already due is kept.
 */
public final class JobPlanner {

    /** A run that kills its process must not kill one primary after the other without end. */
    static final int MAX_REPEATS = 2;

    /** Missed due times are counted one by one, up to this number at once. */
    static final int MAX_COUNTED = 10_000;

    private final JobDefinition job;
    private final JobSchedule schedule;
    private final long now;
    private final PendingRequests requests;
    private final List<String> reports = new ArrayList<>();
    private final List<LostRuns> incidents = new ArrayList<>();
    private final Set<String> followed = new HashSet<>();

    private JobPlanner(JobDefinition job, PendingRequests requests, long now) {
        this.requests = requests;
        this.job = job;
        this.schedule = job.schedule();
        this.now = now;
    }

    /**
     * Record to commit. If its run is {@code RUNNING}, that run starts after the commit.
     *
     * @param reports warnings to log after the commit
     * @param followed prefixes of the requests that the same commit removes
     * @param isRequested whether the run starts only because an operator has requested it
     * @param incidents to report after the commit
     */
    public record JobStep(
            JobRecord record,
            List<String> reports,
            Set<String> followed,
            boolean isRequested,
            List<LostRuns> incidents) {}

    /** Returns what to commit; empty if the job only has to wait. */
    public static Optional<JobStep> plan(
            JobDefinition job,
            Optional<String> stored,
            PendingRequests requests,
            boolean mayBeOld,
            long epoch,
            long now) {
        JobPlanner planner = new JobPlanner(job, requests, now);
        Optional<JobRecord> before = stored.flatMap(JobRecord::parse);
        if (before.isEmpty()) {
            return Optional.of(planner.step(planner.first(stored), epoch, false));
        }
        JobRecord old = before.get();
        // The flag of the checkpoints is not enough: the first write of another job clears it.
        boolean restored = old.epoch() != epoch && (mayBeOld || RestoreMark.isOn(old, epoch));
        JobRecord scheduled = planner.advance(ZoneChange.follow(old, job.schedule(), now), restored);
        // A resume is followed first, in steps of its own, so that taking back a start never has to undo it.
        boolean runsNow = requests.runNow()
                && (restored
                        || requests.endedPauses().isEmpty()
                        || scheduled.run().result() == RunResult.RUNNING);
        JobRecord record = runsNow ? planner.runNow(scheduled, restored) : scheduled;
        return ZoneChange.mark(record, job.schedule(), now).equals(old) && !restored && planner.followed.isEmpty()
                ? Optional.empty()
                : Optional.of(planner.step(record, epoch, !record.equals(scheduled)));
    }

    private JobStep step(JobRecord record, long epoch, boolean isRequested) {
        return new JobStep(
                ZoneChange.mark(record, schedule, now).withEpoch(epoch), reports, followed, isRequested, incidents);
    }

    /** Starts the requested run, for a due time that no other run has. A run that starts anyway fulfils the request. */
    private JobRecord runNow(JobRecord record, boolean restored) {
        followed.add(JobNames.RUN);
        if (restored) {
            reports.add("a requested run is dropped, because it may have run after the restored backup");
            return record;
        }
        if (record.run().result() == RunResult.RUNNING) {
            return record;
        }
        long due = record.used().firstUnusedFrom(now);
        JobRecord running = record.withUsed(due, due, schedule).withRun(due, RunResult.RUNNING, 0);
        return schedule instanceof JobSchedule.FixedDelay ? running.withNext(due) : running;
    }

    /** Returns the record after the end of its run. */
    public static JobRecord finish(JobDefinition job, JobRecord started, boolean succeeded, long now) {
        LastRun run = started.run();
        JobRecord record = started.withRun(run.due(), succeeded ? RunResult.OK : RunResult.FAILED, run.repeats());
        return afterRun(record, job.schedule(), now);
    }

    /** A fixed delay begins when a run has ended, or when its interruption is noticed. */
    private static JobRecord afterRun(JobRecord record, JobSchedule schedule, long now) {
        return schedule instanceof JobSchedule.FixedDelay fixed
                ? record.withNext(record.used()
                        .firstOpenAfter(fixed.isRate() ? record.run().due() : now, schedule))
                : record;
    }

    /** Nothing is made up without a record: a damaged one may have been that of a finished run. */
    private JobRecord first(Optional<String> damaged) {
        damaged.ifPresent(text -> reports.add("its record was unreadable and is replaced; runs may have been missed"));
        return JobRecord.waitingFor(
                damaged.isEmpty() && schedule instanceof JobSchedule.FixedDelay fixed
                        ? now + fixed.initialDelay().toSeconds()
                        : schedule.after(now));
    }

    private JobRecord advance(JobRecord old, boolean restored) {
        LastRun run = old.run();
        // Another client, or a person, may have written the record without the used times.
        JobRecord record = run.result() == RunResult.NONE || old.used().contains(run.due())
                ? old
                : old.withUsed(run.due(), run.due(), schedule);
        if (run.result() == RunResult.RUNNING) {
            incidents.add(new LostRuns.InterruptedRun(run.due()));
            if (job.repeatsInterrupted()
                    && !restored
                    && !requests.paused()
                    && run.repeats() < MAX_REPEATS
                    && isInTime(run.due())) {
                reports.add("the run for " + text(run.due()) + " was interrupted, and starts again");
                return record.withRun(run.due(), RunResult.RUNNING, run.repeats() + 1);
            }
            reports.add("the run for " + text(run.due()) + " was interrupted, and is not repeated");
            record = record.withRun(run.due(), RunResult.INTERRUPTED, run.repeats())
                    .withTallies(record.missed(), record.interrupted().plus(1, now));
            record = afterRun(record, schedule, now);
        }
        if (record.used().contains(record.next())) {
            record = record.withNext(record.used().firstOpenAfter(record.next(), schedule));
        }
        if (!requests.endedPauses().isEmpty()) {
            if (!restored) {
                return resume(record);
            }
            followed.add(JobNames.RESUME);
        }
        if (requests.paused()) {
            return whilePaused(record, restored);
        }
        return record.next() <= now ? catchUp(record, now, restored) : realign(record);
    }

    private JobRecord whilePaused(JobRecord record, boolean restored) {
        if (restored) {
            // The pause may have ended after the backup, so nothing from before the restore may be made up.
            return record.next() <= now ? record.withUsed(record.next(), now, schedule) : record;
        }
        // Requested runs close gaps in the used times, so no due time from before the pause may stay open behind them.
        long lastBefore = Math.min(requests.currentPause().orElseThrow().at() - 1, now);
        return requests.runNow() && record.next() <= lastBefore ? catchUp(record, lastBefore, false) : record;
    }

    /** Follows the oldest pause that the record doesn't reflect yet. The request stays until that is the last one. */
    private JobRecord resume(JobRecord record) {
        List<EndedPause> pauses = requests.endedPauses();
        for (EndedPause earlier : pauses.subList(0, pauses.size() - 1)) {
            JobRecord after = skip(record, earlier, false);
            if (!after.equals(record)) {
                return after;
            }
        }
        return skip(record, pauses.getLast(), true);
    }

    /** Skips the due times within a pause. One that was due before it is still made up or counted, in an earlier step. */
    private JobRecord skip(JobRecord record, EndedPause pause, boolean isLast) {
        long end = Math.min(pause.to(), now);
        long lastBefore = Math.min(pause.from() - 1, end);
        if (record.next() <= lastBefore) {
            return requests.paused() && !requests.runNow() ? record : catchUp(record, lastBefore, false);
        }
        if (isLast) {
            followed.add(JobNames.RESUME);
        }
        long next =
                schedule instanceof JobSchedule.FixedDelay ? end : record.used().firstOpenAfter(end, schedule);
        return record.withNext(Math.max(record.next(), next));
    }

    /** Starts the latest due time up to {@code until}, and counts the earlier ones as missed. */
    private JobRecord catchUp(JobRecord record, long until, boolean restored) {
        UsedTimes used = record.used();
        List<Long> passed = new ArrayList<>();
        long due = record.next();
        while (due <= until && passed.size() <= MAX_COUNTED) {
            passed.add(due);
            due = used.firstOpenAfter(due, schedule);
        }
        boolean isComplete = due > until;
        OptionalLong latest = isComplete ? OptionalLong.of(passed.getLast()) : latestInTime(used, until);
        boolean starts = !restored && latest.isPresent() && isInTime(latest.getAsLong());
        int missed = passed.size() - (starts || !isComplete ? 1 : 0);
        if (missed > 0) {
            incidents.add(new LostRuns.MissedRuns(passed.getFirst(), passed.get(missed - 1), missed));
            reports.add(describeMissed(passed.subList(0, missed), isComplete)
                    + (restored ? ", unless the restored backup is too old to show that it ran" : ""));
        }
        JobRecord counted = record.withNext(used.firstOpenAfter(until, schedule))
                .withTallies(record.missed().plus(missed, now), record.interrupted());
        if (starts) {
            long start = latest.getAsLong();
            JobRecord running = counted.withUsed(start, start, schedule).withRun(start, RunResult.RUNNING, 0);
            return schedule instanceof JobSchedule.FixedDelay ? running.withNext(start) : running;
        }
        return restored ? counted.withUsed(record.next(), until, schedule) : counted;
    }

    /** Corrects the next due time after a change of the schedule, or after a primary whose clock was ahead. */
    private JobRecord realign(JobRecord record) {
        long next = record.used().firstOpenAfter(Math.max(now, record.zone().doneUntil()), schedule);
        if (schedule instanceof JobSchedule.FixedDelay fixed) {
            long first = record.run().result() == RunResult.NONE
                    ? now + fixed.initialDelay().toSeconds()
                    : now;
            long latest = Math.max(next, first);
            next = record.next() <= latest + 1 ? record.next() : latest; // The end of a run is rounded up.
        } else if (record.missed().at() > now) {
            next = latestInTime(record.used(), now).orElse(next); // That clock skipped it before its time.
        }
        return record.withNext(next)
                .withTallies(
                        record.missed().noLaterThan(now), record.interrupted().noLaterThan(now));
    }

    /** Returns the latest due time, if it may still start. Bisects, because a schedule only looks forward. */
    private OptionalLong latestInTime(UsedTimes used, long until) {
        long before = now - job.catchUp().toSeconds() - 1;
        long notBefore = until;
        while (notBefore - before > 1) {
            long middle = (before + notBefore) / 2;
            if (schedule.after(middle) <= until) {
                before = middle;
            } else {
                notBefore = middle;
            }
        }
        long latest = schedule.after(before);
        return latest <= until && !used.contains(latest) ? OptionalLong.of(latest) : OptionalLong.empty();
    }

    private boolean isInTime(long due) {
        return now - due <= job.catchUp().toSeconds();
    }

    private String describeMissed(List<Long> missed, boolean isComplete) {
        String first = text(missed.getFirst());
        if (!isComplete) {
            return "missed more than " + missed.size() + " runs from " + first + " to " + text(now);
        }
        return missed.size() == 1
                ? "missed the run for " + first
                : "missed " + missed.size() + " runs from " + first + " to " + text(missed.getLast());
    }

    private static String text(long seconds) {
        return Instant.ofEpochSecond(seconds).toString();
    }
}
