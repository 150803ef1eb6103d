package dev.coordinator.client;

import static dev.coordinator.client.Scenario.draining;
import static dev.coordinator.client.Scenario.primary;
import static dev.coordinator.client.Scenario.standby;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import dev.coordinator.client.MembershipRequest.LeaseReport;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Requests of an instance: session handles, times, missing responses, and leaving. */
final class MembershipRequestsTest {

    private final Scenario it = Scenario.started();

    @Test
    void handleIsUsedUntilTheReportedStateChanges() {
        it.response(1, standby().toBuilder().setHandle(42).build());
        it.pass(Duration.ofSeconds(30));
        assertThat(it.lastCheckIn().handle()).isEqualTo(42);
        it.response(2, standby());

        it.unelectable("disk full");

        assertThat(it.lastCheckIn().handle()).isZero();
        assertThat(it.lastCheckIn().reportedState().unelectableReason()).contains("disk full");
    }

    @Test
    void unknownHandleCausesAFullCheckInAtOnce() {
        it.response(1, standby().toBuilder().setHandle(42).build());
        it.pass(Duration.ofSeconds(30));

        it.fail(2, new RequestFailure.UnknownHandle("?"));

        assertThat(it.sent).hasSize(3);
        assertThat(it.lastCheckIn().handle()).isZero();
    }

    @Test
    void nextCheckInIsAtTheRequestedTime() {
        it.response(1, standby().toBuilder().setNextCheckInMs(7_000).build());

        it.pass(Duration.ofMillis(6_900));
        assertThat(it.sent).hasSize(1);

        it.pass(Duration.ofMillis(150));
        assertThat(it.sent).hasSize(2);
    }

    @Test
    void nudgeSurvivesTheResponseToAnEarlierCheckIn() {
        it.nudge();
        it.response(1, standby());

        it.pass(Duration.ofMillis(60));

        assertThat(it.sent).hasSize(2);
    }

    @Test
    void floodOfNudgesIsSpacedOut() {
        for (int i = 0; i < 1_000; i++) {
            it.nudge();
        }
        it.pass(Duration.ofMillis(200));

        assertThat(it.sent).hasSizeLessThanOrEqualTo(6);
    }

    @Test
    void withoutAResponseOtherEndpointsAreTriedUntilTheLeaseEnds() {
        it.response(1, primary(7, 100_000));

        it.pass(Duration.ofSeconds(99));
        assertThat(it.isPrimary()).isTrue();
        assertThat(it.endpointSwitches).isGreaterThan(8);

        it.pass(Duration.ofSeconds(2));
        assertThat(it.isPrimary()).isFalse();
        assertThat(it.stops).containsExactly(StandbyReason.LEASE_ENDED);
    }

    @Test
    void retriesBackOffWhileNoNodeCanBeReached() {
        it.failEverything = true;
        it.fail(1, new RequestFailure.Unreachable("refused"));

        it.pass(Duration.ofMinutes(1));

        assertThat(it.sent.size()).isBetween(12, 60);
    }

    @Test
    void invalidFirstCheckInIsRepeatedOnlyAfterAChange() {
        it.fail(
                1,
                RequestFailure.of(Status.newBuilder()
                        .setCode(Code.INVALID_ARGUMENT_VALUE)
                        .addDetails(Any.pack(ErrorInfo.newBuilder()
                                .setReason("INVALID_FIELD")
                                .build()))
                        .build()));
        it.nudge();
        it.pass(Duration.ofMinutes(5));
        assertThat(it.sent).hasSize(1);

        it.unelectable("being repaired");

        assertThat(it.sent).hasSize(2);
    }

    @Test
    void rejectedRequestIsRetriedSlowlyUntilItIsChanged() {
        it.fail(1, new RequestFailure.PermanentRejection("INVALID_ARGUMENT: labels"));
        it.pass(Duration.ofSeconds(25));
        assertThat(it.sent).hasSize(1);
        assertThat(it.status().failure()).contains("INVALID_ARGUMENT: labels");

        it.unelectable("being repaired");

        assertThat(it.sent).hasSize(2);
    }

    @Test
    void leavingStopsFirstAndThenLeaves() {
        it.response(1, primary(7, 100_000));

        it.leave();
        assertThat(it.stops).containsExactly(StandbyReason.CLOSED);
        assertThat(it.isPrimary()).isTrue();

        it.stopped();
        assertThat(it.isPrimary()).isFalse();
        assertThat(it.last()).isInstanceOf(MembershipRequest.LeaveMessage.class);

        it.left(it.last().seq());
        assertThat(it.ended).isTrue();
    }

    @Test
    void leavingAfterTheLeaseHasEndedStillWaitsForTheStop() {
        it.response(1, primary(7, 40_000));
        it.pass(Duration.ofSeconds(41));
        int sentBefore = it.sent.size();

        it.leave();
        assertThat(it.sent).hasSize(sentBefore);

        it.stopped();
        assertThat(it.last()).isInstanceOf(MembershipRequest.LeaveMessage.class);
    }

    @Test
    void grantThatArrivesWhileLeavingIsDeclined() {
        it.leave();
        assertThat(it.last()).isInstanceOf(MembershipRequest.LeaveMessage.class);

        it.response(1, primary(7, 100_000));

        assertThat(it.isPrimary()).isFalse();
        assertThat(it.started).isEmpty();
    }

    @Test
    void drainOfAnEpochThatNeverBeganIsGivenBackAtOnce() {
        it.response(1, draining(7, 50_000));

        assertThat(it.started).isEmpty();
        assertThat(it.lastCheckIn().leaseReport()).isEqualTo(new LeaseReport.NotHolding());
    }

    @Test
    void numbersOutOfBoundsGiveNoLease() {
        it.response(1, primary(7, Long.MAX_VALUE));
        assertThat(it.isPrimary()).isFalse();

        it.pass(Duration.ofSeconds(30));
        it.response(it.last().seq(), primary(1L << 60, 100_000));
        assertThat(it.isPrimary()).isFalse();
    }

    @Test
    void responseWithAnotherSequenceNumberIsIgnored() {
        it.responseRepeating(1, 2, primary(7, 100_000));

        assertThat(it.isPrimary()).isFalse();
    }

    @Test
    void abandonedMembershipHoldsNoLease() {
        it.response(1, primary(7, 100_000));

        it.abandon();

        assertThat(it.isPrimary()).isFalse();
        assertThat(it.stops).containsExactly(StandbyReason.CLIENT_FAILED);
        assertThat(it.ended).isTrue();
    }
}
