package dev.coordinator.server.simulation;

import dev.coordinator.client.SimulatedMembership;
import dev.coordinator.client.SimulatedMembership.FailureKind;
import dev.coordinator.client.SimulatedMembership.HeldLease;
import dev.coordinator.client.SimulatedMembership.Request;
import dev.coordinator.lease.CheckpointWrite;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.CommandResult.RejectionReason;
import dev.coordinator.lease.IncarnationId;
import dev.coordinator.lease.InstanceAttributes;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.JobEvent;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.RenewalHandle;
import dev.coordinator.lease.ReportedJobs;
import dev.coordinator.lease.RoleReason;
import dev.coordinator.lease.RulesVersion;
import dev.coordinator.lease.WorkFacts;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.v1.WorkReport;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/** Client that runs the real rules of the client library. */
final class LibraryClient extends SimulatedClient implements SimulatedMembership.Environment {

    private static final Duration RETRY_DELAY = Duration.ofMillis(200);
    private static final long TICK_NANOS = SimulatedTime.MILLI;

    private final IncarnationId incarnation;
    private final Optional<StateFile> file;
    private final SimulatedMembership membership;
    private final long coarseNanos;
    private final long stopsWithinMillis;
    private List<IncarnationId> predecessors = List.of();
    private long wakeAtNanos = Long.MAX_VALUE;
    private boolean ended;
    private boolean electable = true;
    private final HoldingNothingIsBinding holdingNothingIsBinding;
    private Optional<HeldLease> lease = Optional.empty();
    private long lastEpoch;
    private long workingEpoch;
    private Runnable afterEnd = () -> {};
    private Optional<CheckpointWrite> unanswered = Optional.empty();

    /** @param file its state file, which names the processes that this one replaces, if it has one */
    LibraryClient(ClientEnvironment environment, SimulatedMember simulatedMember, Optional<StateFile> file) {
        super(environment, simulatedMember);
        this.holdingNothingIsBinding = new HoldingNothingIsBinding(simulatedMember.pool());
        this.incarnation = new IncarnationId(random().nextLong() | 1);
        this.file = file.filter(each -> each.lock(this));
        this.coarseNanos = random().percent(30) ? 10 * SimulatedTime.MILLI : 1;
        this.stopsWithinMillis = random().oneOf(
                        0L,
                        0L,
                        0L,
                        context().runPlan().intervalMillis(),
                        3 * context().runPlan().longestTtlMillis());
        this.membership = new SimulatedMembership(
                simulatedMember.pool(), simulatedMember.id(), simulatedMember.priority(), random().fork(), this);
    }

    @Override
    void start() {
        file.ifPresent(each -> {
            each.enter(incarnation);
            predecessors = each.predecessorsOf(incarnation);
        });
        input(membership::start);
    }

    private void input(Runnable what) {
        if (!ended) {
            what.run();
            scheduleWake();
        }
    }

    /** Wakes as late as the library's timers do. */
    private void scheduleWake() {
        OptionalLong next = membership.nextWakeNanos();
        if (ended || next.isEmpty()) {
            return;
        }
        long at = Math.max(context().now(), clock().trueNanos(next.getAsLong())) + TICK_NANOS;
        if (at < wakeAtNanos || wakeAtNanos <= context().now()) {
            wakeAtNanos = at;
            at(at, () -> wakeUp(at));
        }
    }

    private void wakeUp(long planned) {
        if (planned == wakeAtNanos) {
            wakeAtNanos = Long.MAX_VALUE;
            input(membership::tick);
        }
    }

    @Override
    void completed(long seq, CommandResult commandResult) {
        if (ended) {
            return;
        }
        context().coverageReport().count(CoverageItem.RESPONSES);
        if (commandResult instanceof CommandResult.CheckInResult checkInResult) {
            String processed = checkInResult.role() + " " + checkInResult.reason() + " " + seq;
            context().referenceLog().addToDigest(processed.getBytes(StandardCharsets.UTF_8));
            if (checkInResult.reason() != RoleReason.PROVE_INCARNATION) {
                file.ifPresent(each -> each.answered(incarnation));
                predecessors = List.of();
            }
            context().runNarrative().add(pool(), () -> this + " receives: " + EventDescription.line(checkInResult));
            if (checkInResult.extras().write().isPresent()) {
                unanswered = Optional.empty();
            }
            Optional<HeldLease> before = lease;
            input(() -> membership.handleResponse(seq, ResponseMessages.of(checkInResult, random())));
            holdingNothingIsBinding.processed(seq, before, lease);
        } else if (commandResult instanceof CommandResult.Left) {
            input(() -> membership.left(seq));
        } else if (commandResult instanceof CommandResult.Rejected rejected) {
            input(() -> membership.failed(seq, reason(rejected.reason()), Duration.ZERO));
        }
    }

