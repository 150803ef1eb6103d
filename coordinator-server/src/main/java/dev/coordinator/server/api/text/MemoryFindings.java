package dev.coordinator.server.api.text;

import dev.coordinator.lease.BudgetRules;
import dev.coordinator.lease.StateBudget;
import dev.coordinator.lease.StateUsage;
import dev.coordinator.v1.Finding;
import dev.coordinator.v1.MemoryUse;
import dev.coordinator.v1.NodeRole;
import dev.coordinator.v1.Severity;
import dev.coordinator.v1.StatusResponseOrBuilder;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Findings about the budget of the state, and about the heap of a node. The supplied alerts use the same thresholds. */
public final class MemoryFindings {
    private static final int BUDGET_WARNING_PERCENT = 70;

    /** A single caller is refused at 90 %. */
    private static final int BUDGET_PROBLEM_PERCENT = 85;

    public static final int HEAP_WARNING_PERCENT = 80;
    public static final int HEAP_PROBLEM_PERCENT = 90;

    /** Heaps that are meant to be equal differ a little, for example by their collector. */
    private static final int SMALLER_HEAP_PERCENT = 80;

    private static final String REFUSAL =
            "; from about 90 % on, the cluster refuses new pools and additional instances";
    private static final String RAISE_HEAP = "raise -Xmx in COORDINATOR_JAVA_OPTS";
    private static final String GUIDE = "; see docs/operate/sizing.md";

    private MemoryFindings() {}

    /** Returns the findings for a node's status, given the largest heap of all nodes that it knows. */
    public static List<Finding> of(StatusResponseOrBuilder status, long largestHeapBytes) {
        MemoryUse memory = status.getMemory();
        String node = status.getNodeId();
        Optional<Finding> budget =
                status.getRole() == NodeRole.NODE_ROLE_LEADER ? fullBudget(memory) : Optional.empty();
        if (memory.getHeapMaxBytes() == 0) {
            return budget.stream().toList();
        }
        return Stream.of(
                        budget,
                        heapTooSmallForState(node, memory).or(() -> smallerHeap(node, memory, largestHeapBytes)),
                        fullHeap(node, memory))
                .flatMap(Optional::stream)
                .toList();
    }

    public static boolean isNearlyFull(StateUsage usage) {
        return usage.budget().isSet()
                && 100 * usage.neededBytes() / usage.budget().bytes() >= BUDGET_WARNING_PERCENT;
    }

    private static Optional<Finding> fullBudget(MemoryUse memory) {
        long percent = memory.getBudgetBytes() == 0 ? 0 : 100 * memory.getNeededStateBytes() / memory.getBudgetBytes();
        if (percent < BUDGET_WARNING_PERCENT) {
            return Optional.empty();
        }
        return Optional.of(NodeFindings.finding(
                NodeFindings.severity(percent >= BUDGET_PROBLEM_PERCENT),
                "state-budget",
                "",
                "the state needs " + percent + " % of its budget of " + mebibytes(memory.getBudgetBytes()) + REFUSAL,
                BudgetRules.REMEDY + ", which raises the budget only while all nodes respond" + GUIDE));
    }

    /** A state exists twice while a snapshot is written or received. */
    private static Optional<Finding> heapTooSmallForState(String node, MemoryUse memory) {
        long heap = memory.getHeapMaxBytes();
        if (memory.getStateBytes() <= new StateBudget(StateBudget.bytesForHeap(heap), 0).ceilingBytes()) {
            return Optional.empty();
        }
        return Optional.of(NodeFindings.finding(
                NodeFindings.severity(2 * memory.getStateBytes() > heap),
                "heap",
                node,
                "its heap of " + mebibytes(heap) + " is too small for the state of " + mebibytes(memory.getStateBytes())
                        + ", so it may run out of memory",
                RAISE_HEAP + " to at least " + mebibytes(StateBudget.heapBytesFor(memory.getStateBytes())) + GUIDE));
    }

    private static Optional<Finding> smallerHeap(String node, MemoryUse memory, long largestHeapBytes) {
        if (memory.getHeapMaxBytes() >= largestHeapBytes / 100 * SMALLER_HEAP_PERCENT) {
            return Optional.empty();
        }
        return Optional.of(NodeFindings.finding(
                Severity.SEVERITY_WARNING,
                "heap",
                node,
                "its heap of " + mebibytes(memory.getHeapMaxBytes()) + " is too small beside that of "
                        + mebibytes(largestHeapBytes)
                        + " on another node; the smallest heap sets the budget of the whole cluster's state",
                RAISE_HEAP + " to that of the other nodes" + GUIDE));
    }

    private static Optional<Finding> fullHeap(String node, MemoryUse memory) {
        long percent = 100 * memory.getHeapRetainedBytes() / memory.getHeapMaxBytes();
        if (percent < HEAP_WARNING_PERCENT) {
            return Optional.empty();
        }
        return Optional.of(NodeFindings.finding(
                NodeFindings.severity(percent >= HEAP_PROBLEM_PERCENT),
                "heap",
                node,
                "its heap of " + mebibytes(memory.getHeapMaxBytes()) + " is " + percent
                        + " % full after garbage collection; the node stops when it runs out of memory",
                RAISE_HEAP + ", and restart the node" + GUIDE));
    }

    private static String mebibytes(long bytes) {
        return ((bytes + (1 << 19)) >> 20) + " MiB";
    }
}
