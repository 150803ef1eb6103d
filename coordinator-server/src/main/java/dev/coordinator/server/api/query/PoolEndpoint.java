package dev.coordinator.server.api.query;

import static dev.coordinator.server.api.call.QueryExecutor.existing;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolView;
import dev.coordinator.lease.PoolView.InstanceView;
import dev.coordinator.server.api.call.ApiErrors;
import dev.coordinator.server.api.call.ApiException;
import dev.coordinator.server.api.call.BlockingCalls;
import dev.coordinator.server.api.call.Caller;
import dev.coordinator.server.api.call.CommandDispatcher;
import dev.coordinator.server.api.call.FieldViolations;
import dev.coordinator.server.api.call.Indexed;
import dev.coordinator.server.api.call.QueryExecutor;
import dev.coordinator.server.api.call.QueryExecutor.ReadConsistency;
import dev.coordinator.server.api.call.ReplicationErrors.RetryAdvice;
import dev.coordinator.server.api.message.PoolProtoMapper;
import dev.coordinator.server.api.operation.OperationRequestParser;
import dev.coordinator.server.api.query.ResultPage.PageRequest;
import dev.coordinator.server.api.text.PoolFindings;
import dev.coordinator.server.config.RequiredPools;
import dev.coordinator.time.Time;
import dev.coordinator.v1.ExplainRequest;
import dev.coordinator.v1.ExplainResponse;
import dev.coordinator.v1.GetHistoryRequest;
import dev.coordinator.v1.GetHistoryResponse;
import dev.coordinator.v1.GetInstanceRequest;
import dev.coordinator.v1.GetInstanceResponse;
import dev.coordinator.v1.GetOwnInstanceResponse;
import dev.coordinator.v1.GetPoolRequest;
import dev.coordinator.v1.GetPoolResponse;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.ListInstancesRequest;
import dev.coordinator.v1.ListInstancesResponse;
import dev.coordinator.v1.ListPoolsRequest;
import dev.coordinator.v1.ListPoolsResponse;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.UpdatePoolSettingsRequest;
import dev.coordinator.v1.UpdatePoolSettingsResponse;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import java.util.List;
import java.util.Optional;

