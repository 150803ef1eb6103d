package dev.coordinator.host.cron;

import dev.coordinator.command.CommandContext;
import dev.coordinator.command.UsageException;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.command.connection.ClusterClient.ClusterUnavailableException;
import dev.coordinator.command.connection.PoolQueries;
import dev.coordinator.v1.Job;
import dev.coordinator.v1.JobServiceGrpc;
import dev.coordinator.v1.ListJobsRequest;
import dev.coordinator.v1.ListJobsResponse;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The jobs that the cluster has for a crontab. It sends only the pool, because a name may contain a password. A method returns
 * nothing if this host may not read them, and throws an {@link IllegalArgumentException} if it can't read them now.
 */
final class RecordedJobs {

    private static final int PAGE_SIZE = 1_000;
    private static final int MAX_PAGES = 100;

    private final CommandContext context;
    private final String pool;

    /** By pool. The nodes log each denied call. */
    private final Map<String, Boolean> mayRead = new HashMap<>();

    RecordedJobs(CommandContext context, String pool) {
        this.context = context;
        this.pool = pool;
    }

    /** Returns those of the crontab's pool, and of the pools below it. */
    Optional<List<Job>> all() {
        return list(pool, pool)
                .map(jobs -> jobs.stream()
                        .filter(job -> (job.getPool() + "/").startsWith(pool + "/"))
                        .toList());
    }

    /** Returns those of the pools below it, in which 2.0.0 runs them. */
    Optional<List<Job>> below() {
        return list(pool + "/", pool + "/job");
    }

    /** @param example shows the permission, because a list silently omits the pools that the caller may not read */
    private Optional<List<Job>> list(String prefix, String example) {
        if (!mayRead.getOrDefault(example, true)) {
            return Optional.empty();
        }
        try (ClusterClient cluster = context.clusterClient()) {
            if (!mayRead.containsKey(example)) {
                var _ = PoolQueries.unlessMissing(() -> PoolQueries.fetch(cluster, example));
                mayRead.put(example, true);
            }
            return Optional.of(list(cluster, prefix));
        } catch (StatusRuntimeException e) {
            Status.Code code = e.getStatus().getCode();
            if (code != Status.Code.PERMISSION_DENIED && code != Status.Code.UNIMPLEMENTED) {
                throw unknown(e);
            }
            mayRead.put(example, false);
            return Optional.empty();
        } catch (ClusterUnavailableException | UsageException e) { // For example, the token file is being replaced.
            throw unknown(e);
        }
    }

    static List<Job> list(ClusterClient cluster, String prefix) {
        List<Job> jobs = new ArrayList<>();
        ListJobsRequest.Builder request =
                ListJobsRequest.newBuilder().setPrefix(prefix).setPageSize(PAGE_SIZE);
        for (int pages = 0; pages < MAX_PAGES; pages++) {
            ListJobsResponse page = cluster.read(JobServiceGrpc.getListJobsMethod(), request.build());
            jobs.addAll(page.getJobsList());
            if (page.getNextPageToken().isEmpty()) {
                return jobs;
            }
            request.setPageToken(page.getNextPageToken());
        }
        throw new IllegalArgumentException("the cluster has too many jobs in pools that begin with " + prefix);
    }

    private static IllegalArgumentException unknown(RuntimeException cause) {
        return new IllegalArgumentException("its jobs depend on the cluster's records, which can't be read now", cause);
    }
}
