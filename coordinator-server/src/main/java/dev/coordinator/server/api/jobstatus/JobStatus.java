package dev.coordinator.server.api.jobstatus;

import com.google.protobuf.Timestamp;
import dev.coordinator.common.text.WallTimeText;
import dev.coordinator.job.internal.JobNames;
import dev.coordinator.job.internal.JobRecord;
import dev.coordinator.job.internal.JobRecord.RunResult;
import dev.coordinator.job.internal.PastRuns;
import dev.coordinator.job.internal.PastRuns.PastRun;
import dev.coordinator.job.internal.PendingRequests;
import dev.coordinator.job.internal.RecordWithRuns;
import dev.coordinator.lease.Change;
import dev.coordinator.lease.JobEvent;
import dev.coordinator.lease.JobEvent.RunOutcome;
import dev.coordinator.lease.JobRoom;
import dev.coordinator.lease.JobsView.InstanceReport;
import dev.coordinator.lease.PoolView;
import dev.coordinator.lease.ReportedJobs.JobOrigin;
import dev.coordinator.lease.ReportedJobs.ReportedJob;
import dev.coordinator.v1.Job;
import dev.coordinator.v1.JobResult;
import dev.coordinator.v1.JobRun;
import dev.coordinator.v1.Suspension;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A scheduled job, as a node reads it from its checkpoints and from what the instances announce; see {@code
 * docs/reference/job-records.md}. Clients write these, so any text can be there. No lease rule depends on them.
 *
 * @param job without its findings
 * @param troubles what needs attention, as text for people
 * @param ofLastRun those that no later run has ended. An operator who has paused the job knows of them
 * @param silentPrimary the primary, if it doesn't announce jobs and so follows no request of an operator
 */
