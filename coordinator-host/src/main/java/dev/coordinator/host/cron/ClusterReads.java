package dev.coordinator.host.cron;

import com.google.common.collect.Maps;
import dev.coordinator.command.CommandContext;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.command.connection.PoolQueries;
import dev.coordinator.v1.Instance;
import java.util.List;
import java.util.Map;
import java.util.Set;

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
        List<Instance> instances = PoolQueries.unlessMissing(() -> PoolQueries.instances(cluster, pool))
                .orElse(List.of());
        return Maps.uniqueIndex(instances, Instance::getInstanceId);
    }

    @Override
    public void close() {
        cluster.close();
    }
}
