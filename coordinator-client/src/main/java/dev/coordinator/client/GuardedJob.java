package dev.coordinator.client;

import dev.coordinator.client.internal.JobCalls;
import java.lang.System.Logger.Level;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;

/**
 * Result of {@link Membership#primaryOnly}.
 *
 * @param call runs the job on the primary, and returns whether it has
 * @param isInJob whether the current thread runs another job of the membership
 */
record GuardedJob(Membership membership, Callable<Boolean> call, BooleanSupplier isInJob) implements Runnable {

    private static final BackgroundLog LOG = new BackgroundLog(GuardedJob.class);

    @Override
    public void run() {
        boolean isNested = isInJob.getAsBoolean();
        try {
            if (call.call() || !isNested) {
                return;
            }
        } catch (Throwable failure) {
            if (isNested && failure instanceof Error error) {
                throw error;
            }
            if (isNested && failure instanceof InterruptedException) {
                Thread.currentThread().interrupt(); // The outer job must stop too.
            }
            JobCalls.failureHidden();
            Member member = membership.member();
            LOG.log(
                    Level.ERROR,
                    "pool=" + member.pool() + " instance=" + member.instanceId() + " a job has failed",
                    failure);
            return;
        }
        throw new IllegalStateException("a part of this job was not run, because its lease has ended or it must stop");
    }
}
