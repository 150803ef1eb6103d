package dev.coordinator.lease;

/**
 * Size of a pool, as {@link StateSize} counts it. The first four parts add up to all of it.
 *
 * @param neededBytes what the cluster must not forget, apart from the decisions of operators
 * @param decisionBytes the decisions of operators, such as cordons and evictions, with the departed instances that they keep
 * @param departedBytes its instances that {@linkplain Pool#mayForget may be forgotten}, and the pool itself if it has
 *     nothing else
 * @param pastBytes its history and dual claims, and what its other instances remember of earlier incarnations
 * @param livingBytes the part of the needed bytes that live instances and checkpoints use
 * @param vacantBytes the part of the {@linkplain PoolShare#keptBytes room that it keeps} that no instance uses
 * @param recordRoomBytes by how much the records of its jobs can still grow
 * @param oldestDepartureMillis cluster time of the earliest last check-in among the departed instances
 */
record PoolSize(
        long neededBytes,
        long decisionBytes,
        long departedBytes,
        long pastBytes,
        long livingBytes,
        long vacantBytes,
        long recordRoomBytes,
        long oldestDepartureMillis) {
    static final PoolSize NONE = new PoolSize(0, 0, 0, 0, 0, 0, 0, Long.MAX_VALUE);

    static PoolSize of(Pool pool, RulesVersion rules) {
        long needed = pool.checkpointBytes();
        long decisions = StateSize.ofDecisionsAbout(pool);
        long departed = 0;
        long past = pool.historyBytes() + StateSize.ofDualClaims(pool.dualClaims());
        long oldestDeparture = Long.MAX_VALUE;
        int forgettable = 0;
        for (Instance instance : pool.instances()) {
            long bytes = StateSize.of(instance);
            if (pool.mayForget(instance)) {
                forgettable++;
                departed += bytes + instance.pastBytes();
                oldestDeparture =
                        Math.min(oldestDeparture, instance.lastCheckIn().millis());
            } else {
                if (!instance.isLive() && instance.isSubjectOfDecision()) {
                    decisions += bytes;
                } else {
                    needed += bytes;
                }
                decisions += StateSize.ofDecisionsAbout(instance);
                past += instance.pastBytes();
            }
        }
        long vacant = Math.max(0, pool.share().keptBytes() - needed);
        if (forgettable > 0 && forgettable == pool.instances().size() && pool.endsWithItsInstances()) {
            return new PoolSize(
                    0, 0, departed + decisions + StateSize.ofNewPool(pool.name()), past, 0, 0, 0, oldestDeparture);
        }
        return new PoolSize(
                needed + StateSize.ofNewPool(pool.name()),
                decisions,
                departed,
                past,
                livingBytesOf(pool),
                vacant,
                rules.isAtLeast(RulesVersion.V7) ? pool.recordRoomBytes(rules) : 0,
                oldestDeparture);
    }

    static long livingBytesOf(Pool pool) {
        long bytes = pool.checkpointBytes();
        for (Instance instance : pool.instances()) {
            bytes += instance.isLive() ? StateSize.of(instance) : 0;
        }
        return bytes;
    }

    /** What counts towards its caller. */
    long chargedBytes() {
        return neededBytes + vacantBytes + recordRoomBytes;
    }

    long totalBytes() {
        return neededBytes + decisionBytes + departedBytes + pastBytes;
    }
}
