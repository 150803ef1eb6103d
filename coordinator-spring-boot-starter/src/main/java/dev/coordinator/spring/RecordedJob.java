package dev.coordinator.spring;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.Membership;
import dev.coordinator.client.internal.JobCalls.JobCall;
import dev.coordinator.client.internal.job.JobRunner;
import dev.coordinator.client.internal.job.SkippedRuns;
import dev.coordinator.job.internal.JobDefinition;
import dev.coordinator.spring.MethodSettings.Recording;
import dev.coordinator.time.Time;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.LongStream;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.TriggerContext;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.config.TriggerTask;
import org.springframework.scheduling.support.CronTrigger;
import org.springframework.scheduling.support.ScheduledMethodRunnable;

/**
 * Task of a method with {@code cron} or a {@link PrimaryOnly#job} name. Spring's scheduler calls it every second, and the
 * record of the job decides whether the method runs.
 */
final class RecordedJob extends ScheduledMethodRunnable {

    private static final Log LOG = LogFactory.getLog(RecordedJob.class);
    private static final int RUNS_FOR_RARITY = 8;
    private static final Duration MAX_RESPONSE_WAIT = Duration.ofSeconds(1);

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

    private volatile Optional<LateWrite> late = Optional.empty();
    /** Until then the cluster has delayed runs, and not the scheduler. */
    private Instant lateUntil = Instant.EPOCH;

    private interface RecordWrite {
        CompletableFuture<?> send(Membership records, Epoch epoch);
    }

    /** Write that the runner has yet to settle. */
    private record LateWrite(Membership records, Epoch epoch, CompletableFuture<?> response) {}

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

    /**
     * Returns the task that calls this job every second. Unlike Spring's triggers, it ignores earlier calls, so a clock that
     * is set back doesn't delay it. Spring's list of tasks still shows the cron expression.
     */
    TriggerTask task() {
        Trigger everySecond = context ->
                context.getClock().instant().truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
        if (definition.scheduleText().isEmpty()) {
            return new TriggerTask(this, everySecond);
        }
        return new CronTask(this, new CronTrigger(definition.scheduleText()) {
            @Override
            public @Nullable Instant nextExecution(TriggerContext context) {
                return everySecond.nextExecution(context);
            }
        });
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
        if (now >= nextDue) {
            if (recording() == Recording.NONE && !membership.isPrimary()) {
                SkippedRuns.report(membership, definition.name());
            }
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
                records.ifPresentOrElse(store -> runIfDue(pool, run, store), () -> delayedAt = time.instant());
            } finally {
                pool.runs().end(run);
            }
        });
    }

    /** The client releases the lease only after the writes of the record. */
    private void runIfDue(ApplicationMembership pool, JobCall run, Membership records) {
        Epoch epoch = run.epoch();
        boolean wasLate = late.isPresent();
        if (wasLate && !takeLateResponse()) {
            return;
        }
        if (recording() != Recording.NAMED) {
            Instant since = Collections.max(List.of(pool.runs().admittedAt(), lateUntil));
            runner.redefine(definition.withAttendedSince(since.getEpochSecond() + 1));
        }
        if (!wasLate && !awaitResponse(pool, records, epoch, runner::advance)) {
            return;
        }
        Optional<Instant> due = runner.settle();
        Instant delayedUntil = delayedAt;
        delayedAt = Instant.MIN;
        if (due.isEmpty()) {
            return;
        }
        if (recording() == Recording.NONE
                && !(due.get().isAfter(delayedUntil) && pool.runs().admitsSince(due.get()))) {
            LOG.warn("Job " + definition.name() + ": the run for " + due.get()
                    + " is not made up, because an instance that only uses ShedLock may have made it.");
            endRun(pool, records, epoch, finish(true));
            return;
        }
        if (run.wasInterrupted()) {
            endRun(pool, records, epoch, runner::cancel);
            return;
        }
        boolean succeeded = false;
        try {
            method.invoke(due);
            succeeded = true;
        } finally {
            // A method that returns after an interrupt may have left its work half done.
            if (!run.wasInterrupted() && (succeeded || records.isPrimary())) {
                endRun(pool, records, epoch, finish(succeeded));
            }
        }
    }

    private RecordWrite finish(boolean succeeded) {
        return (records, epoch) -> runner.finish(records, epoch, succeeded);
    }

    private void endRun(ApplicationMembership pool, Membership records, Epoch epoch, RecordWrite write) {
        if (awaitResponse(pool, records, epoch, write)) {
            runner.settle();
        }
    }

    /**
     * Sends a write, and returns whether the cluster has responded soon. If not, a later tick continues, because other
     * methods need the scheduler's thread also while the cluster is unreachable.
     */
    private boolean awaitResponse(ApplicationMembership pool, Membership records, Epoch epoch, RecordWrite write) {
        CompletableFuture<?> response = write.send(records, epoch);
        if (!response.isDone() && !pool.jobs().hasLateWrite()) {
            CountDownLatch responded = new CountDownLatch(1);
            var _ = response.thenRun(responded::countDown);
            time.awaitUninterruptibly(MAX_RESPONSE_WAIT, responded::await);
        }
        if (response.isDone()) {
            return true;
        }
        late = Optional.of(new LateWrite(records, epoch, response));
        pool.jobs().addLateWrite(this, response);
        return false;
    }

    private synchronized boolean takeLateResponse() {
        lateUntil = time.instant();
        late = late.filter(write -> !write.response().isDone());
        return late.isEmpty();
    }

    /** Takes back a start that no tick has continued, so that the next term makes the run. Call it when no run begins. */
    synchronized void endTerm() {
        late = late.map(write ->
                new LateWrite(write.records(), write.epoch(), runner.withdraw(write.records(), write.epoch())));
    }
}
