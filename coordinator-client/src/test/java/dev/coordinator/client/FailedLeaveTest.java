package dev.coordinator.client;

import static dev.coordinator.client.Scenario.primary;
import static dev.coordinator.client.Scenario.standby;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.v1.LeaveRequest;
import dev.coordinator.v1.WorkFailure;
import dev.coordinator.v1.WorkReport;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A request to leave tells of a failure of the work, even if no check-in has arrived since. */
final class FailedLeaveTest {

    private final Scenario it = Scenario.started();

    @BeforeEach
    void becomePrimary() {
        it.response(1, primary(7, 100_000));
    }

    @Test
    void eachAttemptToLeaveCarriesAReportedCrash() {
        it.reports(crashIn(7));
        it.leave();
        it.stopped();
        long first = it.last().seq();
        assertThat(leave().getWork()).isEqualTo(crashIn(7));

        it.fail(first, new RequestFailure.Unreachable("refused"));
        it.pass(Duration.ofSeconds(2));

        assertThat(leave().getSeq()).isGreaterThan(first);
        assertThat(leave().getProcessDied()).isFalse();
        assertThat(leave().getWork()).isEqualTo(crashIn(7));
    }

    @Test
    void aLeaveCarriesTheFailureOfATask() {
        it.workFails(7, "IllegalStateException");
        it.leave();
        it.stopped();

        assertThat(leave().getWork().getFailure().getEpoch()).isEqualTo(7);
        assertThat(leave().getWork().getFailure().getReason()).endsWith("IllegalStateException");
    }

    @Test
    void aFailureOfAnEarlierTermStaysBehind() {
        it.reports(crashIn(6));
        it.leave();
        it.stopped();

        assertThat(leave().hasWork()).isFalse();
        assertThat(leave().getProcessDied()).isFalse();
    }

    @Test
    void aFailureThatTheClusterKnowsIsNotRepeated() {
        it.workFails(7, "IllegalStateException");
        it.stopped();
        it.response(it.last().seq(), standby());

        it.leave();

        assertThat(leave().hasWork()).isFalse();
    }

    private static WorkReport crashIn(long epoch) {
        return WorkReport.newBuilder()
                .setFailure(WorkFailure.newBuilder().setEpoch(epoch).setReason("exit status 139"))
                .build();
    }

    private LeaveRequest leave() {
        return RequestProtoMapper.leave(
                new InstanceIncarnation("billing", "billing-1", 1), (MembershipRequest.LeaveMessage) it.last());
    }
}
