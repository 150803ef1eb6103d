package dev.coordinator.cli.fleet;

import dev.coordinator.cli.command.UsageException;
import dev.coordinator.cli.fleet.EvenAssignment.HostChoice;
import dev.coordinator.cli.fleet.PoolStep.StepResult;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.v1.CordonRequest;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import dev.coordinator.v1.Suspension;
import dev.coordinator.v1.UncordonRequest;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "drain",
        description = {
            "Take a host out of all pools, or put it back. For a node, see 'coordctl cluster drain'.",
            "In each pool, a primary with the label hands over, and then the instances with the label are cordoned.",
            "A pool is left as it is if it has no other candidate, if it is paused and its primary would move, or if",
            "its primary doesn't stop. The exit status is then 1. It is safe to run the command again.",
        },
        footer = {
            "",
            "  coordctl drain --label host=web-3 --dry-run",
            "  coordctl drain --label host=web-3 --comment 'kernel update'",
            "  coordctl drain --label host=web-3 --undo",
        })
public final class DrainCommand extends FleetCommand {

    /** A switchover and the cordons, and both again for a pool that changes in the meantime. */
    private static final int MAX_ACTIONS = 5;

    private static final String NO_CANDIDATE = "no other instance can be primary";

    private String key = "";
    private String value = "";

    @Option(
            names = "--undo",
            order = 2,
            description = "End the cordons of this drain, and no others. Moves no primary.")
    private boolean undo;

    @Option(
            names = "--label",
            order = 1,
            required = true,
            paramLabel = "KEY=VALUE",
            description = "Label of the instances, such as host=web-3 or zone=b.")
    private String given = "";

    @Override
    void validate() {
        int equals = given.indexOf('=');
        if (equals < 1 || equals == given.length() - 1) {
            throw new UsageException("--label must be KEY=VALUE, such as host=web-3, not '" + given + "'.");
        }
        key = given.substring(0, equals);
        value = given.substring(equals + 1);
    }

    @Override
    String label() {
        return key;
    }

    @Override
    String mark() {
        return (undo ? "undo drain " : "drain ") + given;
    }

    private boolean isDrained(Instance instance) {
        return PoolMembers.isDrained(instance, given);
    }

    private boolean isOnHost(Instance instance) {
        return PoolMembers.host(instance, key).equals(value);
    }

    @Override
    Optional<String> instancesHeading() {
        return Optional.of(undo ? "UNCORDON" : "CORDON");
    }

    @Override
    Optional<String> missing(List<PoolMembers> pools) {
        return instances(pools).anyMatch(each -> isOnHost(each) || (undo && isDrained(each)))
                ? Optional.empty()
                : Optional.of(noInstanceWith(pools, Optional.of(value)));
    }

    @Override
    List<PoolStep> plan(List<PoolMembers> pools, Set<String> failed) {
        List<String> hosts = EvenAssignment.of(pools.stream().map(this::choice).toList());
        return IntStream.range(0, pools.size())
                .filter(index -> !failed.contains(pools.get(index).name()))
                .mapToObj(index -> undo ? undoStep(pools.get(index)) : step(pools.get(index), hosts.get(index)))
                .flatMap(Optional::stream)
                .toList();
    }

    /** Primaries that must move are spread over the other hosts, as far as priorities allow. */
    private HostChoice choice(PoolMembers pool) {
        String current =
                pool.primary().map(primary -> PoolMembers.host(primary, key)).orElse("");
        SortedSet<String> others = PoolMembers.hosts(successors(pool), key);
        return current.equals(value) && !others.isEmpty()
                ? new HostChoice(others.first(), others)
                : new HostChoice(current, Set.of());
    }

    /** The best candidates elsewhere. One without the label is the last choice, because it may be on this host. */
    private List<Instance> successors(PoolMembers pool) {
        List<Instance> others =
                candidates(pool).stream().filter(each -> !isOnHost(each)).toList();
        List<Instance> labelled = others.stream()
                .filter(each -> !PoolMembers.host(each, key).isEmpty())
                .toList();
        return PoolMembers.preferred(labelled.isEmpty() ? others : labelled);
    }

    /** What remains to be done in a pool; {@code host} is preferred for its primary. */
    private Optional<PoolStep> step(PoolMembers pool, String host) {
        List<Instance> open = pool.instances().stream()
                .filter(each -> isOnHost(each) && !each.hasCordon())
                .toList();
        Optional<Instance> primary = pool.primary().filter(this::isOnHost);
        if (open.isEmpty() && primary.isEmpty()) {
            return otherCordon(pool);
        }
        if (pool.pool().getPaused() && (primary.isPresent() || pool.primary().isEmpty())) {
            return Optional.of(PoolStep.of(pool.name(), StepResult.LEFT, "it is paused"));
        }
        Optional<Instance> successor = PoolMembers.best(successors(pool), key, host);
        // If the instances of the host can't be primary now, it is enough that another one may return.
        boolean takesCandidate = primary.isPresent() || open.stream().anyMatch(PoolMembers::isEligible);
        boolean keepsCandidate = takesCandidate
                ? successor.isPresent()
                : pool.instances().stream().anyMatch(each -> !isOnHost(each) && !each.hasCordon());
        if (!keepsCandidate) {
            return Optional.of(PoolStep.of(pool.name(), StepResult.LEFT, NO_CANDIDATE));
        }
        PoolStep step = PoolStep.of(pool.name(), StepResult.PLANNED, "").withInstances(ids(open));
        return Optional.of(primary.map(old -> step.withMove(old.getInstanceId(), successor.orElseThrow(), key))
                .orElse(step));
    }

