package dev.coordinator.host.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.testing.ManualTime;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.Role;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** How the agent's waits follow the leases behind it. */
final class NodePatienceTest {

    private final ManualTime time = new ManualTime();
    private final NodePatience patience = new NodePatience(time);

    private void respond(Role role, long validMillis) {
        patience.record(CheckInResponse.newBuilder()
                .setRole(role)
                .setLeaseValidMs(validMillis)
                .build());
    }

    @Test
    void theDefaultLeaseWaitsThreeSeconds() {
        respond(Role.ROLE_PRIMARY, 108_000);
        respond(Role.ROLE_STANDBY, 0);
        respond(Role.ROLE_DRAINING, 400);

        assertThat(patience.withoutLeader()).hasSeconds(3);
        assertThat(patience.withoutResponse()).hasSeconds(3);
    }

    @Test
    void theShortestLeaseDecidesUntilItsPrimaryHasGone() {
        respond(Role.ROLE_PRIMARY, 8_000);
        time.advance(Duration.ofSeconds(16));
        respond(Role.ROLE_PRIMARY, 16_000);

        assertThat(patience.withoutLeader()).hasSeconds(1);
        assertThat(patience.withoutResponse()).hasMillis(1_600);

        time.advance(Duration.ofSeconds(1));
        respond(Role.ROLE_PRIMARY, 16_000);

        assertThat(patience.withoutLeader()).hasSeconds(2);

        time.advance(Duration.ofSeconds(33));

        assertThat(patience.withoutLeader()).hasSeconds(3);
    }
}
