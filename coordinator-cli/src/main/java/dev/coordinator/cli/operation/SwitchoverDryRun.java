package dev.coordinator.cli.operation;

import dev.coordinator.cli.command.ExitStatus;
import dev.coordinator.cli.connection.ClusterClient;
import dev.coordinator.cli.connection.PoolQueries;
import dev.coordinator.cli.text.HumanDuration;
import dev.coordinator.v1.ExplainRequest;
import dev.coordinator.v1.ExplainResponse;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.PoolState;
import dev.coordinator.v1.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Dry run of a switchover: its result if it were requested now, derived from reads only.
 *
 * @param rejectionReason the stable error reason with which it would be rejected; empty if it would be accepted
 * @param sentences what would happen, or why it would be rejected
 * @param successor the new primary; empty if it would be rejected
 */
record SwitchoverDryRun(String rejectionReason, List<String> sentences, String successor, ExplainResponse explanation) {

    SwitchoverDryRun {
        sentences = List.copyOf(sentences);
    }

    /** @param to the requested new primary; empty for the best candidate */
    static SwitchoverDryRun of(ClusterClient cluster, String pool, String to) {
        ExplainResponse explanation = cluster.read(
                PoolServiceGrpc.getExplainMethod(),
                ExplainRequest.newBuilder().setPool(pool).build());
        String successor = to.isEmpty() ? explanation.getHandoverTo() : to;
        Optional<Instance> instance =
                successor.isEmpty() ? Optional.empty() : PoolQueries.findInstance(cluster, pool, successor);
        return evaluate(explanation, to, successor, instance);
    }

    /** Same checks as in the cluster, in the same order. */
    private static SwitchoverDryRun evaluate(
            ExplainResponse explanation, String to, String successor, Optional<Instance> instance) {
        Pool pool = explanation.getPool();
        if (pool.getState() == PoolState.POOL_STATE_DELETED) {
            return rejected("POOL_DELETED", pool.getName() + " was deleted and grants no lease yet.", explanation);
        }
        if (!to.isEmpty() && instance.isEmpty()) {
            return rejected("UNKNOWN_INSTANCE", pool.getName() + " has no instance " + to + ".", explanation);
        }
        Optional<String> unfit = to.isEmpty() ? Optional.empty() : unfitReason(instance.orElseThrow());
        if (unfit.isPresent()) {
            return rejected("UNFIT_TARGET", to + " " + unfit.get() + ".", explanation);
        }
        if (!pool.hasPrimary()) {
            return rejected("NO_PRIMARY", pool.getName() + " has no primary to hand over from.", explanation);
        }
        if (successor.isEmpty()) {
            return rejected("NO_SUCCESSOR", "No other instance can take over.", explanation);
        }
        return new SwitchoverDryRun("", steps(pool, successor, instance), successor, explanation);
    }

    private static SwitchoverDryRun rejected(String reason, String why, ExplainResponse explanation) {
        return new SwitchoverDryRun(
                reason, List.of("The cluster would reject it (" + reason + "): " + why), "", explanation);
    }

    private static Optional<String> unfitReason(Instance instance) {
        if (instance.getRole() == Role.ROLE_PRIMARY || instance.getRole() == Role.ROLE_DRAINING) {
            return Optional.of("is the primary already");
        }
        if (instance.hasEviction()) {
            return Optional.of("was evicted");
        }
        if (instance.getLeft()) {
            return Optional.of("has left");
        }
        if (!instance.getLive()) {
            return Optional.of("is not running");
        }
        if (instance.hasCordon()) {
            return Optional.of("is cordoned");
        }
        return instance.getElectable() ? Optional.empty() : Optional.of("reports that it must not be primary");
    }

    private static List<String> steps(Pool pool, String successor, Optional<Instance> instance) {
        String primary = pool.getPrimary().getInstanceId();
        List<String> sentences = new ArrayList<>();
        if (pool.getState() == PoolState.POOL_STATE_DRAINING) {
            sentences.add("A handover is running already: " + primary + " was asked to stop"
                    + (pool.getTarget().isEmpty() ? "" : " for " + pool.getTarget()) + ". It would continue, and "
                    + successor + " would take over.");
        } else {
            sentences.add(primary + " would be asked to stop; then " + successor + " would take over.");
            sentences.add("If " + primary + " didn't stop within "
                    + HumanDuration.exact(pool.getSettings().getDrainTimeoutMs()) + ", it would stay primary.");
        }
        if (instance.filter(each -> !each.getFresh()).isPresent()) {
            sentences.add(
                    successor + " is overdue with its check-in. If it has failed, " + primary + " would stay primary.");
        }
        if (pool.getPaused()) {
            sentences.add("The pool is paused, which does not stop a switchover.");
        }
        return sentences;
    }

    /** The exit status that the real switchover would have if it were rejected; otherwise 0. */
    ExitStatus exitStatus() {
        return switch (rejectionReason) {
            case "" -> ExitStatus.OK;
            case "UNKNOWN_INSTANCE" -> ExitStatus.NOT_FOUND;
            default -> ExitStatus.PRECONDITION;
        };
    }
}
