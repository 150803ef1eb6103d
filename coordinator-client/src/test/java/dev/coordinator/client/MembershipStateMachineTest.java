package dev.coordinator.client;

import static dev.coordinator.client.Scenario.draining;
import static dev.coordinator.client.Scenario.primary;
import static dev.coordinator.client.Scenario.standby;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.client.MembershipRequest.LeaseReport;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.Role;
import dev.coordinator.v1.RoleReason;
import dev.coordinator.v1.Successor;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The rules for clients, one test per rule. */
final class MembershipStateMachineTest {

    private static final Epoch SEVEN = new Epoch(7);
    private static final Epoch EIGHT = new Epoch(8);

    private final Scenario it = Scenario.started();

    @Test
    void onlyAResponseMakesAnInstancePrimary() {
        it.nudge();
        it.pass(Duration.ofSeconds(1));
        assertThat(it.isPrimary()).isFalse();

        it.response(2, primary(7, 100_000));

        assertThat(it.isPrimary()).isTrue();
        assertThat(it.started).containsExactly(SEVEN);
    }

    @Test
    void tokenSignedForOneResourceIsNotReturnedForAnother() {
        it.response(1, primary(7, 100_000));
        it.requestSignedTokens("a");
        it.response(2, signed("for a"));
        assertThat(it.signed()).contains("for a");

        it.requestSignedTokens("b");
        assertThat(it.signed()).isEmpty();
        it.response(2, signed("for a, again"));
        assertThat(it.signed()).isEmpty();

        it.response(it.last().seq(), signed("for b"));
        assertThat(it.signed()).contains("for b");
    }

    private static CheckInResponse signed(String token) {
        return primary(7, 100_000).toBuilder().setSignedFencingToken(token).build();
    }

    @Test
    void leaseCountsFromWhenTheCheckInWasBuilt() {
        it.pass(Duration.ofMillis(900));
        it.response(1, primary(7, 10_000));

        it.pass(Duration.ofMillis(9_099));
        assertThat(it.isPrimary()).isTrue();

        it.pass(Duration.ofMillis(1));
        assertThat(it.isPrimary()).isFalse();
    }

    @Test
    void suspendedPastTheLeaseIsNoLongerPrimary() {
        it.response(1, primary(7, 100_000));

        it.suspend(Duration.ofSeconds(100));

        assertThat(it.isPrimary()).isFalse();
        it.wake();
        assertThat(it.stops).containsExactly(StandbyReason.LEASE_ENDED);
    }

    @Test
    void responseThatArrivesAfterTheLeaseHasEndedDoesNotReviveIt() {
        it.response(1, primary(7, 31_000));
        it.pass(Duration.ofSeconds(30));
        assertThat(it.lastCheckIn().leaseReport()).isEqualTo(new LeaseReport.Holding(SEVEN));

        it.suspend(Duration.ofSeconds(2));
        it.response(2, primary(7, 31_000));

        assertThat(it.isPrimary()).isFalse();
        assertThat(it.stops).containsExactly(StandbyReason.LEASE_ENDED);
    }

    @Test
    void grantThatHasExpiredOnArrivalStartsNothing() {
        it.suspend(Duration.ofSeconds(200));

        it.response(1, primary(7, 100_000));

        assertThat(it.isPrimary()).isFalse();
        assertThat(it.started).isEmpty();
    }

