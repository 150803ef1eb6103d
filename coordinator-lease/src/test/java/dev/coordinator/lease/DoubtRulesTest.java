package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Where a job goes if its hosts have doubts. The pool prefers them in the order a, b, c. */
final class DoubtRulesTest {

    private static final ReportedJobs DOUBT = new ReportedJobs(
            List.of(new ReportedJobs.ReportedJob("backup", ReportedJobs.JobOrigin.UNKNOWN, 0, true, Optional.empty())),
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

    private CommandResult.CheckInResult checkIn(String id, ReportedJobs report, boolean releases) {
        return (CommandResult.CheckInResult) apply(new Command.CheckIn(
                        POOL,
                        new InstanceId(id),
                        new IncarnationId(1),
                        List.of(),
                        0,
                        ++seq,
                        InstanceAttributes.DEFAULT.withPriority("cba".indexOf(id)),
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
