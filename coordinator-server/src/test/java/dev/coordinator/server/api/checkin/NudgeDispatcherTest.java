package dev.coordinator.server.api.checkin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Change.Trigger;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.Requester;
import dev.coordinator.server.api.checkin.NudgeDispatcher.InstanceKey;
import dev.coordinator.server.api.checkin.NudgeDispatcher.NudgeListener;
import dev.coordinator.v1.NudgeReason;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Nudges that result from changes. One session has {@code a}, the lease holder, and {@code b}. */
final class NudgeDispatcherTest {

    private static final PoolName ORDERS = new PoolName("orders");
    private static final InstanceId A = new InstanceId("a");
    private static final InstanceId B = new InstanceId("b");

    private final List<String> nudged = new ArrayList<>();
    private final NudgeDispatcher nudgeDispatcher = new NudgeDispatcher();

    NudgeDispatcherTest() {
        NudgeListener session = (instance, reason) -> nudged.add(instance.instance() + " " + reason);
        nudgeDispatcher.subscribe(new InstanceKey(ORDERS, A), session, 1);
        nudgeDispatcher.subscribe(new InstanceKey(ORDERS, B), session, 1);
    }

    @Test
    void holderThatMustStopIsNudgedAndItsSuccessorIsNot() {
        publish(ChangeKind.DRAINING, ChangeCause.SWITCHOVER, Optional.of(A), Optional.of(B));

        assertThat(nudged).containsExactly("a " + NudgeReason.NUDGE_REASON_STEP_DOWN);
    }

    @Test
    void nudgeSentAheadOfTheLogIsNotRepeated() {
        Change designated = change(ChangeKind.DESIGNATED, ChangeCause.RELEASED, Optional.of(A), Optional.of(B));

        nudgeDispatcher.publish(7, List.of(designated));
        nudgeDispatcher.publish(7, List.of(designated));

        assertThat(nudged).containsExactly("b " + NudgeReason.NUDGE_REASON_DESIGNATED);
    }

    @Test
    void lateAnnouncementNudgesNoInstance() {
        nudgeDispatcher.publish(
                8, List.of(change(ChangeKind.DRAINING, ChangeCause.REQUESTED, Optional.of(B), Optional.empty())));
        nudged.clear();

        nudgeDispatcher.publish(
                7, List.of(change(ChangeKind.DESIGNATED, ChangeCause.RELEASED, Optional.of(A), Optional.of(B))));

        assertThat(nudged).isEmpty();
    }

    @Test
    void holderIsNudgedWhenItsHandoverIsCancelled() {
        publish(ChangeKind.DRAIN_CALLED_OFF, ChangeCause.REQUESTED, Optional.of(A), Optional.of(A));

        assertThat(nudged).containsExactly("a " + NudgeReason.NUDGE_REASON_CALLED_OFF);
    }

    @ParameterizedTest
    @EnumSource(
            value = ChangeCause.class,
            names = {"EXPIRED", "UNSAFE_NOW"})
    void holderThatDidNotReleaseItsLeaseIsNudged(ChangeCause cause) {
        publish(ChangeKind.VACATED, cause, Optional.of(A), Optional.empty());

        assertThat(nudged).containsExactly("a " + NudgeReason.NUDGE_REASON_DEPOSED);
    }

    @ParameterizedTest
    @EnumSource(
            value = ChangeCause.class,
            names = {"RELEASED", "LEFT", "PROCESS_DIED", "UNELECTABLE", "SUPERSEDED", "ANSWER_LOST", "SWITCHOVER"})
    void holderThatReleasedItsLeaseIsNotNudged(ChangeCause cause) {
        publish(ChangeKind.VACATED, cause, Optional.of(A), Optional.empty());

        assertThat(nudged).isEmpty();
    }

    @Test
    void formerPrimaryIsNudgedWhenAnotherInstanceHasTheLease() {
        publish(ChangeKind.GRANTED, ChangeCause.SWITCHOVER, Optional.of(B), Optional.of(B));
        publish(ChangeKind.GRANTED, ChangeCause.SWITCHOVER, Optional.of(A), Optional.of(B));

        assertThat(nudged).containsExactly("a " + NudgeReason.NUDGE_REASON_DEPOSED);
    }

    @Test
    void holderOfADeletedPoolIsNudged() {
        publish(ChangeKind.POOL_DELETED, ChangeCause.DELETED, Optional.of(A), Optional.empty());

        assertThat(nudged).containsExactly("a " + NudgeReason.NUDGE_REASON_DEPOSED);
    }

    @Test
    void evictedInstanceIsNudged() {
        publish(ChangeKind.EVICTED, ChangeCause.REQUESTED, Optional.of(A), Optional.of(A));

        assertThat(nudged).containsExactly("a " + NudgeReason.NUDGE_REASON_DEPOSED);
    }

    @ParameterizedTest
    @EnumSource(
            value = ChangeKind.class,
            names = {"PAUSED", "RESUMED", "CORDONED", "UNCORDONED", "SETTINGS_CHANGED", "DUPLICATE_ID", "QUIETED"})
    void changesWithoutAnEffectOnTheLeaseNudgeNoInstance(ChangeKind kind) {
        publish(kind, ChangeCause.REQUESTED, Optional.of(A), Optional.of(A));

        assertThat(nudged).isEmpty();
    }

    private void publish(ChangeKind kind, ChangeCause cause, Optional<InstanceId> from, Optional<InstanceId> to) {
        nudgeDispatcher.publish(2, List.of(change(kind, cause, from, to)));
    }

    private static Change change(
            ChangeKind kind, ChangeCause cause, Optional<InstanceId> from, Optional<InstanceId> to) {
        return new Change(ORDERS, kind, new Trigger(cause, Requester.NONE, 0), from, to, 7, 0, List.of());
    }
}
