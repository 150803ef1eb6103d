package dev.coordinator.server.api.query;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.server.api.call.Caller;
import dev.coordinator.server.api.job.JobCountScanner;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.StateReader;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.v1.CountJobsResponse;
import dev.coordinator.v1.ListHostsRequest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Requests share a pass over all pools, and too many are rejected. */
final class PoolScannerTest implements StateReader {

    private final ManualTime time = new ManualTime();
    private final Queue<Runnable> reads = new ArrayDeque<>();

    @Test
    void waitingRequestsShareTheNextPassUpToALimit() {
        PoolScanner scanner = new PoolScanner(this, time);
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
        time.advance(Duration.ofSeconds(2));
        reads.remove().run();
        assertThat(done).hasValue(1);
        assertThat(time.advanceToNextTimer()).as("pause after the pass").hasSeconds(1);
        reads.remove().run();
        assertThat(done).hasValue(1 + PoolScanner.MAX_WAITING_OF_A_SENDER);
    }

    @Test
    void countsOfJobsHaveTheSameLimit() {
        JobCountScanner scanner = new JobCountScanner(this, time);
        List<CommandFailure> failures = new CopyOnWriteArrayList<>();

        for (int request = 0; request < PagedScanner.MAX_WAITING_OF_A_SENDER + 2; request++) {
            scanner.scan(Caller.current(), CountJobsResponse.newBuilder(), () -> {}, failures::add);
        }

        assertThat(failures).containsExactly(CommandFailure.OVERLOADED);
        assertThat(reads).hasSize(1);
    }

    @Override
    public <T> void readStale(Function<LeaseStateMachine, T> query, ReadCallback<T> callback) {
        reads.add(() -> callback.succeeded(1, query.apply(new LeaseStateMachine())));
    }

    @Override
    public Optional<Duration> ageOfState(LeaseStateMachine state) {
        return Optional.empty();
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
