package dev.coordinator.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.StateReader;
import dev.coordinator.v1.ListHostsRequest;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Requests share a pass over all pools, and too many are rejected. */
final class PoolScannerTest implements StateReader {

    private final BlockingQueue<Runnable> reads = new LinkedBlockingQueue<>();

    @Test
    void waitingRequestsShareTheNextPassUpToALimit() throws InterruptedException {
        PoolScanner scanner = new PoolScanner(this);
        AtomicInteger done = new AtomicInteger();
        List<CommandFailure> failures = new CopyOnWriteArrayList<>();

        for (int request = 0; request < PoolScanner.MAX_WAITING_OF_A_SENDER + 2; request++) {
            scanner.scan(
                    Caller.current(),
                    new HostCensus(ListHostsRequest.getDefaultInstance()),
                    done::incrementAndGet,
                    failures::add);
        }

        assertThat(failures).containsExactly(CommandFailure.OVERLOADED);
        runNextRead();
        assertThat(done).hasValue(1);
        runNextRead();
        assertThat(done).hasValue(1 + PoolScanner.MAX_WAITING_OF_A_SENDER);
    }

    private void runNextRead() throws InterruptedException {
        assertThat(reads.poll(1, TimeUnit.MINUTES)).isNotNull().satisfies(Runnable::run);
    }

    @Override
    public <T> void readStale(Function<LeaseStateMachine, T> query, ReadCallback<T> callback) {
        reads.add(() -> callback.succeeded(1, query.apply(new LeaseStateMachine())));
    }

    @Override
    public <T> void readLinearizable(Function<LeaseStateMachine, T> query, ReadCallback<T> callback) {
        throw new AssertionError("a pass needs no barrier");
    }

    @Override
    public StateCopy copyState() {
        throw new AssertionError("a pass needs no copy");
    }
}