    private Optional<PoolStep> undoStep(PoolMembers pool) {
        List<String> drained =
                ids(pool.instances().stream().filter(this::isDrained).toList());
        return drained.isEmpty()
                ? otherCordon(pool)
                : Optional.of(PoolStep.of(pool.name(), StepResult.PLANNED, "").withInstances(drained));
    }

    /** Reports a cordon with another reason. It is never replaced, so one that expires leaves the drain incomplete. */
    private Optional<PoolStep> otherCordon(PoolMembers pool) {
        return pool.instances().stream()
                .filter(each -> isOnHost(each) && each.hasCordon() && !isDrained(each))
                .max(Comparator.comparing(each -> each.getCordon().hasRemainingMs()))
                .map(each -> {
                    Suspension cordon = each.getCordon();
                    String note = each.getInstanceId() + " keeps its cordon by " + cordon.getActor()
                            + (cordon.getComment().isEmpty() ? "" : " (" + cordon.getComment() + ")");
                    return cordon.hasRemainingMs() && !undo
                            ? PoolStep.of(
                                    pool.name(),
                                    StepResult.LEFT,
                                    note + ", which ends in " + DurationText.rough(cordon.getRemainingMs()))
                            : PoolStep.of(pool.name(), StepResult.UNCHANGED, note);
                });
    }

    private static List<String> ids(List<Instance> instances) {
        return instances.stream().map(Instance::getInstanceId).toList();
    }

    @Override
    Optional<PoolStep> execute(PatientClient client, PoolStep planned) {
        if (!undo) {
            return drain(client, planned);
        }
        Optional<PoolStep> step = client.find(planned.pool())
                .flatMap(client::members)
                .flatMap(this::undoStep)
                .filter(current -> current.result() == StepResult.PLANNED);
        step.ifPresent(current -> uncordon(client, current));
        return step.map(current -> current.with(StepResult.DONE, ""));
    }

    /**
     * Decides each action by the current state of the pool. The switchover comes first: unlike a cordon, it renews the
     * lease while the primary stops, and is cancelled if it doesn't stop.
     */
    private Optional<PoolStep> drain(PatientClient client, PoolStep planned) {
        Handovers handovers = new Handovers(client, planned.pool());
        PoolStep done = PoolStep.of(planned.pool(), StepResult.DONE, "");
        Optional<PoolMembers> current = handovers.awaitEnd();
        for (int action = 0; action < MAX_ACTIONS && current.isPresent(); action++) {
            PoolMembers pool = current.get();
            if (!planned.from().isEmpty()
                    && pool.primary().filter(each -> !isOnHost(each)).isPresent()) {
                done = done.withMove(planned.from(), pool.primary().get(), key);
            }
            PoolStep next = step(pool, planned.host()).orElse(done);
            if (next.result() != StepResult.PLANNED) {
                return Optional.of(
                        done.with(next.result() == StepResult.LEFT ? StepResult.LEFT : StepResult.DONE, next.note()));
            }
            if (next.to().isEmpty()) {
                cordon(client, pool, next);
                done = done.withInstances(next.instances());
                current = handovers.awaitEnd();
            } else {
                current = handovers.switchOver(pool, next.to(), requestedBy(), comment());
            }
        }
        return Optional.empty();
    }

    /**
     * Cordons, and takes that back if the other candidates have gone since the pool was read. Of two drains at the
     * same time, at least one sees the cordons of the other here.
     */
    private void cordon(PatientClient client, PoolMembers before, PoolStep step) {
        for (String instance : step.instances()) {
            client.write(
                    PoolOperationsServiceGrpc.getCordonMethod(),
                    CordonRequest.newBuilder()
                            .setPool(step.pool())
                            .setInstanceId(instance)
                            .setRequestedBy(requestedBy())
                            .setComment(comment())
                            .build());
        }
        Predicate<PoolMembers> hasNoCandidate =
                pool -> pool.instances().stream().noneMatch(PoolMembers::isEligible);
        if (!hasNoCandidate.test(before)
                && client.members(before.pool()).filter(hasNoCandidate).isPresent()) {
            uncordon(client, step);
            throw new PoolLeftException(NO_CANDIDATE);
        }
    }

    private void uncordon(PatientClient client, PoolStep step) {
        for (String instance : step.instances()) {
            client.write(
                    PoolOperationsServiceGrpc.getUncordonMethod(),
                    UncordonRequest.newBuilder()
                            .setPool(step.pool())
                            .setInstanceId(instance)
                            .setRequestedBy(requestedBy())
                            .setComment(comment())
                            .build());
        }
    }
}
