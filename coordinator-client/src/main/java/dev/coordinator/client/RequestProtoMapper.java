package dev.coordinator.client;

import dev.coordinator.client.MembershipRequest.CheckInMessage;
import dev.coordinator.client.MembershipRequest.LeaseReport;
import dev.coordinator.client.MembershipRequest.LeaveMessage;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.JobReport;
import dev.coordinator.v1.LeaveRequest;
import dev.coordinator.v1.Renewal;
import dev.coordinator.v1.SessionRequest;
import dev.coordinator.v1.WorkReport;
import java.util.OptionalLong;

/** Mapper from requests of a membership to messages of the public API. */
final class RequestProtoMapper {

    private RequestProtoMapper() {}

    /**
     * Returns the message for a stream. With a handle it is a short renewal, unless it must contain something that a
     * renewal can't.
     */
    static SessionRequest request(long id, InstanceIncarnation instanceIncarnation, MembershipRequest message) {
        SessionRequest.Builder request = SessionRequest.newBuilder().setId(id);
        switch (message) {
            case LeaveMessage leave -> request.setLeave(leave(instanceIncarnation, leave));
            case CheckInMessage checkIn -> {
                request.setTimeoutMs(Math.toIntExact(checkIn.timeout().toMillis()));
                if (isRenewal(checkIn)) {
                    request.setRenewal(renewal(checkIn));
                } else {
                    request.setCheckIn(checkIn(instanceIncarnation, checkIn));
                }
            }
        }
        return request.build();
    }

    static boolean isRenewal(CheckInMessage checkIn) {
        return checkIn.handle() != 0
                && checkIn.nonce() == 0
                && checkIn.supersedes().isEmpty()
                && checkIn.write().isEmpty()
                && checkIn.endsWith().isEmpty()
                && !(checkIn.leaseReport() instanceof LeaseReport.Released);
    }

    static CheckInRequest checkIn(InstanceIncarnation instanceIncarnation, CheckInMessage checkIn) {
        ReportedState reportedState = checkIn.reportedState();
        Member member = reportedState.member();
        CheckInRequest.Builder request = CheckInRequest.newBuilder()
                .setPool(instanceIncarnation.pool())
                .setInstanceId(instanceIncarnation.instanceId())
                .setIncarnation(instanceIncarnation.incarnation())
                .addAllSupersedes(checkIn.supersedes())
                .setSeq(checkIn.seq())
                .setNonce(checkIn.nonce())
                .setElectable(reportedState.unelectableReason().isEmpty())
                .setUnelectableReason(reportedState.unelectableReason().orElse(""))
                .setPriority(member.effectivePriority())
                .setLeaseTtlMs(member.leaseTtl().toMillis())
                .setAddress(member.address())
                .putAllLabels(member.labels())
                .setFencingAudience(reportedState.audience())
                .setRelease(checkIn.leaseReport() instanceof LeaseReport.Released);
        holdingEpoch(checkIn.leaseReport()).ifPresent(request::setHoldingEpoch);
        if (!reportedState.jobs().equals(JobReport.getDefaultInstance())) {
            request.setJobReport(reportedState.jobs());
        }
        if (!reportedState.work().equals(WorkReport.getDefaultInstance())) {
            request.setWork(reportedState.work());
        }
        checkIn.endsWith()
                .ifPresent(process -> request.getEndsWithProcessBuilder()
                        .setPid((int) process.pid())
                        .setStartTicks(process.startTicks())
                        .setFirstMountId(process.firstMountId()));
        checkIn.write().ifPresent(write -> {
            long epoch = write.epoch().number();
            if (write.recordsReader().isPresent()) {
                request.getPlanJobsBuilder().setEpoch(epoch).setReadRecords(true);
            } else {
                request.getCheckpointWriteBuilder().setEpoch(epoch).putAllValues(write.values());
            }
        });
        return request.build();
    }

    static LeaveRequest leave(InstanceIncarnation instanceIncarnation, LeaveMessage leave) {
        LeaveRequest.Builder request = LeaveRequest.newBuilder()
                .setPool(instanceIncarnation.pool())
                .setInstanceId(instanceIncarnation.instanceId())
                .setIncarnation(instanceIncarnation.incarnation())
                .setSeq(leave.seq());
        leave.failure().ifPresent(failure -> request.getWorkBuilder().setFailure(failure));
        return request.build();
    }

    private static Renewal renewal(CheckInMessage checkIn) {
        Renewal.Builder renewal = Renewal.newBuilder()
                .setHandle(checkIn.handle())
                .setSeq(checkIn.seq())
                .setFencingAudience(checkIn.reportedState().audience());
        holdingEpoch(checkIn.leaseReport()).ifPresent(renewal::setHoldingEpoch);
        return renewal.build();
    }

    private static OptionalLong holdingEpoch(LeaseReport report) {
        return switch (report) {
            case LeaseReport.Holding(Epoch epoch) -> OptionalLong.of(epoch.number());
            case LeaseReport.Released(Epoch epoch) -> OptionalLong.of(epoch.number());
            case LeaseReport.NotHolding _ -> OptionalLong.of(0);
            case LeaseReport.NotReported _ -> OptionalLong.empty();
        };
    }
}
