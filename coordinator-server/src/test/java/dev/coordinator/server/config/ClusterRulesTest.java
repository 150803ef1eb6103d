package dev.coordinator.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.config.NodeConfiguration.ClusterNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Validation of the list of nodes in the configuration. */
final class ClusterRulesTest {

    private static final String BEFORE = "node: {id: a, data_dir: /data}\ncluster:\n  id: c1\n  nodes:\n";
    private static final String A = "    - {id: a, raft: 'localhost:1', api: 'localhost:2'}\n";

    @TempDir
    Path folder;

    @Test
    void singleNodeIsValid() throws Exception {
        assertThat(file(A).load().self().id()).isEqualTo("a");
    }

    @Test
    void emptyListIsRejected() throws IOException {
        assertThat(ConfigurationFile.leastAnd(folder, "").errors("cluster.nodes=[]"))
                .containsExactly("--set:1:1: cluster.nodes: must list 1 to 9 nodes, not 0");
    }

    @Test
    void nineNodesAreAcceptedAndTenAreRejected() throws Exception {
        ConfigurationFile file = ConfigurationFile.leastAnd(folder, "");

        assertThat(file.load("cluster.nodes=" + nodes(9)).cluster().nodes()).hasSize(9);
        assertThat(file.errors("cluster.nodes=" + nodes(10)))
                .containsExactly("--set:1:1: cluster.nodes: must list 1 to 9 nodes, not 10");
    }

    @Test
    void duplicateIdIsRejected() throws IOException {
        assertThat(file(A + "    - {id: a, raft: 'localhost:3', api: 'localhost:4'}\n")
                        .errors())
                .containsExactly("coordinator.yaml:6:12: cluster.nodes[1].id: a is already used by cluster.nodes[0].id;"
                        + " each id and address must be unique");
    }

    @Test
    void duplicateAddressIsRejectedInAnyCase() throws IOException {
        assertThat(file(A + "    - {id: b, raft: 'LOCALHOST:2', api: 'localhost:4'}\n")
                        .errors())
                .containsExactly("coordinator.yaml:6:21: cluster.nodes[1].raft: localhost:2 is already used"
                        + " by cluster.nodes[0].api; each id and address must be unique");
    }

    @Test
    void listMustIncludeThisNode() throws IOException {
        assertThat(file(A).errors("node.id=z"))
                .containsExactly("--set: node.id: must be one of cluster.nodes (a), not \"z\"");
    }

    @Test
    void wildcardAddressOfANodeIsRejected() throws IOException {
        assertThat(file("    - {id: a, raft: '0.0.0.0:1', api: '[::]:2'}\n").errors("insecure=true"))
                .containsExactly(
                        "coordinator.yaml:5:21: cluster.nodes[0].raft: must be an address that other machines"
                                + " can connect to, not 0.0.0.0:1; to listen on all addresses,"
                                + " set api.listen or raft.listen",
                        "coordinator.yaml:5:39: cluster.nodes[0].api: must be an address that other machines"
                                + " can connect to, not [::]:2; to listen on all addresses,"
                                + " set api.listen or raft.listen");
    }

    @Test
    void everyNodeHasExactlyThreeKeys() throws IOException {
        assertThat(file("    - {id: a, rift: 'localhost:1', api: 'localhost:2'}\n")
                        .errors())
                .containsExactly(
                        "coordinator.yaml:5:15: cluster.nodes[0].rift: unknown key; a node has id, raft, api",
                        "coordinator.yaml:5:7: cluster.nodes[0]: has no raft; a node has id, raft, api");
    }

    @Test
    void duplicateKeyOfANodeIsRejected() throws IOException {
        assertThat(file("    - {id: a, id: a, raft: 'localhost:1', api: 'localhost:2'}\n")
                        .errors())
                .containsExactly(
                        "coordinator.yaml:5:15: cluster.nodes[0].id: is set twice, first on line 5;" + " remove one");
    }

    @Test
    void nodeMustBeASection() throws IOException {
        assertThat(file("    - a\n").errors())
                .containsExactly("coordinator.yaml:5:7: cluster.nodes[0]: must be {id, raft, api}, not \"a\"");
    }

    @Test
    void nodesMustBeAList() throws IOException {
        assertThat(ConfigurationFile.leastAnd(folder, "").errors("cluster.nodes=a"))
                .containsExactly("--set:1:1: cluster.nodes: must be a list of {id, raft, api}, not \"a\"");
    }

    @Test
    void nodeFromOptionsIsValidatedLikeOneInTheFile() {
        ClusterNode node = new ClusterNode("a", new HostPort("localhost", 1), new HostPort("localhost", 2));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> new ClusterNode("a b", node.raft(), node.api()))
                .withMessage("cluster.nodes: id must be 1 to 64 characters of [A-Za-z0-9._-], not \"a b\"");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new ClusterNode("a", new HostPort("0.0.0.0", 1), node.api()));
    }

    private ConfigurationFile file(String nodes) throws IOException {
        return ConfigurationFile.of(folder, BEFORE + nodes);
    }

    private static List<String> nodes(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> "{id: %s, raft: 'localhost:%d', api: 'localhost:%d'}"
                        .formatted(i == 0 ? "a" : "n" + i, 100 + i, 200 + i))
                .toList();
    }
}
