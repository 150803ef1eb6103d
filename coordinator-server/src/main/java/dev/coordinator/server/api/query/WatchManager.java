package dev.coordinator.server.api.query;

import com.google.rpc.Status;
import dev.coordinator.common.net.FairQuota;
import dev.coordinator.common.net.ListenerLimits.LimitKind;
import dev.coordinator.common.net.ListenerLimits.LimitMeter;
import dev.coordinator.lease.Change;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolView;
import dev.coordinator.server.api.call.ApiErrors;
import dev.coordinator.server.api.call.Caller;
import dev.coordinator.server.api.call.FieldViolations;
import dev.coordinator.server.api.call.FieldViolations.Validated;
import dev.coordinator.server.api.call.QueryExecutor;
import dev.coordinator.server.api.call.QueryExecutor.ReadConsistency;
import dev.coordinator.server.api.message.PoolProtoMapper;
import dev.coordinator.server.config.RequiredPools;
import dev.coordinator.server.replication.StateReader.ReadCallback;
import dev.coordinator.server.watch.WatchCursor;
import dev.coordinator.server.watch.WatchHub;
import dev.coordinator.server.watch.WatchHub.Watch;
import dev.coordinator.server.watch.WatchHub.WatchFilter;
import dev.coordinator.server.watch.Watcher;
import dev.coordinator.server.watch.Watcher.PageReader;
import dev.coordinator.server.watch.Watcher.WatchMessage;
import dev.coordinator.time.Time;
import dev.coordinator.v1.Resync;
import dev.coordinator.v1.Synced;
import dev.coordinator.v1.WatchRequest;
import dev.coordinator.v1.WatchResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Opens watches up to a limit. */
public final class WatchManager {

    private final WatchHub hub;
    private final QueryExecutor queries;
    private final FairQuota quota;
    private final LimitMeter meter;
    private final RequiredPools required;
    private final Time time;

    public WatchManager(WatchHub hub, QueryExecutor queries, LimitMeter meter, RequiredPools required, Time time) {
        this.time = time;
        this.required = required;
        this.quota = new FairQuota(hub.maxWatches());
        this.meter = meter;
        this.hub = hub;
        this.queries = queries;
    }

    void open(WatchRequest request, StreamObserver<WatchResponse> observer) {
        switch (WatchParameters.parse(request)) {
            case Validated.Valid(WatchParameters target) ->
                subscribe(target, (ServerCallStreamObserver<WatchResponse>) observer);
            case Validated.Invalid(Status error) -> observer.onError(ApiErrors.toException(error));
        }
    }

    private void subscribe(WatchParameters target, ServerCallStreamObserver<WatchResponse> observer) {
        Caller caller = Caller.current();
        boolean hasPlace = quota.tryAcquire(caller.quotaKey().name());
        WatchResponseStream stream = new WatchResponseStream(target.filter(), caller, observer, hasPlace);
        stream.start();
        Optional<Watch> watch = hasPlace ? hub.subscribe(target.filter(), target.cursor(), stream) : Optional.empty();
        if (watch.isPresent()) {
            stream.opened(watch.get());
        } else {
            meter.reached(LimitKind.WATCHES);
            stream.fail(ApiErrors.limitReached("watches", "watches at one node", quota));
        }
    }

    /**
     * Response stream of a watch. Only the hub's thread writes to it, any thread may end it, and nothing is written
     * after the end.
     */
    private final class WatchResponseStream implements Watcher {

        private final WatchFilter filter;
        private final Caller caller;
        private final ServerCallStreamObserver<WatchResponse> observer;
        private final boolean hasPlace;
        private @Nullable Watch watch;
        private boolean ended;

        /**
         * Creates a stream that has not started yet.
         *
         * @param caller receives only pools that it may read at the time of each message
         * @param hasPlace whether it holds a permit of the quota, which its end releases
         */
        WatchResponseStream(
                WatchFilter filter, Caller caller, ServerCallStreamObserver<WatchResponse> observer, boolean hasPlace) {
            this.filter = filter;
            this.caller = caller;
            this.observer = observer;
            this.hasPlace = hasPlace;
        }

        /** Must be called on the thread that starts the call. */
        void start() {
            observer.setOnReadyHandler(this::clientReady);
            observer.setOnCancelHandler(this::close);
        }

