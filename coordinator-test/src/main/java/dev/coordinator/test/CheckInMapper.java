package dev.coordinator.test;

import com.google.protobuf.Any;
import com.google.protobuf.Timestamp;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import dev.coordinator.lease.CheckpointWrite;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.IncarnationId;
import dev.coordinator.lease.InstanceAttributes;
import dev.coordinator.lease.InstanceAttributes.Info;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.LeaseEpoch;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolShare;
import dev.coordinator.lease.PoolView.PrimaryView;
import dev.coordinator.lease.WorkFacts;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.CheckpointOutcome;
import dev.coordinator.v1.Directive;
import dev.coordinator.v1.LeaveRequest;
import dev.coordinator.v1.Primary;
import dev.coordinator.v1.Role;
import dev.coordinator.v1.RoleReason;
import dev.coordinator.v1.Successor;
import dev.coordinator.v1.WorkFailure;
import dev.coordinator.v1.WorkReport;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Mapper between the messages of clients and the commands of the lease rules. Responses contain no handles, so clients
 * always check in with all their attributes, and no signed tokens.
 */
final class CheckInMapper {

    private CheckInMapper() {}

    static Command command(CheckInRequest request) {
        return new Command.CheckIn(
                new PoolName(request.getPool()),
                InstanceId.of(request.getInstanceId()),
                new IncarnationId(request.getIncarnation()),
                request.getSupersedesList().stream().map(IncarnationId::new).toList(),
                request.getNonce(),
                request.getSeq(),
                new InstanceAttributes(
                        !request.hasElectable() || request.getElectable(),
                        request.getUnelectableReason(),
                        request.getPriority(),
                        request.getAddress(),
                        new TreeMap<>(request.getLabelsMap()),
                        Info.NONE,
                        request.getLeaseTtlMs(),
                        work(request.getWork())),
                request.hasHoldingEpoch() ? ReportedEpoch.of(request.getHoldingEpoch()) : ReportedEpoch.UNSPECIFIED,
                request.getRelease(),
                true,
                write(request),
                0,
                JobMapper.reported(request.getJobReport()),
                PoolShare.NO_ACCOUNT);
    }

    private static Optional<CheckpointWrite> write(CheckInRequest request) {
        var write = request.getCheckpointWrite();
        return request.hasCheckpointWrite()
                ? Optional.of(new CheckpointWrite(write.getEpoch(), write.getValuesMap()))
                : Optional.empty();
    }

    static Command command(LeaveRequest request) {
        return new Command.Leave(
                new PoolName(request.getPool()),
                InstanceId.of(request.getInstanceId()),
                new IncarnationId(request.getIncarnation()),
                request.getSeq(),
                request.getProcessDied(),
                failure(request.getWork()));
    }

    private static WorkFacts work(WorkReport work) {
        List<WorkFacts.BrokenPart> parts = work.getFailingPartsList().stream()
                .map(part -> new WorkFacts.BrokenPart(
                        part.hasJob(), part.hasJob() ? part.getJob() : part.getMember(), part.getReason()))
                .toList();
        return new WorkFacts(
                OptionalLong.empty(), failure(work), parts, work.getAwaitedJob(), false, InstanceAttributes.Info.NONE);
    }

    private static Optional<WorkFacts.TermFailure> failure(WorkReport work) {
        WorkFailure failure = work.getFailure();
        return work.hasFailure()
                ? Optional.of(new WorkFacts.TermFailure(failure.getEpoch(), failure.getReason()))
                : Optional.empty();
    }

    static CheckInResponse response(CommandResult.CheckInResult result, long nextCheckInMillis) {
        CheckInResponse.Builder response = CheckInResponse.newBuilder()
                .setRole(Role.valueOf("ROLE_" + result.role()))
                .setReason(RoleReason.valueOf("ROLE_REASON_" + result.reason()))
                .setEpoch(result.validity().epoch().map(LeaseEpoch::number).orElse(0L))
                .setLeaseValidMs(result.validity().validMillis())
                .setNextCheckInMs(nextCheckInMillis)
                .setDirective(
                        result.stepDownWithinMillis().isPresent()
                                ? Directive.DIRECTIVE_STEP_DOWN
                                : Directive.DIRECTIVE_NONE)
                .setStepDownWithinMs(result.stepDownWithinMillis().orElse(0))
                .setPaused(result.paused())
                .setSeq(result.seq())
                .setNonce(result.nonce())
                .setLeaseTtlNotice(result.extras().leaseTtlNotice())
                .setJobReportRevision(result.extras().jobReportRevision())
                .setJobRequests(JobMapper.requests(result.extras().jobOrders()));
        result.extras()
                .checkpoints()
                .ifPresent(view -> response.getCheckpointsBuilder()
                        .putAllValues(view.values())
                        .setMayBeOld(view.mayBeOld())
                        .setRecordsOmitted(view.omitsRecords()));
        result.extras()
                .write()
                .ifPresent(write -> response.getCheckpointWriteBuilder()
                        .setOutcome(CheckpointOutcome.valueOf("CHECKPOINT_OUTCOME_" + write.outcome()))
                        .setMessage(write.message()));
        result.nextInLine().forEach(next -> response.addNextInLine(next.value()));
        result.primary().ifPresent(primary -> response.setPrimary(primary(primary)));
        result.supersededBy()
                .ifPresent(by -> response.setSupersededBy(Successor.newBuilder()
                        .setIncarnation(by.incarnation().bits())
                        .setAddress(by.address())));
        return response.build();
    }

    private static Primary primary(PrimaryView view) {
        return Primary.newBuilder()
                .setInstanceId(view.instance().value())
                .setEpoch(view.epoch().number())
                .setSince(Timestamp.newBuilder()
                        .setSeconds(view.sinceWallMillis() / 1000)
                        .setNanos((int) (view.sinceWallMillis() % 1000) * 1_000_000))
                .setAddress(view.address())
                .putAllLabels(view.labels())
                .setConfirmed(view.confirmed())
                .build();
    }

    static Status error(CommandResult.Rejected rejected) {
        return Status.newBuilder()
                .setCode(Code.FAILED_PRECONDITION_VALUE)
                .setMessage(rejected.violations().toString())
                .addDetails(Any.pack(ErrorInfo.newBuilder()
                        .setReason(rejected.reason().name())
                        .build()))
                .build();
    }
}
