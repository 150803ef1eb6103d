package dev.coordinator.cli.operation;

import com.google.common.primitives.Longs;
import dev.coordinator.cli.command.CancellationSignal;
import dev.coordinator.cli.command.CommandContext;
import dev.coordinator.cli.command.ExitStatus;
import dev.coordinator.cli.connection.ClusterClient;
import dev.coordinator.cli.connection.ClusterClient.ClusterUnavailableException;
import dev.coordinator.cli.connection.PoolQueries;
import io.grpc.StatusRuntimeException;
import java.time.Duration;

/** Wait until a new primary has started its installed service. Other instances don't report their start. */
final class ServiceStartWait {

    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final Duration PAUSE = Duration.ofMillis(300);

    private final CommandContext context;
    private final ClusterClient cluster;
    private final String pool;

    ServiceStartWait(CommandContext context, ClusterClient cluster, String pool) {
        this.context = context;
        this.cluster = cluster;
        this.pool = pool;
    }

    /** Fails only if the instance is known to have lost this lease before its service ran. */
    ExitStatus await(String id, long epoch, CancellationSignal cancellation) {
        long start = context.time().nanoTime();
        try {
            while (context.time().since(start).compareTo(LIMIT) < 0
                    && !cancellation.context().isCancelled()) {
                boolean holds = PoolQueries.fetch(cluster, pool).getPrimary().getEpoch() == epoch;
                if (!isYetToStart(id, epoch)) {
                    return ExitStatus.OK;
                }
                if (!holds) {
                    context.printError(
                            id + " has lost the lease before its service ran. To see why: coordctl history " + pool);
                    return ExitStatus.FAILED;
                }
                context.time().sleep(PAUSE);
            }
            context.printNotice("coordctl: The service is still starting on " + id + ".");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (StatusRuntimeException | ClusterUnavailableException unknown) {
            // The lease has moved, and nothing more is known.
        }
        return ExitStatus.OK;
    }

    private boolean isYetToStart(String id, long epoch) {
        return PoolQueries.findInstance(cluster, pool, id)
                .map(instance -> Longs.tryParse(instance.getLabelsOrDefault(ServiceLabels.STARTED_EPOCH, "")))
                .filter(started -> started < epoch)
                .isPresent();
    }
}
