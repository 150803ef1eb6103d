package dev.coordinator.lease;

/**
 * Budget of the replicated state, in bytes of heap as {@link StateSize} counts them. It is part of the state, so that
 * all nodes decide alike. Decision record 0106 explains it.
 *
 * @param bytes up to this size the needed state may grow; 0: the cluster has no budget yet
 * @param excessBytes by how much the state was larger than one caller may make it, when the budget was set. Such a state
 *     loses nothing. The excess shrinks with the state, and is never available for growth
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

    /** What one caller may hold of the budget or of the reserve: nine tenths of what the others leave. */
    static long shareOf(long bytes, long takenByOthers) {
        long left = Math.max(0, bytes - takenByOthers);
        return left - left / 10;
    }

    public boolean isSet() {
        return bytes > 0;
    }

    /** Room above the budget, for the work of existing pools. */
    long reserveBytes() {
        return bytes / 20;
    }

    /** Limit of the needed state for pools that only regain their former size. */
    long reserveLimitBytes() {
        return Math.max(bytes + reserveBytes(), reserveLimitOfCallerBytes());
    }

    /** The part of {@link #reserveLimitBytes} that one caller may hold. */
    long reserveLimitOfCallerBytes() {
        return growthLimitOfCallerBytes() + excessBytes + reserveBytes();
    }

    /** Limit of the needed state for the decisions of operators. */
    long decisionLimitBytes() {
        return reserveLimitBytes() + bytes / 20;
    }

    /** Limit of the whole state. Above it, the cluster forgets what it doesn't need. */
    public long ceilingBytes() {
        return Math.max(bytes + bytes / 4, reserveLimitBytes());
    }

    private long growthLimitOfCallerBytes() {
        return bytes - bytes / 10;
    }

    /** Returns another budget, under which a state of this size keeps all that it has. */
    StateBudget changedTo(long newBytes, long stateBytes) {
        // Otherwise each change would add a reserve to a state that has already used one.
        long keptBytes = isSet() ? Math.min(stateBytes, ceilingBytes() - newBytes / 20) : stateBytes;
        return new StateBudget(newBytes, MAX_BYTES).shrunkTo(keptBytes);
    }

    /** Gives up the excess that a state of this size doesn't need. */
    StateBudget shrunkTo(long stateBytes) {
        long needed = Math.max(0, stateBytes - growthLimitOfCallerBytes());
        return needed < excessBytes ? new StateBudget(bytes, needed) : this;
    }
}
