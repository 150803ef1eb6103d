package dev.coordinator.server.api.query;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.PoolName;
import dev.coordinator.server.api.call.ApiErrors;
import dev.coordinator.server.api.call.CallExecutors;
import dev.coordinator.server.api.call.Caller;
import dev.coordinator.server.api.call.CommandDispatcher;
import dev.coordinator.server.api.call.FieldViolations;
import dev.coordinator.server.api.call.FieldViolations.Validated;
import dev.coordinator.server.api.call.QueryExecutor;
import dev.coordinator.server.api.call.QueryExecutor.ReadConsistency;
import dev.coordinator.server.api.call.ReplicationErrors;
import dev.coordinator.server.api.call.Responder;
import dev.coordinator.server.api.message.PoolProtoMapper;
import dev.coordinator.server.api.operation.OperationRequestParser;
import dev.coordinator.server.api.query.ResultPage.PageRequest;
import dev.coordinator.server.api.query.WatchManager.WatchParameters;
import dev.coordinator.server.api.text.PoolFindings;
import dev.coordinator.server.config.RequiredPools;
import dev.coordinator.time.Time;
import dev.coordinator.v1.ExplainRequest;
import dev.coordinator.v1.ExplainResponse;
import dev.coordinator.v1.GetHistoryRequest;
import dev.coordinator.v1.GetHistoryResponse;
import dev.coordinator.v1.GetInstanceRequest;
import dev.coordinator.v1.GetInstanceResponse;
import dev.coordinator.v1.GetOwnInstanceRequest;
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
import dev.coordinator.v1.WatchRequest;
import dev.coordinator.v1.WatchResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** gRPC service for reads of pools and instances, for their settings, and for watches. */
public final class PoolEndpoint extends PoolServiceGrpc.PoolServiceImplBase {

    private final QueryExecutor queries;
    private final CommandDispatcher commands;
    private final WatchManager watches;
    private final CallExecutors executors;
    private final RequiredPools required;
    private final Time time;

    public PoolEndpoint(
            QueryExecutor queries,
            CommandDispatcher commands,
            WatchManager watches,
            CallExecutors executors,
            RequiredPools required,
            Time time) {
        this.time = time;
        this.required = required;
        this.queries = queries;
        this.commands = commands;
        this.watches = watches;
        this.executors = executors;
    }

    @Override
    public void getPool(GetPoolRequest request, StreamObserver<GetPoolResponse> observer) {
        Responder<GetPoolResponse> responder = Responder.to(observer, executors);
        FieldViolations violations = new FieldViolations();
        violations.requirePool(request.getPool());
        ReadConsistency consistency =
                ReadConsistency.parse(request.getConsistency(), request.getConsistencyValue(), violations);
        violations
                .validated(() -> new PoolName(request.getPool()))
                .ifValid(
                        responder,
                        name -> queries(request.getOrLastKnown(), request.getPool())
                                .readPool(
                                        name,
                                        consistency,
                                        machine -> machine.view(name),
                                        responder,
                                        (logIndex, view) -> GetPoolResponse.newBuilder()
                                                .setPool(PoolProtoMapper.pool(view, required, time.millis()))
                                                .setLogIndex(logIndex)
                                                .build()));
    }

    private QueryExecutor queries(boolean orLastKnown, String pool) {
        return orLastKnown ? queries.orLastKnown(new PoolName(pool)) : queries;
    }

    @Override
    public void listPools(ListPoolsRequest request, StreamObserver<ListPoolsResponse> observer) {
        Responder<ListPoolsResponse> responder = Responder.to(observer, executors);
        FieldViolations violations = new FieldViolations();
        violations.requirePrefix(request.getPrefix());
        ReadConsistency consistency =
                ReadConsistency.parse(request.getConsistency(), request.getConsistencyValue(), violations);
        Caller caller = Caller.current();
        PageRequest.parse(request.getPageSize(), request.getPageToken(), PoolName::new, violations)
                .ifValid(
                        responder,
                        page -> queries.read(
                                consistency,
                                machine -> ListedPool.read(machine, request, page.after(), page.size() + 1),
                                responder,
                                (logIndex, listings) -> {
                                    ResultPage<ListPoolsResponse> cut = ResultPage.cut(
                                            listings,
                                            page.size(),
                                            listing -> caller.mayRead(listing.name()),
                                            listing -> listing.part(
                                                    PoolProtoMapper.pool(listing.view(), required, time.millis())),
                                            ListedPool::name);
                                    ListPoolsResponse.Builder response = ListPoolsResponse.newBuilder();
                                    cut.messages().forEach(response::mergeFrom);
                                    return response.setNextPageToken(cut.nextToken())
                                            .setLogIndex(logIndex)
                                            .build();
                                }));
    }

