package dev.coordinator.client;

import java.lang.System.Logger.Level;
import java.util.function.BooleanSupplier;

/** Result of {@link Membership#primaryOnly}. */
final class GuardedJob implements Runnable {

    private static final BackgroundLog LOG = new BackgroundLog(GuardedJob.class);

    private final Membership membership;
    private final PrimaryTask job;
    private final BooleanSupplier isInJob;

    /** @param isInJob whether the current thread runs another job of the membership */
    GuardedJob(Membership membership, PrimaryTask job, BooleanSupplier isInJob) {
        this.membership = membership;
        this.job = job;
        this.isInJob = isInJob;
    }

    @Override
    public void run() {
        boolean isNested = isInJob.getAsBoolean();
        try {
            if (membership.runIfPrimary(job) || !isNested) {
                return;
            }
        } catch (Throwable failure) {
            if (isNested && failure instanceof Error error) {
                throw error;
            }
            if (isNested && failure instanceof InterruptedException) {
                Thread.currentThread().interrupt(); // The outer job must stop too.
            }
            Member member = membership.member();
            LOG.log(
                    Level.ERROR,
                    "pool=" + member.pool() + " instance=" + member.instanceId() + " a job has failed",
                    failure);
            return;
        }
        throw new IllegalStateException("a part of this job was not run, because its lease has ended");
    }
}
