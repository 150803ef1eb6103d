package dev.coordinator.server.api.checkin;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.PoolName;
import dev.coordinator.v1.NudgeReason;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Sends nudges: tells the session of an instance that the instance should check in now.
 *
 * <p>The session with the latest check-in of an instance receives its nudges. A nudge grants no right (S3); it may be
 * lost or arrive twice. It is triggered by changes in the log, so it works on every node. Safe for use by any thread; a
 * change costs one lookup.
 */
public final class NudgeDispatcher {

    private final Map<InstanceKey, NudgeSubscription> subscriptions = new ConcurrentHashMap<>();
    private final RecentNudges recent = new RecentNudges();

    /** Subscription to the nudges of an instance. Another subscription for the same instance replaces it. */
    static final class NudgeSubscription {

        private final NudgeListener listener;
        private volatile boolean isReplaced;

        private NudgeSubscription(NudgeListener listener) {
            this.listener = listener;
        }

        boolean isReplaced() {
            return isReplaced;
        }
    }

    /**
     * Nudges the instances that the changes concern. Called in log order; the leader also announces some changes to
     * other nodes before these apply them. An instance that was nudged then is not nudged again when the log confirms
     * the change.
     */
    public void publish(long logIndex, List<Change> changes) {
        for (Change change : Change.withoutSettledDesignations(changes)) {
            switch (change.kind()) {
                case DESIGNATED -> nudge(logIndex, change, change.to(), NudgeReason.NUDGE_REASON_DESIGNATED);
                case DRAINING -> nudge(logIndex, change, change.from(), NudgeReason.NUDGE_REASON_STEP_DOWN);
                case DRAIN_CALLED_OFF -> nudge(logIndex, change, change.to(), NudgeReason.NUDGE_REASON_CALLED_OFF);
                case VACATED -> {
                    if (isRevokedFromHolder(change)) {
                        nudge(logIndex, change, change.from(), NudgeReason.NUDGE_REASON_DEPOSED);
                    }
                }
                case EVICTED -> nudge(logIndex, change, change.to(), NudgeReason.NUDGE_REASON_DEPOSED);
                case POOL_DELETED -> nudge(logIndex, change, change.from(), NudgeReason.NUDGE_REASON_DEPOSED);
                case SEAT_TAKEN -> nudgePreviousIncarnation(change);
                case CHECKPOINTS_CHANGED, JOB_STOP_REQUESTED ->
                    nudge(logIndex, change, change.to(), NudgeReason.NUDGE_REASON_JOB_REQUEST);
                case GRANTED -> {
                    // The former primary then learns who has succeeded it.
                    if (!change.from().equals(change.to())) {
                        nudge(logIndex, change, change.from(), NudgeReason.NUDGE_REASON_DEPOSED);
                    }
                }
                case DUAL_CLAIM,
                        POOL_CREATED,
                        POOL_REMOVED,
                        SETTINGS_CHANGED,
                        DUPLICATE_ID,
                        PAUSED,
                        RESUMED,
                        CORDONED,
                        UNCORDONED,
                        QUIETED,
                        SWITCHOVER_SCHEDULED,
                        SWITCHOVER_BEGUN,
                        SWITCHOVER_DROPPED,
                        JOB_FAILED,
                        JOB_INTERRUPTED,
                        JOB_MISSED -> {}
            }
        }
    }

    private static boolean isRevokedFromHolder(Change change) {
        return change.cause() == ChangeCause.EXPIRED || change.cause() == ChangeCause.UNSAFE_NOW;
    }

    private void nudge(long logIndex, Change change, Optional<InstanceId> target, NudgeReason reason) {
        target.ifPresent(instance -> {
            InstanceKey key = new InstanceKey(change.pool(), instance);
            if (recent.recordIfNew(key, logIndex, reason)) {
                send(key, reason);
            }
        });
    }

    /**
     * Nudges only the session of the previous incarnation. Later subscribers must not receive this nudge: they belong
     * to the new one.
     */
    private void nudgePreviousIncarnation(Change change) {
        change.to()
                .ifPresent(
                        instance -> send(new InstanceKey(change.pool(), instance), NudgeReason.NUDGE_REASON_DEPOSED));
    }

    private void send(InstanceKey instance, NudgeReason reason) {
        NudgeSubscription subscription = subscriptions.get(instance);
        if (subscription != null) {
            subscription.listener.nudge(instance, reason);
        }
    }

    /** Subscribes to the nudges of an instance after a check-in that was answered at {@code logIndex}. */
    NudgeSubscription subscribe(InstanceKey instance, NudgeListener listener, long logIndex) {
        NudgeSubscription subscription = new NudgeSubscription(listener);
        NudgeSubscription before = subscriptions.put(instance, subscription);
        if (before != null) {
            before.isReplaced = true;
        }
        recent.reasonSince(instance, logIndex).ifPresent(reason -> listener.nudge(instance, reason));
        return subscription;
    }

    /** Ends a subscription, unless another one has replaced it; null: there is none. */
    void unsubscribe(InstanceKey instance, @Nullable NudgeSubscription subscription) {
        if (subscription != null) {
            subscriptions.remove(instance, subscription);
        }
    }

    /** Receives a nudge when one of its instances has a reason to check in. */
    interface NudgeListener {

        /** May be called on any thread; returns at once. */
        void nudge(InstanceKey instance, NudgeReason reason);
    }

    /**
     * Latest nudges, a bounded number of them.
     *
     * <p>An instance may become primary by the very log entry of its first check-in, or by the next one, before its session
     * has subscribed. The subscriber then finds the missed nudge here.
     */
    static final class RecentNudges {

        private static final int MAX_NUDGES = 4096;

        private record RecentNudge(long logIndex, NudgeReason reason) {}

        private final Map<InstanceKey, RecentNudge> latest = new LinkedHashMap<>() {
            @Override
            protected boolean removeEldestEntry(Map.Entry<InstanceKey, RecentNudge> eldest) {
                return size() > MAX_NUDGES;
            }
        };

        /**
         * Records a nudge.
         *
         * @return false if it is a duplicate or older than the latest nudge of the instance
         */
        synchronized boolean recordIfNew(InstanceKey instance, long logIndex, NudgeReason reason) {
            RecentNudge nudge = new RecentNudge(logIndex, reason);
            RecentNudge known = latest.get(instance);
            if (known != null && (known.equals(nudge) || known.logIndex() > logIndex)) {
                return false;
            }
            latest.remove(instance);
            latest.put(instance, nudge);
            return true;
        }

        /** Returns the latest reason if a response at {@code logIndex} may not reflect it yet. */
        synchronized Optional<NudgeReason> reasonSince(InstanceKey instance, long logIndex) {
            return Optional.ofNullable(latest.get(instance))
                    .filter(at -> at.logIndex() >= logIndex)
                    .map(RecentNudge::reason);
        }
    }

    /** Identifies an instance in the whole cluster. */
    record InstanceKey(PoolName pool, InstanceId instance) {

        /**
         * Same result as the record's generated method, which is slow until the JIT compiler has optimized it; each
         * check-in looks up its instance.
         */
        @Override
        public boolean equals(Object other) {
            return other instanceof InstanceKey that && instance.equals(that.instance) && pool.equals(that.pool);
        }

        @Override
        public int hashCode() {
            return 31 * pool.hashCode() + instance.hashCode();
        }
    }
}
