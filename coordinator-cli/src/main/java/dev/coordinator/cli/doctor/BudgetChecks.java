package dev.coordinator.cli.doctor;

import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.v1.StatusResponse;
import java.util.stream.Stream;

/** Check of who has filled the budget of the state. The leader reports that it is full, but any node may know the caller's name. */
final class BudgetChecks {

    private BudgetChecks() {}

    static Stream<Finding> largestCaller(InspectionData data) {
        return data.respondingMembers()
                .map(StatusResponse::getMemory)
                .filter(memory -> !memory.getLargestCaller().isEmpty() && memory.getBudgetBytes() > 0)
                .limit(1)
                .map(memory -> Finding.warning(
                        Finding.CLUSTER,
                        "the caller " + SanitizedText.of(memory.getLargestCaller()) + " holds "
                                + 100 * memory.getLargestShareBytes() / memory.getBudgetBytes()
                                + " % of the state's budget, more than any other",
                        "if it creates pools by mistake, stop it, find their prefix with `coordctl pools`, and run:"
                                + " coordctl pool delete --prefix PREFIX"));
    }
}
