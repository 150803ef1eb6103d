package dev.coordinator.server.api.move;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.server.api.AccessControlledNode;
import dev.coordinator.server.api.move.TestFleet.Move;
import dev.coordinator.v1.MovePrimariesRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A move has the rights of its caller. {@code ops} may operate {@code orders}, and also read {@code bills}. */
final class MoveAccessTest {

    private static final String[] GRANTS = {
        "  - {to: [admin], may: [check_in], pools: ['*'], instances: ['*']}",
        "  - {to: [ops], may: [read], pools: [bills]}"
    };

    private AccessControlledNode guarded;
    private TestFleet fleet;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        guarded = new AccessControlledNode(
                folder,
                AccessControlledNode.concat(AccessControlledNode.with("a", "b", "reader", "ops", "admin"), GRANTS));
        guarded.node.log.finalizeUpgrade();
        fleet = new TestFleet(guarded.node, guarded.showing("admin"));
        List.of("bills", "orders", "secret").forEach(pool -> fleet.add(pool, "a1", "b1", "c1"));
    }

    @AfterEach
    void stop() {
        guarded.close();
    }

    private static MovePrimariesRequest.Builder drain() {
        return MovePrimariesRequest.newBuilder().setDrain("host=a");
    }

    @Test
    void onlyThePoolsOfTheCallerMoveAndItLearnsThatOthersMayRemain() {
        Move move = fleet.begin(guarded.showing("ops"), drain()).finish();

        assertThat(move.lines()).containsExactly("bills LEFT ops may not operate it", "orders DONE a1>b1 [a1]");
        assertThat(move.summary.getSeesAllPools()).isFalse();
        assertThat(move.summary.getPools()).isEqualTo(2);
        assertThat(move.warnings).singleElement().asString().contains("Other pools may remain");
        assertThat(guarded.audited)
                .filteredOn(entry -> entry.principal().equals("ops"))
                .extracting(entry -> entry.call() + " " + entry.pool() + " " + entry.outcome())
                .containsExactly("SwitchOver orders OK", "Cordon orders OK", "MovePrimaries  OK");
    }

    @Test
    void aConfirmedPlanGivesNoRightsAndShowsNoHiddenPool() {
        MovePrimariesRequest.Builder confirmed = fleet.confirm(drain());
        confirmed.getConfirmedBuilder().addPoolsBuilder().setPool("missing");

        assertThat(fleet.begin(guarded.showing("ops"), confirmed).finish().lines())
                .contains("missing LEFT ops may not operate it", "secret LEFT ops may not operate it");
        assertThat(fleet.steps()).allMatch(step -> step.startsWith("orders"));
    }

    @Test
    void aReaderOnlyGetsThePlan() {
        assertThat(fleet.begin(guarded.showing("reader"), drain().setDryRun(true))
                        .finish()
                        .lines())
                .containsExactly("orders PLANNED a1>b1 [a1]");
        assertThat(fleet.begin(guarded.showing("reader"), drain()).error()).contains("PERMISSION_DENIED");
    }

    @Test
    void aMoveEndsWithItsPermission() throws IOException {
        Move move = fleet.begin(guarded.showing("ops"), drain());
        fleet.passUntil("the switchover", () -> !fleet.steps().isEmpty());

        guarded.rules(
                "principals:",
                AccessControlledNode.principal("admin", "admin"),
                "grants:",
                "  - {to: [admin], may: [administer], pools: ['*']}",
                GRANTS[0]);
        fleet.handOver();

        assertThat(move.error()).contains("UNAUTHENTICATED");
        assertThat(fleet.steps()).containsExactly("orders: switch to b1");
    }
}
