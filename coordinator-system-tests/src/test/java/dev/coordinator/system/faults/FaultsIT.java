package dev.coordinator.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.system.faults.check.Property;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The fixed runs of every build. {@link FaultCampaign} has the long ones. */
@Tag("alone")
final class FaultsIT {

    /**
     * Three steps are from seeds that have failed:
     *
     * <ul>
     *   <li>98, a hung disk before the followers have connected to each other: the former leader prevented an election
     *   <li>12, a grey leader and delay: the other two nodes split the vote again and again
     *   <li>11, a change of membership: no node could connect after a removal
     * </ul>
     */
    @Test
    void guaranteesHoldThroughFaultsOfEachKind() throws Exception {
        passes("tour", """
            seed=1 nodes=3 TLS
            HUNG_DISK:4
            CERTIFICATE_RELOAD+FREEZE_PRIMARY+FREEZE_LEADER:2
            CLOCK_DRIFT+ISOLATE_PRIMARY+SPLIT:3
            CLOCK_JUMP+LEADERSHIP_TRANSFER:0
            DELAY+BRIDGE:2
            CONNECTION_STORM+MUTE_LEADER:2
            DELAY+GREY_LEADER:2
            SLOW_ELECTION:0
            BLOCKED_OUTPUT:0
            MEMBERSHIP_CHANGE:0
            KILL_PRIMARY+KILL_LEADER:1
            POWER_CUT:0
            """);
    }

    @Test
    void defectsThatArePlantedInTheNodesAreFound(@TempDir Path folder) throws Exception {
        List<PlantedDefect> defects = Stream.of(PlantedDefect.values())
                .filter(defect -> !defect.isInAgent() && defect != PlantedDefect.DRAINED_NODE_NEVER_STANDS)
                .toList();
        Path release = PlantedDefect.install(defects, folder);
        List<Property> missed =
                new ArrayList<>(defects.stream().map(defect -> defect.breaks).toList());

        // A defect shows only if a request meets it, and a loaded machine sends few.
        for (int turn = 0; turn < 3 && !missed.isEmpty(); turn++) {
            Plan plan = Plan.parse("seed=2 nodes=3" + " ISOLATE_LEADER:2 FREEZE_LEADER:2".repeat(1 + turn)
                    + (missed.contains(Property.CHECK_INS_SUCCEED) ? " BLOCKED_APPLY_THREAD:1" : ""));
            missed.removeAll(FaultRun.of("planted", plan, release).violated());
        }

        assertThat(missed).as("properties whose defect was not found").isEmpty();
    }

    private static void passes(String name, String plan) throws Exception {
        FaultRun run = FaultRun.of(name, Plan.parse(plan));

        assertThat(run.violated()).as("%s", run).isEmpty();
    }
}
