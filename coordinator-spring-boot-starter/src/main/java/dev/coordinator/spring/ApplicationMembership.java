package dev.coordinator.spring;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Lease;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.client.PrimaryListener;
import dev.coordinator.client.Registration;
import dev.coordinator.client.StandbyReason;
import dev.coordinator.client.internal.ElectionVeto;
import dev.coordinator.client.internal.NamedWork;
import dev.coordinator.client.internal.PlatformLeave;
import dev.coordinator.client.internal.SimulatedClient.MaybeSimulated;
import dev.coordinator.client.internal.job.DeclaredJob;
import dev.coordinator.client.internal.job.GuardedRun;
import dev.coordinator.client.internal.job.JobScheduler;
import dev.coordinator.job.internal.JobLabels;
import dev.coordinator.spring.ApplicationTerm.Stage;
import dev.coordinator.time.Time;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

/** Membership of this application in one pool. It has an {@link ApplicationTerm} whenever it is primary. Thread-safe. */
final class ApplicationMembership implements PrimaryListener, NamedWork {

    private static final Log LOG = LogFactory.getLog(ApplicationMembership.class);
    private static final int MAX_LABELS = 16;

    private final String name;
    private final boolean isLocal;
    private final ApplicationTerm.TermParts parts;
    private final Waits waits;
    private final Time time;
    private final FailingParts failingParts;

    /** With their registrations in the latest membership. */
    private final Map<DeclaredJob, Registration> jobs = new LinkedHashMap<>();

    private volatile Optional<Membership> joined = Optional.empty();
    private volatile Optional<ApplicationTerm> term = Optional.empty();
    private volatile Optional<Thread> leftBy = Optional.empty();
    private volatile boolean wasRestored;

    /** @param isLocal whether {@code coordinator.enabled} is false, so that no other instance could take over */
    ApplicationMembership(String name, boolean isLocal, ApplicationTerm.TermParts parts, Waits waits, Time time) {
        this.name = name;
        this.isLocal = isLocal;
        this.parts = parts;
        this.waits = waits;
        this.time = time;
        this.failingParts = new FailingParts(broken -> scheduler().ifPresent(own -> own.setBrokenParts(broken)), time);
    }

    synchronized void join(Coordinator client, Member self) {
        term = Optional.empty();
        leftBy = Optional.empty();
        Member member = self.inPool(name);
        if (hasJobs() && member.labels().size() < MAX_LABELS) {
            // A standby with the starter of 2.0.0 makes up no run after a primary without this label.
            member = member.label(JobLabels.JOBS, JobLabels.UNLISTED);
        }
        Membership membership = client.join(member, this);
        JobScheduler scheduler = JobScheduler.of(membership);
        scheduler.setOpen(false);
        joined = Optional.of(membership);
        jobs.replaceAll((job, _) -> register(job));
        scheduler.deleteUnusedRecords(MethodSettings::isDefaultJobName);
        if (!isLocal) {
            scheduler.vetoWhileARunHangs(ElectionVeto.of(membership));
            LOG.info("joining the pool " + name + " as " + member.instanceId());
        }
    }

    synchronized void addJob(DeclaredJob job) {
        jobs.put(job, joined.isPresent() && leftBy.isEmpty() ? register(job) : () -> {});
    }

    synchronized void removeJob(DeclaredJob job) {
        Optional.ofNullable(jobs.remove(job)).ifPresent(Registration::close);
    }

    synchronized boolean hasJobs() {
        return !jobs.isEmpty();
    }

    /** The time of the test kit stands still during a run only on the client's own threads. */
    private Registration register(DeclaredJob job) {
        return scheduler()
                .orElseThrow()
                .add(
                        isSimulated()
                                ? new DeclaredJob(job.definition(), job.timeLimit(), Optional.empty(), job.body())
                                : job);
    }

