package dev.coordinator.server.simulation;

import dev.coordinator.lease.PoolName;
import java.util.function.Supplier;

/**
 * Rule that must hold in a run. A failure is named after its class. Most rules are a {@link LogInvariant}, checked
 * after every step; the others are called where their subject happens.
 */
interface Rule {

    default void require(boolean holds, PoolName pool, String otherwise) {
        require(holds, pool, () -> otherwise);
    }

    /** The same for frequent checks, where building the message would take too long. */
    default void require(boolean holds, PoolName pool, Supplier<String> otherwise) {
        if (!holds) {
            throw broken(pool.value(), otherwise.get());
        }
    }

    /**
     * The rule is violated.
     *
     * @param pool the pool concerned, or empty for all of them
     */
    default BrokenInvariant broken(String pool, String what) {
        return new BrokenInvariant(getClass(), pool, what);
    }

    /** The rule is violated, but not in one particular pool. */
    default BrokenInvariant broken(String what) {
        return broken("", what);
    }
}
