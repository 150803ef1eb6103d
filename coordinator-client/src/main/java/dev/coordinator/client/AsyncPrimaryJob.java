package dev.coordinator.client;

import java.util.concurrent.CompletionStage;

/** Job that continues after it has returned; see {@link Membership#startIfPrimary}. */
@FunctionalInterface
public interface AsyncPrimaryJob<T> {

    /**
     * Starts the work.
     *
     * @param epoch the current epoch, whose number is the fencing token for everything that the job writes
     * @return a stage that completes when the work has ended
     */
    CompletionStage<T> start(Epoch epoch) throws Exception;
}
