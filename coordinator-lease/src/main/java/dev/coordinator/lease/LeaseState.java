package dev.coordinator.lease;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.Trigger;
import java.util.Optional;

/**
 * State of a pool's lease.
 *
 * <p>The only transitions:
 * <ul>
 *   <li>Vacant → Bootstrapping, if the pool never had a primary and must wait for a minimum number of candidates, or for its preferred site;
 *   <li>Bootstrapping → Vacant, with enough candidates, after the maximum wait, or by a failover;
 *   <li>Vacant → Designated or Held;
 *   <li>Designated → Held when the instance checks in; → Designated or Vacant when it does not;
 *   <li>Held → Held when renewed or granted again; → Draining when asked to stop; → Vacant when released or expired;
 *   <li>Draining → Vacant when the holder has stopped or the lease has expired; → Held when called off;
 *   <li>any → Deleted when the pool is deleted with a valid lease; → Quiet by a recovery; both → Vacant after their
 *   time;
 *   <li>Vacant, Bootstrapping → Quiet by the {@link PredecessorRules};
 *   <li>Held, Draining, Quiet → Vacant by an unsafe failover.
 * </ul>
 */
public sealed interface LeaseState {

    /** The pool has never had a primary and waits for the minimum number of candidates or for its preferred site. */
    record Bootstrapping(ClusterTime since) implements LeaseState {}

    /**
     * No instance holds the lease or is designated.
     *
     * @param since when the lease ended or the pool was created
     * @param trigger what ended the previous lease
     * @param target next primary as selected by an operator or by an automatic move
     */
    record Vacant(ClusterTime since, Trigger trigger, Optional<InstanceId> target) implements LeaseState {

        static Vacant first(ClusterTime since) {
            return new Vacant(since, Trigger.of(ChangeCause.FIRST), Optional.empty());
        }
    }

    /**
     * An instance is chosen and gets the lease with its next check-in. Until then it holds nothing, and can be replaced
     * immediately (S3).
     *
     * @param vacancy the state to return to if it does not check in
     */
    record Designated(InstanceId instance, IncarnationId incarnation, Vacant vacancy) implements LeaseState {}

    /**
     * An instance holds the lease.
     *
     * @param deadline exclusive: the lease is valid while cluster time is before it (S5)
     * @param confirmed whether the holder has reported this epoch
     */
    record Held(LeaseGrant grant, ClusterTime deadline, boolean confirmed) implements LeaseState {

        /** Extends the lease. A deadline never moves earlier, for all settings (S5). */
        Held renewed(ClusterTime now, long ttlMillis, boolean byClaim) {
            return new Held(grant, ClusterTime.later(deadline, now.plusMillis(ttlMillis)), confirmed || byClaim);
        }
    }

    /**
     * The holder is asked to stop. No other instance is chosen until it has stopped or the deadline has passed.
     *
     * @param held renewed during a planned drain; otherwise as it was when the drain started
     * @param successor next primary; empty: the instance that ranks best at that time
     * @param callOffAt when a planned drain is called off; {@link ClusterTime#NEVER} until the first response that asks
     *     the holder to stop
     */
    record Draining(Held held, DrainCause cause, Trigger trigger, Optional<InstanceId> successor, ClusterTime callOffAt)
            implements LeaseState {

        Draining with(Held renewed) {
            return new Draining(renewed, cause, trigger, successor, callOffAt);
        }

        Draining with(DrainCause newCause) {
            return new Draining(held, newCause, trigger, successor, callOffAt);
        }

        Draining with(ClusterTime newCallOffAt) {
            return new Draining(held, cause, trigger, successor, newCallOffAt);
        }
    }

    /**
     * The cluster was restored or recovered, or may replace a lost one. A lease that is missing in this state may still
     * be valid, so none is granted.
     *
     * @param until exclusive
     */
    record Quiet(ClusterTime until, Trigger trigger) implements LeaseState {}

    /**
     * The pool was deleted with a valid lease: no lease is granted under its name until that one has ended.
     *
     * @param grant last grant of the deleted pool
     * @param until exclusive; the deadline of its lease
     */
    record Deleted(LeaseGrant grant, ClusterTime until) implements LeaseState {}

    /**
     * Grant of a lease: the period in which one instance is primary, with its epoch.
     *
     * @param incarnation the incarnation that has the grant; other incarnations of the instance do not inherit it
     * @param sinceWallMillis for display
     */
    public record LeaseGrant(
            InstanceId primary, IncarnationId incarnation, LeaseEpoch epoch, ClusterTime since, long sinceWallMillis) {}

    /**
     * Reason why a primary is asked to stop. The order is part of the log format: append only.
     *
     * <p>During a planned drain the lease is renewed, and the primary stays if the drain fails. During any other drain the
     * lease is not renewed, so the drain ends at the deadline of the lease at the latest. The one exception is a cordoned
     * primary that waits for the end of a job.
     */
    public enum DrainCause {
        /** The primary reported that it must not be primary. */
        UNELECTABLE(false),
        /** An operator cordoned the primary. */
        CORDONED(false),
        /** An operator forces the lease to move, without regard to the primary. */
        FORCED(false),
        /** An operator hands the lease over. */
        SWITCHOVER(true),
        /** An instance of higher priority has been healthy for the hold-down time. */
        FAILBACK(true),
        /** An operator evicted the primary's incarnation. */
        EVICTED(false),
        /** The primary reports a part that keeps failing. */
        GIVING_WAY(true),
        /** An operator hands the lease over, and doesn't wait for a running job. */
        INTERRUPTING_SWITCHOVER(true);

        private final boolean planned;

        DrainCause(boolean planned) {
            this.planned = planned;
        }

        /** Whether the primary stays if the drain fails. */
        public boolean isPlanned() {
            return planned;
        }

        /** Whether a job that is running may finish before the primary stops. */
        boolean letsRunsFinish() {
            return this == SWITCHOVER || this == CORDONED || isAutomaticMove();
        }

        /** The cause after an operator has asked not to wait for a running job. */
        DrainCause interrupting() {
            if (!letsRunsFinish()) {
                return this;
            }
            return planned ? INTERRUPTING_SWITCHOVER : FORCED;
        }

        /** Whether the rules have started the drain, and selected its successor. */
        boolean isAutomaticMove() {
            return this == FAILBACK || this == GIVING_WAY;
        }

        /** Whether the drain ends as soon as the primary is eligible again. */
        boolean endsWhenEligible() {
            return this == UNELECTABLE || this == CORDONED;
        }
    }
}
