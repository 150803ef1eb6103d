package dev.coordinator.client;

import dev.coordinator.client.LeaseClock.ClockDeadline;
import dev.coordinator.client.LeaseClock.LeaseTime;
import dev.coordinator.client.internal.JobCalls;
import dev.coordinator.client.internal.JobCalls.JobCall;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Gate for the wrapped jobs of one membership: decides whether a call runs, waits or is skipped. Thread-safe. */
final class JobGate {

    /** Time after a request to stop in which a job may still call other jobs. */
    private static final Duration INNER_CALLS = Duration.ofSeconds(10);

    private static final BackgroundLog LOG = new BackgroundLog(DefaultMembership.class);

    private final InstanceIncarnation instance;
    private final JobCalls calls;
    private final RoleWait roleWait;
    private final LeaseClock clock;
    private final Supplier<Optional<Epoch>> admitted;
    /** A call that has waited for the role runs alone. The delay must not make it overlap with the next one. */
    private final Set<Object> wrappersWithLateCall = ConcurrentHashMap.newKeySet();

    private volatile ClockDeadline innerCallsEnd = ClockDeadline.NEVER;

    /** @param admitted the epoch that is held, unless its work must stop */
    JobGate(
            InstanceIncarnation instance,
            JobCalls calls,
            RoleWait roleWait,
            LeaseClock clock,
            Supplier<Optional<Epoch>> admitted) {
        this.instance = instance;
        this.calls = calls;
        this.roleWait = roleWait;
        this.clock = clock;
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

    /** Must be called before other threads can see the request. */
    void stopRequested(LeaseTime now) {
        innerCallsEnd = now.after(INNER_CALLS);
    }

    private boolean callInner(PrimaryTask job) throws Exception {
        boolean isOverdue = isStopOverdue();
        if (!isOverdue && run(job)) {
            return true;
        }
        String reason = isOverdue
                ? "the job has not returned within " + INNER_CALLS.toSeconds() + " s of the request to stop"
                : "the lease has ended";
        LOG.log(
                Level.WARNING,
                "{0} epoch={1} skips a part of a job: {2}",
                instance,
                calls.currentEpoch().orElseThrow(),
                reason);
        return false;
    }

    private boolean isStopOverdue() {
        try {
            return admitted.get().isEmpty() && clock.read().isPast(innerCallsEnd);
        } catch (UncheckedIOException e) {
            return false; // Without a clock there is no lease, so the call is skipped for that reason.
        }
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
