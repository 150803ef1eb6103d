package dev.coordinator.common.net;

import java.util.HashMap;
import java.util.Map;

/**
 * Quota that is shared fairly between callers. No caller may use more than what is left for the others, so a single
 * caller gets half at most. The last tenth is reserved for callers that use none yet: permits may be held for any time,
 * and a dozen callers that keep what they get would otherwise leave nothing. A caller may always use a few, if any are
 * left. Thread-safe.
 */
public final class FairQuota {

    private static final int ALWAYS_ALLOWED = 16;
    private static final int NEWCOMER_DIVISOR = 10;

    private final int max;
    private final Map<String, Integer> byCaller = new HashMap<>();
    private int inUse;

    public FairQuota(int max) {
        this.max = max;
    }

    /** Acquires a permit; returns false, and acquires nothing, if this caller can't get one. */
    public synchronized boolean tryAcquire(String caller) {
        int own = byCaller.getOrDefault(caller, 0);
        int left = max - inUse - (own == 0 ? 0 : max / NEWCOMER_DIVISOR);
        if (left <= 0 || own > Math.max(left, ALWAYS_ALLOWED)) {
            return false;
        }
        byCaller.put(caller, own + 1);
        inUse++;
        return true;
    }

    /** Releases a permit. */
    public synchronized void release(String caller) {
        byCaller.computeIfPresent(caller, (_, own) -> own == 1 ? null : own - 1);
        inUse--;
    }

    /**
     * Returns the end of a message "at most N" for a rejected caller: explains the fair sharing if that was the reason.
     */
    public synchronized String fairnessRule() {
        return inUse < max ? ", and one caller may not use more than are left for the others" : "";
    }

    /** Returns how many permits are in use. */
    public synchronized int inUse() {
        return inUse;
    }

    /** Returns the number of permits. */
    public int max() {
        return max;
    }
}
