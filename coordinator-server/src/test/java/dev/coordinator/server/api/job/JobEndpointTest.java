package dev.coordinator.server.api.job;

import static dev.coordinator.server.api.TestNode.checkIn;
import static dev.coordinator.server.api.TestNode.info;
import static dev.coordinator.server.api.TestNode.statusOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Timestamp;
import com.google.rpc.Code;
import dev.coordinator.lease.PoolCheckpoints;
import dev.coordinator.server.api.AccessControlledNode;
import dev.coordinator.server.api.RecordingStreamObserver;
import dev.coordinator.server.api.TestNode;
import dev.coordinator.server.api.access.Audit;
import dev.coordinator.server.api.text.ChangeText;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.CheckpointServiceGrpc;
import dev.coordinator.v1.CountJobsRequest;
import dev.coordinator.v1.Finding;
import dev.coordinator.v1.GetCheckpointsRequest;
import dev.coordinator.v1.GetHistoryRequest;
import dev.coordinator.v1.GetJobRequest;
import dev.coordinator.v1.GetPoolRequest;
import dev.coordinator.v1.HoldJobsRequest;
import dev.coordinator.v1.HostProblem;
import dev.coordinator.v1.HostProblemKind;
import dev.coordinator.v1.Job;
import dev.coordinator.v1.JobDescription;
import dev.coordinator.v1.JobIncident;
import dev.coordinator.v1.JobIncidentKind;
import dev.coordinator.v1.JobReport;
import dev.coordinator.v1.JobRequests;
import dev.coordinator.v1.JobRun;
import dev.coordinator.v1.JobServiceGrpc;
import dev.coordinator.v1.JobSource;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.ListJobsRequest;
import dev.coordinator.v1.ListJobsResponse;
import dev.coordinator.v1.NudgeReason;
import dev.coordinator.v1.PauseJobRequest;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.ResumeJobRequest;
import dev.coordinator.v1.RunJobRequest;
import dev.coordinator.v1.SessionRequest;
import dev.coordinator.v1.SessionResponse;
import dev.coordinator.v1.StopJobRequest;
import dev.coordinator.v1.UpdateCheckpointsRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The API for jobs, and the findings that come from the labels of instances. In {@code orders}, a is primary. */
final class JobEndpointTest {

    private static final String BACKUP = "backup|0 3 * * *|Europe/Berlin";
    private static final String JOBS = "coordinator/jobs";
    private static final String FILE = "coordinator/job-file";

