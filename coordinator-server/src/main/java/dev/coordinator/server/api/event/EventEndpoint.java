package dev.coordinator.server.api.event;

import dev.coordinator.lease.HistoryView;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.PoolName;
import dev.coordinator.server.api.call.CallExecutors;
import dev.coordinator.server.api.call.Caller;
import dev.coordinator.server.api.call.FieldViolations;
import dev.coordinator.server.api.call.QueryExecutor;
import dev.coordinator.server.api.call.QueryExecutor.ReadConsistency;
import dev.coordinator.server.api.call.Responder;
import dev.coordinator.server.api.call.StateAccess;
import dev.coordinator.server.api.query.PagedScanner;
import dev.coordinator.server.replication.StateReader;
import dev.coordinator.time.Time;
import dev.coordinator.v1.EventServiceGrpc;
import dev.coordinator.v1.ListEventsRequest;
import dev.coordinator.v1.ListEventsResponse;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Optional;

/** gRPC service for the events of all pools. */
public final class EventEndpoint extends EventServiceGrpc.EventServiceImplBase {

    private final QueryExecutor queries;
    private final HistoryScanner scanner;
    private final CallExecutors executors;
    private final Time time;

    public EventEndpoint(StateAccess state, QueryExecutor queries, CallExecutors executors, Time time) {
        this.queries = queries;
        this.scanner = new HistoryScanner(state.stateReader(), time);
        this.executors = executors;
        this.time = time;
    }

    @Override
    public void listEvents(ListEventsRequest request, StreamObserver<ListEventsResponse> observer) {
        Responder<ListEventsResponse> responder = Responder.to(observer, executors);
        Caller caller = Caller.current();
        FieldViolations violations = new FieldViolations();
        ReadConsistency consistency =
                ReadConsistency.parse(request.getConsistency(), request.getConsistencyValue(), violations);
        EventSearch.parse(request, time.millis(), violations)
                .ifValid(
                        responder,
                        search -> queries.run(
                                consistency,
                                LeaseStateMachine::pools,
                                responder,
                                (logIndex, pools) -> scanner.scan(
                                        caller,
                                        search,
                                        () -> responder.buildAndSend(search::response),
                                        failure -> responder.fail(queries.toError(failure)))));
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