    @Test
    void everyAttemptRaisesTheSequence() {
        it.pass(Duration.ofSeconds(20));

        assertThat(it.sent).hasSizeGreaterThan(3);
        assertThat(it.sent.stream().map(MembershipRequest::seq)).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void responseOlderThanAnAcceptedOneIsIgnored() {
        it.nudge();
        it.pass(Duration.ofMillis(60));

        it.response(2, standby());
        it.response(1, primary(7, 100_000));

        assertThat(it.isPrimary()).isFalse();
    }

    @Test
    void lateResponseCountsUnlessNotHoldingWasReported() {
        it.pass(Duration.ofSeconds(3));
        assertThat(it.sent.size()).isGreaterThan(1);

        it.response(1, primary(7, 100_000));

        assertThat(it.isPrimary()).isTrue();
    }

    @Test
    void responseToAnEarlierCheckInIsIgnoredAfterReportingNotHolding() {
        it.response(1, primary(7, 100_000));
        it.nudge();
        it.pass(Duration.ofMillis(60));
        it.nudge();
        it.pass(Duration.ofMillis(60));
        it.response(2, draining(7, 50_000));
        it.stopped();
        assertThat(it.lastCheckIn().leaseReport()).isEqualTo(new LeaseReport.NotHolding());

        it.response(3, primary(8, 100_000));

        assertThat(it.isPrimary()).isFalse();
        assertThat(it.started).containsExactly(SEVEN);
    }

    @Test
    void responseToANotHoldingReportMayGrantANewEpoch() {
        it.response(1, primary(7, 100_000));
        it.nudge();
        it.pass(Duration.ofMillis(60));
        it.response(2, draining(7, 50_000));
        it.stopped();

        it.response(3, primary(8, 100_000));

        assertThat(it.isPrimary()).isTrue();
        assertThat(it.started).containsExactly(SEVEN, EIGHT);
    }

    @Test
    void leaseIsHeldUntilTheApplicationHasStopped() {
        it.response(1, primary(7, 100_000));
        it.pass(Duration.ofSeconds(30));
        it.response(2, draining(7, 50_000));
        assertThat(it.stops).containsExactly(StandbyReason.STEP_DOWN);
        assertThat(it.isPrimary()).isTrue();

        it.pass(Duration.ofSeconds(30));
        assertThat(it.lastCheckIn().leaseReport()).isEqualTo(new LeaseReport.Holding(SEVEN));

        it.stopped();
        assertThat(it.isPrimary()).isFalse();
        assertThat(it.lastCheckIn().leaseReport()).isEqualTo(new LeaseReport.NotHolding());
    }

    @Test
    void shorterResponseNeverShortensTheLease() {
        it.response(1, primary(7, 100_000));
        it.pass(Duration.ofSeconds(30));

        it.response(2, draining(7, 0));

        it.pass(Duration.ofSeconds(69));
        assertThat(it.isPrimary()).isTrue();
    }

    @Test
    void applicationIsAskedToStopOnce() {
        it.response(1, primary(7, 100_000));
        it.pass(Duration.ofSeconds(30));
        it.response(2, draining(7, 50_000));
        it.pass(Duration.ofSeconds(30));
        it.response(3, draining(7, 20_000));
        it.pass(Duration.ofSeconds(200));

        assertThat(it.stops).containsExactly(StandbyReason.STEP_DOWN);
    }

    @Test
    void nothingIsSentBetweenTheEndOfTheLeaseAndTheStop() {
        it.response(1, primary(7, 40_000));
        it.pass(Duration.ofSeconds(41));
        int sentBefore = it.sent.size();

        it.pass(Duration.ofSeconds(60));
        assertThat(it.sent).hasSize(sentBefore);

        it.stopped();
        assertThat(it.sent).hasSize(sentBefore + 1);
        assertThat(it.lastCheckIn().leaseReport()).isEqualTo(new LeaseReport.NotHolding());
    }

    @Test
    void locallyExpiredEpochIsGivenBackAndNeverResumed() {
        it.response(1, primary(7, 40_000));
        it.pass(Duration.ofSeconds(41));
        it.stopped();
        it.response(it.lastCheckIn().seq(), standby());

        it.pass(Duration.ofSeconds(30));
        it.response(it.lastCheckIn().seq(), primary(7, 100_000));

        assertThat(it.isPrimary()).isFalse();
        assertThat(it.lastCheckIn().leaseReport()).isEqualTo(new LeaseReport.NotHolding());
    }

    @Test
    void acknowledgedReleaseIsNotRepeated() {
        it.response(1, primary(7, 100_000));
        it.release();
        it.stopped();
        it.response(it.lastCheckIn().seq(), standby());

        it.pass(Duration.ofSeconds(30));

        assertThat(it.lastCheckIn().leaseReport()).isEqualTo(new LeaseReport.NotReported());
    }

    @Test
    void releaseNamesTheEpochAfterTheApplicationHasStopped() {
        it.response(1, primary(7, 100_000));
        it.release();
        assertThat(it.stops).containsExactly(StandbyReason.RELEASED);
        assertThat(it.isPrimary()).isTrue();

        it.stopped();

        assertThat(it.lastCheckIn().leaseReport()).isEqualTo(new LeaseReport.Released(SEVEN));
        assertThat(it.isPrimary()).isFalse();
    }

    @Test
    void endedEpochStopsAtOnce() {
        it.response(1, primary(7, 100_000));
        it.pass(Duration.ofSeconds(30));

        it.response(2, standby());

        assertThat(it.isPrimary()).isFalse();
        assertThat(it.stops).containsExactly(StandbyReason.EPOCH_ENDED);
    }

    @Test
    void nonceIsEchoedAtOnce() {
        CheckInResponse prove = standby().toBuilder()
                .setReason(RoleReason.ROLE_REASON_PROVE_INCARNATION)
                .setNonce(99)
                .build();

        it.response(1, prove);

        assertThat(it.sent).hasSize(2);
        assertThat(it.lastCheckIn().nonce()).isEqualTo(99);
        it.response(2, prove);
        assertThat(it.sent).hasSize(2);
    }

    @Test
    void supersededIncarnationsAreNamedUntilThisOneIsRegistered() {
        CheckInResponse prove = standby().toBuilder()
                .setReason(RoleReason.ROLE_REASON_PROVE_INCARNATION)
                .setNonce(99)
                .build();
        assertThat(it.lastCheckIn().supersedes()).containsExactly(5L, 6L);

        it.response(1, prove);
        assertThat(it.lastCheckIn().supersedes()).containsExactly(5L, 6L);
        assertThat(it.isRegistered()).isFalse();

        it.response(2, standby());
        it.pass(Duration.ofSeconds(30));
        assertThat(it.lastCheckIn().supersedes()).isEmpty();
        assertThat(it.isRegistered()).isTrue();
    }

    @Test
    void mismatchedOrSupersededResponseDoesNotRegisterTheIncarnation() {
        it.responseRepeating(1, 9, standby());
        assertThat(it.isRegistered()).isFalse();

        it.nudge();
        it.pass(Duration.ofSeconds(1));
        it.response(
                it.lastCheckIn().seq(),
                CheckInResponse.newBuilder().setRole(Role.ROLE_SUPERSEDED).build());

        assertThat(it.isRegistered()).isFalse();
    }

    @Test
    void unregisteredInstanceLeavesWithoutAResponse() {
        it.leave();
        it.fail(it.last().seq(), new RequestFailure.Unreachable("refused"));

        assertThat(it.ended).isTrue();
    }

    @Test
    void registeredInstanceRetriesToLeave() {
        it.response(1, standby());
        it.leave();
        it.fail(it.last().seq(), new RequestFailure.Unreachable("refused"));

        assertThat(it.ended).isFalse();
    }

    @Test
    void supersededIsFinal() {
        it.response(1, primary(7, 100_000));
        it.pass(Duration.ofSeconds(30));

        it.response(
                2,
                CheckInResponse.newBuilder()
                        .setRole(Role.ROLE_SUPERSEDED)
                        .setSupersededBy(
                                Successor.newBuilder().setIncarnation(5).setAddress("b:1"))
                        .build());
        int sentBefore = it.sent.size();
        it.stopped();
        it.nudge();
        it.pass(Duration.ofMinutes(5));

        assertThat(it.isPrimary()).isFalse();
        assertThat(it.ended).isTrue();
        assertThat(it.stops).containsExactly(StandbyReason.SUPERSEDED);
        assertThat(it.successors).containsExactly(new dev.coordinator.client.Successor(5, "b:1"));
        assertThat(it.sent.subList(sentBefore, it.sent.size()))
                .isNotEmpty()
                .allMatch(MembershipRequest.LeaveMessage.class::isInstance);
        assertThat(it.status().role()).isEqualTo(MemberRole.SUPERSEDED);
    }
}
