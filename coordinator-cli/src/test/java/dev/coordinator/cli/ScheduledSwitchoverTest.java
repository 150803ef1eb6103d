package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Timestamp;
import dev.coordinator.command.FakeNode;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.v1.CancelSwitchOverRequest;
import dev.coordinator.v1.CancelSwitchOverResponse;
import dev.coordinator.v1.ExplainResponse;
import dev.coordinator.v1.GetPoolResponse;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.ScheduleSwitchOverRequest;
import dev.coordinator.v1.ScheduleSwitchOverResponse;
import dev.coordinator.v1.ScheduledSwitchover;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Switchovers that are scheduled for later. */
class ScheduledSwitchoverTest {

    private static final Pool SCHEDULED = Samples.HELD.toBuilder()
            .setScheduledSwitchover(ScheduledSwitchover.newBuilder()
                    .setTo("app-2")
                    .setAt(Timestamp.newBuilder().setSeconds(1_772_366_400))
                    .setRemainingMs(600_000)
                    .setActor("alice@laptop")
                    .setComment("new kernel"))
            .build();

    @RegisterExtension
    final GoldenFiles golden = new GoldenFiles();

    private final FakeNode node = new FakeNode();
    private final CliRunner cli = new CliRunner().at(node);

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void aSwitchoverCanBeScheduledForATime() {
        node.answers(
                PoolOperationsServiceGrpc.getScheduleSwitchOverMethod(),
                question -> ScheduleSwitchOverResponse.getDefaultInstance());
        Instant at = ManualTime.START.plus(Duration.ofDays(2));
        golden.replace("\\d{4}(-\\d\\d){2}T\\d\\d(:\\d\\d){2}Z?", "TIME");

        golden.check(
                0, cli.run("switchover", "orders", "--to", "app-2", "--at", at.toString(), "--comment", "new kernel"));
        assertThat(node.requests(ScheduleSwitchOverRequest.class))
                .containsExactly(ScheduleSwitchOverRequest.newBuilder()
                        .setPool("orders")
                        .setTo("app-2")
                        .setAt(Timestamp.newBuilder().setSeconds(at.getEpochSecond()))
                        .setRequestedBy("alice@laptop")
                        .setComment("new kernel")
                        .build());
    }

    @Test
    void aDurationCountsFromNow() {
        node.answers(
                PoolOperationsServiceGrpc.getScheduleSwitchOverMethod(),
                question -> ScheduleSwitchOverResponse.getDefaultInstance());

        cli.run("switchover", "orders", "--at", "in 10m");

        assertThat(node.requests(ScheduleSwitchOverRequest.class))
                .extracting(ScheduleSwitchOverRequest::getAt)
                .extracting(at -> Instant.ofEpochSecond(at.getSeconds(), at.getNanos()))
                .containsExactly(ManualTime.START.plus(Duration.ofMinutes(10)));
    }

    @Test
    void anInvalidTimeIsRejectedBeforeItIsSent() {
        golden.check(2, cli.run("switchover", "orders", "--at", "2020-01-01T00:00:00Z"));
        golden.check(2, cli.run("switchover", "orders", "--at", "soon"));
        golden.check(2, cli.run("switchover", "orders", "--cancel", "--at", "22:30"));
        assertThat(cli.run("switchover", "orders", "--at", "in 31d").status()).isEqualTo(2);
        assertThat(node.requests(ScheduleSwitchOverRequest.class)).isEmpty();
    }

    @Test
    void cancelReportsWhetherASwitchoverWasScheduled() {
        node.answers(
                PoolOperationsServiceGrpc.getCancelSwitchOverMethod(),
                question -> CancelSwitchOverResponse.getDefaultInstance());
        node.answers(
                PoolServiceGrpc.getGetPoolMethod(),
                question -> GetPoolResponse.newBuilder().setPool(SCHEDULED).build());
        golden.check(0, cli.run("switchover", "orders", "--cancel"));

        node.answers(
                PoolServiceGrpc.getGetPoolMethod(),
                question -> GetPoolResponse.newBuilder().setPool(Samples.HELD).build());
        golden.check(0, cli.run("switchover", "orders", "--cancel"));
        assertThat(node.requests(CancelSwitchOverRequest.class)).hasSize(2);
    }

    @Test
    void poolAndExplainShowTheScheduledSwitchover() {
        node.answers(
                PoolServiceGrpc.getGetPoolMethod(),
                question -> GetPoolResponse.newBuilder().setPool(SCHEDULED).build());
        node.answers(
                PoolServiceGrpc.getExplainMethod(),
                question -> ExplainResponse.newBuilder()
                        .setPool(SCHEDULED)
                        .addText("If app-1 failed now, app-2 would be primary within 1m 34s.")
                        .build());

        golden.check(0, cli.run("pool", "orders"));
        golden.check(0, cli.run("explain", "orders"));
        assertThat(cli.run("pool", "orders", "-o", "json").out()).contains("\"scheduledSwitchover\"");
    }
}
