package dev.coordinator.server.api.query;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import dev.coordinator.lease.Operation;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolView;
import dev.coordinator.lease.Precondition;
import dev.coordinator.lease.Requester;
import dev.coordinator.lease.StateSnapshot;
import dev.coordinator.server.api.call.ApiErrors;
import dev.coordinator.server.api.call.CallExecutors;
import dev.coordinator.server.api.call.Caller;
import dev.coordinator.server.api.call.FieldViolations;
import dev.coordinator.server.api.call.QueryExecutor;
import dev.coordinator.server.api.call.QueryExecutor.ReadConsistency;
import dev.coordinator.server.api.call.Responder;
import dev.coordinator.server.api.call.StateAccess;
import dev.coordinator.server.api.cluster.NodeReporter;
import dev.coordinator.server.api.message.PoolProtoMapper;
import dev.coordinator.server.api.query.PoolScanner.PoolVisitor;
import dev.coordinator.server.api.text.PreviewText;
import dev.coordinator.server.auth.Permission;
import dev.coordinator.server.auth.RequiredPermission;
import dev.coordinator.server.config.RequiredPools;
import dev.coordinator.server.link.LinkMatrix;
import dev.coordinator.time.Time;
import dev.coordinator.v1.FoundPool;
import dev.coordinator.v1.GetActivityRequest;
import dev.coordinator.v1.GetActivityResponse;
import dev.coordinator.v1.GetTimelineRequest;
import dev.coordinator.v1.GetTimelineResponse;
import dev.coordinator.v1.ListHostsRequest;
import dev.coordinator.v1.ListHostsResponse;
import dev.coordinator.v1.ListSitesRequest;
import dev.coordinator.v1.ListSitesResponse;
import dev.coordinator.v1.OverviewServiceGrpc;
import dev.coordinator.v1.PreviewDrainRequest;
import dev.coordinator.v1.PreviewDrainResponse;
import dev.coordinator.v1.PreviewOperationRequest;
import dev.coordinator.v1.PreviewOperationResponse;
import dev.coordinator.v1.PreviewedOperation;
import dev.coordinator.v1.SearchPoolsRequest;
import dev.coordinator.v1.SearchPoolsResponse;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/** gRPC service for the summaries and previews that the web console shows. */
public final class OverviewEndpoint extends OverviewServiceGrpc.OverviewServiceImplBase {

    private static final int TERMS_OF_A_ROW = 16;
    private static final int MAX_CHANGES = 50;

    private final StateAccess state;
    private final QueryExecutor queries;
    private final PoolScanner scanner;
    private final DrainPreviews drains;
    private final ChangePublisher changes;
    private final NodeReporter reporter;
    private final Supplier<LinkMatrix> links;
    private final CallExecutors executors;
    private final RequiredPools required;
    private final Time time;

    public OverviewEndpoint(
            StateAccess state,
            QueryExecutor queries,
            ChangePublisher changes,
            NodeReporter reporter,
            Supplier<LinkMatrix> links,
            CallExecutors executors,
            RequiredPools required,
            Time time) {
        this.time = time;
        this.state = state;
        this.queries = queries;
        this.scanner = new PoolScanner(state.stateReader(), time);
        this.drains = new DrainPreviews(queries, scanner, required, time);
        this.changes = changes;
        this.reporter = reporter;
        this.links = links;
        this.executors = executors;
        this.required = required;
    }

    private record PoolWithHistory(PoolView view, List<Change> history) {

        static Optional<PoolWithHistory> read(LeaseStateMachine machine, PoolName name) {
            return machine.view(name)
                    .map(view -> new PoolWithHistory(view, machine.history(name).orElse(List.of())));
        }
    }

    /** Passes the barrier that the consistency needs, then visits all pools. */
    private void scan(ReadConsistency consistency, PoolVisitor visitor, Responder<?> responder, Runnable done) {
        Caller caller = Caller.current();
        queries.run(
                consistency,
                LeaseStateMachine::pools,
                responder,
                (logIndex, pools) ->
                        scanner.scan(caller, visitor, done, failure -> responder.fail(queries.toError(failure))));
    }

