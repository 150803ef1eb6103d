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
import dev.coordinator.server.api.call.BlockingCalls;
import dev.coordinator.server.api.call.Caller;
import dev.coordinator.server.api.call.FieldViolations;
import dev.coordinator.server.api.call.QueryExecutor;
import dev.coordinator.server.api.call.QueryExecutor.ReadConsistency;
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
import io.grpc.ServerServiceDefinition;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;

/** gRPC service for the summaries and previews that the web console shows. */
public final class OverviewEndpoint {

    private static final int TERMS_OF_A_ROW = 16;
    private static final int MAX_CHANGES = 50;

    private final StateAccess state;
    private final QueryExecutor queries;
    private final PoolScanner scanner;
    private final ChangePublisher changes;
    private final NodeReporter reporter;
    private final Supplier<LinkMatrix> links;
    private final RequiredPools required;
    private final Time time;

    public OverviewEndpoint(
            StateAccess state,
            QueryExecutor queries,
            PoolScanner scanner,
            ChangePublisher changes,
            NodeReporter reporter,
            Supplier<LinkMatrix> links,
            RequiredPools required,
            Time time) {
        this.time = time;
        this.state = state;
        this.queries = queries;
        this.scanner = scanner;
        this.changes = changes;
        this.reporter = reporter;
        this.links = links;
        this.required = required;
    }

    public ServerServiceDefinition bind(
            BlockingCalls calls, Function<PreviewDrainRequest, PreviewDrainResponse> drains) {
        return ServerServiceDefinition.builder(OverviewServiceGrpc.getServiceDescriptor())
                .addMethod(OverviewServiceGrpc.getSearchPoolsMethod(), calls.blocking(this::searchPools))
                .addMethod(OverviewServiceGrpc.getGetTimelineMethod(), calls.blocking(this::getTimeline))
                .addMethod(OverviewServiceGrpc.getPreviewOperationMethod(), calls.blocking(this::previewOperation))
                .addMethod(OverviewServiceGrpc.getListHostsMethod(), calls.blocking(this::listHosts))
                .addMethod(OverviewServiceGrpc.getListSitesMethod(), calls.blocking(this::listSites))
                .addMethod(OverviewServiceGrpc.getGetActivityMethod(), calls.blocking(this::getActivity))
                .addMethod(OverviewServiceGrpc.getPreviewDrainMethod(), calls.blocking(drains))
                .build();
    }

    private record PoolWithHistory(PoolView view, List<Change> history) {

        static Optional<PoolWithHistory> read(LeaseStateMachine machine, PoolName name) {
            return machine.view(name)
                    .map(view -> new PoolWithHistory(view, machine.history(name).orElse(List.of())));
        }
    }

    /** Passes the barrier that the consistency needs, then visits all pools. */
    private void scan(ReadConsistency consistency, PoolVisitor visitor) {
        queries.catchUp(consistency);
        scanner.scanAndWait(visitor, queries);
    }

    private SearchPoolsResponse searchPools(SearchPoolsRequest request) {
        FieldViolations violations = new FieldViolations();
        ReadConsistency consistency = ReadConsistency.parse(request.getConsistencyValue(), violations);
        PoolSearch search = PoolSearch.parse(request, required, time.millis(), violations);

        scan(consistency, search);
        // Reads the pools of the page again, because the pass may have taken a while.
        return queries.readAndConvert(
                ReadConsistency.STALE,
                machine -> search.page().stream()
                        .flatMap(view -> PoolWithHistory.read(machine, view.name()).stream())
                        .toList(),
                (_, pools) -> page(search, pools));
    }

    private SearchPoolsResponse page(PoolSearch search, List<PoolWithHistory> pools) {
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
    }

    private GetTimelineResponse getTimeline(GetTimelineRequest request) {
        FieldViolations violations = new FieldViolations();
        violations.requirePool(request.getPool());
        ReadConsistency consistency = ReadConsistency.parse(request.getConsistencyValue(), violations);
        violations.throwIfAny();

        PoolName name = new PoolName(request.getPool());
        boolean mayReadCheckpoints =
                Caller.current().isPermitted(RequiredPermission.ofPool(Permission.READ_CHECKPOINTS, request.getPool()));
        return queries.readAndConvert(
                consistency,
                machine -> PoolWithHistory.read(machine, name),
                (_, pool) -> timeline(QueryExecutor.existing(name, pool), mayReadCheckpoints));
    }

