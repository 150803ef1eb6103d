package dev.coordinator.cli.bundle;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.rpc.Code;
import dev.coordinator.cli.Samples;
import dev.coordinator.cli.doctor.ClusterInspector;
import dev.coordinator.client.Endpoint;
import dev.coordinator.command.FakeNode;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.v1.ClusterServiceGrpc;
import dev.coordinator.v1.ExplainResponse;
import dev.coordinator.v1.GetHistoryResponse;
import dev.coordinator.v1.GetMetricsResponse;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.ListInstancesResponse;
import dev.coordinator.v1.ListNodeChangesResponse;
import dev.coordinator.v1.ListPoolsResponse;
import dev.coordinator.v1.Node;
import dev.coordinator.v1.NodeChange;
import dev.coordinator.v1.NodeRole;
import dev.coordinator.v1.NodeStanding;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.StatusResponse;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Files that a cluster contributes to a bundle. n1 leads and n2 follows; n3 is down. */
class BundleCollectorTest {

    private final FakeNode one = new FakeNode();
    private final FakeNode two = new FakeNode();
    private final String dead = FakeNode.nowhere();
    private final BundleContents bundleContents = new BundleContents();

    @BeforeEach
    void answer() {
        status(one, "n1", NodeRole.NODE_ROLE_LEADER);
        status(two, "n2", NodeRole.NODE_ROLE_FOLLOWER);
        metrics(one, "n1", "coordinator_raft_leading 1\n");
        metrics(two, "n2", "coordinator_raft_leading 0\n");
        for (FakeNode node : List.of(one, two)) {
            node.answers(
                    ClusterServiceGrpc.getListNodeChangesMethod(),
                    question -> ListNodeChangesResponse.newBuilder()
                            .addChanges(NodeChange.newBuilder().setRequestedBy("alice from 10.0.0.9"))
                            .build());
            pools(node, List.of(held("orders"), vacant("billing")));
            node.answers(PoolServiceGrpc.getGetHistoryMethod(), question -> GetHistoryResponse.getDefaultInstance());
            node.answers(PoolServiceGrpc.getExplainMethod(), question -> ExplainResponse.getDefaultInstance());
            node.answers(
                    PoolServiceGrpc.getListInstancesMethod(),
                    question -> ListInstancesResponse.newBuilder()
                            .addInstances(Instance.newBuilder()
                                    .setInstanceId("a")
                                    .putLabels("db_password", "hunter2")
                                    .putLabels("zone", "west"))
                            .build());
        }
    }

    @AfterEach
    void stop() {
        one.close();
        two.close();
    }

    @Test
    void theMetricsOfEveryReachableNodeAreIncluded() throws IOException {
        Map<String, String> files = collected();

        assertThat(files)
                .containsEntry("metrics/n1.txt", "coordinator_raft_leading 1\n")
                .containsEntry("metrics/n2.txt", "coordinator_raft_leading 0\n")
                .doesNotContainKey("metrics/n3.txt");
        assertThat(bundleContents.omitted()).singleElement().asString().startsWith("metrics/n3.txt: ");
        assertThat(files.get("README.txt")).contains("metrics/n1.txt", "metrics/n2.txt", "metrics/n3.txt");
    }

    @Test
    void onlyPoolsWithProblemsAreIncludedInDetail() throws IOException {
        Map<String, String> files = collected();

        assertThat(files.keySet())
                .containsExactlyInAnyOrder(
                        "README.txt",
                        "doctor.txt",
                        "doctor.json",
                        "status.json",
                        "status-before.json",
                        "metrics/n1.txt",
                        "metrics/n2.txt",
                        "pools.json",
                        "node-changes.json",
                        "pools/01-billing.history.json",
                        "pools/01-billing.instances.json",
                        "pools/01-billing.explain.json");
        assertThat(files.get("status.json")).contains("\"nodeId\": \"n3\"", "\"reachable\": false");
        assertThat(files.get("doctor.txt")).contains("n3", "billing");
        assertThat(files.get("pools.json")).contains("\"orders\"", "\"billing\"");
        assertThat(files.get("node-changes.json")).contains("alice from 10.0.0.9");
    }

    @Test
    void secretsInLabelsAreRedacted() throws IOException {
        Map<String, String> files = collected();

        assertThat(files.get("pools/01-billing.instances.json"))
                .contains("\"zone\": \"west\"", "\"db_password\": \"(redacted)\"")
                .doesNotContain("hunter2");
        assertThat(files.values()).noneMatch(text -> text.contains("hunter2"));
    }

