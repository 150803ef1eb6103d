package dev.coordinator.lease;

import dev.coordinator.lease.PoolJobState.Reporter;
import dev.coordinator.lease.ReportedJobs.ProblemKind;
import dev.coordinator.lease.ReportedJobs.ReportedProblem;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Read-only view of what the instances of a pool have reported about their scheduled jobs and their hosts.
 *
 * @param reports in order of id. Of an instance that has left, only its failure to start remains
 * @param heldForMillis remaining time in which the primary starts no run, in cluster time; 0 for no hold
 * @param changes those of the history that tell of runs that have gone wrong, oldest first
 * @param noInstanceCanStart whether the latest primary has failed to start its program, and every other live instance
 *     has failed too or has a doubt
 */
public record JobsView(
        List<InstanceReport> reports, long heldForMillis, List<Change> changes, boolean noInstanceCanStart) {

    public static final JobsView NONE = new JobsView(List.of(), 0, List.of(), false);

    /** The report of an instance. It holds the lease if the incarnation that has reported is the primary. */
    public record InstanceReport(InstanceId instance, boolean live, boolean holdsLease, ReportedJobs report) {

        /** The problems that still count. A process may survive its instance, and a failed start may have ended it. */
        public Stream<ReportedProblem> standingProblems() {
            return report.problems().stream()
                    .filter(problem -> live
                            || problem.kind() == ProblemKind.PROCESS_SURVIVES
                            || problem.kind() == ProblemKind.START_FAILED);
        }
    }

    static JobsView of(Pool pool, ClusterTime now) {
        PoolJobState state = pool.jobState();
        List<Change> events = pool.jobEvents();
        if (state.reporters().isEmpty() && events.isEmpty()) {
            return NONE;
        }
        return new JobsView(reportsOf(pool), state.ordersAt(now).holdForMillis(), events, noInstanceCanStart(pool));
    }

    /** Whether the instance has failed to start its program, or doubts that it could. */
    public boolean questionsStartOf(InstanceId instance) {
        return reports.stream()
                .anyMatch(each ->
                        each.instance().equals(instance) && each.report().questionsStart());
    }

    static List<InstanceReport> reportsOf(Pool pool) {
        return pool.jobState().reporters().stream()
                .flatMap(reporter ->
                        pool.instance(reporter.instance()).flatMap(each -> reportOf(each, reporter)).stream())
                .toList();
    }

    private static Optional<InstanceReport> reportOf(Instance instance, Reporter reporter) {
        ReportedJobs report = instance.hasLeft() ? startFailuresOf(reporter.report()) : reporter.report();
        boolean holdsLease = instance.pool()
                .epochHeldBy(instance.id(), reporter.incarnation())
                .isPresent();
        return report.isEmpty()
                ? Optional.empty()
                : Optional.of(new InstanceReport(instance.id(), instance.isLive(), holdsLease, report));
    }

    /** {@code coordctl run} exits if it can't start its program, and the operator still needs the reason. */
    private static ReportedJobs startFailuresOf(ReportedJobs report) {
        List<ReportedProblem> failures = report.problems().stream()
                .filter(problem -> problem.kind() == ProblemKind.START_FAILED)
                .toList();
        return new ReportedJobs(List.of(), List.of(), failures);
    }

    static boolean noInstanceCanStart(Pool pool) {
        PoolJobState state = pool.jobState();
        boolean hasPrimaryFailed = pool.lastPrimary()
                .flatMap(state::reporter)
                .filter(primary -> primary.report().has(ProblemKind.START_FAILED))
                .isPresent();
        return hasPrimaryFailed
                && pool.instances().stream()
                        .filter(Instance::isLive)
                        .allMatch(instance -> state.reporter(instance.id())
                                .filter(reporter -> reporter.report().questionsStart())
                                .isPresent());
    }
}
