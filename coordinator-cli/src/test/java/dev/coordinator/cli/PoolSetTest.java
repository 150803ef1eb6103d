package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.rpc.Code;
import dev.coordinator.cli.CliRunner.Result;
import dev.coordinator.command.FakeNode;
import dev.coordinator.v1.GetPoolResponse;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.PoolSettings;
import dev.coordinator.v1.UpdatePoolSettingsRequest;
import dev.coordinator.v1.UpdatePoolSettingsResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What an operator sees before settings are changed. */
class PoolSetTest {

    private static final PoolSettings FASTER = Samples.SETTINGS.toBuilder()
            .setCheckInIntervalMs(5_000)
            .setLeaseTtlMs(20_000)
            .setSafetyMarginMs(2_000)
            .build();

    @RegisterExtension
    final GoldenFiles golden = new GoldenFiles();

    private final FakeNode node = new FakeNode();
    private final CliRunner cli = new CliRunner().at(node);

    @BeforeEach
    void answer() {
        node.answers(
                PoolServiceGrpc.getGetPoolMethod(),
                question -> GetPoolResponse.newBuilder().setPool(Samples.HELD).build());
        become(FASTER);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void aDryRunShowsTheChangeAndItsEffectsAndSetsNothing() {
        golden.check(
                0, cli.run("pool", "set", "orders", "--check-in-interval", "5s", "--lease-ttl", "20s", "--dry-run"));
        assertSet(0);
    }

    @Test
    void aShortTtlGetsAFittingIntervalUnlessAnOperatorHasSetOne() {
        node.answers(PoolServiceGrpc.getUpdatePoolSettingsMethod(), request -> {
            if (!request.getSettings().hasCheckInIntervalMs()) {
                throw FakeNode.refusal(Code.INVALID_ARGUMENT, "settings.lease_ttl_ms: at least 90000, not 20000");
            }
            return UpdatePoolSettingsResponse.newBuilder().setSettings(FASTER).build();
        });

        hasOwnSettings(PoolSettings.newBuilder().setCheckInIntervalMs(30_000));
        assertThat(cli.run("pool", "set", "orders", "--lease-ttl", "20s").status())
                .isEqualTo(2);

        hasOwnSettings(PoolSettings.newBuilder());
        assertThat(cli.run("pool", "set", "orders", "--lease-ttl", "20s").status())
                .isZero();
        assertThat(node.requests(UpdatePoolSettingsRequest.class))
                .extracting(request -> request.getSettings().getCheckInIntervalMs())
                .containsExactly(0L, 0L, 5_000L);
    }

    @ParameterizedTest
    @CsvSource({
        "--failback, true",
        "--failback=on, true",
        "--failback=TRUE, true",
        "--failback=no, false",
        "--no-failback, false"
    })
    void aSwitchTakesTheWordsOfTheManual(String option, boolean isOn) {
        assertThat(cli.run("pool", "set", option, "orders").status()).isZero();

        assertThat(node.requests(UpdatePoolSettingsRequest.class))
                .isNotEmpty()
                .allMatch(request -> request.getSettings().hasFailback()
                        && request.getSettings().getFailback() == isOn);
    }

    private void hasOwnSettings(PoolSettings.Builder own) {
        node.answers(
                PoolServiceGrpc.getGetPoolMethod(),
                question -> GetPoolResponse.newBuilder()
                        .setPool(Samples.HELD.toBuilder().setOwnSettings(own))
                        .build());
    }

    @Test
    void aDryRunWithoutChangesReportsThat() {
        become(Samples.SETTINGS);

        golden.check(0, cli.run("pool", "set", "orders", "--lease-ttl", "2m", "--dry-run"));
    }

    @Test
    void aNewPoolIsComparedWithTheDefaults() {
        node.refuses(PoolServiceGrpc.getGetPoolMethod(), FakeNode.refusal(Code.NOT_FOUND, "there is no pool orders"));
        node.answers(
                PoolServiceGrpc.getUpdatePoolSettingsMethod(),
                question -> UpdatePoolSettingsResponse.newBuilder()
                        .setSettings(
                                question.getSettings().equals(PoolSettings.getDefaultInstance())
                                        ? Samples.SETTINGS
                                        : Samples.SETTINGS.toBuilder()
                                                .setFailback(true)
                                                .build())
                        .build());

        golden.check(0, cli.run("pool", "set", "orders", "--failback", "--dry-run"));
        assertSet(0);
    }

    @Test
    void onATerminalTheChangeIsShownAndAHarmlessOneNeedsNoConfirmation() {
        Result result = cli.withTerminal(80, false).run("pool", "set", "orders", "--lease-ttl", "20s");

        assertThat(result.err().lines()).isNotEmpty().allMatch(line -> line.length() <= 80);
        golden.check(0, result);
        assertSet(1);
    }

    @Test
    void aRiskyChangeNeedsConfirmationOnATerminal() {
        node.answers(
                PoolServiceGrpc.getUpdatePoolSettingsMethod(),
                question -> UpdatePoolSettingsResponse.newBuilder()
                        .setSettings(FASTER)
                        .addWarnings("an election may stop primaries")
                        .build());
        cli.withTerminal(80, false);

        golden.check(1, cli.typing("no").run("pool", "set", "orders", "--lease-ttl", "3s"));
        assertSet(0);

        assertThat(cli.run("pool", "set", "orders", "--lease-ttl", "3s", "--yes")
                        .status())
                .isZero();
        assertSet(1);
        assertThat(cli.typing("orders")
                        .run("pool", "set", "orders", "--lease-ttl", "3s")
                        .status())
                .isZero();
        assertSet(2);
    }

    @Test
    void aScriptReceivesWarningsAndNoQuestion() {
        node.answers(
                PoolServiceGrpc.getUpdatePoolSettingsMethod(),
                question -> UpdatePoolSettingsResponse.newBuilder()
                        .setSettings(FASTER)
                        .addWarnings("an election may stop primaries")
                        .build());

        golden.check(0, cli.run("pool", "set", "orders", "--lease-ttl", "3s"));
        assertThat(cli.run("pool", "set", "orders", "--lease-ttl", "3s", "--quiet")
                        .err())
                .isEmpty();
        assertThat(node.requests(UpdatePoolSettingsRequest.class)).hasSize(2);
        assertSet(2);
    }

    private void become(PoolSettings settings) {
        node.answers(
                PoolServiceGrpc.getUpdatePoolSettingsMethod(),
                question -> UpdatePoolSettingsResponse.newBuilder()
                        .setSettings(settings)
                        .build());
    }

    private void assertSet(int times) {
        assertThat(node.requests(UpdatePoolSettingsRequest.class))
                .filteredOn(request -> !request.getValidateOnly())
                .hasSize(times);
    }
}
