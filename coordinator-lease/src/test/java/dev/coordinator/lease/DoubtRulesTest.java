package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Where a job goes if its hosts have doubts. The pool prefers them in the order a, b, c. */
final class DoubtRulesTest {

    private static final ReportedJobs DOUBT = new ReportedJobs(
            List.of(new ReportedJobs.ReportedJob(
                    "backup",
                    ReportedJobs.JobOrigin.UNKNOWN,
                    ReportedJobs.ShownSchedule.UNKNOWN,
                    0,
                    true,
                    Optional.empty())),
            List.of(),
            List.of(new ReportedJobs.ReportedProblem(ReportedJobs.ProblemKind.START_DOUBTED, "no directory")));
    private static final PoolName POOL = new PoolName("backup");

    private final LeaseStateMachine machine =
            new LeaseStateMachine(LeaseStateMachine.ClusterLimits.FIXED, RulesVersion.latest());
    private long now;
    private long seq;

    @BeforeEach
    void join() {
        assertThat(checkIn("a", DOUBT, false).role()).isEqualTo(Role.PRIMARY);
        checkIn("b", DOUBT, false);
    }

    @Test
    void thePrimaryLearnsWhetherAStandbyHasNoDoubt() {
        assertThat(checkIn("a", DOUBT, false).extras().jobOrders().noStandbyWithoutDoubt())
                .isTrue();

        checkIn("b", ReportedJobs.NONE, false);

        assertThat(checkIn("a", DOUBT, false).extras().jobOrders().noStandbyWithoutDoubt())
                .isFalse();
    }

    @Test
    void aHostInDoubtGetsTheJobIfThereIsNoOther() {
        checkIn("a", DOUBT, true);

        assertThat(checkIn("b", DOUBT, false).role()).isEqualTo(Role.PRIMARY);
    }

    @Test
    void aJobPassesOverHostsInDoubtAndFailsBackOnlyAfterTheirRepair() {
        apply(new Command.SetPoolSettings(POOL, SettingsOverrides.NONE.with(PoolSetting.FAILBACK, 1), Requester.NONE));
        checkIn("c", ReportedJobs.NONE, false);
        checkIn("a", DOUBT, true);

        for (int round = 0; round < 100; round++) {
            now += 10_000;
            checkIn("a", DOUBT, false);
            checkIn("b", DOUBT, false);
            assertThat(checkIn("c", ReportedJobs.NONE, false).role()).isEqualTo(Role.PRIMARY);
        }
        checkIn("a", ReportedJobs.NONE, false);

        assertThat(checkIn("c", ReportedJobs.NONE, false).role()).isEqualTo(Role.DRAINING);
    }

    @Test
    void aJobThatFailsOnAHostInDoubtGoesToOneWithoutAtOnce() {
        assertThat(failOn("a", DOUBT)).contains(new InstanceId("b"));
        handOver("a", "b");
        assertThat(failOn("b", DOUBT)).as("in the pause").isEmpty();

        checkIn("c", ReportedJobs.NONE, false);

        assertThat(failOn("b", DOUBT)).contains(new InstanceId("c"));
    }

    @Test
    void aHostInDoubtStillGetsItsTurnAfterThePause() {
        checkIn("c", ReportedJobs.NONE, false);
        assertThat(failOn("a", DOUBT)).contains(new InstanceId("c"));
        handOver("a", "c");
        assertThat(failOn("c", ReportedJobs.NONE)).as("in the pause").isEmpty();

        now += 60_000;
        checkIn("b", DOUBT, false);

        assertThat(failOn("c", ReportedJobs.NONE)).contains(new InstanceId("b"));
    }

    /** Returns the instance to which this primary gives way. */
    private Optional<InstanceId> failOn(String primary, ReportedJobs report) {
        WorkFacts failing = new WorkFacts(
                OptionalLong.empty(), Optional.empty(), List.of(new WorkFacts.BrokenPart(true, "backup", "")));
        checkIn(primary, report, false, failing);
        return machine.view(POOL).orElseThrow().target();
    }

