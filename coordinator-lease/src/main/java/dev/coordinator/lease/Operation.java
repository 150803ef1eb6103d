package dev.coordinator.lease;

import java.util.Optional;
import java.util.OptionalLong;

/** Operation that an operator requests for a pool. */
public sealed interface Operation {

    /**
     * Planned switchover: asks the primary to stop. The primary stays if it does not stop in time.
     *
     * @param to the next primary; empty: the instance that ranks best now
     * @param interruptsJobs whether a running job is stopped; since version 10 of the rules it otherwise finishes first
     */
    record Switchover(Optional<InstanceId> to, boolean interruptsJobs) implements Operation {

        public Switchover(Optional<InstanceId> to) {
            this(to, false);
        }
    }

    /**
     * Forced failover: the lease of the primary is not renewed. Also selects a primary for a pool without one.
     *
     * @param to the next primary; empty: the instance that ranks best now
     * @param unsafeNow whether to grant a new lease before the old one has ended, which breaks S1 if its holder is
     *     alive
     * @param from requires that the primary holds this epoch; 0: that there is no primary; empty: no condition
     */
    record Failover(Optional<InstanceId> to, boolean unsafeNow, OptionalLong from) implements Operation {

        public Failover(Optional<InstanceId> to, boolean unsafeNow) {
            this(to, unsafeNow, OptionalLong.empty());
        }
    }

    /**
     * Schedules one {@link Switchover}. Replaces a switchover that is already scheduled.
     *
     * @param to the next primary; empty: the instance that ranks best at that time
     * @param atWallMillis start by the wall clock of the leader, {@link ScheduledSwitchover#MAX_AHEAD_MILLIS} ahead at most
     */
    record ScheduleSwitchover(Optional<InstanceId> to, long atWallMillis) implements Operation {}

    /** Cancels the scheduled switchover. */
    record Unschedule() implements Operation {}

    /** Cancels a running switchover: the primary stays. */
    record CallOff() implements Operation {}

    /** Suspends automatic moves; without a time, until resumed. */
    record Pause(OptionalLong forMillis) implements Operation {}

    /** Allows automatic moves again. */
    record Resume() implements Operation {}

    /** Prevents an instance from being primary; without a time, until uncordoned. */
    record Cordon(InstanceId instance, OptionalLong forMillis) implements Operation {}

    /** Ends a cordon. */
    record Uncordon(InstanceId instance) implements Operation {}

    /**
     * Ends the current incarnation of an instance permanently. If it holds the lease, it is asked to stop and its lease is
     * not renewed; the next primary gets the lease when it has stopped or the lease has ended.
     *
     * @param incarnation requires that this is the current incarnation; empty: no condition
     */
    record Evict(InstanceId instance, Optional<IncarnationId> incarnation) implements Operation {}

    /**
     * Deletes the pool with its instances, settings and history. Until its last lease has ended, a new pool of this
     * name grants none.
     */
    record Delete() implements Operation {}

    /** Lets the primary start no run of its scheduled jobs for a short time. */
    record HoldJobs() implements Operation {}

    /** Asks the primary to stop a run of a scheduled job. */
    record StopRun(JobOrders.RunId run) implements Operation {}
}
