package dev.coordinator.cli.fleet;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import dev.coordinator.cli.fleet.EvenAssignment.HostChoice;
import dev.coordinator.cli.fleet.PoolStep.StepResult;
import dev.coordinator.command.UsageException;
import dev.coordinator.common.move.MovePlanner;
import dev.coordinator.v1.Instance;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "rebalance",
        description = {
            "Even out the primaries over the hosts, with the fewest switchovers.",
            "A primary moves to any instance that is electable, on time and not cordoned, even one of lower priority.",
            "It stays while one of its scheduled jobs is running, if its pool is paused, or if failback would undo the",
            "move. If that keeps the hosts uneven, or a handover fails, the exit status is 1. No primary leaves its",
            "preferred site. It is safe to run the command again.",
        },
        footer = {
            "",
            "  coordctl rebalance --by host --dry-run",
            "  coordctl rebalance --by zone --prefix shard- --parallel 8",
        })
public final class RebalanceCommand extends FleetCommand {

    @Option(
            names = "--by",
            order = 1,
            required = true,
            paramLabel = "LABEL",
            description = "Label whose values get equal numbers of primaries, such as host or zone.")
    private String label = "";

    /**
     * Where a primary is, or will be after the running handover, and where it may move.
     *
     * @param obstacle why it may not move to the hosts of all candidates
     */
    private record Placement(PoolMembers pool, HostChoice choice, String obstacle) {}

    @Override
    void validate() {
        if (label.isEmpty() || label.contains("=")) {
            throw new UsageException("--by must be the name of a label, such as host, not '" + label + "'.");
        }
    }

    @Override
    String label() {
        return label;
    }

    @Override
    String mark() {
        return "rebalance by " + label;
    }

    @Override
    Optional<String> instancesHeading() {
        return Optional.empty();
    }

    @Override
    Optional<String> missing(PoolWorkers workers, List<PoolMembers> pools) {
        return instances(pools).allMatch(each -> PoolMembers.host(each, label).isEmpty())
                ? Optional.of(noInstanceWith(pools, Optional.empty()))
                : Optional.empty();
    }

    @Override
    List<PoolStep> plan(PoolWorkers workers, List<PoolMembers> pools, Set<String> failed) {
        // Even if jobs may be interrupted, none is if the other pools are enough.
        List<PoolStep> sparingJobs = plan(pools, failed, false);
        return interruptsJobs() && !only(StepResult.LEFT, sparingJobs).isEmpty()
                ? plan(pools, failed, true)
                : sparingJobs;
    }

    private List<PoolStep> plan(List<PoolMembers> pools, Set<String> failed, boolean movesJobs) {
        List<Placement> placements = pools.stream()
                .flatMap(pool -> placement(pool, failed.contains(pool.name()), movesJobs).stream())
                .toList();
        List<String> hosts =
                EvenAssignment.of(placements.stream().map(Placement::choice).toList());
        Multiset<String> loads = HashMultiset.create(hosts);
        return IntStream.range(0, hosts.size())
                .filter(index -> !failed.contains(placements.get(index).pool().name()))
                .mapToObj(index -> step(placements.get(index), hosts.get(index), loads))
                .flatMap(Optional::stream)
                .toList();
    }

    /** Empty for a pool whose primary is missing, or lacks the label. */
    private Optional<Placement> placement(PoolMembers pool, boolean hasFailed, boolean movesJobs) {
        return pool.successor()
                .or(pool::primary)
                .filter(primary -> !PoolMembers.host(primary, label).isEmpty())
                .map(primary -> {
                    Optional<String> obstacle =
                            hasFailed ? Optional.of("its move has failed") : obstacle(pool, movesJobs);
                    Set<String> allowed = obstacle.isPresent() ? Set.of() : PoolMembers.hosts(targets(pool), label);
                    return new Placement(
                            pool,
                            new HostChoice(PoolMembers.host(primary, label), allowed),
                            obstacle.orElse("failback would undo the move"));
                });
    }