    @Override
    public void searchPools(SearchPoolsRequest request, StreamObserver<SearchPoolsResponse> observer) {
        Responder<SearchPoolsResponse> responder = Responder.to(observer, executors);
        FieldViolations violations = new FieldViolations();
        ReadConsistency consistency =
                ReadConsistency.parse(request.getConsistency(), request.getConsistencyValue(), violations);
        PoolSearch.parse(request, required, time.millis(), violations)
                .ifValid(responder, search -> scan(consistency, search, responder, () -> sendPage(search, responder)));
    }

    /** Reads the pools of the page again, because the pass may have taken a while. */
    private void sendPage(PoolSearch search, Responder<SearchPoolsResponse> responder) {
        queries.read(
                ReadConsistency.STALE,
                machine -> search.page().stream()
                        .flatMap(view -> PoolWithHistory.read(machine, view.name()).stream())
                        .toList(),
                responder,
                (logIndex, pools) -> {
                    long now = time.millis();
                    SearchPoolsResponse.Builder response = SearchPoolsResponse.newBuilder()
                            .setNextPageToken(search.nextPageToken())
                            .addAllCounts(search.counts())
                            .setWallTimeMs(now);
                    pools.forEach(pool -> response.addPools(FoundPool.newBuilder()
                            .setPool(PoolProtoMapper.pool(pool.view(), required, now))
                            .addAllInstances(search.labeledInstances(pool.view().name()))
                            .addAllTerms(Terms.of(pool.view(), pool.history(), TERMS_OF_A_ROW, now))));
                    return response.build();
                });
    }

    @Override
    public void getTimeline(GetTimelineRequest request, StreamObserver<GetTimelineResponse> observer) {
        Responder<GetTimelineResponse> responder = Responder.to(observer, executors);
        FieldViolations violations = new FieldViolations();
        violations.requirePool(request.getPool());
        ReadConsistency consistency =
                ReadConsistency.parse(request.getConsistency(), request.getConsistencyValue(), violations);
        boolean mayReadCheckpoints =
                Caller.current().isPermitted(RequiredPermission.ofPool(Permission.READ_CHECKPOINTS, request.getPool()));
        violations
                .validated(() -> new PoolName(request.getPool()))
                .ifValid(
                        responder,
                        name -> queries.readPool(
                                name,
                                consistency,
                                machine -> PoolWithHistory.read(machine, name),
                                responder,
                                (logIndex, pool) -> timeline(pool, mayReadCheckpoints)));
    }

    private GetTimelineResponse timeline(PoolWithHistory pool, boolean mayReadCheckpoints) {
        long now = time.millis();
        return GetTimelineResponse.newBuilder()
                .setMayReadCheckpoints(mayReadCheckpoints)
                .addAllTerms(Terms.of(pool.view(), pool.history(), Integer.MAX_VALUE, now))
                .setWallTimeMs(now)
                .build();
    }

    @Override
    public void previewOperation(PreviewOperationRequest request, StreamObserver<PreviewOperationResponse> observer) {
        Responder<PreviewOperationResponse> responder = Responder.to(observer, executors);
        FieldViolations violations = new FieldViolations();
        violations.requirePool(request.getPool());
        PreviewedOperation kind = request.getOperation();
        violations.require(
                kind != PreviewedOperation.PREVIEWED_OPERATION_UNSPECIFIED && kind != PreviewedOperation.UNRECOGNIZED,
                "operation",
                "a PreviewedOperation",
                request.getOperationValue());
        if (!request.getInstanceId().isEmpty()
                || kind == PreviewedOperation.PREVIEWED_OPERATION_CORDON
                || kind == PreviewedOperation.PREVIEWED_OPERATION_UNCORDON) {
            violations.requireInstance(request.getInstanceId());
        }
        violations
                .validated(() ->
                        new Command.Operate(new PoolName(request.getPool()), operation(request), new Requester("", "")))
                .ifValid(
                        responder,
                        command -> queries.readPool(
                                command.pool(),
                                ReadConsistency.LINEARIZABLE,
                                machine -> machine.snapshotOf(command.pool()),
                                responder,
                                (logIndex, pool) -> preview(command, pool)));
    }

