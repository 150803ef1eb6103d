package dev.coordinator.client;

import com.google.protobuf.Timestamp;
import dev.coordinator.client.internal.ElectionVeto;
import dev.coordinator.client.internal.WorkReporter;
import dev.coordinator.client.internal.job.DeclaredJob;
import dev.coordinator.client.internal.job.GuardedRun;
import dev.coordinator.client.internal.job.JobChannel.ReceivedRequests;
import dev.coordinator.client.internal.job.JobObserver;
import dev.coordinator.client.internal.job.JobScheduler;
import dev.coordinator.client.internal.job.ProcessWatch;
import dev.coordinator.job.internal.JobDefinition;
import dev.coordinator.job.internal.JobLabels.AnnouncedSchedule;
import dev.coordinator.job.internal.JobNames;
import dev.coordinator.job.internal.JobReportLimits;
import dev.coordinator.v1.BackgroundRuns;
import dev.coordinator.v1.FailingPart;
import dev.coordinator.v1.JobDescription;
import dev.coordinator.v1.JobRequests;
import dev.coordinator.v1.JobSource;
import dev.coordinator.v1.ScheduleText;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Scheduler of a membership: keeps the declared jobs, has a {@link JobTerm} while the instance is primary, and reports both to
 * the cluster. Only the public methods may be called outside the event loop.
 */
final class DefaultJobScheduler implements JobScheduler {

    private static final BackgroundLog LOG = new BackgroundLog(DefaultJobScheduler.class);
    private static final Duration LONG_WAIT = Duration.ofSeconds(10);
    private static final int MAX_FAILING_PARTS = 8;
    private static final int MAX_NAME = 128;
    private static final int MAX_REASON = 256;

    /** How long a run may take to end after the interrupt of its time limit. */
    private static final Duration GRACE = Duration.ofSeconds(10);

    private final JobContext context;
    private final RunGate gate;
    private final WorkReporter reporter;

    /** These four are guarded by this object. */
    private final Map<String, DeclaredJob> declared = new LinkedHashMap<>();

    private boolean hasNewDeclarations;
    private boolean wereAllReplaced;
    private boolean hasEnded;

    private volatile List<FailedPart> otherBrokenParts = List.of();
    private volatile Predicate<String> deletableJobs = _ -> false;
    private volatile ElectionVeto hangVeto = _ -> {};
    private volatile JobObserver observer = JobObserver.NONE;
    private volatile boolean givesWay = true;
    private List<Run> describedBackground = List.of();
    private Optional<String> reportedHang = Optional.empty();
    private Optional<JobTerm> term = Optional.empty();
    private CompletableFuture<Void> settled = CompletableFuture.completedFuture(null);
    private long requestsSeq;
    private long requestsNanos;
    private String reportedAwaitedJob = "";
    /** When the wait for that job began; empty once it is logged. */
    private OptionalLong awaitedSinceNanos = OptionalLong.empty();

    private List<FailedPart> reportedParts = List.of();

    DefaultJobScheduler(JobContext context, WorkReporter reporter) {
        this.context = context;
        this.gate = context.gate();
        this.reporter = reporter;
    }

    @Override
    public synchronized Registration add(DeclaredJob job) {
        if (declared.containsKey(JobDefinition.checkName(job.name()))) {
            throw new IllegalArgumentException("there is already a job with the name '" + job.name() + "'");
        }
        if (hasEnded) {
            throw new IllegalStateException("the membership has ended: " + context.instance());
        }
        if (declared.size() == JobReportLimits.MAX_JOBS) {
            throw new IllegalStateException("a pool has at most " + JobReportLimits.MAX_JOBS + " jobs");
        }
        declared.put(job.name(), job);
        declarationsChanged();
        AtomicBoolean isClosed = new AtomicBoolean();
        return () -> {
            if (!isClosed.getAndSet(true)) {
                remove(job);
            }
        };
    }

    @Override
    public synchronized void replaceAll(List<DeclaredJob> jobs, boolean isComplete) {
        declared.clear();
        jobs.forEach(job -> declared.put(job.name(), job));
        deletableJobs = _ -> isComplete;
        wereAllReplaced = true;
        declarationsChanged();
    }

    @Override
    public void observe(JobObserver receiver) {
        observer = receiver;
    }

    @Override
    public void setGivesWay(boolean gives) {
        givesWay = gives;
    }

