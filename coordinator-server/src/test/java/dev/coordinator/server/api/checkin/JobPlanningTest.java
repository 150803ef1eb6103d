package dev.coordinator.server.api.checkin;

import static dev.coordinator.server.api.TestNode.statusOf;
import static dev.coordinator.server.api.TestNode.violations;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Timestamp;
import dev.coordinator.lease.JobRoom;
import dev.coordinator.lease.PoolCheckpoints;
import dev.coordinator.server.api.TestNode;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.CheckpointOutcome;
import dev.coordinator.v1.CheckpointWrite;
import dev.coordinator.v1.EndedRun;
import dev.coordinator.v1.GetJobRequest;
import dev.coordinator.v1.Job;
import dev.coordinator.v1.JobDescription;
import dev.coordinator.v1.JobIncidentKind;
import dev.coordinator.v1.JobPlan;
import dev.coordinator.v1.JobReport;
import dev.coordinator.v1.JobResult;
import dev.coordinator.v1.JobServiceGrpc;
import dev.coordinator.v1.JobToPlan;
import dev.coordinator.v1.PauseJobRequest;
import dev.coordinator.v1.PlanJobs;
import dev.coordinator.v1.PlannedJob;
import dev.coordinator.v1.RunJobRequest;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Jobs that a node plans, and the room of their records. */
final class JobPlanningTest {

    private static final long START = 1_800_000_000;
    private static final JobDescription REPORT = eachMinute("report");
    private static final JobReport DESCRIBED = JobReport.newBuilder()
            .addJobs(REPORT)
            .setRevision(1)
            .setOmitRecords(true)
            .build();

    private TestNode node;
    private long seq;
    private long epoch;