public record JobStatus(
        Job job, Map<JobTrouble, String> troubles, Set<JobTrouble> ofLastRun, Optional<String> silentPrimary) {

    /** Added to the TTL, which a failover may need, before a run counts as overdue. */
    private static final long GRACE_MILLIS = 10_000;

    private static final long RECENT_MILLIS = Duration.ofDays(1).toMillis();

    /** Kinds of findings about a job. Their names are values of labels in metrics. */
    public enum JobTrouble {
        OVERDUE,
        INTERRUPTED,
        MISSED,
        /** No run has succeeded since one has failed. */
        FAILED,
        UNREADABLE,
        /** A run has failed within the last day, and a later one has succeeded. */
        FAILED_RECENTLY,
        /** No primary has the job. */
        NOT_RUN,
        /** Its instances disagree about its schedule, its time zone or its file. */
        DIFFERS,
        /** It is paused, but an instance would run it. */
        PAUSE_IGNORED
    }

    /** Returns the jobs of a pool, by name. */
    public static List<JobStatus> allOf(PoolView pool, long wallMillis) {
        return read(pool, _ -> true, wallMillis);
    }

    public static Optional<JobStatus> of(PoolView pool, String job, long wallMillis) {
        return read(pool, job::equals, wallMillis).stream().findFirst();
    }

    private static List<JobStatus> read(PoolView pool, Predicate<String> isWanted, long wallMillis) {
        if (pool.jobInstances().isEmpty() && pool.checkpoints().values().isEmpty()) {
            return List.of();
        }
        AnnouncedJobs announced = new AnnouncedJobs(pool);
        List<Descriptions> descriptions = pool.jobs().reports().stream()
                .sorted(Comparator.comparing((InstanceReport each) -> !each.holdsLease())
                        .thenComparing(each -> !each.live()))
                .map(each -> new Descriptions(each.holdsLease(), each.report().jobsByName()))
                .toList();
        Stream<String> stored = pool.checkpoints().values().keySet().stream()
                .filter(name -> name.startsWith(JobNames.RECORD) || name.startsWith(JobNames.PAUSE))
                .map(name -> name.substring(name.indexOf('/') + 1));
        return Stream.concat(stored, announced.names())
                .distinct()
                .limit(JobRoom.MAX_JOBS)
                .filter(isWanted)
                .filter(name -> pool.live() > 0
                        || !new PendingRequests(pool.checkpoints().values(), name).hasMoved())
                .sorted()
                .map(name -> new StatusReader(name, pool, announced, descriptions, wallMillis).read())
                .toList();
    }

    /** The jobs in the report of an instance. */
    private record Descriptions(boolean isOfPrimary, Map<String, ReportedJob> byName) {}

    /**
     * Returns how the hosts of a crontab differ. They compare their files in a pool without a job, so that a difference
     * is one finding and not one for each job.
     */
    public static Optional<String> hostDifference(PoolView pool) {
        return pool.jobInstances().isEmpty() ? Optional.empty() : new AnnouncedJobs(pool).hostDifference();
    }

    public String name() {
        return job.getName();
    }

    public boolean hasFailed() {
        return troubles.containsKey(JobTrouble.FAILED) || troubles.containsKey(JobTrouble.FAILED_RECENTLY);
    }

    /** Builds the status of one job. */
    private static final class StatusReader {

        private final String name;
        private final PoolView pool;
        private final AnnouncedJobs announced;

        /** Those of the primary first, then those of live instances. */
        private final List<Descriptions> descriptions;

        private final PendingRequests requests;
        private final long wallMillis;
        private final JobOrigin origin;

        /** The job as people know it, with the word "job". */
        private final String label;

        /** Its runs that have gone wrong, newest first. */
        private final List<Change> events;

        private final Job.Builder job = Job.newBuilder();
        private final Map<JobTrouble, String> troubles = new EnumMap<>(JobTrouble.class);
        private final Set<JobTrouble> ofLastRun = EnumSet.noneOf(JobTrouble.class);

        StatusReader(
                String name, PoolView pool, AnnouncedJobs announced, List<Descriptions> descriptions, long wallMillis) {
            this.descriptions = descriptions;
            this.name = name;
            this.pool = pool;
            this.announced = announced;
            this.requests = new PendingRequests(pool.checkpoints().values(), name);
            this.wallMillis = wallMillis;
            this.events = pool.jobs().changes().reversed().stream()
                    .filter(change -> change.job().orElseThrow().job().equals(name))
                    .toList();
            this.origin = descriptions.stream()
                    .flatMap(each -> Stream.ofNullable(each.byName().get(name)))
                    .map(ReportedJob::origin)
                    .findFirst()
                    .or(() -> latest(_ -> true).map(JobEvent::origin))
                    .orElse(JobOrigin.UNKNOWN);
            this.label = JobEventText.job(name, origin);
        }

        JobStatus read() {
            boolean isPaused = requests.paused() && announced.silentPrimary().isEmpty();
            String record = pool.checkpoints().values().get(JobNames.RECORD + name);
            if (record == null) {
                job.setResult(JobResult.JOB_RESULT_NONE);
            } else {
                RecordWithRuns.parse(record)
                        .ifPresentOrElse(
                                valid -> readRecord(valid.record(), valid.history(), isPaused), this::reportUnreadable);
            }
            job.setName(name).setPool(pool.name().value()).setPaused(isPaused).setRunRequested(requests.runNow());
            requests.currentPause()
                    .ifPresent(pause -> job.setPause(Suspension.newBuilder()
                            .setSince(Timestamp.newBuilder().setSeconds(pause.at()))
                            .setActor(pause.by())
                            .setComment(pause.reason())));
            readAnnouncements(record != null);
            readReports();
            checkBackground();
            checkRequestedRun();
            job.setStartsSoon(startsSoon()).setWithoutPrimary(pool.primary().isEmpty());
            return new JobStatus(job.build(), troubles, isPaused ? Set.of() : ofLastRun, announced.silentPrimary());
        }

        private void readAnnouncements(boolean hasRecord) {
            announced
                    .schedule(name)
                    .ifPresent(schedule -> job.setSchedule(schedule.text()).setTimeZone(schedule.zone()));
            announced.difference(name).ifPresent(text -> troubles.put(JobTrouble.DIFFERS, label + ": " + text));
            if (!job.getPaused() || pool.primary().isPresent()) {
                announced
                        .whyNotRun(name, hasRecord)
                        .ifPresent(why -> troubles.put(JobTrouble.NOT_RUN, label + " doesn't run: " + why));
            }
            if (job.hasPause()) {
                String outcome = job.getPaused() ? "would continue on " : "continues on the primary ";
                announced
                        .silentInstance()
                        .ifPresent(id -> troubles.put(
                                JobTrouble.PAUSE_IGNORED,
                                label + " " + outcome + id + ", which doesn't follow its pause"));
            }
        }

        private void readReports() {
            if (!origin.equals(JobOrigin.UNKNOWN)) {
                job.setSource(JobMessages.source(origin));
            }
            // An interruption without output must not hide the error of the failure before it.
            Optional<JobEvent> last = latest(event -> event.outcome() != RunOutcome.MISSED);
            Optional<JobEvent> failure = latest(event -> event.outcome() == RunOutcome.FAILED);
            if (last.isPresent()
                    && last.get().outcome() == RunOutcome.INTERRUPTED
                    && last.get().errorOutput().isEmpty()
                    && failure.isPresent()
                    && !failure.get().errorOutput().isEmpty()) {
                last = failure;
            }
            last.ifPresent(event -> job.setLastIncident(JobMessages.incident(event)));
            descriptions.stream()
                    .filter(Descriptions::isOfPrimary)
                    .flatMap(primary -> Stream.ofNullable(primary.byName().get(name)))
                    .forEach(reported -> {
                        job.setTimeLimitMs(reported.timeLimitMillis())
                                .setStoppable(reported.stoppable())
                                .setHoldable(true)
                                .setHeldForMs(pool.jobs().heldForMillis());
                        reported.background()
                                .filter(background -> isPrimary(background.epoch()))
                                .ifPresent(background -> job.setBackground(JobMessages.background(background)));
                    });
        }

        /** The record shows such a run as finished, so only its event tells that its work was cut off. */
        private void checkBackground() {
            for (Change change : events) {
                JobEvent event = change.job().orElseThrow();
                if (event.background() && isRecent(change.wallMillis())) {
                    troubles.putIfAbsent(
                            event.outcome() == RunOutcome.INTERRUPTED
                                    ? JobTrouble.INTERRUPTED
                                    : JobTrouble.FAILED_RECENTLY,
                            label + ": " + JobEventText.outcome(event));
                }
            }
        }

        private Optional<JobEvent> latest(Predicate<JobEvent> filter) {
            return events.stream()
                    .flatMap(change -> change.job().stream())
                    .filter(filter)
                    .findFirst();
        }

        private Optional<JobEvent> eventOf(JobRun run) {
            return latest(
                    each -> !each.background() && each.due() == run.getDue().getSeconds());
        }

        /** The record of a run says only that it has failed, also if it was stopped. */
        private JobRun withIncidentKind(JobRun run) {
            Optional<JobEvent> event = run.getResult() == JobResult.JOB_RESULT_FAILED ? eventOf(run) : Optional.empty();
            return event.map(found -> run.toBuilder()
                            .setIncidentKind(JobMessages.incident(found).getKind())
                            .build())
                    .orElse(run);
        }

        /** Where and why a run has failed. */
        private String cause(JobRun run) {
            Optional<JobEvent> event = eventOf(run);
            String reason = event.map(each -> switch (each.outcome()) {
                        case TIMED_OUT -> " at its time limit";
                        case STOPPED -> " because an operator stopped it";
                        case FAILED, INTERRUPTED, MISSED -> "";
                    })
                    .orElse("");
            return place(run) + reason + event.map(JobEventText::lastError).orElse("");
        }

        private void checkRequestedRun() {
            long requestedAt = requests.runRequestedAt() * 1000;
            if (job.getRunRequested() && job.getResult() != JobResult.JOB_RESULT_RUNNING && isLate(requestedAt)) {
                troubles.putIfAbsent(
                        JobTrouble.OVERDUE,
                        label + ": the run that was requested at " + WallTimeText.of(requestedAt) + " has not started");
            }
        }

        private boolean startsSoon() {
            long next = job.getNextRun().getSeconds();
            boolean isDue = job.hasNextRun()
                    && next * 1000 - wallMillis <= JobTiming.SOON_SECONDS * 1000
                    && !JobTiming.isFrequent(job);
            return (isDue || job.getRunRequested())
                    && !JobTiming.isHeld(job)
                    && pool.primary().isPresent()
                    && !troubles.containsKey(JobTrouble.OVERDUE)
                    && !troubles.containsKey(JobTrouble.NOT_RUN);
        }

        private void reportUnreadable() {
            job.setResult(JobResult.JOB_RESULT_UNREADABLE);
            troubles.put(JobTrouble.UNREADABLE, "the checkpoint " + JobNames.RECORD + name + " is not a valid record");
        }

        private void readRecord(JobRecord record, PastRuns history, boolean isPaused) {
            JobResult stored = toProto(record.run().result());
            long next = record.next();
            long due = record.run().due();
            boolean isRunning = stored == JobResult.JOB_RESULT_RUNNING;
            boolean isWriterPrimary = isPrimary(record.epoch());
            job.setResult(isRunning && !isWriterPrimary ? JobResult.JOB_RESULT_INTERRUPTED : stored)
                    .setMissed(record.missed().count())
                    .setInterrupted(record.interrupted().count());
            // A fixed delay begins only after the run.
            if (!isPaused && !(isRunning && next == due)) {
                long waitsSince = Math.max(next, requests.resumedAt());
                job.setNextRun(Timestamp.newBuilder().setSeconds(waitsSince)).setOverdue(isLate(waitsSince * 1000));
            }
            if (stored != JobResult.JOB_RESULT_NONE) {
                job.setLastRun(Timestamp.newBuilder().setSeconds(due));
                addRuns(history);
            }
            String lastRun = "the run for " + WallTimeText.of(due * 1000);
            checkTimes(record, lastRun);
            checkFailures(record, history, lastRun);
        }

        /** The list may lack the last run: a client need not keep it. */
        private void addRuns(PastRuns history) {
            List<JobRun> runs = new ArrayList<>(
                    history.runs().stream().map(StatusReader::toProto).toList());
            JobRun last = !runs.isEmpty() && runs.getFirst().getDue().equals(job.getLastRun())
                    ? runs.removeFirst()
                    : JobRun.newBuilder().setDue(job.getLastRun()).build();
            runs.addFirst(last.toBuilder().setResult(job.getResult()).build());
            runs.forEach(run -> job.addRuns(withIncidentKind(run)));
        }

        private static JobRun toProto(PastRun past) {
            JobRun.Builder run = JobRun.newBuilder()
                    .setDue(Timestamp.newBuilder().setSeconds(past.due()))
                    .setStarted(Timestamp.newBuilder().setSeconds(past.started()))
                    .setInstanceId(past.instance())
                    .setRequested(past.requested())
                    .setResult(toProto(past.result()));
            past.millis().ifPresent(run::setDurationMs);
            past.exitStatus().ifPresent(run::setExitStatus);
            return run.build();
        }

        private static JobResult toProto(RunResult result) {
            return switch (result) {
                case NONE -> JobResult.JOB_RESULT_NONE;
                case RUNNING -> JobResult.JOB_RESULT_RUNNING;
                case OK -> JobResult.JOB_RESULT_OK;
                case FAILED -> JobResult.JOB_RESULT_FAILED;
                case INTERRUPTED -> JobResult.JOB_RESULT_INTERRUPTED;
            };
        }

        private void checkTimes(JobRecord record, String lastRun) {
            if (job.getOverdue()) {
                troubles.put(
                        JobTrouble.OVERDUE,
                        label + " is overdue since "
                                + WallTimeText.of(job.getNextRun().getSeconds() * 1000)
                                + (job.getResult() == JobResult.JOB_RESULT_RUNNING
                                        ? ", because " + lastRun + " has not ended"
                                        : ""));
            }
            long interruptedAt = record.interrupted().at() * 1000;
            if (job.getResult() == JobResult.JOB_RESULT_INTERRUPTED) {
                troubles.put(JobTrouble.INTERRUPTED, label + ": " + lastRun + " was interrupted");
                ofLastRun.add(JobTrouble.INTERRUPTED);
            } else if (isRecent(interruptedAt)) {
                troubles.put(JobTrouble.INTERRUPTED, tally("interrupted", job.getInterrupted(), interruptedAt));
            }
            long missedAt = record.missed().at() * 1000;
            if (record.missed().at() > lastStart(record)) {
                ofLastRun.add(JobTrouble.MISSED);
            }
            if (isRecent(missedAt) || ofLastRun.contains(JobTrouble.MISSED)) {
                troubles.put(JobTrouble.MISSED, tally("missed", job.getMissed(), missedAt));
            }
        }

        /** Without a list of runs the start is unknown, and a run that was made up must not count as missed. */
        private long lastStart(JobRecord record) {
            if (record.run().result() == RunResult.NONE) {
                return 0;
            }
            return job.getRuns(0).hasStarted() ? job.getRuns(0).getStarted().getSeconds() : Long.MAX_VALUE;
        }

        private void checkFailures(JobRecord record, PastRuns history, String lastRun) {
            long failedAt = history.failed().at();
            if (failedAt > 0) {
                job.setLastFailure(Timestamp.newBuilder().setSeconds(failedAt))
                        .setFailed(history.failed().count());
            }
            long failures = record.run().failures();
            if (job.getResult() == JobResult.JOB_RESULT_FAILED || failures > 0) {
                ofLastRun.add(JobTrouble.FAILED);
            }
            if (job.getResult() == JobResult.JOB_RESULT_FAILED) {
                troubles.put(JobTrouble.FAILED, label + ": " + lastRun + " has failed" + cause(job.getRuns(0)));
            } else if (failures > 0) {
                troubles.put(
                        JobTrouble.FAILED,
                        label + " has " + failures + (failures == 1 ? " failed run" : " failed runs")
                                + ", and none has succeeded since");
            } else if (isRecent(failedAt * 1000)) {
                troubles.put(
                        JobTrouble.FAILED_RECENTLY,
                        label + ": a run failed at " + WallTimeText.of(failedAt * 1000)
                                + job.getRunsList().stream()
                                        .filter(run -> run.getResult() == JobResult.JOB_RESULT_FAILED)
                                        .findFirst()
                                        .map(this::cause)
                                        .orElse("")
                                + ", and a later one has succeeded");
            }
        }

        private static String place(JobRun run) {
            return (run.getInstanceId().isEmpty() ? "" : " on " + run.getInstanceId())
                    + (run.hasExitStatus() ? " with exit status " + run.getExitStatus() : "");
        }

        /** An epoch of 0 is unknown. */
        private boolean isPrimary(long epoch) {
            return pool.primary()
                    .filter(primary -> epoch == 0 || primary.epoch().number() == epoch)
                    .isPresent();
        }

        private boolean isLate(long dueMillis) {
            return wallMillis - dueMillis > pool.settings().leaseTtlMillis() + GRACE_MILLIS;
        }

        private boolean isRecent(long atMillis) {
            return wallMillis - atMillis < RECENT_MILLIS;
        }

        private String tally(String kind, long count, long atMillis) {
            return label + " has " + count + " " + kind + (count == 1 ? " run" : " runs, the latest") + " noticed at "
                    + WallTimeText.of(atMillis);
        }
    }
}
