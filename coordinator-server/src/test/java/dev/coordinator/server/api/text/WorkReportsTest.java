package dev.coordinator.server.api.text;

import static dev.coordinator.server.api.TestNode.checkIn;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.server.api.AccessControlledNode;
import dev.coordinator.v1.Change;
import dev.coordinator.v1.ChangeCause;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.Directive;
import dev.coordinator.v1.EventCause;
import dev.coordinator.v1.EventServiceGrpc;
import dev.coordinator.v1.FailingPart;
import dev.coordinator.v1.Finding;
import dev.coordinator.v1.GetPoolRequest;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.LeaveRequest;
import dev.coordinator.v1.ListEventsRequest;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolEvent;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.PoolSettings;
import dev.coordinator.v1.Role;
import dev.coordinator.v1.Severity;
import dev.coordinator.v1.UpdatePoolSettingsRequest;
import dev.coordinator.v1.WorkFailure;
import dev.coordinator.v1.WorkReport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What callers see of the reports of instances about their work: responses, history, events and findings. */
final class WorkReportsTest {

    private static final WorkReport CRASH = WorkReport.newBuilder()
            .setFailure(WorkFailure.newBuilder().setReason("exit status 139"))
            .build();

    private static final WorkReport FAILING_JOB = WorkReport.newBuilder()
            .addFailingParts(FailingPart.newBuilder().setJob("backup").setReason("SQLException"))
            .build();

