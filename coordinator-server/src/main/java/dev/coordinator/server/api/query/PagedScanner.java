package dev.coordinator.server.api.query;

import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.PoolName;
import dev.coordinator.server.api.call.ApiException;
import dev.coordinator.server.api.call.BlockingCalls;
import dev.coordinator.server.api.call.Caller;
import dev.coordinator.server.api.call.QueryExecutor;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.StateReader;
import dev.coordinator.time.Time;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Scanner that reads something of every pool, and shows it to the visitors of all waiting requests. Thread-safe.
 *
 * <p>One pass runs at a time, for all requests that waited for it, and a pause follows it. So any number of readers
 * keep less than one thread busy. The state is locked for one page at a time.
 *
 * @param <V> the visitor of a request
 * @param <P> what is read of one pool
 */
public abstract class PagedScanner<V, P> {

    private static final Logger LOG = LoggerFactory.getLogger(PagedScanner.class);

    private static final int MAX_WAITING = 64;

    /** One sender leaves room for the others. */
    static final int MAX_WAITING_OF_A_SENDER = MAX_WAITING / 2;

    private final StateReader reader;
    private final Time time;
    private List<Request<V>> waiting = new ArrayList<>();
    private boolean isBusy;

    public PagedScanner(StateReader reader, Time time) {
        this.time = time;
        this.reader = reader;
    }

    /**
     * What was read of some consecutive pools. A scanner that skips pools may have found none of them.
     *
     * @param continueAfter the last pool that was examined; empty if no more follow
     */
    public record ScannedPage<P>(List<P> pools, Optional<PoolName> continueAfter) {}

    /** Reads the next pools in order of name. Check-ins wait meanwhile, so it must be quick. */
    protected abstract ScannedPage<P> page(LeaseStateMachine machine, Optional<PoolName> after, List<V> visitors);

    protected abstract PoolName nameOf(P pool);

    protected abstract void visit(V visitor, P pool);

    /** Returns the page of a scanner that skips no pool. An empty one is the last. */
    public final ScannedPage<P> pageOf(List<P> pools) {
        return new ScannedPage<>(pools, pools.isEmpty() ? Optional.empty() : Optional.of(nameOf(pools.getLast())));
    }

    private record Request<V>(Caller caller, V visitor, Runnable done, Consumer<CommandFailure> failed) {}

    /** As {@link #scan}, for the current caller. Returns after the pass, or throws the error of its failure. */
    public final void scanAndWait(V visitor, QueryExecutor queries) {
        CompletableFuture<V> visited = new CompletableFuture<>();
        scan(
                Caller.current(),
                visitor,
                () -> visited.complete(visitor),
                failure -> visited.completeExceptionally(new ApiException(queries.toError(failure))));
        BlockingCalls.await(visited);
    }

    /** Shows the visitor every pool that the caller may read, in order of name. Then calls one of the callbacks. */
    public final void scan(Caller caller, V visitor, Runnable done, Consumer<CommandFailure> failed) {
        boolean isAdmitted;
        boolean starts;
        synchronized (this) {
            isAdmitted = waiting.size() < MAX_WAITING
                    && waiting.stream()
                                    .filter(each -> each.caller().quotaKey().equals(caller.quotaKey()))
                                    .count()
                            < MAX_WAITING_OF_A_SENDER;
            starts = !isBusy;
            if (isAdmitted) {
                waiting.add(new Request<>(caller, visitor, done, failed));
                isBusy = true;
            }
        }
        if (!isAdmitted) {
            failed.accept(CommandFailure.OVERLOADED);
        } else if (starts) {
            startPass();
        }
    }

    private void startPass() {
        List<Request<V>> requests;
        synchronized (this) {
            requests = waiting;
            waiting = new ArrayList<>();
            isBusy = !requests.isEmpty();
        }
        if (!requests.isEmpty()) {
            new Pass(requests).read(Optional.empty());
        }
    }

    private final class Pass implements StateReader.ReadCallback<ScannedPage<P>> {

        private final List<Request<V>> requests;
        private final List<V> visitors;
        private final long beganNanos = time.nanoTime();

        Pass(List<Request<V>> requests) {
            this.requests = requests;
            this.visitors = requests.stream().map(Request::visitor).toList();
        }

        void read(Optional<PoolName> after) {
            reader.readStale(machine -> page(machine, after, visitors), this);
        }

        @Override
        public void succeeded(long logIndex, ScannedPage<P> page) {
            try {
                requests.forEach(request -> visitAll(request, page.pools()));
            } catch (RuntimeException broken) {
                LOG.error("event=query-failed", broken);
                failed(CommandFailure.OVERLOADED);
                return;
            }
            if (page.continueAfter().isPresent()) {
                read(page.continueAfter());
            } else {
                end(request -> request.done().run());
            }
        }

        private void visitAll(Request<V> request, List<P> page) {
            for (P pool : page) {
                if (request.caller().mayRead(nameOf(pool).value())) {
                    visit(request.visitor(), pool);
                }
            }
        }

        @Override
        public void failed(CommandFailure failure) {
            end(request -> request.failed().accept(failure));
        }

        private void end(Consumer<Request<V>> respond) {
            var _ = time.schedule(time.since(beganNanos).dividedBy(2), PagedScanner.this::startPass);
            requests.forEach(respond);
        }
    }
}
