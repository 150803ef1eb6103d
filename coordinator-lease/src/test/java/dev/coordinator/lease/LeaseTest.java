package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.CommandResult.RejectionReason;
import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Lease: grant, renewal and expiry. */
final class LeaseTest {

    private final PoolScenario scenario = new PoolScenario();
    private final TestInstance a = scenario.a;
    private final TestInstance b = scenario.b;

    @Test
    void firstInstanceOfANewPoolIsPrimaryAtOnce() {
        scenario.at(500);

        a.checksIn().isPrimary(1).because(RoleReason.GRANTED).checksInIn(PoolScenario.INTERVAL);

        scenario.is("HELD a 1 until 120500").recorded("POOL_CREATED NONE ->-", "GRANTED FIRST ->a 1");
    }

    @Test
    void secondInstanceIsStandby() {
        a.checksIn().isPrimary(1);

        b.checksIn().isStandby(RoleReason.ANOTHER_HOLDS).seesInLine("b");

        scenario.is("HELD a 1 until 120000");
    }

    @Test
    void checkInOfTheHolderRenewsForATtlFromItsTimestamp() {
        a.checksIn().isPrimary(1);

        scenario.at(31_234);
        a.holding(1).checksIn().isPrimary(1).because(RoleReason.RENEWED);

        scenario.is("HELD a 1 until 151234");
    }

    @Test
    void renewalByHandleEqualsAFullCheckIn() {
        a.priority(7).checksIn();

        scenario.at(30_000);
        a.holding(1).renews().isPrimary(1).because(RoleReason.RENEWED);

        scenario.is("HELD a 1 until 150000");
        assertThat(scenario.instance(a).attributes().priority()).isEqualTo(7);
    }

    @Test
    void grantStaysConfirmedOnceTheHolderHasReportedIt() {
        assertThat(a.checksIn().answer().primary().orElseThrow().confirmed()).isFalse();
        assertThat(a.checksIn().answer().primary().orElseThrow().confirmed()).isFalse();

        assertThat(a.holding(1).renews().answer().primary().orElseThrow().confirmed())
                .isTrue();
        assertThat(a.renews().answer().primary().orElseThrow().confirmed()).isTrue();
    }

    @Test
    void leaseEndsAtItsDeadlineAndNotAMillisecondBefore() {
        a.checksIn();
        scenario.recorded("POOL_CREATED NONE ->-", "GRANTED FIRST ->a 1");

        scenario.at(119_999).tick().is("HELD a 1 until 120000").recorded();
        scenario.at(120_000).tick().is("VACANT").recorded("VACATED EXPIRED a>- 1");
    }

    @Test
    void holderThatChecksInInTheLastMillisecondKeepsTheLease() {
        a.checksIn();

        scenario.at(119_999);
        a.holding(1).checksIn().isPrimary(1);

        scenario.is("HELD a 1 until 239999");
    }

    @Test
    void lateCheckInComesAfterTheCommittedExpiry() {
        a.checksIn();
        scenario.at(100_000);
        b.checksIn().isStandby(RoleReason.ANOTHER_HOLDS);

        scenario.at(120_000);
        a.holding(1).checksIn().isStandby(RoleReason.EPOCH_ENDED);

        scenario.is("DESIGNATED b");
    }

    @Test
    void expiriesOfAnEntryComeBeforeItsCheckIns() {
        a.checksIn();
        scenario.at(100_000);
        b.checksIn();
        scenario.at(120_000);

        List<ReceivedResponse> receivedResponse = scenario.does(a.holding(1).checkIn(), b.checkIn());

        receivedResponse.get(0).isStandby(RoleReason.EPOCH_ENDED);
        receivedResponse.get(1).isPrimary(2);
        scenario.is("HELD b 2 until 240000");
    }

    @Test
    void commandsOfAnEntryAreAppliedInOrder() {
        List<ReceivedResponse> receivedResponse = scenario.does(b.checkIn(), a.checkIn());

        receivedResponse.get(0).isPrimary(1);
        receivedResponse.get(1).isStandby(RoleReason.ANOTHER_HOLDS);
    }

    @Test
    void epochsRiseAcrossPools() {
        Command.CheckIn elsewhere = new Command.CheckIn(
                new PoolName("another"),
                new InstanceId("x"),
                new IncarnationId(9),
                List.of(),
                0,
                1,
                InstanceAttributes.DEFAULT,
                ReportedEpoch.UNSPECIFIED,
                false,
                true);

        a.checksIn().isPrimary(1);
        scenario.does(elsewhere).isPrimary(2);
        scenario.at(120_000);
        a.holding(0).checksIn().isPrimary(3);
    }