    @Override
    public void listInstances(ListInstancesRequest request, StreamObserver<ListInstancesResponse> observer) {
        Responder<ListInstancesResponse> responder = Responder.to(observer, executors);
        FieldViolations violations = new FieldViolations();
        violations.requirePool(request.getPool());
        ReadConsistency consistency =
                ReadConsistency.parse(request.getConsistency(), request.getConsistencyValue(), violations);
        PageRequest.parse(request.getPageSize(), request.getPageToken(), InstanceId::of, violations)
                .ifValid(responder, page -> {
                    PoolName name = new PoolName(request.getPool());
                    queries.readPool(
                            name,
                            consistency,
                            machine -> machine.instances(name, page.after(), page.size() + 1),
                            responder,
                            (logIndex, views) -> {
                                ResultPage<Instance> cut = ResultPage.cut(
                                        views,
                                        page.size(),
                                        view -> true,
                                        PoolProtoMapper::instance,
                                        view -> view.id().value());
                                return ListInstancesResponse.newBuilder()
                                        .addAllInstances(cut.messages())
                                        .setNextPageToken(cut.nextToken())
                                        .setLogIndex(logIndex)
                                        .build();
                            });
                });
    }

    @Override
    public void getOwnInstance(GetOwnInstanceRequest request, StreamObserver<GetOwnInstanceResponse> observer) {
        Responder<GetOwnInstanceResponse> responder = Responder.to(observer, executors);
        Caller caller = Caller.current();
        caller.onlyCheckIn()
                .ifPresentOrElse(
                        only -> responder.send(() -> GetOwnInstanceResponse.newBuilder()
                                .setPool(only.pool())
                                .setInstanceId(only.instance())
                                .build()),
                        () -> responder.fail(ApiErrors.ambiguousCaller(caller)));
    }

    @Override
    public void getInstance(GetInstanceRequest request, StreamObserver<GetInstanceResponse> observer) {
        Responder<GetInstanceResponse> responder = Responder.to(observer, executors);
        FieldViolations violations = new FieldViolations();
        violations.requirePool(request.getPool());
        violations.requireInstance(request.getInstanceId());
        ReadConsistency consistency =
                ReadConsistency.parse(request.getConsistency(), request.getConsistencyValue(), violations);
        violations
                .validated(() -> InstanceId.of(request.getInstanceId()))
                .ifValid(
                        responder,
                        id -> queries(request.getOrLastKnown(), request.getPool())
                                .readInstance(
                                        new PoolName(request.getPool()),
                                        id,
                                        consistency,
                                        responder,
                                        (logIndex, view) -> GetInstanceResponse.newBuilder()
                                                .setInstance(PoolProtoMapper.instance(view))
                                                .setLogIndex(logIndex)
                                                .build()));
    }

    @Override
    public void getHistory(GetHistoryRequest request, StreamObserver<GetHistoryResponse> observer) {
        Responder<GetHistoryResponse> responder = Responder.to(observer, executors);
        HistoryQuery.parse(request)
                .ifValid(
                        responder,
                        requested -> queries.readPool(
                                requested.pool(),
                                requested.consistency(),
                                machine -> machine.history(requested.pool())
                                        .map(changes -> new KeptHistory(
                                                changes, machine.forgottenWallMillis(requested.pool()))),
                                responder,
                                (logIndex, kept) -> GetHistoryResponse.newBuilder()
                                        .setForgottenUntilMs(kept.forgottenWallMillis())
                                        .addAllChanges(requested.select(kept.changes()).stream()
                                                .map(PoolProtoMapper::change)
                                                .toList())
                                        .setLogIndex(logIndex)
                                        .build()));
    }

