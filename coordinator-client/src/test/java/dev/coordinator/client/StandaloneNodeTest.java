package dev.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.LeaveRequest;
import org.junit.jupiter.api.Test;

final class StandaloneNodeTest {

    @Test
    void singleCallsAreServedAsWellAsTheStream() {
        LeaseServiceGrpc.LeaseServiceFutureStub leases =
                LeaseServiceGrpc.newFutureStub(new SimulatedChannel(new StandaloneNode(7)));
        CheckInRequest checkIn = CheckInRequest.newBuilder()
                .setPool("billing")
                .setInstanceId("a")
                .setElectable(true)
                .build();

        assertThat(leases.checkIn(checkIn).resultNow().getEpoch()).isEqualTo(7);
        assertThat(leases.leave(LeaveRequest.getDefaultInstance()).resultNow()).isNotNull();
    }
}
