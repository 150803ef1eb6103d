package dev.coordinator.server.api.move;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.v1.MovePrimariesRequest;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class SiteGoalTest {

    @AutoClose
    private final TestFleet fleet = TestFleet.start();

    private static MovePrimariesRequest.Builder toAms() {
        return MovePrimariesRequest.newBuilder().setToSite("ams");
    }

    @Test
    void thePreferenceDoesNotOutdateAConfirmedPlanNorHideAColleaguesAction() {
        fleet.add("billing", "fra1", "ams1", "ams2");
        fleet.change("billing", "ams2", request -> request.setPriority(1));
        fleet.add("mail", "ams1", "fra1");
        fleet.add("orders", "fra1", "ams1", "fra2");
        MovePrimariesRequest.Builder confirmed = fleet.confirm(toAms());
        fleet.cordon("orders", "fra2", "");
        fleet.prefer("ams");

        assertThat(fleet.run(confirmed).lines())
                .satisfiesExactly(
                        line -> assertThat(line).isEqualTo("billing DONE fra1>ams2"),
                        line -> assertThat(line)
                                .startsWith("orders LEFT the pool has changed in the meantime: fra2 is cordoned"));
        assertThat(fleet.steps()).containsExactly("billing: switch to ams2");
    }

    @Test
    void poolsThatCannotMoveAreNamedAndTheOthersMove() {
        fleet.add("alone", "fra1");
        List.of("paused", "sound", "unelectable").forEach(pool -> fleet.add(pool, "fra1", "ams1"));
        fleet.pause("paused");
        fleet.change("unelectable", "ams1", request -> request.setElectable(false));

        assertThat(fleet.run(toAms()).lines())
                .containsExactly(
                        "alone LEFT it has no live instance in ams",
                        "paused LEFT it is paused",
                        "sound DONE fra1>ams1",
                        "unelectable LEFT no instance in ams can be primary. To see why: coordctl explain unelectable");
    }

    @Test
    void aRunningHandoverIsAwaitedAndCorrectedIfItLeadsElsewhere() {
        fleet.add("away", "ams1", "fra1");
        fleet.switchOver("away", "fra1");
        fleet.add("there", "fra1", "ams1");
        fleet.switchOver("there", "ams1");

        fleet.run(toAms());

        assertThat(fleet.steps()).containsExactly("away: switch to ams1");
        assertThat(fleet.primaries()).containsOnly("ams1");
    }

    @Test
    void aMisspelledSiteIsAnErrorAndTwoSpellingsAreAWarning() {
        fleet.add("billing", "fra1", "FRA2", "ams1");

        assertThat(fleet.begin(toAms().setToSite("asm")).error())
                .endsWith("No node and no instance is in the site asm. Sites: FRA, ams, fra.");
        assertThat(fleet.run(toAms().setDryRun(true)).warnings)
                .singleElement()
                .asString()
                .startsWith("The sites FRA and fra are probably one place");
    }
}
