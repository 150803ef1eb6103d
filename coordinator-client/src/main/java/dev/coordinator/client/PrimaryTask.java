package dev.coordinator.client;

/** Task that only the primary may run; see {@link Membership#whilePrimary}. */
@FunctionalInterface
public interface PrimaryTask {

    /**
     * Does the work. The thread is interrupted when the lease has ended or is to be released; return soon after that.
     *
     * @param epoch the current epoch, whose number is the fencing token for everything that the task writes
     * @throws Exception if the work fails. The method that has started the task describes what follows
     */
    void run(Epoch epoch) throws Exception;
}
