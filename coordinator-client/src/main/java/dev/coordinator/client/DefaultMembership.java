package dev.coordinator.client;

import com.google.common.collect.Comparators;
import dev.coordinator.client.CheckInConnection.ResponseHandler;
import dev.coordinator.client.CheckpointQueue.PendingWrite;
import dev.coordinator.client.ConnectionManager.OutageLog;
import dev.coordinator.client.LeaseClock.ClockDeadline;
import dev.coordinator.client.LeaseClock.LeaseTime;
import dev.coordinator.client.MembershipStateMachine.Effect;
import dev.coordinator.client.internal.ElectionVeto;
import dev.coordinator.client.internal.EventLoop;
import dev.coordinator.client.internal.FailureText;
import dev.coordinator.client.internal.LeaseTerms;
import dev.coordinator.client.internal.MembershipChanges;
import dev.coordinator.client.internal.NamedWork;
import dev.coordinator.client.internal.PlatformLeave;
import dev.coordinator.client.internal.SimulatedClient.MaybeSimulated;
import dev.coordinator.client.internal.WorkReporter;
import dev.coordinator.client.internal.job.DeclaredJob;
import dev.coordinator.client.internal.job.JobChannel;
import dev.coordinator.client.internal.job.JobScheduler;
import dev.coordinator.time.Time;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.Role;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Membership that runs a {@link MembershipStateMachine} on the event loop: passes it the time and the responses, and performs the
 * actions that it requests.
 */
