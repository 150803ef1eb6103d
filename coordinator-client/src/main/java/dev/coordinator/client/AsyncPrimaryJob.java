package dev.coordinator.client;

import java.util.concurrent.CompletionStage;

/** Job that continues after it has returned. No method takes one; only the Spring starter names this type. */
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
