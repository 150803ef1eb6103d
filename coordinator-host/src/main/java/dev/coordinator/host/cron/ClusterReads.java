package dev.coordinator.host.cron;

import dev.coordinator.command.CommandContext;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.command.connection.PoolQueries;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.ListInstancesRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The pools of a crontab and their instances, read over one connection. */
final class ClusterReads implements EditedLines.ClusterView {

    private final ClusterClient cluster;

    ClusterReads(CommandContext context) {
        this.cluster = context.clusterClient();
    }

    @Override
    public Set<String> jobPoolsBelow(String prefix) {
        return jobFilesBelow(prefix).keySet();
    }

    @Override
    public Map<String, String> jobFilesBelow(String prefix) {
        return RecordedJobs.filesByPool(cluster, prefix);
    }

    @Override
    public Map<String, Instance> instancesOf(String pool) {
        try {
            return PoolQueries.listInstances(
                            cluster, ListInstancesRequest.newBuilder().setPool(pool), Integer.MAX_VALUE)
                    .getInstancesList()
                    .stream()
                    .collect(Collectors.toMap(Instance::getInstanceId, instance -> instance));
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() == Status.Code.NOT_FOUND) {
                return Map.of();
            }
            throw e;
        }
    }

    @Override
    public void close() {
        cluster.close();
    }
}
