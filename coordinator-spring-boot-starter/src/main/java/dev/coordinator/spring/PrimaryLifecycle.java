package dev.coordinator.spring;

import dev.coordinator.client.Epoch;

/**
 * Bean that runs only while this instance is primary, such as a consumer of messages.
 *
 * <p>Beans start in the order of {@link org.springframework.core.annotation.Order} and stop in the reverse order. If
 * the lease has already ended, all remaining beans are stopped at the same time.
 */
public interface PrimaryLifecycle {

    /**
     * Starts the bean, and returns when it has started. If it throws, this instance stops the beans that have started
     * and gives the lease to another one. If this instance has to stop meanwhile, the thread is interrupted.
     *
     * @param epoch the new epoch, whose number is the fencing token for everything that the bean writes
     */
    void start(Epoch epoch);

    /**
     * Stops the bean, and returns when it has stopped. The lease is held until then, unless it has already ended.
     * Called after {@link #start} has returned or thrown. If it throws, the lease isn't released, but expires.
     */
    void stop();
}