    private AccessControlledNode guarded;
    private long seq;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        guarded = new AccessControlledNode(
                folder,
                AccessControlledNode.concat(
                        AccessControlledNode.with("a", "b", "reader", "ops", "admin", "hosts"),
                        new String[] {"  - {to: [hosts], may: [check_in], pools: ['*'], instances: ['*']}"}));
    }

    @AfterEach
    void stop() {
        guarded.close();
    }

    @Test
    void aLeaveAfterACrashIsNotPlanned() {
        guarded.node.log.finalizeUpgrade();
        send(request("a"));
        send(request("b"));

        leave("a", CRASH);
        send(request("b"));

        Change grant = pool().getLastChange();
        assertThat(grant.getCause()).isEqualTo(ChangeCause.CHANGE_CAUSE_WORK_FAILED);
        assertThat(grant.getPlanned()).isFalse();
        assertThat(grant.getText()).contains("the work has failed", "exit status 139");
        assertThat(latestEvent().getCause()).isEqualTo(EventCause.EVENT_CAUSE_CRASH);
        assertThat(latestEvent().getSeverity()).isEqualTo(Severity.SEVERITY_WARNING);
    }

    @Test
    void aLeaveWithoutAFailureIsPlanned() {
        guarded.node.log.finalizeUpgrade();
        send(request("a"));
        send(request("b"));

        leave("a", WorkReport.newBuilder().setStartedEpoch(1).build());
        send(request("b"));

        assertThat(pool().getLastChange().getPlanned()).isTrue();
        assertThat(latestEvent().getCause()).isEqualTo(EventCause.EVENT_CAUSE_PLANNED);
    }

    @Test
    void labelsSayNothingAboutTheWork() {
        guarded.node.log.finalizeUpgrade();
        send(request("a").putLabels("coordinator/failure", "the program has exited with 7"));

        leave("a", WorkReport.getDefaultInstance());

        assertThat(pool().getLastChange().getCause()).isEqualTo(ChangeCause.CHANGE_CAUSE_LEFT);
    }

    @Test
    void aReportBeyondItsLimitsIsShortened() {
        guarded.node.log.finalizeUpgrade();
        WorkReport.Builder report = WorkReport.newBuilder().addFailingParts(FailingPart.getDefaultInstance());
        for (int i = 0; i < 20; i++) {
            report.addFailingPartsBuilder().setMember("web-" + i).setReason("x\n".repeat(1_000));
        }

        assertThat(send(request("a").setWork(report)).getRole()).isEqualTo(Role.ROLE_PRIMARY);

        assertThat(finding("part-failing").getParts()).isEqualTo(8);
        assertThat(finding("part-failing").getText())
                .startsWith("on a, web-0 keeps failing (x x")
                .hasSizeLessThan(2_500);
    }

    @Test
    void findingsNameThePartBeforeAndAfterTheMove() {
        guarded.node.log.finalizeUpgrade();
        turnFailbackOn();
        send(request("a").setPriority(1).setWork(FAILING_JOB));
        assertThat(finding("part-failing").getSeverity()).isEqualTo(Severity.SEVERITY_PROBLEM);
        assertThat(finding("part-failing").getText())
                .isEqualTo("on a, job backup keeps failing (SQLException); it stays primary, because no other instance"
                        + " can take over");
        assertThat(finding("part-failing").getRemedy())
                .as("an unknown job can't be paused")
                .doesNotContain("pause");
        send(request("a").setPriority(1).setWork(FAILING_JOB).putLabels("coordinator/jobs", "backup"));
        assertThat(finding("part-failing").getRemedy()).endsWith("coordctl jobs pause orders backup");

        send(request("b"));
        assertThat(send(request("a").setPriority(1).setWork(FAILING_JOB)).getDirective())
                .isEqualTo(Directive.DIRECTIVE_STEP_DOWN);
        send(request("a").setPriority(1).setHoldingEpoch(0));
        send(request("b"));

        assertThat(checks()).containsExactly("gave-way", "failback-waits");
        assertThat(finding("gave-way").getText())
                .startsWith("a has given way at ")
                .endsWith(": job backup keeps failing (SQLException)");
        assertThat(finding("failback-waits").getRemedy()).endsWith("coordctl switchover orders --to a");
        assertThat(latestEvent().getCause()).isEqualTo(EventCause.EVENT_CAUSE_PLANNED);
        assertThat(latestEvent().getSeverity()).isEqualTo(Severity.SEVERITY_WARNING);

        send(request("b").setWork(FAILING_JOB));

        assertThat(finding("part-failing").getText()).startsWith("on b, ").endsWith(" at the earliest");
    }

    @Test
    void aFailbackThatWaitsForAGoodTermIsShown() {
        guarded.node.log.finalizeUpgrade();
        turnFailbackOn();
        send(request("a").setPriority(1));
        send(request("b"));
        send(request("a").setPriority(1).setRelease(true).setWork(CRASH));
        send(request("b"));

        assertThat(finding("failback-waits").getSeverity()).isEqualTo(Severity.SEVERITY_INFO);
        assertThat(finding("failback-waits").getText())
                .isEqualTo("after a failed term, no failback goes to a until the primary has worked for 10m");
    }

    private CheckInRequest.Builder request(String instance) {
        return checkIn("orders", instance, 7, ++seq);
    }

    private CheckInResponse send(CheckInRequest.Builder request) {
        return LeaseServiceGrpc.newBlockingStub(guarded.showing("hosts")).checkIn(request.build());
    }

    private void leave(String instance, WorkReport work) {
        LeaseServiceGrpc.newBlockingStub(guarded.showing("hosts"))
                .leave(LeaveRequest.newBuilder()
                        .setPool("orders")
                        .setInstanceId(instance)
                        .setIncarnation(7)
                        .setSeq(++seq)
                        .setWork(work)
                        .build());
    }

    private void turnFailbackOn() {
        PoolServiceGrpc.newBlockingStub(guarded.showing("admin"))
                .updatePoolSettings(UpdatePoolSettingsRequest.newBuilder()
                        .setPool("orders")
                        .setSettings(PoolSettings.newBuilder().setFailback(true))
                        .build());
    }

    private PoolEvent latestEvent() {
        return EventServiceGrpc.newBlockingStub(guarded.showing("admin"))
                .listEvents(ListEventsRequest.newBuilder()
                        .setSinceMs(1)
                        .setUntilMs(Long.MAX_VALUE / 2)
                        .setUngrouped(true)
                        .build())
                .getGroupsList()
                .stream()
                .map(group -> group.getEvents(0))
                .filter(event -> event.getTo().equals("b"))
                .findFirst()
                .orElseThrow();
    }

    private Finding finding(String check) {
        assertThat(checks()).contains(check);
        return pool().getFindings(checks().indexOf(check));
    }

    private List<String> checks() {
        return pool().getFindingsList().stream().map(Finding::getCheck).toList();
    }

    private Pool pool() {
        return PoolServiceGrpc.newBlockingStub(guarded.showing("admin"))
                .getPool(GetPoolRequest.newBuilder().setPool("orders").build())
                .getPool();
    }
}
