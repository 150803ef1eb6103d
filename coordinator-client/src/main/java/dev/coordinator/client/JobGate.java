package dev.coordinator.client;

import dev.coordinator.client.internal.JobCalls;
import dev.coordinator.client.internal.JobCalls.JobCall;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Gate for the wrapped jobs of one membership: decides whether a call runs, waits or is skipped. Thread-safe. */
final class JobGate {

    private static final BackgroundLog LOG = new BackgroundLog(DefaultMembership.class);

    private final InstanceIncarnation instance;
    private final JobCalls calls;
    private final RoleWait roleWait;
    private final Supplier<Optional<Epoch>> admitted;
    /** A call that has waited for the role runs alone. The delay must not make it overlap with the next one. */
    private final Set<Object> wrappersWithLateCall = ConcurrentHashMap.newKeySet();

    /** @param admitted the epoch that is held, unless its work must stop */
    JobGate(InstanceIncarnation instance, JobCalls calls, RoleWait roleWait, Supplier<Optional<Epoch>> admitted) {
        this.instance = instance;
        this.calls = calls;
        this.roleWait = roleWait;
        this.admitted = admitted;
    }

    /**
     * Returns whether the job has run.
     *
     * @param wrapper the same for all calls of this job
     */
    boolean call(Object wrapper, PrimaryTask job) throws Exception {
        if (calls.currentEpoch().isPresent()) {
            return callInner(job);
        }
        if (!roleWait.hasEnded() && wrappersWithLateCall.add(wrapper)) {
            try {
                roleWait.await();
                return run(job);
            } finally {
                wrappersWithLateCall.remove(wrapper);
            }
        }
        if (wrappersWithLateCall.contains(wrapper)) {
            LOG.log(
                    Level.WARNING,
                    "{0} skips a job: an earlier call had to wait for the role, and has not returned. Call"
                            + " waitForRole() before the scheduler starts",
                    instance);
            return false;
        }
        return run(job);
    }

    /** A request to stop doesn't end the run: if its last step were skipped, the next primary could repeat the others. */
    private boolean callInner(PrimaryTask job) throws Exception {
        if (run(job)) {
            return true;
        }
        LOG.log(
                Level.WARNING,
                "{0} epoch={1} skips a part of a job: the lease has ended",
                instance,
                calls.currentEpoch().orElseThrow());
        return false;
    }

    private boolean run(PrimaryTask job) throws Exception {
        Optional<JobCall> begun = calls.begin(Thread.currentThread().getName(), admitted);
        if (begun.isEmpty()) {
            return false;
        }
        try (JobCall call = begun.get()) {
            job.run(call.epoch());
            call.markReturned();
            return true;
        }
    }
}
