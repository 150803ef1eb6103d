package dev.coordinator.lease;

/**
 * What a pool stores for the {@link StateBudget}.
 *
 * @param account of the caller that last made the pool grow; all its bytes count towards that caller
 * @param peakBytes the most that its live instances and its checkpoints have needed. Up to this size it doesn't grow,
 *     but replaces what it has lost
 * @param forgottenWallMillis time of the latest change that its history has lost to the budget; 0: none
 */
public record PoolShare(int account, long peakBytes, long forgottenWallMillis) {
    /** Account of requests and pools whose caller is unknown. */
    public static final int NO_ACCOUNT = 0;

    public static final PoolShare NONE = new PoolShare(NO_ACCOUNT, 0, 0);

    /** Callers share accounts by a hash of their name, so that any number of callers needs a limited memory. */
    private static final int ACCOUNTS = 65_521;

    /** Returns the account of a principal or an address. */
    public static int accountOf(String caller) {
        return 1 + Math.floorMod(caller.hashCode(), ACCOUNTS);
    }

    PoolShare withAccount(int newAccount) {
        return new PoolShare(newAccount, peakBytes, forgottenWallMillis);
    }

    PoolShare withPeak(long bytes) {
        return new PoolShare(account, bytes, forgottenWallMillis);
    }

    PoolShare withForgotten(long wallMillis) {
        return new PoolShare(account, peakBytes, Math.max(forgottenWallMillis, wallMillis));
    }
}
