package dev.coordinator.cli.daemon.run;

import dev.coordinator.cli.daemon.guard.SupervisedWork;
import dev.coordinator.cli.daemon.liveness.HangDetector;
import dev.coordinator.cli.text.SanitizedText;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Membership;
import dev.coordinator.client.Registration;
import dev.coordinator.client.internal.job.JobChannel;
import dev.coordinator.v1.HostProblemKind;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The work of a program, which its guard starts. This watches it for hangs, and keeps a failback away after a failed term. */
final class ProgramWork implements SupervisedWork {

    private final HangDetector detector;
    private final Optional<String> earlierFailure;

    private JobChannel channel = new JobChannel(report -> {});

    /** @param earlierFailure present if systemd has restarted coordctl because the program had failed */
    ProgramWork(HangDetector detector, Optional<String> earlierFailure) {
        this.detector = detector;
        this.earlierFailure = earlierFailure;
    }

    static ProgramWork unwatched() {
        return new ProgramWork(HangDetector.allOf(List.of()), Optional.empty());
    }

    @Override
    public Registration reportTo(Membership membership) {
        channel = JobChannel.of(membership);
        report(earlierFailure);
        return () -> {};
    }

    @Override
    public boolean beginTerm() {
        report(Optional.empty());
        return true;
    }

    @Override
    public Registration run(Epoch epoch, Consumer<String> onFailure) {
        return detector.watch(epoch, onFailure);
    }

    @Override
    public void endTerm(Optional<String> failure) {
        report(failure);
    }

    private void report(Optional<String> failure) {
        channel.setProblems(
                HostProblemKind.HOST_PROBLEM_KIND_TERM_FAILED,
                failure.map(SanitizedText::of).stream().toList());
    }
}
