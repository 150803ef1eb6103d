package dev.coordinator.server.api.operation;

import dev.coordinator.lease.CheckpointResult;
import dev.coordinator.lease.CheckpointsView;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.PoolCheckpoints;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.Precondition;
import dev.coordinator.server.api.call.BlockingCalls;
import dev.coordinator.server.api.call.CommandDispatcher;
import dev.coordinator.server.api.call.FieldViolations;
import dev.coordinator.server.api.call.Indexed;
import dev.coordinator.server.api.call.QueryExecutor;
import dev.coordinator.server.api.call.QueryExecutor.ReadConsistency;
import dev.coordinator.server.api.call.ReplicationErrors.RetryAdvice;
import dev.coordinator.server.api.call.RequestConditions;
import dev.coordinator.server.api.call.RequestedBy;
import dev.coordinator.server.api.message.PoolProtoMapper;
import dev.coordinator.v1.CheckpointServiceGrpc;
import dev.coordinator.v1.GetCheckpointsRequest;
import dev.coordinator.v1.GetCheckpointsResponse;
import dev.coordinator.v1.UpdateCheckpointsRequest;
import dev.coordinator.v1.UpdateCheckpointsResponse;
import io.grpc.ServerServiceDefinition;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** gRPC service with which operators read and change checkpoints. */
public record CheckpointEndpoint(QueryExecutor queries, CommandDispatcher commands) {

    public ServerServiceDefinition bind(BlockingCalls calls) {
        return ServerServiceDefinition.builder(CheckpointServiceGrpc.getServiceDescriptor())
                .addMethod(CheckpointServiceGrpc.getGetCheckpointsMethod(), calls.blocking(this::getCheckpoints))
                .addMethod(CheckpointServiceGrpc.getUpdateCheckpointsMethod(), calls.blocking(this::updateCheckpoints))
                .build();
    }

    private record Found(CheckpointsView view, PoolCheckpoints stored) {}

    private GetCheckpointsResponse getCheckpoints(GetCheckpointsRequest request) {
        FieldViolations violations = new FieldViolations();
        violations.requirePool(request.getPool());
        violations.throwIfAny();

        PoolName pool = new PoolName(request.getPool());
        Indexed<Optional<Found>> read = queries.read(
                ReadConsistency.LINEARIZABLE,
                machine -> machine.view(pool)
                        .map(view -> new Found(machine.checkpoints(pool).orElseThrow(), view.checkpoints())));
        Found found = QueryExecutor.existing(pool, read.value());
        GetCheckpointsResponse.Builder response = GetCheckpointsResponse.newBuilder()
                .setCheckpoints(PoolProtoMapper.checkpoints(found.view()))
                .setWrittenByEpoch(found.stored().writtenByEpoch())
                .setLogIndex(read.logIndex());
        if (found.stored().writtenWallMillis() != 0) {
            response.setWrittenAt(PoolProtoMapper.timestamp(found.stored().writtenWallMillis()));
        }
        return response.build();
    }

    private UpdateCheckpointsResponse updateCheckpoints(UpdateCheckpointsRequest request) {
        var updated =
                commands.execute(parse(request), RetryAdvice.CHECK_POOL_FIRST, CommandResult.CheckpointsUpdated.class);
        return UpdateCheckpointsResponse.newBuilder()
                .setCheckpoints(PoolProtoMapper.checkpoints(updated.value().checkpoints()))
                .setLogIndex(updated.logIndex())
                .build();
    }

    private static Command parse(UpdateCheckpointsRequest request) {
        FieldViolations violations = new FieldViolations();
        violations.requirePool(request.getPool());
        RequestedBy requester = RequestedBy.parse(request, violations);
        SortedMap<String, String> values = new TreeMap<>(request.getValuesMap());
        violations.require(
                request.getClear() || !values.isEmpty(), "values", "at least 1 checkpoint unless clear is set", 0);
        PoolCheckpoints.rejectionOf(values)
                .filter(rejection -> rejection.outcome() == CheckpointResult.WriteOutcome.INVALID)
                .ifPresent(rejection -> violations.add("values", rejection.message()));
        Optional<Precondition> precondition = RequestConditions.parse(request, violations);
        violations.throwIfAny();
        return new Command.UpdateCheckpoints(
                new PoolName(request.getPool()), values, request.getClear(), requester.toRequester(), precondition);
    }
}
