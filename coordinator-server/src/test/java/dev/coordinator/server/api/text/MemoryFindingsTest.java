package dev.coordinator.server.api.text;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.v1.MemoryUse;
import dev.coordinator.v1.NodeRole;
import dev.coordinator.v1.StatusResponse;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MemoryFindingsTest {

    /** All sizes are MiB. The node has a heap of 512. */
    @ParameterizedTest
    @CsvSource({
        // state, needed, budget, retained, largest heap, findings
        "180,  69, 100, 400,  600, ''",
        "180,  70, 100,   0,  512, 'state-budget SEVERITY_WARNING '",
        "180,  85, 100,   0,  512, 'state-budget SEVERITY_PROBLEM '",
        "180, 104,   0,   0,  512, ''",
        "200,  10, 100,   0,  512, 'heap SEVERITY_WARNING n1'",
        "260,  10, 100,   0,  512, 'heap SEVERITY_PROBLEM n1'",
        " 10,  10, 100,   0, 2048, 'heap SEVERITY_WARNING n1'",
        " 10,  10, 100, 410,  512, 'heap SEVERITY_WARNING n1'",
        " 10,  10, 100, 461,  512, 'heap SEVERITY_PROBLEM n1'",
    })
    void aWarningGrowsIntoAProblem(
            long state, long needed, long budget, long retained, long largestHeap, String expected) {
        StatusResponse status = StatusResponse.newBuilder()
                .setNodeId("n1")
                .setRole(NodeRole.NODE_ROLE_LEADER)
                .setMemory(MemoryUse.newBuilder()
                        .setStateBytes(state << 20)
                        .setNeededStateBytes(needed << 20)
                        .setBudgetBytes(budget << 20)
                        .setHeapMaxBytes(512 << 20)
                        .setHeapRetainedBytes(retained << 20))
                .build();

        assertThat(MemoryFindings.of(status, largestHeap << 20))
                .extracting(finding -> finding.getCheck() + " " + finding.getSeverity() + " " + finding.getNodeId())
                .containsExactlyElementsOf(expected.lines().toList());
    }
}
