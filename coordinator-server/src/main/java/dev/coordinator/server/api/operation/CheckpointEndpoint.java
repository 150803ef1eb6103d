package dev.coordinator.server.api.operation;

import dev.coordinator.lease.CheckpointResult;
import dev.coordinator.lease.CheckpointsView;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.PoolCheckpoints;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.Precondition;
import dev.coordinator.server.api.call.CallExecutors;
import dev.coordinator.server.api.call.CommandDispatcher;
import dev.coordinator.server.api.call.FieldViolations;
import dev.coordinator.server.api.call.FieldViolations.Validated;
import dev.coordinator.server.api.call.QueryExecutor;
import dev.coordinator.server.api.call.ReplicationErrors;
import dev.coordinator.server.api.call.RequestConditions;
import dev.coordinator.server.api.call.RequestedBy;
import dev.coordinator.server.api.call.Responder;
import dev.coordinator.server.api.message.PoolProtoMapper;
import dev.coordinator.v1.CheckpointServiceGrpc;
import dev.coordinator.v1.GetCheckpointsRequest;
import dev.coordinator.v1.GetCheckpointsResponse;
import dev.coordinator.v1.UpdateCheckpointsRequest;
import dev.coordinator.v1.UpdateCheckpointsResponse;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** gRPC service with which operators read and change checkpoints. */
public final class CheckpointEndpoint extends CheckpointServiceGrpc.CheckpointServiceImplBase {

    private final QueryExecutor queries;
    private final CommandDispatcher commands;
    private final CallExecutors executors;

    public CheckpointEndpoint(QueryExecutor queries, CommandDispatcher commands, CallExecutors executors) {
        this.queries = queries;
        this.commands = commands;
        this.executors = executors;
    }

    @Override
    public void getCheckpoints(GetCheckpointsRequest request, StreamObserver<GetCheckpointsResponse> observer) {
        Responder<GetCheckpointsResponse> responder = Responder.to(observer, executors);
        FieldViolations violations = new FieldViolations();
        violations.requirePool(request.getPool());
        violations
                .validated(() -> new PoolName(request.getPool()))
                .ifValid(
                        responder,
                        pool -> queries.readPool(
                                pool,
                                QueryExecutor.ReadConsistency.LINEARIZABLE,
                                machine -> read(machine, pool),
                                responder,
                                CheckpointEndpoint::response));
    }

    /** Result of a read. */
    private record Found(CheckpointsView view, PoolCheckpoints stored) {}

    private static Optional<Found> read(LeaseStateMachine machine, PoolName pool) {
        return machine.view(pool)
                .map(view -> new Found(machine.checkpoints(pool).orElseThrow(), view.checkpoints()));
    }

    private static GetCheckpointsResponse response(long logIndex, Found found) {
        GetCheckpointsResponse.Builder response = GetCheckpointsResponse.newBuilder()
                .setCheckpoints(PoolProtoMapper.checkpoints(found.view()))
                .setWrittenByEpoch(found.stored().writtenByEpoch())
                .setLogIndex(logIndex);
        if (found.stored().writtenWallMillis() != 0) {
            response.setWrittenAt(PoolProtoMapper.timestamp(found.stored().writtenWallMillis()));
        }
        return response.build();
    }

    @Override
    public void updateCheckpoints(
            UpdateCheckpointsRequest request, StreamObserver<UpdateCheckpointsResponse> observer) {
        commands.submit(
                parse(request),
                ReplicationErrors.RetryAdvice.CHECK_POOL_FIRST,
                Responder.to(observer, executors),
                CommandResult.CheckpointsUpdated.class,
                (logIndex, updated) -> UpdateCheckpointsResponse.newBuilder()
                        .setCheckpoints(PoolProtoMapper.checkpoints(updated.checkpoints()))
                        .setLogIndex(logIndex)
                        .build());
    }

    private static Validated<Command.UpdateCheckpoints> parse(UpdateCheckpointsRequest request) {
        FieldViolations violations = new FieldViolations();
        RequestedBy requester = RequestedBy.of(request);
        violations.requirePool(request.getPool());
        requester.validate(violations);
        SortedMap<String, String> values = new TreeMap<>(request.getValuesMap());
        violations.require(
                request.getClear() || request.getValuesCount() > 0,
                "values",
                "at least 1 checkpoint unless clear is set",
                0);
        PoolCheckpoints.rejectionOf(values)
                .filter(rejection -> rejection.outcome() == CheckpointResult.WriteOutcome.INVALID)
                .ifPresent(rejection -> violations.add("values", rejection.message()));
        Optional<Precondition> precondition = RequestConditions.parse(request, violations);
        return violations.validated(() -> new Command.UpdateCheckpoints(
                new PoolName(request.getPool()), values, request.getClear(), requester.toRequester(), precondition));
    }
}
