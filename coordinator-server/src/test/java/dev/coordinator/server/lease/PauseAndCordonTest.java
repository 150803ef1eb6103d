package dev.coordinator.server.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.server.lease.Change.ChangeCause;
import dev.coordinator.server.lease.Change.ChangeKind;
import dev.coordinator.server.lease.CommandResult.RejectionReason;
import dev.coordinator.server.lease.PoolView.SuspensionView;
import dev.coordinator.server.lease.Role.RoleReason;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Pause and cordon: no automatic moves of a pool; an instance that must not be primary. */
final class PauseAndCordonTest {

    private final PoolScenario story = new PoolScenario();
    private final TestInstance a = story.a;
    private final TestInstance b = story.b;
    private final TestInstance c = story.c;

    @BeforeEach
    void aHoldsAndTheOthersStandBy() {
        a.checksIn().isPrimary(1);
        b.checksIn();
        c.checksIn();
        story.newChanges();
    }

    @Test
    void expiredLeaseOfAPausedPoolGoesOnlyToTheLastPrimary() {
        story.pauses().isAccepted("a", "-");
        story.at(120_000);
        b.checksIn().isStandby(RoleReason.PAUSED);
        story.is("VACANT").recorded("PAUSED REQUESTED ->-", "VACATED EXPIRED a>- 1");
        assertThat(b.checksIn().answer().paused()).isTrue();

        a.run(0xA2).checksIn().nonce();
        a.holding(0).checksIn().isPrimary(2);
    }

    @Test
    void primaryRenewsInAPausedPool() {
        story.pauses();
        story.at(30_000);
        a.holding(1).checksIn().isPrimary(1);
    }

    @Test
    void pauseRevokesADesignation() {
        a.holding(0).releasing().checksIn();
        story.is("DESIGNATED b").newChanges();

        story.pauses();

        story.is("DESIGNATED a").recorded("PAUSED REQUESTED ->-", "DESIGNATED PAUSED b>a");
        b.checksIn().isStandby(RoleReason.ANOTHER_DESIGNATED);
    }

    @Test
    void explicitSwitchoverWorksInAPausedPool() {
        story.pauses();
        story.switchesOverTo(b).isAccepted("a", "b");
        a.holding(0).checksIn().isStandby(RoleReason.YIELDED);
        b.checksIn().isPrimary(2);
        story.at(200_000).tick().is("VACANT");
        b.checksIn().isPrimary(3);
    }

    @Test
    void explicitFailoverWorksInAPausedPool() {
        story.pauses();
        story.at(120_000);
        b.checksIn().isStandby(RoleReason.PAUSED);
        story.failsOverTo(b).isAccepted("-", "b");
        b.checksIn().isPrimary(2);
    }

    @Test
    void resumeFillsTheVacancy() {
        story.pauses();
        story.at(120_000);
        b.checksIn();

        story.resumes().isAccepted("-", "b");

        story.is("DESIGNATED b");
        story.newChanges();
        story.resumes();
        story.recorded();
    }

    @Test
    void pauseEndsAutomatically() {
        story.operates(new Operation.Pause(OptionalLong.of(125_000)));
        story.at(124_999);
        b.checksIn();
        story.is("VACANT").newChanges();

        story.at(125_000).tick();

        story.is("DESIGNATED b").recorded("RESUMED LAPSED ->-", "DESIGNATED EXPIRED a>b");
    }

    @Test
    void pauseKeepsAPoolWithoutInstances() {
        story.pauses();
        story.at(PoolScenario.RETENTION + 1_000_000).tick();
        assertThat(story.view().instances()).isZero();
        assertThat(story.view().pause()).isPresent();
        story.resumes();
        story.is("NO POOL");
    }