    @BeforeEach
    void start() throws IOException {
        node = TestNode.start();
        node.log.finalizeUpgrade();
        epoch = send(checkIn("a")).getEpoch();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void failedRunIsRecordedTogetherWithTheReleaseAndBecomesAnEvent() {
        assertThat(plan(START, toPlan(REPORT)).getNext()).isEqualTo(time(START + 60));
        Timestamp due = plan(START + 60, toPlan(REPORT)).getStart();
        EndedRun.Builder end = EndedRun.newBuilder()
                .setDue(due)
                .setIncident(JobIncidentKind.JOB_INCIDENT_KIND_FAILED)
                .setErrorType("ValueError");

        CheckInResponse response = send(checkIn("a")
                .setRelease(true)
                .setPlanJobs(planAt(START + 61)
                        .addJobs(toPlan(REPORT).setLastRun(end).setStartNone(true))));

        assertThat(response.hasCheckpointWrite()).isFalse();
        assertThat(response.getJobPlan().getJobsList()).hasSize(1);
        assertThat(job().getResult()).isEqualTo(JobResult.JOB_RESULT_FAILED);
        assertThat(job().getSchedule()).isEqualTo("* * * * *");
        assertThat(job().getLastIncident().getErrorOutput()).isEqualTo("ValueError");
    }

    @Test
    void instanceWithoutTheLeaseBeginsAndReportsNothing() {
        plan(START, toPlan(REPORT));
        plan(START + 60, toPlan(REPORT));

        JobPlan plan = send(checkIn("b").setPlanJobs(planAt(START + 120).addJobs(toPlan(REPORT))))
                .getJobPlan();

        assertThat(plan.getJobsList()).isEmpty();
        assertThat(plan.getProblem()).contains("does not hold epoch");
        assertThat(job().getResult()).isEqualTo(JobResult.JOB_RESULT_RUNNING);
        assertThat(job().hasLastIncident()).isFalse();
    }

    @Test
    void wrongScheduleFailsTheFirstCheckInOfAStandbyAndNamesItsField() {
        JobReport.Builder report =
                JobReport.newBuilder().addJobs(REPORT.toBuilder().setCron("0 24 * * * UTC"));

        assertThat(violations(statusOf(() -> send(checkIn("b").setJobReport(report)))))
                .singleElement()
                .satisfies(violation -> {
                    assertThat(violation.getField()).isEqualTo("job_report.jobs[report]");
                    assertThat(violation.getDescription()).contains("the hour must be a number from 0 to 23, not '24'");
                });
    }

    @Test
    void jobsNeedNotBeRepeatedWhileTheClusterHasTheirRevision() {
        assertThat(send(checkIn("a").setJobReport(DESCRIBED.toBuilder().clearJobs()))
                        .getJobReportRevision())
                .isEqualTo(1);
        assertThat(job().getSchedule()).isEqualTo("* * * * *");

        assertThat(send(checkIn("a")
                                .setJobReport(DESCRIBED.toBuilder().clearJobs().setRevision(2)))
                        .getJobReportRevision())
                .isZero();
    }

    @Test
    void eachRequestOfAnOperatorChangesTheRevision() {
        plan(START, toPlan(REPORT));
        assertThat(send(checkIn("a")).getJobRequests().getRevision()).isZero();

        jobs().pauseJob(PauseJobRequest.newBuilder()
                .setPool("orders")
                .setJob("report")
                .build());
        long paused = send(checkIn("a")).getJobRequests().getRevision();
        jobs().runJob(RunJobRequest.newBuilder()
                .setPool("orders")
                .setJob("report")
                .build());

        assertThat(send(checkIn("a")).getJobRequests().getRevision())
                .isGreaterThan(paused)
                .isPositive();
    }

    @Test
    void thousandRecordsTakeNoRoomFromTheApplicationAndBurdenNoResponse() {
        List<JobToPlan> all = IntStream.range(0, JobRoom.MAX_JOBS)
                .mapToObj(n -> toPlan(eachMinute("job-" + n)).build())
                .toList();
        for (int done = 0, requests = 0; done < all.size() && requests < 20; requests++) {
            List<JobToPlan> next = all.subList(done, Math.min(all.size(), done + 100));
            done += send(checkIn("a").setPlanJobs(planAt(START).addAllJobs(next)))
                    .getJobPlan()
                    .getJobsCount();
        }
        String full = "x".repeat(PoolCheckpoints.MAX_BYTES - "job/own".length());

        CheckInResponse written = send(checkIn("a")
                .setCheckpointWrite(CheckpointWrite.newBuilder().setEpoch(epoch).putValues("job/own", full)));

        assertThat(written.getCheckpointWrite().getOutcome()).isEqualTo(CheckpointOutcome.CHECKPOINT_OUTCOME_CONFIRMED);
        assertThat(written.getCheckpoints().getValuesMap()).containsOnlyKeys("job/own");
        assertThat(written.getCheckpoints().getRecordsOmitted()).isTrue();
        assertThat(send(checkIn("a").setPlanJobs(planAt(START).setReadRecords(true)))
                        .getJobPlan()
                        .getRecordsMap())
                .hasSize(JobRoom.MAX_JOBS);
        assertThat(send(checkIn("a").setPlanJobs(planAt(START).addJobs(toPlan(REPORT))))
                        .getJobPlan()
                        .getProblem())
                .contains("at most 1000 jobs, not 1001");

        send(checkIn("a").setRelease(true));
        epoch = send(checkIn("a").clearJobReport()).getEpoch();
        String own = "{\"next\":60,\"epoch\":" + epoch + ",\"used\":[]}";
        assertThat(send(checkIn("a")
                                .clearJobReport()
                                .setCheckpointWrite(CheckpointWrite.newBuilder()
                                        .setEpoch(epoch)
                                        .putValues("job/job-7", own)))
                        .getCheckpoints()
                        .getValuesMap())
                .as("a client that hasn't asked to do without records")
                .containsOnlyKeys("job/own", "job/job-7");
    }

    @Test
    void primaryThatKeepsItsOwnRecordsStillReceivesThem() {
        plan(START, toPlan(REPORT));

        assertThat(send(checkIn("a")).getCheckpoints().getValuesMap()).isEmpty();
        assertThat(send(checkIn("a").clearJobReport()).getCheckpoints().getValuesMap())
                .containsOnlyKeys("job/report");
    }

    private PlannedJob plan(long now, JobToPlan.Builder job) {
        return send(checkIn("a").setPlanJobs(planAt(now).addJobs(job)))
                .getJobPlan()
                .getJobs(0);
    }

    private PlanJobs.Builder planAt(long now) {
        return PlanJobs.newBuilder().setEpoch(epoch).setNow(time(now));
    }

    private CheckInRequest.Builder checkIn(String instance) {
        return TestNode.checkIn("orders", instance, 7, ++seq).setJobReport(DESCRIBED);
    }

    private CheckInResponse send(CheckInRequest.Builder request) {
        return node.leases().checkIn(request.build());
    }

    private Job job() {
        return jobs().getJob(GetJobRequest.newBuilder()
                        .setPool("orders")
                        .setJob("report")
                        .build())
                .getJob();
    }

    private JobServiceGrpc.JobServiceBlockingStub jobs() {
        return JobServiceGrpc.newBlockingStub(node.channel());
    }

    private static JobDescription eachMinute(String name) {
        return JobDescription.newBuilder().setName(name).setCron("* * * * *").build();
    }

    private static JobToPlan.Builder toPlan(JobDescription job) {
        return JobToPlan.newBuilder().setJob(job);
    }

    private static Timestamp time(long seconds) {
        return Timestamp.newBuilder().setSeconds(seconds).build();
    }
}
