package dev.coordinator.server.api.event;

import dev.coordinator.lease.HistoryView;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.PoolName;
import dev.coordinator.server.api.call.BlockingCalls;
import dev.coordinator.server.api.call.FieldViolations;
import dev.coordinator.server.api.call.QueryExecutor;
import dev.coordinator.server.api.call.QueryExecutor.ReadConsistency;
import dev.coordinator.server.api.query.PagedScanner;
import dev.coordinator.server.replication.StateReader;
import dev.coordinator.time.Time;
import dev.coordinator.v1.EventServiceGrpc;
import dev.coordinator.v1.ListEventsRequest;
import dev.coordinator.v1.ListEventsResponse;
import io.grpc.ServerServiceDefinition;
import java.util.List;
import java.util.Optional;

/** gRPC service for the events of all pools. */
public final class EventEndpoint {

    private final QueryExecutor queries;
    private final HistoryScanner scanner;
    private final Time time;

    public EventEndpoint(QueryExecutor queries, Time time) {
        this.queries = queries;
        this.scanner = new HistoryScanner(queries.reader(), time);
        this.time = time;
    }

    public ServerServiceDefinition bind(BlockingCalls calls) {
        return ServerServiceDefinition.builder(EventServiceGrpc.getServiceDescriptor())
                .addMethod(EventServiceGrpc.getListEventsMethod(), calls.blocking(this::listEvents))
                .build();
    }

    private ListEventsResponse listEvents(ListEventsRequest request) {
        FieldViolations violations = new FieldViolations();
        ReadConsistency consistency = ReadConsistency.parse(request.getConsistencyValue(), violations);
        EventSearch search = EventSearch.parse(request, time.millis(), violations);

        queries.catchUp(consistency);
        scanner.scanAndWait(search, queries);
        return search.response();
    }

    private static final class HistoryScanner extends PagedScanner<EventSearch, HistoryView> {

        /** Changes and instances that are copied while check-ins wait: those of about 1,000 small pools. */
        private static final int PAGE = 5_000;

        HistoryScanner(StateReader reader, Time time) {
            super(reader, time);
        }

        @Override
        protected ScannedPage<HistoryView> page(
                LeaseStateMachine machine, Optional<PoolName> after, List<EventSearch> searches) {
            return pageOf(machine.histories(after, PAGE));
        }

        @Override
        protected PoolName nameOf(HistoryView history) {
            return history.name();
        }

        @Override
        protected void visit(EventSearch search, HistoryView history) {
            search.visit(history);
        }
    }
}