    /** Maps rejections as the API and the library do. */
    private static FailureKind reason(RejectionReason rejectionReason) {
        return switch (rejectionReason) {
            case UNKNOWN_HANDLE -> FailureKind.UNKNOWN_HANDLE;
            case STALE_SEQUENCE -> FailureKind.RETRY_LATER;
            default -> FailureKind.REJECTED;
        };
    }

    @Override
    void failed(long seq, Optional<CommandFailure> commandFailure) {
        input(() -> membership.failed(
                seq,
                commandFailure.isPresent() ? FailureKind.RETRY_LATER : FailureKind.UNREACHABLE,
                commandFailure.isPresent() ? RETRY_DELAY : Duration.ZERO));
    }

    @Override
    void nudged() {
        input(membership::nudged);
    }

    void setElectable(boolean newElectable) {
        electable = newElectable;
        context()
                .runNarrative()
                .add(pool(), () -> this + " declares itself " + (newElectable ? "electable" : "unelectable"));
        input(() -> membership.setElectable(newElectable));
    }

    void setPriority(int priority) {
        input(() -> membership.setPriority(priority));
    }

    void setPartFails(boolean fails) {
        context().runNarrative().add(pool(), () -> this + (fails ? " has" : " has no") + " part that keeps failing");
        WorkReport.Builder work = WorkReport.newBuilder();
        if (fails) {
            work.addFailingPartsBuilder().setMember("web");
        }
        input(() -> membership.setWork(work.build()));
    }

    /** As {@code coordctl run} does when its program has crashed. */
    void leaveAfterCrash() {
        WorkReport.Builder work = WorkReport.newBuilder();
        work.getFailureBuilder().setEpoch(lastEpoch).setReason("exit status 1");
        input(() -> membership.setWork(work.build()));
        leave();
    }

    void release() {
        context().runNarrative().add(pool(), () -> this + " releases");
        input(membership::release);
    }

    void leave() {
        context().runNarrative().add(pool(), () -> this + " leaves");
        input(membership::leave);
    }

    /** Sends what the agent sends when the process has exited. The report may be late, repeated or lost. */
    void reportDeath() {
        context().runNarrative().add(pool(), () -> this + " is reported dead by its agent");
        InstanceId id = new InstanceId(instance().id());
        submit(
                Long.MAX_VALUE,
                new Command.Leave(new PoolName(pool()), id, incarnation, Long.MAX_VALUE, true, Optional.empty()));
    }

    /** Runs the task when its membership has ended in order. */
    void afterEnd(Runnable task) {
        afterEnd = task;
    }

    boolean isOver() {
        return ended;
    }

    @Override
    boolean wantsLease() {
        return isAlive() && !ended && electable;
    }

    @Override
    boolean isRivalOf(SimulatedClient other) {
        return other != this;
    }

    @Override
    public long earliestNanos() {
        return clock().nanos() / coarseNanos * coarseNanos;
    }

    @Override
    public long latestNanos() {
        return coarseNanos == 1 ? clock().nanos() : earliestNanos() + coarseNanos;
    }

    @Override
    public void leaseChanged(Optional<HeldLease> newLease) {
        lease = newLease;
        if (newLease.isPresent()) {
            lastEpoch = newLease.get().epoch();
            long until = clock().trueNanos(newLease.get().endNanos());
            context().localLeases().hold(this, newLease.get().epoch(), until);
        } else {
            context().localLeases().drop(this);
        }
    }

    /** In a log with rules before version 10, the death of the process stands for a failure. */
    private Command.Leave leave(PoolName pool, InstanceId id, Request request) {
        RulesVersion rules = context().referenceLog().latest().rules();
        Optional<WorkFacts.TermFailure> failure = failure(request.work());
        return failure.isEmpty() || rules.isAtLeast(RulesVersion.V10)
                ? new Command.Leave(pool, id, incarnation, request.seq(), false, failure)
                : new Command.Leave(
                        pool, id, incarnation, request.seq(), rules.isAtLeast(RulesVersion.V4), Optional.empty());
    }

