package dev.coordinator.cli.fleet;

import dev.coordinator.cli.fleet.PoolStep.StepResult;
import dev.coordinator.command.UsageException;
import dev.coordinator.command.text.Formats;
import dev.coordinator.common.move.MovePlanner;
import dev.coordinator.v1.CordonRequest;
import dev.coordinator.v1.DrainStep;
import dev.coordinator.v1.DrainStepKind;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import dev.coordinator.v1.PreviewDrainRequest;
import dev.coordinator.v1.UncordonRequest;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "drain",
        description = {
            "Take a host out of all pools, or put it back. For a node, see 'coordctl cluster drain'.",
            "In each pool, a primary with the label hands over, and then the instances with the label are cordoned.",
            "A primary with a running scheduled job hands over when that run has ended. The next run waits for it.",
            "A pool is left as it is if it has no other candidate, if it is paused and its primary would move, or if",
            "its primary or its job doesn't stop. The exit status is then 1. It is safe to run the command again.",
        },
        footer = {
            "",
            "  coordctl drain --label host=web-3 --dry-run",
            "  coordctl drain --label host=web-3 --comment 'kernel update'",
            "  coordctl drain --label host=web-3 --undo",
        })
public final class DrainCommand extends NodePlanCommand {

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

    private boolean hasWarnedOfStandbys;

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
    Optional<String> missing(PoolWorkers workers, List<PoolMembers> pools) {
        return instances(pools).anyMatch(each -> isOnHost(each) || (undo && isDrained(each)))
                ? Optional.empty()
                : Optional.of(noInstanceWith(pools, Optional.of(value)));
    }

    @Override
    PreviewDrainRequest.Builder goal() {
        return PreviewDrainRequest.newBuilder().setLabel(given).setUndo(undo);
    }

    @Override
    void warnOf(NodePlan plan, List<PoolMembers> pools) {
        List<String> exposed = pools.stream()
                .map(PoolMembers::name)
                .filter(pool ->
                        plan.step(pool).filter(DrainStep::getLosesLastStandby).isPresent())
                .toList();
        if (!exposed.isEmpty() && !hasWarnedOfStandbys) {
            hasWarnedOfStandbys = true;
            context.printError("This drain leaves " + Formats.count(exposed.size(), "pool") + " without a standby"
                    + (exposed.size() == 1 ? ": " : ", such as ") + exposed.getFirst()
                    + ". Such a pool can't fail over.");
        }
    }

    @Override
    PoolStep describe(PoolMembers pool, DrainStep step, PoolStep bare) {
        List<String> instances = undo
                ? step.getInstanceIdsList()
                : pool.instances().stream()
                        .filter(each -> isOnHost(each) && !each.hasCordon())
                        .map(Instance::getInstanceId)
                        .toList();
        PoolStep planned = bare.withInstances(instances);
        String to = step.getKind() == DrainStepKind.DRAIN_STEP_KIND_SWITCH_OVER
                ? step.getInstanceIds(0)
                : step.getSuccessor();
        return pool.instance(to)
                .or(() -> undo ? Optional.empty() : pool.successor().filter(each -> !isOnHost(each)))
                .flatMap(successor -> pool.primary()
                        .filter(this::isOnHost)
                        .map(old -> planned.withMove(old.getInstanceId(), successor, key)))
                .orElse(planned);
    }

    @Override
    Optional<PoolStep> execute(PatientClient client, PoolStep planned) {
        if (!undo) {
            Handovers handovers = new Handovers(client, planned.pool(), interruptsJobs());
            return drain(client, planned, handovers).map(handovers::withKill);
        }
        return nextStep(client, planned.pool(), planned.to()).map(step -> {
            uncordon(client, step);
            return PoolStep.of(step.getPool(), StepResult.DONE, "").withInstances(step.getInstanceIdsList());
        });
    }

    /** Asks for the next step after each action, until the pool needs none. */
    private Optional<PoolStep> drain(PatientClient client, PoolStep planned, Handovers handovers) {
        PoolStep done = PoolStep.of(planned.pool(), StepResult.DONE, "");
        Optional<PoolMembers> current = handovers.awaitEnd();
        int actions = 0;
        while (actions < MAX_ACTIONS && current.isPresent()) {
            PoolMembers pool = current.get();
            if (!planned.from().isEmpty()
                    && pool.primary().filter(each -> !isOnHost(each)).isPresent()) {
                done = done.withMove(planned.from(), pool.primary().get(), key);
            }
            Optional<DrainStep> next = nextStepAfterJobs(client, pool, planned.to());
            if (next.isEmpty()) {
                return Optional.of(done);
            }
            DrainStep step = next.get();
            actions++;
            if (done.note().isEmpty()) {
                done = done.with(StepResult.DONE, step.getWarning());
            }
            switch (step.getKind()) {
                case DRAIN_STEP_KIND_SKIP -> {
                    return Optional.of(done.with(StepResult.LEFT, reason(step)));
                }
                case DRAIN_STEP_KIND_SWITCH_OVER -> current = switchOver(handovers, pool, step.getInstanceIds(0));
                case DRAIN_STEP_KIND_CORDON -> {
                    if (cordon(client, pool, step)) {
                        done = done.withInstances(step.getInstanceIdsList());
                    }
                    Optional<PoolMembers> cordoned = client.findMembers(pool.name());
                    cordoned.ifPresent(after -> requireCandidate(client, pool, after, step));
                    current = handovers.awaitEnd(cordoned);
                }
                case DRAIN_STEP_KIND_WAIT -> current = handovers.awaitEnd();
                case DRAIN_STEP_KIND_UNCORDON, DRAIN_STEP_KIND_UNSPECIFIED, UNRECOGNIZED ->
                    throw new PoolLeftException("this coordctl can't " + step.getText());
            }
        }
        return Optional.empty();
    }

    /** Returns false if the primary has changed, so that a cordon might hit it. */
    private boolean cordon(PatientClient client, PoolMembers before, DrainStep step) {
        boolean isComplete = true;
        for (String instance : step.getInstanceIdsList()) {
            isComplete &= client.writeIfSamePrimary(
                    PoolOperationsServiceGrpc.getCordonMethod(),
                    CordonRequest.newBuilder()
                            .setEpoch(before.pool().getPrimary().getEpoch())
                            .setPool(step.getPool())
                            .setInstanceId(instance)
                            .setRequestedBy(requestedBy())
                            .setComment(comment())
                            .build());
        }
        return isComplete;
    }

    /**
     * Takes the cordons back if the other candidates have gone since the pool was read. Of two drains at the same time, at
     * least one sees the cordons of the other here.
     */
    private void requireCandidate(PatientClient client, PoolMembers before, PoolMembers after, DrainStep step) {
        Predicate<PoolMembers> hasNoCandidate =
                pool -> pool.instances().stream().noneMatch(MovePlanner::isEligible);
        if (!hasNoCandidate.test(before) && hasNoCandidate.test(after)) {
            uncordon(client, step);
            throw new PoolLeftException(NO_CANDIDATE);
        }
    }

    private void uncordon(PatientClient client, DrainStep step) {
        for (String instance : step.getInstanceIdsList()) {
            client.write(
                    PoolOperationsServiceGrpc.getUncordonMethod(),
                    UncordonRequest.newBuilder()
                            .setPool(step.getPool())
                            .setInstanceId(instance)
                            .setRequestedBy(requestedBy())
                            .setComment(comment())
                            .build());
        }
    }
}
