package dev.coordinator.client;

/** Task that only the primary may run; see {@link Membership#whilePrimary} and {@link Membership#runIfPrimary}. */
@FunctionalInterface
public interface PrimaryTask {

    /**
     * Does the work. The thread is interrupted when the lease has ended; return soon after that. A task of
     * {@link Membership#whilePrimary} is also interrupted when the lease is to be released.
     *
     * @param epoch the current epoch, whose number is the fencing token for everything that the task writes
     * @throws Exception if the work fails. The method that has started the task describes what follows
     */
    void run(Epoch epoch) throws Exception;
}
