package dev.coordinator.host.startcheck;

import com.google.common.base.CharMatcher;
import com.google.common.collect.Comparators;
import dev.coordinator.client.Membership;
import dev.coordinator.client.Registration;
import dev.coordinator.client.internal.ElectionVeto;
import dev.coordinator.client.internal.job.JobChannel;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.time.Time;
import dev.coordinator.v1.HostProblemKind;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * What one instance knows about its ability to start its program, and reports to the cluster. Safe for use by any
 * thread; no method blocks.
 *
 * <p>A <i>doubt</i> is an obstacle that the periodic check has found. It is only reported. A <i>failure</i> is a start
 * that was tried in vain. If it still stands when the term as primary ends, the instance is unelectable until the check
 * has seen its cause disappear. The check may be wrong, so the instance also tries again after a growing delay, unless that
 * could take a running program from another host.
 */
public final class StartReadiness implements StartChecker.CheckedProgram {

    static final Duration FIRST_RETRY_DELAY = Duration.ofSeconds(5);
    static final Duration MAX_RETRY_DELAY = Duration.ofMinutes(5);

    /** How long a failure is still reported when the instance is electable again, unless it tries again. */
    static final Duration REPORT_DURATION = Duration.ofHours(1);

    private static final CharMatcher DIGITS = CharMatcher.inRange('0', '9');

    /** @param isExplained whether the check has seen an obstacle */
    private record FailedStart(String reason, long nanos, boolean isExplained) {}

    private final StartChecker checker;
    private final ProcessNeed processNeed;
    private final boolean alwaysRetries;
    private final Consumer<String> alerts;
    private final Time time;

    private List<StartNeed> needs;
    private JobChannel channel = new JobChannel(_ -> {});
    private ElectionVeto veto = _ -> {};
    private BooleanSupplier hasOtherPrimary = () -> false;
    private Optional<String> doubt = Optional.empty();
    private List<String> doubtsOfGroup = List.of();
    private Optional<FailedStart> failure = Optional.empty();
    private Optional<FailedStart> earlierFailure = Optional.empty();
    private boolean isUnelectable;
    private int failedTerms;

    /** @param alwaysRetries for a job, and if a hook runs before the program and may provide what a standby lacks */
    public StartReadiness(
            StartChecker checker,
            ProcessNeed processNeed,
            List<StartNeed> needs,
            boolean alwaysRetries,
            Consumer<String> alerts,
            Time time) {
        this.checker = checker;
        this.processNeed = processNeed;
        this.needs = needs;
        this.alwaysRetries = alwaysRetries;
        this.alerts = alerts;
        this.time = time;
    }

    /** Checks periodically and reports through this membership, until the registration is closed. */
    public Registration reportTo(Membership membership) {
        reportTo(
                JobChannel.of(membership),
                ElectionVeto.of(membership),
                () -> OtherPrimary.of(membership).isPresent());
        Registration checks = checker.watch(this);
        return () -> {
            checks.close();
            reportTo(new JobChannel(_ -> {}), _ -> {}, () -> false);
        };
    }

    public synchronized void reportTo(JobChannel newChannel, ElectionVeto newVeto, BooleanSupplier otherPrimary) {
        hasOtherPrimary = otherPrimary;
        channel = newChannel;
        veto = newVeto;
        publish();
    }

    /** Changes the needs of the program. What is known about the former ones no longer counts. */
    public synchronized void setNeeds(List<StartNeed> latest) {
        if (!latest.equals(needs)) {
            needs = latest;
            checker.noteNewNeeds();
            doubt = Optional.empty();
            succeeded();
        }
    }

    @Override
    public synchronized List<StartNeed> needs() {
        return Stream.concat(Stream.of(processNeed), needs.stream()).toList();
    }

    /** Reports these doubts beside its own. */
    public synchronized void setDoubtsOfGroup(List<String> doubts) {
        doubtsOfGroup = doubts;
        publish();
    }

    /** The obstacle that the check has found. */
    public synchronized Optional<String> doubt() {
        return doubt;
    }

    /** Notes that the instance is about to find out whether it can start. */
    public synchronized void beginTerm() {
        if (doubt.isEmpty()) {
            earlierFailure = Optional.empty();
        }
        publish();
    }

    /** Notes a start that was tried in vain. */
    public synchronized void failed(String reason) {
        failure = Optional.of(new FailedStart(SanitizedText.of(reason), time.nanoTime(), doubt.isPresent()));
        checker.distrustResults();
        publish();
    }

