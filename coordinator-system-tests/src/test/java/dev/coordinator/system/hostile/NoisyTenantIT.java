package dev.coordinator.system.hostile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.client.PrimaryListener;
import dev.coordinator.client.StandbyReason;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.v1.Change;
import dev.coordinator.v1.ChangeCause;
import dev.coordinator.v1.ChangeKind;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.GetHistoryRequest;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.PoolServiceGrpc;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.Status.Code;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * One tenant floods three real nodes with check-ins: no other tenant loses a lease, or waits longer for a new primary.
 */
@Tag("alone")
@Tag("stress")
final class NoisyTenantIT {

    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final int POOLS = 10;
    private static final int INTERVAL_MILLIS = 4_000;
    private static final int TTL_MILLIS = 15_000;

    /** With a live candidate, a pool has a primary again within 1.1 intervals. */
    private static final long MAX_MILLIS_WITHOUT_PRIMARY = INTERVAL_MILLIS * 11 / 10;

    private static final int MIN_ANSWERED = 20_000;
    private static final int MIN_REFUSED = 1_000;

    @TempDir
    Path folder;

    private final AtomicInteger lost = new AtomicInteger();
    private final AtomicInteger calls = new AtomicInteger();
    private NodeCluster cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = ClusterSpec.nodes(3)
                .withSteadyLeader()
                .with("queue: {max_commands: 4000}\n")
                .start(folder);
    }

    @AfterEach
    void stop() throws Exception {
        cluster.stop();
    }

    @Test
    void floodOfOneTenantDelaysNoLeaseAndNoFailoverOfOthers() throws Exception {
        try (Coordinator client = Coordinator.connect(cluster.endpoints())) {
            List<Membership> primaries = new ArrayList<>();
            for (int pool = 0; pool < POOLS; pool++) {
                cluster.settings("quiet-" + pool, INTERVAL_MILLIS, TTL_MILLIS);
                primaries.add(client.join(Member.of("quiet-" + pool, "a"), new Loss()));
            }
            await().atMost(PATIENCE).until(() -> primaries.stream().allMatch(Membership::isPrimary));
            cluster.settings("orders", INTERVAL_MILLIS, TTL_MILLIS);

            try (Flood flood = new Flood(List.of(cluster.endpoints()))) {
                await().atMost(PATIENCE).until(() -> flood.refused() >= MIN_REFUSED);
                Membership successor = standbyOfKilledPrimary(client);
                await().atMost(PATIENCE).until(successor::isPrimary);
                await().atMost(PATIENCE).until(() -> flood.answered() >= MIN_ANSWERED);
            }

            assertThat(lost).hasValue(0);
            assertThat(primaries).allMatch(Membership::isPrimary);
            Change failover = lastGrant("orders");
            assertThat(failover.getTo()).isEqualTo("successor");
            assertThat(failover.getVacantForMs()).isLessThanOrEqualTo(MAX_MILLIS_WITHOUT_PRIMARY);
        }
    }

    /**
     * Kills the primary of a pool, and returns the standby that waits for its lease to end. Under overload, new
     * instances may have to retry, so the primary lives until the standby is registered.
     */
    private Membership standbyOfKilledPrimary(Coordinator client) {
        retryingOverload().untilAsserted(this::renewDoomedPrimary);
        Membership standby = client.join(Member.of("orders", "successor"), new Loss());
        retryingOverload().pollInterval(Duration.ofSeconds(1)).until(() -> {
            renewDoomedPrimary();
            return standby.isRegistered();
        });
        return standby;
    }

    private void renewDoomedPrimary() {
        LeaseServiceGrpc.newBlockingStub(nextNode())
                .withDeadlineAfter(5, TimeUnit.SECONDS)
                .checkIn(CheckInRequest.newBuilder()
                        .setPool("orders")
                        .setInstanceId("dies")
                        .build());
    }

    /** A flooded node rejects calls when its queue is full, and when it has fallen behind the others. */
    private static ConditionFactory retryingOverload() {
        return await().atMost(PATIENCE)
                .ignoreExceptionsMatching(
                        refused -> Set.of(Code.RESOURCE_EXHAUSTED, Code.UNAVAILABLE, Code.DEADLINE_EXCEEDED)
                                .contains(Status.fromThrowable(refused).getCode()));
    }

    private ManagedChannel nextNode() {
        return cluster.rawChannel(calls.getAndIncrement() % 3);
    }

    /** Reads are rejected first, also while the last check-ins of a flood are queued. */
    private Change lastGrant(String pool) {
        List<Change> changes = retryingOverload()
                .until(
                        () -> PoolServiceGrpc.newBlockingStub(nextNode())
                                .withDeadlineAfter(20, TimeUnit.SECONDS)
                                .getHistory(GetHistoryRequest.newBuilder()
                                        .setPool(pool)
                                        .build())
                                .getChangesList(),
                        Objects::nonNull);
        assertThat(changes).extracting(Change::getCause).contains(ChangeCause.CHANGE_CAUSE_EXPIRED);
        return changes.stream()
                .filter(change -> change.getKind() == ChangeKind.CHANGE_KIND_GRANTED)
                .reduce((earlier, later) -> later.getEpoch() > earlier.getEpoch() ? later : earlier)
                .orElseThrow();
    }

    /**
     * Counts primaries that had to stop. The first notification of a new member is that it is a standby, which is no
     * loss.
     */
    private final class Loss implements PrimaryListener {

        private boolean wasPrimary;

        @Override
        public void onPrimary(Epoch epoch) {
            wasPrimary = true;
        }

        @Override
        public void onStandby(StandbyReason reason) {
            if (wasPrimary) {
                lost.incrementAndGet();
            }
        }
    }
}
