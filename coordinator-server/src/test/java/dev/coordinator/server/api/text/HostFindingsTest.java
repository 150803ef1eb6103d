package dev.coordinator.server.api.text;

import static dev.coordinator.server.api.TestNode.checkIn;
import static dev.coordinator.v1.HostProblemKind.HOST_PROBLEM_KIND_DAEMON_STAYS;
import static dev.coordinator.v1.HostProblemKind.HOST_PROBLEM_KIND_GUARD_STAND_IN;
import static dev.coordinator.v1.HostProblemKind.HOST_PROBLEM_KIND_START_DOUBTED;
import static dev.coordinator.v1.HostProblemKind.HOST_PROBLEM_KIND_START_FAILED;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import dev.coordinator.lease.ReportedJobs.ProblemKind;
import dev.coordinator.server.api.AccessControlledNode;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.ExplainRequest;
import dev.coordinator.v1.Finding;
import dev.coordinator.v1.GetPoolRequest;
import dev.coordinator.v1.HostImage;
import dev.coordinator.v1.HostProblem;
import dev.coordinator.v1.HostProblemKind;
import dev.coordinator.v1.HostReport;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.JobReport;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.LeaveRequest;
import dev.coordinator.v1.ListInstancesRequest;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.Severity;
import dev.coordinator.v1.WorkKind;
import dev.coordinator.v1.WorkReport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The findings that come from what the instances of a pool without jobs report about their hosts. */
final class HostFindingsTest {

