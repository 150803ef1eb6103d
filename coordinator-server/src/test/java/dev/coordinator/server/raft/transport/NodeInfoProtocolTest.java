package dev.coordinator.server.raft.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.common.text.SiteName;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.NodePlacement;
import dev.coordinator.server.cluster.StorageId;
import dev.coordinator.server.membership.NodeInfo;
import dev.coordinator.server.membership.NodeInfos;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeInfoProtocolTest {

    private static final NodeInfo PLAIN = new NodeInfo(new NodeId("n1"), StorageId.FIRST, 7, false);

    @Test
    void carriesSiteAndWitness() {
        NodeInfo info = NodeInfos.with(PLAIN, new NodePlacement(SiteName.parse("hel"), true));

        assertThat(NodeInfoProtocol.parse(NodeInfoProtocol.encode(info))).contains(info);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "600",
                "x:auto",
                "600:auto,",
                "600:auto,n2:up",
                "600:auto,n2:up:-1:0:0::",
                "600:auto,n2:up:9999999999999999:0:0::",
                "600:auto,n/2:up:1:0:0::"
            })
    void unreadableLinksAreLeftOut(String links) {
        assertThat(NodeInfoProtocol.parse(("n1 " + StorageId.FIRST + " 7 ready rules=" + PLAIN.newestRules()
                                + " prompt_ms=86400000 chosen=n2 links=" + links)
                        .getBytes(UTF_8)))
                .contains(PLAIN);
    }

    @Test
    void aNodeThatNamesNoRulesIsTooOld() {
        assertThat(NodeInfoProtocol.parse(("n1 " + StorageId.FIRST + " 7 ready").getBytes(UTF_8)))
                .hasValueSatisfying(info -> assertThat(info.isTooOld()).isTrue());
        assertThat(PLAIN.isTooOld()).isFalse();
    }
}
