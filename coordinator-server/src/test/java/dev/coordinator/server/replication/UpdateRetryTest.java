package dev.coordinator.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.job.internal.JobLabels;
import dev.coordinator.job.internal.JobNames;
import dev.coordinator.job.internal.JobRecord;
import dev.coordinator.job.internal.SpareRoom;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.PoolCheckpoints;
import dev.coordinator.lease.PoolJobs;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.Requester;
import dev.coordinator.lease.RulesVersion;
import dev.coordinator.server.outbox.DeliveryProgressUpdate;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An operator's update takes the room of a job's list of runs, and never brings an older record back. */
final class UpdateRetryTest {

    private static final PoolName POOL = new PoolName("nightly");

    /** Leaves exactly the room for a record without its list. */
    private static final String LARGE = "x".repeat(PoolCheckpoints.MAX_BYTES - "cursorjob/a{'next':1}".length());

    private final PipelineFixture node = PipelineFixture.leading();

    @BeforeEach
    void storeRecord() {
        node.submit(new Command.RaiseRules(RulesVersion.V4));
        node.submit(PipelineFixture.checkIn(POOL.value(), "a"));
        node.log.commitAll(node.replica);
        set("job/a", record(1));
        node.log.commitAll(node.replica);
    }

    @AfterEach
    void nothingIsLeftInTheQueue() {
        assertThat(node.commandPipeline.pendingCommands()).isZero();
        assertThat(node.commandPipeline.pendingBytes()).isZero();
    }

    @Test
    void updateSucceedsWithOneCall() {
        RecordingCommandCallback caller = set("cursor", LARGE);
        node.log.commitAll(node.replica);

        assertFitted(caller, 1);
    }

    @Test
    void updateThatWouldNeverFitIsRejectedAndChangesNothing() {
        RecordingCommandCallback caller = set("cursor", LARGE + "x");
        node.log.commitAll(node.replica);

        assertThat(caller.calls).singleElement().isInstanceOf(CommandResult.Rejected.class);
        assertThat(stored()).isEqualTo(Map.of("job/a", record(1)));
    }

    @Test
    void runningJobLosesOnlyItsListOfRuns() {
        String running = record(2).replace("{", "{\"due\":1,\"result\":\"running\",");
        set("job/a", running);
        node.log.commitAll(node.replica);

        RecordingCommandCallback caller = set("cursor", LARGE.substring(100));
        node.log.commitAll(node.replica);

        assertThat(caller.calls).singleElement().isInstanceOf(CommandResult.CheckpointsUpdated.class);
        assertThat(JobRecord.parse(stored().getOrDefault("job/a", "")))
                .isPresent()
                .isEqualTo(JobRecord.parse(running));
    }

    @Test
    void recordThatWasWrittenLaterInTheSameBatchIsKept() {
        node.barrier();
        RecordingCommandCallback caller = set("cursor", LARGE);
        set("job/a", record(2));
        node.log.commitAll(node.replica);

        assertFitted(caller, 2);
    }

    @Test
    void recordThatWaitsInTheQueueIsWrittenAfterTheUpdate() {
        RecordingCommandCallback caller = set("cursor", LARGE);
        set("job/a", "{\"next\":2}");
        node.log.commitAll(node.replica);

        assertFitted(caller, 2);
    }

    /** An update of cluster data takes the waiting commands with it, although a batch is in flight. */
    @Test
    void recordThatIsInTheLogAlreadyIsKept() {
        RecordingCommandCallback caller = set("cursor", LARGE);
        set("job/a", record(2));
        node.commandPipeline.proposeDeliveryProgress(DeliveryProgressUpdate.NONE);
        assertThat(node.log.waiting()).isEqualTo(2);
        node.log.commitAll(node.replica);

        assertFitted(caller, 2);
    }

    @Test
    void secondUpdateOfAPoolKeepsTheRecordOfTheFirst() {
        node.barrier();
        node.submit(update(Map.of("cursor", LARGE.substring(100), "job/a", record(2))));
        RecordingCommandCallback caller = set("cursor", LARGE);
        node.log.commitAll(node.replica);

        assertFitted(caller, 2);
    }

    @Test
    void updateThatHasFailedIsNotRepeated() {
        RecordingCommandCallback caller = set("cursor", LARGE);
        node.commandPipeline.setStalled(true);
        node.log.commitAll(node.replica);

        assertThat(caller.calls).containsExactly(CommandFailure.OUTCOME_UNKNOWN);
        assertThat(stored()).containsOnlyKeys("job/a");
    }

    /** The lease rules can't import the format, and so have their own copy of these. */
    @Test
    void formatOfJobsAgreesWithTheLeaseRules() {
        assertThat(SpareRoom.POOL_BYTES).isEqualTo(PoolCheckpoints.MAX_BYTES);
        assertThat(List.of(JobNames.RECORD, JobNames.RUN, JobNames.PAUSE, JobNames.RESUME))
                .containsExactly(PoolJobs.RECORD, PoolJobs.RUN, PoolJobs.PAUSE, PoolJobs.RESUME);
        assertThat(List.of(JobLabels.JOBS, JobLabels.FILE)).containsExactly(PoolJobs.LABEL, PoolJobs.FILE_LABEL);
    }

    private void assertFitted(RecordingCommandCallback caller, int next) {
        assertThat(caller.calls).singleElement().isInstanceOf(CommandResult.CheckpointsUpdated.class);
        assertThat(stored()).isEqualTo(Map.of("cursor", LARGE, "job/a", "{\"next\":" + next + "}"));
    }

    private RecordingCommandCallback set(String name, String value) {
        return node.submit(update(Map.of(name, value)));
    }

    private static Command update(Map<String, String> values) {
        return new Command.UpdateCheckpoints(POOL, new TreeMap<>(values), false, Requester.NONE);
    }

    private Map<String, String> stored() {
        return node.replica
                .query(state -> state.checkpoints(POOL))
                .result()
                .orElseThrow()
                .values();
    }

    private static String record(int next) {
        String runs = String.join(",", Collections.nCopies(10, "[60,61,\"a\",0,\"ok\"]"));
        return "{\"next\":" + next + ",\"runs\":[" + runs + "]}";
    }
}
