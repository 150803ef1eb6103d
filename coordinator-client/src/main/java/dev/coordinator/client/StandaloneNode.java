package dev.coordinator.client;

import com.google.common.collect.Maps;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.Status;
import dev.coordinator.client.internal.SimulatedClient.Network;
import dev.coordinator.job.internal.JobNames;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.CheckpointOutcome;
import dev.coordinator.v1.CheckpointWriteResult;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.LeaveResponse;
import dev.coordinator.v1.Primary;
import dev.coordinator.v1.Role;
import dev.coordinator.v1.RoleReason;
import dev.coordinator.v1.SessionRequest;
import dev.coordinator.v1.SessionResponse;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Replacement of the cluster for {@link Coordinator#standalone()}: grants a lease to every instance that is electable.
 * Serves single calls too, to which a client turns if a busy JVM has let its first check-in time out. Used on the event loop only.
 */
final class StandaloneNode implements Network {

    private static final Duration LEASE = Duration.ofDays(1);
    private static final Duration INTERVAL = Duration.ofSeconds(30);
    private static final Duration PAUSE_AFTER_RELEASE = Duration.ofMillis(100);

    /** Latest epoch of each pool. */
    private final Map<String, Long> epochs = new HashMap<>();

    private final Map<String, Checkpoints> checkpoints = new HashMap<>();
    /** The records of each pool's jobs, which have room of their own. */
    private final Map<String, Map<String, String>> records = new HashMap<>();

    private final long firstEpoch;

    StandaloneNode(long firstEpoch) {
        this.firstEpoch = firstEpoch;
    }

    @Override
    public Call open(String method, Responses responses) {
        return new Call() {
            @Override
            public void send(byte[] request) {
                try {
                    if (method.equals(LeaseServiceGrpc.getSessionMethod().getFullMethodName())) {
                        responses.received(
                                respond(SessionRequest.parseFrom(request)).toByteArray());
                    } else {
                        responses.received(respondToCall(method, request));
                        responses.ended(Status.getDefaultInstance().toByteArray());
                    }
                } catch (InvalidProtocolBufferException e) {
                    throw new UncheckedIOException(e);
                }
            }

            @Override
            public void cancel() {}
        };
    }

    private byte[] respondToCall(String method, byte[] request) throws InvalidProtocolBufferException {
        return method.equals(LeaseServiceGrpc.getCheckInMethod().getFullMethodName())
                ? checkIn(CheckInRequest.parseFrom(request)).build().toByteArray()
                : LeaveResponse.getDefaultInstance().toByteArray();
    }

    private SessionResponse respond(SessionRequest request) {
        SessionResponse.Builder response = SessionResponse.newBuilder().setId(request.getId());
        return request.hasLeave()
                ? response.setLeave(LeaveResponse.getDefaultInstance()).build()
                : response.setCheckIn(checkIn(request.getCheckIn())).build();
    }

    private CheckInResponse.Builder checkIn(CheckInRequest request) {
        CheckInResponse.Builder response = CheckInResponse.newBuilder()
                .setSeq(request.getSeq())
                .setNextCheckInMs(INTERVAL.toMillis())
                .setJobReportRevision(request.getJobReport().getRevision());
        if (request.hasEndsWithProcess()) {
            response.getProcessWatchBuilder().setWatching(true); // This node ends with the process too.
        }
        boolean holds = request.getHoldingEpoch() != 0 && !request.getRelease();
        if (!holds && !request.getElectable()) {
            return response.setRole(Role.ROLE_UNELECTABLE).setReason(RoleReason.ROLE_REASON_REPORTED_UNELECTABLE);
        }
        if (request.getRelease()) {
            return response.setRole(Role.ROLE_STANDBY)
                    .setReason(RoleReason.ROLE_REASON_YIELDED)
                    .setNextCheckInMs(PAUSE_AFTER_RELEASE.toMillis());
        }
        long epoch = holds
                ? request.getHoldingEpoch()
                : epochs.merge(request.getPool(), firstEpoch, (latest, _) -> latest + 1);
        if (request.hasCheckpointWrite()) {
            response.setCheckpointWrite(write(request));
        }
        response.getCheckpointsBuilder()
                .putAllValues(checkpointsOf(request).values())
                .putAllValues(recordsOf(request));
        return response.setRole(Role.ROLE_PRIMARY)
                .setReason(holds ? RoleReason.ROLE_REASON_RENEWED : RoleReason.ROLE_REASON_GRANTED)
                .setEpoch(epoch)
                .setLeaseValidMs(LEASE.toMillis())
                .setPrimary(Primary.newBuilder()
                        .setInstanceId(request.getInstanceId())
                        .setEpoch(epoch)
                        .setAddress(request.getAddress())
                        .putAllLabels(request.getLabelsMap())
                        .setConfirmed(true));
    }

    private CheckpointWriteResult.Builder write(CheckInRequest request) {
        CheckpointWriteResult.Builder result = CheckpointWriteResult.newBuilder();
        Map<String, String> written = request.getCheckpointWrite().getValuesMap();
        try {
            checkpoints.put(
                    request.getPool(), checkpointsOf(request).with(Maps.filterKeys(written, name -> !isRecord(name))));
            recordsOf(request).putAll(Maps.filterKeys(written, StandaloneNode::isRecord));
            recordsOf(request).values().removeIf(String::isEmpty);
            return result.setOutcome(CheckpointOutcome.CHECKPOINT_OUTCOME_CONFIRMED);
        } catch (CheckpointException e) { // The client has checked everything but the total size.
            return result.setOutcome(CheckpointOutcome.CHECKPOINT_OUTCOME_TOO_LARGE)
                    .setMessage(e.detail());
        }
    }

    private static boolean isRecord(String name) {
        return name.startsWith(JobNames.RECORD);
    }

    private Map<String, String> recordsOf(CheckInRequest request) {
        return records.computeIfAbsent(request.getPool(), _ -> new HashMap<>());
    }

    private Checkpoints checkpointsOf(CheckInRequest request) {
        return checkpoints.getOrDefault(request.getPool(), Checkpoints.NONE);
    }
}
