package dev.coordinator.system.jobs;

import dev.coordinator.v1.Change;
import dev.coordinator.v1.ChangeCause;
import dev.coordinator.v1.ChangeKind;
import dev.coordinator.v1.Job;
import dev.coordinator.v1.JobIncident;
import dev.coordinator.v1.JobIncidentKind;
import dev.coordinator.v1.JobResult;
import dev.coordinator.v1.JobRun;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What the cluster has reported about the jobs of a pool. A record lists only ten runs, and a history only its latest
 * changes, so this adds up many reads. Thread-safe.
 */
final class JobReports {

    private record RunId(String job, long due, String instance) {}

    /** A node adds further runs to an event, which keeps its first due time. */
    private record EventId(String job, JobIncidentKind kind, long firstDue) {}

    private final Map<String, Job> records = new HashMap<>();
    private final Map<String, SortedMap<Long, JobRun>> runs = new HashMap<>();
    private final Map<EventId, JobIncident> events = new HashMap<>();
    private final Set<RunId> interruptedRuns = new HashSet<>();
    private final Set<Long> epochsAfterExpiry = new HashSet<>();

    /** Adds a read, which must be later than all before it. */
    synchronized void add(List<Job> jobs, List<Change> history) {
        for (Job job : jobs) {
            records.put(job.getName(), job);
            for (JobRun run : job.getRunsList().reversed()) {
                long due = run.getDue().getSeconds();
                runs.computeIfAbsent(job.getName(), _ -> new TreeMap<>()).put(due, run);
                if (run.getResult() == JobResult.JOB_RESULT_INTERRUPTED) {
                    interruptedRuns.add(new RunId(job.getName(), due, run.getInstanceId()));
                }
            }
        }
        for (Change change : history) {
            if (change.hasJob()) {
                JobIncident event = change.getJob();
                events.put(new EventId(event.getJob(), event.getKind(), firstDueOf(event)), event);
            } else if (change.getKind() == ChangeKind.CHANGE_KIND_GRANTED
                    && change.getCause() == ChangeCause.CHANGE_CAUSE_EXPIRED) {
                epochsAfterExpiry.add(change.getEpoch());
            }
        }
    }

    static long firstDueOf(JobIncident event) {
        return (event.hasFirstDue() ? event.getFirstDue() : event.getDue()).getSeconds();
    }

    synchronized Job record(String job) {
        return Objects.requireNonNull(records.get(job), job);
    }

    /** The last run for each due time. */
    synchronized SortedMap<Long, JobRun> runs(String job) {
        return new TreeMap<>(runs.getOrDefault(job, new TreeMap<>()));
    }

    synchronized List<JobIncident> events(String job, JobIncidentKind kind) {
        return events.values().stream()
                .filter(event -> event.getJob().equals(job) && event.getKind() == kind)
                .toList();
    }

    synchronized boolean wasInterrupted(String job, long due, String instance) {
        return interruptedRuns.contains(new RunId(job, due, instance));
    }

    /** The number of interrupted runs of all jobs, including those that were repeated. */
    synchronized int interruptions() {
        return interruptedRuns.size();
    }

    /** The number of leases that have expired. */
    synchronized int expiries() {
        return epochsAfterExpiry.size();
    }
}