    private AccessControlledNode guarded;
    private long seq;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        guarded = new AccessControlledNode(
                folder,
                AccessControlledNode.concat(
                        AccessControlledNode.with("a", "b", "reader", "ops", "admin", "hosts"), new String[] {
                            "  - {to: [hosts], may: [check_in, set_lease_ttl], pools: ['*'], instances: ['*']}"
                        }));
    }

    @AfterEach
    void stop() {
        guarded.close();
    }

    @Test
    void aDaemonIsAProblemAndTheStandInAWarning() {
        guarded.node.log.finalizeUpgrade();

        report("a", HOST_PROBLEM_KIND_DAEMON_STAYS, HOST_PROBLEM_KIND_GUARD_STAND_IN);

        assertThat(finding("daemon-stays").getSeverity()).isEqualTo(Severity.SEVERITY_PROBLEM);
        assertThat(finding("guard-stand-in").getSeverity()).isEqualTo(Severity.SEVERITY_WARNING);
        assertThat(finding("daemon-stays").getText())
                .isEqualTo("a daemon was left running outside the lease on a: reason of a");
        assertThat(finding("daemon-stays").getRemedy())
                .contains("--daemons=stop", "--daemons=keep", "# daemons: stop", "# daemons: keep");
        assertThat(finding("guard-stand-in").getText()).contains("outlive the lease", "on a: reason of a");
        assertThat(finding("guard-stand-in").getRemedy()).contains("C compiler");
    }

    @Test
    void aDoubtIsAWarningThatTheForecastNames() {
        guarded.node.log.finalizeUpgrade();
        report("a");

        report("b", HOST_PROBLEM_KIND_START_DOUBTED);

        assertThat(finding("start-doubted").getSeverity()).isEqualTo(Severity.SEVERITY_WARNING);
        assertThat(pools().explain(ExplainRequest.newBuilder().setPool("orders").build())
                        .getTextList())
                .anyMatch(text -> text.contains("b would be primary"))
                .contains("Note: the program may fail to start on b: reason of b.");
    }

    @Test
    void aFailureOutlastsItsProcessUntilTheInstanceReturns() {
        guarded.node.log.finalizeUpgrade();
        report("a", HOST_PROBLEM_KIND_START_FAILED, HOST_PROBLEM_KIND_DAEMON_STAYS);
        report("b");

        leave("a");

        assertThat(finding("start-failed").getSeverity()).isEqualTo(Severity.SEVERITY_PROBLEM);
        assertThat(checks()).doesNotContain("daemon-stays", "start-impossible");

        LeaseServiceGrpc.newBlockingStub(guarded.showing("hosts"))
                .checkIn(checkIn("orders", "a", 8, ++seq).build());

        assertThat(checks()).doesNotContain("start-failed");
    }

    @Test
    void aPoolWhoseInstancesAllFailIsAProblemAlsoWhenTheyHaveLeft() {
        guarded.node.log.finalizeUpgrade();
        report("a", HOST_PROBLEM_KIND_START_FAILED);
        report("b", HOST_PROBLEM_KIND_START_DOUBTED);
        assertThat(checks()).contains("start-impossible");

        leave("a");
        report("b", HOST_PROBLEM_KIND_START_FAILED);
        leave("b");

        assertThat(finding("start-impossible").getSeverity()).isEqualTo(Severity.SEVERITY_PROBLEM);
        assertThat(finding("start-impossible").getText()).contains("on a: reason of a", "on b: reason of b");
    }

    @Test
    void anOrderlyEndOfAWorkingSuccessorIsNoPoolThatCannotStart() {
        guarded.node.log.finalizeUpgrade();
        report("a", HOST_PROBLEM_KIND_START_FAILED);
        leave("a");
        report("b");

        leave("b");

        assertThat(checks()).contains("start-failed").doesNotContain("start-impossible");
    }

    @Test
    void factsHaveFindingsOfTheirOwn() {
        guarded.node.log.finalizeUpgrade();
        report("a", HostProblemKind.HOST_PROBLEM_KIND_PART_DOWN);
        report("b", HostProblemKind.HOST_PROBLEM_KIND_START_REFUSED);
        report("c", HostProblemKind.HOST_PROBLEM_KIND_TERM_FAILED);

        assertThat(String.join(" ", checks())).isEqualTo("part-down start-refused term-failed");

        assertThat(findings())
                .map(Finding::getSeverity)
                .containsExactly(Severity.SEVERITY_PROBLEM, Severity.SEVERITY_PROBLEM, Severity.SEVERITY_WARNING);
        assertThat(finding("term-failed").getRemedy()).endsWith("coordctl switchover orders --to c");
    }

    @Test
    void liveHostsOfAGroupAreComparedAndHaveTheLabelOfTheirHost() {
        for (String id : List.of("a", "b")) {
            describe(id, web(id, "").addMembers(id + ".service"));
        }

        assertThat(finding("members-differ").getSeverity()).isEqualTo(Severity.SEVERITY_PROBLEM);
        assertThat(finding("images-differ").getSeverity()).isEqualTo(Severity.SEVERITY_WARNING);
        assertThat(checks()).contains("group-starting");
        assertThat(firstInstance().getLabelsMap()).containsEntry("host", "a");

        leave("b");

        assertThat(checks()).doesNotContain("members-differ", "images-differ");
    }

    @Test
    void aFailedHookIsAWarning() {
        LeaseServiceGrpc.newBlockingStub(guarded.showing("hosts"))
                .checkIn(checkIn("orders", "a", 7, ++seq)
                        .setWork(WorkReport.newBuilder()
                                .setHost(HostReport.newBuilder().setFailedHook("the on-primary hook exited with 2")))
                        .build());

        assertThat(finding("hook-failed").getSeverity()).isEqualTo(Severity.SEVERITY_WARNING);
        assertThat(finding("hook-failed").getText()).endsWith("on a: the on-primary hook exited with 2");
    }

    @Test
    void aPreferredCheckThatFailsEverywhereIsShownOnceForThePrimaryAndTheStandbyStillCounts() {
        guarded.node.log.finalizeUpgrade();
        report("a", HostProblemKind.HOST_PROBLEM_KIND_PART_DOWN);

        LeaseServiceGrpc.newBlockingStub(guarded.showing("hosts"))
                .checkIn(checkIn("orders", "b", 7, ++seq)
                        .setElectable(false)
                        .setWork(WorkReport.newBuilder().setHost(group()))
                        .setJobReport(JobReport.newBuilder()
                                .addProblems(HostProblem.newBuilder()
                                        .setKind(HOST_PROBLEM_KIND_START_DOUBTED)
                                        .setText("the health command exited with 1")))
                        .build());

        assertThat(finding("start-doubted").getText()).contains("on b").doesNotContain("on a");
        assertThat(finding("successor").getText()).endsWith("only a host with a fault can take over");
    }

    @Test
    void twoIdsOfOneImageAreNoDifferenceIfAllHostsShowItsContent() {
        describe("a", web("1", "x"));
        describe("b", web("2", ""));
        assertThat(checks()).contains("images-differ");
        describe("b", web("2", "y"));
        assertThat(checks()).contains("images-differ");

        describe("b", web("2", "x"));

        assertThat(checks()).doesNotContain("images-differ");
    }

    @Test
    void aContainerOutsideTheGateIsAProblemUntilItIsGone() {
        describe("a", group().setOutsideGate("the container web is outside the gate"));
        assertThat(finding("outside-gate").getSeverity()).isEqualTo(Severity.SEVERITY_PROBLEM);
        assertThat(finding("outside-gate").getText()).endsWith("on a: the container web is outside the gate");

        describe("a", group());

        assertThat(checks()).doesNotContain("outside-gate");
    }

    @Test
    void twoKindsOfWorkInOnePoolAreAProblem() {
        describe("a", group());
        describe("b", HostReport.newBuilder().setInstalled(true));
        assertThat(checks()).doesNotContain("mixed-work");

        describe("b", HostReport.newBuilder().setKind(WorkKind.WORK_KIND_CRONTAB));

        assertThat(finding("mixed-work").getSeverity()).isEqualTo(Severity.SEVERITY_PROBLEM);
        assertThat(finding("mixed-work").getText()).endsWith("a has a group, and b has a crontab");
    }

    @Test
    void soAreTwoUnitsOfOneHost() {
        describe("a", group().addUndeclared("mixed-work"));

        assertThat(checks()).contains("mixed-work").doesNotContain("undeclared");
    }

    @Test
    void aRiskIsAProblemUntilItIsDeclared() {
        describe("a", group().addUndeclared("timer=report.timer"));
        assertThat(finding("undeclared").getSeverity()).isEqualTo(Severity.SEVERITY_PROBLEM);
        assertThat(finding("undeclared").getText()).endsWith("on a: timer=report.timer");

        describe("a", group());

        assertThat(checks()).doesNotContain("undeclared");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            10.0.0.1,a.service    | 10.0.0.2,a.service         | true
            10.0.0.1,a.service    | a.service                  | true
            a.service,b.service   | b.service,a.service        | false
            the project /srv/shop | the project /opt/apps/shop | false
            the project /srv/shop | the project /srv/blog      | true
            a.service             | ''                         | false
            """)
    void membersDifferByTheirNames(String one, String other, boolean differs) {
        Splitter commas = Splitter.on(',').omitEmptyStrings();
        describe("a", group().addAllMembers(commas.split(one)));
        describe("b", group().addAllMembers(commas.split(other)));

        assertThat(checks().contains("members-differ")).isEqualTo(differs);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            3000 | 10.0.0.1           | false
            2000 | 10.0.0.1           | true
            3000 | 10.0.0.1,a.service | true
            3000 | ''                 | true
            5000 | 10.0.0.1,a.service | false
            """)
    void onlyAGroupWithoutServicesMayHaveALeaseOfThreeSeconds(long ttlMillis, String members, boolean warns) {
        guarded.node.log.finalizeUpgrade();
        HostReport.Builder host =
                group().addAllMembers(Splitter.on(',').omitEmptyStrings().split(members));
        host.addAllFloatingIps(host.getMembersList().stream().limit(1).toList());

        LeaseServiceGrpc.newBlockingStub(guarded.showing("hosts"))
                .checkIn(checkIn("orders", "a", 7, ++seq)
                        .setLeaseTtlMs(ttlMillis)
                        .setWork(WorkReport.newBuilder().setHost(host))
                        .build());

        assertThat(findings().stream().anyMatch(each -> each.getText().startsWith("lease_ttl is")))
                .isEqualTo(warns);
    }

    @Test
    void anImageThatOnlyOneHostReportsIsNoDifference() {
        describe("a", web("1", ""));
        describe("b", group());

        assertThat(checks()).doesNotContain("images-differ");
    }

    private static HostReport.Builder group() {
        return HostReport.newBuilder().setKind(WorkKind.WORK_KIND_GROUP).setInstalled(true);
    }

    private static HostReport.Builder web(String id, String content) {
        return group().addImages(HostImage.newBuilder().setName("web").setId(id).setContent(content));
    }

    private void describe(String id, HostReport.Builder host) {
        LeaseServiceGrpc.newBlockingStub(guarded.showing("hosts"))
                .checkIn(checkIn("orders", id, 7, ++seq)
                        .setWork(WorkReport.newBuilder().setStartedEpoch(0).setHost(host))
                        .build());
    }

    @Test
    void anInstanceShowsEachKindOfProblem() {
        guarded.node.log.finalizeUpgrade();
        for (int number = 1; number <= ProblemKind.values().length; number++) {
            report("a", HostProblemKind.forNumber(number));

            assertThat(firstInstance().getProblemsList())
                    .map(HostProblem::getKindValue)
                    .containsExactly(number);
        }
    }

    private Instance firstInstance() {
        return pools().listInstances(
                        ListInstancesRequest.newBuilder().setPool("orders").build())
                .getInstances(0);
    }

    private CheckInResponse report(String instance, HostProblemKind... kinds) {
        JobReport.Builder report = JobReport.newBuilder();
        for (HostProblemKind kind : kinds) {
            report.addProblems(HostProblem.newBuilder().setKind(kind).setText("reason of " + instance));
        }
        return LeaseServiceGrpc.newBlockingStub(guarded.showing("hosts"))
                .checkIn(checkIn("orders", instance, 7, ++seq)
                        .setJobReport(report)
                        .build());
    }

    private void leave(String instance) {
        LeaseServiceGrpc.newBlockingStub(guarded.showing("hosts"))
                .leave(LeaveRequest.newBuilder()
                        .setPool("orders")
                        .setInstanceId(instance)
                        .setIncarnation(7)
                        .setSeq(++seq)
                        .build());
    }

    private Finding finding(String check) {
        assertThat(checks()).contains(check);
        return findings().get(checks().indexOf(check));
    }

    private List<String> checks() {
        return findings().stream().map(Finding::getCheck).toList();
    }

    private List<Finding> findings() {
        return pools().getPool(GetPoolRequest.newBuilder().setPool("orders").build())
                .getPool()
                .getFindingsList();
    }

    private PoolServiceGrpc.PoolServiceBlockingStub pools() {
        return PoolServiceGrpc.newBlockingStub(guarded.showing("admin"));
    }

    @Test
    void aProblemCountsItsParts() {
        guarded.node.log.finalizeUpgrade();
        report("a", HostProblemKind.HOST_PROBLEM_KIND_START_REFUSED);
        assertThat(finding("start-refused").getParts()).isEqualTo(1);

        report("b", HostProblemKind.HOST_PROBLEM_KIND_START_REFUSED);

        assertThat(finding("start-refused").getParts()).isEqualTo(2);
    }

    @Test
    void workOnAStandbyIsAWarning() {
        guarded.node.log.finalizeUpgrade();

        report("a", HostProblemKind.HOST_PROBLEM_KIND_RAN_ON_STANDBY);

        assertThat(finding("ran-on-standby").getText()).isEqualTo("work has run without the lease on a: reason of a");
    }
}
