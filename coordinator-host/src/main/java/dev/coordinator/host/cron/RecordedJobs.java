package dev.coordinator.host.cron;

import dev.coordinator.command.CommandContext;
import dev.coordinator.command.UsageException;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.command.connection.ClusterClient.ClusterUnavailableException;
import dev.coordinator.command.connection.PoolQueries;
import dev.coordinator.v1.JobServiceGrpc;
import dev.coordinator.v1.ListJobsRequest;
import dev.coordinator.v1.ListJobsResponse;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The jobs that the cluster has, by their pools. It sends only a prefix, because a name may contain a password. */
final class RecordedJobs implements CrontabReader.Records {

    private static final int PAGE_SIZE = 1_000;
    private static final int MAX_PAGES = 100;

    private final CommandContext context;

    /** The nodes log each denied call. */
    private boolean wasDenied;

    RecordedJobs(CommandContext context) {
        this.context = context;
    }

    @Override
    public Optional<Set<String>> poolsBelow(String prefix) {
        if (wasDenied) {
            return Optional.empty();
        }
        try (ClusterClient cluster = context.clusterClient()) {
            requirePermission(cluster, prefix);
            return Optional.of(filesByPool(cluster, prefix).keySet());
        } catch (StatusRuntimeException e) {
            Status.Code code = e.getStatus().getCode();
            wasDenied = code == Status.Code.PERMISSION_DENIED || code == Status.Code.UNIMPLEMENTED;
            if (wasDenied) {
                return Optional.empty();
            }
            throw unknown(e);
        } catch (ClusterUnavailableException | UsageException e) { // For example, the token file is being replaced.
            throw unknown(e);
        }
    }

    /** A list silently omits the pools that the caller may not read. */
    private static void requirePermission(ClusterClient cluster, String prefix) {
        var _ = PoolQueries.unlessMissing(() -> PoolQueries.fetch(cluster, prefix + "job"));
    }

    static Map<String, String> filesByPool(ClusterClient cluster, String prefix) {
        Map<String, String> pools = new HashMap<>();
        ListJobsRequest.Builder request =
                ListJobsRequest.newBuilder().setPrefix(prefix).setPageSize(PAGE_SIZE);
        for (int pages = 0; pages < MAX_PAGES; pages++) {
            ListJobsResponse page = cluster.read(JobServiceGrpc.getListJobsMethod(), request.build());
            page.getJobsList()
                    .forEach(job -> pools.put(job.getPool(), job.getSource().getFile()));
            if (page.getNextPageToken().isEmpty()) {
                return pools;
            }
            request.setPageToken(page.getNextPageToken());
        }
        throw new IllegalArgumentException("the cluster has too many pools that begin with " + prefix);
    }

    private static IllegalArgumentException unknown(RuntimeException cause) {
        return new IllegalArgumentException(
                "the names of its jobs depend on the cluster's records, which can't be read now", cause);
    }
}