        synchronized void opened(Watch opened) {
            watch = opened;
            if (ended) {
                opened.cancel();
            }
        }

        private synchronized void clientReady() {
            if (watch != null) {
                watch.ready();
            }
        }

        private synchronized void close() {
            if (!ended && hasPlace) {
                quota.release(caller.quotaKey().name());
            }
            ended = true;
            if (watch != null) {
                watch.cancel();
            }
        }

        /** Ends the stream with an error. */
        synchronized void fail(Status status) {
            if (!ended) {
                close();
                observer.onError(ApiErrors.toException(status));
            }
        }

        @Override
        public boolean isReady() {
            return observer.isReady();
        }

        @Override
        public void send(WatchCursor cursor, WatchMessage message) {
            if (!maySee(message)) {
                return;
            }
            WatchResponse response = response(cursor, message);
            synchronized (this) {
                if (!ended) {
                    observer.onNext(response);
                }
            }
        }

        private boolean maySee(WatchMessage message) {
            return switch (message) {
                case WatchMessage.Changed changed ->
                    caller.mayRead(changed.change().pool().value());
                case WatchMessage.CurrentState(PoolView pool) ->
                    caller.mayRead(pool.name().value());
                case WatchMessage.Synced _, WatchMessage.Resync _ -> true;
            };
        }

        private WatchResponse response(WatchCursor cursor, WatchMessage message) {
            WatchResponse.Builder response = WatchResponse.newBuilder().setCursor(cursor.text());
            switch (message) {
                case WatchMessage.Changed(long logIndex, Change change) ->
                    response.setChange(PoolProtoMapper.change(logIndex, change));
                case WatchMessage.CurrentState(PoolView pool) ->
                    response.setPool(PoolProtoMapper.pool(pool, required, time.millis()));
                case WatchMessage.Synced _ -> response.setSynced(Synced.getDefaultInstance());
                case WatchMessage.Resync _ -> response.setResync(Resync.getDefaultInstance());
            }
            return response.build();
        }

        @Override
        public void read(Optional<PoolName> after, int max, PageReader reader) {
            ReadConsistency consistency = after.isEmpty() ? ReadConsistency.LINEARIZABLE : ReadConsistency.STALE;
            consistency.read(
                    queries.reader(),
                    query(after, max),
                    ReadCallback.of(
                            (logIndex, pools) -> reader.page(logIndex, pools),
                            failure -> fail(queries.toError(failure))));
        }

        private Function<LeaseStateMachine, List<PoolView>> query(Optional<PoolName> after, int max) {
            return switch (filter) {
                case WatchFilter.OnePool(PoolName pool) ->
                    machine -> machine.view(pool).stream().toList();
                case WatchFilter.Prefix(String prefix) -> machine -> machine.list(prefix, after, max);
            };
        }

        @Override
        public void closedAsTooSlow() {
            meter.reached(LimitKind.BACKLOG);
            fail(ApiErrors.tooSlow(
                    "SLOW_WATCHER", "the client reads too slowly; resume the watch from the last cursor"));
        }

        @Override
        public void hubClosed() {
            fail(ApiErrors.nodeStopping());
        }
    }

    /**
     * Parameters of a watch.
     *
     * @param cursor position to resume from; empty: starts with the present state
     */
    record WatchParameters(WatchFilter filter, Optional<WatchCursor> cursor) {

        static Validated<WatchParameters> parse(WatchRequest request) {
            FieldViolations violations = new FieldViolations();
            if (!request.getPool().isEmpty()) {
                violations.requirePool(request.getPool());
                violations.require(request.getPrefix().isEmpty(), "prefix", "empty with a pool", request.getPrefix());
            }
            violations.requirePrefix(request.getPrefix());
            Optional<WatchCursor> cursor = WatchCursor.parse(request.getCursor());
            violations.require(
                    request.getCursor().isEmpty() || cursor.isPresent(),
                    "cursor",
                    "a cursor from a watch response, such as 6f1d0c2e-1234-0, or empty to start with the present state",
                    request.getCursor());
            return violations.validated(() -> new WatchParameters(filter(request), cursor));
        }

        private static WatchFilter filter(WatchRequest request) {
            return request.getPool().isEmpty()
                    ? new WatchFilter.Prefix(request.getPrefix())
                    : new WatchFilter.OnePool(new PoolName(request.getPool()));
        }
    }
}
