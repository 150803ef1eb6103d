package dev.coordinator.cli;

import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.JobPlan;
import dev.coordinator.v1.LeaveResponse;
import dev.coordinator.v1.Primary;
import dev.coordinator.v1.Role;
import dev.coordinator.v1.SessionRequest;
import dev.coordinator.v1.SessionResponse;
import io.grpc.stub.StreamObserver;

/** Stream of check-ins on the fake node of the {@link CliCdsWarmup}. It makes its instance primary. */
record WarmupSession(StreamObserver<SessionResponse> responses) implements StreamObserver<SessionRequest> {

    @Override
    public void onNext(SessionRequest request) {
        SessionResponse.Builder response = SessionResponse.newBuilder().setId(request.getId());
        if (request.hasLeave()) {
            response.setLeave(LeaveResponse.getDefaultInstance());
        } else {
            response.setCheckIn(CheckInResponse.newBuilder()
                    .setSeq(request.getCheckIn().getSeq())
                    .setRole(Role.ROLE_PRIMARY)
                    .setEpoch(1)
                    .setLeaseValidMs(100_000)
                    .setNextCheckInMs(300)
                    .setJobPlan(JobPlan.getDefaultInstance())
                    .setPrimary(Primary.newBuilder().setInstanceId("a").setEpoch(1)));
        }
        responses.onNext(response.build());
    }

    @Override
    public void onError(Throwable closed) {}

    @Override
    public void onCompleted() {
        responses.onCompleted();
    }
}
