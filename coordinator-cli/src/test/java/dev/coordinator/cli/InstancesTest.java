package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.command.FakeNode;
import dev.coordinator.v1.Dispute;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.ListInstancesResponse;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.Role;
import dev.coordinator.v1.Suspension;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class InstancesTest {

    @RegisterExtension
    final GoldenFiles golden = new GoldenFiles();

    private final FakeNode node = new FakeNode();
    private final CliRunner cli = new CliRunner().at(node);

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void everyInstanceIsListedWithItsState() {
        answer(
                Instance.newBuilder()
                        .setInstanceId("app-1")
                        .setRole(Role.ROLE_PRIMARY)
                        .setLive(true)
                        .setFresh(true)
                        .setAddress("10.0.0.1:80")
                        .setLastCheckInAgoMs(4_250),
                Instance.newBuilder()
                        .setInstanceId("app-2")
                        .setRole(Role.ROLE_UNELECTABLE)
                        .setLive(true)
                        .setPriority(-3)
                        .setUnelectableReason("disk full")
                        .setLastCheckInAgoMs(48_000),
                Instance.newBuilder()
                        .setInstanceId("app-3")
                        .setRole(Role.ROLE_STANDBY)
                        .setLastCheckInAgoMs(7_260_000),
                Instance.newBuilder().setInstanceId("app-4").setLeft(true).setLastCheckInAgoMs(90_000_000));

        golden.check(0, cli.run("instances", "orders"));
    }

    @Test
    void cordonsAndDuplicateIdsAreShown() {
        answer(
                Instance.newBuilder()
                        .setInstanceId("app-1")
                        .setRole(Role.ROLE_UNELECTABLE)
                        .setLive(true)
                        .setFresh(true)
                        .setCordon(Suspension.newBuilder()
                                .setActor("alice@laptop from 10.0.0.9")
                                .setComment("disk swap")),
                Instance.newBuilder()
                        .setInstanceId("app-2")
                        .setRole(Role.ROLE_STANDBY)
                        .setLive(true)
                        .setFresh(true)
                        .setDispute(Dispute.newBuilder()
                                .setOwnerIncarnation(7)
                                .setOwnerAddress("10.0.0.2:80")
                                .setOtherIncarnation(8)
                                .setOtherAddress("10.0.0.3:80")
                                .setTime(Samples.NOON)));

        golden.check(0, cli.run("instances", "orders"));
    }

    @Test
    void controlCharactersOfAnInstanceAreReplaced() {
        answer(Instance.newBuilder().setInstanceId("app-1").setUnelectableReason("a\u001b[2Jb\nc\u202e"));

        golden.check(0, cli.run("instances", "orders"));
    }

    @Test
    void aPoolWithoutInstancesIsEmpty() {
        answer();

        golden.check(0, cli.run("instances", "orders"));
    }

    @Test
    void jsonHasAllFields() {
        answer(Instance.newBuilder()
                .setInstanceId("app-1")
                .setUnelectableReason("a\u001b")
                .setIncarnation(-1));

        assertThat(cli.run("instances", "orders", "--output=json").out())
                .contains("\"unelectableReason\": \"a\\u001b\"")
                .contains("\"incarnation\": \"18446744073709551615\"")
                .contains("\"nextPageToken\": \"\"");
    }

    private void answer(Instance.Builder... instances) {
        ListInstancesResponse.Builder answer = ListInstancesResponse.newBuilder();
        for (Instance.Builder instance : instances) {
            answer.addInstances(instance);
        }
        node.answers(PoolServiceGrpc.getListInstancesMethod(), question -> answer.build());
    }
}
