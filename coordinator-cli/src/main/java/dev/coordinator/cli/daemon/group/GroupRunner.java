package dev.coordinator.cli.daemon.group;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import dev.coordinator.cli.daemon.group.GroupEffect.AskMember;
import dev.coordinator.cli.daemon.group.GroupEffect.FailTerm;
import dev.coordinator.cli.daemon.group.GroupEffect.InspectGroup;
import dev.coordinator.cli.daemon.group.GroupEffect.LogAlert;
import dev.coordinator.cli.daemon.group.GroupEffect.PublishReport;
import dev.coordinator.cli.daemon.group.GroupEffect.StartGroup;
import dev.coordinator.cli.daemon.group.GroupEffect.StopStrayWork;
import dev.coordinator.cli.daemon.guard.GuardedService;
import dev.coordinator.cli.daemon.guard.SupervisedWork;
import dev.coordinator.cli.daemon.liveness.HangDetector;
import dev.coordinator.cli.daemon.liveness.HealthChecker;
import dev.coordinator.cli.daemon.service.ComposeProject;
import dev.coordinator.cli.daemon.service.ManagedService;
import dev.coordinator.cli.daemon.startcheck.StartReadiness;
import dev.coordinator.cli.text.SanitizedText;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Membership;
import dev.coordinator.client.Registration;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Loop that runs the {@link GroupStateMachine}. Each command has a thread beside the loop, because it may hang. Nothing blocks
 * under the monitor of this object, so the supervisor may call it at any time.
 */
public final class GroupRunner implements SupervisedWork {

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** For one interval after a report: a handover may be waiting for the response. */
    private static final Duration REPORT_INTERVAL = Duration.ofMillis(20);

    private final ManagedService group;
    private final GroupHost host;
    private final GroupStateMachine machine;
    private final Optional<HealthChecker> preference;
    private final HangDetector liveness;
    private final StartReadiness readiness;
    private final Consumer<String> alerts;
    private final Time time;
    private final long startNanos;

    /** A thread for each command that can run at once, and two for the loop and a failure. So an idle host starts none. */
    private final ThreadPoolExecutor threads;

    private Optional<GroupMembership> joined = Optional.empty();
    private Optional<GuardedStart> current = Optional.empty();
    private Duration reportedAt = Duration.ZERO;

    /** @param endsWithStop the commands of the start, and the liveness check */
    private record GuardedStart(Epoch epoch, Consumer<String> onFailure, List<Registration> endsWithStop) {}

    /** @param preference a health check whose failure only prefers another host */
    public GroupRunner(
            GuardedService guarded,
            Optional<HealthChecker> preference,
            HangDetector liveness,
            StartReadiness readiness,
            Consumer<String> reporter,
            Consumer<String> alerts,
            Time time) {
        this.group = guarded.service();
        this.host = new GroupHost(guarded, preference, reporter);
        boolean hasContainers =
                group.members().stream().anyMatch(member -> member.slice().isPresent());
        this.machine = new GroupStateMachine(group.subject(), group.subjects(), hasContainers);
        this.preference = preference;
        this.liveness = liveness;
        this.readiness = readiness;
        this.alerts = alerts;
        this.time = time;
        this.startNanos = time.nanoTime();
        int count = group.members().size() + 4;
        ThreadFactory factory = new ThreadFactoryBuilder()
                .setNameFormat("coordctl-group")
                .setDaemon(true)
                .build();
        this.threads = new ThreadPoolExecutor(count, count, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), factory);
    }

    @Override
    public synchronized Registration reportTo(Membership membership) {
        threads.prestartAllCoreThreads();
        joined = Optional.of(new GroupMembership(membership, readiness, alerts));
        step();
        joined.get().describe(group);
        preference.ifPresent(check -> check.start(this::wake));
        Registration changes = membership.onPrimaryChange(primary -> wake());
        threads.execute(this::loop);
        return () -> {
            changes.close();
            note(() -> joined = Optional.empty());
            threads.shutdownNow();
        };
    }

    private synchronized void loop() {
        try {
            while (joined.isPresent()) {
                step();
                time.waitOn(this, Elapsed.atLeast(INTERVAL, reportedAt, now()) ? INTERVAL : REPORT_INTERVAL);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private void step() {
        joined.ifPresent(membership -> machine.step(now(), host.facts(membership.facts(), time.instant()))
                .forEach(effect -> perform(effect, membership)));
    }

    private void perform(GroupEffect effect, GroupMembership membership) {
        if (effect instanceof InspectGroup) {
            threads.execute(command(host::inspect, found -> {
                machine.inspected(now(), found);
                membership.describe(group);
            }));
        } else if (effect instanceof StartGroup start) {
            start(start, current.orElseThrow());
        } else if (effect instanceof AskMember question) {
            threads.execute(
                    command(() -> host.stateOf(question.member()), state -> machine.memberResponded(question, state)));
        } else if (effect instanceof StopStrayWork) {
            threads.execute(command(host::stopStrayWork, remains -> machine.backstopEnded(now(), remains)));
        } else if (effect instanceof FailTerm failure) {
            Consumer<String> supervisor = current.orElseThrow().onFailure();
            threads.execute(() -> supervisor.accept(failure.reason())); // It may be waiting for this monitor.
        } else if (effect instanceof PublishReport report) {
            membership.publish(report);
            reportedAt = now();
        } else if (effect instanceof LogAlert alert) {
            alerts.accept(SanitizedText.of(alert.text()));
        } else {
            throw new IllegalStateException("unknown effect " + effect);
        }
    }

    /** A project has its own time to start, in which its database may recover. The liveness check must not cut that short. */
    private void start(StartGroup effect, GuardedStart start) {
        Runnable watch = () -> start.endsWithStop().add(liveness.watch(start.epoch(), start.onFailure()));
        boolean hasProject = !group.members(ComposeProject.class).isEmpty();
        Future<?> commands = threads.submit(command(host::start, error -> {
            machine.startReturned(now(), effect, error);
            if (hasProject && current.equals(Optional.of(start))) {
                watch.run();
            }
        }));
        start.endsWithStop().add(() -> commands.cancel(true));
        if (!hasProject) {
            watch.run();
        }
    }

    private <R> Runnable command(Supplier<R> command, Consumer<R> receiver) {
        return () -> {
            R result = command.get();
            note(() -> receiver.accept(result));
        };
    }

    private synchronized void note(Runnable input) {
        input.run();
        wake();
    }

    @Override
    public synchronized void wake() {
        notifyAll();
    }

    @Override
    public synchronized boolean beginTerm() {
        step();
        return machine.beginTerm();
    }

    @Override
    public synchronized Registration run(Epoch epoch, Consumer<String> onFailure) {
        current = Optional.of(new GuardedStart(epoch, onFailure, new ArrayList<>()));
        machine.guardStarts(epoch.number());
        return () -> note(() -> {
            machine.guardStops();
            current.ifPresent(start -> start.endsWithStop().forEach(Registration::close));
            current = Optional.empty();
        });
    }

    /** The report of a failure leaves before the release of the lease. */
    @Override
    public synchronized void endTerm(Optional<String> failure) {
        machine.endTerm(failure);
        step();
    }

    private Duration now() {
        return time.since(startNanos);
    }
}
