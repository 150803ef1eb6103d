package dev.coordinator.server.api.move;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import dev.coordinator.server.api.jobstatus.JobTiming;
import dev.coordinator.server.api.move.EvenAssignment.HostChoice;
import dev.coordinator.server.api.move.MovePlanner.JobCare;
import dev.coordinator.v1.DrainStep;
import dev.coordinator.v1.Instance;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Equal numbers of primaries on all hosts. First {@link #add} all pools, and {@link #assign} their hosts. */
final class RebalanceGoal implements MoveGoal {

    private final JobCare jobs;
    private final FleetCensus census;
    private final Predicate<String> mustStay;
    private final List<Placement> placements = new ArrayList<>();
    private final Map<String, String> assigned = new HashMap<>();
    private final Multiset<String> loads = HashMultiset.create();

    /**
     * Where a primary is, or will be after the running handover.
     *
     * @param targets the hosts to which it may move, apart from its jobs
     */
    private record Placement(String pool, String host, Set<String> targets, boolean hasBusyJob) {}

    /** @param mustStay by name: whether the primary of a pool stays where it is */
    RebalanceGoal(JobCare jobs, FleetCensus census, Predicate<String> mustStay) {
        this.jobs = jobs;
        this.census = census;
        this.mustStay = mustStay;
    }

    /** Adds a pool, unless its primary is missing or lacks the label. */
    void add(MovePlanner pool) {
        String name = pool.pool().getName();
        String host = pool.nextPrimary().or(pool::primary).map(census::hostOf).orElse("");
        boolean stays =
                mustStay.test(name) || pool.isMoving() || pool.obstacle().isPresent();
        if (!host.isEmpty()) {
            Set<String> targets = stays ? Set.of() : hostsOf(targets(pool));
            placements.add(new Placement(
                    name, host, targets, JobTiming.busyJob(pool.pool()).isPresent()));
        }
    }

    /** Chooses the host of each pool. Even if jobs may be interrupted, none is if the other pools are enough. */
    void assign() {
        assign(false);
        boolean isHeldUpByJob =
                placements.stream().anyMatch(each -> each.hasBusyJob() && isUneven(each.host(), each.targets()));
        if (isHeldUpByJob && jobs == JobCare.INTERRUPT) {
            assign(true);
        }
        placements.clear();
    }

    private void assign(boolean movesJobs) {
        List<String> hosts = EvenAssignment.of(placements.stream()
                .map(each -> new HostChoice(each.host(), each.hasBusyJob() && !movesJobs ? Set.of() : each.targets()))
                .toList());
        loads.clear();
        loads.addAll(hosts);
        for (int index = 0; index < hosts.size(); index++) {
            assigned.put(placements.get(index).pool(), hosts.get(index));
        }
    }

    private boolean isUneven(String host, Set<String> others) {
        return others.stream().anyMatch(other -> loads.count(host) - loads.count(other) > 1);
    }

    @Override
    public Optional<DrainStep.Builder> first(MovePlanner pool) {
        String host = assigned.get(pool.pool().getName());
        if (host == null) {
            return Optional.empty();
        }
        if (pool.isMoving()) {
            return pool.nextPrimary().map(next -> pool.awaitHandover().setSuccessor(next.getInstanceId()));
        }
        if (!pool.primary().map(census::hostOf).orElse(host).equals(host)) {
            return targets(pool).stream()
                    .filter(each -> census.hostOf(each).equals(host))
                    .min(Comparator.comparing(Instance::getPriority, Comparator.reverseOrder())
                            .thenComparingInt(Instance::getRecentLosses))
                    .flatMap(to -> next(pool, to.getInstanceId()));
        }
        return isUneven(host, hostsOf(allowedCandidates(pool)))
                ? Optional.of(MovePlanner.skip(whyItStays(pool)))
                : Optional.empty();
    }

    private String whyItStays(MovePlanner pool) {
        return pool.obstacle()
                .or(() -> JobTiming.busyJob(pool.pool())
                        .filter(_ -> jobs != JobCare.INTERRUPT)
                        .map(job -> "its job " + job + " is running. Try again later, or use --interrupt-jobs"))
                .orElse("failback would undo the move");
    }

    @Override
    public Optional<DrainStep.Builder> next(MovePlanner pool, String successor) {
        if (pool.pool().getPrimary().getInstanceId().equals(successor)) {
            return Optional.empty();
        }
        if (pool.instance(successor).filter(targets(pool)::contains).isEmpty()) {
            return Optional.of(MovePlanner.skip(successor + " can no longer take over"));
        }
        return pool.obstacle()
                .map(MovePlanner::skip)
                .or(() -> Optional.of(pool.switchOver(successor, "switch over to " + successor, jobs)));
    }

    private Set<String> hostsOf(List<Instance> instances) {
        return instances.stream()
                .map(census::hostOf)
                .filter(host -> !host.isEmpty())
                .collect(Collectors.toUnmodifiableSet());
    }

    /** The candidates, or only those of the preferred site if the primary is there. */
    private List<Instance> allowedCandidates(MovePlanner pool) {
        boolean staysInSite = pool.primary().filter(pool::isInPreferredSite).isPresent();
        return pool.candidates(census.drainedLabels()).stream()
                .filter(each -> !staysInSite || pool.isInPreferredSite(each))
                .toList();
    }

    /** Candidates that would stay primary. With failback, a primary of lower rank is left to that. */
    private List<Instance> targets(MovePlanner pool) {
        if (!pool.pool().getSettings().getFailback()) {
            return allowedCandidates(pool);
        }
        Optional<Instance> best =
                pool.instances().stream().filter(MovePlanner::isEligible).min(pool.byRank());
        Predicate<Instance> ranksHighest = each ->
                best.filter(other -> pool.byRank().compare(each, other) == 0).isPresent();
        return pool.primary().filter(ranksHighest).isPresent()
                ? allowedCandidates(pool).stream().filter(ranksHighest).toList()
                : List.of();
    }
}
