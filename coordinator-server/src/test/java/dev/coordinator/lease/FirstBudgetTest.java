package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.server.replication.codec.LogEntry;
import dev.coordinator.server.replication.codec.LogEntryCodec;
import dev.coordinator.testing.FullTier;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The budget under version 6 of the rules, which never changes. The logs of {@link FirstRulesTest} never fill a cluster. */
@FullTier("encodes 4,000 snapshots")
final class FirstBudgetTest {

    /** Computed by release 1.3.0. Never change it, or the log. */
    private static final String DIGEST = "438f9366ace4398b8a2f677e0f7dc29d648d5341bcca3abcc287c51d6c6a6d2b";

    private final Random random = new Random(1);

    @Test
    void aFullClusterRefusesAndForgetsAsItsReleaseDoes() throws IOException {
        List<byte[]> log = new ArrayList<>();
        log.add(entry(0, new Command.RaiseRules(RulesVersion.V6)));
        long now = 0;
        for (int seq = 1; seq < 4_000; seq++) {
            now += random.nextInt(random.nextInt(200) == 0 ? 1_000_000 : 1_000);
            log.add(entry(
                    now,
                    seq % 800 == 20
                            ? new Command.ChangePolicy(
                                    new PolicyChange.SetStateBudget(15_000 + random.nextInt(25_000)), Requester.NONE)
                            : command(seq)));
        }

        assertThat(FirstRulesTest.digest(log)).isEqualTo(DIGEST);
    }

    private Command command(int seq) {
        PoolName pool = new PoolName("p" + random.nextInt(15));
        InstanceId id = new InstanceId("i" + random.nextInt(3));
        IncarnationId process = new IncarnationId(1 + seq / 300);
        TreeMap<String, String> values = new TreeMap<>(Map.of("job/a", "x".repeat(300 * random.nextInt(4))));
        return switch (random.nextInt(20)) {
            case 0, 1 -> TestCommands.leave(pool, id, process, seq);
            case 2 -> new Command.UpdateCheckpoints(pool, values, false, Requester.NONE);
            case 3 ->
                new Command.Operate(
                        pool,
                        random.nextBoolean() ? new Operation.Delete() : new Operation.Evict(id, Optional.empty()),
                        Requester.NONE);
            default ->
                new Command.CheckIn(
                                pool,
                                id,
                                process,
                                seq < 300 ? List.of() : List.of(new IncarnationId(seq / 300)),
                                0,
                                seq,
                                InstanceAttributes.DEFAULT.withLabels(values),
                                Command.ReportedEpoch.UNSPECIFIED,
                                false,
                                true)
                        .withAccount(1 + random.nextInt(3))
                        .withWrite(Optional.of(new CheckpointWrite(1 + random.nextInt(2 + seq / 10), values)));
        };
    }

    private static byte[] entry(long now, Command command) {
        return LogEntryCodec.encode(
                new LogEntry(new LeaseStateMachine.EntryTimestamp(new ClusterTime(now), now), List.of(command)));
    }
}
