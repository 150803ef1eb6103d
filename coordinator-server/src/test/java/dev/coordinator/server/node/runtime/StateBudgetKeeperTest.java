package dev.coordinator.server.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.StateBudget;
import dev.coordinator.server.cluster.NodeId;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class StateBudgetKeeperTest {
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");
    private static final Set<NodeId> NODES = Set.of(A, B);
    private static final long SMALL = 256L << 20;
    private static final long LARGE = 2_048L << 20;

    @Test
    void theBudgetFollowsTheSmallestHeap() {
        assertThat(StateBudgetKeeper.nextBudget(budgetOf(LARGE), NODES, Map.of(A, LARGE, B, SMALL)))
                .hasValue(budgetOf(SMALL).bytes());
        assertThat(StateBudgetKeeper.nextBudget(budgetOf(SMALL), NODES, Map.of(A, LARGE, B, SMALL)))
                .isEmpty();
        assertThat(StateBudgetKeeper.nextBudget(budgetOf(SMALL), NODES, Map.of(A, LARGE, B, LARGE)))
                .hasValue(budgetOf(LARGE).bytes());
    }

    @Test
    void aSilentNodeKeepsTheBudgetFromRisingButNotFromBeingSetOrLowered() {
        assertThat(StateBudgetKeeper.nextBudget(budgetOf(SMALL), NODES, Map.of(A, LARGE)))
                .isEmpty();
        assertThat(StateBudgetKeeper.nextBudget(StateBudget.NONE, NODES, Map.of(A, LARGE)))
                .hasValue(budgetOf(LARGE).bytes());
        assertThat(StateBudgetKeeper.nextBudget(budgetOf(LARGE), NODES, Map.of(A, SMALL)))
                .hasValue(budgetOf(SMALL).bytes());
    }

    private static StateBudget budgetOf(long heap) {
        return new StateBudget(StateBudget.bytesForHeap(heap), 0);
    }
}
