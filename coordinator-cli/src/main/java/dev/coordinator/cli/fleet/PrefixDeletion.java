package dev.coordinator.cli.fleet;

import com.google.protobuf.Struct;
import com.google.protobuf.util.Values;
import dev.coordinator.cli.command.CommandContext;
import dev.coordinator.cli.command.ExitStatus;
import dev.coordinator.cli.command.ProgressBar;
import dev.coordinator.cli.connection.ClusterClient;
import dev.coordinator.cli.connection.PoolQueries;
import dev.coordinator.cli.text.Formats;
import dev.coordinator.cli.text.JsonObjectBuilder;
import dev.coordinator.v1.DeletePoolRequest;
import dev.coordinator.v1.DeletePoolResponse;
import dev.coordinator.v1.ListPoolsRequest;
import dev.coordinator.v1.ListPoolsResponse;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.PoolSettings;
import dev.coordinator.v1.PoolState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** Deletion of all pools with a prefix. It deletes only those that the preview has counted. */
final class PrefixDeletion {

    private static final int PARALLEL = 32;

    private final CommandContext context;
    private final String prefix;
    private final List<String> names = new ArrayList<>();
    private final DeletionPreview overview = new DeletionPreview();
    private int withPrimary;
    private int withJobs;
    private int alreadyDeleted;

    PrefixDeletion(CommandContext context, String prefix) {
        this.context = context;
        this.prefix = prefix;
    }

    ExitStatus run(boolean isDryRun, boolean isConfirmed, Function<String, DeletePoolRequest> requests) {
        PoolWorkers workers = new PoolWorkers(context);
        listPools();
        if (names.isEmpty() && alreadyDeleted > 0) {
            context.printResult(
                    json(isDryRun),
                    "All pools with this prefix are already deleted. Each is listed until its last lease has ended.");
            return ExitStatus.OK;
        }
        if (names.isEmpty()) {
            context.printError("No pool's name starts with '" + prefix + "'.");
            return ExitStatus.NOT_FOUND;
        }
        if (isDryRun) {
            context.printResult(json(true), preview());
            context.printUnlessJson("Dry run: nothing was deleted.");
            return ExitStatus.OK;
        }
        if (!isConfirmed && !context.confirm(preview(), prefix)) {
            return ExitStatus.FAILED;
        }
        try {
            deleteAll(workers, requests);
        } catch (RuntimeException failure) {
            return workers.reportAbort(failure);
        }
        context.printResult(
                json(false),
                "Deleted " + Formats.count(names.size(), "pool") + "."
                        + (withPrimary == 0 ? "" : " A pool that had a primary is listed until that lease has ended."));
        return ExitStatus.OK;
    }

    private void listPools() {
        ListPoolsRequest.Builder request =
                ListPoolsRequest.newBuilder().setPrefix(prefix).setPageSize(PoolQueries.MAX_PAGE_SIZE);
        try (ClusterClient cluster = context.clusterClient()) {
            do {
                ListPoolsResponse page = cluster.read(PoolServiceGrpc.getListPoolsMethod(), request.build());
                for (Pool pool : page.getPoolsList()) {
                    if (hasNothingToDelete(pool)) {
                        alreadyDeleted++;
                        continue;
                    }
                    overview.add(pool);
                    names.add(pool.getName());
                    withPrimary += pool.hasPrimary() ? 1 : 0;
                    withJobs += pool.getJobsCount() > 0 ? 1 : 0;
                }
                request.setPageToken(page.getNextPageToken());
            } while (!request.getPageToken().isEmpty());
        }
    }

    /** A deleted pool can receive instances and settings again while its last lease runs. */
    private static boolean hasNothingToDelete(Pool pool) {
        return pool.getState() == PoolState.POOL_STATE_DELETED
                && pool.getInstances() == 0
                && pool.getCheckpointCount() == 0
                && pool.getOwnSettings().equals(PoolSettings.getDefaultInstance());
    }

    private List<String> preview() {
        List<String> lines = new ArrayList<>();
        lines.add("This deletes " + Formats.count(names.size(), "pool")
                + " with instances, settings, checkpoints and history:");
        lines.addAll(overview.lines());
        lines.add(
                "With a primary, which is asked to stop: " + withPrimary + ". With scheduled jobs: " + withJobs + ".");
        lines.add("Stop their instances first: the next check-in creates a pool again.");
        return lines;
    }

    private void deleteAll(PoolWorkers workers, Function<String, DeletePoolRequest> requests) {
        ProgressBar progress = new ProgressBar(context);
        AtomicInteger done = new AtomicInteger();
        workers.stopOnInterrupt();
        try {
            workers.forEach(names, PARALLEL, (client, name) -> {
                Optional<DeletePoolResponse> unused = PatientClient.unlessMissing(
                        () -> client.write(PoolOperationsServiceGrpc.getDeletePoolMethod(), requests.apply(name)));
                synchronized (progress) {
                    progress.update((double) done.incrementAndGet() / names.size(), "deleting pools");
                }
            });
        } finally {
            progress.clear();
        }
    }

    private Struct json(boolean isDryRun) {
        return new JsonObjectBuilder()
                .with("dryRun", isDryRun)
                .with("pools", Values.of(names.stream().map(Values::of).toList()))
                .build();
    }
}
