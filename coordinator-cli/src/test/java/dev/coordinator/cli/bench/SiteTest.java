package dev.coordinator.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.cli.PauseSkippingTime;
import dev.coordinator.cli.bench.SiteTally.SiteTotals;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.time.Time;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.Role;
import dev.coordinator.v1.RoleReason;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What a site counts, with nodes whose responses the test chooses. */
final class SiteTest {

    private final Time time = new PauseSkippingTime(new ManualTime());

    /** Its event loop runs on the test's thread, so a site needn't be closed. */
    private final EmbeddedChannel channel = new EmbeddedChannel();

    private IntFunction<@Nullable CheckInResponse> responseOfNode = node -> primary(1, 3_600_000);

    @Test
    void instancesOfADeadNodeAreServedAgainByOthersWithoutALoss() {
        Site site = start();
        until(site, totals -> totals.served() == 9);
        responseOfNode = node -> node == 0 ? null : primary(1, 3_600_000);

        SiteTotals after = until(site, totals -> totals.interruptions() == 3 && totals.waiting() == 0);

        assertThat(after.recovery()).isPositive();
        assertThat(after.lostLeases()).isZero();
        assertThat(after.primaries()).isEqualTo(9);
        assertThat(after.unexpected()).isEmpty();
    }

    @Test
    void anotherEpochAndALateRenewalAreLostLeases() {
        Site site = start();
        until(site, totals -> totals.served() == 9);
        responseOfNode = node -> primary(2, 3_600_000);
        until(site, totals -> totals.lostLeases() == 9);
        responseOfNode = node -> primary(2, 1);
        until(site, totals -> totals.lostLeases() >= 18);
    }

    @Test
    void responseThatIsNoRenewalIsReported() {
        responseOfNode = node -> CheckInResponse.newBuilder()
                .setRole(Role.ROLE_STANDBY)
                .setNonce(7)
                .build();
        Site site = start();
        until(site, totals -> totals.unexpected().isPresent());
    }

    private SiteTotals until(Site site, Predicate<SiteTotals> condition) {
        site.run(Duration.ofSeconds(30), condition, part -> {
            channel.advanceTimeBy(100, TimeUnit.MILLISECONDS);
            channel.runPendingTasks();
        });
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
        channel.freezeTime();
        return new Site(
                time,
                channel.eventLoop(),
                new Site.SitePlan("pool-", 9, 3, Duration.ZERO, Duration.ofHours(1), ConnectTurns.USUAL),
                connector);
    }
}
