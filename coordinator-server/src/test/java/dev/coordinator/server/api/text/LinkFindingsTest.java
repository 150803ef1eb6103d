package dev.coordinator.server.api.text;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.v1.Finding;
import dev.coordinator.v1.Node;
import dev.coordinator.v1.NodeLink;
import dev.coordinator.v1.NodeRole;
import dev.coordinator.v1.StatusResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LinkFindingsTest {

    private final StatusResponse.Builder status = StatusResponse.newBuilder()
            .setNodeId("n1")
            .setLeaderId("n1")
            .setRole(NodeRole.NODE_ROLE_LEADER)
            .addNodes(node("n1"))
            .addNodes(node("n2"))
            .addNodes(node("n3"));

    private static Node.Builder node(String id) {
        return Node.newBuilder().setNodeId(id).setApiAddress("127.0.0.1:7400").setWithinReach(true);
    }

    private NodeLink.Builder link(String from, String to) {
        return status.addLinksBuilder().setFrom(from).setTo(to);
    }

    private List<String> texts() {
        return NodeFindings.of(status, false).stream().map(Finding::getText).toList();
    }

    @Test
    void brokenLinkIsNamedOnceAndWithTheNodeThatItMakesCritical() {
        link("n2", "n3").setBroken(true);
        link("n3", "n2").setBroken(true);
        status.addCriticalNodeIds("n1");

        assertThat(texts())
                .containsExactly(
                        "one more lost node can mean no quorum: without n1, links that are broken or too slow leave no majority",
                        "broken link: n2 and n3 both run, but don't reach each other");
    }

    @Test
    void firewallIsNamedWithItsDirection() {
        link("n3", "n2").setBroken(true);
        link("n2", "n3").setUp(true);

        assertThat(texts()).containsExactly("broken link: n3 does not reach n2, although n2 runs and reaches n3");
    }

    @Test
    void nodeBehindABrokenLinkIsNotTakenForStopped() {
        status.getNodesBuilder(2).setWithinReach(false);
        assertThat(texts()).contains("does not respond to the leader");

        link("n1", "n3").setBroken(true);

        assertThat(texts()).doesNotContain("does not respond to the leader");
    }

    @Test
    void setTimeoutThatIsTooShortGetsTheValueForTheSlowestLinkOfAll() {
        link("n1", "n3").setUp(true).setRoundTripUs(80_000);
        link("n2", "n3").setUp(true).setRoundTripUs(300_000);
        status.getNodesBuilder(0).setElectionTimeoutMs(600);
        assertThat(texts()).isEmpty();

        status.getNodesBuilder(0).setElectionTimeoutFixed(true);
        assertThat(NodeFindings.of(status, false)).singleElement().satisfies(finding -> {
            assertThat(finding.getText())
                    .startsWith("its raft.election_timeout of 600ms is too short for the round trip of 80ms to n3");
            assertThat(finding.getRemedy()).endsWith("set raft.election_timeout: 3s on every node");
        });

        status.getNodesBuilder(0).setElectionTimeoutMs(3_000);
        assertThat(texts()).isEmpty();
    }
}
