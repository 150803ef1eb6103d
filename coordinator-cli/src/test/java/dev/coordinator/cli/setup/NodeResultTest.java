package dev.coordinator.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.cli.setup.NodeResult.PushVerdict;
import dev.coordinator.cli.setup.NodeResult.PushedNode;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.v1.PushRevisionResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which responses to a push count as an acceptance. */
final class NodeResultTest {

    private static final PushedNode NODE = new PushedNode("n1", "127.0.0.1:7400", true);

    @Test
    void anOldNodeGetsNoPush() {
        NodeResult result = NodeResult.responded(
                NODE, PushRevisionResponse.newBuilder().setPreviousRevision(1).build());

        assertThat(result.text(true)).contains("NOT confirmed", "Upgrade it to 1.6.0 first");
        assertThat(new PushReport(2, true, List.of(result)).status()).isEqualTo(ExitStatus.PRECONDITION);
    }

    @Test
    void aNodeThatKnowsNoMembersYetIsNotOld() {
        NodeResult result = NodeResult.responded(
                NODE, PushRevisionResponse.newBuilder().setStorageId(7).build());

        assertThat(result.verdict()).isEqualTo(PushVerdict.UNCHANGED);
    }
}