    @Override
    public void onPrimary(Epoch epoch) {
        Membership membership;
        synchronized (this) { // Waits for the end of the join.
            membership = joined.orElseThrow();
        }
        boolean continuesTerm = term.map(ApplicationTerm::epoch).equals(Optional.of(epoch));
        wasRestored =
                continuesTerm ? wasRestored : membership.checkpoints(epoch).mayBeOld();
        ApplicationTerm next = new ApplicationTerm(epoch, this, parts, waits, time);
        term = Optional.of(next);
        waits.signal();
        next.start(failure -> {
            if (isLocal) {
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
            term.ifPresent(ending -> ending.stop(reason));
        } finally {
            failingParts.endTerm();
        }
    }

    @Override
    public List<String> unfinishedWork() {
        return term.map(ApplicationTerm::unfinished).orElse(List.of());
    }

    /** Begins a run on this thread, if the term has reached the stage and the client admits it. */
    Optional<GuardedRun> admit(MethodSettings method, Stage wanted) {
        Optional<GuardedRun> run = scheduler()
                .filter(_ -> isOpen(wanted))
                .flatMap(scheduler -> scheduler.admit(method.name(), method.maxDuration()));
        if (run.isPresent() && !isOpen(wanted)) { // A stop may have looked for runs in between.
            run.get().end(Optional.empty());
            return Optional.empty();
        }
        return run;
    }

    /** Whether this instance works as the primary, and its term has reached the stage. */
    boolean isOpen(Stage wanted) {
        return stage().filter(stage -> stage.compareTo(wanted) >= 0 && stage != Stage.CLOSED)
                .isPresent();
    }

    /** Whether this instance works as the primary, and its term has yet to reach the stage. */
    boolean isBefore(Stage wanted) {
        return stage().filter(stage -> stage.compareTo(wanted) < 0).isPresent();
    }

    private Optional<Stage> stage() {
        return joined.flatMap(Membership::lease)
                .map(Lease::epoch)
                .filter(this::mayWork)
                .map(epoch -> term.filter(latest -> latest.epoch().equals(epoch))
                        .map(ApplicationTerm::stage)
                        .orElse(Stage.BEGUN));
    }

    void letLeaseExpire(String part, Throwable failure) {
        term.orElseThrow().letLeaseExpire(part, failure);
    }

    void setJobsOpen(boolean isOpen) {
        scheduler().ifPresent(scheduler -> scheduler.setOpen(isOpen));
    }

    /** Waits until no run is in progress, or the lease has ended. In the test kit, a run may wait for the caller's time. */
    void awaitRuns(Epoch epoch) {
        JobScheduler scheduler = scheduler().orElseThrow();
        while (!isSimulated() && holds(epoch) && !scheduler.runsEnded().isDone()) {
            waits.await(scheduler.runsEnded(), () -> holds(epoch));
        }
    }

    /** Begins to leave the pool. The test kit runs its simulation on the calling thread, so there this method waits. */
    CompletableFuture<Void> leave() {
        Membership membership = joined.orElseThrow();
        leftBy = Optional.of(Thread.currentThread());
        CompletableFuture<Void> left = ((PlatformLeave) membership).leaveWithPlatform();
        waits.signal();
        if (isSimulated()) {
            return CompletableFuture.runAsync(membership::close, Runnable::run); // It fails for a frozen client.
        }
        // The client logs the end of the lease, but Java's own logging is off while the process ends.
        return left.thenRun(() -> LOG.info("left the pool " + name));
    }

    boolean isLeftBy(Thread thread) {
        return leftBy.equals(Optional.of(thread));
    }

    /** Whether the lease of this epoch is held, even if its work has to stop. */
    boolean holds(Epoch epoch) {
        return joined.map(Membership::fencingToken).equals(Optional.of(OptionalLong.of(epoch.number())));
    }

    boolean mayWork(Epoch epoch) {
        return leftBy.isEmpty()
                && joined.filter(membership -> JobScheduler.of(membership).mayWork(epoch))
                        .isPresent();
    }

    /** Whether the latest term has this epoch. */
    boolean hasEpoch(Epoch epoch) {
        return holds(epoch) || term.map(ApplicationTerm::epoch).equals(Optional.of(epoch));
    }

    /** Whether the checkpoints were from a backup when the term began. The first record of a job clears their own flag. */
    boolean wasRestored() {
        return wasRestored;
    }

    void applicationWroteCheckpoints() {
        wasRestored = false;
    }

    /** Whether the client is that of the test kit. */
    boolean isSimulated() {
        return joined.filter(membership -> membership instanceof MaybeSimulated client && client.isSimulated())
                .isPresent();
    }

    String name() {
        return name;
    }

    FailingParts failingParts() {
        return failingParts;
    }

    /** Returns the latest membership, also after the application has left the pool. */
    Optional<Membership> joined() {
        return joined;
    }

    Optional<JobScheduler> scheduler() {
        return joined.map(JobScheduler::of);
    }
}
