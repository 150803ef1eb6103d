package dev.coordinator.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.cli.bench.SiteTally.SiteTotals;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.Role;
import dev.coordinator.v1.RoleReason;
import java.time.Duration;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What a site counts, with nodes whose responses the test chooses. */
final class SiteTest {

    private volatile IntFunction<@Nullable CheckInResponse> responseOfNode = node -> primary(1, 3_600_000);

    @Test
    void instancesOfADeadNodeAreServedAgainByOthersWithoutALoss() {
        try (Site site = start()) {
            until(site, totals -> totals.served() == 9);
            responseOfNode = node -> node == 0 ? null : primary(1, 3_600_000);

            SiteTotals after = until(site, totals -> totals.interruptions() == 3 && totals.waiting() == 0);

            assertThat(after.recovery()).isPositive();
            assertThat(after.lostLeases()).isZero();
            assertThat(after.primaries()).isEqualTo(9);
            assertThat(after.unexpected()).isEmpty();
        }
    }

    @Test
    void anotherEpochAndALateRenewalAreLostLeases() {
        try (Site site = start()) {
            until(site, totals -> totals.served() == 9);
            responseOfNode = node -> primary(2, 3_600_000);
            until(site, totals -> totals.lostLeases() == 9);
            responseOfNode = node -> primary(2, 1);
            until(site, totals -> totals.lostLeases() >= 18);
        }
    }

    @Test
    void responseThatIsNoRenewalIsReported() {
        responseOfNode = node -> CheckInResponse.newBuilder()
                .setRole(Role.ROLE_STANDBY)
                .setNonce(7)
                .build();
        try (Site site = start()) {
            until(site, totals -> totals.unexpected().isPresent());
        }
    }

    private static SiteTotals until(Site site, Predicate<SiteTotals> condition) {
        site.run(Duration.ofSeconds(30), condition, part -> {});
        SiteTotals totals = site.totals();
        assertThat(totals).matches(condition);
        return totals;
    }

    private static CheckInResponse primary(long epoch, int validMillis) {
        return CheckInResponse.newBuilder()
                .setRole(Role.ROLE_PRIMARY)
                .setReason(RoleReason.ROLE_REASON_RENEWED)
                .setEpoch(epoch)
                .setLeaseValidMs(validMillis)
                .setNextCheckInMs(10)
                .build();
    }

    private Site start() {
        SiteInstance.Connector connector = (number, node, loop, listener) -> new CheckInClient() {
            @Override
            public void send(SimulatedInstance instance) {
                loop.execute(() -> {
                    CheckInResponse response = responseOfNode.apply(node);
                    if (response == null) {
                        listener.onFailure(instance, "dead");
                    } else {
                        instance.applyResponse(response);
                        listener.onResponse(instance);
                    }
                });
            }

            @Override
            public void close() {}
        };
        return new Site("pool-", 9, 3, connector, Duration.ZERO, Duration.ofHours(1), ConnectTurns.USUAL);
    }
}
