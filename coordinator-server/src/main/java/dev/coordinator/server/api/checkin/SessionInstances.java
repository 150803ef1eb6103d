package dev.coordinator.server.api.checkin;

import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult.NextCheckIn;
import dev.coordinator.lease.IncarnationId;
import dev.coordinator.server.api.checkin.NudgeDispatcher.InstanceKey;
import dev.coordinator.server.api.checkin.NudgeDispatcher.NudgeListener;
import dev.coordinator.server.replication.Urgency;
import dev.coordinator.time.Time;
import io.netty.util.collection.LongObjectHashMap;
import io.netty.util.collection.LongObjectMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Instances that one session checks in for, up to a limit. Belongs to the session's event loop.
 *
 * <p>An instance that dies doesn't leave, so {@link DepartureSearch} finds those that the session may forget. A live
 * instance always keeps its handle.
 */
final class SessionInstances {
    /** So many instances are remembered even if other sessions have used up the node's memory. */
    private static final int GUARANTEED_INSTANCES = 4;

    private final NudgeDispatcher nudges;
    private final NudgeListener session;
    private final int maxInstances;
    private final SessionMemory memory;
    private final Time time;
    private final Map<InstanceKey, SessionInstance> instances = new HashMap<>();
    private final LongObjectMap<SessionInstance> byHandle = new LongObjectHashMap<>();

    SessionInstances(NudgeDispatcher nudges, NudgeListener session, int max, SessionMemory memory, Time time) {
        this.memory = memory;
        this.time = time;
        this.nudges = nudges;
        this.session = session;
        this.maxInstances = max;
    }

    int maxInstances() {
        return maxInstances;
    }

    /** Makes room for an instance before its check-in; false: the limit is reached. */
    boolean reserve(InstanceKey key) {
        // If only the node's memory is used up, the instance is served without a handle and nudges.
        return getOrAdd(key) != null || instances.size() < maxInstances;
    }

    /** Whether this instance is new, while the session or the node's memory has little room for new ones. */
    boolean lacksRoomSoon(InstanceKey key) {
        return (instances.size() >= maxInstances - maxInstances / 4 || memory.isFull()) && !instances.containsKey(key);
    }

    /** Returns the instances that have missed several check-ins. They may still be live. */
    List<InstanceKey> silent() {
        long now = time.nanoTime();
        return instances.values().stream()
                .filter(instance -> instance.isSilent(now))
                .map(SessionInstance::key)
                .toList();
    }

    /** Forgets an instance that was not live after this log entry, unless it has checked in with a later one. */
    void departed(InstanceKey key, long logIndex) {
        SessionInstance instance = instances.get(key);
        if (instance != null && instance.answeredLogIndex <= logIndex) {
            forget(instance);
        }
    }

    private void forget(SessionInstance instance) {
        instances.remove(instance.key());
        memory.release(instance.key());
        byHandle.remove(instance.handle());
        nudges.unsubscribe(instance.key(), instance.subscription());
    }

    private @Nullable SessionInstance getOrAdd(InstanceKey key) {
        SessionInstance instance = instances.get(key);
        boolean hasMemory = instances.size() < GUARANTEED_INSTANCES || !memory.isFull();
        if (instance == null && instances.size() < maxInstances && hasMemory) {
            instance = new SessionInstance(key);
            memory.acquire(key);
            instances.put(key, instance);
        }
        return instance;
    }

    /** Returns the instance that received this handle on this session. */
    Optional<SessionInstance> find(long handle) {
        return Optional.ofNullable(byHandle.get(handle));
    }

    /**
     * Records a successful check-in. An instance above the limit gets no nudges, and must always send full check-ins.
     *
     * @param handle 0: none
     * @param next when the next check-in is due
     * @return whether the session accepts the handle
     */
    boolean checkedIn(InstanceKey key, long handle, long logIndex, NextCheckIn next) {
        SessionInstance instance = byHandle.get(handle);
        if (instance == null) {
            instance = getOrAdd(key);
            if (instance == null) {
                return false;
            }
            assignHandle(instance, handle);
        }
        instance.checkInAnswered(time.nanoTime(), next);
        instance.answeredLogIndex = logIndex;
        if (!instance.isSubscribed()) {
            subscribe(instance, logIndex);
        }
        return true;
    }

    /** A new subscriber may receive a nudge at once, which may exceed the session's backlog and end the session. */
    private void subscribe(SessionInstance instance, long logIndex) {
        NudgeDispatcher.NudgeSubscription subscription = nudges.subscribe(instance.key(), session, logIndex);
        if (instances.get(instance.key()) == instance) {
            instance.setSubscription(subscription);
        } else {
            nudges.unsubscribe(instance.key(), subscription);
        }
    }

    /** Records that the client was told to check in for the instance. */
    void nudged(InstanceKey key) {
        SessionInstance instance = instances.get(key);
        if (instance != null) {
            instance.expectUrgentCheckIn();
        }
    }

    /** Records that a renewal got no result. Its client is then waiting for the next one, although that is on time. */
    void renewalFailed(Command.Renewal renewal) {
        SessionInstance instance = byHandle.get(renewal.renewalHandle().number());
        if (instance != null) {
            instance.expectUrgentCheckIn();
        }
    }

    /** A renewal that is on time may wait, and nothing else. */
    Urgency urgencyOf(Command command) {
        SessionInstance instance = command instanceof Command.Renewal renewal
                ? byHandle.get(renewal.renewalHandle().number())
                : null;
        return instance == null ? Urgency.NOW : instance.urgencyOfRenewal(time.nanoTime());
    }

