package dev.coordinator.gateway.http;

import dev.coordinator.v1.ChangeKind;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Registry of long polls by pool. The thread that applies the log notifies it of changes, which costs one lookup for
 * each change. Thread-safe.
 */
public final class LongPolls {

    private final Map<String, Set<LongPoll>> byPool = new ConcurrentHashMap<>();
    private final PoolInterestListener poolInterestListener;
    private volatile boolean ended;

    /** Creates a registry for an owner that receives all changes. */
    public LongPolls() {
        this(new PoolInterestListener() {
            @Override
            public void firstLongPoll(String pool) {}

            @Override
            public void lastLongPollEnded(String pool) {}
        });
    }

    /** Creates a registry for an owner that must subscribe to the changes of each pool. */
    public LongPolls(PoolInterestListener poolInterestListener) {
        this.poolInterestListener = poolInterestListener;
    }

    /** Listener that learns which pools have long polls. The calls for one pool alternate. Must not block. */
    public interface PoolInterestListener {

        /** The pool has its first long poll. */
        void firstLongPoll(String pool);

        /** The pool has no long polls any more. */
        void lastLongPollEnded(String pool);
    }

    /** A pool was changed. Called in the order of the log. */
    public void poolChanged(PoolChange poolChange) {
        byPool.getOrDefault(poolChange.pool(), Set.of()).forEach(longPoll -> {
            if (poolChange.concerns(longPoll.instance())) {
                longPoll.changed(poolChange.logIndex());
            }
        });
    }

    /**
     * An instance was designated, and should check in at once. This news is faster than {@link #poolChanged}: a follower
     * applies a change only when the leader's next entry or heartbeat has arrived.
     *
     * @param logIndex of the change; {@link Long#MAX_VALUE} if it is unknown
     */
    public void designated(String pool, String instance, long logIndex) {
        byPool.getOrDefault(pool, Set.of()).forEach(longPoll -> {
            if (longPoll.instance().equals(instance)) {
                longPoll.designated(logIndex);
            }
        });
    }

    /** Changes of this pool may have been missed: its long polls must read it again. */
    public void changesMissed(String pool) {
        byPool.getOrDefault(pool, Set.of()).forEach(longPoll -> longPoll.changed(Long.MAX_VALUE));
    }

    /** The state was replaced by a snapshot up to this index: all long polls must read their pools again. */
    public void stateReplaced(long logIndex) {
        byPool.values().forEach(longPolls -> longPolls.forEach(longPoll -> longPoll.changed(logIndex)));
    }

    /** The node is stopping: ends all long polls, also future ones. */
    public void shutdown() {
        ended = true;
        stateReplaced(Long.MAX_VALUE);
    }

    void add(LongPoll longPoll) {
        byPool.compute(longPoll.pool(), (pool, known) -> {
            Set<LongPoll> longPolls = known == null ? ConcurrentHashMap.newKeySet() : known;
            longPolls.add(longPoll);
            if (known == null) {
                poolInterestListener.firstLongPoll(pool);
            }
            return longPolls;
        });
        if (ended) {
            longPoll.changed(Long.MAX_VALUE);
        }
    }

    void remove(LongPoll longPoll) {
        byPool.computeIfPresent(longPoll.pool(), (pool, longPolls) -> {
            longPolls.remove(longPoll);
            if (longPolls.isEmpty()) {
                poolInterestListener.lastLongPollEnded(pool);
                return null;
            }
            return longPolls;
        });
    }

    /** Returns the number of long polls. */
    public int count() {
        return byPool.values().stream().mapToInt(Set::size).sum();
    }

    /**
     * Change of a pool that may complete a long poll.
     *
     * @param logIndex index of the log entry that made the change
     * @param epoch that was granted or has ended; 0 if none
     * @param from instance that was primary or designated before; empty if none
     * @param to instance that is primary or designated now; empty if none
     */
    public record PoolChange(long logIndex, String pool, ChangeKind kind, long epoch, String from, String to) {

        /** Whether the change affects the role or the jobs of the instance, or which instance is primary. */
        boolean concerns(String instance) {
            return switch (kind) {
                case CHANGE_KIND_GRANTED, CHANGE_KIND_POOL_DELETED, CHANGE_KIND_POOL_REMOVED -> true;
                case CHANGE_KIND_VACATED -> epoch != 0;
                case CHANGE_KIND_DRAINING -> from.equals(instance);
                case CHANGE_KIND_DESIGNATED,
                        CHANGE_KIND_DRAIN_CALLED_OFF,
                        CHANGE_KIND_SEAT_TAKEN,
                        CHANGE_KIND_CORDONED,
                        CHANGE_KIND_UNCORDONED,
                        CHANGE_KIND_EVICTED,
                        CHANGE_KIND_CHECKPOINTS_CHANGED,
                        CHANGE_KIND_JOB_STOP_REQUESTED -> to.equals(instance);
                case CHANGE_KIND_DUAL_CLAIM,
                        CHANGE_KIND_POOL_CREATED,
                        CHANGE_KIND_SETTINGS_CHANGED,
                        CHANGE_KIND_DUPLICATE_ID,
                        CHANGE_KIND_PAUSED,
                        CHANGE_KIND_RESUMED,
                        CHANGE_KIND_QUIETED,
                        CHANGE_KIND_SWITCHOVER_SCHEDULED,
                        CHANGE_KIND_SWITCHOVER_BEGUN,
                        CHANGE_KIND_SWITCHOVER_DROPPED,
                        CHANGE_KIND_JOB_FAILED,
                        CHANGE_KIND_JOB_INTERRUPTED,
                        CHANGE_KIND_JOB_MISSED,
                        CHANGE_KIND_UNSPECIFIED,
                        UNRECOGNIZED -> false;
            };
        }
    }

    /**
     * Long poll of one instance. It is registered before its check-in is applied, so that no change is missed in between.
     *
     * <p>Compared by identity.
     */
    static final class LongPoll {

        private final String pool;
        private final String instance;
        private final AtomicLong latest = new AtomicLong(-1);
        private final AtomicLong latestDesignation = new AtomicLong(-1);
        private volatile Runnable wake = () -> {};

        LongPoll(String pool, String instance) {
            this.pool = pool;
            this.instance = instance;
        }

        String pool() {
            return pool;
        }

        String instance() {
            return instance;
        }

        /** A relevant change was made at {@code logIndex}. */
        void changed(long logIndex) {
            latest.accumulateAndGet(logIndex, Math::max);
            wake.run();
        }

        /** The instance was designated at {@code logIndex}. */
        void designated(long logIndex) {
            latestDesignation.accumulateAndGet(logIndex, Math::max);
            changed(logIndex);
        }

        boolean wasDesignatedFrom(long logIndex) {
            return latestDesignation.get() >= logIndex;
        }

        /**
         * Runs {@code task} for changes from {@code logIndex} on, possibly more than once. A change in the check-in's own
         * entry counts, because a later command of that entry may have made it.
         */
        void wakeOnChangeFrom(long logIndex, Runnable task) {
            Runnable ifLater = () -> {
                if (latest.get() >= logIndex) {
                    task.run();
                }
            };
            wake = ifLater;
            ifLater.run();
        }
    }
}
