package dev.coordinator.cli.fleet;

import dev.coordinator.cli.command.UsageException;
import dev.coordinator.cli.fleet.PoolStep.StepResult;
import dev.coordinator.cli.text.Formats;
import dev.coordinator.v1.CordonRequest;
import dev.coordinator.v1.DrainStep;
import dev.coordinator.v1.DrainStepKind;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.OverviewServiceGrpc;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import dev.coordinator.v1.PreviewDrainRequest;
import dev.coordinator.v1.UncordonRequest;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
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

    @Mixin
    private final JobWait jobWait = new JobWait();

    /** From the latest plan for all pools. The plan for one pool doesn't see the cordons of the others. */
    private volatile String drainedLabels = "";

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

    private PreviewDrainRequest.Builder request() {
        return PreviewDrainRequest.newBuilder()
                .setLabel(given)
                .setUndo(undo)
                .setPrefix(prefix())
                .setInterruptJobs(interruptsJobs())
                .setHoldsJobs(true);
    }

    /** Asks a node for the plan. Pools that wait for a job come last, so that they don't hold up the others. */
    @Override
    List<PoolStep> plan(PoolWorkers workers, List<PoolMembers> pools, Set<String> failed) {
        NodePlan plan = workers.call(client -> NodePlan.read(client, request().build(), pools));
        drainedLabels = plan.drainedLabels();
        warnOfLastStandbys(plan, pools);
        return pools.stream()
                .filter(pool -> !failed.contains(pool.name()))
                .sorted(Comparator.comparing(pool -> plan.step(pool.name())
                        .flatMap(step -> awaitedJob(pool, step))
                        .isPresent()))
                .flatMap(pool -> plan
                        .step(pool.name())
                        .map(step -> describe(pool, step))
                        .or(() -> plan.note(pool.name())
                                .map(note -> PoolStep.of(pool.name(), StepResult.UNCHANGED, note)))
                        .stream())
                .toList();
    }

    private void warnOfLastStandbys(NodePlan plan, List<PoolMembers> pools) {
        List<String> exposed = pools.stream()
                .map(PoolMembers::name)
                .filter(pool ->
                        plan.step(pool).filter(DrainStep::getLosesLastStandby).isPresent())
                .toList();
        if (!exposed.isEmpty() && !hasWarnedOfStandbys) {
            hasWarnedOfStandbys = true;
            context.printError("This drain leaves " + Formats.count(exposed.size(), "pool") + " without a standby"
                    + (exposed.size() == 1 ? ": " : ", such as ") + exposed.get(0) + ". Such a pool can't fail over.");
        }
    }

    /** What this step and the later ones of its pool will do. */
    private PoolStep describe(PoolMembers pool, DrainStep step) {
        if (step.getKind() == DrainStepKind.DRAIN_STEP_KIND_SKIP) {
            return PoolStep.of(pool.name(), StepResult.LEFT, reason(step));
        }
        String note = awaitedJob(pool, step)
                .map(job -> "it waits for the end of the job " + job)
                .orElse(step.getWarning());
        List<String> instances = undo
                ? step.getInstanceIdsList()
                : pool.instances().stream()
                        .filter(each -> isOnHost(each) && !each.hasCordon())
                        .map(Instance::getInstanceId)
                        .toList();
        PoolStep planned = PoolStep.of(pool.name(), StepResult.PLANNED, note).withInstances(instances);
        String to = step.getKind() == DrainStepKind.DRAIN_STEP_KIND_SWITCH_OVER
                ? step.getInstanceIds(0)
                : step.getSuccessor();
        return pool.instance(to)
                .or(() -> pool.successor().filter(each -> !undo && !isOnHost(each)))
                .flatMap(successor -> pool.primary()
                        .filter(this::isOnHost)
                        .map(old -> planned.withMove(old.getInstanceId(), successor, key)))
                .orElse(planned);
    }

    private static String reason(DrainStep skipped) {
        return skipped.getText() + (skipped.getRemedy().isEmpty() ? "" : ". " + skipped.getRemedy());
    }

    /** A node of release 1.0 plans a switchover even during a job, so this looks at the pool too. */
    private Optional<String> awaitedJob(PoolMembers pool, DrainStep step) {
        if (step.getKind() == DrainStepKind.DRAIN_STEP_KIND_SWITCH_OVER && !interruptsJobs()) {
            return pool.runningJob();
        }
        return Optional.of(step.getJob()).filter(job -> !job.isEmpty());
    }

    private Optional<DrainStep> nextStep(PatientClient client, PoolStep planned) {
        PreviewDrainRequest request = request()
                .setPool(planned.pool())
                .setDrainedLabels(drainedLabels)
                .setPlannedSuccessor(planned.to())
                .build();
        return client.read(OverviewServiceGrpc.getPreviewDrainMethod(), request).getStepsList().stream()
                .findFirst();
    }

    @Override
    Optional<PoolStep> execute(PatientClient client, PoolStep planned) {
        if (!undo) {
            return drain(client, planned);
        }
        return nextStep(client, planned).map(step -> {
            uncordon(client, step);
            return PoolStep.of(step.getPool(), StepResult.DONE, "").withInstances(step.getInstanceIdsList());
        });
    }

    /** Asks for the next step after each action, until the pool needs none. */
    private Optional<PoolStep> drain(PatientClient client, PoolStep planned) {
        Handovers handovers = new Handovers(client, planned.pool());
        PoolStep done = PoolStep.of(planned.pool(), StepResult.DONE, "");
        Optional<PoolMembers> current = handovers.awaitEnd();
        int actions = 0;
        while (actions < MAX_ACTIONS && current.isPresent()) {
            PoolMembers pool = current.get();
            if (!planned.from().isEmpty()
                    && pool.primary().filter(each -> !isOnHost(each)).isPresent()) {
                done = done.withMove(planned.from(), pool.primary().get(), key);
            }
            Optional<DrainStep> next = nextStep(client, planned);
            if (next.isEmpty()) {
                return Optional.of(done);
            }
            DrainStep step = next.get();
            Optional<String> job = awaitedJob(pool, step);
            if (job.isPresent()) {
                holdBack(client, step, job.get());
                throw new PoolWaitsException();
            }
            actions++;
            if (done.note().isEmpty()) {
                done = done.with(StepResult.DONE, step.getWarning());
            }
            switch (step.getKind()) {
                case DRAIN_STEP_KIND_SKIP -> {
                    return Optional.of(done.with(StepResult.LEFT, reason(step)));
                }
                case DRAIN_STEP_KIND_SWITCH_OVER ->
                    current = handovers.switchOver(pool, step.getInstanceIds(0), requestedBy(), comment());
                case DRAIN_STEP_KIND_CORDON -> {
                    cordon(client, pool, step);
                    done = done.withInstances(step.getInstanceIdsList());
                    current = handovers.awaitEnd();
                }
                case DRAIN_STEP_KIND_WAIT -> current = handovers.awaitEnd();
                case DRAIN_STEP_KIND_UNCORDON, DRAIN_STEP_KIND_UNSPECIFIED, UNRECOGNIZED ->
                    throw new PoolLeftException("this coordctl can't " + step.getText());
            }
        }
        return Optional.empty();
    }

    /** Holds back the job's next run, unless the time for jobs is over. */
    private void holdBack(PatientClient client, DrainStep step, String job) {
        if (jobWait.isOver(context.time())) {
            throw new PoolLeftException("its job " + job + " is still running. Drain again later, or use "
                    + "--wait-for-jobs or --interrupt-jobs");
        }
        if (step.getHoldJobs()) {
            holdJobs(client, step.getPool());
        }
    }

    /**
     * Cordons, and takes that back if the other candidates have gone since the pool was read. Of two drains at the
     * same time, at least one sees the cordons of the other here.
     */
    private void cordon(PatientClient client, PoolMembers before, DrainStep step) {
        for (String instance : step.getInstanceIdsList()) {
            client.write(
                    PoolOperationsServiceGrpc.getCordonMethod(),
                    CordonRequest.newBuilder()
                            .setPool(step.getPool())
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