    /** Replaces the handle of an instance; 0: none. */
    void assignHandle(SessionInstance instance, long handle) {
        byHandle.remove(instance.handle());
        instance.setHandle(handle);
        if (handle != 0) {
            byHandle.put(handle, instance);
        }
    }

    /** Records a check-in that was rejected or only challenged. Results of earlier check-ins remain valid. */
    void checkInRejected(InstanceKey key) {
        SessionInstance instance = instances.get(key);
        if (instance != null && instance.handle() == 0 && !instance.isSubscribed()) {
            forget(instance);
        }
    }

    /**
     * Records whether renewals of the instance repeat a stated lease, which the cluster stores with each full check-in.
     */
    void setStatesLease(InstanceKey key, boolean statesLease) {
        SessionInstance instance = instances.get(key);
        if (instance != null) {
            instance.statesLease = statesLease;
            instance.permissionsVersion = null;
        }
    }

    /** Records which incarnation of the instance has checked in last. */
    void setIncarnation(InstanceKey key, IncarnationId incarnation) {
        SessionInstance instance = instances.get(key);
        if (instance != null) {
            instance.incarnationBits = incarnation.bits();
        }
    }

    /**
     * Removes an instance whose incarnation has ended, unless another incarnation uses this session by now, as in a
     * reload behind an agent.
     *
     * @param ended {@link IncarnationId#BARE}: any incarnation
     */
    void remove(InstanceKey key, IncarnationId ended) {
        SessionInstance instance = instances.get(key);
        if (instance != null
                && (ended.isBare() || instance.incarnationBits == 0 || instance.incarnationBits == ended.bits())) {
            forget(instance);
        }
    }

    void clear() {
        instances.values().forEach(instance -> nudges.unsubscribe(instance.key(), instance.subscription()));
        instances.keySet().forEach(memory::release);
        instances.clear();
        byHandle.clear();
    }

    /** Instance that a session checks in for. Belongs to the session's event loop. */
    static final class SessionInstance {

        /** Renewals at longer intervals than this may wait some tenths of a second to be batched. */
        private static final long LONG_INTERVAL_MILLIS = 5_000;

        /**
         * A renewal is on time within these fractions of the requested interval. One that is much earlier or later has
         * a reason.
         */
        private static final double EARLIEST_FACTOR = 0.8;

        private static final double LATEST_FACTOR = 1.2;

        /** An instance is silent after this many of its intervals, as in a default TTL, and at least after some seconds. */
        private static final int INTERVALS_UNTIL_SILENT = 4;

        private static final long MIN_SILENCE_MILLIS = 10_000;

        private final InstanceKey key;
        private long handle;
        private long incarnationBits;
        private boolean statesLease;
        private @Nullable Object permissionsVersion;
        private NudgeDispatcher.@Nullable NudgeSubscription subscription;
        private long answeredNanos;
        private long answeredLogIndex;
        private long expectedIntervalNanos;

        /** 0: it has had no response yet. */
        private int silentAfterMillis;

        SessionInstance(InstanceKey key) {
            this.key = key;
        }

        InstanceKey key() {
            return key;
        }

        /** Handle for renewals; 0: none. */
        long handle() {
            return handle;
        }

        void setHandle(long newHandle) {
            handle = newHandle;
            permissionsVersion = null;
        }

        boolean statesLease() {
            return statesLease;
        }

        /** Whether the permissions have not changed since the last call. */
        @SuppressWarnings("ReferenceEquality") // Each change makes a new version.
        boolean updatePermissionsVersion(Object version) {
            boolean isChecked = permissionsVersion == version;
            permissionsVersion = version;
            return isChecked;
        }

        /**
         * Records a response and when the next check-in is due. An exact time means that the cluster is waiting for
         * that check-in.
         */
        void checkInAnswered(long nowNanos, NextCheckIn next) {
            boolean isSeldom = !next.exact() && next.millis() >= LONG_INTERVAL_MILLIS;
            answeredNanos = nowNanos;
            silentAfterMillis = (int) Math.max(MIN_SILENCE_MILLIS, INTERVALS_UNTIL_SILENT * next.millis());
            expectedIntervalNanos = isSeldom ? TimeUnit.MILLISECONDS.toNanos(next.millis()) : 0;
        }

        boolean isSilent(long nowNanos) {
            return silentAfterMillis > 0 && nowNanos - answeredNanos > TimeUnit.MILLISECONDS.toNanos(silentAfterMillis);
        }

        /** Records that the cluster or the client is waiting for the next check-in. */
        void expectUrgentCheckIn() {
            expectedIntervalNanos = 0;
        }

        Urgency urgencyOfRenewal(long nowNanos) {
            if (!isOnTime(nowNanos)) {
                return Urgency.NOW;
            }
            return expectedIntervalNanos >= Urgency.ROUTINE_INTERVAL.toNanos()
                    ? Urgency.routine(key.pool())
                    : Urgency.SOON;
        }

        /** Whether a renewal comes when it is due, so that its response is not urgent. */
        boolean isOnTime(long nowNanos) {
            long silentNanos = nowNanos - answeredNanos;
            return expectedIntervalNanos > 0
                    && silentNanos >= EARLIEST_FACTOR * expectedIntervalNanos
                    && silentNanos <= LATEST_FACTOR * expectedIntervalNanos;
        }

        /** Latest subscription of this session to the nudges of the instance; null: none. */
        NudgeDispatcher.@Nullable NudgeSubscription subscription() {
            return subscription;
        }

        void setSubscription(NudgeDispatcher.NudgeSubscription newSubscription) {
            subscription = newSubscription;
        }

        /** Whether this session receives the nudges of the instance. */
        boolean isSubscribed() {
            return subscription != null && !subscription.isReplaced();
        }
    }
}