final class DefaultMembership
        implements Membership,
                ResponseHandler,
                JobChannel.Provider,
                JobScheduler.SchedulerProvider,
                PlatformLeave,
                ElectionVeto.VetoProvider,
                WorkReporter.ReporterProvider,
                LeaseTerms.TermsProvider,
                MembershipChanges,
                MaybeSimulated {

    /** Timers stop while the machine is suspended and the lease doesn't, so a holder reads the clock often. */
    private static final Duration MAX_HOLDER_SLEEP = Duration.ofSeconds(1);

    private static final Duration MAX_STANDBY_SLEEP = Duration.ofSeconds(10);
    private static final Duration TIMER_MARGIN = Duration.ofMillis(1);
    private static final Duration CALLBACK_RETRY_DELAY = Duration.ofSeconds(1);
    private static final Duration MAX_PROGRESS_DEADLINE = Duration.ofDays(365);
    private static final Duration PROCESS_POLL = Duration.ofMillis(100);
    /** A close in a simulation waits for runs during a day, so that a test with an endless job ends. */
    private static final long MAX_SIMULATED_WAITS = Duration.ofDays(1).dividedBy(MAX_HOLDER_SLEEP);

    private static final Duration LONG_STOP = Duration.ofSeconds(10);
    private static final int MAX_NOTICES = 100;
    private static final BackgroundLog LOG = new BackgroundLog(DefaultMembership.class);

    /** For a lease that was not released. coordctl shows this log, and not the one above. */
    private static final BackgroundLog RELEASE_LOG = new BackgroundLog(Membership.class);

    private final InstanceIncarnation instanceIncarnation;
    private final RecordedIncarnation recordedIncarnation;
    private final ClientContext context;
    private final Optional<ProcessDeclaration> processDeclaration;
    private final MembershipStateMachine stateMachine;
    private final LeaseClock clock;
    private final EventLoop eventLoop;
    private final ConnectionManager connectionManager;
    private final ListenerNotifier listenerNotifier;
    private final List<PrimaryTaskRunner> taskRunners = new CopyOnWriteArrayList<>();
    private final ChildProcesses children = new ChildProcesses();
    private final KeepAlive keepAlive = new KeepAlive();
    private final Set<PendingWrite> pendingWrites = ConcurrentHashMap.newKeySet();
    private final List<SnapshotNotifier<?>> changeNotifiers = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> termination = new CompletableFuture<>();
    private final RoleWait roleWait;
    private final RunGate runGate;
    private final DefaultJobScheduler scheduler;
    private final NamedWork listenerWork;

    private final JobChannel jobChannel =
            new JobChannel(report -> updateReportedState(state -> state.withJobs(report)));

    private Optional<String> declaredUnelectable = Optional.empty();
    private final Map<Object, String> vetoes = new LinkedHashMap<>();

    private volatile MembershipSnapshot snapshot = MembershipSnapshot.INITIAL;
    private volatile ReportedState reportedState;
    private volatile Optional<String> leaseTtlNotice = Optional.empty();
    /** Kinds of rejections that were logged since the last response. */
    private final Set<String> loggedRejections = new HashSet<>();

    private final Set<String> loggedNotices = new HashSet<>();
    private boolean isClusterFull;

    private final EpochRegression epochRegression = new EpochRegression();
    private Optional<CheckInConnection> latestConnection = Optional.empty();
    private long servedBeforeLatestRequest;
    private Optional<Future<?>> wake = Optional.empty();
    private boolean isLeaving;
    private boolean isClosing;
    private long workBeginNanos;
    /** The latest request to stop the application, unless it was cancelled. */
    private volatile Optional<Effect.StopApplication> latestStop = Optional.empty();
    /** Completes when the application has followed the latest request to stop. */
    private CompletableFuture<Void> applicationStopped = CompletableFuture.completedFuture(null);
    /** The listener's part of that. */
    private CompletableFuture<Void> listenerStopped = CompletableFuture.completedFuture(null);
    /** When that stop causes a warning, unless it has ended or was cancelled. */
    private ClockDeadline longStop = ClockDeadline.NEVER;
    /** Incomplete while the state directory is being unlocked, which {@link #close} waits for. */
    private volatile CompletableFuture<Void> unlocked = CompletableFuture.completedFuture(null);

    /** Completes when a close has no run to wait for any more, so that its timeout begins. */
    private final CompletableFuture<Void> runsFinished = new CompletableFuture<>();

    private volatile CompletableFuture<Void> warningWritten = CompletableFuture.completedFuture(null);

    DefaultMembership(
            InstanceIncarnation instanceIncarnation,
            RecordedIncarnation recordedIncarnation,
            ReportedState reportedState,
            PrimaryListener listener,
            ClientContext context) {
        this.instanceIncarnation = instanceIncarnation;
        this.reportedState = reportedState;
        this.recordedIncarnation = recordedIncarnation;
        this.context = context;
        this.processDeclaration = reportedState.member().endsWithProcess()
                ? Optional.of(new ProcessDeclaration(
                        context.host().process().get(),
                        warning -> LOG.log(Level.WARNING, "{0} {1}", instanceIncarnation, warning)))
                : Optional.empty();
        this.stateMachine = new MembershipStateMachine(
                reportedState, recordedIncarnation.incarnation().supersedes(), context.backoffPolicy());
        this.clock = context.clock();
        this.eventLoop = context.eventLoop();
        this.connectionManager = context.connectionManager();
        this.roleWait = new RoleWait(clock, eventLoop);
        Runnable update = () -> eventLoop.execute(() -> apply(stateMachine::tick));
        this.runGate = new RunGate(
                instanceIncarnation.toString(),
                () -> heldEpoch().filter(this::canStart),
                children,
                context.time(),
                update);
        this.scheduler = new DefaultJobScheduler(
                new JobContext(
                        instanceIncarnation,
                        runGate,
                        jobChannel,
                        this::enqueue,
                        context.time(),
                        context.jobThreads(),
                        context.ownThreads(),
                        update),
                workReporter());
        stateMachine.stepDownOnlyIf(scheduler::mayStepDown);
        this.listenerWork = listener instanceof NamedWork named ? named : List::of;
        this.listenerNotifier = new ListenerNotifier(
                listener,
                context.callbacks(),
                this::canStart,
                call -> {
                    var _ = eventLoop.schedule(CALLBACK_RETRY_DELAY, call);
                },
                this::releaseAfterFailure,
                this::stopFailed);
    }

    /**
     * Objects that all memberships of a client share.
     *
     * @param ownThreads for jobs that may block, and that must not wait for the application's callbacks
     */
    record ClientContext(
            LeaseClock clock,
            Time time,
            ClientHost host,
            ClientSites sites,
            EventLoop eventLoop,
            ConnectionManager connectionManager,
            BackoffPolicy backoffPolicy,
            Executor callbacks,
            Executor ownThreads,
            ThreadFactory taskThreads,
            ThreadFactory jobThreads,
            Duration closeTimeout,
            Consumer<DefaultMembership> onEnded) {}

    InstanceIncarnation instanceIncarnation() {
        return instanceIncarnation;
    }

    @Override
    public JobChannel jobChannel() {
        return jobChannel;
    }

    @Override
    public JobScheduler jobScheduler() {
        return scheduler;
    }

    @Override
    public LeaseTerms leaseTerms() {
        return snapshot.terms();
    }

    @Override
    public boolean isSimulated() {
        return eventLoop.isSimulated();
    }

    CompletableFuture<Void> termination() {
        return termination;
    }

    void start() {
        eventLoop.execute(() -> apply(now -> {
            roleWait.begin(now);
            return stateMachine.start(now);
        }));
    }

    /** Called on the event loop, like all methods up to {@link #onFailure}. */
    void handleNudge() {
        apply(stateMachine::handleNudge);
    }

    void handleReconnect() {
        apply(stateMachine::handleReconnect);
    }

    @Override
    public void onCheckIn(long seq, CheckInResponse response) {
        connectionManager.checkInSucceeded();
        if (!loggedRejections.isEmpty()) {
            loggedRejections.clear();
            LOG.log(Level.INFO, "{0} check-ins are accepted again", instanceIncarnation);
        }
        String notice = response.getLeaseTtlNotice();
        if (!notice.isEmpty() && loggedNotices.size() < MAX_NOTICES && loggedNotices.add(notice)) {
            leaseTtlNotice = Optional.of(notice);
            LOG.log(Level.WARNING, "{0} the stated lease is not used: {1}", instanceIncarnation, notice);
        }
        // The numbers in the notice keep changing, so it is logged only when it begins.
        if (!response.getBudgetNotice().isEmpty() && !isClusterFull) {
            LOG.log(
                    Level.WARNING,
                    "{0} new labels, info or jobs are not stored: {1}",
                    instanceIncarnation,
                    response.getBudgetNotice());
        }
        isClusterFull = !response.getBudgetNotice().isEmpty();
        jobChannel.responded(response);
        epochRegression
                .check(seq, response.getEpoch())
                .ifPresent(warning -> LOG.log(Level.WARNING, "{0} {1}", instanceIncarnation, warning));
        boolean wasRegistered = snapshot.registered();
        apply(now -> {
            connectionManager.returnToFirstNode(now);
            return stateMachine.handleResponse(now, seq, response);
        });
        if (!wasRegistered && snapshot.registered()) {
            recordedIncarnation.registered();
            if (response.getRole() == Role.ROLE_STANDBY) {
                LOG.log(Level.INFO, "{0} has joined as a standby", instanceIncarnation);
            }
        }
        if (response.getRole() != Role.ROLE_SUPERSEDED) {
            processDeclaration.ifPresent(declaration -> declaration.responseReceived(seq, response));
        }
    }

    @Override
    public void onLeft(long seq) {
        apply(now -> stateMachine.leaveConfirmed(seq));
    }

    @Override
    public void onFailure(long seq, RequestFailure requestFailure) {
        LOG.log(Level.DEBUG, "{0} seq={1} {2}", instanceIncarnation, seq, requestFailure);
        switch (requestFailure) {
            case RequestFailure.RetryLater postponed -> connectionManager.checkInPostponed(postponed.message());
            case RequestFailure.PermanentRejection rejection -> warnOfRejection(seq, rejection.message());
            case RequestFailure.Unreachable _, RequestFailure.UnknownHandle _ -> {}
        }
        apply(now -> stateMachine.handleFailure(now, seq, requestFailure));
    }

    private void warnOfRejection(long seq, String message) {
        if (!stateMachine.carriesWrite(seq) // The writer receives the rejection.
                && !isLeaving // A cluster that hasn't received a check-in yet doesn't know the instance.
                && loggedRejections.add(OutageLog.withoutNumbers(message))) {
            LOG.log(
                    Level.WARNING,
                    "{0} check-ins are rejected, so this instance cannot become or stay primary: {1}. Check the"
                            + " names of the pool and the instance, and the permissions of this client (access rules,"
                            + " token, certificate)",
                    instanceIncarnation,
                    message);
        }
    }

    @Override
    public boolean isPrimary() {
        return lease().isPresent();
    }

    @Override
    public OptionalLong fencingToken() {
        return lease().map(lease -> OptionalLong.of(lease.epoch().number())).orElse(OptionalLong.empty());
    }

    @Override
    public void requestSignedTokens(String resource) {
        if (resource.isEmpty()) {
            throw new IllegalArgumentException("the name of the resource must not be empty");
        }
        updateReportedState(state -> state.withAudience(resource));
    }

    @Override
    public Optional<String> signedFencingToken() {
        return lease().flatMap(lease -> snapshot.signedToken().forEpoch(lease.epoch()));
    }

    /**
     * Reads the snapshot before the clock: a lease that is released in between was held when this method was called.
     */
    @Override
    public Optional<Lease> lease() {
        MembershipSnapshot seen = snapshot;
        if (seen.held().isEmpty()) {
            return Optional.empty();
        }
        try {
            LeaseTime now = clock.read();
            return seen.heldAt(now).map(held -> new Lease(held.epoch(), now.remainingUntil(held.end())));
        } catch (UncheckedIOException e) {
            return Optional.empty();
        }
    }

    @Override
    public Checkpoints checkpoints(Epoch epoch) {
        MembershipSnapshot.EpochCheckpoints latest = snapshot.checkpoints();
        if (latest.epoch() != epoch.number()) {
            throw CheckpointException.notPrimary(epoch);
        }
        return latest.known();
    }

    @Override
    public void writeCheckpoints(Epoch epoch, Map<String, String> values) {
        CompletableFuture<Void> result = submit(epoch, values);
        boolean interrupted = Thread.interrupted();
        // Reads the clock itself, so that it returns at the end of the lease even if the event loop doesn't run.
        boolean waits = true;
        while (!result.isDone() && waits) {
            waits = canWrite(epoch); // One more round after that, in which the event loop may know the result.
            try {
                eventLoop.await(result, MAX_HOLDER_SLEEP);
            } catch (InterruptedException e) {
                interrupted = true;
            } catch (ExecutionException | TimeoutException e) {
                // The condition of the loop decides.
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        result.completeExceptionally(CheckpointException.unknownOutcome(epoch));
        try {
            result.join();
        } catch (CompletionException e) {
            // A new exception has the stack of the caller.
            throw e.getCause() instanceof CheckpointException cause
                    ? new CheckpointException(cause.reason(), cause.detail())
                    : e;
        }
    }

    @Override
    public CompletableFuture<Void> writeCheckpointsAsync(Epoch epoch, Map<String, String> values) {
        // Stages that the application adds must not run on the event loop.
        return submit(epoch, values)
                .whenCompleteAsync(
                        (confirmed, failure) -> {
                            if (failure != null) { // The application may never look at the result.
                                LOG.log(
                                        Level.WARNING,
                                        "{0} a write of checkpoints was not confirmed: {1}",
                                        instanceIncarnation,
                                        String.valueOf(failure.getMessage()));
                            }
                        },
                        context.ownThreads());
    }

    private CompletableFuture<Void> submit(Epoch epoch, Map<String, String> values) {
        PendingWrite write = new PendingWrite(epoch, Map.copyOf(values), new CompletableFuture<>());
        try {
            var _ = Checkpoints.NONE.with(write.values());
        } catch (CheckpointException e) {
            return CompletableFuture.failedFuture(e);
        }
        enqueue(write);
        return write.result();
    }

    private void enqueue(PendingWrite write) {
        pendingWrites.add(write);
        if (canWrite(write.epoch())) {
            eventLoop.execute(() -> apply(now -> stateMachine.write(now, write)));
        } else {
            endWrite(write, Optional.of(CheckpointException.notPrimary(write.epoch())));
        }
    }

    private void endWrite(PendingWrite write, Optional<CheckpointException> failure) {
        pendingWrites.remove(write);
        failure.ifPresentOrElse(
                write.result()::completeExceptionally, () -> write.result().complete(null));
    }

    private boolean canWrite(Epoch epoch) {
        try {
            return snapshot.canWrite(epoch, clock.read());
        } catch (UncheckedIOException e) {
            return false;
        }
    }

    @Override
    public Optional<KnownPrimary> primary() {
        return status().primary();
    }

    @Override
    public Registration onPrimaryChange(Consumer<Optional<KnownPrimary>> listener) {
        return onChange(seen -> seen.status().primary(), listener);
    }

    @Override
    public Registration onNews(Runnable listener) {
        return onChange(MembershipSnapshot::news, news -> listener.run());
    }

    @Override
    public Registration onAnyChange(Runnable listener) {
        return onChange(MembershipSnapshot::newsAndLease, news -> listener.run());
    }

    private <T> Registration onChange(Function<MembershipSnapshot, T> part, Consumer<T> listener) {
        SnapshotNotifier<T> notifier = new SnapshotNotifier<>(part, listener, context.callbacks());
        changeNotifiers.add(notifier);
        eventLoop.execute(() -> notifier.update(snapshot));
        return () -> changeNotifiers.remove(notifier);
    }

    @Override
    public MemberStatus status() {
        MemberStatus status = snapshot.status();
        boolean claims = status.role() == MemberRole.PRIMARY || status.role() == MemberRole.DRAINING;
        return claims && !isPrimary() ? status.withRole(MemberRole.STANDBY).withoutPrimary() : status;
    }

    @Override
    public Optional<String> leaseTtlNotice() {
        return leaseTtlNotice;
    }

    @Override
    public Member member() {
        return reportedState.member();
    }

    @Override
    public long incarnation() {
        return instanceIncarnation.incarnation();
    }

    @Override
    public boolean isRegistered() {
        return snapshot.registered();
    }

    @Override
    public Registration whilePrimary(PrimaryTask task) {
        return register(task, end -> {
            if (end.failure().isPresent()) {
                workEnded(end);
            }
        });
    }

    @Override
    public Registration whilePrimaryThenHandOver(PrimaryTask task) {
        return register(task, this::workEnded);
    }

    private void workEnded(WorkEnd end) {
        if (end.asked() && end.failure().isPresent() && !canStart(end.epoch())) {
            keepLease(end.epoch(), end.failure().get());
        }
        eventLoop.execute(() -> apply(now -> stateMachine.workEnded(now, end)));
    }

    @Override
    public boolean waitForRole() {
        roleWait.await();
        return snapshot.registered();
    }

    @Override
    public Registration schedule(String name, Schedule when, Callable<?> job) {
        Registration added = scheduler.add(new DeclaredJob(when.named(name), when.timeLimit(), Optional.empty(), job));
        if (isSimulated()) {
            return added;
        }
        Registration alive = keepAlive.hold();
        return () -> {
            added.close();
            alive.close();
        };
    }

    private Optional<Epoch> heldEpoch() {
        return snapshot.held().map(LocalLease.HeldLease::epoch);
    }

    @Override
    public Optional<StandbyReason> stopReason(Epoch epoch) {
        if (canStart(epoch)) {
            boolean isAsked =
                    runGate.asksToEnd() && taskRunners.stream().noneMatch(PrimaryTaskRunner::isRunningOnCurrentThread);
            return isAsked ? Optional.of(StandbyReason.STEP_DOWN) : Optional.empty();
        }
        // Without a request to stop, the lease has run out before the event loop has noticed it.
        boolean isLatest = snapshot.checkpoints().epoch() == epoch.number();
        return latestStop
                .filter(stop -> stop.epoch().equals(epoch))
                .map(Effect.StopApplication::reason)
                .or(() -> Optional.of(isLatest ? StandbyReason.LEASE_ENDED : StandbyReason.EPOCH_ENDED));
    }

    @Override
    public void progressDeadline(Duration limit) {
        if (limit.compareTo(Duration.ofMillis(1)) < 0 || limit.compareTo(MAX_PROGRESS_DEADLINE) > 0) {
            throw new IllegalArgumentException("the progress deadline must be from 1 ms to 365 days, was " + limit);
        }
        eventLoop.execute(() -> apply(now -> {
            stateMachine.progressDeadline().setLimit(now, limit);
            return List.of();
        }));
    }

    @Override
    public void progress() {
        try {
            stateMachine.progressDeadline().progress(clock.read());
        } catch (UncheckedIOException e) {
            // Without a clock there is no lease to keep.
        }
    }

    private Registration register(PrimaryTask task, Consumer<WorkEnd> onWorkEnd) {
        PrimaryTaskRunner runner = new PrimaryTaskRunner(
                instanceIncarnation.toString(),
                task,
                context.taskThreads(),
                clock,
                this::canStart,
                children,
                onWorkEnd,
                taskRunners::remove);
        taskRunners.add(runner);
        eventLoop.execute(() -> heldEpoch().ifPresent(runner::start));
        return runner;
    }

    @Override
    public synchronized void unelectable(@Nullable String reason) {
        declaredUnelectable = Optional.of(reason == null ? "" : reason);
        reportElectability();
    }

    @Override
    public synchronized void electable() {
        declaredUnelectable = Optional.empty();
        reportElectability();
    }

    @Override
    public WorkReporter workReporter() {
        return change -> updateReportedState(
                state -> state.withWork(change.apply(state.work().toBuilder()).build()));
    }

    @Override
    public ElectionVeto newVeto() {
        Object key = new Object();
        return reason -> setVeto(key, reason);
    }

    private synchronized void setVeto(Object key, Optional<String> reason) {
        reason.ifPresentOrElse(text -> vetoes.put(key, text), () -> vetoes.remove(key));
        reportElectability();
    }

    private void reportElectability() {
        updateReportedState(state -> state.withUnelectableReason(
                declaredUnelectable.or(() -> vetoes.values().stream().findFirst())));
    }

    @Override
    public void update(Member member) {
        if (!member.isSameInstanceAs(member())) {
            throw new IllegalArgumentException(
                    "the pool and the instance id of a membership can't be changed: " + instanceIncarnation);
        }
        if (member.endsWithProcess() != member().endsWithProcess()
                || !member.stateDirectory().equals(member().stateDirectory())) {
            throw new IllegalArgumentException(
                    "endsWithProcess and the state directory of a membership can't be changed: " + instanceIncarnation
                            + ". Derive the new member from membership.member()");
        }
        Member labelled = context.sites().labelled(member);
        updateReportedState(state -> state.withMember(labelled));
    }

    @Override
    public void release() {
        eventLoop.execute(() -> apply(stateMachine::release));
    }

    @Override
    public void releaseAfterFailure(Epoch epoch, Throwable failure) {
        Optional<String> error = Optional.of(FailureText.of(failure));
        eventLoop.execute(() -> apply(now -> {
            Duration lasted = Duration.ofNanos(now.earliestNanos() - workBeginNanos);
            return stateMachine.workEnded(now, new WorkEnd(epoch, lasted, false, error));
        }));
        if (!(failure instanceof FailureText.Publishable)) {
            LOG.log(Level.ERROR, instanceIncarnation + " epoch=" + epoch + " the work has failed", failure);
        }
    }

    /** The work may continue, so its lease must expire. */
    private void keepLease(Epoch epoch, String why) {
        eventLoop.execute(() -> apply(now -> stateMachine.stopFailed(now, epoch, why)));
    }

    private void stopFailed(Epoch epoch, Throwable failure) {
        keepLease(epoch, FailureText.of(failure));
        LOG.log(
                Level.ERROR,
                instanceIncarnation + " epoch=" + epoch + " onStandby has failed, so the lease isn't released",
                failure);
    }

    @Override
    public void close() {
        beginLeave();
        if (!isCallbackThread()) {
            awaitTermination();
        }
    }

    @Override
    public CompletableFuture<Void> leaveWithPlatform() {
        runGate.beginShutdownOfPlatform();
        beginLeave();
        return closed();
    }

    @Override
    public void abandon() {
        eventLoop.execute(() -> apply(_ -> abandonLeave()));
    }

    /** Starts to leave without waiting for it. The membership ends within the close timeout after its last run. */
    void beginLeave() {
        eventLoop.execute(() -> {
            isLeaving = true;
            if (termination.isDone()) {
                unlockWhenStopped();
                return;
            }
            apply(now -> stateMachine.hasStopFailed() && applicationStopped.isDone()
                    ? abandonLeave()
                    : stateMachine.leave(now));
            if (!isClosing && !termination.isDone()) {
                isClosing = true;
                beginCloseTimeoutAfterRuns();
            }
            endExitingWork();
        });
    }

    private void beginCloseTimeoutAfterRuns() {
        var _ = runsFinished.thenRun(() -> eventLoop.execute(() -> {
            if (!termination.isDone()) {
                var _ = eventLoop.schedule(context.closeTimeout(), () -> apply(_ -> abandonLeave()));
            }
        }));
        CompletableFuture<Void> unlimited = runGate.isPlatformShuttingDown()
                ? CompletableFuture.allOf(runGate.allEnded(), listenerStopped)
                : runGate.allEnded();
        var _ = unlimited.thenRun(() -> runsFinished.complete(null));
    }

    private void endExitingWork() {
        taskRunners.forEach(PrimaryTaskRunner::endIfExiting);
        runGate.running().forEach(Run::endIfExiting);
        if (runsFinished.isDone() && !applicationStopped.isDone() && listenerNotifier.isExiting()) {
            apply(_ -> abandonLeave());
        }
    }

    private List<Effect> abandonLeave() {
        if (stateMachine.hasUnreleasedLease()) {
            RELEASE_LOG.log(
                    Level.WARNING,
                    "{0} {1}. A standby may have to wait until the lease expires",
                    instanceIncarnation,
                    whyLeaseIsKept());
            warningWritten = BackgroundLog.flush(); // The process may exit right after the close.
        }
        return stateMachine.abandon(StandbyReason.CLOSED);
    }

    private String whyLeaseIsKept() {
        if (stateMachine.hasStopFailed()) {
            return "doesn't release its lease: the stop has failed, so the work may continue";
        }
        return applicationStopped.isDone()
                ? "has stopped, but no node has confirmed the release of its lease"
                : "doesn't release its lease: it still waits for " + unfinishedWork();
    }

    private String unfinishedWork() {
        List<String> jobs = runGate.running().stream()
                .map(run -> "the job " + run.subject().name())
                .toList();
        List<String> names = Stream.of(jobs, children.names(), listenerWork.unfinishedWork())
                .flatMap(List::stream)
                .toList();
        return names.isEmpty() ? "a task or a listener" : String.join(", ", names);
    }

    private void warnOfLongStop(LeaseTime now) {
        if (now.isPast(longStop)) {
            longStop = ClockDeadline.NEVER;
            if (!applicationStopped.isDone()) {
                latestStop.ifPresent(stop -> LOG.log(
                        Level.WARNING,
                        "{0} epoch={1} has had to stop for 10 s, but waits for {2}",
                        instanceIncarnation,
                        stop.epoch(),
                        unfinishedWork()));
            }
        }
    }

    boolean isCallbackThread() {
        return listenerNotifier.isRunningOnCurrentThread()
                || runGate.running().stream().anyMatch(Run::isOnCurrentThread)
                || taskRunners.stream().anyMatch(PrimaryTaskRunner::isRunningOnCurrentThread);
    }

    /** Isn't interruptible: shutdown code often runs on an interrupted thread, and must still release the lease. */
    void awaitTermination() {
        CompletableFuture<Void> closed = closed();
        long waitsLeft = isSimulated() ? MAX_SIMULATED_WAITS : Long.MAX_VALUE;
        do {
            var _ = awaitUninterruptibly(runsFinished, MAX_HOLDER_SLEEP);
        } while (!runsFinished.isDone() && !runGate.running().isEmpty() && --waitsLeft > 0);
        if (!awaitUninterruptibly(closed, context.closeTimeout().plusSeconds(1))) {
            LOG.log(
                    Level.WARNING,
                    "{0} did not leave in time; a lease that it still holds will expire",
                    instanceIncarnation);
        }
    }

    private CompletableFuture<Void> closed() {
        return termination.thenCompose(ended -> CompletableFuture.allOf(unlocked, warningWritten));
    }

    /** Returns whether the future has completed in time. */
    private boolean awaitUninterruptibly(CompletableFuture<Void> future, Duration timeout) {
        boolean interrupted = Thread.interrupted();
        try {
            while (true) {
                try {
                    eventLoop.await(future, timeout);
                    return true;
                } catch (InterruptedException e) {
                    interrupted = true;
                } catch (ExecutionException | TimeoutException e) {
                    return false;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * Work that ignores the request to stop keeps the state directory locked, so that no later incarnation declares it
     * dead.
     */
    private void unlockWhenStopped() {
        if (stateMachine.hasStopFailed()) {
            return;
        }
        boolean hasStopped = applicationStopped.isDone();
        CompletableFuture<Void> unlocking = applicationStopped.thenCompose(stopped -> recordedIncarnation.end());
        if (hasStopped) {
            unlocked = unlocking;
        }
    }

    private synchronized void updateReportedState(Function<ReportedState, ReportedState> change) {
        ReportedState changed = change.apply(reportedState);
        reportedState = changed;
        eventLoop.execute(() -> apply(now -> stateMachine.updateReportedState(now, changed)));
    }

    private boolean canStart(Epoch epoch) {
        try {
            return snapshot.canStart(epoch, clock.read());
        } catch (UncheckedIOException e) {
            return false;
        }
    }

    private void apply(Function<LeaseTime, List<Effect>> input) {
        if (termination.isDone()) {
            return;
        }
        try {
            LeaseTime now = clock.read();
            boolean rested = stateMachine.restReason().isPresent();
            List<Effect> effects = input.apply(now);
            rememberStartAndStop(now, effects);
            snapshot = stateMachine.snapshot();
            if (snapshot.registered() || isLeaving || roleWait.isDue(now)) {
                roleWait.end();
            }
            notifyOfChanges();
            effects.forEach(this::perform);
            if (!termination.isDone()) {
                scheduler.update(snapshot, stateMachine.isAskedToStepDown());
            }
            if (isClosing && snapshot.writable().isEmpty()) {
                runsFinished.complete(null); // They were interrupted, and have no lease to keep.
            }
            if (!rested) {
                stateMachine
                        .restReason()
                        .ifPresent(reason -> LOG.log(
                                Level.WARNING,
                                "{0} unelectable until shortly after the work has stopped: {1}",
                                instanceIncarnation,
                                reason));
            }
            warnOfLongStop(now);
            scheduleWake(now);
        } catch (RuntimeException | Error e) {
            fail(e);
        }
    }

    /** Comes before the new snapshot, so that a thread that sees the stop also finds its reason. */
    private void rememberStartAndStop(LeaseTime now, List<Effect> effects) {
        for (Effect effect : effects) {
            switch (effect) {
                case Effect.StartApplication _ -> workBeginNanos = now.earliestNanos();
                case Effect.StopApplication stop -> {
                    latestStop = Optional.of(stop);
                    longStop = now.after(LONG_STOP);
                }
                case Effect.ResumeApplication _ -> latestStop = Optional.empty();
                case Effect.Send _, Effect.SwitchEndpoint _, Effect.WriteEnded _ -> {}
                case Effect.Superseded _, Effect.NeverAccepted _, Effect.Ended _ -> {}
            }
        }
    }

    /** After an internal error the client gives up the lease, because its state can't be relied on. */
    private void fail(Throwable e) {
        LOG.log(Level.ERROR, instanceIncarnation + " internal error of the client, this membership has ended", e);
        snapshot = MembershipSnapshot.INITIAL;
        stateMachine.abandon(StandbyReason.CLIENT_FAILED).forEach(this::perform);
        snapshot = stateMachine.snapshot();
        notifyOfChanges();
    }

    private void notifyOfChanges() {
        for (SnapshotNotifier<?> notifier : changeNotifiers) {
            notifier.update(snapshot);
        }
    }

    /** Notifies the application before it writes to the log, which may be slow. */
    private void perform(Effect effect) {
        switch (effect) {
            case Effect.Send(MembershipRequest request) -> send(request);
            case Effect.SwitchEndpoint(boolean timedOut) -> switchEndpoint(timedOut);
            case Effect.StartApplication(Epoch epoch) -> {
                listenerNotifier.notifyPrimary(epoch);
                taskRunners.forEach(runner -> runner.start(epoch));
                LOG.log(Level.INFO, "{0} epoch={1} primary", instanceIncarnation, epoch);
            }
            case Effect.StopApplication stop -> {
                stopApplication(stop);
                LOG.log(
                        Level.INFO,
                        "{0} epoch={1} no longer primary: {2}",
                        instanceIncarnation,
                        stop.epoch(),
                        stop.reason());
            }
            case Effect.ResumeApplication(Epoch epoch) -> {
                LOG.log(
                        Level.INFO,
                        "{0} epoch={1} stays primary: the step-down was cancelled",
                        instanceIncarnation,
                        epoch);
                listenerNotifier.notifyPrimary(epoch);
                taskRunners.forEach(runner -> runner.resume(epoch));
            }
            case Effect.Superseded(Successor successor) -> {
                isLeaving = true;
                LOG.log(Level.WARNING, "{0} superseded by {1}", instanceIncarnation, successor);
                listenerNotifier.notifySuperseded(successor);
            }
            case Effect.NeverAccepted(String message) -> {
                roleWait.end();
                keepAlive.end();
                listenerNotifier.notifyRejected(message);
                LOG.log(
                        Level.ERROR,
                        "{0} can never be accepted, and no longer checks in: {1}",
                        instanceIncarnation,
                        message);
            }
            case Effect.WriteEnded(PendingWrite write, Optional<CheckpointException> failure) ->
                endWrite(write, failure);
            case Effect.Ended _ -> end();
        }
    }

    /**
     * A first check-in has little time, and may wait behind many others. If the node serves those, the client stays: at a new
     * node, no membership could be nudged until its next check-in.
     */
    private void switchEndpoint(boolean timedOut) {
        boolean servesOthers = connectionManager.servedCheckIns() > servedBeforeLatestRequest;
        if (!timedOut || snapshot.registered() || !servesOthers) {
            latestConnection.ifPresent(connection -> connectionManager.reportUnresponsive(connection, timedOut));
        }
    }

    private void send(MembershipRequest request) {
        CheckInConnection connection = connectionManager.current();
        latestConnection = Optional.of(connection);
        servedBeforeLatestRequest = connectionManager.servedCheckIns();
        MembershipRequest sent = processDeclaration
                .map(declaration ->
                        declaration.addTo(request, context.host().isUnixSocket().test(connectionManager.endpoint())))
                .orElse(request);
        if (sent instanceof MembershipRequest.CheckInMessage checkIn) {
            jobChannel.sent(checkIn.seq(), checkIn.reportedState().jobs());
            if (!RequestProtoMapper.isRenewal(checkIn)) {
                jobChannel.sentComplete(checkIn.seq());
            }
        }
        connection.send(instanceIncarnation, sent, this);
    }

    private void end() {
        pendingWrites.forEach(write -> endWrite(write, Optional.of(CheckpointException.notPrimary(write.epoch()))));
        wake.ifPresent(timer -> timer.cancel(false));
        scheduler.end();
        keepAlive.end();
        runsFinished.complete(null);
        context.onEnded().accept(this);
        if (isLeaving) { // After an internal error, the application may not know yet that it must stop.
            unlockWhenStopped();
        }
        roleWait.end();
        termination.complete(null);
    }

    private void stopApplication(Effect.StopApplication stopApplication) {
        latestStop = Optional.of(stopApplication);
        children.refresh(); // A process that the application ends now no longer shows its children.
        listenerStopped = listenerNotifier.notifyStandby(stopApplication.reason());
        CompletableFuture<?>[] stops = Stream.concat(
                        Stream.of(listenerStopped, scheduler.stopped()),
                        taskRunners.stream().map(PrimaryTaskRunner::stop))
                .toArray(CompletableFuture<?>[]::new);
        applicationStopped = CompletableFuture.allOf(stops).thenCompose(_ -> childrenEnded(stopApplication));
        var _ = applicationStopped.thenRun(() -> eventLoop.execute(() -> reportStopped(stopApplication)));
    }

    /** Completes when the processes of the tasks and jobs have ended, or when this stop no longer counts. */
    private CompletableFuture<Void> childrenEnded(Effect.StopApplication stop) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        if (children.isEmpty()) {
            ended.complete(null);
        } else {
            context.ownThreads().execute(() -> pollChildren(stop, ended, true));
        }
        return ended;
    }

    private void pollChildren(Effect.StopApplication stop, CompletableFuture<Void> ended, boolean isFirst) {
        children.refresh();
        if (children.isEmpty() || !latestStop.equals(Optional.of(stop))) {
            ended.complete(null);
            return;
        }
        if (isFirst) {
            LOG.log(
                    Level.WARNING,
                    "{0} epoch={1} waits for what its work has left running: {2}",
                    instanceIncarnation,
                    stop.epoch(),
                    String.join(", ", children.names()));
        }
        eventLoop.execute(() -> {
            var _ = eventLoop.schedule(
                    PROCESS_POLL, () -> context.ownThreads().execute(() -> pollChildren(stop, ended, false)));
        });
    }

    private void reportStopped(Effect.StopApplication stop) {
        if (latestStop.equals(Optional.of(stop))) {
            leaseTerms().length().flatMap(runGate::doubtedRun).ifPresent(job -> {
                String why = "the job " + job + " has thrown after its interrupt, and may still work";
                apply(now -> stateMachine.stopFailed(now, stop.epoch(), why));
            });
        }
        apply(now -> isLeaving && stateMachine.hasStopFailed() && applicationStopped.isDone()
                ? abandonLeave()
                : stateMachine.applicationStopped(now, stop.number()));
    }

    private void scheduleWake(LeaseTime now) {
        wake.ifPresent(timer -> timer.cancel(false));
        ClockDeadline next = stateMachine.nextWake().orEarlier(longStop);
        if (termination.isDone() || next.equals(ClockDeadline.NEVER)) {
            return;
        }
        Duration maxSleep = snapshot.held().isPresent() ? MAX_HOLDER_SLEEP : MAX_STANDBY_SLEEP;
        // All memberships of a client wake together, because each waking of the thread costs more than their work.
        Duration sleep = maxSleep.minusNanos(Math.floorMod(now.earliestNanos(), maxSleep.toNanos()));
        Duration until = Comparators.min(
                now.remainingUntil(next), scheduler.untilNextStep().orElse(sleep));
        wake = Optional.of(eventLoop.schedule(Comparators.min(until.plus(TIMER_MARGIN), sleep), this::onWake));
    }

    private void onWake() {
        apply(stateMachine::tick);
        if (isLeaving) {
            endExitingWork();
        }
    }
}