    @Override
    public void explain(ExplainRequest request, StreamObserver<ExplainResponse> observer) {
        Responder<ExplainResponse> responder = Responder.to(observer, executors);
        FieldViolations violations = new FieldViolations();
        violations.requirePool(request.getPool());
        ReadConsistency consistency =
                ReadConsistency.parse(request.getConsistency(), request.getConsistencyValue(), violations);
        // A forecast may take long, so it uses a copy: the log can't be applied while the state is being read.
        violations
                .validated(() -> new PoolName(request.getPool()))
                .ifValid(
                        responder,
                        name -> queries.readPool(
                                name,
                                consistency,
                                machine -> machine.snapshotOf(name),
                                responder,
                                (logIndex, pool) -> PoolProtoMapper.explanation(
                                        logIndex,
                                        LeaseStateMachine.from(pool)
                                                .explain(name)
                                                .orElseThrow(),
                                        required,
                                        time.millis())));
    }

    @Override
    public void updatePoolSettings(
            UpdatePoolSettingsRequest request, StreamObserver<UpdatePoolSettingsResponse> observer) {
        Responder<UpdatePoolSettingsResponse> responder = Responder.to(observer, executors);
        Validated<Command.SetPoolSettings> validated = OperationRequestParser.parse(request);
        if (request.getValidateOnly() && validated instanceof Validated.Valid<Command.SetPoolSettings> valid) {
            previewSettings(valid.value(), responder);
            return;
        }
        commands.submit(
                validated,
                ReplicationErrors.RetryAdvice.SAME_REQUEST,
                responder,
                CommandResult.SettingsApplied.class,
                PoolEndpoint::toResponse);
    }

    private void previewSettings(Command.SetPoolSettings command, Responder<UpdatePoolSettingsResponse> responder) {
        queries.run(
                ReadConsistency.LINEARIZABLE,
                machine -> machine.previewSettings(command.pool(), command.overrides()),
                responder,
                (logIndex, preview) -> {
                    if (preview instanceof CommandResult.SettingsApplied settings) {
                        responder.send(() -> toResponse(logIndex, settings));
                    } else if (preview instanceof CommandResult.Rejected rejected) {
                        responder.fail(ApiErrors.rejected(rejected));
                    } else {
                        responder.fail(ApiErrors.internalError());
                    }
                });
    }

    private static UpdatePoolSettingsResponse toResponse(long logIndex, CommandResult.SettingsApplied inForce) {
        return UpdatePoolSettingsResponse.newBuilder()
                .setSettings(PoolProtoMapper.settings(inForce.settings()))
                .addAllWarnings(
                        PoolFindings.settingsWarnings(inForce.settings()).values())
                .setLogIndex(logIndex)
                .build();
    }

    @Override
    public void watch(WatchRequest request, StreamObserver<WatchResponse> observer) {
        ServerCallStreamObserver<WatchResponse> stream = (ServerCallStreamObserver<WatchResponse>) observer;
        Validated<WatchParameters> validated = WatchParameters.parse(request);
        if (validated instanceof Validated.Valid<WatchParameters> valid) {
            watches.open(valid.value(), stream);
        } else {
            stream.onError(ApiErrors.toException(validated.error().orElseThrow()));
        }
    }

    /**
     * Parameters of a request for a pool's history.
     *
     * @param max returns this many of the latest changes
     */
    record HistoryQuery(PoolName pool, ReadConsistency consistency, int max, boolean newestFirst) {

        private static final int MAX_CHANGES = 1000;

        static Validated<HistoryQuery> parse(GetHistoryRequest request) {
            FieldViolations violations = new FieldViolations();
            violations.requirePool(request.getPool());
            ReadConsistency consistency =
                    ReadConsistency.parse(request.getConsistency(), request.getConsistencyValue(), violations);
            int limit = request.getLimit();
            violations.require(limit >= 0 && limit <= MAX_CHANGES, "limit", "0 to " + MAX_CHANGES, limit);
            return violations.validated(() -> new HistoryQuery(
                    new PoolName(request.getPool()),
                    consistency,
                    limit == 0 ? MAX_CHANGES : limit,
                    request.getNewestFirst()));
        }

        /**
         * Selects the requested changes.
         *
         * @param kept all changes, oldest first
         */
        List<Change> select(List<Change> kept) {
            List<Change> latest = new ArrayList<>(kept.subList(Math.max(0, kept.size() - max), kept.size()));
            if (newestFirst) {
                Collections.reverse(latest);
            }
            return latest;
        }
    }

    private record KeptHistory(List<Change> changes, long forgottenWallMillis) {}
}