    @Test
    void timestampBeforeAnEarlierOneCountsAsTheEarlierOne() {
        scenario.at(50_000);
        a.checksIn();

        scenario.at(10_000);
        a.holding(1).checksIn().isPrimary(1);

        scenario.is("HELD a 1 until 170000");
        assertThat(scenario.machine.time()).isEqualTo(new ClusterTime(50_000));
    }

    @Test
    void onlyTheResponseToACheckInMakesAPrimary() {
        a.checksIn();
        scenario.at(100_000);
        b.checksIn();

        scenario.at(120_000).tick().is("DESIGNATED b");
        scenario.at(130_000).tick().is("DESIGNATED b");
        assertThat(scenario.machine.view(PoolScenario.POOL).orElseThrow().primary())
                .isEmpty();

        b.checksIn().isPrimary(2).because(RoleReason.GRANTED);
        scenario.is("HELD b 2 until 250000");
    }

    @Test
    void grantRecordsHowLongThePoolHadNoPrimary() {
        a.checksIn();
        scenario.at(120_000).tick();

        scenario.at(150_000);
        b.checksIn().isPrimary(2);

        assertThat(scenario.lastChange().vacantForMillis()).isEqualTo(30_000);
        assertThat(scenario.lastChange().from()).contains(a.id());
        assertThat(scenario.lastChange().cause()).isEqualTo(ChangeCause.EXPIRED);
        assertThat(scenario.lastChange().wallMillis()).isEqualTo(1_700_000_150_000L);
    }

    @Test
    void committedGrantCountsAlthoughItsResponseWasLost() {
        a.checksIn();

        scenario.at(119_999);
        b.checksIn().isStandby(RoleReason.ANOTHER_HOLDS);

        scenario.is("HELD a 1 until 120000");
    }

    @Test
    void recordedHolderThatHoldsNothingIsGrantedANewEpochAtOnce() {
        a.checksIn().isPrimary(1);
        scenario.recorded("POOL_CREATED NONE ->-", "GRANTED FIRST ->a 1");

        scenario.at(1_000);
        a.holding(0).checksIn().isPrimary(2);

        scenario.is("HELD a 2 until 121000").recorded("VACATED ANSWER_LOST a>- 1", "GRANTED ANSWER_LOST a>a 2");
    }

    @Test
    void betterCandidateNeverReplacesAHealthyPrimary() {
        a.checksIn();

        b.priority(100).checksIn().isStandby(RoleReason.ANOTHER_HOLDS);
        scenario.at(30_000);
        a.holding(1).checksIn().isPrimary(1);
        b.checksIn().isStandby(RoleReason.ANOTHER_HOLDS);
    }

    @Test
    void staleSequenceIsNeverAppliedAndGetsNoLease() {
        a.seq(5).checksIn().isPrimary(1);
        scenario.at(30_000);

        a.seq(5).holding(1).checksIn().isRejected(RejectionReason.STALE_SEQUENCE, "seq");
        a.seq(4).releasing().checksIn().isRejected(RejectionReason.STALE_SEQUENCE, "seq");
        a.seq(5).holding(0).renews().isRejected(RejectionReason.STALE_SEQUENCE, "seq");
        a.seq(5).leaves().isRejected(RejectionReason.STALE_SEQUENCE, "seq");

        scenario.is("HELD a 1 until 120000");
    }

    @Test
    void unknownHandleIsRejectedSoThatTheInstanceSendsAFullCheckIn() {
        a.checksIn();

        scenario.does(new Command.Renewal(new RenewalHandle(99), 7, ReportedEpoch.UNSPECIFIED))
                .isRejected(RejectionReason.UNKNOWN_HANDLE, "handle");
        scenario.does(new Command.Renewal(RenewalHandle.NONE, 7, ReportedEpoch.UNSPECIFIED))
                .isRejected(RejectionReason.UNKNOWN_HANDLE, "handle");
    }

    @Test
    void barrierChangesNothing() {
        a.checksIn();
        StateSnapshot before = scenario.machine.snapshot();

        assertThat(scenario.does(new Command.Barrier()).commandResult()).isEqualTo(CommandResult.BARRIER_PASSED);

        assertThat(scenario.machine.snapshot()).isEqualTo(before);
    }

    @Test
    void latestPossibleTimestampDoesNotOverflow() {
        a.checksIn();
        scenario.at(EntryTimestamp.LIMIT_MILLIS - 1);

        b.checksIn().isPrimary(2);

        scenario.is("HELD b 2 until " + (EntryTimestamp.LIMIT_MILLIS - 1 + PoolScenario.TTL));
        assertThatThrownBy(() -> new EntryTimestamp(new ClusterTime(EntryTimestamp.LIMIT_MILLIS), 0))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