    @Test
    void cordonedPrimaryDrainsWithoutRenewalAndIsNotChosenAgain() {
        story.at(20_000).cordons(a).isAccepted("a", "-");
        story.is("DRAINING a 1 until 120000").recorded("CORDONED REQUESTED a>a", "DRAINING CORDONED a>- 1");

        a.holding(1).checksIn().isDraining(1, 88_000, 100_000).because(RoleReason.CORDONED);
        b.checksIn();
        a.holding(0).checksIn().isUnelectable(RoleReason.CORDONED);
        story.is("DESIGNATED b");
        b.leaves();
        c.leaves();
        story.is("VACANT");
        a.checksIn().isUnelectable(RoleReason.CORDONED);
    }

    @Test
    void uncordonedPrimaryThatHasNotStoppedStaysPrimary() {
        story.cordons(a);
        story.uncordons(a);
        story.is("DRAINING a 1 until 120000");

        story.at(10_000);
        a.holding(1).checksIn().isPrimary(1);
        assertThat(story.lastChange().cause()).isEqualTo(ChangeCause.ELECTABLE_AGAIN);
    }

    @Test
    void cordonEndsAutomaticallyAndBothEndsAreRecorded() {
        a.leaves();
        b.leaves();
        story.operates(new Operation.Cordon(c.id(), OptionalLong.of(10_000)));
        story.is("VACANT").newChanges();
        story.at(9_999).tick().is("VACANT");

        story.at(10_000).tick().is("DESIGNATED c").recorded("UNCORDONED LAPSED c>c", "DESIGNATED LEFT a>c");
        assertThat(story.machine.history(PoolScenario.POOL).orElseThrow())
                .extracting(Change::kind)
                .contains(ChangeKind.CORDONED, ChangeKind.UNCORDONED);
    }

    @Test
    void designatedInstanceThatLeavesIsReplacedForThatReason() {
        a.holding(0).releasing().checksIn();
        story.is("DESIGNATED b").newChanges();

        b.leaves();

        story.is("DESIGNATED c").recorded("DESIGNATED LEFT b>c");
    }

    @Test
    void cordonRevokesADesignation() {
        a.holding(0).releasing().checksIn();
        story.is("DESIGNATED b");

        story.cordons(b);

        story.is("DESIGNATED c");
        assertThat(story.lastChange().cause()).isEqualTo(ChangeCause.CORDONED);
    }

    @Test
    void cordonedInstanceIsNotForgotten() {
        story.cordons(c);
        story.at(2 * PoolScenario.RETENTION).tick();
        assertThat(story.view().instances()).isEqualTo(1);
        assertThat(story.instance(c).cordon().orElseThrow().requester()).isEqualTo(PoolScenario.OPERATOR);
        story.uncordons(c);
        story.is("NO POOL");
    }

    @Test
    void newRunOfACordonedInstanceIsCordoned() {
        story.cordons(a);
        a.run(0xA2).naming(a).checksIn().isUnelectable(RoleReason.CORDONED);
        story.is("DESIGNATED b");
    }

    @Test
    void invalidPausesAndCordonsAreRejected() {
        story.operates(new Operation.Pause(OptionalLong.of(0))).isRejected(RejectionReason.OUT_OF_RANGE, "for_ms");
        story.operates(new Operation.Cordon(a.id(), OptionalLong.of(Long.MAX_VALUE)))
                .isRejected(RejectionReason.OUT_OF_RANGE, "for_ms");
        story.cordons(new TestInstance(story, "x", 7)).isRejected(RejectionReason.UNKNOWN_INSTANCE, "instance_id");
        story.uncordons(new TestInstance(story, "x", 7)).isRejected(RejectionReason.UNKNOWN_INSTANCE, "instance_id");
        story.does(new Command.Operate(new PoolName("none"), new Operation.Resume(), Requester.NONE))
                .isRejected(RejectionReason.UNKNOWN_POOL, "pool");
    }

    @Test
    void readersSeeAPauseAndItsRemainingTime() {
        story.operates(new Operation.Pause(OptionalLong.of(50_000)));
        story.at(20_000).tick();
        assertThat(story.view().pause())
                .isEqualTo(Optional.of(
                        new SuspensionView(PoolScenario.OPERATOR, 1_700_000_000_000L, OptionalLong.of(30_000))));
    }
}
