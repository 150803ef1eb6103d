package dev.coordinator.host.group;

import static java.util.Objects.requireNonNull;

import com.google.common.util.concurrent.Futures;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Membership;
import dev.coordinator.client.Registration;
import dev.coordinator.client.internal.MembershipChanges;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.host.compose.ComposeProject;
import dev.coordinator.host.group.GroupEffect.AskMember;
import dev.coordinator.host.group.GroupEffect.FailTerm;
import dev.coordinator.host.group.GroupEffect.InspectGroup;
import dev.coordinator.host.group.GroupEffect.LogAlert;
import dev.coordinator.host.group.GroupEffect.PrepareStart;
import dev.coordinator.host.group.GroupEffect.PublishReport;
import dev.coordinator.host.group.GroupEffect.StartMember;
import dev.coordinator.host.group.GroupEffect.StopStrayWork;
import dev.coordinator.host.group.GroupEffect.WatchLiveness;
import dev.coordinator.host.group.GroupEvent.BackstopEnded;
import dev.coordinator.host.group.GroupEvent.ContainerAppeared;
import dev.coordinator.host.group.GroupEvent.GuardStarts;
import dev.coordinator.host.group.GroupEvent.GuardStops;
import dev.coordinator.host.group.GroupEvent.Inspected;
import dev.coordinator.host.group.GroupEvent.InspectionRequested;
import dev.coordinator.host.group.GroupEvent.LivenessFailed;
import dev.coordinator.host.group.GroupEvent.LivenessPassed;
import dev.coordinator.host.group.GroupEvent.LookDue;
import dev.coordinator.host.group.GroupEvent.MemberResponded;
import dev.coordinator.host.group.GroupEvent.StartCommandReturned;
import dev.coordinator.host.group.GroupEvent.TermEnded;
import dev.coordinator.host.group.GroupEvent.TermOffered;
import dev.coordinator.host.group.GroupStateMachine.GroupPhase;
import dev.coordinator.host.guard.GuardedService;
import dev.coordinator.host.guard.SupervisedWork;
import dev.coordinator.host.liveness.HangDetector;
import dev.coordinator.host.liveness.HealthChecker;
import dev.coordinator.host.notify.UnitNotifier;
import dev.coordinator.host.service.ManagedService;
import dev.coordinator.host.startcheck.StartReadiness;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Loop that runs the {@link GroupStateMachine}. Each command has a thread beside the loop, because it may hang. Nothing blocks
 * under the monitor of this object, so the supervisor may call it at any time. While the machine rests, the loop waits for events of
 * the kernel and of the membership.
 *
 * <p>An exception in one of its threads must end coordctl. Otherwise the lease would be renewed for a group that nothing watches.
 */
public final class GroupRunner implements SupervisedWork {

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** For one interval after a report: a handover may be waiting for the response. */
    private static final Duration REPORT_INTERVAL = Duration.ofMillis(20);

    /** The loop, the report of a failure, an inspection, a command of the start, the backstop, and the search for risks. */
    private static final int THREADS_BESIDE_QUESTIONS = 6;

    private final ManagedService group;
    private final GroupHost host;
    private final GroupStateMachine machine;
    private final GroupChecks checks;
    private final Consumer<String> alerts;
    private final Runnable onLook;
    private final Time time;
    private final long startNanos;

    /** A thread for each command that can run at once. So an idle host starts none. */
    private final ThreadPoolExecutor threads;

    /** Results that wait for the loop. The thread of a command may be interrupted, and then can't read the facts. */
    private final Queue<GroupEvent> results = new ArrayDeque<>();

    private final RiskSurvey survey = new RiskSurvey();

    private Optional<GroupMembership> joined = Optional.empty();
    private Optional<GuardedStart> current = Optional.empty();
    private Duration reportedAt = Duration.ZERO;
    private Duration changedAt = INTERVAL.negated();

    /** @param endsWithStop the commands of the start, and the liveness check */
    private record GuardedStart(Epoch epoch, Consumer<String> onFailure, List<Registration> endsWithStop) {}