    private GetTimelineResponse timeline(PoolWithHistory pool, boolean mayReadCheckpoints) {
        long now = time.millis();
        return GetTimelineResponse.newBuilder()
                .setMayReadCheckpoints(mayReadCheckpoints)
                .addAllTerms(Terms.of(pool.view(), pool.history(), Integer.MAX_VALUE, now))
                .setWallTimeMs(now)
                .build();
    }

    private PreviewOperationResponse previewOperation(PreviewOperationRequest request) {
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
        violations.throwIfAny();

        PoolName name = new PoolName(request.getPool());
        Command.Operate command = new Command.Operate(name, operation(request), new Requester("", ""));
        return queries.readAndConvert(
                ReadConsistency.LINEARIZABLE,
                machine -> machine.snapshotOf(name),
                (_, pool) -> preview(command, QueryExecutor.existing(name, pool)));
    }

    private static Operation operation(PreviewOperationRequest request) {
        String id = request.getInstanceId();
        Optional<InstanceId> instance = id.isEmpty() ? Optional.empty() : Optional.of(InstanceId.of(id));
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
        EntryTimestamp now = new EntryTimestamp(pool.time(), time.millis());
        CommandResult result = copy.apply(now, List.of(command), _ -> {}).getFirst();
        PreviewOperationResponse.Builder response = PreviewOperationResponse.newBuilder()
                .setEpoch(met.epoch())
                .setLastAction(before.lastAction())
                .setSuccessor(met.successor().orElseThrow());
        switch (result) {
            case CommandResult.OperationAccepted accepted ->
                response.addAllText(PreviewText.of(command.operation(), before, copy, accepted));
            case CommandResult.Rejected rejected ->
                response.setRejected(true)
                        .addText("The cluster would reject it: "
                                + ApiErrors.rejected(rejected).getMessage());
            case CommandResult.CheckInResult _,
                    CommandResult.Left _,
                    CommandResult.BarrierPassed _,
                    CommandResult.SettingsApplied _,
                    CommandResult.CheckpointsUpdated _ ->
                throw new IllegalStateException("not the result of an operation: " + result);
        }
        return response.build();
    }

    private ListHostsResponse listHosts(ListHostsRequest request) {
        FieldViolations violations = new FieldViolations();
        violations.requireText("label", request.getLabel(), LabelFilter.MAX_CHARACTERS);
        violations.requireText("query", request.getQuery(), PoolSearch.MAX_QUERY);
        ReadConsistency consistency = ReadConsistency.parse(request.getConsistencyValue(), violations);
        violations.throwIfAny();

        HostCensus census = new HostCensus(request);
        scan(consistency, census);
        return census.response();
    }

    private ListSitesResponse listSites(ListSitesRequest request) {
        FieldViolations violations = new FieldViolations();
        ReadConsistency consistency = ReadConsistency.parse(request.getConsistencyValue(), violations);
        violations.throwIfAny();

        SiteCensus census = new SiteCensus(links.get());
        scan(consistency, census);
        return census.response(state.status().get().leader());
    }

    private GetActivityResponse getActivity(GetActivityRequest request) {
        Caller caller = Caller.current();
        // Before the changes are read, so that a watch from here misses none.
        long applied = state.status().get().appliedIndex();
        return GetActivityResponse.newBuilder()
                .setCursor(
                        applied == 0 ? "" : changes.hub().cursorAfter(applied).text())
                .addAllPeriods(changes.activity().periods())
                .addAllChanges(changes.activity().changes().stream()
                        .filter(each -> caller.mayRead(each.change().pool().value()))
                        .limit(MAX_CHANGES)
                        .map(each -> PoolProtoMapper.change(each.logIndex(), each.change()))
                        .toList())
                .addAllReports(reporter.reports())
                .build();
    }
}
