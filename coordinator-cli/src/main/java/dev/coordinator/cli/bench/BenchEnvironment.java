package dev.coordinator.cli.bench;

import dev.coordinator.cli.bench.LoadOptions.NodeSelection;
import dev.coordinator.cli.cluster.ClusterStatus;
import dev.coordinator.client.Endpoint;
import dev.coordinator.command.CommandContext;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.ProgressBar;
import dev.coordinator.command.UsageException;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.command.connection.ClusterClient.ClusterUnavailableException;
import dev.coordinator.command.text.Formats;
import dev.coordinator.time.Time;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Environment of a benchmark: a cluster without other pools, unless the user permits them. The pools of the benchmark
 * are deleted at its end, also after Ctrl-C.
 */
final class BenchEnvironment {

    private static final Duration CLEANUP_TIMEOUT = Duration.ofMinutes(1);

    private final CommandContext context;
    private final ClusterClient cluster;
    private final String prefix = BenchPools.freshPrefix();
    private final ProgressBar progress;
    private final List<Runnable> stopActions = new ArrayList<>();
    private boolean stopped;

    private BenchEnvironment(CommandContext context, ClusterClient cluster) {
        this.context = context;
        this.cluster = cluster;
        this.progress = new ProgressBar(context);
    }

    /**
     * Runs a benchmark, prints its report and deletes its pools.
     *
     * @param amongOthers whether the cluster may have other pools
     */
    static ExitStatus run(CommandContext context, boolean amongOthers, Function<BenchEnvironment, BenchReport> bench) {
        try (ClusterClient cluster = context.clusterClient()) {
            BenchPools pools = new BenchPools(cluster, context.userAtHost());
            Optional<String> foreign = amongOthers ? Optional.empty() : pools.findForeign();
            if (foreign.isPresent()) {
                context.printError("This cluster has other pools, such as " + foreign.get()
                        + ", whose instances would be affected by the load. Use another cluster, or add"
                        + " --among-others.");
                return ExitStatus.PRECONDITION;
            }
            BenchEnvironment environment = new BenchEnvironment(context, cluster);
            context.onInterrupt(environment::stop, CLEANUP_TIMEOUT);
            return environment.run(bench, pools);
        }
    }

    private ExitStatus run(Function<BenchEnvironment, BenchReport> bench, BenchPools pools) {
        try {
            BenchReport report = bench.apply(this);
            progress.clear();
            context.printResult(report.json(), report.lines(context.layout()));
            return report.latencyRecorder().responses() == 0 ? ExitStatus.FAILED : ExitStatus.OK;
        } catch (BenchException failure) {
            progress.clear();
            context.printError(String.valueOf(failure.getMessage()));
            return ExitStatus.FAILED;
        } finally {
            progress.clear();
            deletePoolsQuietly(pools);
        }
    }

    /** Deletes the pools. A failure to do so must not hide an earlier error. */
    private void deletePoolsQuietly(BenchPools pools) {
        try {
            deletePools(context, pools, prefix, progress);
        } catch (ClusterUnavailableException | StatusRuntimeException failed) {
            progress.clear();
            context.printError(
                    "The pools of the benchmark could not be deleted. Try again with 'coordctl bench clean'.");
        }
    }

    /** Deletes the benchmark pools with this prefix; returns how many remain. */
    static int deletePools(CommandContext context, BenchPools pools, String prefix, ProgressBar progress) {
        int total = pools.names(prefix).size();
        int left = total == 0
                ? 0
                : pools.delete(prefix, gone -> progress.update((double) gone / total, "deleting the pools"));
        progress.clear();
        if (left > 0) {
            context.printError(
                    Formats.count(left, "pool") + " could not be deleted. Try again with 'coordctl bench clean'.");
        }
        return left;
    }

    private synchronized void stop() {
        stopped = true;
        stopActions.forEach(Runnable::run);
    }

    /** Registers an action for an interrupt; runs it at once if there was one. */
    synchronized void onStop(Runnable action) {
        stopActions.add(action);
        if (stopped) {
            action.run();
        }
    }

    synchronized boolean isStopped() {
        return stopped;
    }

    CommandContext commandContext() {
        return context;
    }

    Time time() {
        return context.time();
    }

    ClusterClient cluster() {
        return cluster;
    }

    /** Prefix of all pools of this benchmark. */
    String prefix() {
        return prefix;
    }

    ProgressBar progress() {
        return progress;
    }

    /** Endpoints of the selected nodes; at least one. */
    List<Endpoint> endpoints(NodeSelection nodes) {
        List<Endpoint> selected = nodes.select(ClusterStatus.collect(cluster));
        if (selected.isEmpty()) {
            throw new UsageException("--through " + nodes + ": no such node responds.");
        }
        return selected;
    }

    /** Exception for a benchmark that could not be run; the message is for people. */
    static final class BenchException extends RuntimeException {

        BenchException(String message) {
            super(message);
        }
    }
}
