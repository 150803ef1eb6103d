package dev.coordinator.spring;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.client.internal.job.JobAnnouncement;
import dev.coordinator.client.internal.job.JobDefinition;
import dev.coordinator.client.internal.job.JobRunner;
import dev.coordinator.time.Time;
import io.micrometer.observation.ObservationRegistry;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.support.ScheduledMethodRunnable;

/**
 * Task of a method with {@link PrimaryOnly#job}. Spring's scheduler calls it every second, and the record of the job
 * decides whether the method runs.
 */
final class RecordedJob extends ScheduledMethodRunnable {

    private static final Log LOG = LogFactory.getLog(RecordedJob.class);

    private final ScheduledJob method;
    private final JobDefinition definition;
    private final Supplier<List<RecordedJob>> allJobs;
    private final JobRunner runner;
    /** A scheduler with virtual threads calls this task again during a run. */
    private final Lock turn = new ReentrantLock();

    RecordedJob(ScheduledJob method, JobDefinition definition, Supplier<List<RecordedJob>> allJobs, Time time) {
        super(method.getTarget(), method.getMethod(), method.getQualifier(), () -> ObservationRegistry.NOOP);
        this.method = method;
        this.definition = definition;
        this.allJobs = allJobs;
        this.runner = new JobRunner(definition, LOG::warn, time);
    }

    /** Unlike Spring's triggers, it ignores earlier calls, so a clock that is set back doesn't delay it. */
    static Trigger everySecond() {
        return context ->
                context.getClock().instant().truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
    }

    @Override
    public void run() {
        if (turn.tryLock()) {
            try {
                ApplicationMembership pool = method.pool();
                // An update beside the first check-in could cost the lease that this one is granted.
                pool.joined().filter(Membership::isRegistered).ifPresent(membership -> {
                    announce(pool, membership);
                    if (pool.startWait().filter(StartWait::isPending).isEmpty()) {
                        pool.runs().runOnPrimary(getMethod(), epoch -> runIfDue(pool.runs(), membership, epoch));
                    }
                });
            } finally {
                turn.unlock();
            }
        }
    }

    /**
     * Announces all jobs of the pool, because this one may occupy the only thread of the scheduler for hours. It is
     * checked at each call: lazy beans add jobs, and the application can replace the labels.
     */
    private void announce(ApplicationMembership pool, Membership membership) {
        List<JobDefinition> jobs = allJobs.get().stream()
                .filter(job -> job.method.pool().equals(pool))
                .map(job -> job.definition)
                .toList();
        Member current = membership.member();
        Member announced = JobAnnouncement.addTo(current, jobs);
        if (!announced.equals(current)) {
            membership.update(announced);
        }
    }

    /** Both commits are part of the run, so the lease is released only after them. */
    private void runIfDue(PrimaryRuns runs, Membership membership, Epoch epoch) {
        runner.advance(membership, epoch).join();
        Optional<Instant> due = runner.settle();
        if (due.isEmpty()) {
            return;
        }
        if (runs.isInterrupted()) {
            runner.cancel(membership, epoch).join();
            runner.settle();
            return;
        }
        boolean succeeded = false;
        try {
            method.invoke(due);
            succeeded = true;
        } finally {
            // A method that returns after an interrupt may have left its work half done.
            if (!runs.isInterrupted() && (succeeded || membership.isPrimary())) {
                runner.finish(membership, epoch, succeeded).join();
                runner.settle();
            }
        }
    }
}
