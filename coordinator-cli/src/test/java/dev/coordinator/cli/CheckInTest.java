package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.rpc.Code;
import dev.coordinator.cli.CliRunner.Result;
import dev.coordinator.command.FakeNode;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.Directive;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.LeaveRequest;
import dev.coordinator.v1.LeaveResponse;
import dev.coordinator.v1.Primary;
import dev.coordinator.v1.Role;
import dev.coordinator.v1.RoleReason;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CheckInTest {

    @RegisterExtension
    final GoldenFiles golden = new GoldenFiles();

    private final FakeNode node = new FakeNode();
    private final CliRunner cli = new CliRunner().at(node);

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void thePrimaryReceivesItsEpochAndTheValidityOfItsLease() {
        answer(CheckInResponse.newBuilder()
                .setRole(Role.ROLE_PRIMARY)
                .setReason(RoleReason.ROLE_REASON_GRANTED)
                .setEpoch(17)
                .setLeaseValidMs(108_000)
                .setNextCheckInMs(30_000)
                .setPrimary(Primary.newBuilder().setInstanceId("app-1").setEpoch(17))
                .addNextInLine("app-2"));

        golden.check(0, cli.run("check-in", "orders", "app-1"));
    }

    @Test
    void theSiteOfTheMachineIsSentUnlessALabelNamesOne() {
        answer(CheckInResponse.newBuilder().setRole(Role.ROLE_STANDBY));
        cli.with("COORDINATOR_SITE", "fra");

        cli.run("check-in", "orders", "app-1");
        cli.run("check-in", "orders", "app-1", "--label", "site=ams");

        assertThat(node.requests(CheckInRequest.class))
                .extracting(request -> request.getLabelsMap().get("site"))
                .containsExactly("fra", "ams");
        assertThat(cli.with("COORDINATOR_SITE", "f r a")
                        .run("check-in", "orders", "app-1")
                        .status())
                .isEqualTo(2);
    }

    @Test
    void aFullClusterSaysWhatItHasNotStored() {
        answer(CheckInResponse.newBuilder().setRole(Role.ROLE_STANDBY).setBudgetNotice("the cluster is full"));

        assertThat(cli.run("check-in", "orders", "app-1").out()).contains("the cluster is full");
    }

    @Test
    void aDrainingPrimaryIsAskedToStop() {
        answer(CheckInResponse.newBuilder()
                .setRole(Role.ROLE_DRAINING)
                .setReason(RoleReason.ROLE_REASON_REPORTED_UNELECTABLE)
                .setEpoch(17)
                .setLeaseValidMs(9_500)
                .setDirective(Directive.DIRECTIVE_STEP_DOWN)
                .setStepDownWithinMs(60_000)
                .setNextCheckInMs(50)
                .setPrimary(
                        Primary.newBuilder().setInstanceId("app-1").setEpoch(17).setAddress("10.0.0.1:80")));

        golden.check(0, cli.run("check-in", "orders", "app-1", "--unelectable", "disk full"));
    }

    @Test
    void anInstanceMayHaveToProveItsIncarnation() {
        answer(CheckInResponse.newBuilder()
                .setRole(Role.ROLE_STANDBY)
                .setReason(RoleReason.ROLE_REASON_PROVE_INCARNATION)
                .setNonce(-1)
                .setNextCheckInMs(50));

        golden.check(0, cli.run("check-in", "orders", "app-1"));
    }

    @Test
    void everyOptionIsSent() {
        answer(CheckInResponse.newBuilder().setRole(Role.ROLE_STANDBY));

        Result result = cli.run(
                "check-in",
                "orders",
                "app-1",
                "--unelectable=warming up",
                "--priority=-5",
                "--address=10.0.0.1:80",
                "--label=zone=a",
                "--label=url=http://x/?y=z",
                "--holding-epoch=0",
                "--release",
                "--incarnation=18446744073709551615",
                "--seq=3",
                "--nonce=4");

        assertThat(result.status()).isZero();
        assertThat(node.requests(CheckInRequest.class))
                .containsExactly(CheckInRequest.newBuilder()
                        .setPool("orders")
                        .setInstanceId("app-1")
                        .setElectable(false)
                        .setUnelectableReason("warming up")
                        .setPriority(-5)
                        .setAddress("10.0.0.1:80")
                        .putLabels("zone", "a")
                        .putLabels("url", "http://x/?y=z")
                        .setHoldingEpoch(0)
                        .setRelease(true)
                        .setIncarnation(-1)
                        .setSeq(3)
                        .setNonce(4)
                        .build());
    }

    @Test
    void omittedOptionsAreNotSent() {
        answer(CheckInResponse.newBuilder().setRole(Role.ROLE_STANDBY));

        cli.run("check-in", "orders", "app-1");

        assertThat(node.requests(CheckInRequest.class))
                .containsExactly(CheckInRequest.newBuilder()
                        .setPool("orders")
                        .setInstanceId("app-1")
                        .build());
    }

    @ParameterizedTest
    @CsvSource({
        "ROLE_PRIMARY, 0",
        "ROLE_STANDBY, 10",
        "ROLE_DRAINING, 11",
        "ROLE_UNELECTABLE, 12",
        "ROLE_SUPERSEDED, 13",
    })
    void exitRoleReportsTheRoleAsExitStatus(Role role, int status) {
        answer(CheckInResponse.newBuilder().setRole(role));

        assertThat(cli.run("check-in", "orders", "app-1").status()).isZero();
        assertThat(cli.run("check-in", "orders", "app-1", "--exit-role").status())
                .isEqualTo(status);
    }

    @Test
    void aStaleSequenceIsRejected() {
        node.refuses(
                LeaseServiceGrpc.getCheckInMethod(),
                FakeNode.refusal(
                        Code.FAILED_PRECONDITION,
                        "seq 3 is not above 7",
                        FakeNode.reason("STALE_SEQUENCE").toBuilder()
                                .putMetadata("seq", "3")
                                .putMetadata("highest", "7")
                                .build()));

        golden.check(5, cli.run("check-in", "orders", "app-1", "--incarnation=1", "--seq=3"));
    }

    @Test
    void leaveReportsTheEpochThatItEnded() {
        node.answers(
                LeaseServiceGrpc.getLeaveMethod(),
                question -> LeaveResponse.newBuilder()
                        .setEndedEpoch(question.getSeq() == 0 ? 0 : 17)
                        .build());

        golden.check(0, cli.run("leave", "orders", "app-1"));
        golden.check(0, cli.run("leave", "orders", "app-1", "--incarnation=1", "--seq=9"));
        assertThat(node.requests(LeaveRequest.class))
                .extracting(LeaveRequest::getIncarnation)
                .containsExactly(0L, 1L);
    }

    private void answer(CheckInResponse.Builder answer) {
        node.answers(LeaseServiceGrpc.getCheckInMethod(), question -> answer.build());
    }
}