    private static Optional<String> obstacle(PoolMembers pool, boolean movesJobs) {
        if (MovePlanner.isMoving(pool.pool())) {
            return Optional.of("a handover is running");
        }
        if (pool.pool().getPaused()) {
            return Optional.of("it is paused");
        }
        if (pool.pool().hasScheduledSwitchover()) {
            return Optional.of("a switchover is scheduled");
        }
        if (movesJobs) {
            return Optional.empty();
        }
        return pool.runningJob().map(job -> "its job " + job + " is running. Try again later, or use --interrupt-jobs");
    }

    private List<Instance> candidates(PoolMembers pool) {
        return pool.move().candidates(drained());
    }

    /** The candidates, or only those of the preferred site if the primary is there. */
    private List<Instance> allowedCandidates(PoolMembers pool) {
        return pool.primary().filter(pool.move()::isInPreferredSite).isPresent()
                ? candidates(pool).stream()
                        .filter(pool.move()::isInPreferredSite)
                        .toList()
                : candidates(pool);
    }

    /** Candidates that would stay primary. With failback, a primary of lower rank is left to that. */
    private List<Instance> targets(PoolMembers pool) {
        if (!pool.pool().getSettings().getFailback()) {
            return allowedCandidates(pool);
        }
        List<Instance> highest = highestRanked(pool);
        return pool.primary().filter(highest::contains).isPresent()
                ? candidates(pool).stream().filter(highest::contains).toList()
                : List.of();
    }

    /** The eligible instances that no other one outranks. */
    private static List<Instance> highestRanked(PoolMembers pool) {
        Comparator<Instance> rank = pool.move().byRank();
        List<Instance> eligible =
                pool.instances().stream().filter(MovePlanner::isEligible).toList();
        return eligible.stream()
                .min(rank)
                .map(best -> eligible.stream()
                        .filter(each -> rank.compare(each, best) == 0)
                        .toList())
                .orElse(List.of());
    }

    private Optional<PoolStep> step(Placement placement, String host, Multiset<String> loads) {
        PoolMembers pool = placement.pool();
        PoolStep planned = PoolStep.of(pool.name(), StepResult.PLANNED, "");
        String from = pool.pool().getPrimary().getInstanceId();
        if (pool.successor().isPresent()) {
            // It only waits, for example for a handover of an interrupted run.
            return Optional.of(planned.withMove("", pool.successor().get(), label));
        }
        if (!host.equals(placement.choice().current())) {
            String note = pool.runningJob()
                    .map(job -> "the handover interrupts the job " + job)
                    .orElse("");
            return targets(pool).stream()
                    .filter(each -> PoolMembers.host(each, label).equals(host))
                    .min(Comparator.comparing(Instance::getPriority, Comparator.reverseOrder())
                            .thenComparingInt(Instance::getRecentLosses))
                    .map(to -> planned.with(StepResult.PLANNED, note).withMove(from, to, label));
        }
        boolean shouldMove = PoolMembers.hosts(allowedCandidates(pool), label).stream()
                .anyMatch(other -> loads.count(host) - loads.count(other) > 1);
        return shouldMove
                ? Optional.of(PoolStep.of(pool.name(), StepResult.LEFT, placement.obstacle()))
                : Optional.empty();
    }

    @Override
    Optional<PoolStep> execute(PatientClient client, PoolStep step) {
        Handovers handovers = new Handovers(client, step.pool(), interruptsJobs());
        Optional<PoolMembers> current = handovers.awaitEnd();
        if (current.filter(pool -> stillApplies(step, pool)).isPresent()) {
            current = switchOver(handovers, current.get(), step.to());
        }
        return current.flatMap(PoolMembers::primary)
                .filter(primary -> primary.getInstanceId().equals(step.to()))
                .map(_ -> handovers.withKill(step.with(StepResult.DONE, step.note())));
    }

    private boolean stillApplies(PoolStep step, PoolMembers pool) {
        return pool.primary()
                        .filter(primary -> primary.getInstanceId().equals(step.from()))
                        .isPresent()
                && obstacle(pool, interruptsJobs()).isEmpty()
                && pool.instance(step.to()).filter(targets(pool)::contains).isPresent();
    }
}
