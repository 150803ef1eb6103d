package dev.coordinator.server.api;

import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.LeaseStateMachine.ClusterLimits;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolView;
import dev.coordinator.lease.PoolView.InstanceView;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.StateReader;
import dev.coordinator.time.Time;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Scanner that visits all pools for requests that count or sort them. Thread-safe.
 *
 * <p>One pass runs at a time, for all requests that waited for it, and a pause follows it. So any number of readers
 * keep less than one thread busy. The state is locked for one page at a time.
 */
final class PoolScanner {

    private static final Logger LOG = LoggerFactory.getLogger(PoolScanner.class);

    private static final int MAX_WAITING = 64;

    /** One sender leaves room for the others. */
    static final int MAX_WAITING_OF_A_SENDER = MAX_WAITING / 2;

    private static final int POOLS_PER_PAGE = 500;
    private static final int INSTANCES_PER_PAGE = 5_000;

    private final StateReader reader;
    private final Time time;
    private List<Request> waiting = new ArrayList<>();
    private boolean isBusy;

    PoolScanner(StateReader reader, Time time) {
        this.time = time;
        this.reader = reader;
    }

    /** Collector of a result. It is called by one thread at a time, and must need little memory for many pools. */
    interface PoolVisitor {

        /** Whether it looks at instances, which costs more. */
        boolean needsInstances();

        /** Visits a pool. The instances may be missing unless it needs them. */
        void visit(PoolView pool, List<InstanceView> instances);
    }

    private record Request(Caller caller, PoolVisitor visitor, Runnable done, Consumer<CommandFailure> failed) {}

    private record ScannedPool(PoolView view, List<InstanceView> instances) {}

    /** Shows the visitor every pool that the caller may read, in order of name. Then calls one of the callbacks. */
    void scan(Caller caller, PoolVisitor visitor, Runnable done, Consumer<CommandFailure> failed) {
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
                waiting.add(new Request(caller, visitor, done, failed));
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
        List<Request> requests;
        synchronized (this) {
            requests = waiting;
            waiting = new ArrayList<>();
            isBusy = !requests.isEmpty();
        }
        if (!requests.isEmpty()) {
            new Pass(requests).read(Optional.empty());
        }
    }

    static List<InstanceView> instances(LeaseStateMachine machine, PoolName pool) {
        return machine.instances(pool, Optional.empty(), ClusterLimits.FIXED.instancesPerPool())
                .orElse(List.of());
    }

    private final class Pass implements StateReader.ReadCallback<List<ScannedPool>> {

        private final List<Request> requests;
        private final boolean withInstances;
        private final long beganNanos = time.nanoTime();

        Pass(List<Request> requests) {
            this.requests = requests;
            this.withInstances =
                    requests.stream().anyMatch(each -> each.visitor().needsInstances());
        }

        void read(Optional<PoolName> after) {
            reader.readStale(machine -> page(machine, after), this);
        }

        private List<ScannedPool> page(LeaseStateMachine machine, Optional<PoolName> after) {
            List<ScannedPool> page = new ArrayList<>();
            int room = INSTANCES_PER_PAGE;
            for (PoolView view : machine.list("", after, POOLS_PER_PAGE)) {
                List<InstanceView> instances = withInstances ? instances(machine, view.name()) : List.of();
                page.add(new ScannedPool(view, instances));
                room -= instances.size();
                if (room <= 0) {
                    break;
                }
            }
            return page;
        }

        @Override
        public void succeeded(long logIndex, List<ScannedPool> page) {
            if (page.isEmpty()) {
                end(request -> request.done().run());
                return;
            }
            try {
                requests.forEach(request -> visit(request, page));
            } catch (RuntimeException broken) {
                LOG.error("event=query-failed", broken);
                failed(CommandFailure.OVERLOADED);
                return;
            }
            read(Optional.of(page.get(page.size() - 1).view().name()));
        }

        private void visit(Request request, List<ScannedPool> page) {
            for (ScannedPool pool : page) {
                if (request.caller().mayRead(pool.view().name().value())) {
                    request.visitor().visit(pool.view(), pool.instances());
                }
            }
        }

        @Override
        public void failed(CommandFailure failure) {
            end(request -> request.failed().accept(failure));
        }

        private void end(Consumer<Request> respond) {
            var unused = time.schedule(time.since(beganNanos).dividedBy(2), PoolScanner.this::startPass);
            requests.forEach(respond);
        }
    }
}
