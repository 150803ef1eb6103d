package dev.coordinator.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.Role;
import dev.coordinator.v1.RoleReason;
import org.junit.jupiter.api.Test;

class SimulatedInstanceTest {

    private final SimulatedInstance simulatedInstance = new SimulatedInstance("orders", "a", 7);

    @Test
    void fullCheckInsAreSentUntilThereIsAHandle() {
        assertThat(simulatedInstance.request(1).getCheckIn()).satisfies(first -> {
            assertThat(first.getPool()).isEqualTo("orders");
            assertThat(first.getInstanceId()).isEqualTo("a");
            assertThat(first.getIncarnation()).isEqualTo(7);
            assertThat(first.getSeq()).isEqualTo(1);
            assertThat(first.hasHoldingEpoch()).isTrue();
        });

        simulatedInstance.applyResponse(answer(Role.ROLE_STANDBY, 0));
        assertThat(simulatedInstance.request(2).getRenewal()).satisfies(second -> {
            assertThat(second.getHandle()).isEqualTo(99);
            assertThat(second.getSeq()).isEqualTo(2);
        });

        simulatedInstance.forgetHandle();
        assertThat(simulatedInstance.request(3).getCheckIn().getSeq()).isEqualTo(3);
    }

    @Test
    void theHeldEpochIsReportedWhileItIsHeld() {
        simulatedInstance.applyResponse(answer(Role.ROLE_PRIMARY, 41));
        assertThat(simulatedInstance.request(1).getRenewal().getHoldingEpoch()).isEqualTo(41);

        simulatedInstance.applyResponse(answer(Role.ROLE_DRAINING, 41));
        assertThat(simulatedInstance.checkIn().getHoldingEpoch()).isEqualTo(41);

        simulatedInstance.applyResponse(answer(Role.ROLE_STANDBY, 0));
        assertThat(simulatedInstance.checkIn().getHoldingEpoch()).isZero();
    }

    @Test
    void aNewIncarnationProvesItself() {
        simulatedInstance.applyResponse(CheckInResponse.newBuilder()
                .setReason(RoleReason.ROLE_REASON_PROVE_INCARNATION)
                .setNonce(5)
                .build());
        assertThat(simulatedInstance.request(1).getCheckIn().getNonce()).isEqualTo(5);

        simulatedInstance.applyResponse(answer(Role.ROLE_STANDBY, 0));
        assertThat(simulatedInstance.hasHandle()).isTrue();
        assertThat(simulatedInstance.checkIn().getNonce()).isZero();
    }

    private static CheckInResponse answer(Role role, long epoch) {
        return CheckInResponse.newBuilder()
                .setRole(role)
                .setEpoch(epoch)
                .setHandle(99)
                .build();
    }

    @Test
    void aNewStreamBeginsWithAFullCheckIn() {
        SimulatedInstance renewing = new SimulatedInstance("orders", "a", 7);
        renewing.applyResponse(CheckInResponse.newBuilder().setHandle(5).build());

        renewing.useStream(0);
        assertThat(renewing.request(1).hasRenewal()).isTrue();

        renewing.useStream(1);
        assertThat(renewing.request(2).hasCheckIn()).isTrue();
    }
}
