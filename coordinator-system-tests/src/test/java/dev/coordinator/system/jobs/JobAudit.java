package dev.coordinator.system.jobs;

import dev.coordinator.system.jobs.JobJournal.Entry;
import dev.coordinator.system.jobs.JobJournal.Step;
import dev.coordinator.v1.Job;
import dev.coordinator.v1.JobIncident;
import dev.coordinator.v1.JobIncidentKind;
import dev.coordinator.v1.JobRun;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** Comparison of one job's runs in the journal with its record and its events, after all programs have ended. */
final class JobAudit {

    private final ScheduledJob job;
    private final JobReports reports;
    private final List<String> violations = new ArrayList<>();
    private final List<Long> done = new ArrayList<>();
    private final List<Long> missed = new ArrayList<>();
    private final List<Long> interrupted = new ArrayList<>();

    JobAudit(ScheduledJob job, int periodSeconds, List<Entry> journal, JobReports reports) {
        this.job = job;
        this.reports = reports;
        checkOrder(journal);
        checkDueTimes(periodSeconds, journal);
        Job record = reports.record(job.name());
        checkReported(JobIncidentKind.JOB_INCIDENT_KIND_MISSED, missed, record.getMissed());
        checkReported(JobIncidentKind.JOB_INCIDENT_KIND_INTERRUPTED, interrupted, record.getInterrupted());
    }

    List<String> violations() {
        return violations.stream().map(text -> job.name() + ": " + text).toList();
    }

    String summary() {
        return "%s: %d done, %d missed, %d interrupted"
                .formatted(job.name(), done.size(), missed.size(), interrupted.size());
    }

    private void checkOrder(List<Entry> journal) {
        List<Entry> running = new ArrayList<>();
        for (Entry entry : journal) {
            boolean isOfJob = entry.job().equals(job.name());
            if (isOfJob && entry.step() == Step.STARTED) {
                running.forEach(other -> violations.add(entry + " overlaps " + other));
                running.add(entry);
            } else if (isOfJob || entry.step() == Step.KILLED) {
                running.removeIf(start -> start.instance().equals(entry.instance()));
            }
        }
    }

    private void checkDueTimes(int periodSeconds, List<Entry> journal) {
        Map<Long, List<Entry>> entries = journal.stream()
                .filter(entry -> entry.job().equals(job.name()))
                .collect(Collectors.groupingBy(Entry::due));
        SortedMap<Long, JobRun> recorded = reports.runs(job.name());
        long first = reports.events(job.name(), JobIncidentKind.JOB_INCIDENT_KIND_MISSED).stream()
                .mapToLong(JobReports::firstDueOf)
                .reduce(recorded.firstKey(), Math::min);
        long next = reports.record(job.name()).getNextRun().getSeconds();
        List<Long> dueTimes = LongStream.iterate(first, due -> due < next, due -> due + periodSeconds)
                .boxed()
                .toList();

        for (long due : dueTimes) {
            List<Entry> steps = entries.getOrDefault(due, List.of());
            checkRepetitions(due, steps);
            checkResult(due, steps, recorded.getOrDefault(due, JobRun.getDefaultInstance()));
        }
        entries.keySet().stream()
                .filter(due -> !dueTimes.contains(due))
                .forEach(due -> violations.add(due + " has started, but was never due"));
    }

    /** A run whose end was lost with its primary counts as interrupted, so a job that asks for it may finish twice. */
    private void checkRepetitions(long due, List<Entry> steps) {
        List<Entry> starts =
                steps.stream().filter(entry -> entry.step() == Step.STARTED).toList();
        for (Entry earlier : starts.subList(0, Math.max(0, starts.size() - 1))) {
            if (!job.repeatsInterrupted() || !reports.wasInterrupted(job.name(), due, earlier.instance())) {
                violations.add(due + " has started twice: " + steps);
            }
        }
    }

    private void checkResult(long due, List<Entry> steps, JobRun recorded) {
        switch (recorded.getResult()) {
            case JOB_RESULT_OK -> {
                done.add(due);
                if (steps.isEmpty()
                        || steps.getLast().step() != Step.FINISHED
                        || !steps.getLast().instance().equals(recorded.getInstanceId())) {
                    violations.add(due + " is recorded as done by " + recorded.getInstanceId() + ", but has " + steps);
                }
            }
            case JOB_RESULT_INTERRUPTED -> interrupted.add(due);
            case JOB_RESULT_UNSPECIFIED -> {
                missed.add(due);
                if (!steps.isEmpty()) {
                    violations.add(due + " has started without a record: " + steps);
                }
            }
            case JOB_RESULT_NONE, JOB_RESULT_RUNNING, JOB_RESULT_FAILED, JOB_RESULT_UNREADABLE, UNRECOGNIZED ->
                violations.add(due + " is recorded as " + recorded.getResult());
        }
    }

    private void checkReported(JobIncidentKind kind, List<Long> dueTimes, long counted) {
        if (counted != dueTimes.size()) {
            violations.add("the record counts %d of %s, not %d".formatted(counted, kind, dueTimes.size()));
        }
        List<JobIncident> events = reports.events(job.name(), kind);
        int inEvents =
                events.stream().mapToInt(event -> Math.max(1, event.getRuns())).sum();
        boolean includesRepeated = job.repeatsInterrupted() && kind == JobIncidentKind.JOB_INCIDENT_KIND_INTERRUPTED;
        if (inEvents < dueTimes.size() || (inEvents > dueTimes.size() && !includesRepeated)) {
            violations.add("the events count %d of %s, not %d".formatted(inEvents, kind, dueTimes.size()));
        }
        dueTimes.stream()
                .filter(due -> events.stream().noneMatch(event -> covers(event, due)))
                .forEach(due -> violations.add(due + " has no event of " + kind));
    }

    private static boolean covers(JobIncident event, long due) {
        return JobReports.firstDueOf(event) <= due && due <= event.getDue().getSeconds();
    }
}