    /** The checks of a group. The preference is a health check whose failure only prefers another host. */
    public record GroupChecks(Optional<HealthChecker> preference, HangDetector liveness, StartReadiness readiness) {}

    /**
     * The callback {@code onCrash} must end coordctl. Its guard and the backstop then stop the group.
     *
     * @param unit shows whether the gate is forced open. Without it, the loop never rests
     */
    public static GroupRunner of(
            GuardedService guarded,
            GroupChecks checks,
            Supplier<List<String>> otherRisks,
            Optional<UnitNotifier> unit,
            Consumer<String> reporter,
            Consumer<String> alerts,
            Consumer<Throwable> onCrash,
            Time time) {
        GroupHost host =
                new SystemdGroupHost(guarded, checks.preference(), otherRisks, unit.map(UnitNotifier::libc), reporter);
        Runnable onLook = () -> unit.ifPresent(UnitNotifier::refresh);
        return new GroupRunner(guarded.service(), host, checks, alerts, onLook, onCrash, time);
    }

    GroupRunner(
            ManagedService group,
            GroupHost host,
            GroupChecks checks,
            Consumer<String> alerts,
            Runnable onLook,
            Consumer<Throwable> onCrash,
            Time time) {
        this.onLook = onLook;
        this.group = group;
        this.host = host;
        this.machine = new GroupStateMachine(new GroupOutline(
                group.subject(),
                group.subjects(),
                group.members().stream().anyMatch(member -> member.slice().isPresent()),
                !group.members(ComposeProject.class).isEmpty(),
                checks.liveness().timeToPass()));
        this.checks = checks;
        this.alerts = alerts;
        this.time = time;
        this.startNanos = time.nanoTime();
        int count = group.members().size() + THREADS_BESIDE_QUESTIONS;
        ThreadFactory factory = Thread.ofPlatform()
                .daemon()
                .name("coordctl-group")
                .uncaughtExceptionHandler((_, error) -> onCrash.accept(error))
                .factory();
        this.threads = new ThreadPoolExecutor(count, count, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), factory);
    }

    @Override
    public synchronized Registration reportTo(Membership membership) {
        threads.prestartAllCoreThreads();
        joined = Optional.of(new GroupMembership(membership, checks.readiness()));
        step(new LookDue());
        joined.get().describe(group);
        checks.preference().ifPresent(check -> check.start(this::wake));
        checks.liveness().onDefect(defect -> post(new GroupEvent.LivenessProbed(defect)));
        Registration changes = MembershipChanges.of(membership).onNews(this::wake);
        threads.execute(this::loop);
        return () -> {
            changes.close();
            close();
        };
    }

    private synchronized void close() {
        joined = Optional.empty();
        threads.shutdownNow();
    }

    private synchronized void loop() {
        try {
            while (joined.isPresent()) {
                // Before the look, so that no change is missed. What keeps changing costs one look in each interval.
                boolean isWatched = machine.restsUntil().isPresent()
                        && Elapsed.atLeast(INTERVAL, changedAt, now())
                        && host.watch(this::noteChange);
                if (host.takeNewContainer()) {
                    results.add(new ContainerAppeared());
                }
                step(host.takeInspectionRequest() ? new InspectionRequested() : new LookDue());
                onLook.run();
                time.waitOn(this, pause(isWatched));
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private Duration pause(boolean isWatched) {
        if (!Elapsed.atLeast(INTERVAL, reportedAt, now())) {
            return REPORT_INTERVAL;
        }
        Optional<Duration> restEnd = machine.restsUntil();
        return isWatched && restEnd.isPresent() ? restEnd.get().minus(now()) : INTERVAL;
    }

    private synchronized void noteChange() {
        changedAt = now();
        wake();
    }

    /** Gives the machine the results that wait, and then this event. */
    private void step(GroupEvent event) {
        results.add(event);
        while (!results.isEmpty()) {
            GroupEvent next = results.remove();
            joined.ifPresent(membership -> step(next, membership));
        }
        wake(); // The step of another thread may have ended the rest.
    }

    private void step(GroupEvent event, GroupMembership membership) {
        machine.step(now(), host.facts(membership.facts(), time.instant()), event)
                .forEach(effect -> perform(effect, membership));
        if (event instanceof Inspected) {
            membership.describe(group);
            // After an inspection, which has read the files of a project again.
            if (survey.begin(now())) {
                threads.execute(() -> noteRisks(host.undeclaredRisks()));
            }
        } else if (event instanceof InspectionRequested) {
            survey.request();
        }
    }

    private synchronized void noteRisks(Optional<List<String>> undeclared) {
        survey.end(now(), undeclared);
        joined.ifPresent(membership -> undeclared.ifPresent(membership::reportUndeclared));
    }

    private void perform(GroupEffect effect, GroupMembership membership) {
        switch (effect) {
            case InspectGroup(boolean isRoutine) -> threads.execute(() -> post(new Inspected(host.inspect(isRoutine))));
            case PrepareStart _ -> runUntilStop(host::prepareStart);
            case StartMember(int member) -> runUntilStop(() -> host.startMember(member));
            case AskMember(int member) ->
                threads.execute(() -> post(new MemberResponded(member, host.stateOf(member))));
            case WatchLiveness(long attempt) -> watchLiveness(attempt, current.orElseThrow());
            case StopStrayWork(boolean isPlanned) ->
                threads.execute(() -> post(new BackstopEnded(host.stopStrayWork(isPlanned))));
            case FailTerm(String reason) -> {
                Consumer<String> supervisor = current.orElseThrow().onFailure();
                threads.execute(() -> supervisor.accept(reason)); // It may be waiting for this monitor.
            }
            case PublishReport report -> {
                membership.publish(report);
                reportedAt = now();
            }
            case LogAlert(String text) -> alerts.accept(SanitizedText.of(text));
        }
    }

    /** The stop interrupts the command. Its result is posted only when it has returned, because it may ignore that. */
    private void runUntilStop(Callable<Optional<String>> command) {
        FutureTask<Optional<String>> task = new FutureTask<>(command);
        current.orElseThrow().endsWithStop().add(() -> task.cancel(true));
        threads.execute(() -> {
            task.run();
            post(new StartCommandReturned(
                    task.isCancelled()
                            ? Optional.of("it was interrupted")
                            : requireNonNull(Futures.getUnchecked(task))));
        });
    }

    private void watchLiveness(long attempt, GuardedStart start) {
        Registration watch = checks.liveness()
                .watch(
                        start.epoch(),
                        () -> post(new LivenessPassed(attempt)),
                        reason -> post(new LivenessFailed(attempt, reason)));
        start.endsWithStop().add(watch);
    }

    private synchronized void post(GroupEvent result) {
        results.add(result);
        wake();
    }

    @Override
    public synchronized void wake() {
        notifyAll();
    }

    @Override
    public synchronized boolean beginTerm() {
        step(new TermOffered());
        return machine.phase() == GroupPhase.PREPARING;
    }

    @Override
    public synchronized Registration run(Epoch epoch, Consumer<String> onFailure) {
        current = Optional.of(new GuardedStart(epoch, onFailure, new ArrayList<>()));
        step(new GuardStarts(epoch.number()));
        return this::noteStop;
    }

    private synchronized void noteStop() {
        step(new GuardStops());
        current.ifPresent(start -> start.endsWithStop().forEach(Registration::close));
        current = Optional.empty();
    }

    @Override
    public synchronized boolean isRunning() {
        return machine.phase() == GroupPhase.RUNNING;
    }

    @Override
    public Optional<String> runningJob() {
        return host.runningJob();
    }

    /** The report of a failure leaves before the release of the lease. */
    @Override
    public synchronized void endTerm(Optional<String> failure) {
        step(new TermEnded(failure));
    }

    private Duration now() {
        return time.since(startNanos);
    }
}
