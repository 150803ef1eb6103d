package dev.coordinator.lease;

/**
 * What a pool stores for the {@link StateBudget}.
 *
 * @param account of the caller that last made the pool grow; its bytes count towards that caller
 * @param peakBytes the most that its live instances and its checkpoints have needed. Up to this size it doesn't grow,
 *     but replaces what it has lost
 * @param forgottenWallMillis time of the latest change that its history has lost to the budget; 0: none
 * @param keptBytes size of its live instances and its checkpoints before instances departed. No other pool gets this
 *     room, so these instances can return or be replaced; 0: it keeps no room
 * @param keptUntil when it releases that room
 * @param borrowedBytes what it has got from the reserve; counted since version 7 of the rules
 */
public record PoolShare(
        int account,
        long peakBytes,
        long forgottenWallMillis,
        long keptBytes,
        ClusterTime keptUntil,
        long borrowedBytes) {
    /** Account of requests and pools whose caller is unknown. */
    public static final int NO_ACCOUNT = 0;

    public static final PoolShare NONE = new PoolShare(NO_ACCOUNT, 0, 0, 0, ClusterTime.ZERO, 0);

    /** Callers share accounts by a hash of their name, so that any number of callers needs a limited memory. */
    private static final int ACCOUNTS = 65_521;

    /** Returns the account of a principal or an address. */
    public static int accountOf(String caller) {
        return 1 + Math.floorMod(caller.hashCode(), ACCOUNTS);
    }

    boolean keepsRoom() {
        return keptBytes > 0;
    }

    /** When it releases the room that it keeps; {@link ClusterTime#NEVER} if it keeps none. */
    ClusterTime deadline() {
        return keepsRoom() ? keptUntil : ClusterTime.NEVER;
    }

    PoolShare withAccount(int newAccount) {
        return new PoolShare(newAccount, peakBytes, forgottenWallMillis, keptBytes, keptUntil, borrowedBytes);
    }

    PoolShare withPeak(long bytes) {
        return new PoolShare(account, bytes, forgottenWallMillis, keptBytes, keptUntil, borrowedBytes);
    }

    PoolShare withForgotten(long wallMillis) {
        return new PoolShare(
                account, peakBytes, Math.max(forgottenWallMillis, wallMillis), keptBytes, keptUntil, borrowedBytes);
    }

    /** What the pool has taken from the reserve is above its peak, and returns to the reserve at once. */
    PoolShare keepingRoom(long bytes, ClusterTime until) {
        return new PoolShare(
                account,
                peakBytes,
                forgottenWallMillis,
                Math.min(peakBytes, Math.max(keptBytes, bytes)),
                until,
                borrowedBytes);
    }

    PoolShare withoutKeptRoom() {
        return new PoolShare(account, peakBytes, forgottenWallMillis, 0, ClusterTime.ZERO, borrowedBytes);
    }

    PoolShare withBorrowed(long bytes) {
        return new PoolShare(account, peakBytes, forgottenWallMillis, keptBytes, keptUntil, bytes);
    }

    /** Follows a change of its checkpoints, so that the room for its instances stays the same. */
    PoolShare resizedBy(long bytes) {
        return new PoolShare(
                account,
                Math.max(0, peakBytes + bytes),
                forgottenWallMillis,
                keepsRoom() ? Math.max(1, keptBytes + bytes) : 0,
                keptUntil,
                borrowedBytes);
    }
}
