package dev.coordinator.common.net;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Quota for the memory that a node holds for its clients: incomplete requests, and responses that clients have not
 * received yet. No client may hold more than what is left for the others, however many connections it opens.
 */
public final class MemoryQuota {

    /**
     * Memory of each connection that isn't counted. Ordinary connections stay below it, and so never update the shared
     * counters.
     */
    static final int FREE_BYTES = 16 * 1024;

    private final long maxBytes;
    private final AtomicLong reservedBytes = new AtomicLong();
    private final Map<String, Long> byCaller = new ConcurrentHashMap<>();

    public MemoryQuota(long max) {
        this.maxBytes = max;
    }

    /** Returns the share of a new connection of this client. */
    public Share forConnection(String caller) {
        return new Share(caller);
    }

    /** Returns the counted memory in bytes. */
    public long reservedBytes() {
        return reservedBytes.get();
    }

    public long maxBytes() {
        return maxBytes;
    }

    private boolean tryReserve(String caller, long more) {
        long own = byCaller.merge(caller, more, Long::sum);
        if (own > maxBytes - reservedBytes.addAndGet(more)) {
            release(caller, more);
            return false;
        }
        return true;
    }

    private void release(String caller, long less) {
        byCaller.computeIfPresent(caller, (_, own) -> own == less ? null : own - less);
        reservedBytes.addAndGet(-less);
    }

    /** Memory held by one connection. Used in the event loop of that connection. */
    public final class Share {

        private final String caller;
        private long heldBytes;

        private Share(String caller) {
            this.caller = caller;
        }

        /** Reserves memory; returns false, and reserves nothing, if that exceeds the quota. */
        public boolean tryReserve(long bytes) {
            long more = counted(heldBytes + bytes) - counted(heldBytes);
            if (more > 0 && !MemoryQuota.this.tryReserve(caller, more)) {
                return false;
            }
            heldBytes += bytes;
            return true;
        }

        /** Releases reserved memory. */
        public void release(long bytes) {
            long less = counted(heldBytes) - counted(heldBytes - bytes);
            heldBytes -= bytes;
            if (less > 0) {
                MemoryQuota.this.release(caller, less);
            }
        }

        private static long counted(long bytes) {
            return Math.max(0, bytes - FREE_BYTES);
        }
    }
}
