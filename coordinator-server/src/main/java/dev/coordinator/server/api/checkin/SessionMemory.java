package dev.coordinator.server.api.checkin;

import dev.coordinator.server.api.checkin.NudgeDispatcher.InstanceKey;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Memory in which all sessions of a node remember their instances. Sessions may repeat the same ids, or keep those that
 * the cluster has forgotten, so the budget of the state doesn't limit it. Safe for use by any thread.
 *
 * <p>All sessions of a node together use at most a sixth of its heap. Further instances are served too, but they
 * receive no nudges and must send full check-ins.
 */
final class SessionMemory {
    /** The entries of one instance in the tables of its session and of the nudges, without its names. */
    private static final int ENTRY_BYTES = 300;

    private final long limitBytes;
    private final AtomicLong usedBytes = new AtomicLong();

    SessionMemory(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /** Enough for all instances that the budget of the state admits, if they are small. */
    static SessionMemory ofThisProcess() {
        return new SessionMemory(Runtime.getRuntime().maxMemory() / 6);
    }

    boolean isFull() {
        return usedBytes.get() >= limitBytes;
    }

    void acquire(InstanceKey instance) {
        usedBytes.addAndGet(sizeOf(instance));
    }

    void release(InstanceKey instance) {
        usedBytes.addAndGet(-sizeOf(instance));
    }

    private static long sizeOf(InstanceKey instance) {
        return (long) ENTRY_BYTES
                + instance.pool().value().length()
                + instance.instance().value().length();
    }
}
