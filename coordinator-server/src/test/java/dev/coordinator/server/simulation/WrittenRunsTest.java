package dev.coordinator.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import dev.coordinator.lease.scenario.ScenarioEntry;
import dev.coordinator.lease.scenario.ScenarioLog;
import dev.coordinator.server.replication.codec.LogEntry;
import dev.coordinator.server.replication.codec.LogEntryCodec;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Cases that a seed has once found, as written scenarios. {@code ScenarioTest} checks their outcomes. This checks that the
 * invariants of the simulation accept them, because the defect may have been in an invariant.
 */
final class WrittenRunsTest {

    private static final Path SCENARIOS = Path.of("../coordinator-lease/src/test/resources/scenarios");

    /** A leader appends an entry at least this often. */
    private static final long TICK_MILLIS = 1_000;

    private final ReferenceLog log =
            new ReferenceLog(new RunNarrative(new SimulatedTime(), 0), new CoverageReport(), applied -> {});

    @ParameterizedTest
    @ValueSource(
            strings = {
                "150-yield-outlasts-a-shorter-interval.txt",
                "151-pool-created-again-under-a-cap.txt",
                "152-replaced-process-releases-after-the-retention.txt"
            })
    void invariantsHoldInTheScenario(String name) {
        List<ScenarioEntry> entries = ScenarioLog.of(SCENARIOS.resolve(name));
        assertThat(entries).isNotEmpty();

        for (ScenarioEntry entry : entries) {
            long millis = entry.entryTimestamp().time().millis();
            for (long tick = log.latest().time().millis() + TICK_MILLIS; tick < millis; tick += TICK_MILLIS) {
                commit(tick, List.of());
            }
            commit(millis, entry.commands());
        }
    }

    private void commit(long millis, List<Command> commands) {
        byte[] bytes =
                LogEntryCodec.encode(new LogEntry(new EntryTimestamp(new ClusterTime(millis), millis), commands));
        long nanos = millis * SimulatedTime.MILLI;
        log.committed(log.size() + 1, new SimulatedLogEntry(1, bytes, nanos, nanos));
    }
}
