package dev.coordinator.server.api.query;

import static dev.coordinator.server.api.TestNode.checkIn;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.StateStatistics;
import dev.coordinator.server.api.TestNode;
import dev.coordinator.server.config.RequiredPoolCount;
import dev.coordinator.server.config.RequiredPools;
import dev.coordinator.server.metrics.MetricsRegistry;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.StateReader.ReadCallback;
import dev.coordinator.v1.EvictRequest;
import dev.coordinator.v1.GetPoolRequest;
import dev.coordinator.v1.LeaveRequest;
import dev.coordinator.v1.StatusRequest;
import dev.coordinator.v1.UpdatePoolSettingsRequest;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Pools that their instances have left, with {@code orders} and {@code billing/*} as required pools. */
final class IdlePoolsTest {

    private static final String REQUIRED = "orders, billing/*";

    private TestNode node;

    @BeforeEach
    void start() throws IOException {
        node = TestNode.requiring(REQUIRED);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void aPoolThatAllInstancesHaveLeftIsIdle() {
        join("nightly", "a");
        join("nightly", "b");
        leave("nightly", "a");
        leave("nightly", "b");

        assertThat(findings("nightly")).containsExactly("SEVERITY_INFO idle");
        assertThat(statistics().idlePools()).isEqualTo(1);
        assertThat(statistics().poolsWithoutPrimary()).isZero();
    }

    @Test
    void aLostInstanceKeepsAPoolFromBeingIdle() {
        join("nightly", "a");
        join("nightly", "b");
        leave("nightly", "b");
        node.log.pass(200_000);

        assertThat(findings("nightly")).containsExactly("SEVERITY_PROBLEM no primary");
        assertThat(statistics().idlePools()).isZero();
        assertThat(statistics().poolsWithoutPrimary()).isEqualTo(1);
    }

    @Test
    void anEvictedInstanceHasNotLeftInOrder() {
        join("nightly", "a");
        node.operations()
                .evict(EvictRequest.newBuilder()
                        .setPool("nightly")
                        .setInstanceId("a")
                        .build());
        node.log.pass(200_000);

        assertThat(findings("nightly")).containsExactly("SEVERITY_PROBLEM no primary");
    }

    /** A pool with settings of its own outlasts its instances. */
    @Test
    void theEndOfTheLastLeaseDecidesWhenTheInstancesAreForgotten() {
        for (String pool : List.of("finished", "crashed")) {
            node.pools()
                    .updatePoolSettings(UpdatePoolSettingsRequest.newBuilder()
                            .setPool(pool)
                            .setSettings(
                                    dev.coordinator.v1.PoolSettings.newBuilder().setRetentionMs(3_600_000))
                            .build());
            join(pool, "a");
        }
        leave("finished", "a");
        node.log.pass(200_000);
        node.log.pass(7_200_000);

        assertThat(findings("finished")).containsExactly("SEVERITY_INFO idle");
        assertThat(findings("crashed")).containsExactly("SEVERITY_WARNING no primary");
    }

    @Test
    void aRequiredPoolIsAProblemWhenIdle() {
        join("billing/eu", "a");
        leave("billing/eu", "a");

        assertThat(findings("billing/eu")).containsExactly("SEVERITY_PROBLEM no primary");
    }

    @Test
    void aRequiredPoolThatDoesNotExistIsAProblemOfTheCluster() {
        join("orders-test", "a");
        join("billing/eu", "a");
        assertThat(missingPools()).containsExactly("the required pool orders does not exist, so it has no primary");

        join("orders", "a");
        assertThat(missingPools()).isEmpty();
    }

    @Test
    void theMetricCountsRequiredPoolsThatAreIdleOrMissing() {
        for (String pool : List.of("billing/eu", "billing/us", "billing/asia")) {
            join(pool, "a");
        }
        leave("billing/eu", "a");
        leave("billing/us", "a");
        RequiredPoolCount count =
                new RequiredPoolCount(RequiredPools.parse(REQUIRED + ", *asia").orElseThrow());
        addPools(new StateStatistics(0, count::add));
        MetricsRegistry metrics = new MetricsRegistry("1.2.3");

        metrics.state().updateRequired(count.byPattern());

        assertThat(metrics.render("").text())
                .contains("coordinator_required_pools_without_primary{pattern=\"billing/*\"} 2.0")
                .contains("coordinator_required_pools_without_primary{pattern=\"orders\"} 1.0")
                .contains("coordinator_required_pools_without_primary{pattern=\"*asia\"} 0.0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ",", "a,,b", "two words", "/a", "a?"})
    void aPatternThatCanMatchNoPoolIsRejected(String text) {
        assertThat(RequiredPools.parse(text)).isEmpty();
    }

    private void join(String pool, String instance) {
        node.leases().checkIn(checkIn(pool, instance, 11, 1).build());
    }

    private void leave(String pool, String instance) {
        node.leases()
                .leave(LeaveRequest.newBuilder()
                        .setPool(pool)
                        .setInstanceId(instance)
                        .setIncarnation(11)
                        .setSeq(2)
                        .build());
    }

    private List<String> findings(String pool) {
        return node
                .pools()
                .getPool(GetPoolRequest.newBuilder().setPool(pool).build())
                .getPool()
                .getFindingsList()
                .stream()
                .map(finding -> finding.getSeverity() + " " + finding.getTitle())
                .toList();
    }

    private List<String> missingPools() {
        return node.cluster().status(StatusRequest.getDefaultInstance()).getFindingsList().stream()
                .filter(finding -> finding.getCheck().equals("primary"))
                .map(finding -> finding.getText())
                .toList();
    }

    private StateStatistics statistics() {
        StateStatistics statistics = new StateStatistics(0, (_, _) -> {});
        addPools(statistics);
        return statistics;
    }

    private void addPools(StateStatistics statistics) {
        node.log.readStale(machine -> machine.addStatistics(Optional.empty(), 100, statistics), new ReadCallback<>() {
            @Override
            public void succeeded(long logIndex, Optional<PoolName> last) {
                assertThat(last).isEmpty();
            }

            @Override
            public void failed(CommandFailure commandFailure) {
                throw new AssertionError(commandFailure);
            }
        });
    }
}
