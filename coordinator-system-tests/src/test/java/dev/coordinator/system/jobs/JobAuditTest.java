package dev.coordinator.system.jobs;

import static dev.coordinator.v1.JobIncidentKind.JOB_INCIDENT_KIND_INTERRUPTED;
import static dev.coordinator.v1.JobIncidentKind.JOB_INCIDENT_KIND_MISSED;
import static dev.coordinator.v1.JobResult.JOB_RESULT_INTERRUPTED;
import static dev.coordinator.v1.JobResult.JOB_RESULT_OK;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Timestamp;
import dev.coordinator.system.jobs.JobJournal.Entry;
import dev.coordinator.v1.Change;
import dev.coordinator.v1.Job;
import dev.coordinator.v1.JobIncident;
import dev.coordinator.v1.JobIncidentKind;
import dev.coordinator.v1.JobResult;
import dev.coordinator.v1.JobRun;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Each test changes one part of a correct story: 1 is done, 2 is cut off by a crash, 3 is missed, and 4 is done. */
final class JobAuditTest {

    private final List<String> journal = new ArrayList<>(List.of(
            "STARTED 0 a 1 tick 1",
            "FINISHED 0 a 1 tick 1",
            "STARTED 0 a 1 tick 2",
            "KILLED 0 a 0 - 0",
            "STARTED 0 b 2 tick 4",
            "FINISHED 0 b 2 tick 4"));
    private final Job.Builder record = Job.newBuilder()
            .setName("tick")
            .setNextRun(time(5))
            .setMissed(1)
            .setInterrupted(1)
            .addRuns(run(4, "b", JOB_RESULT_OK))
            .addRuns(run(2, "a", JOB_RESULT_INTERRUPTED))
            .addRuns(run(1, "a", JOB_RESULT_OK));
    private final List<Change> events =
            new ArrayList<>(List.of(event(JOB_INCIDENT_KIND_INTERRUPTED, 2), event(JOB_INCIDENT_KIND_MISSED, 3)));

    @Test
    void correctStoryPasses() {
        assertThat(violations(false)).isEmpty();
    }

    @Test
    void finishedRunMustNotStartAgainEvenIfItsJobRepeatsInterruptedOnes() {
        journal.addAll(List.of("STARTED 0 b 2 tick 4", "FINISHED 0 b 2 tick 4"));

        assertThat(violations(true)).singleElement().asString().contains("4 has started twice");
    }

    @Test
    void interruptedRunStartsAgainOnlyIfItsJobAsksForThat() {
        journal.addAll(4, List.of("STARTED 0 b 2 tick 2", "FINISHED 0 b 2 tick 2"));
        record.setInterrupted(0).addRuns(1, run(2, "b", JOB_RESULT_OK));

        assertThat(violations(true)).isEmpty();
        assertThat(violations(false)).anyMatch(text -> text.contains("2 has started twice"));
    }

    @Test
    void runsMustNotOverlap() {
        journal.add(journal.remove(3));

        assertThat(violations(false)).singleElement().asString().contains("overlaps");
    }

    @Test
    void abortedRunMustNotBeRecordedAsDone() {
        journal.set(5, "ABORTED 0 b 2 tick 4");

        assertThat(violations(false)).singleElement().asString().contains("4 is recorded as done");
    }

    @Test
    void runMustHaveARecord() {
        journal.addAll(4, List.of("STARTED 0 b 2 tick 3", "FINISHED 0 b 2 tick 3"));

        assertThat(violations(false)).singleElement().asString().contains("3 has started without a record");
    }

    @Test
    void missedRunMustBeCounted() {
        record.setMissed(0);

        assertThat(violations(false)).containsExactly("tick: the record counts 0 of JOB_INCIDENT_KIND_MISSED, not 1");
    }

    @Test
    void eventMustNameTheInterruptedRun() {
        events.set(0, event(JOB_INCIDENT_KIND_INTERRUPTED, 1));

        assertThat(violations(false)).containsExactly("tick: 2 has no event of JOB_INCIDENT_KIND_INTERRUPTED");
    }

    private List<String> violations(boolean repeatsInterrupted) {
        JobReports reports = new JobReports();
        reports.add(List.of(record.build()), events);
        ScheduledJob job = new ScheduledJob("tick", "* * * * * *", 0, repeatsInterrupted);
        return new JobAudit(job, 1, journal.stream().map(Entry::parse).toList(), reports).violations();
    }

    private static JobRun run(long due, String instance, JobResult result) {
        return JobRun.newBuilder()
                .setDue(time(due))
                .setInstanceId(instance)
                .setResult(result)
                .build();
    }

    private static Change event(JobIncidentKind kind, long due) {
        return Change.newBuilder()
                .setJob(JobIncident.newBuilder().setJob("tick").setKind(kind).setDue(time(due)))
                .build();
    }

    private static Timestamp time(long seconds) {
        return Timestamp.newBuilder().setSeconds(seconds).build();
    }
}