    /** Notes that the program was started. */
    public synchronized void succeeded() {
        failedTerms = 0;
        earlierFailure = Optional.empty();
        withdrawFailure();
        publish();
    }

    /** The reason of the failure that stands. */
    public synchronized Optional<String> failure() {
        return failure.map(FailedStart::reason);
    }

    /** The same, unless the check has seen a cause. Then it can also see the repair. */
    public synchronized Optional<String> unexplainedFailure() {
        return failure.filter(standing -> !standing.isExplained()).map(FailedStart::reason);
    }

    /** Makes the instance unelectable if a failure stands, and returns whether one does. */
    public synchronized boolean endTerm() {
        failure.ifPresent(standing -> {
            failure = Optional.of(new FailedStart(standing.reason(), time.nanoTime(), standing.isExplained()));
            failedTerms++;
            isUnelectable = true;
            veto.setVeto(Optional.of("can't start its program: " + standing.reason()));
            alerts.accept(
                    "This instance is unelectable, because it can't start the program: " + standing.reason() + ".");
        });
        return failure.isPresent();
    }

    /** Whether the cluster has received what was reported. */
    public synchronized boolean isDelivered() {
        return channel.isDelivered();
    }

    @Override
    public synchronized void checked(Optional<String> obstacle, long begunNanos) {
        if (failure.filter(standing -> begunNanos - standing.nanos() <= 0).isPresent()) {
            return; // The result may be older than the failure.
        }
        noteDoubt(obstacle.map(SanitizedText::of));
        failure.ifPresent(standing -> reconsider(standing, obstacle.isPresent()));
        earlierFailure = earlierFailure.filter(last -> isStillReported(last, obstacle.isPresent()));
        publish();
    }

    /** A failure ends with time. */
    @Override
    public synchronized boolean awaitsRounds() {
        return failure.isPresent() || earlierFailure.isPresent();
    }

    /** While its cause stands, the failure of a program keeps a failback away from this host. */
    private boolean isStillReported(FailedStart last, boolean hasObstacle) {
        boolean isRecent = time.since(last.nanos()).compareTo(REPORT_DURATION) < 0;
        return last.isExplained() ? hasObstacle && (isRecent || !alwaysRetries) : isRecent;
    }

    /** A reason may contain the id of a process, and another id is no news. */
    private void noteDoubt(Optional<String> latest) {
        if (latest.map(DIGITS::removeFrom).equals(doubt.map(DIGITS::removeFrom))) {
            return;
        }
        if (failure.isEmpty()) {
            alerts.accept(latest.map(reason -> "The program may fail to start on this host: " + reason + ".")
                    .orElse("Nothing stands in the way of starting the program any more."));
        }
        doubt = latest;
    }

    private void reconsider(FailedStart standing, boolean hasObstacle) {
        boolean isRetryDue = time.since(standing.nanos()).compareTo(retryDelay()) >= 0;
        if (!hasObstacle && standing.isExplained()) {
            withdrawFailure();
        } else if (isRetryDue && (!hasObstacle || alwaysRetries || !hasOtherPrimary.getAsBoolean())) {
            earlierFailure = isUnelectable ? Optional.of(standing) : Optional.empty();
            withdrawFailure();
        } else if (hasObstacle) {
            failure = Optional.of(new FailedStart(standing.reason(), standing.nanos(), true));
        }
    }

    private Duration retryDelay() {
        Duration doubled = FIRST_RETRY_DELAY.multipliedBy(1L << Math.clamp(failedTerms - 1, 0, 20));
        return Comparators.min(doubled, MAX_RETRY_DELAY);
    }

    private void withdrawFailure() {
        failure = Optional.empty();
        if (isUnelectable) {
            isUnelectable = false;
            veto.setVeto(Optional.empty());
            alerts.accept("This instance may try to start the program again.");
        }
    }

    private void publish() {
        // Otherwise each new attempt would end the alert.
        Optional<String> shownFailure = failure.or(
                        () -> earlierFailure.filter(last -> last.isExplained() && doubt.isPresent()))
                .map(FailedStart::reason);
        Optional<String> shownDoubt = shownFailure.isPresent()
                ? Optional.empty()
                : doubt.or(() -> earlierFailure.map(last -> "its last start has failed: " + last.reason()));
        channel.setProblems(
                HostProblemKind.HOST_PROBLEM_KIND_START_FAILED,
                shownFailure.stream().toList());
        channel.setProblems(
                HostProblemKind.HOST_PROBLEM_KIND_START_DOUBTED,
                Stream.concat(doubtsOfGroup.stream(), shownDoubt.stream()).toList());
    }
}
