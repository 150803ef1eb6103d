package dev.coordinator.host.run;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.Membership;
import dev.coordinator.client.Registration;
import dev.coordinator.client.internal.WorkReporter;
import dev.coordinator.client.internal.job.JobChannel;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.common.work.GroupLabels;
import dev.coordinator.host.guard.OwnLabels;
import dev.coordinator.host.guard.SupervisedWork;
import dev.coordinator.host.liveness.HangDetector;
import dev.coordinator.v1.HostProblemKind;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The work of a program, which its guard starts. This watches it for hangs, and keeps a failback away after a failed term. If
 * the program has a liveness check, only a pass shows that the failure is over.
 */
final class ProgramWork implements SupervisedWork {

    private final HangDetector detector;
    private final Optional<UnitRestarts> unit;
    private final Consumer<String> alerts;

    private JobChannel channel = new JobChannel(_ -> {});

    private WorkReporter reporter = _ -> {};

    /** Present for a program with a liveness check: neither {@code install} nor the cluster counts it as running before a pass. */
    private Optional<OwnLabels> labels = Optional.empty();

    /** The epoch whose liveness check is yet to pass. */
    private Optional<Epoch> awaited = Optional.empty();

    /** @param unit present in a unit that {@code install} has created */
    ProgramWork(HangDetector detector, Optional<UnitRestarts> unit, Consumer<String> alerts) {
        this.detector = detector;
        this.unit = unit;
        this.alerts = alerts;
    }

    static ProgramWork unwatched() {
        return new ProgramWork(HangDetector.allOf(List.of()), Optional.empty(), _ -> {});
    }

    @Override
    public synchronized Registration reportTo(Membership membership) {
        channel = JobChannel.of(membership);
        report(unit.flatMap(UnitRestarts::earlierFailure));
        if (detector.timeToPass().isPresent()) {
            labels = Optional.of(new OwnLabels(membership, alerts));
            reporter = WorkReporter.of(membership);
            reportPass(0);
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
        labels.ifPresent(own -> own.setStillStarting(detector.timeToPass()));
        return detector.watch(epoch, () -> notePass(epoch), onFailure);
    }

    /** The program continues, but a command must not wait for a pass that can't come. */
    private synchronized void noteDefect(Optional<String> defect) {
        if (awaited.isPresent()) {
            reportDefect(defect);
            labels.ifPresent(own -> own.setStillStarting(defect.isEmpty() ? detector.timeToPass() : Optional.empty()));
        }
    }

    private void reportDefect(Optional<String> defect) {
        channel.setProblems(
                HostProblemKind.HOST_PROBLEM_KIND_PART_DOWN,
                defect.map(SanitizedText::of).stream().toList());
    }

    private synchronized void notePass(Epoch epoch) {
        if (awaited.equals(Optional.of(epoch))) {
            stopWaiting();
            report(Optional.empty());
            reportPass(epoch.number());
        }
    }

    /** The lease rules read the report, and commands the label. */
    private void reportPass(long epoch) {
        reporter.startedIn(epoch);
        labels.ifPresent(own -> own.set(GroupLabels.PASSED_EPOCH, Long.toString(epoch)));
    }

    @Override
    public synchronized void endTerm(Optional<String> failure) {
        stopWaiting();
        if (failure.isPresent()) {
            report(failure);
        }
    }

    private void stopWaiting() {
        awaited = Optional.empty();
        reportDefect(Optional.empty());
        labels.ifPresent(own -> own.setStillStarting(Optional.empty()));
    }

    private void report(Optional<String> failure) {
        channel.setProblems(
                HostProblemKind.HOST_PROBLEM_KIND_TERM_FAILED,
                failure.map(SanitizedText::of).stream().toList());
    }
}
