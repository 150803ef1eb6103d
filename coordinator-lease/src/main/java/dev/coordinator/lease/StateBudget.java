package dev.coordinator.lease;

/**
 * Budget of the replicated state, in bytes of heap as {@link StateSize} counts them. It is part of the state, so that
 * all nodes decide alike. Decision record 0106 explains it.
 *
 * @param bytes up to this size the needed state may grow; 0: the cluster has no budget yet
 * @param excessBytes additional room for a state that was larger when the budget was set, so that it loses nothing. It
 *     shrinks with the state, and is never available for growth
 */
public record StateBudget(long bytes, long excessBytes) {
    /** Of a cluster with rules before version 6, or whose leader has yet to set one. */
    public static final StateBudget NONE = new StateBudget(0, 0);

    /** Far above any heap, and low enough that no sum overflows. */
    static final long MAX_BYTES = 1L << 50;

    /** What a node needs for its libraries, queues and some connections, however small its state is. */
    private static final long HEAP_WITHOUT_STATE_BYTES = 64L << 20;

    /**
     * Returns the budget that a node with this heap can bear. The state may reach a quarter more than its budget, and
     * partly exists twice while a node writes a snapshot or a backup.
     */
    public static long bytesForHeap(long heapBytes) {
        return Math.min(MAX_BYTES, Math.max(heapBytes / 8, (heapBytes - HEAP_WITHOUT_STATE_BYTES) / 3));
    }

    /** Returns a heap that bears this budget. */
    public static long heapBytesFor(long budgetBytes) {
        return 3 * budgetBytes + HEAP_WITHOUT_STATE_BYTES;
    }

    public boolean isSet() {
        return bytes > 0;
    }

    /** Limit of the needed state for pools that only regain their former size. */
    long reserveLimitBytes() {
        return bytes + bytes / 20 + excessBytes;
    }

    /** The part of {@link #reserveLimitBytes} that one caller may hold. */
    long reserveLimitOfCallerBytes() {
        return bytes - bytes / 20 + excessBytes;
    }

    /** Limit of the whole state. Above it, the cluster forgets what it doesn't need. */
    public long ceilingBytes() {
        return bytes + bytes / 4 + excessBytes;
    }

    /** Returns another budget, under which a state of this size keeps all that it has. */
    StateBudget changedTo(long newBytes, long stateBytes) {
        long keptCeiling = isSet() ? ceilingBytes() : MAX_BYTES;
        long excess = Math.max(0, keptCeiling - new StateBudget(newBytes, 0).ceilingBytes());
        return new StateBudget(newBytes, excess).shrunkTo(stateBytes);
    }

    /** Gives up the excess that a state of this size doesn't need. It keeps an eighth of its size for replacements. */
    StateBudget shrunkTo(long stateBytes) {
        long needed = Math.max(0, stateBytes + stateBytes / 8 - bytes);
        return needed < excessBytes ? new StateBudget(bytes, needed) : this;
    }
}
