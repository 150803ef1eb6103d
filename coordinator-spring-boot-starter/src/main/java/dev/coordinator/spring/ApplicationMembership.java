package dev.coordinator.spring;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Member;
import dev.coordinator.client.MemberRole;
import dev.coordinator.client.Membership;
import dev.coordinator.client.PrimaryListener;
import dev.coordinator.client.StandbyReason;
import dev.coordinator.client.internal.ClientTime;
import dev.coordinator.client.internal.NamedWork;
import dev.coordinator.client.internal.SimulatedClient.MaybeSimulated;
import dev.coordinator.client.internal.StartQueue;
import dev.coordinator.client.internal.job.FailingJob;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

/** Membership of this application in one pool. It joins and leaves, and has a {@link ApplicationTerm} whenever it is primary. */
final class ApplicationMembership implements PrimaryListener, NamedWork {

    /** How long a shutdown waits for the work of an interrupted run: once at its beginning, and once at its end. */
    static final Duration CLEANUP_LIMIT = Duration.ofSeconds(5);

    private static final Log LOG = LogFactory.getLog(ApplicationMembership.class);

    /** The longest that the client accepts. No other instance waits, so the application may take its time to stop. */
    private static final Duration LOCAL_CLOSE_TIMEOUT = Duration.ofHours(1);

    private final String name;
    private final Optional<BiFunction<Member, PrimaryListener, Membership>> cluster;
    private final ApplicationTerm.TermParts parts;
    private final PoolRecords jobs;
    private final Time time;
    private final PrimaryRuns runs;
    private final FailingJobs failingJobs;

    private volatile Optional<Joined> joined = Optional.empty();
    private volatile Optional<ApplicationTerm> term = Optional.empty();
    /** Leaves the pool when the work of an interrupted run has ended. */
    private volatile Optional<Thread> lateLeave = Optional.empty();

    private record Joined(Membership membership, ApplicationStart start, Runnable close) {}

    /** @param cluster joins the pool; empty with {@code coordinator.enabled=false} */
    ApplicationMembership(
            String name,
            Optional<BiFunction<Member, PrimaryListener, Membership>> cluster,
            ApplicationTerm.TermParts parts,
            PoolRecords jobs,
            InterruptedWork leftovers,
            Duration stopTimeout,
            Time time) {
        this.name = name;
        this.cluster = cluster;
        this.parts = parts;
        this.jobs = jobs;
        this.time = time;
        this.runs = new PrimaryRuns(this::holds, leftovers, stopTimeout, time);
        this.failingJobs = new FailingJobs(
                failing -> joined().ifPresent(membership -> FailingJob.report(membership, failing)), time);
    }

    /** Callbacks wait until the membership is known. */
    synchronized void join(Member self, ApplicationStart start) {
        runs.open();
        term = Optional.empty();
        jobs.forgetTerm();
        Member member = jobs.announcedBy(self.inPool(name));
        if (cluster.isPresent()) {
            Membership membership = cluster.get().apply(member, this);
            joined = Optional.of(new Joined(membership, start, membership::close));
            LOG.info("joining the pool " + name + " as " + member.instanceId());
        } else {
            Coordinator standalone = ClientTime.standaloneBuilder(time)
                    .closeTimeout(LOCAL_CLOSE_TIMEOUT)
                    .connect();
            joined = Optional.of(new Joined(standalone.join(member, this), start, standalone::close));
            LOG.warn("coordinator.enabled=false: this instance always acts as primary. Use this for local development"
                    + " only");
        }
        var _ = joined.orElseThrow().membership().onPrimaryChange(_ -> failingJobs.keepOnly(this::holds));
    }

    /**
     * Returns when everything has started, or as soon as this instance has to stop: the client calls {@link #onStandby}
     * only after that.
     */
    @Override
    public void onPrimary(Epoch epoch) {
        Joined pool;
        synchronized (this) {
            if (joined.isEmpty()) {
                return;
            }
            pool = joined.get();
        }
        Membership membership = pool.membership();
        ApplicationTerm next = new ApplicationTerm(epoch, runs, parts, pool.start(), time);
        failingJobs.keepOnly(epoch::equals);
        jobs.beginTerm(membership, epoch);
        runs.beginTerm(epoch);
        term = Optional.of(next);
        pool.start().signal();
        next.start(() -> holds(epoch) && isPrimary(), failure -> {
            if (isLocal()) {
                LOG.error("the application can't start, but stays primary, because coordinator.enabled=false", failure);
            } else {
                membership.releaseAfterFailure(epoch, failure);
            }
        });
    }

