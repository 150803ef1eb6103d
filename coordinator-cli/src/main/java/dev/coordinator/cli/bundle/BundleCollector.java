package dev.coordinator.cli.bundle;

import com.google.protobuf.Message;
import dev.coordinator.cli.cluster.ClusterStatus;
import dev.coordinator.cli.cluster.NodeView;
import dev.coordinator.cli.cluster.QuorumStatus;
import dev.coordinator.cli.doctor.DoctorReport;
import dev.coordinator.cli.doctor.InspectionData;
import dev.coordinator.client.Endpoint;
import dev.coordinator.command.connection.CallResult;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.command.text.MessageJson;
import dev.coordinator.command.text.TextLayout;
import dev.coordinator.v1.ClusterServiceGrpc;
import dev.coordinator.v1.Consistency;
import dev.coordinator.v1.ExplainRequest;
import dev.coordinator.v1.GetHistoryRequest;
import dev.coordinator.v1.GetMetricsRequest;
import dev.coordinator.v1.GetMetricsResponse;
import dev.coordinator.v1.ListInstancesRequest;
import dev.coordinator.v1.ListNodeChangesRequest;
import dev.coordinator.v1.ListPoolsResponse;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolServiceGrpc;
import io.grpc.MethodDescriptor;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Collector that queries the cluster and adds the responses to a bundle. */
record BundleCollector(ClusterClient cluster, BundleContents contents) {

    private static final int MAX_PROBLEM_POOLS = 30;
    private static final int MAX_POOLS = 2_000;
    private static final int MAX_INSTANCES = 500;

    void collect(InspectionData data) {
        ClusterStatus clusterStatus = ClusterStatus.collect(cluster);
        DoctorReport report = DoctorReport.of(data);
        contents.add(
                "doctor.txt",
                "Findings of 'coordctl doctor'.",
                String.join("\n", report.lines(TextLayout.NONE)) + "\n");
        contents.add("doctor.json", "The same as JSON.", MessageJson.pretty(report.json()));
        contents.add("status.json", "Status of each node, and of the cluster as a whole.", status(data.later()));
        contents.add(
                "status-before.json",
                "The same, " + data.elapsed().toMillis() + " ms earlier.",
                status(data.earlier()));
        metrics(data, clusterStatus);
        pools(data);
        Optional<Endpoint> node = clusterStatus.mostAdvanced().flatMap(clusterStatus::respondingAt);
        List<String> problemPools = report.poolsWithFindings();
        if (node.isEmpty()) {
            contents.omit("histories and instances: no node responds");
            return;
        }
        add(
                node.get(),
                ClusterServiceGrpc.getListNodeChangesMethod(),
                ListNodeChangesRequest.getDefaultInstance(),
                "node-changes.json",
                "History of added, removed and moved nodes.");
        int number = 0;
        for (String pool : problemPools.subList(0, Math.min(MAX_PROBLEM_POOLS, problemPools.size()))) {
            number++;
            pool(node.get(), pool, String.format("pools/%02d-%s", number, fileName(pool)));
        }
        if (problemPools.size() > MAX_PROBLEM_POOLS) {
            contents.omit("histories and instances of " + (problemPools.size() - MAX_PROBLEM_POOLS)
                    + " more pools with problems");
        }
    }

    /** Metrics of each node separately: a sum would hide which node has a problem. */
    private void metrics(InspectionData data, ClusterStatus clusterStatus) {
        Map<Endpoint, String> names = new LinkedHashMap<>();
        for (NodeView node : data.later()) {
            String name = "metrics/" + fileName(node.name()) + ".txt";
            if (node.status().isPresent()) {
                // With a tunnel or a Unix domain socket, a node responds at another address than the listed one.
                names.put(
                        clusterStatus.respondingAt(node.nodeId()).orElseGet(() -> Endpoint.parse(node.apiAddress())),
                        name);
            } else {
                contents.omit(name + ": " + node.error());
            }
        }
        cluster.callEach(
                        names.keySet(),
                        ClusterServiceGrpc.getGetMetricsMethod(),
                        GetMetricsRequest.getDefaultInstance(),
                        cluster.timeout())
                .forEach((node, result) -> metrics(String.valueOf(names.get(node)), result));
    }

    private void metrics(String name, CallResult<GetMetricsResponse> result) {
        if (result.response().isEmpty()) {
            contents.omit(name + ": " + result.error());
            return;
        }
        GetMetricsResponse metrics = result.response().get();
        contents.add(name, "Metrics of node " + metrics.getNodeId() + " in the Prometheus format.", metrics.getText());
        if (metrics.getLeftOutCount() > 0) {
            contents.omit(name + ": the response was too large, so it lacks "
                    + String.join(", ", metrics.getLeftOutList()) + "; see /metrics of the node");
        }
    }

    private static String fileName(String text) {
        return text.replaceAll("[^A-Za-z0-9.-]", "_");
    }

    private void pools(InspectionData data) {
        if (!data.pools().error().isEmpty()) {
            contents.omit("pools.json: " + data.pools().error());
            return;
        }
        List<Pool> pools = data.pools().pools();
        if (data.pools().checked() > Math.min(MAX_POOLS, pools.size())) {
            contents.omit("pools.json: only the first " + Math.min(MAX_POOLS, pools.size()) + " pools are included");
        }
        contents.add(
                "pools.json",
                "Pools with state, primary, settings and last change.",
                MessageJson.pretty(ListPoolsResponse.newBuilder()
                        .addAllPools(pools.subList(0, Math.min(MAX_POOLS, pools.size())))));
    }

    private void pool(Endpoint node, String pool, String name) {
        add(
                node,
                PoolServiceGrpc.getGetHistoryMethod(),
                GetHistoryRequest.newBuilder()
                        .setPool(pool)
                        .setConsistency(Consistency.CONSISTENCY_STALE)
                        .build(),
                name + ".history.json",
                "History of the pool " + pool + ".");
        add(
                node,
                PoolServiceGrpc.getListInstancesMethod(),
                ListInstancesRequest.newBuilder()
                        .setPool(pool)
                        .setPageSize(MAX_INSTANCES)
                        .setConsistency(Consistency.CONSISTENCY_STALE)
                        .build(),
                name + ".instances.json",
                "Its instances, at most " + MAX_INSTANCES + ".");
        add(
                node,
                PoolServiceGrpc.getExplainMethod(),
                ExplainRequest.newBuilder()
                        .setPool(pool)
                        .setConsistency(Consistency.CONSISTENCY_STALE)
                        .build(),
                name + ".explain.json",
                "Forecast: what would happen if its primary died.");
    }

    private <Q, A extends Message> void add(
            Endpoint node, MethodDescriptor<Q, A> method, Q request, String name, String about) {
        CallResult<A> result = cluster.callNode(node, method, request);
        result.response()
                .ifPresentOrElse(
                        response -> contents.add(name, about, MessageJson.pretty(response)),
                        () -> contents.omit(name + ": " + result.error()));
    }

    private static String status(List<NodeView> nodes) {
        return MessageJson.pretty(ClusterStatus.json(QuorumStatus.of(nodes), nodes));
    }
}
