package dev.coordinator.server.api.checkin;

import dev.coordinator.lease.CheckInExtras;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.CommandResult.NextCheckIn;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.JobOrders;
import dev.coordinator.lease.LeaseEpoch;
import dev.coordinator.server.api.jobstatus.JobMessages;
import dev.coordinator.server.api.message.EnumProtoMapper;
import dev.coordinator.server.api.message.PoolProtoMapper;
import dev.coordinator.server.replication.Urgency;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.CheckpointWriteResult;
import dev.coordinator.v1.Checkpoints;
import dev.coordinator.v1.Directive;
import dev.coordinator.v1.LeaveResponse;
import dev.coordinator.v1.Successor;
import java.util.random.RandomGenerator;

/** Converts results of check-ins and leaves to protobuf responses. */
public record CheckInProtoMapper(String clusterId, CheckInJitter checkInJitter) {

    /** When to check in again for a fencing token that could not be signed. */
    private static final long RETRY_SIGNING_MILLIS = 1_000;

    /**
     * Returns the response to a check-in or a renewal.
     *
     * @param holdingEpoch the epoch that the request has reported; 0: none
     * @param token fencing token for the lease in this response, if the client requested one
     */
    CheckInResponse toCheckInResponse(
            long logIndex,
            long holdingEpoch,
            CommandResult.CheckInResult checkedIn,
            FencingTokenIssuer.IssuedToken token) {
        long nextMillis = checkInJitter.delayMillis(ShortLeases.nextCheckIn(checkedIn));
        CheckInResponse.Builder message = CheckInResponse.newBuilder()
                .setRole(EnumProtoMapper.role(checkedIn.role()))
                .setReason(EnumProtoMapper.reason(checkedIn.reason()))
                .setEpoch(checkedIn.validity().epoch().map(LeaseEpoch::number).orElse(0L))
                .setLeaseValidMs(checkedIn.validity().validMillis())
                .setNextCheckInMs(token.isUnavailable() ? Math.min(nextMillis, RETRY_SIGNING_MILLIS) : nextMillis)
                .setDirective(
                        checkedIn.stepDownWithinMillis().isPresent()
                                ? Directive.DIRECTIVE_STEP_DOWN
                                : Directive.DIRECTIVE_NONE)
                .setStepDownWithinMs(checkedIn.stepDownWithinMillis().orElse(0))
                .setPaused(checkedIn.paused())
                .setSeq(checkedIn.seq())
                .setClusterId(clusterId)
                .setLogIndex(logIndex)
                .setNonce(checkedIn.nonce())
                .setHandle(checkedIn.renewalHandle().number())
                .setSignedFencingToken(token.token());
        for (InstanceId next : checkedIn.nextInLine()) {
            message.addNextInLine(next.value());
        }
        if (checkedIn.primary().isPresent()) {
            message.setPrimary(PoolProtoMapper.primary(checkedIn.primary().get()));
        }
        if (checkedIn.supersededBy().isPresent()) {
            var by = checkedIn.supersededBy().get();
            message.setSupersededBy(Successor.newBuilder()
                    .setIncarnation(by.incarnation().bits())
                    .setAddress(by.address()));
        }
        if (message.getEpoch() != 0 && message.getEpoch() != holdingEpoch) {
            // Also if there are none, so that the client can tell that from an old agent, which drops the field.
            message.setCheckpoints(Checkpoints.getDefaultInstance());
        }
        CheckInExtras extras = checkedIn.extras();
        if (!extras.equals(CheckInExtras.NONE)) {
            extras.checkpoints().ifPresent(view -> message.setCheckpoints(PoolProtoMapper.checkpoints(view)));
            extras.write()
                    .ifPresent(result -> message.setCheckpointWrite(CheckpointWriteResult.newBuilder()
                            .setOutcome(EnumProtoMapper.outcome(result.outcome()))
                            .setMessage(result.message())));
            message.setLeaseTtlNotice(extras.leaseTtlNotice());
            message.setJobReportRevision(extras.jobReportRevision());
            message.setBudgetNotice(extras.budgetNotice());
            if (!extras.jobOrders().equals(JobOrders.NONE)) {
                message.setJobRequests(JobMessages.requests(extras.jobOrders()));
            }
        }
        return message.build();
    }

    static LeaveResponse toLeaveResponse(long logIndex, CommandResult.Left left) {
        return LeaveResponse.newBuilder()
                .setEndedEpoch(left.ended().map(LeaseEpoch::number).orElse(0L))
                .setLogIndex(logIndex)
                .build();
    }

    /** Random numbers for the delays of check-ins. Thread-safe. */
    public static final class CheckInJitter {

        private final RandomGenerator random;

        public CheckInJitter(RandomGenerator random) {
            this.random = random;
        }

        /**
         * Guarantee 6 allows 1.1 intervals from sending one renewal until the next is committed. Both may wait for their
         * commit, so the range of the delays ends earlier by these two waits.
         */
        long delayMillis(NextCheckIn next) {
            if (next.exact() || next.millis() < Urgency.ROUTINE_INTERVAL.toMillis()) {
                return next.delayMillis(this::draw);
            }
            long shortest = next.delayMillis(() -> 0);
            long longest = next.delayMillis(() -> 1) - 2 * Urgency.LONGEST_WAIT.toMillis();
            return shortest + Math.round(draw() * (longest - shortest));
        }

        private synchronized double draw() {
            return random.nextDouble();
        }
    }
}
