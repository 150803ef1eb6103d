package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.rpc.Code;
import dev.coordinator.cli.CliRunner.Result;
import dev.coordinator.command.FakeNode;
import dev.coordinator.v1.ClearSitePreferencesResponse;
import dev.coordinator.v1.MovePrimariesRequest;
import dev.coordinator.v1.PolicyServiceGrpc;
import dev.coordinator.v1.PoolMove;
import dev.coordinator.v1.PreferSiteRequest;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class SiteCommandsTest {

    @RegisterExtension
    final GoldenFiles golden = new GoldenFiles();

    private final FakeNode node = new FakeNode();
    private final FakePools pools = new FakePools(node);
    private final CliRunner cli = new CliRunner().at(node);

    @AfterEach
    void stop() {
        node.close();
    }

    private Result prefer(String arguments) {
        return cli.run(CliRunner.words("site prefer", arguments));
    }

    private void addPreference(String prefix, String site) {
        pools.policy
                .addSitePreferencesBuilder()
                .setPrefix(prefix)
                .setSite(site)
                .setActor("ops")
                .setComment("drill")
                .getSinceBuilder()
                .setSeconds(1_800_000_000);
    }

    private void plan(String... names) {
        DrainTest.serve(
                node,
                DrainTest.SUMMARY,
                Stream.of(names).map(DrainTest::planned).toArray(PoolMove[]::new));
    }

    private List<MovePrimariesRequest> moves() {
        return node.requests(MovePrimariesRequest.class).stream()
                .filter(request -> !request.getDryRun())
                .toList();
    }

    @Test
    void thePreferenceIsStoredBeforeThePrimariesMoveAndNarrowerOnesAreNamed() {
        plan("billing-eu");
        addPreference("", "fra");
        addPreference("billing-eu", "fra");
        pools.before = operation -> assertThat(moves()).isEmpty();

        assertThat(prefer("ams --dry-run").status()).isZero();
        assertThat(pools.operations).isEmpty();
        golden.check(0, prefer("ams --prefix billing --comment drill"));

        assertThat(pools.operations).containsExactly("prefer ams for billing*");
        assertThat(node.requests(PreferSiteRequest.class).getFirst().getComment())
                .isEqualTo("drill");
        assertThat(moves())
                .extracting(request -> request.getToSite() + " " + request.getPrefix() + " " + request.getComment())
                .containsExactly("ams billing drill");
    }

    @Test
    void nothingIsStoredIfNoNodeCanMakeThePlan() {
        assertThat(prefer("ams").err()).contains("older release");
        golden.check(2, prefer("ams/1"));

        assertThat(pools.operations).isEmpty();
    }

    @Test
    void aPreferenceIsNotReplacedWithoutTheConfirmationEvenIfNoPrimaryMoves() {
        plan();
        addPreference("", "fra");

        assertThat(cli.withTerminal(100, false)
                        .typing("no")
                        .run("site", "prefer", "hel")
                        .status())
                .isEqualTo(1);

        assertThat(pools.operations).isEmpty();
    }

    @Test
    void noPrimaryMovesIfTheClusterRejectsThePreference() {
        plan("orders");
        pools.before = operation -> {
            throw FakeNode.refusal(Code.PERMISSION_DENIED, "ops may not operate all pools");
        };

        assertThat(prefer("ams").err()).contains("ops may not operate all pools");

        assertThat(moves()).isEmpty();
    }

    @Test
    void theSitesAreShownWithVerdictsAndPreferences() {
        golden.check(0, cli.run("site"));
        pools.sites
                .addSitesBuilder()
                .setName("ams")
                .addNodeIds("n2")
                .setInstances(14)
                .getVerdictBuilder()
                .setText("without ams: fra and hel keep a quorum (40 ms); all 15 pools have a standby");
        pools.sites.addSitesBuilder().setName("edge").setInstances(1).setPrimaries(1);
        pools.sites.setUnlabeledInstances(2);
        addPreference("", "ams");
        addPreference("billing", "edge");
        pools.policy.setMaxLeaseTtlMs(300_000).setRestoreWaitMs(300_000);

        golden.check(0, cli.run("site"));
        golden.check(0, cli.run("site", "-o", "json"));
    }

    @Test
    void clearingSaysWhichPreferenceStillApplies() {
        node.answers(
                PolicyServiceGrpc.getClearSitePreferencesMethod(),
                request -> ClearSitePreferencesResponse.getDefaultInstance());

        golden.check(0, cli.run("site", "clear"));
        addPreference("", "ams");
        golden.check(0, cli.run("site", "clear", "--prefix", "billing"));
    }
}