    private final long now = ManualTime.START.getEpochSecond();
    private AccessControlledNode guarded;
    private long seq;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        guarded = new AccessControlledNode(
                folder,
                AccessControlledNode.concat(
                        AccessControlledNode.with("a", "b", "reader", "ops", "admin", "hosts", "viewer"), new String[] {
                            "  - {to: [hosts], may: [check_in], pools: ['*'], instances: ['*']}",
                            "  - {to: [viewer], may: [read], pools: [orders]}"
                        }));
        guarded.node.log.finalizeUpgrade();
        join("orders", "a", Map.of(JOBS, BACKUP));
        store("orders", "backup", "{\"next\":" + (now + 600) + "}");
    }

    @AfterEach
    void stop() {
        guarded.close();
    }

    @Test
    void aRequestIsRefusedIfAColleagueHasDoneTheSameSinceItsPreview() {
        Pool seen = pools().getPool(
                        GetPoolRequest.newBuilder().setPool("orders").build())
                .getPool();
        PauseJobRequest request = PauseJobRequest.newBuilder()
                .setPool("orders")
                .setJob("backup")
                .setEpoch(seen.getPrimary().getEpoch())
                .setLastAction(seen.getLastAction())
                .build();
        as("admin").pauseJob(request);

        assertThat(TestNode.statusOf(() -> as("ops").pauseJob(request)).getMessage())
                .startsWith("the pool has changed in the meantime: job backup was paused by admin");
    }

    @Test
    void pausedJobIsNotOverdueAndNoRequestTouchesItsRecord() {
        String record = "{\"next\":" + (now - 600) + ",\"missed\":3}";
        store("orders", "backup", record);
        assertThat(checks(job("backup"))).containsExactly("job-overdue");

        Job paused = pause("ops");
        assertThat(paused.getPaused()).isTrue();
        assertThat(paused.hasNextRun()).isFalse();
        assertThat(paused.getFindingsList()).isEmpty();
        assertThat(paused.getPause().getComment()).isEqualTo("disk is full");
        assertThat(pause("admin").getPause()).isEqualTo(paused.getPause());
        assertThat(run("backup").getRunRequested()).isTrue();
        assertThat(resume().getFindingsList()).isEmpty();
        assertThat(resume().hasPause()).isFalse();

        assertThat(checkpoints())
                .containsEntry("job/backup", record)
                .containsEntry("job-resume/backup", "{\"from\":" + now + ",\"at\":" + now + "}")
                .containsOnlyKeys("job/backup", "job-run/backup", "job-resume/backup");
        assertThat(pools().getHistory(
                                GetHistoryRequest.newBuilder().setPool("orders").build())
                        .getChangesList())
                .flatMap(change -> ChangeText.describeJobRequest(change.getComment()).stream()
                        .toList())
                .containsExactly(
                        "job backup was paused", "a run of job backup was requested", "job backup was resumed");

        pause("admin");
        resume();
        String times = "\"from\":" + now + ",\"at\":" + now;
        assertThat(checkpoints()).containsEntry("job-resume/backup", "{" + times + ",\"earlier\":[{" + times + "}]}");
    }

    @Test
    void requestsNeedThePermissionToOperateAndAreAudited() {
        assertThat(statusOf(() -> pause("reader")).getCode()).isEqualTo(Code.PERMISSION_DENIED_VALUE);
        pause("ops");

        await().untilAsserted(() -> assertThat(guarded.audited)
                .filteredOn(entry -> entry.kind() == Audit.AuditKind.OPERATION)
                .anySatisfy(
                        entry -> assertThat(entry.toString()).contains("ops", "PauseJob", "backup", "disk is full")));
    }

    @Test
    void primaryIsNudgedAndReceivesTheRequest() throws Exception {
        RecordingStreamObserver<SessionRequest, SessionResponse> responses = RecordingStreamObserver.thatIsRead();
        LeaseServiceGrpc.newStub(guarded.showing("hosts"))
                .session(responses)
                .onNext(SessionRequest.newBuilder()
                        .setId(1)
                        .setCheckIn(checkIn("orders", "a", 7, ++seq).putLabels(JOBS, BACKUP))
                        .build());
        responses.next();

        assertThat(run("backup").getStartsSoon()).isTrue();

        assertThat(responses.next().getNudge().getReason()).isEqualTo(NudgeReason.NUDGE_REASON_JOB_REQUEST);
    }

    @Test
    void jobIsNeverShownAsPausedWhileItsPrimaryIgnoresPauses() {
        join("orders", "b", Map.of());
        Job paused = pause("ops");
        assertThat(paused.getPaused()).isTrue();
        assertThat(paused.getFindings(0).getText()).contains("would continue on b");

        join("orders", "a", Map.of());
        assertThat(job("backup").getPaused()).isFalse();
        assertThat(job("backup").getFindings(0).getText()).contains("continues on the primary a");
        assertThat(reason(() -> pause("ops"))).isEqualTo("JOB_NOT_OPERABLE");
        assertThat(reason(() -> run("backup"))).isEqualTo("JOB_NOT_OPERABLE");
        assertThat(resume().getFindingsList()).isEmpty();
    }

    @Test
    void runThatCannotStartIsRejected() {
        join("orders", "b", Map.of(JOBS, "cleanup"));
        store("orders", "backup", "{\"next\":" + (now + 600) + ",\"due\":" + now + ",\"result\":\"running\"}");

        assertThat(reason(() -> run("backup"))).isEqualTo("JOB_RUNNING");
        assertThat(reason(() -> run("cleanup"))).isEqualTo("JOB_NOT_OPERABLE");
        assertThat(reason(() -> run("other"))).isEqualTo("UNKNOWN_JOB");
        assertThat(reason(() -> run("a b"))).isEqualTo("INVALID_FIELD");
        assertThat(checkpoints()).containsOnlyKeys("job/backup");
    }

    @Test
    void fullPoolHasRoomForAPauseAndAResume() {
        store("orders", "full", "x".repeat(PoolCheckpoints.MAX_BYTES - "job/full".length()));

        assertThat(pause("ops").getPause().getComment()).isEqualTo("disk is full");
        assertThat(resume().getPaused()).isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '!', quoteCharacter = '"', textBlock = """
            backup|0 3 * * *|UTC ! cleanup|@daily|UTC     ! job cleanup doesn't run: the primary a doesn't have this job, but the standby b does
            ""                   ! cleanup                ! job cleanup doesn't run
            backup               ! backup;cleanup         ! job cleanup doesn't run
            cleanup              ! cleanup                ! job backup doesn't run: the primary a doesn't have this job
            backup|0 3 * * *|UTC ! backup|0 3 * * *|Asia/Tokyo ! the time zones differ: 'UTC' on a, 'Asia/Tokyo' on b
            backup|0 3 * * *|UTC ! backup|0 4 * * *|UTC   ! the schedules differ
            backup|@daily|Europe/Berlin ! backup|@daily|+01:00 ! the time zones differ
            backup|@daily|Mars   ! backup|@daily|Venus    ! the time zones differ
            backup|@daily|Asia/Kolkata ! backup|@daily|Asia/Calcutta ! ""
            backup|@daily|UTC    ! backup                 ! ""
            *                    ! backup                 ! ""
            ""                   ! backup;;|;a b|||       ! ""
            """)
    void announcementsAreCompared(String ofPrimary, String ofStandby, String finding) {
        join("orders", "a", Map.of(JOBS, ofPrimary));
        join("orders", "b", Map.of(JOBS, ofStandby));

        List<Finding> findings = pool("orders").getFindingsList();

        assertThat(findings)
                .hasSize(finding.isEmpty() ? 0 : 1)
                .allMatch(each -> each.getText().contains(finding));
    }

    @Test
    void differentFilesAreAFindingAlsoInAPoolWithoutJobs() {
        join("orders", "a", Map.of(JOBS, "back", JOBS + ".2", "up", FILE, "1f"));
        join("orders", "b", Map.of(JOBS, BACKUP, FILE, "2e"));
        join("cron", "a", Map.of(FILE, "1f"));
        join("cron", "b", Map.of(FILE, "2e"));

        for (String name : List.of("orders", "cron")) {
            assertThat(pool(name).getFindingsList())
                    .singleElement()
                    .satisfies(finding -> assertThat(finding.getText()).endsWith("files differ: '1f' on a, '2e' on b"));
        }
    }

    @ParameterizedTest
    @CsvSource({"ok, 1, 1", "ok, 86399, 1", "running, 60, 1", "ok, 86400, 0"})
    void failedRunIsAFindingForADay(String lastResult, long secondsAgo, int findings) {
        store("orders", "backup", """
                {"next":%d,"due":20,"result":"%s","failed":4,"failedAt":%d,"runs":[[10,11,"b",1,"failed",1500,7]]}""".formatted(now + 600, lastResult, now - secondsAgo));

        Job job = job("backup");

        assertThat(job.getFindingsList())
                .hasSize(findings)
                .allMatch(each -> each.getText().contains("on b with exit status 7"));
        assertThat(job.getFailed()).isEqualTo(4);
        assertThat(job.getRunsList()).extracting(JobRun::getDurationMs).containsExactly(0L, 1_500L);
        assertThat(as("admin").countJobs(CountJobsRequest.getDefaultInstance()).getFailed())
                .isEqualTo(findings);
    }

    @Test
    void onlyTheFindingOfThePoolAdvisesToShowTheJob() {
        store("orders", "backup", """
                {"next":%d,"due":20,"result":"failed","failed":1,"failedAt":%d}""".formatted(now + 600, now - 1));

        assertThat(job("backup").getFindingsList())
                .singleElement()
                .satisfies(finding -> assertThat(finding.getRemedy())
                        .contains("log of its instance")
                        .doesNotContain("jobs show"));
        assertThat(pool("orders").getFindingsList())
                .anyMatch(finding -> finding.getRemedy().endsWith("coordctl jobs show orders backup"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"runs\":7", "\"runs\":[[1]]", "\"runs\":[[1,1,null,0,\"ok\"]]", "\"failedAt\":[]"})
    void damagedHistoryLeavesTheRecordReadable(String field) {
        store("orders", "backup", "{\"next\":" + now + ",\"due\":20,\"result\":\"ok\"," + field + "}");

        assertThat(job("backup").getFindingsList()).isEmpty();
        assertThat(job("backup").getRunsList()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 100})
    void pagesContainEachReadableJobOnce(int size) {
        join("mail", "a", Map.of(JOBS, "x;y;z"));
        join("no-jobs", "a", Map.of());
        join("zoo", "a", Map.of());
        join("zoo", "b", Map.of(JOBS, "feed"));
        ListJobsRequest.Builder all = ListJobsRequest.newBuilder().setPageSize(size);

        assertThat(list("admin", all)).containsExactly("mail x", "mail y", "mail z", "orders backup", "zoo feed");
        assertThat(list("viewer", all)).containsExactly("orders backup");
        assertThat(list("admin", all.clone().setPrefix("m"))).containsExactly("mail x", "mail y", "mail z");
        assertThat(list("admin", all.clone().setWithFindings(true))).containsExactly("zoo feed");
        assertThat(as("viewer").countJobs(CountJobsRequest.getDefaultInstance()).getJobs())
                .isEqualTo(1);
        assertThat(reason(() -> as("admin").listJobs(all.setPageToken("eA").build())))
                .isEqualTo("INVALID_FIELD");
    }

    @Test
    void aReportedFailureIsOneChangeAndExplainsTheFinding() {
        store("orders", "backup", "{\"next\":" + (now + 600) + ",\"due\":20,\"result\":\"failed\"}");
        JobReport.Builder report = described()
                .addIncidents(JobIncident.newBuilder()
                        .setJob("backup")
                        .setKind(JobIncidentKind.JOB_INCIDENT_KIND_FAILED)
                        .setDue(Timestamp.newBuilder().setSeconds(20))
                        .setInstanceId("not an id")
                        .setErrorOutput("x".repeat(5_000) + "\n\u001b[31mdisk\u0007 full\u001b[0m\n"))
                .addIncidents(JobIncident.newBuilder().setJob("no name").setKindValue(99));

        report(report);
        report(report);

        assertThat(pools().getHistory(
                                GetHistoryRequest.newBuilder().setPool("orders").build())
                        .getChangesList())
                .filteredOn(change -> change.hasJob())
                .singleElement()
                .satisfies(change -> {
                    assertThat(change.getText())
                            .startsWith("job pg_dump (/etc/cron.d/db:3): ")
                            .endsWith("failed: disk? full");
                    assertThat(change.getJob().getErrorOutput()).hasSize(1_000);
                });
        assertThat(job("backup").getFindings(0).getText()).contains("pg_dump (/etc/cron.d/db:3)", "disk? full");
    }

    @Test
    void onlyARunInProgressOfAPrimaryThatFollowsStopsIsStopped() {
        StopJobRequest stop =
                StopJobRequest.newBuilder().setPool("orders").setJob("backup").build();
        assertThat(reason(() -> as("ops").stopJob(stop))).isEqualTo("JOB_NOT_RUNNING");
        store("orders", "backup", "{\"next\":" + (now + 600) + ",\"due\":" + now + ",\"result\":\"running\"}");
        assertThat(reason(() -> as("ops").stopJob(stop))).isEqualTo("JOB_NOT_OPERABLE");
        report(described());
        assertThat(statusOf(() -> as("reader").stopJob(stop)).getCode()).isEqualTo(Code.PERMISSION_DENIED_VALUE);

        as("ops").stopJob(stop);
        as("ops").holdJobs(HoldJobsRequest.newBuilder().setPool("orders").build());

        JobRequests requests = report(described()).getJobRequests();
        assertThat(requests.getHoldForMs()).isPositive();
        assertThat(requests.getStopsList())
                .singleElement()
                .satisfies(run -> assertThat(run.getDue().getSeconds()).isEqualTo(now));
    }

    @Test
    void aProblemOfAHostIsAFindingWhileItIsReported() {
        report(described()
                .addProblems(HostProblem.newBuilder()
                        .setKind(HostProblemKind.HOST_PROBLEM_KIND_LINE_REJECTED)
                        .setText("/etc/cron.d/db: line 4: wrong")));
        assertThat(pool("orders").getFindingsList())
                .filteredOn(finding -> finding.getCheck().equals("crontab-rejected"))
                .map(Finding::getText)
                .containsExactly("on a: /etc/cron.d/db: line 4: wrong");

        join("orders", "a", Map.of(JOBS, BACKUP));

        assertThat(pool("orders").getFindingsList()).map(Finding::getCheck).doesNotContain("crontab-rejected");
    }

    private static JobReport.Builder described() {
        return JobReport.newBuilder()
                .addJobs(JobDescription.newBuilder()
                        .setName("backup")
                        .setStoppable(true)
                        .setSource(JobSource.newBuilder()
                                .setTitle("pg_dump")
                                .setFile("/etc/cron.d/db")
                                .setLine(3)));
    }

    private CheckInResponse report(JobReport.Builder report) {
        return LeaseServiceGrpc.newBlockingStub(guarded.showing("hosts"))
                .checkIn(checkIn("orders", "a", 7, ++seq)
                        .putLabels(JOBS, BACKUP)
                        .setJobReport(report)
                        .build());
    }

    private List<String> list(String principal, ListJobsRequest.Builder request) {
        List<String> jobs = new ArrayList<>();
        String token = "";
        do {
            ListJobsResponse page =
                    as(principal).listJobs(request.setPageToken(token).build());
            page.getJobsList().forEach(job -> jobs.add(job.getPool() + " " + job.getName()));
            token = page.getNextPageToken();
        } while (!token.isEmpty() && jobs.size() < 10);
        return jobs;
    }

    private void join(String pool, String instance, Map<String, String> labels) {
        LeaseServiceGrpc.newBlockingStub(guarded.showing("hosts"))
                .checkIn(checkIn(pool, instance, 7, ++seq).putAllLabels(labels).build());
    }

    private void store(String pool, String job, String record) {
        CheckpointServiceGrpc.newBlockingStub(guarded.showing("admin"))
                .updateCheckpoints(UpdateCheckpointsRequest.newBuilder()
                        .setPool(pool)
                        .putValues("job/" + job, record)
                        .build());
    }

    private Map<String, String> checkpoints() {
        return CheckpointServiceGrpc.newBlockingStub(guarded.showing("admin"))
                .getCheckpoints(
                        GetCheckpointsRequest.newBuilder().setPool("orders").build())
                .getCheckpoints()
                .getValuesMap();
    }

    private Job job(String name) {
        return as("viewer")
                .getJob(GetJobRequest.newBuilder()
                        .setPool("orders")
                        .setJob(name)
                        .build())
                .getJob();
    }

    private Job run(String name) {
        return as("ops")
                .runJob(RunJobRequest.newBuilder()
                        .setPool("orders")
                        .setJob(name)
                        .build())
                .getJob();
    }

    private Job pause(String principal) {
        return as(principal)
                .pauseJob(PauseJobRequest.newBuilder()
                        .setPool("orders")
                        .setJob("backup")
                        .setComment("disk is full")
                        .build())
                .getJob();
    }

    private Job resume() {
        return as("ops")
                .resumeJob(ResumeJobRequest.newBuilder()
                        .setPool("orders")
                        .setJob("backup")
                        .build())
                .getJob();
    }

    private Pool pool(String name) {
        return pools().getPool(GetPoolRequest.newBuilder().setPool(name).build())
                .getPool();
    }

    private PoolServiceGrpc.PoolServiceBlockingStub pools() {
        return PoolServiceGrpc.newBlockingStub(guarded.showing("admin"));
    }

    private JobServiceGrpc.JobServiceBlockingStub as(String principal) {
        return JobServiceGrpc.newBlockingStub(guarded.showing(principal));
    }

    private static List<String> checks(Job job) {
        return job.getFindingsList().stream().map(Finding::getCheck).toList();
    }

    private static String reason(Callable<?> call) {
        return info(statusOf(call)).getReason();
    }
}
