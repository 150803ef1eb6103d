package dev.coordinator.job.internal;

import dev.coordinator.job.internal.JobPlanner.JobStep;
import dev.coordinator.job.internal.JobRecord.RunResult;
import dev.coordinator.job.internal.PastRuns.PastRun;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One write of checkpoints that records the ends of runs and begins those that are due, for some jobs of a primary. Pure. The
 * Java client builds it for itself, and a node for the other clients.
 *
 * <p>The decisions count only when the write is confirmed. If its outcome is unknown, build another batch for the same
 * jobs from the checkpoints as they are then: no run is lost or repeated by that.
 */
public final class JobBatch {

    /** The limit of the lease rules for one write. */
    private static final int MAX_CHANGES = 64;

    /** Its record, two requests and the {@link SharedTimes}. */
    private static final int MAX_CHANGES_OF_A_JOB = 4;

    /** More than the planner needs to follow the longest list of pauses. */
    private static final int MAX_STEPS = 32;

    private final Map<String, String> checkpoints;
    private final SortedMap<String, String> changes = new TreeMap<>();
    private final PlanningPrimary primary;
    private final long now;

    /**
     * What the jobs of a primary have in common.
     *
     * @param mayBeOld the flag of the checkpoints
     * @param hasJobRoom whether the cluster uses version 11 of the rules or later. Until then the records take their room
     *     from the application, and only one that is alone in its pool lists its runs
     */
    public record PlanningPrimary(String instance, long epoch, boolean mayBeOld, boolean hasJobRoom) {}

    /**
     * What a job does next.
     *
     * @param start due time of the run that must start
     * @param next when to plan the job again; empty if a run starts, or the job is paused
     * @param recordsEnd whether this batch records the end of the last run, so that its failure must be reported
     * @param warnings to log
     * @param lost to report
     */
    public record JobDecision(
            OptionalLong start, OptionalLong next, boolean recordsEnd, List<String> warnings, List<LostRuns> lost) {}

    /** @param stored all checkpoints of the pool, with each write that this primary has sent before */
    public JobBatch(Map<String, String> stored, PlanningPrimary primary, long now) {
        this.checkpoints = new HashMap<>(stored);
        this.primary = primary;
        this.now = now;
    }

    /** Whether the write has room for another job. */
    public boolean hasRoom() {
        return changes.size() + MAX_CHANGES_OF_A_JOB <= MAX_CHANGES;
    }

    /** The write; empty if none is needed. An empty value removes its name. */
    public SortedMap<String, String> changes() {
        return Collections.unmodifiableSortedMap(changes);
    }

    /**
     * Plans a job that this primary doesn't run at the moment.
     *
     * @param last its latest run in this term
     * @param mayStart whether a new run may begin
     */
    public JobDecision add(JobDefinition job, Optional<EndedRun> last, boolean mayStart) {
        Optional<JobRecord> stored = recordOf(job);
        boolean recordsEnd = false;
        if (stored.isEmpty()) {
            takeSharedTimes(job);
        } else if (stored.get().run().result() == RunResult.RUNNING
                && stored.get().epoch() == primary.epoch()) {
            long due = stored.get().run().due();
            if (last.isEmpty() || last.get().due() != due) {
                // The primary has never learnt of this start.
                return new JobDecision(OptionalLong.of(due), OptionalLong.empty(), false, List.of(), List.of());
            }
            recordsEnd = recordEnd(job, stored.get(), last.get());
        } else if (!listsRuns(job)) {
            store(job, stored.get(), historyOf(job));
        }
        return plan(job, mayStart, recordsEnd);
    }

    /** Those times don't show whether they are from a backup, so none is used after a restore. */
    private void takeSharedTimes(JobDefinition job) {
        if (checkpoints.containsKey(job.checkpoint()) || primary.mayBeOld()) {
            return;
        }
        SharedTimes.find(job, textOf(JobNames.SHARED_TIMES)).ifPresent(entry -> {
            set(job.checkpoint(), entry.record().toJson());
            set(JobNames.SHARED_TIMES, entry.others());
        });
    }

    /** An interrupted run stays open, so that the planner reports or repeats it. */
    private boolean recordEnd(JobDefinition job, JobRecord started, EndedRun end) {
        boolean isFinished = end.result() != RunResult.INTERRUPTED;
        long roundedUp = now + 1; // A delay must not be short by the fraction of this second.
        JobRecord record =
                isFinished ? JobPlanner.finish(job, started, end.result() == RunResult.OK, roundedUp) : started;
        store(job, record, historyOf(job).withEnd(end, primary.instance(), now));
        return isFinished;
    }

    private JobDecision plan(JobDefinition job, boolean mayStart, boolean recordsEnd) {
        List<String> warnings = new ArrayList<>();
        List<LostRuns> lost = new ArrayList<>();
        PendingRequests requests = new PendingRequests(checkpoints, job.name());
        for (int steps = 0; steps < MAX_STEPS; steps++) {
            Optional<String> text = Optional.ofNullable(checkpoints.get(job.checkpoint()));
            Optional<JobStep> step = JobPlanner.plan(job, text, requests, primary.mayBeOld(), primary.epoch(), now);
            if (step.isEmpty()) {
                OptionalLong next = requests.paused()
                        ? OptionalLong.empty()
                        : OptionalLong.of(recordOf(job).orElseThrow().next());
                return new JobDecision(OptionalLong.empty(), next, recordsEnd, warnings, lost);
            }
            JobRecord.LastRun run = step.get().record().run();
            boolean starts = run.result() == RunResult.RUNNING;
            if (starts && !mayStart) {
                break;
            }
            follow(job, step.get(), starts);
            warnings.addAll(step.get().reports());
            lost.addAll(step.get().incidents());
            if (starts) {
                return new JobDecision(OptionalLong.of(run.due()), OptionalLong.empty(), recordsEnd, warnings, lost);
            }
        }
        return new JobDecision(OptionalLong.empty(), OptionalLong.of(now), recordsEnd, warnings, lost);
    }

    private void follow(JobDefinition job, JobStep step, boolean starts) {
        PastRuns history = historyOf(job).withoutOpenRun();
        if (starts) {
            history = history.with(
                    PastRun.open(step.record().run().due(), now, primary.instance(), step.isRequested()), now);
        }
        store(job, step.record(), history);
        step.followed().forEach(request -> set(request + job.name(), ""));
    }

    /** Returns the instance on which the run for this due time has started; empty if that is unknown. */
    public String instanceOf(JobDefinition job, long due) {
        return historyOf(job).runs().reversed().stream()
                .filter(run -> run.due() == due)
                .findFirst()
                .map(PastRun::instance)
                .orElse("");
    }

    private void store(JobDefinition job, JobRecord record, PastRuns history) {
        set(job.checkpoint(), (listsRuns(job) ? history : history.withoutRuns()).addTo(record, now));
    }

    private boolean listsRuns(JobDefinition job) {
        return primary.hasJobRoom() || checkpoints.keySet().stream().allMatch(name -> name.endsWith("/" + job.name()));
    }

    private Optional<JobRecord> recordOf(JobDefinition job) {
        return JobRecord.parse(textOf(job.checkpoint()));
    }

    private PastRuns historyOf(JobDefinition job) {
        return PastRuns.parse(textOf(job.checkpoint()));
    }

    private String textOf(String name) {
        return checkpoints.getOrDefault(name, "");
    }

    private void set(String name, String value) {
        if (!value.equals(textOf(name))) {
            changes.put(name, value);
            checkpoints.compute(name, (_, _) -> value.isEmpty() ? null : value);
        }
    }
}