    @Test
    void aNodeWithoutMetricsIsListed() throws IOException {
        two.refuses(ClusterServiceGrpc.getGetMetricsMethod(), FakeNode.refusal(Code.UNIMPLEMENTED, "an older one"));

        Map<String, String> files = collected();

        assertThat(files).containsKey("metrics/n1.txt").doesNotContainKey("metrics/n2.txt");
        assertThat(bundleContents.omitted()).anyMatch(line -> line.startsWith("metrics/n2.txt: "));
    }

    @Test
    void omittedMetricsAreListed() throws IOException {
        two.answers(
                ClusterServiceGrpc.getGetMetricsMethod(),
                question -> GetMetricsResponse.newBuilder()
                        .setNodeId("n2")
                        .setText("up 1\n")
                        .addLeftOut("coordinator_pool_primary")
                        .build());

        assertThat(collected().get("metrics/n2.txt")).isEqualTo("up 1\n");
        assertThat(bundleContents.omitted())
                .anyMatch(line -> line.startsWith("metrics/n2.txt: ") && line.contains("coordinator_pool_primary"));
    }

    @Test
    void atMostThirtyPoolsAreIncludedInDetail() throws IOException {
        List<Pool> many = IntStream.range(0, 33).mapToObj(i -> vacant("p/" + i)).toList();
        pools(one, many);
        pools(two, many);

        Map<String, String> files = collected();

        assertThat(files.keySet())
                .filteredOn(name -> name.endsWith(".history.json"))
                .hasSize(30);
        assertThat(files.keySet()).contains("pools/01-p_0.history.json");
        assertThat(bundleContents.omitted()).anyMatch(line -> !line.startsWith("metrics/") && line.contains("3"));
    }

    @Test
    void longFilesAreTruncatedAndListed() throws IOException {
        metrics(one, "n1", "x".repeat(BundleContents.MAX_FILE_BYTES - 1) + "\n\n");

        Map<String, String> files = collected();

        assertThat(files.get("metrics/n1.txt")).hasSize(BundleContents.MAX_FILE_BYTES);
        assertThat(bundleContents.omitted()).anyMatch(line -> line.startsWith("metrics/n1.txt: "));
    }

    @Test
    void withoutAnyNodeTheBundleHasTheDiagnosis() throws IOException {
        one.close();
        two.close();

        Map<String, String> files = collected();

        assertThat(files.keySet())
                .containsExactlyInAnyOrder(
                        "README.txt", "doctor.txt", "doctor.json", "status.json", "status-before.json");
        assertThat(bundleContents.omitted())
                .filteredOn(line -> line.startsWith("metrics/"))
                .hasSize(2);
    }

    private Map<String, String> collected() throws IOException {
        try (ClusterClient clusterClient = new ClusterClient(
                new ManualTime(),
                List.of(Endpoint.parse(one.address()), Endpoint.parse(two.address())),
                Duration.ofSeconds(20))) {
            new BundleCollector(clusterClient, bundleContents)
                    .collect(
                            new ClusterInspector(clusterClient, Duration.ZERO, 10_000).inspect("1.2.3", "--endpoints"));
        }
        return files();
    }

    private Map<String, String> files() throws IOException {
        Map<String, String> files = new TreeMap<>();
        byte[] zipped = bundleContents.zipped("A title.", Instant.EPOCH.plusSeconds(1_772_366_400));
        try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(zipped))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                files.put(entry.getName(), new String(zip.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        return files;
    }

    private void status(FakeNode node, String id, NodeRole role) {
        StatusResponse status = StatusResponse.newBuilder()
                .setNewestRulesVersion(10)
                .setClusterId("prod")
                .setNodeId(id)
                .setRole(role)
                .setTerm(7)
                .setLeaderId("n1")
                .setAppliedIndex(12)
                .setVersion("1.0.0")
                .setRosterVersion(7)
                .addNodes(node("n1", one.address()))
                .addNodes(node("n2", two.address()))
                .addNodes(node("n3", dead))
                .build();
        node.answers(ClusterServiceGrpc.getStatusMethod(), question -> status);
    }

    private static Node node(String id, String address) {
        return Node.newBuilder()
                .setNodeId(id)
                .setApiAddress(address)
                .setStanding(NodeStanding.NODE_STANDING_MEMBER)
                .build();
    }

    private static void metrics(FakeNode node, String id, String text) {
        node.answers(
                ClusterServiceGrpc.getGetMetricsMethod(),
                question -> GetMetricsResponse.newBuilder()
                        .setNodeId(id)
                        .setText(text)
                        .build());
    }

    private static void pools(FakeNode node, List<Pool> pools) {
        node.answers(
                PoolServiceGrpc.getListPoolsMethod(),
                question -> ListPoolsResponse.newBuilder().addAllPools(pools).build());
    }

    private static Pool held(String name) {
        return Samples.HELD.toBuilder().setName(name).build();
    }

    private static Pool vacant(String name) {
        return Samples.VACANT.toBuilder().setName(name).build();
    }
}
