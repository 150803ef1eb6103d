package dev.coordinator.spring;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.Membership;
import dev.coordinator.client.internal.JobCalls.JobCall;
import dev.coordinator.client.internal.job.JobDefinition;
import dev.coordinator.client.internal.job.JobRunner;
import dev.coordinator.spring.MethodSettings.Recording;
import dev.coordinator.time.Time;
import io.micrometer.observation.ObservationRegistry;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.LongStream;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.support.ScheduledMethodRunnable;

/**
 * Task of a method with {@code cron} or a {@link PrimaryOnly#job} name. Spring's scheduler calls it every second, and the
 * record of the job decides whether the method runs.
 */
final class RecordedJob extends ScheduledMethodRunnable {

    private static final Log LOG = LogFactory.getLog(RecordedJob.class);
    private static final int RUNS_FOR_RARITY = 8;

    private final ScheduledJob method;
    private final MethodSettings settings;
    private final JobDefinition definition;
    private final JobRunner runner;
    private final long rarity;
    private final Time time;
    /** A scheduler with virtual threads calls this task again during a run. */
    private final Lock turn = new ReentrantLock();

    private long nextDue;
    /** The latest call that came too early in the start, until the next one that reads the record. */
    private Instant delayedAt = Instant.MIN;

    RecordedJob(ScheduledJob method, MethodSettings settings, JobDefinition definition, Time time) {
        super(method.getTarget(), method.getMethod(), method.getQualifier(), () -> ObservationRegistry.NOOP);
        this.method = method;
        this.settings = settings;
        this.definition = definition;
        this.runner = new JobRunner(definition, LOG::warn, time);
        this.time = time;
        this.nextDue = definition.schedule().after(time.instant().getEpochSecond());
        this.rarity = LongStream.iterate(0, due -> definition.schedule().after(due))
                .skip(RUNS_FOR_RARITY)
                .findFirst()
                .orElseThrow();
    }

    /** Unlike Spring's triggers, it ignores earlier calls, so a clock that is set back doesn't delay it. */
    static Trigger everySecond() {
        return context ->
                context.getClock().instant().truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
    }

    JobDefinition definition() {
        return definition;
    }

    Recording recording() {
        return settings.recording();
    }

    Optional<String> pool() {
        return settings.pool();
    }

    /** Returns the seconds that a fixed number of runs need. It is the same on all instances. */
    long rarity() {
        return rarity;
    }

    @Override
    public void run() {
        if (turn.tryLock()) {
            try {
                ApplicationMembership pool = method.pool();
                // An update beside the first check-in could cost the lease that this one is granted.
                pool.joined().filter(Membership::isRegistered).ifPresent(membership -> tick(pool, membership));
            } finally {
                turn.unlock();
            }
        }
    }

    private void tick(ApplicationMembership pool, Membership membership) {
        pool.jobs().announce(membership);
        long now = time.instant().getEpochSecond();
        if (recording() == Recording.UNNAMED && now >= nextDue) {
            pool.jobs().lookUpPrimary(membership, nextDue);
            nextDue = definition.schedule().after(now);
        }
        JobPools pools = method.pools();
        if (pools.latestStart().delays(() -> pools.isBefore(ApplicationTerm.Stage.PREPARED, pool))) {
            delayedAt = time.instant();
            return;
        }
        pool.runs().begin(settings.name(), false).ifPresent(run -> {
            try {
                Optional<Membership> records = recording() == Recording.NAMED
                        ? Optional.of(membership)
                        : pool.jobs().recordsOf(definition, run.epoch());
                records.ifPresentOrElse(store -> runIfDue(pool.runs(), run, store), () -> delayedAt = time.instant());
            } finally {
                pool.runs().end(run);
            }
        });
    }

    /** Both commits are part of the run, so the lease is released only after them. */
    private void runIfDue(PrimaryRuns runs, JobCall run, Membership membership) {
        Epoch epoch = run.epoch();
        runner.advance(membership, epoch).join();
        Optional<Instant> due = runner.settle();
        Instant delayedUntil = delayedAt;
        delayedAt = Instant.MIN;
        if (due.isEmpty()) {
            return;
        }
        if (recording() == Recording.NONE && !(due.get().isAfter(delayedUntil) && runs.admitsSince(due.get()))) {
            LOG.warn("Job " + definition.name() + ": the run for " + due.get()
                    + " is not made up, because an instance that only uses ShedLock may have made it.");
            runner.finish(membership, epoch, true).join();
            runner.settle();
            return;
        }
        if (run.wasInterrupted()) {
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
            if (!run.wasInterrupted() && (succeeded || membership.isPrimary())) {
                runner.finish(membership, epoch, succeeded).join();
                runner.settle();
            }
        }
    }
}
