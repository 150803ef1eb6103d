package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.rpc.BadRequest;
import com.google.rpc.Code;
import dev.coordinator.cli.CliRunner.Result;
import dev.coordinator.command.FakeNode;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.PoolSettings;
import dev.coordinator.v1.UpdatePoolSettingsRequest;
import dev.coordinator.v1.UpdatePoolSettingsResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ApplyTest {

    @RegisterExtension
    final GoldenFiles golden = new GoldenFiles();

    private final FakeNode node = new FakeNode();
    private final FakePools pools = new FakePools(node);
    private final CliRunner cli = new CliRunner().at(node);

    @AfterEach
    void stop() {
        node.close();
    }

    private static final PoolSettings SHORT =
            PoolSettings.newBuilder().setLeaseTtlMs(90_000).build();

    @BeforeEach
    void answer() {
        pools.add("mail", "a1").setOwnSettings(PoolSettings.getDefaultInstance());
        pools.add("orders", "a1")
                .setOwnSettings(SHORT)
                .getSettingsBuilder()
                .mergeFrom(SHORT)
                .setSafetyMarginMs(9000);
        node.answers(PoolServiceGrpc.getUpdatePoolSettingsMethod(), request -> {
            PoolSettings.Builder after = Samples.SETTINGS.toBuilder()
                    .mergeFrom(request.getPool().equals("orders") ? SHORT : PoolSettings.getDefaultInstance())
                    .mergeFrom(request.getSettings());
            if (request.getPool().equals("theirs")) {
                throw FakeNode.refusal(Code.PERMISSION_DENIED, "alice may not administer theirs");
            }
            if (after.getLeaseTtlMs() == 1000
                    || (after.getLeaseTtlMs() == 60_000 && after.getCheckInIntervalMs() > 20_000)) {
                throw FakeNode.refusal(
                        Code.INVALID_ARGUMENT,
                        "invalid",
                        BadRequest.newBuilder()
                                .addFieldViolations(BadRequest.FieldViolation.newBuilder()
                                        .setField("settings.lease_ttl_ms")
                                        .setDescription("at least 3 check_in_interval_ms = 90000, not 1000"))
                                .build());
            }
            return UpdatePoolSettingsResponse.newBuilder()
                    .setSettings(after.setSafetyMarginMs(after.getLeaseTtlMs() / 10))
                    .addAllWarnings(after.getLeaseTtlMs() < 10_000 ? List.of("the lease is short") : List.of())
                    .build();
        });
    }

    private Result apply(String text, String options) {
        return cli.withInput(text).run(CliRunner.words("apply -f -", options));
    }

    private Map<String, PoolSettings> written() {
        return node.requests(UpdatePoolSettingsRequest.class).stream()
                .filter(request -> !request.getValidateOnly())
                .collect(Collectors.toMap(UpdatePoolSettingsRequest::getPool, UpdatePoolSettingsRequest::getSettings));
    }

    @Test
    void differencesAreShownAndOnlyTheyAreWritten() {
        String text = """
                pools:
                  billing: {failback: true}
                  mail:
                    lease_ttl: 100s
                    hold_down: 5m
                  orders:
                    lease_ttl: 1m30s
                """;

        golden.check(0, apply(text, "--dry-run"));
        golden.check(0, apply("pools: {orders: {min_candidates: 2}}", "--dry-run -o json"));
        assertThat(written()).isEmpty();
        golden.check(0, apply(text, ""));

        assertThat(written()).containsOnlyKeys("billing", "mail");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\uFEFF---\r\npools:\r\n  '007':\r\n    lease_ttl: 1.5m # short\r\n    min_candidates: \"2\"\r\n    failback: Yes\r\n",
                "pools:\n    007:\n        lease-ttl:\t90 seconds\n        min-candidates: 2\n        failback: on\n...\n",
                "{\"pools\": {\"007\": {\"lease_ttl\": \"1m 30s\", \"min_candidates\": 2, \"failback\": true}}}",
            })
    void filesAreReadAsPeopleWriteThem(String text, @TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("pools.yaml"), text);

        assertThat(cli.run("apply", "-f", file.toString()).status())
                .as(cli.err())
                .isZero();

        assertThat(written())
                .isEqualTo(Map.of(
                        "007",
                        SHORT.toBuilder().setMinCandidates(2).setFailback(true).build()));
    }

    @Test
    void aWrongFileIsRejectedWithLineAndCauseAndChangesNothing() {
        String valid = "pools:\n  mail:\n    failback: true\n";
        for (String rest : List.of(
                "    lease_tll: 90s\n    hold_down: 30\n    min_candidates: two\n    retention:\n    colour: red\n",
                "    failback: false\n  mail:\n    lease_ttl: 2m\n",
                "    lease_ttl: 2m\n    lease-ttl: 3m\n",
                "\tlease_ttl: 2m\n",
                "---\npools: {}\n",
                "  a: &x {failback: true}\n  b: *x\n",
                "  my pool: {failback: maybe}\n  empty:\norders:\n  lease_ttl: 2m\n",
                "  orders:\n    failback: true\n    lease_ttl: 1s\n")) {
            golden.check(2, apply(valid + rest, ""));
        }
        golden.check(1, apply(valid + "  theirs: {failback: true}\n", ""));
        golden.check(2, apply("", ""));
        golden.check(2, apply("pools:\n  - name: orders\n", ""));
        golden.check(2, cli.run("apply", "-f", "missing.yaml"));

        assertThat(written()).isEmpty();
    }

    @Test
    void aShortTtlGetsAFittingIntervalUnlessAnOperatorHasChosenOne() {
        pools.pool("orders").getOwnSettingsBuilder().setCheckInIntervalMs(30_000);
        PoolSettings fitted = PoolSettings.newBuilder()
                .setLeaseTtlMs(60_000)
                .setCheckInIntervalMs(15_000)
                .build();

        assertThat(apply("pools: {orders: {lease_ttl: 60s}}", "").status()).isEqualTo(2);
        assertThat(apply("pools: {mail: {lease_ttl: 60s}, new: {lease_ttl: 60s}}", "")
                        .status())
                .as(cli.err())
                .isZero();

        assertThat(written()).isEqualTo(Map.of("mail", fitted, "new", fitted));
    }

    @Test
    void aRiskyChangeNeedsConfirmationOnATerminal() {
        String text = "pools: {mail: {lease_ttl: 5s}}";
        cli.withTerminal(80, false);

        assertThat(apply(text, "").status()).isEqualTo(1);
        assertThat(written()).isEmpty();
        assertThat(apply(text, "--yes").status()).isZero();
        assertThat(written()).containsOnlyKeys("mail");
    }

    @Test
    void anExportHasOnlyOwnSettingsAndChangesNothingWhenApplied() {
        for (String name : List.of("007", "null", "a:", "-")) {
            pools.add(name, "a1")
                    .getOwnSettingsBuilder()
                    .setFailback(false)
                    .setBootstrapWaitMs(0)
                    .setHoldDownMs(1500);
        }

        golden.check(0, cli.run("export"));
        for (String format : List.of("table", "json")) {
            assertThat(apply(cli.run("export", "-o", format).out(), "").status())
                    .as(cli.err())
                    .isZero();
        }
        assertThat(apply(cli.run("export", "--prefix", "mail").out(), "").status())
                .isZero();

        assertThat(written()).isEmpty();
    }
}