    private synchronized void remove(DeclaredJob job) {
        declared.remove(job.name());
        declarationsChanged();
    }

    private void declarationsChanged() {
        if (!hasNewDeclarations) {
            hasNewDeclarations = true;
            context.wake().run();
        }
    }

    @Override
    public Optional<GuardedRun> admit(String name, Optional<Duration> timeLimit) {
        Run.RunSubject call = new Run.RunSubject(name, OptionalLong.empty(), timeLimit);
        return gate.admitted().flatMap(epoch -> gate.begin(epoch, call));
    }

    @Override
    public ProcessWatch watchProcesses() {
        return gate.watchProcesses();
    }

    @Override
    public void setOpen(boolean isOpen) {
        gate.setOpen(isOpen);
    }

    @Override
    public boolean mayWork(Epoch epoch) {
        return gate.mayWork(epoch);
    }

    @Override
    public CompletableFuture<Void> runsEnded() {
        return gate.allEnded();
    }

    @Override
    public void setBrokenParts(List<FailedPart> parts) {
        otherBrokenParts = List.copyOf(parts);
        context.wake().run();
    }

    @Override
    public void deleteUnusedRecords(Predicate<String> jobNames) {
        deletableJobs = jobNames;
    }

    private synchronized boolean isUnusedRecord(String checkpoint) {
        if (!checkpoint.startsWith(JobNames.RECORD)) {
            return false;
        }
        String job = checkpoint.substring(JobNames.RECORD.length());
        return deletableJobs.test(job) && !declared.containsKey(job);
    }

    @Override
    public void vetoWhileARunHangs(ElectionVeto veto) {
        hangVeto = veto;
    }

    /** Returns whether the work may stop for a move that the cluster has requested. */
    boolean mayStepDown() {
        followRequests(true);
        return !gate.delaysMove();
    }

    /** Takes the next step. Call it after each change of the membership, and at {@link #untilNextStep}. */
    void update(MembershipSnapshot snapshot, boolean isAskedToStepDown) {
        Optional<Epoch> held = snapshot.held().map(LocalLease.HeldLease::epoch);
        followRequests(isAskedToStepDown);
        gate.interruptOverdue(held);
        followDeclarations(held);
        term.ifPresent(current -> current.update(snapshot.checkpoints()));
        reportAwaitedJob(isAskedToStepDown);
        if (hasJobs() || !otherBrokenParts.equals(reportedParts)) {
            reportBrokenParts();
        }
        if (!gate.running().isEmpty() || reportedHang.isPresent()) {
            reportHang();
        }
        if (!settled.isDone() && isSettled()) {
            settled.complete(null);
        }
    }

    /** A client may have thousands of memberships without a job, and updates each primary once a second. */
    private boolean hasJobs() {
        return term.isPresent() && term.get().hasJobs();
    }

    private void followRequests(boolean isAskedToStepDown) {
        ReceivedRequests received = context.channel().requests();
        if (received.seq() != requestsSeq) {
            requestsSeq = received.seq();
            requestsNanos = context.time().nanoTime();
        }
        JobRequests requests = received.requests();
        boolean isHeld = context.time().since(requestsNanos).toMillis() < requests.getHoldForMs();
        gate.follow(isAskedToStepDown || isHeld, requests);
    }

    private synchronized void followDeclarations(Optional<Epoch> held) {
        boolean isNewTerm = !term.map(JobTerm::epoch).equals(held);
        if (isNewTerm) {
            term = held.map(epoch -> new JobTerm(epoch, context, this::isUnusedRecord, () -> observer));
        }
        if (isNewTerm || hasNewDeclarations) {
            term.ifPresent(current -> current.declare(declared));
        }
        if (wereAllReplaced) {
            term.ifPresent(JobTerm::reviewRecords);
        }
        List<Run> background =
                gate.running().stream().filter(Run::isInBackground).toList();
        if (hasNewDeclarations || !background.equals(describedBackground)) {
            describedBackground = background;
            context.channel()
                    .describeAll(declared.values().stream().map(this::describe).toList());
        }
        hasNewDeclarations = false;
        wereAllReplaced = false;
    }