    private static Operation operation(PreviewOperationRequest request) {
        Optional<InstanceId> instance =
                Optional.of(request.getInstanceId()).filter(id -> !id.isEmpty()).map(InstanceId::of);
        return switch (request.getOperation()) {
            case PREVIEWED_OPERATION_SWITCH_OVER -> new Operation.Switchover(instance);
            case PREVIEWED_OPERATION_FAIL_OVER -> new Operation.Failover(instance, false);
            case PREVIEWED_OPERATION_CALL_OFF_HANDOVER -> new Operation.CallOff();
            case PREVIEWED_OPERATION_PAUSE -> new Operation.Pause(OptionalLong.empty());
            case PREVIEWED_OPERATION_RESUME -> new Operation.Resume();
            case PREVIEWED_OPERATION_CORDON -> new Operation.Cordon(instance.orElseThrow(), OptionalLong.empty());
            case PREVIEWED_OPERATION_UNCORDON -> new Operation.Uncordon(instance.orElseThrow());
            case PREVIEWED_OPERATION_UNSPECIFIED, UNRECOGNIZED -> throw new IllegalStateException("not validated");
        };
    }

    private PreviewOperationResponse preview(Command.Operate command, StateSnapshot pool) {
        LeaseStateMachine copy = LeaseStateMachine.from(pool);
        PoolView before = copy.view(command.pool()).orElseThrow();
        Precondition met = copy.preconditionMetBy(command).orElseThrow();
        CommandResult result = copy.apply(
                        new EntryTimestamp(pool.time(), time.millis()), List.of(command), change -> {})
                .get(0);
        PreviewOperationResponse.Builder response = PreviewOperationResponse.newBuilder()
                .setEpoch(met.epoch())
                .setSuccessor(met.successor().orElseThrow());
        if (result instanceof CommandResult.OperationAccepted accepted) {
            return response.addAllText(PreviewText.of(command.operation(), before, copy, accepted))
                    .build();
        }
        String why = ApiErrors.rejected((CommandResult.Rejected) result).getMessage();
        return response.setRejected(true)
                .addText("The cluster would reject it: " + why)
                .build();
    }

    @Override
    public void listHosts(ListHostsRequest request, StreamObserver<ListHostsResponse> observer) {
        Responder<ListHostsResponse> responder = Responder.to(observer, executors);
        FieldViolations violations = new FieldViolations();
        violations.requireText("label", request.getLabel(), LabelFilter.MAX_CHARACTERS);
        violations.requireText("query", request.getQuery(), PoolSearch.MAX_QUERY);
        ReadConsistency consistency =
                ReadConsistency.parse(request.getConsistency(), request.getConsistencyValue(), violations);
        violations
                .validated(() -> new HostCensus(request))
                .ifValid(
                        responder,
                        census -> scan(consistency, census, responder, () -> responder.buildAndSend(census::response)));
    }

    @Override
    public void listSites(ListSitesRequest request, StreamObserver<ListSitesResponse> observer) {
        Responder<ListSitesResponse> responder = Responder.to(observer, executors);
        FieldViolations violations = new FieldViolations();
        ReadConsistency consistency =
                ReadConsistency.parse(request.getConsistency(), request.getConsistencyValue(), violations);
        violations
                .validated(() -> new SiteCensus(links.get()))
                .ifValid(
                        responder,
                        census -> scan(
                                consistency,
                                census,
                                responder,
                                () -> responder.buildAndSend(() ->
                                        census.response(state.status().get().leader()))));
    }

    @Override
    public void previewDrain(PreviewDrainRequest request, StreamObserver<PreviewDrainResponse> observer) {
        drains.preview(request, Responder.to(observer, executors));
    }

    @Override
    public void getActivity(GetActivityRequest request, StreamObserver<GetActivityResponse> observer) {
        Caller caller = Caller.current();
        // Before the changes are read, so that a watch from here misses none.
        long applied = state.status().get().appliedIndex();
        Responder.to(observer, executors)
                .send(() -> GetActivityResponse.newBuilder()
                        .setCursor(
                                applied == 0
                                        ? ""
                                        : changes.hub().cursorAfter(applied).text())
                        .addAllPeriods(changes.activity().periods())
                        .addAllChanges(changes.activity().changes().stream()
                                .filter(each ->
                                        caller.mayRead(each.change().pool().value()))
                                .limit(MAX_CHANGES)
                                .map(each -> PoolProtoMapper.change(each.logIndex(), each.change()))
                                .toList())
                        .addAllReports(reporter.reports())
                        .build());
    }
}
