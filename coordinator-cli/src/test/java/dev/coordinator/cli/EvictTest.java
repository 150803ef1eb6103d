package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.command.FakeNode;
import dev.coordinator.v1.EvictRequest;
import dev.coordinator.v1.EvictResponse;
import dev.coordinator.v1.Eviction;
import dev.coordinator.v1.GetPoolResponse;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.ListInstancesResponse;
import dev.coordinator.v1.Outlook;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.Role;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** In pool orders app-1 is primary, incarnation 1, and app-2 is standby, incarnation 2^64 - 2. */
class EvictTest {

    @RegisterExtension
    final GoldenFiles golden = new GoldenFiles();

    private final FakeNode node = new FakeNode();
    private final CliRunner cli = new CliRunner().at(node);

    @BeforeEach
    void poolIsThere() {
        node.answers(
                PoolServiceGrpc.getGetPoolMethod(),
                question -> GetPoolResponse.newBuilder().setPool(Samples.HELD).build());
        node.answers(
                PoolServiceGrpc.getListInstancesMethod(),
                question -> ListInstancesResponse.newBuilder()
                        .addInstances(instance("app-1", Role.ROLE_PRIMARY, 1))
                        .addInstances(instance("app-2", Role.ROLE_STANDBY, -2))
                        .build());
        node.answers(
                PoolOperationsServiceGrpc.getEvictMethod(),
                question -> EvictResponse.newBuilder()
                        .setOutlook(Outlook.newBuilder().setPrimary("app-1").setWithinMs(92_100))
                        .build());
    }

    private static Instance.Builder instance(String id, Role role, long incarnation) {
        return Instance.newBuilder()
                .setInstanceId(id)
                .setRole(role)
                .setLive(true)
                .setFresh(true)
                .setIncarnation(incarnation);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void aStandbyIsEvictedWithItsCurrentIncarnationAndWithoutConfirmation() {
        golden.check(0, cli.run("evict", "orders", "app-2", "--comment", "nobody's"));
        assertThat(node.requests(EvictRequest.class))
                .containsExactly(EvictRequest.newBuilder()
                        .setPool("orders")
                        .setInstanceId("app-2")
                        .setIncarnation(-2)
                        .setRequestedBy("alice@laptop")
                        .setComment("nobody's")
                        .setEpoch(Samples.HELD.getPrimary().getEpoch())
                        .setSuccessor("")
                        .setLastAction(Samples.HELD.getLastAction())
                        .build());
    }

    @Test
    void evictingThePrimaryNeedsConfirmation() {
        golden.check(1, cli.run("evict", "orders", "app-1"));
        assertThat(node.requests(EvictRequest.class)).isEmpty();
        golden.check(0, cli.typing("app-1").run("evict", "orders", "app-1"));
        assertThat(cli.typing("").run("evict", "orders", "app-1", "--yes").status())
                .isZero();
        assertThat(node.requests(EvictRequest.class)).hasSize(2);
    }

    @Test
    void evictingThePrimaryOfAPausedPoolLeavesNoSuccessor() {
        node.answers(
                PoolServiceGrpc.getGetPoolMethod(),
                question -> GetPoolResponse.newBuilder()
                        .setPool(Samples.HELD.toBuilder().setPaused(true))
                        .build());

        golden.check(0, cli.run("evict", "orders", "app-1", "--yes"));
    }

    @Test
    void theIncarnationOptionIsSent() {
        assertThat(cli.run("evict", "orders", "app-2", "--incarnation", "18446744073709551615")
                        .status())
                .isZero();
        assertThat(node.requests(EvictRequest.class))
                .extracting(EvictRequest::getIncarnation)
                .containsExactly(-1L);
        assertThat(cli.run("evict", "orders", "app-2", "--incarnation", "x").status())
                .isEqualTo(2);
    }

    @Test
    void anUnknownInstanceIsLeftToTheClusterToReject() {
        cli.run("evict", "orders", "app-9");

        assertThat(node.requests(EvictRequest.class))
                .extracting(EvictRequest::getIncarnation)
                .containsExactly(0L);
    }

    @Test
    void instancesShowWhoEvictedThem() {
        node.answers(
                PoolServiceGrpc.getListInstancesMethod(),
                question -> ListInstancesResponse.newBuilder()
                        .addInstances(instance("app-2", Role.ROLE_STANDBY, 2)
                                .setLive(false)
                                .setLeft(true)
                                .setEviction(Eviction.newBuilder()
                                        .setActor("alice@laptop")
                                        .setComment("nobody's")))
                        .build());

        golden.check(0, cli.run("instances", "orders"));
    }
}
