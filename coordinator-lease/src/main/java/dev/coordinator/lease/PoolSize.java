package dev.coordinator.lease;

/**
 * Size of a pool, as {@link StateSize} counts it. The first three parts add up to all of it.
 *
 * @param neededBytes what the cluster must not forget
 * @param departedBytes its instances that {@linkplain Pool#mayForget may be forgotten}
 * @param pastBytes its history and dual claims, and what its other instances remember of earlier incarnations
 * @param livingBytes the part of the needed bytes that live instances and checkpoints use
 * @param oldestDepartureMillis cluster time of the earliest last check-in among the departed instances
 */
record PoolSize(long neededBytes, long departedBytes, long pastBytes, long livingBytes, long oldestDepartureMillis) {
    static final PoolSize NONE = new PoolSize(0, 0, 0, 0, Long.MAX_VALUE);

    static PoolSize of(Pool pool) {
        long needed = StateSize.ofPoolItself(pool) + pool.checkpointBytes();
        long departed = 0;
        long past = pool.historyBytes() + StateSize.ofDualClaims(pool.dualClaims());
        long living = pool.checkpointBytes();
        long oldestDeparture = Long.MAX_VALUE;
        for (Instance instance : pool.instances()) {
            long bytes = StateSize.of(instance);
            if (pool.mayForget(instance)) {
                departed += bytes + instance.pastBytes();
                oldestDeparture =
                        Math.min(oldestDeparture, instance.lastCheckIn().millis());
            } else {
                needed += bytes + StateSize.ofDecisionsAbout(instance);
                past += instance.pastBytes();
                living += instance.isLive() ? bytes : 0;
            }
        }
        return new PoolSize(needed, departed, past, living, oldestDeparture);
    }
}
