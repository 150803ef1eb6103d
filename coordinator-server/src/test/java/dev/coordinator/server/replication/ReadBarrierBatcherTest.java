package dev.coordinator.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.CommandResult;
import dev.coordinator.server.replication.CommandSubmitter.CommandCallback;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.ReplicaReader.ReadBarrierBatcher;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Linearizable reads share barriers, but only those submitted after the read began. */
final class ReadBarrierBatcherTest {

    private final List<CommandCallback> submitted = new ArrayList<>();
    private final ReadBarrierBatcher barriers =
            new ReadBarrierBatcher((quotaKey, command, urgent, commandCallback) -> submitted.add(commandCallback));

    @Test
    void manyReadersNeedFewPlacesInTheQueue() {
        List<Reader> readers = addReaders(10_000);
        assertThat(submitted).hasSize(ReadBarrierBatcher.MAX_IN_FLIGHT);

        submitted.get(0).completed(7, CommandResult.BARRIER_PASSED);
        assertThat(submitted).hasSize(ReadBarrierBatcher.MAX_IN_FLIGHT + 1);
        for (int i = 1; i < submitted.size(); i++) {
            submitted.get(i).completed(7 + i, CommandResult.BARRIER_PASSED);
        }

        assertThat(submitted).hasSize(ReadBarrierBatcher.MAX_IN_FLIGHT + 1);
        assertThat(readers).allSatisfy(reader -> assertThat(reader.results).hasSize(1));
    }

    @Test
    void readerWaitsForABarrierSubmittedAfterItArrived() {
        addReaders(ReadBarrierBatcher.MAX_IN_FLIGHT);
        Reader late = addReaders(1).get(0);
        submitted.get(0).completed(1, CommandResult.BARRIER_PASSED);
        Reader later = addReaders(1).get(0);

        for (int i = 1; i < ReadBarrierBatcher.MAX_IN_FLIGHT; i++) {
            submitted.get(i).completed(1 + i, CommandResult.BARRIER_PASSED);
        }
        assertThat(late.results).isEmpty();
        submitted.get(ReadBarrierBatcher.MAX_IN_FLIGHT).completed(50, CommandResult.BARRIER_PASSED);
        assertThat(late.results).containsExactly(50L);
        assertThat(later.results).isEmpty();
        submitted.get(ReadBarrierBatcher.MAX_IN_FLIGHT + 1).completed(60, CommandResult.BARRIER_PASSED);
        assertThat(later.results).containsExactly(60L);
    }

    @Test
    void failedBarrierFailsItsReadersAndNoLaterOnes() {
        List<Reader> readers = addReaders(ReadBarrierBatcher.MAX_IN_FLIGHT + 2);

        submitted.get(0).failed(CommandFailure.NO_LEADER);
        Reader later = addReaders(1).get(0);
        submitted.get(ReadBarrierBatcher.MAX_IN_FLIGHT).completed(9, CommandResult.BARRIER_PASSED);

        assertThat(readers.stream().filter(reader -> reader.results.contains(CommandFailure.NO_LEADER)))
                .hasSize(3);
        assertThat(later.results).containsExactly(9L);
    }

    @Test
    void readersAboveTheLimitSubmitTheirOwnBarriers() {
        addReaders(ReadBarrierBatcher.MAX_IN_FLIGHT + ReadBarrierBatcher.MAX_WAITING);
        assertThat(submitted).hasSize(ReadBarrierBatcher.MAX_IN_FLIGHT);

        addReaders(1);

        assertThat(submitted).hasSize(ReadBarrierBatcher.MAX_IN_FLIGHT + 1);
    }

    @Test
    void throwingReaderDoesNotAffectOthersOfItsBarrier() {
        addReaders(ReadBarrierBatcher.MAX_IN_FLIGHT);
        barriers.await(new Reader() {
            @Override
            public void completed(long logIndex, CommandResult commandResult) {
                throw new IllegalStateException("a reader that throws");
            }
        });
        Reader fine = addReaders(1).get(0);

        submitted.get(0).completed(1, CommandResult.BARRIER_PASSED);
        submitted.get(ReadBarrierBatcher.MAX_IN_FLIGHT).completed(2, CommandResult.BARRIER_PASSED);

        assertThat(fine.results).containsExactly(2L);
    }

    private List<Reader> addReaders(int readers) {
        List<Reader> all = new ArrayList<>();
        for (int i = 0; i < readers; i++) {
            Reader reader = new Reader();
            all.add(reader);
            barriers.await(reader);
        }
        return all;
    }

    private static class Reader implements CommandCallback {
        final List<Object> results = new ArrayList<>();

        @Override
        public void completed(long logIndex, CommandResult commandResult) {
            results.add(logIndex);
        }

        @Override
        public void failed(CommandFailure commandFailure) {
            results.add(commandFailure);
        }
    }
}