    /** Returns when everything has stopped. Then the client releases the lease; after an exception, it doesn't. */
    @Override
    public void onStandby(StandbyReason reason) {
        try {
            term.ifPresent(ending -> ending.stop(reason, () -> staysPrimary(ending.epoch())));
        } finally {
            jobs.endTerm();
        }
    }

    private boolean staysPrimary(Epoch epoch) {
        return !isLocal()
                && joined().filter(membership -> membership.stopReason(epoch).isEmpty())
                        .isPresent();
    }

    @Override
    public List<String> unfinishedWork() {
        return term.map(ApplicationTerm::unfinished).orElse(List.of());
    }

    /**
     * Leaves the pool, after {@link PrimaryRuns#close}. If a run had to be interrupted, its work may end only when Spring
     * shuts its executors down. The lease is then renewed until that work has ended, or until {@link #finishLeave}.
     */
    void leave() {
        runs.finish(() -> false, false);
        Optional<ApplicationTerm> interrupted = term;
        if (interrupted.isEmpty() || !runs.hasInterrupted()) {
            close();
            return;
        }
        Thread thread = ApplicationTerm.thread("coordinator-leave", () -> {
            try {
                interrupted.get().stop(StandbyReason.CLOSED, () -> false);
            } catch (IllegalStateException e) {
                LOG.debug("the client learns of it when it asks for the stop", e);
            }
            close();
        });
        lateLeave = Optional.of(thread);
        thread.start();
        awaitLateLeave(time.nanoTime());
        if (!unfinishedWork().isEmpty()) {
            LOG.warn("holds the lease of the pool " + name + " for " + String.join(", ", unfinishedWork()));
        }
    }

    /** Gives the work of an interrupted run its last time. If it still runs then, the lease expires. */
    void finishLeave(long sinceNanos) {
        awaitLateLeave(sinceNanos);
        if (lateLeave.filter(Thread::isAlive).isPresent()) {
            term.ifPresent(ApplicationTerm::abandon);
        }
    }

    /** Waits until the pool is left, after {@link #finishLeave}. The client limits that. */
    void awaitLeft() {
        lateLeave.ifPresent(thread -> ApplicationTerm.awaitWhile(thread, () -> true, time));
    }

    private void awaitLateLeave(long sinceNanos) {
        lateLeave.ifPresent(thread ->
                ApplicationTerm.awaitWhile(thread, () -> time.since(sinceNanos).compareTo(CLEANUP_LIMIT) < 0, time));
    }

    private void close() {
        joined.ifPresent(pool -> {
            pool.close().run();
            // The client logs the end of the lease, but Java's own logging is off while the process ends.
            LOG.info("left the pool " + name);
        });
        joined = Optional.empty();
    }

    String name() {
        return name;
    }

    PrimaryRuns runs() {
        return runs;
    }

    PoolRecords jobs() {
        return jobs;
    }

    FailingJobs failingJobs() {
        return failingJobs;
    }

    Optional<Membership> joined() {
        return joined.map(Joined::membership);
    }

    /** Whether the latest term has this epoch. */
    boolean hasEpoch(Epoch epoch) {
        return holds(epoch)
                || term.filter(latest -> latest.epoch().equals(epoch)).isPresent();
    }

    /** Whether this instance is primary, and its start has yet to reach the stage. */
    boolean isBefore(ApplicationTerm.Stage stage) {
        return term.filter(latest -> latest.hasReached(stage)).isEmpty() && isPrimary();
    }

    /** Whether {@code coordinator.enabled} is false. */
    boolean isLocal() {
        return cluster.isEmpty();
    }

    /** Whether the client is that of the test kit. */
    boolean isSimulated() {
        return joined().filter(membership -> membership instanceof MaybeSimulated client && client.isSimulated())
                .isPresent();
    }

    /**
     * Whether this instance is primary, and will soon begin runs. The limit is one for all calls, because a bean may wait
     * for a task that is queued behind them.
     */
    boolean isStartingBeans() {
        return !runs.isClosed()
                && isBefore(ApplicationTerm.Stage.ADMITTED)
                && term.filter(latest -> latest.age().compareTo(StartQueue.LIMIT) >= 0)
                        .isEmpty();
    }

    private boolean isPrimary() {
        return joined().filter(membership -> membership.status().role() == MemberRole.PRIMARY)
                .isPresent();
    }

    private boolean holds(Epoch epoch) {
        return joined().map(Membership::fencingToken)
                .filter(token -> token.isPresent() && token.getAsLong() == epoch.number())
                .isPresent();
    }
}
