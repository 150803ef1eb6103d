package dev.coordinator.spring;

import dev.coordinator.client.Epoch;

/**
 * Epoch in which the current {@link PrimaryOnly} method runs: the fencing token for what it writes. Inject it as a
 * bean.
 *
 * <p>The epoch stays the same until the method returns, even if the lease ends. So a late write of that method carries
 * the old epoch, and a resource with a fence rejects it.
 */
@FunctionalInterface
public interface CurrentEpoch {

    /**
     * Returns the epoch.
     *
     * @throws IllegalStateException if no {@link PrimaryOnly} method runs in this thread. If another thread needs the
     *     epoch, pass it as an argument.
     */
    Epoch get();

    /** Returns the number of the epoch. */
    default long number() {
        return get().number();
    }
}
