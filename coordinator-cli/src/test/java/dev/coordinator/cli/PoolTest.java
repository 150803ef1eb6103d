package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.rpc.BadRequest;
import com.google.rpc.Code;
import dev.coordinator.cli.CliRunner.Result;
import dev.coordinator.command.FakeNode;
import dev.coordinator.v1.Alarm;
import dev.coordinator.v1.GetPoolRequest;
import dev.coordinator.v1.GetPoolResponse;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.PoolSettings;
import dev.coordinator.v1.UpdatePoolSettingsRequest;
import dev.coordinator.v1.UpdatePoolSettingsResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class PoolTest {

    @RegisterExtension
    final GoldenFiles golden = new GoldenFiles();

    private final FakeNode node = new FakeNode();
    private final CliRunner cli = new CliRunner().at(node);

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void aPoolIsShownInDetail() {
        node.answers(
                PoolServiceGrpc.getGetPoolMethod(),
                question -> GetPoolResponse.newBuilder().setPool(Samples.HELD).build());

        golden.check(0, cli.run("pool", "orders"));
        assertThat(node.requests(GetPoolRequest.class))
                .extracting(GetPoolRequest::getPool)
                .containsExactly("orders");
    }

    @Test
    void findingsAndDualClaimsComeFirst() {
        node.answers(
                PoolServiceGrpc.getGetPoolMethod(),
                question -> GetPoolResponse.newBuilder()
                        .setPool(Samples.HELD.toBuilder()
                                .addFindings(Samples.NO_SUCCESSOR)
                                .addFindings(Samples.PAUSED)
                                .addAlarms(Alarm.newBuilder()
                                        .setInstanceId("app-3")
                                        .setIncarnation(-1)
                                        .setAddress("10.0.0.3:80")
                                        .setEpoch(99)
                                        .setHolder("app-1")
                                        .setTime(Samples.NOON)))
                        .build());

        golden.check(0, cli.run("pool", "orders"));
    }

    @Test
    void warningsAboutSettingsArePrinted() {
        node.answers(
                PoolServiceGrpc.getUpdatePoolSettingsMethod(),
                question -> UpdatePoolSettingsResponse.newBuilder()
                        .setSettings(Samples.SETTINGS)
                        .addWarnings("lease_ttl_ms is short")
                        .build());

        golden.check(0, cli.run("pool", "set", "orders", "--failback", "--comment", "faster", "--requested-by", "ci"));
        assertThat(node.requests(UpdatePoolSettingsRequest.class))
                .singleElement()
                .satisfies(request -> {
                    assertThat(request.getSettings().getFailback()).isTrue();
                    assertThat(request.getRequestedBy()).isEqualTo("ci");
                    assertThat(request.getComment()).startsWith("faster (").contains("failback");
                });
    }

    @Test
    void aCommentIsShortenedOnlyWhenItIsTooLong() {
        node.answers(
                PoolServiceGrpc.getUpdatePoolSettingsMethod(),
                question -> UpdatePoolSettingsResponse.newBuilder()
                        .setSettings(Samples.SETTINGS)
                        .build());
        String wide = "北".repeat(200);

        cli.run("pool", "set", "orders", "--failback", "--comment", wide);
        cli.run("pool", "set", "orders", "--failback", "--comment", "x".repeat(256));

        assertThat(node.requests(UpdatePoolSettingsRequest.class))
                .extracting(UpdatePoolSettingsRequest::getComment)
                .satisfiesExactly(
                        whole -> assertThat(whole).startsWith(wide + " (").contains("failback"),
                        cut -> assertThat(cut)
                                .hasSize(256)
                                .startsWith("x".repeat(200))
                                .contains("… (", "failback"));
    }

    @Test
    void anUnknownPoolEndsWithThree() {
        node.refuses(
                PoolServiceGrpc.getGetPoolMethod(),
                FakeNode.refusal(Code.NOT_FOUND, "there is no pool orders", FakeNode.reason("UNKNOWN_POOL")));

        golden.check(3, cli.run("pool", "orders"));
    }

    @Test
    void onlyTheGivenSettingsAreSent() {
        node.answers(
                PoolServiceGrpc.getUpdatePoolSettingsMethod(),
                question -> UpdatePoolSettingsResponse.newBuilder()
                        .setSettings(Samples.SETTINGS)
                        .build());

        golden.check(
                0,
                cli.run(
                        "pool",
                        "set",
                        "orders",
                        "--check-in-interval",
                        "500ms",
                        "--lease-ttl=1m30s",
                        "--bootstrap-wait",
                        "0",
                        "--no-failback",
                        "--hold-down",
                        "10m"));
        UpdatePoolSettingsRequest request =
                node.requests(UpdatePoolSettingsRequest.class).get(0);
        assertThat(request.toBuilder().clearComment().build())
                .isEqualTo(UpdatePoolSettingsRequest.newBuilder()
                        .setPool("orders")
                        .setSettings(PoolSettings.newBuilder()
                                .setCheckInIntervalMs(500)
                                .setLeaseTtlMs(90_000)
                                .setBootstrapWaitMs(0)
                                .setFailback(false)
                                .setHoldDownMs(600_000))
                        .setRequestedBy("alice@laptop")
                        .build());
        assertThat(request.getComment())
                .contains(
                        "check-in-interval 500ms", "lease-ttl 1m 30s", "bootstrap-wait 0", "failback", "hold-down 10m");
    }

    @Test
    void everyViolatedRuleIsReported() {
        node.refuses(
                PoolServiceGrpc.getUpdatePoolSettingsMethod(),
                FakeNode.refusal(
                        Code.INVALID_ARGUMENT,
                        "2 rules are violated",
                        BadRequest.newBuilder()
                                .addFieldViolations(violation("settings.lease_ttl_ms", "at least 90000, not 60000"))
                                .addFieldViolations(violation("settings.min_candidates", "at most 100, not 101"))
                                .build()));

        golden.check(2, cli.run("pool", "set", "orders", "--lease-ttl", "1m", "--min-candidates", "101"));
    }

    @Test
    void aViolatedRuleIsReportedOnceWithTheNameOfTheOption() {
        node.refuses(
                PoolServiceGrpc.getUpdatePoolSettingsMethod(),
                FakeNode.refusal(
                        Code.INVALID_ARGUMENT,
                        "settings.lease_ttl_ms: at least 3 check_in_interval_ms = 90000, not 1000",
                        FakeNode.reason("INVALID_SETTINGS"),
                        BadRequest.newBuilder()
                                .addFieldViolations(violation(
                                        "settings.lease_ttl_ms", "at least 3 check_in_interval_ms = 90000, not 1000"))
                                .build()));

        golden.check(2, cli.run("pool", "set", "orders", "--lease-ttl", "1s"));
        Result json = cli.run("pool", "set", "orders", "--lease-ttl", "1s", "-o", "json");
        assertThat(json.err()).containsOnlyOnce("--lease-ttl").contains("INVALID_SETTINGS");
        assertThat(json.status()).isEqualTo(2);
    }

    @Test
    void setWithoutSettingsIsAUsageError() {
        golden.check(2, cli.run("pool", "set", "orders"));
    }

    private static BadRequest.FieldViolation violation(String field, String rule) {
        return BadRequest.FieldViolation.newBuilder()
                .setField(field)
                .setDescription(rule)
                .build();
    }
}