    @Override
    public void send(Request request) {
        holdingNothingIsBinding.sent(request);
        PoolName pool = new PoolName(pool());
        InstanceId id = new InstanceId(instance().id());
        if (request.leave()) {
            submit(request.seq(), leave(pool, id, request));
            return;
        }
        ReportedEpoch reportedEpoch = request.holdingEpoch().isPresent()
                ? ReportedEpoch.of(request.holdingEpoch().getAsLong())
                : ReportedEpoch.UNSPECIFIED;
        maybeWrite(request);
        if (request.renewal() && predecessors.isEmpty() && unanswered.isEmpty()) {
            submit(
                    request.seq(),
                    new Command.Renewal(new RenewalHandle(request.handle()), request.seq(), reportedEpoch));
            return;
        }
        InstanceAttributes instanceAttributes = InstanceAttributes.DEFAULT
                .withElectable(request.electable(), request.electable() ? "" : "not now")
                .withPriority(request.priority())
                .withLabels(instance().labels())
                .withWork(new WorkFacts(
                        OptionalLong.empty(),
                        failure(request.work()),
                        request.work().getFailingPartsList().stream()
                                .map(part -> new WorkFacts.BrokenPart(false, part.getMember(), ""))
                                .toList()));
        submit(
                request.seq(),
                new Command.CheckIn(
                                pool,
                                id,
                                incarnation,
                                predecessors,
                                request.nonce(),
                                request.seq(),
                                instanceAttributes,
                                reportedEpoch,
                                request.release(),
                                true)
                        .withWrite(unanswered)
                        .withJobs(jobReport(request.seq())));
    }

    private static Optional<WorkFacts.TermFailure> failure(WorkReport work) {
        return work.hasFailure()
                ? Optional.of(new WorkFacts.TermFailure(
                        work.getFailure().getEpoch(), work.getFailure().getReason()))
                : Optional.empty();
    }

    /** Every fifth check-in reports a failed run, whose work continues in the background. */
    private ReportedJobs jobReport(long seq) {
        if (seq % 5 != 0) {
            return ReportedJobs.NONE;
        }
        ReportedJobs.JobOrigin origin = ReportedJobs.JobOrigin.UNKNOWN;
        ReportedJobs.Background background = new ReportedJobs.Background(lastEpoch, 1, seq, seq);
        return new ReportedJobs(
                List.of(new ReportedJobs.ReportedJob(
                        "job", origin, ReportedJobs.ShownSchedule.UNKNOWN, 0, true, Optional.of(background))),
                List.of(new JobEvent(
                        "job",
                        origin,
                        JobEvent.RunOutcome.FAILED,
                        false,
                        seq,
                        seq,
                        1,
                        Optional.empty(),
                        OptionalInt.of(1),
                        "error")),
                List.of());
    }

    /** Writes as primary and with a release, and sometimes too late. A write is repeated until it has a result. */
    private void maybeWrite(Request request) {
        int percent = request.release() ? 70 : lease.isPresent() ? 20 : 2;
        if (lastEpoch != 0 && unanswered.isEmpty() && random().percent(percent)) {
            String value = random().percent(20) ? "" : lastEpoch + "/" + request.seq();
            unanswered = Optional.of(new CheckpointWrite(lastEpoch, Map.of("k" + random().below(2), value)));
        }
    }

    @Override
    public void startApplication(long epoch) {
        workingEpoch = epoch;
        instance().startWork(this, epoch);
    }

    /** Whether its work runs in this epoch, and was not asked to stop. */
    boolean isWorkingIn(long epoch) {
        return workingEpoch == epoch;
    }

    void failWork(long epoch, long lastedMillis) {
        input(() -> membership.workFailed(epoch, Duration.ofMillis(lastedMillis)));
    }

    @Override
    public void stopApplication(long number) {
        workingEpoch = 0;
        context().runNarrative().add(pool(), () -> this + " is to stop its work");
        inMillis(random().between(0, stopsWithinMillis), () -> input(() -> membership.stopped(number)));
    }

    @Override
    public void ended() {
        ended = true;
        kill();
        afterEnd.run();
    }

    @Override
    String name() {
        return "incarnation " + incarnation;
    }
}
