package dev.coordinator.host.run;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.Membership;
import dev.coordinator.client.Registration;
import dev.coordinator.client.internal.WorkReporter;
import dev.coordinator.client.internal.job.JobChannel;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.host.guard.SupervisedWork;
import dev.coordinator.host.linux.Signals;
import dev.coordinator.host.liveness.HangDetector;
import dev.coordinator.time.Time;
import dev.coordinator.v1.HostProblemKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/**
 * The work of a program, which its guard starts. This watches it for hangs, reports a crash loop, and keeps a failback away
 * after a failed term. If the program has a liveness check, it counts as running only after a pass.
 */
final class ProgramWork implements SupervisedWork {

    /** One or two crashes may be harmless, as while a database starts. */
    private static final int CRASHES_OF_A_LOOP = 3;

    private final HangDetector detector;
    private final Optional<UnitRestarts> unit;
    private final Time time;

    private JobChannel channel = new JobChannel(_ -> {});
    private WorkReporter reporter = _ -> {};

    /** The epoch whose liveness check is yet to pass. */
    private Optional<Epoch> awaited = Optional.empty();

    /** Why that check can't be run. */
    private Optional<String> defect = Optional.empty();

    private int crashesInARow;
    private int lastStatus;

    /** @param unit present in a unit that {@code install} has created */
    ProgramWork(HangDetector detector, Optional<UnitRestarts> unit, Time time) {
        this.detector = detector;
        this.unit = unit;
        this.time = time;
    }

    static ProgramWork unwatched(Time time) {
        return new ProgramWork(HangDetector.allOf(List.of()), Optional.empty(), time);
    }

    /** TERM and INT are requests to stop. systemd may send them to all processes, and the program may end first. */
    static boolean isCrash(int status) {
        return status != 0 && status != Signals.status("TERM") && status != Signals.status("INT");
    }

    @Override
    public synchronized Registration reportTo(Membership membership) {
        channel = JobChannel.of(membership);
        report(unit.flatMap(UnitRestarts::earlierFailure));
        if (detector.timeToPass().isPresent()) {
            reporter = WorkReporter.of(membership);
            reporter.startedIn(0);
            detector.onDefect(this::noteDefect);
        }
        return () -> {};
    }

    @Override
    public synchronized boolean beginTerm() {
        if (detector.timeToPass().isEmpty()) {
            report(Optional.empty());
        }
        return true;
    }

    @Override
    public synchronized Registration run(Epoch epoch, Consumer<String> onFailure) {
        awaited = Optional.of(epoch);
        publish();
        Registration watch = detector.watch(epoch, () -> notePass(epoch), onFailure);
        if (crashesInARow == 0) {
            return watch;
        }
        Future<?> recovery = time.schedule(RestartPolicy.STABLE_UPTIME, this::forgetCrashes);
        return () -> {
            recovery.cancel(false);
            watch.close();
        };
    }

    @Override
    public synchronized void noteRestart(int status) {
        crashesInARow = isCrash(status) ? crashesInARow + 1 : 0;
        lastStatus = status;
        publish();
    }

    private synchronized void forgetCrashes() {
        crashesInARow = 0;
        publish();
    }

    /** The program continues, but a command must not wait for a pass that can't come. */
    private synchronized void noteDefect(Optional<String> latest) {
        if (awaited.isPresent()) {
            defect = latest.map(SanitizedText::of);
            publish();
        }
    }

    private synchronized void notePass(Epoch epoch) {
        if (awaited.equals(Optional.of(epoch))) {
            stopWaiting();
            report(Optional.empty());
            reporter.startedIn(epoch.number());
        }
    }

    @Override
    public synchronized void endTerm(Optional<String> failure) {
        crashesInARow = 0;
        stopWaiting();
        if (failure.isPresent()) {
            report(failure);
        }
    }

    private void stopWaiting() {
        awaited = Optional.empty();
        defect = Optional.empty();
        publish();
    }

    private void publish() {
        List<String> faults = new ArrayList<>(defect.stream().toList());
        if (crashesInARow >= CRASHES_OF_A_LOOP) {
            faults.add("the program keeps crashing, and has last exited with " + lastStatus);
        }
        channel.setProblems(HostProblemKind.HOST_PROBLEM_KIND_PART_DOWN, faults);
        Duration limit =
                awaited.isPresent() && faults.isEmpty() ? detector.timeToPass().orElse(Duration.ZERO) : Duration.ZERO;
        reporter.updateHost(host -> host.setStartLimitMs(limit.toMillis()));
    }

    private void report(Optional<String> failure) {
        channel.setProblems(
                HostProblemKind.HOST_PROBLEM_KIND_TERM_FAILED,
                failure.map(SanitizedText::of).stream().toList());
    }
}
