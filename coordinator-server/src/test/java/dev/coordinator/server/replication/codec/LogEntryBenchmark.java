package dev.coordinator.server.replication.codec;

import dev.coordinator.lease.BenchmarkInstances;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import java.util.List;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

/** Benchmark of the log codec, with a thousand check-ins in each entry. */
@State(Scope.Thread)
public class LogEntryBenchmark {

    private static final int COMMANDS = 1_000;

    private final LogEntry renewals = entryOf(new BenchmarkInstances(COMMANDS).renewals(2));
    private final LogEntry checkIns = entryOf(BenchmarkInstances.checkIns(0, COMMANDS));
    private final byte[] writtenRenewals = LogEntryCodec.encode(renewals);
    private final byte[] writtenCheckIns = LogEntryCodec.encode(checkIns);

    private static LogEntry entryOf(List<Command> commands) {
        return new LogEntry(new EntryTimestamp(new ClusterTime(3_600_000), 1_700_000_000_000L), commands);
    }

    @Benchmark
    @OperationsPerInvocation(COMMANDS)
    public byte[] renewalIsWritten() {
        return LogEntryCodec.encode(renewals);
    }

    @Benchmark
    @OperationsPerInvocation(COMMANDS)
    public LogEntry renewalIsRead() {
        return LogEntryCodec.decode(writtenRenewals);
    }

    @Benchmark
    @OperationsPerInvocation(COMMANDS)
    public byte[] checkInIsWritten() {
        return LogEntryCodec.encode(checkIns);
    }

    @Benchmark
    @OperationsPerInvocation(COMMANDS)
    public LogEntry checkInIsRead() {
        return LogEntryCodec.decode(writtenCheckIns);
    }
}
