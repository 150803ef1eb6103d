package dev.coordinator.server.replication.codec;

import dev.coordinator.lease.BenchmarkInstances;
import dev.coordinator.lease.StateSnapshot;
import dev.coordinator.server.replication.codec.SnapshotCodec.ReplicaSnapshot;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

/** Benchmark of the snapshot codec, with a thousand pools of three instances each. */
@State(Scope.Thread)
public class SnapshotBenchmark {

    private static final int POOLS = 1_000;

    private final StateSnapshot state = new BenchmarkInstances(3 * POOLS).snapshot();
    private final byte[] written = written(state);

    @Benchmark
    @OperationsPerInvocation(POOLS)
    public byte[] poolIsWritten() {
        return written(state);
    }

    private static byte[] written(StateSnapshot state) {
        try {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            SnapshotCodec.write(state, out);
            return out.toByteArray();
        } catch (IOException e) {
            throw new IllegalStateException("memory does not fail", e);
        }
    }

    @Benchmark
    @OperationsPerInvocation(POOLS)
    public ReplicaSnapshot poolIsRead() throws IOException {
        return SnapshotCodec.read(new ByteArrayInputStream(written));
    }
}