    private JobDescription describe(DeclaredJob job) {
        AnnouncedSchedule schedule = job.definition().announced();
        JobDescription.Builder description = JobDescription.newBuilder()
                .setName(job.name())
                .setSchedule(ScheduleText.newBuilder().setText(schedule.text()).setTimeZone(schedule.zone()))
                .setTimeLimitMs(job.timeLimit().orElse(Duration.ZERO).toMillis())
                .setStoppable(true);
        if (!job.source().equals(JobSource.getDefaultInstance())) {
            description.setSource(job.source());
        }
        List<Run> background = describedBackground.stream()
                .filter(run -> run.subject().name().equals(job.name()))
                .toList();
        if (!background.isEmpty()) {
            description.setBackground(BackgroundRuns.newBuilder()
                    .setEpoch(background.getFirst().epoch().number())
                    .setCount(background.size())
                    .setFirstDue(dueOf(background.getFirst()))
                    .setLastDue(dueOf(background.getLast())));
        }
        return description.build();
    }

    private static Timestamp dueOf(Run run) {
        return Timestamp.newBuilder()
                .setSeconds(run.subject().due().orElseThrow())
                .build();
    }

    private void reportAwaitedJob(boolean isAskedToStepDown) {
        List<Run> awaited = isAskedToStepDown ? gate.running() : List.of();
        String name = awaited.isEmpty()
                ? ""
                : JobReportLimits.firstOf(awaited.getFirst().subject().name(), MAX_NAME);
        if (!name.equals(reportedAwaitedJob)) {
            reportedAwaitedJob = name;
            awaitedSinceNanos = OptionalLong.of(context.time().nanoTime());
            reporter.update(report -> report.setAwaitedJob(name));
            if (!name.isEmpty() && gate.delaysMove()) {
                observer.moveWaitsFor(name);
            }
        }
        if (!name.isEmpty()
                && awaitedSinceNanos.isPresent()
                && context.time().since(awaitedSinceNanos.getAsLong()).compareTo(LONG_WAIT) >= 0
                && gate.delaysMove()) {
            awaitedSinceNanos = OptionalLong.empty();
            LOG.log(Level.WARNING, "{0} has had to stop for 10 s, but waits for the job {1}", context.instance(), name);
        }
    }

    private void reportHang() {
        Optional<String> hang = gate.running().stream()
                .filter(run -> run.hangs(context.time().nanoTime(), GRACE))
                .map(run -> run.subject().name() + " has exceeded its time limit, and doesn't end")
                .findFirst();
        if (!hang.equals(reportedHang)) {
            reportedHang = hang;
            hangVeto.setVeto(hang);
        }
    }

    private void reportBrokenParts() {
        List<FailedPart> parts = Stream.concat(
                        otherBrokenParts.stream(),
                        term.stream().filter(_ -> givesWay).flatMap(current -> current.brokenParts().stream()))
                .limit(MAX_FAILING_PARTS)
                .toList();
        if (!parts.equals(reportedParts)) {
            reportedParts = parts;
            List<FailingPart> messages =
                    parts.stream().map(DefaultJobScheduler::describe).toList();
            reporter.update(report -> report.clearFailingParts().addAllFailingParts(messages));
        }
    }

    private static FailingPart describe(FailedPart part) {
        String name = JobReportLimits.firstOf(part.name(), MAX_NAME);
        FailingPart.Builder message =
                FailingPart.newBuilder().setReason(JobReportLimits.firstOf(part.reason(), MAX_REASON));
        return (part.isJob() ? message.setJob(name) : message.setMember(name)).build();
    }

    /** Returns the time until a job is due or a time limit ends. A holder updates the scheduler each second in any case. */
    Optional<Duration> untilNextStep() {
        if (!hasJobs() && gate.running().isEmpty()) {
            return Optional.empty();
        }
        return Stream.concat(
                        term.flatMap(JobTerm::untilNextDue).stream(),
                        gate.running().stream()
                                .flatMap(run -> run.timeLeft(context.time().nanoTime()).stream()))
                .min(Comparator.naturalOrder());
    }

    /** Completes when the runs have ended, and their ends are recorded. Call it when no run is admitted any more. */
    CompletableFuture<Void> stopped() {
        if (settled.isDone() && !isSettled()) {
            settled = new CompletableFuture<>();
        }
        return CompletableFuture.allOf(settled, gate.allEnded());
    }

    private boolean isSettled() {
        return term.map(JobTerm::isSettled).orElse(true);
    }

    /** The membership has ended. */
    void end() {
        synchronized (this) {
            hasEnded = true;
        }
        term = Optional.empty();
        gate.interruptOverdue(Optional.empty());
        settled.complete(null);
    }
}
