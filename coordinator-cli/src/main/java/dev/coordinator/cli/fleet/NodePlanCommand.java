package dev.coordinator.cli.fleet;

import dev.coordinator.cli.fleet.PoolStep.StepResult;
import dev.coordinator.command.OldNode;
import dev.coordinator.v1.ClusterServiceGrpc;
import dev.coordinator.v1.DrainStep;
import dev.coordinator.v1.DrainStepKind;
import dev.coordinator.v1.HoldJobsRequest;
import dev.coordinator.v1.JobServiceGrpc;
import dev.coordinator.v1.OverviewServiceGrpc;
import dev.coordinator.v1.PreviewDrainRequest;
import dev.coordinator.v1.PreviewDrainResponse;
import dev.coordinator.v1.StatusRequest;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Mixin;

/** Command that moves primaries by the plan of a node, and spares their scheduled jobs. */
abstract class NodePlanCommand extends FleetCommand {

    /** One hold is enough for idle jobs, unless the primary changes or the requests are very slow. */
    private static final int MAX_HOLDS = 5;

    @Mixin
    private final JobWait jobWait = new JobWait();

    /** From the latest plan for all pools. The plan for one pool doesn't see the cordons of the others. */
    private volatile String drainedLabels = "";

    /** The part of a request that says where the primaries move. */
    abstract PreviewDrainRequest.Builder goal();

    /** Adds to a planned step what it and the later ones of its pool will do. */
    abstract PoolStep describe(PoolMembers pool, DrainStep step, PoolStep planned);

    /** Prints what the operator should know about a plan. */
    void warnOf(NodePlan plan, List<PoolMembers> pools) {}

    @Override
    final void requireSupportedNode(PoolWorkers workers) {
        // An old node may plan a switchover during a job, or leave out pools.
        OldNode.refuse(workers.call(
                client -> client.read(ClusterServiceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance())));
    }

    private static PreviewDrainResponse preview(PatientClient client, PreviewDrainRequest request) {
        return client.read(OverviewServiceGrpc.getPreviewDrainMethod(), request);
    }

    private PreviewDrainRequest.Builder request() {
        return goal().setPrefix(prefix()).setInterruptJobs(interruptsJobs()).setHoldsJobs(true);
    }

    /** Pools that wait for a job come last, so that they don't hold up the others. */
    @Override
    final List<PoolStep> plan(PoolWorkers workers, List<PoolMembers> pools, Set<String> failed) {
        NodePlan plan = workers.call(
                client -> NodePlan.read(page -> preview(client, page), request().build()));
        drainedLabels = plan.drainedLabels();
        warnOf(plan, pools);
        return pools.stream()
                .filter(pool -> !failed.contains(pool.name()))
                .sorted(Comparator.comparing(pool -> plan.step(pool.name())
                        .flatMap(NodePlanCommand::awaitedJob)
                        .isPresent()))
                .flatMap(pool -> plan
                        .step(pool.name())
                        .map(step -> toPoolStep(pool, step))
                        .or(() -> plan.note(pool.name())
                                .map(note -> PoolStep.of(pool.name(), StepResult.UNCHANGED, note)))
                        .stream())
                .toList();
    }

    private PoolStep toPoolStep(PoolMembers pool, DrainStep step) {
        if (step.getKind() == DrainStepKind.DRAIN_STEP_KIND_SKIP) {
            return PoolStep.of(pool.name(), StepResult.LEFT, reason(step));
        }
        String note = awaitedJob(step)
                .map(job -> "it waits for the end of the job " + job)
                .orElse(step.getWarning());
        return describe(pool, step, PoolStep.of(pool.name(), StepResult.PLANNED, note));
    }

    static String reason(DrainStep skipped) {
        return skipped.getText() + (skipped.getRemedy().isEmpty() ? "" : ". " + skipped.getRemedy());
    }

    private static Optional<String> awaitedJob(DrainStep step) {
        return step.getJob().isEmpty() ? Optional.empty() : Optional.of(step.getJob());
    }

    /**
     * The next step of a pool; empty if it needs none.
     *
     * @param successor the instance that is chosen if no other one is better; may be empty
     */
    final Optional<DrainStep> nextStep(PatientClient client, String pool, String successor) {
        PreviewDrainRequest request = request()
                .setPool(pool)
                .setDrainedLabels(drainedLabels)
                .setPlannedSuccessor(successor)
                .build();
        return preview(client, request).getStepsList().stream().findFirst();
    }

    /**
     * As {@link #nextStep}, once that step cuts off no job. Holds back the jobs of the pool if the node asks for it.
     *
     * @throws PoolWaitsException while a job is busy
     * @throws PoolLeftException if the time for jobs is over
     */
    final Optional<DrainStep> nextStepAfterJobs(PatientClient client, PoolMembers pool, String successor) {
        for (int holds = 0; holds < MAX_HOLDS; holds++) {
            Optional<DrainStep> next = nextStep(client, pool.name(), successor);
            boolean needsHold = next.filter(DrainStep::getHoldJobs).isPresent();
            if (needsHold && pool.runningJob().isEmpty()) {
                holdJobs(client, pool.name());
                continue; // A run may have started before the hold.
            }
            Optional<String> job = next.flatMap(NodePlanCommand::awaitedJob);
            if (job.isEmpty()) {
                return next;
            }
            if (jobWait.isOver(context.time())) {
                throw new PoolLeftException("its job " + job.get()
                        + " is still running. Try again later, or use --wait-for-jobs or --interrupt-jobs");
            }
            if (needsHold) {
                holdJobs(client, pool.name());
            }
            throw new PoolWaitsException();
        }
        throw new PoolLeftException("its jobs can't be held back. Try again, or use --interrupt-jobs");
    }

    /** Lets the primary start no run for a while, so that it can be moved between two runs. */
    private void holdJobs(PatientClient client, String pool) {
        client.write(
                JobServiceGrpc.getHoldJobsMethod(),
                HoldJobsRequest.newBuilder()
                        .setPool(pool)
                        .setRequestedBy(requestedBy())
                        .setComment(comment())
                        .build());
    }
}
