package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.rpc.Code;
import dev.coordinator.cli.CliRunner.Result;
import dev.coordinator.command.FakeNode;
import dev.coordinator.v1.ClusterServiceGrpc;
import dev.coordinator.v1.Node;
import dev.coordinator.v1.NodeRole;
import dev.coordinator.v1.StatusRequest;
import dev.coordinator.v1.StatusResponse;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class StatusTest {

    @RegisterExtension
    final GoldenFiles golden = new GoldenFiles();

    private final FakeNode one = new FakeNode();
    private final FakeNode two = new FakeNode();
    private final String dead = FakeNode.nowhere();
    private final CliRunner cli = new CliRunner().at(one);

    @AfterEach
    void stop() {
        one.close();
        two.close();
    }

    @Test
    void everyListedNodeIsAskedAndProblemsComeFirst() {
        answer(one, status("n1", NodeRole.NODE_ROLE_FOLLOWER, 7, "n2"));
        answer(two, status("n2", NodeRole.NODE_ROLE_LEADER, 7, "n2"));

        golden.check(0, cli.run("status"));
        assertThat(one.requests(StatusRequest.class)).hasSize(1);
        assertThat(two.requests(StatusRequest.class)).hasSize(1);
    }

    /** As when nodes are listed by address and asked by name, or through a socket of their host. */
    @Test
    void anUnreachableEndpointIsMatchedWithAnUnreachableNode() {
        answer(one, status("n1", NodeRole.NODE_ROLE_FOLLOWER, 7, "n2"));
        answer(two, status("n2", NodeRole.NODE_ROLE_LEADER, 7, "n2"));
        String byName = FakeNode.nowhere();
        String endpoints = String.join(",", one.address(), byName, "unix:/nowhere/api.sock");

        golden.check(0, cli.run("status", "--endpoints", endpoints));
    }

    /** Such as the addresses of former nodes in an old profile. */
    @Test
    void anAdditionalUnreachableEndpointIsNoVoter() {
        answer(one, status("n1", NodeRole.NODE_ROLE_FOLLOWER, 7, "n2"));
        answer(two, status("n2", NodeRole.NODE_ROLE_LEADER, 7, "n2"));
        // The table is sorted by address, and so is the golden file.
        String unreachable =
                Stream.of(FakeNode.nowhere(), FakeNode.nowhere()).sorted().collect(Collectors.joining(","));

        golden.check(0, cli.run("status", "--endpoints", one.address() + "," + unreachable));
    }

    @Test
    void aLeaderWithoutAMajorityIsNoLeader() {
        answer(one, status("n1", NodeRole.NODE_ROLE_LEADER, 7, "n1"));
        answer(two, status("n2", NodeRole.NODE_ROLE_CANDIDATE, 9, ""));

        golden.check(4, cli.run("status"));
    }

    @Test
    void followersOfDifferentTermsAreNoMajority() {
        answer(one, status("n1", NodeRole.NODE_ROLE_LEADER, 7, "n1"));
        answer(two, status("n2", NodeRole.NODE_ROLE_FOLLOWER, 6, "n1"));

        assertThat(cli.run("status").status()).isEqualTo(4);
    }

    @Test
    void nodesOfDifferentClustersAreAnError() {
        answer(one, status("n1", NodeRole.NODE_ROLE_LEADER, 7, "n1"));
        answer(
                two,
                status("n2", NodeRole.NODE_ROLE_FOLLOWER, 7, "n1").toBuilder()
                        .setClusterId("test")
                        .build());

        golden.check(1, cli.run("status"));
    }

    @Test
    void anEndpointThatNoNodeListsIsShown() {
        answer(one, single());

        golden.check(0, cli.run("status", "--endpoints", one.address() + "," + dead));
    }

    /** A node that waits to be added lists only itself. */
    @Test
    void endpointsAreNotCalledUnknownWithoutAListOfTheCluster() {
        answer(
                one,
                single().toBuilder()
                        .setRole(NodeRole.NODE_ROLE_FOLLOWER)
                        .setLeaderId("")
                        .setWaitingToBeAdded(true)
                        .build());

        Result result = cli.run("status", "--endpoints", one.address() + "," + dead);

        assertThat(result.status()).isEqualTo(4);
        assertThat(result.out()).contains("unreachable").doesNotContain("unknown");
    }

    @Test
    void jsonHasTheQuorumAndTheStatusOfEveryNode() {
        answer(one, single());

        Result result = cli.run("status", "-o", "json");

        JsonObject cluster = JsonParser.parseString(result.out()).getAsJsonObject();
        assertThat(cluster.keySet()).containsExactly("clusterId", "leaderId", "quorum", "nodes");
        assertThat(cluster.get("clusterId").getAsString()).isEqualTo("prod");
        assertThat(cluster.get("leaderId").getAsString()).isEqualTo("n1");
        assertThat(cluster.get("quorum").getAsBoolean()).isTrue();
        assertThat(cluster.getAsJsonArray("nodes")).singleElement().satisfies(element -> {
            JsonObject node = element.getAsJsonObject();
            assertThat(node.get("nodeId").getAsString()).isEqualTo("n1");
            assertThat(node.get("apiAddress").getAsString()).isEqualTo(one.address());
            assertThat(node.get("reachable").getAsBoolean()).isTrue();
            assertThat(node.get("problem").getAsString()).isEmpty();
            assertThat(node.getAsJsonObject("status").keySet())
                    .as("fields with default values are not left out")
                    .contains("role", "term", "appliedIndex", "nodes", "rosterVersion", "draining", "certificates");
        });
    }

    @Test
    void withoutAnyNodeTheEndpointsAreListedWithARemedy() {
        golden.check(4, cli.with("COORDCTL_ENDPOINTS", dead).run("status"));
    }

    @Test
    void aDenialIsAResponseThatNamesTheMissingPermission() {
        deny(one, Code.PERMISSION_DENIED, "billing may not read any pool", "NOT_PERMITTED");

        golden.check(4, cli.run("status"));
        golden.check(4, cli.run("status", "-o", "json"));
        golden.check(4, cli.run("status", "--endpoints", dead + "," + one.address()));
    }

    @Test
    void anInvalidTokenIsNotAMissingResponse() {
        deny(one, Code.UNAUTHENTICATED, "the token is unknown or was removed", "BAD_CREDENTIAL");

        golden.check(4, cli.run("status"));
    }

    private static void deny(FakeNode node, Code code, String message, String reason) {
        node.refuses(ClusterServiceGrpc.getStatusMethod(), FakeNode.refusal(code, message, FakeNode.reason(reason)));
    }

    private StatusResponse status(String id, NodeRole role, long term, String leader) {
        return StatusResponse.newBuilder()
                .setClusterId("prod")
                .setNodeId(id)
                .setRole(role)
                .setTerm(term)
                .setLeaderId(leader)
                .setAppliedIndex(1234)
                .setVersion("1.0.0")
                .addNodes(node("n1", one.address()))
                .addNodes(node("n2", two.address()))
                .addNodes(node("n3", dead))
                .build();
    }

    private StatusResponse single() {
        return status("n1", NodeRole.NODE_ROLE_LEADER, 7, "n1").toBuilder()
                .clearNodes()
                .addNodes(node("n1", one.address()))
                .build();
    }

    private static Node node(String id, String address) {
        return Node.newBuilder().setNodeId(id).setApiAddress(address).build();
    }

    private static void answer(FakeNode node, StatusResponse status) {
        node.answers(ClusterServiceGrpc.getStatusMethod(), question -> status);
    }
}
