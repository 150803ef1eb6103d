package dev.coordinator.server.replication;

import dev.coordinator.lease.BenchmarkInstances;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.replication.CommandSubmitter.CommandCallback;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.CommandSubmitter.QuotaKey;
import dev.coordinator.server.replication.ReplicaListener.AppliedEntry;
import dev.coordinator.server.replication.codec.LogEntryCodec;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.infra.Blackhole;

/**
 * Benchmark of batching on the leader: renewals gather while the previous batch is in flight, become the next entry,
 * and are answered when it is applied. The log and the state machine cost nothing.
 */
@State(Scope.Thread)
public class BatchingBenchmark {

    private static final int RENEWALS = 1_000;

    @Param({"1", "100"})
    private int senders;

    private final PipelineFixture pipelineFixture = PipelineFixture.leading();
    private final List<Command> renewals = new BenchmarkInstances(RENEWALS).renewals(2);
    private List<QuotaKey> inTurn;

    @Setup
    public void start(Blackhole answers) {
        inTurn = IntStream.range(0, RENEWALS)
                .mapToObj(i -> new QuotaKey("10.0.0." + i % senders))
                .toList();
        pipelineFixture.barrier();
        renewalIsBatched(answers);
        if (LogEntryCodec.decode(pipelineFixture.log.entries().get(0))
                        .commands()
                        .size()
                != RENEWALS) {
            throw new IllegalStateException("they are not one batch");
        }
    }

    @Benchmark
    @OperationsPerInvocation(RENEWALS)
    public void renewalIsBatched(Blackhole answers) {
        CommandCallback commandCallback = new CommandCallback() {
            @Override
            public void completed(long logIndex, CommandResult commandResult) {
                answers.consume(commandResult);
            }

            @Override
            public void failed(CommandFailure commandFailure) {
                throw new IllegalStateException(commandFailure.toString());
            }
        };
        for (int i = 0; i < RENEWALS; i++) {
            pipelineFixture.commandPipeline.submit(inTurn.get(i), renewals.get(i), commandCallback);
        }
        InFlightBatch before = (InFlightBatch) pipelineFixture.log.take().proposal;
        AppliedEntry entry = new AppliedEntry(
                1,
                before.logEntry().entryTimestamp().time(),
                Optional.empty(),
                List.of(),
                Collections.nCopies(before.commands().size(), CommandResult.BARRIER_PASSED),
                Roster.NONE,
                Optional.of(before));
        pipelineFixture.commandPipeline.applied(entry);
        before.completed(entry);
    }
}
