package dev.coordinator.cli.fleet;

import com.google.protobuf.Struct;
import dev.coordinator.command.CommandContext;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.ProgressBar;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.command.connection.PoolQueries;
import dev.coordinator.command.text.Formats;
import dev.coordinator.command.text.JsonObjectBuilder;
import dev.coordinator.v1.DeletePoolRequest;
import dev.coordinator.v1.ListPoolsRequest;
import dev.coordinator.v1.ListPoolsResponse;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.PoolSettings;
import dev.coordinator.v1.PoolState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** Deletion of all pools with a prefix. It deletes only those that the preview has counted, and after a question
 * only while they have the same primary, and no operator has acted on them. */
final class PrefixDeletion {

    private static final int PARALLEL = 32;

    private final CommandContext context;
    private final String prefix;
    private final List<String> names = new ArrayList<>();

    /** The conditions that tie each request to its pool in the preview. */
    private final Map<String, DeletePoolRequest> conditions = new HashMap<>();

    /** Pools that were not deleted, because they have changed since the question. */
    private final Set<String> kept = new ConcurrentSkipListSet<>();

    private final DeletionPreview overview = new DeletionPreview();
    private int withPrimary;
    private int withJobs;
    private int alreadyDeleted;

    PrefixDeletion(CommandContext context, String prefix) {
        this.context = context;
        this.prefix = prefix;
    }

    ExitStatus run(boolean isDryRun, boolean isConfirmed, Function<String, DeletePoolRequest.Builder> requests) {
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
            deleteAll(
                    workers,
                    name -> isConfirmed
                            ? requests.apply(name).build()
                            : requests.apply(name)
                                    .mergeFrom(conditions.get(name))
                                    .build());
        } catch (RuntimeException failure) {
            return workers.reportAbort(failure);
        }
        names.removeAll(kept);
        context.printResult(
                json(false),
                "Deleted " + Formats.count(names.size(), "pool") + "."
                        + (withPrimary == 0 ? "" : " A pool that had a primary is listed until that lease has ended."));
        kept.forEach(name -> context.printError(name + " was not deleted, because it has changed since the question."));
        return kept.isEmpty() ? ExitStatus.OK : ExitStatus.FAILED;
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
                    conditions.put(
                            pool.getName(),
                            DeletePoolRequest.newBuilder()
                                    .setEpoch(pool.getPrimary().getEpoch())
                                    .setLastAction(pool.getLastAction())
                                    .build());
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
                if (!delete(client, requests.apply(name))) {
                    kept.add(name);
                }
                synchronized (progress) {
                    progress.update((double) done.incrementAndGet() / names.size(), "deleting pools");
                }
            });
        } finally {
            progress.clear();
        }
    }

    /** Returns whether the pool is gone. A repeated request fails its condition if the first one was applied. */
    private static boolean delete(PatientClient client, DeletePoolRequest request) {
        return PoolQueries.unlessMissing(
                                () -> client.writeIfUnchanged(PoolOperationsServiceGrpc.getDeletePoolMethod(), request))
                        .orElse(true)
                || client.find(request.getPool()).stream()
                        .allMatch(pool -> pool.getState() == PoolState.POOL_STATE_DELETED);
    }

    private Struct json(boolean isDryRun) {
        return new JsonObjectBuilder()
                .with("dryRun", isDryRun)
                .withTexts("pools", names)
                .build();
    }
}