    private void handOver(String from, String to) {
        checkIn(from, DOUBT, true);
        assertThat(checkIn(to, to.equals("c") ? ReportedJobs.NONE : DOUBT, false)
                        .role())
                .isEqualTo(Role.PRIMARY);
    }

    @ParameterizedTest
    @EnumSource(names = {"TERM_FAILED", "START_REFUSED"})
    void aFailbackWaitsUntilTheReportEnds(ReportedJobs.ProblemKind kind) {
        apply(new Command.SetPoolSettings(POOL, SettingsOverrides.NONE.with(PoolSetting.FAILBACK, 1), Requester.NONE));
        checkIn("a", reportOf(kind), true);
        for (int round = 0; round < 100; round++) {
            assertThat(checkIn("b", ReportedJobs.NONE, false).role()).isEqualTo(Role.PRIMARY);
            now += 10_000;
            checkIn("a", reportOf(kind), false);
        }

        checkIn("a", ReportedJobs.NONE, false);

        assertThat(checkIn("b", ReportedJobs.NONE, false).role()).isEqualTo(Role.DRAINING);
    }

    @ParameterizedTest
    @EnumSource(names = {"TERM_FAILED", "START_REFUSED", "PART_DOWN"})
    void noReportStopsAPrimaryOrPreventsAFailover(ReportedJobs.ProblemKind kind) {
        checkIn("b", reportOf(kind), false);
        assertThat(checkIn("a", reportOf(kind), false).role()).isEqualTo(Role.PRIMARY);

        checkIn("a", ReportedJobs.NONE, true);

        assertThat(checkIn("b", reportOf(kind), false).role()).isEqualTo(Role.PRIMARY);
    }

    @Test
    void aSwitchoverPassesOverAHostThatWouldRefuse() {
        checkIn("b", reportOf(ReportedJobs.ProblemKind.START_REFUSED), false);
        checkIn("c", ReportedJobs.NONE, false);

        apply(new Command.Operate(POOL, new Operation.Switchover(Optional.empty()), Requester.NONE));

        assertThat(machine.view(POOL).orElseThrow().target()).contains(new InstanceId("c"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aScheduledSwitchoverToAHostThatWouldRefuseIsDropped(boolean namesTarget) {
        Optional<InstanceId> to = namesTarget ? Optional.of(new InstanceId("b")) : Optional.empty();
        apply(new Command.Operate(POOL, new Operation.ScheduleSwitchover(to, 1_000), Requester.NONE));
        checkIn("b", reportOf(ReportedJobs.ProblemKind.START_REFUSED), false);

        now += 2_000;

        assertThat(checkIn("a", ReportedJobs.NONE, false).role()).isEqualTo(Role.PRIMARY);
        assertThat(machine.history(POOL).orElseThrow())
                .map(Change::kind)
                .contains(Change.ChangeKind.SWITCHOVER_DROPPED);
    }

    private static ReportedJobs reportOf(ReportedJobs.ProblemKind kind) {
        return new ReportedJobs(List.of(), List.of(), List.of(new ReportedJobs.ReportedProblem(kind, "no disk")));
    }

    private CommandResult.CheckInResult checkIn(String id, ReportedJobs report, boolean releases) {
        return checkIn(id, report, releases, WorkFacts.NONE);
    }

    private CommandResult.CheckInResult checkIn(String id, ReportedJobs report, boolean releases, WorkFacts work) {
        return (CommandResult.CheckInResult) apply(new Command.CheckIn(
                        POOL,
                        new InstanceId(id),
                        new IncarnationId(1),
                        List.of(),
                        0,
                        ++seq,
                        InstanceAttributes.DEFAULT
                                .withPriority("cba".indexOf(id))
                                .withWork(work),
                        Command.ReportedEpoch.UNSPECIFIED,
                        releases,
                        true)
                .withJobs(report));
    }

    private CommandResult apply(Command command) {
        return machine.apply(
                        new LeaseStateMachine.EntryTimestamp(new ClusterTime(now), now), List.of(command), change -> {})
                .get(0);
    }
}
