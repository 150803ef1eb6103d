package dev.coordinator.client;

import static dev.coordinator.client.Scenario.draining;
import static dev.coordinator.client.Scenario.ended;
import static dev.coordinator.client.Scenario.primary;
import static dev.coordinator.client.Scenario.standby;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.client.MembershipRequest.LeaseReport;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Handovers and cancelled handovers, seen by the primary. */
final class HandoverTest {

    private static final Epoch SEVEN = new Epoch(7);
    private static final Duration INTERVAL = Duration.ofSeconds(30);

    private final Scenario it = Scenario.started();

    @Test
    void leaseIsRenewedWhileTheApplicationStops() {
        it.response(1, primary(7, 100_000));
        it.pass(INTERVAL);
        it.response(2, draining(7, 100_000));
        it.pass(INTERVAL);
        it.response(3, draining(7, 100_000));

        it.pass(Duration.ofSeconds(90));

        assertThat(it.isPrimary()).isTrue();
        assertThat(it.status().role()).isEqualTo(MemberRole.DRAINING);
        assertThat(it.lastCheckIn().leaseReport()).isEqualTo(new LeaseReport.Holding(SEVEN));
        it.stopped();
        assertThat(it.lastCheckIn().leaseReport()).isEqualTo(new LeaseReport.NotHolding());
    }

    @Test
    void applicationResumesInTheSameEpochIfTheHandoverIsCancelledBeforeItStopped() {
        drainAndCancel();

        assertThat(it.stops).containsExactly(StandbyReason.STEP_DOWN);
        assertThat(it.resumed).containsExactly(SEVEN);
        assertThat(it.isPrimary()).isTrue();
        assertThat(it.status().role()).isEqualTo(MemberRole.PRIMARY);
        it.pass(INTERVAL);
        assertThat(it.lastCheckIn().leaseReport()).isEqualTo(new LeaseReport.Holding(SEVEN));
    }

    @Test
    void reportOfACancelledStopReleasesNothing() {
        drainAndCancel();
        int sentBefore = it.sent.size();

        it.stopped();

        assertThat(it.sent).hasSize(sentBefore);
        assertThat(it.isPrimary()).isTrue();
    }

    @Test
    void reportOfAnEarlierStopDoesNotConfirmTheLatest() {
        drainAndCancel();
        it.pass(INTERVAL);
        it.response(4, draining(7, 100_000));
        int sentBefore = it.sent.size();

        it.stopped(it.stopNumbers.get(0));
        assertThat(it.sent).hasSize(sentBefore);
        assertThat(it.isPrimary()).isTrue();

        it.stopped(it.stopNumbers.get(1));
        assertThat(it.isPrimary()).isFalse();
        assertThat(it.lastCheckIn().leaseReport()).isEqualTo(new LeaseReport.NotHolding());
    }

    @Test
    void reportOfACancelledStopDoesNotConfirmTheStopOfTheEndedEpoch() {
        drainAndCancel();
        it.pass(INTERVAL);
        it.response(4, ended());
        int sentBefore = it.sent.size();

        it.stopped(it.stopNumbers.get(0));

        assertThat(it.sent).hasSize(sentBefore);
    }

    @Test
    void releaseByTheApplicationIsNotCancelledByARenewal() {
        it.response(1, primary(7, 100_000));
        it.release();
        it.pass(INTERVAL);
        it.response(2, primary(7, 100_000));

        assertThat(it.resumed).isEmpty();
        it.stopped();
        assertThat(it.lastCheckIn().leaseReport()).isEqualTo(new LeaseReport.Released(SEVEN));
    }

    @Test
    void closingMembershipDoesNotResume() {
        it.response(1, primary(7, 100_000));
        it.pass(INTERVAL);
        it.response(2, draining(7, 100_000));
        it.leave();
        it.pass(INTERVAL);
        it.response(3, primary(7, 100_000));

        assertThat(it.resumed).isEmpty();
        it.stopped();
        assertThat(it.last()).isInstanceOf(MembershipRequest.LeaveMessage.class);
    }

    @Test
    void endedEpochIsReportedAsNotHeldAfterTheStop() {
        it.response(1, primary(7, 100_000));
        it.pass(INTERVAL);
        int sentBefore = it.sent.size();

        it.response(2, ended());

        assertThat(it.isPrimary()).isFalse();
        assertThat(it.stops).containsExactly(StandbyReason.EPOCH_ENDED);
        assertThat(it.sent).hasSize(sentBefore);
        it.stopped();
        assertThat(it.lastCheckIn().leaseReport()).isEqualTo(new LeaseReport.NotHolding());
        it.response(it.lastCheckIn().seq(), standby());
        it.pass(INTERVAL);
        assertThat(it.lastCheckIn().leaseReport()).isEqualTo(new LeaseReport.NotReported());
    }

    @Test
    void unelectablePrimaryStopsFirstAndThenSendsOneCheckIn() {
        it.response(1, primary(7, 100_000));
        it.unelectable("disk full");
        assertThat(it.stops).containsExactly(StandbyReason.UNELECTABLE);
        assertThat(it.isPrimary()).isTrue();
        assertThat(it.sent).hasSize(1);

        it.stopped();

        assertThat(it.isPrimary()).isFalse();
        assertThat(it.sent).hasSize(2);
        assertThat(it.lastCheckIn().leaseReport()).isEqualTo(new LeaseReport.NotHolding());
        assertThat(it.lastCheckIn().reportedState().unelectableReason()).contains("disk full");
    }

    @Test
    void unelectablePrimaryThatStopsSlowlyRequestsADrain() {
        it.response(1, primary(7, 100_000));
        it.unelectable("disk full");

        it.pass(BackoffPolicy.MIN_SPACING);

        assertThat(it.sent).hasSize(2);
        assertThat(it.lastCheckIn().leaseReport()).isEqualTo(new LeaseReport.Holding(SEVEN));
        assertThat(it.lastCheckIn().reportedState().unelectableReason()).contains("disk full");
        it.response(2, draining(7, 90_000));
        assertThat(it.stops).containsExactly(StandbyReason.UNELECTABLE);
        assertThat(it.isPrimary()).isTrue();
    }

    @Test
    void renewalOfAnUnelectablePrimaryDoesNotCancelItsStop() {
        it.response(1, primary(7, 100_000));
        it.nudge();
        it.unelectable("disk full");

        it.response(2, primary(7, 100_000));

        assertThat(it.resumed).isEmpty();
    }

    @Test
    void primaryThatIsElectableAgainBeforeItStoppedResumes() {
        it.response(1, primary(7, 100_000));
        it.unelectable("disk full");
        it.electable();
        assertThat(it.lastCheckIn().reportedState().unelectableReason()).isEmpty();

        it.response(2, primary(7, 100_000));

        assertThat(it.resumed).containsExactly(SEVEN);
    }

    @Test
    void grantToAnUnelectableInstanceStartsNothingAndIsGivenBack() {
        Scenario other = Scenario.started();
        other.unelectable("disk full");

        other.response(1, primary(8, 100_000));

        assertThat(other.started).isEmpty();
        assertThat(other.isPrimary()).isFalse();
        assertThat(other.lastCheckIn().leaseReport()).isEqualTo(new LeaseReport.NotHolding());
        assertThat(other.lastCheckIn().reportedState().unelectableReason()).contains("disk full");
    }

    private void drainAndCancel() {
        it.response(1, primary(7, 100_000));
        it.pass(INTERVAL);
        it.response(2, draining(7, 100_000));
        it.pass(INTERVAL);
        it.response(3, primary(7, 100_000));
    }
}