/** gRPC service for reads of pools and instances, for their settings, and for watches. */
public record PoolEndpoint(
        QueryExecutor queries, CommandDispatcher commands, WatchManager watches, RequiredPools required, Time time) {

    private static final int MAX_CHANGES = 1000;

    public ServerServiceDefinition bind(BlockingCalls calls) {
        return ServerServiceDefinition.builder(PoolServiceGrpc.getServiceDescriptor())
                .addMethod(PoolServiceGrpc.getGetPoolMethod(), calls.blocking(this::getPool))
                .addMethod(PoolServiceGrpc.getListPoolsMethod(), calls.blocking(this::listPools))
                .addMethod(PoolServiceGrpc.getListInstancesMethod(), calls.blocking(this::listInstances))
                .addMethod(PoolServiceGrpc.getGetInstanceMethod(), calls.blocking(this::getInstance))
                .addMethod(PoolServiceGrpc.getGetHistoryMethod(), calls.blocking(this::getHistory))
                .addMethod(PoolServiceGrpc.getExplainMethod(), calls.blocking(this::explain))
                .addMethod(PoolServiceGrpc.getUpdatePoolSettingsMethod(), calls.blocking(this::updatePoolSettings))
                .addMethod(PoolServiceGrpc.getGetOwnInstanceMethod(), calls.immediate(_ -> getOwnInstance()))
                .addMethod(PoolServiceGrpc.getWatchMethod(), ServerCalls.asyncServerStreamingCall(watches::open))
                .build();
    }

    private GetPoolResponse getPool(GetPoolRequest request) {
        FieldViolations violations = new FieldViolations();
        violations.requirePool(request.getPool());
        ReadConsistency consistency = ReadConsistency.parse(request.getConsistencyValue(), violations);
        violations.throwIfAny();

        PoolName name = new PoolName(request.getPool());
        var read = queries.probe(name, consistency, request.getOrLastKnown(), machine -> machine.view(name));
        PoolView view = existing(name, read.value());
        return GetPoolResponse.newBuilder()
                .setPool(
                        request.getWithoutDetails()
                                ? PoolProtoMapper.poolWithoutDetails(view).build()
                                : PoolProtoMapper.pool(view, required, time.millis()))
                .setLogIndex(read.logIndex())
                .build();
    }

    private ListPoolsResponse listPools(ListPoolsRequest request) {
        FieldViolations violations = new FieldViolations();
        violations.requirePrefix(request.getPrefix());
        ReadConsistency consistency = ReadConsistency.parse(request.getConsistencyValue(), violations);
        var page = PageRequest.parse(request.getPageSize(), request.getPageToken(), PoolName::new, violations);
        violations.throwIfAny();

        Caller caller = Caller.current();
        return queries.readAndConvert(
                consistency,
                machine -> ListedPool.read(machine, request, page.after(), page.size() + 1),
                (logIndex, listings) -> pageOfPools(logIndex, listings, page.size(), caller));
    }

    private ListPoolsResponse pageOfPools(long logIndex, List<ListedPool> listings, int size, Caller caller) {
        ResultPage<ListPoolsResponse> cut = ResultPage.cut(
                listings,
                size,
                listing -> caller.mayRead(listing.name()),
                listing -> listing.part(PoolProtoMapper.pool(listing.view(), required, time.millis())),
                ListedPool::name);
        ListPoolsResponse.Builder response = ListPoolsResponse.newBuilder();
        cut.messages().forEach(response::mergeFrom);
        return response.setNextPageToken(cut.nextToken()).setLogIndex(logIndex).build();
    }

    private ListInstancesResponse listInstances(ListInstancesRequest request) {
        FieldViolations violations = new FieldViolations();
        violations.requirePool(request.getPool());
        ReadConsistency consistency = ReadConsistency.parse(request.getConsistencyValue(), violations);
        var page = PageRequest.parse(request.getPageSize(), request.getPageToken(), InstanceId::of, violations);
        violations.throwIfAny();

        PoolName name = new PoolName(request.getPool());
        return queries.readAndConvert(
                consistency,
                machine -> machine.instances(name, page.after(), page.size() + 1),
                (logIndex, views) -> pageOfInstances(logIndex, existing(name, views), page.size()));
    }

    private static ListInstancesResponse pageOfInstances(long logIndex, List<InstanceView> views, int size) {
        ResultPage<Instance> cut = ResultPage.cut(
                views,
                size,
                _ -> true,
                PoolProtoMapper::instance,
                view -> view.id().value());
        return ListInstancesResponse.newBuilder()
                .addAllInstances(cut.messages())
                .setNextPageToken(cut.nextToken())
                .setLogIndex(logIndex)
                .build();
    }

    private static GetOwnInstanceResponse getOwnInstance() {
        Caller caller = Caller.current();
        var only = caller.onlyCheckIn().orElseThrow(() -> new ApiException(ApiErrors.ambiguousCaller(caller)));
        return GetOwnInstanceResponse.newBuilder()
                .setPool(only.pool())
                .setInstanceId(only.instance())
                .build();
    }

    private record InstanceLookup(Optional<InstanceView> instance) {}

    private GetInstanceResponse getInstance(GetInstanceRequest request) {
        FieldViolations violations = new FieldViolations();
        violations.requirePool(request.getPool());
        violations.requireInstance(request.getInstanceId());
        ReadConsistency consistency = ReadConsistency.parse(request.getConsistencyValue(), violations);
        violations.throwIfAny();

        PoolName name = new PoolName(request.getPool());
        InstanceId id = InstanceId.of(request.getInstanceId());
        var read = queries.probe(
                name,
                consistency,
                request.getOrLastKnown(),
                machine -> machine.view(name).map(_ -> new InstanceLookup(machine.instance(name, id))));
        InstanceView view = existing(name, read.value())
                .instance()
                .orElseThrow(() -> new ApiException(
                        ApiErrors.rejected(CommandResult.Rejected.unknownInstance("instance_id", id))));
        return GetInstanceResponse.newBuilder()
                .setInstance(PoolProtoMapper.instance(view))
                .setLogIndex(read.logIndex())
                .build();
    }

    /** @param changes oldest first */
    private record KeptHistory(List<Change> changes, long forgottenWallMillis) {}

    private GetHistoryResponse getHistory(GetHistoryRequest request) {
        FieldViolations violations = new FieldViolations();
        violations.requirePool(request.getPool());
        ReadConsistency consistency = ReadConsistency.parse(request.getConsistencyValue(), violations);
        int limit = request.getLimit();
        violations.require(limit >= 0 && limit <= MAX_CHANGES, "limit", "0 to " + MAX_CHANGES, limit);
        violations.throwIfAny();

        PoolName name = new PoolName(request.getPool());
        return queries.readAndConvert(
                consistency,
                machine -> machine.history(name)
                        .map(changes -> new KeptHistory(changes, machine.forgottenWallMillis(name))),
                (logIndex, kept) -> history(logIndex, existing(name, kept), request));
    }

    private static GetHistoryResponse history(long logIndex, KeptHistory kept, GetHistoryRequest request) {
        var newestFirst = kept.changes().reversed().stream()
                .limit(request.getLimit() == 0 ? MAX_CHANGES : request.getLimit())
                .map(PoolProtoMapper::change)
                .toList();
        return GetHistoryResponse.newBuilder()
                .setForgottenUntilMs(kept.forgottenWallMillis())
                .addAllChanges(request.getNewestFirst() ? newestFirst : newestFirst.reversed())
                .setLogIndex(logIndex)
                .build();
    }

    private ExplainResponse explain(ExplainRequest request) {
        FieldViolations violations = new FieldViolations();
        violations.requirePool(request.getPool());
        ReadConsistency consistency = ReadConsistency.parse(request.getConsistencyValue(), violations);
        violations.throwIfAny();

        PoolName name = new PoolName(request.getPool());
        // A forecast may take long, so it uses a copy: the log can't be applied while the state is being read.
        return queries.readAndConvert(consistency, machine -> machine.snapshotOf(name), (logIndex, pool) -> {
            LeaseStateMachine copy = LeaseStateMachine.from(existing(name, pool));
            return PoolProtoMapper.explanation(logIndex, copy.explain(name).orElseThrow(), required, time.millis());
        });
    }

    private UpdatePoolSettingsResponse updatePoolSettings(UpdatePoolSettingsRequest request) {
        Command.SetPoolSettings command = OperationRequestParser.parse(request);
        Indexed<CommandResult.SettingsApplied> applied = request.getValidateOnly()
                ? previewSettings(command)
                : commands.execute(command, RetryAdvice.SAME_REQUEST, CommandResult.SettingsApplied.class);
        var settings = applied.value().settings();
        return UpdatePoolSettingsResponse.newBuilder()
                .setSettings(PoolProtoMapper.settings(settings))
                .addAllWarnings(PoolFindings.settingsWarnings(settings).values())
                .setLogIndex(applied.logIndex())
                .build();
    }

    private Indexed<CommandResult.SettingsApplied> previewSettings(Command.SetPoolSettings command) {
        Indexed<CommandResult> preview = queries.read(
                ReadConsistency.LINEARIZABLE, machine -> machine.previewSettings(command.pool(), command.overrides()));
        return switch (preview.value()) {
            case CommandResult.SettingsApplied applied -> new Indexed<>(preview.logIndex(), applied);
            case CommandResult.Rejected rejected -> throw new ApiException(ApiErrors.rejected(rejected));
            case CommandResult.CheckInResult _,
                    CommandResult.Left _,
                    CommandResult.BarrierPassed _,
                    CommandResult.OperationAccepted _,
                    CommandResult.CheckpointsUpdated _ ->
                throw new IllegalStateException("not the result of settings: " + preview);
        };
    }
}
