package dev.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.client.CheckpointException.Reason;
import dev.coordinator.client.CheckpointQueue.PendingWrite;
import dev.coordinator.client.MembershipSnapshot.EpochCheckpoints;
import dev.coordinator.client.internal.job.DeclaredJob;
import dev.coordinator.client.internal.job.JobChannel;
import dev.coordinator.client.internal.job.JobObserver;
import dev.coordinator.job.internal.JobDefinition;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.JobReport;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A write of job records that isn't confirmed neither repeats nor loses a run. */
final class JobTermTest {

    private static final Epoch EPOCH = new Epoch(7);
    private static final int ROUNDS = 12;

    private final ManualTime time = new ManualTime();
    private final Queue<PendingWrite> requests = new ArrayDeque<>();
    private final Map<String, String> stored = new HashMap<>();
    private final AtomicInteger runs = new AtomicInteger();
    private final JobChannel channel = new JobChannel(_ -> {});
    private final RunGate gate = new RunGate("a", () -> Optional.of(EPOCH), new ChildProcesses(), time, () -> {});
    private final JobTerm term = new JobTerm(
            EPOCH,
            new JobContext(
                    new InstanceIncarnation("billing", "a", 1),
                    gate,
                    channel,
                    requests::add,
                    time,
                    Thread::new,
                    Runnable::run,
                    () -> {}),
            _ -> false,
            () -> JobObserver.NONE);

    private EpochCheckpoints delivered = EpochCheckpoints.NONE;

    JobTermTest() {
        channel.sent(1, JobReport.newBuilder().setRevision(1).build());
        channel.responded(CheckInResponse.newBuilder().setSeq(1).build());
        JobDefinition job = JobDefinition.ofDelay("bill", Duration.ofHours(1));
        term.declare(Map.of(
                "bill", new DeclaredJob(job, Optional.empty(), Optional.of(Runnable::run), runs::incrementAndGet)));
    }

    /** The first write creates the record, the second starts the run, and the third ends it. */
    @ParameterizedTest
    @CsvSource({"1, false", "1, true", "2, false", "2, true", "3, false", "3, true"})
    void anUnknownOutcomeCostsNoRun(int failingWrite, boolean isApplied) {
        serve(true, failingWrite, isApplied);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void anOlderClusterNeedsNoRead(int failingWrite) {
        serve(false, failingWrite, true);
    }

    private void serve(boolean omitsRecords, int failingWrite, boolean isApplied) {
        delivered = new EpochCheckpoints(EPOCH.number(), Checkpoints.NONE, omitsRecords);
        int writes = 0;
        for (int round = 0; round < ROUNDS; round++) {
            term.update(delivered);
            time.advance(Duration.ofSeconds(1));
            PendingWrite request = requests.poll();
            if (request == null) {
                continue;
            }
            if (request.recordsReader().isPresent()) {
                assertThat(omitsRecords).isTrue();
                request.recordsReader().get().accept(stored);
                request.result().complete(null);
            } else if (++writes == failingWrite) {
                stored.putAll(isApplied ? request.values() : Map.of());
                request.result().completeExceptionally(new CheckpointException(Reason.OUTCOME_UNKNOWN, "denied"));
            } else {
                stored.putAll(request.values());
                Checkpoints visible = omitsRecords ? Checkpoints.NONE : new Checkpoints(stored, false);
                delivered = new EpochCheckpoints(EPOCH.number(), visible, omitsRecords);
                request.result().complete(null);
            }
        }

        assertThat(runs).hasValue(1);
        assertThat(stored.get("job/bill")).contains("\"result\":\"ok\"").doesNotContain("interrupted");
        assertThat(term.isSettled()).isTrue();
    }
}
