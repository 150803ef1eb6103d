package dev.coordinator.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotWriter;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.raft.JRaftStateMachineAdapter.SnapshotTrigger;
import dev.coordinator.server.replication.LogMetrics;
import dev.coordinator.server.replication.ReplicatedLog.Term;
import dev.coordinator.testing.FullTier;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Metrics of snapshots: duration, failures, and size and age of the one on disk. */
final class SnapshotMetricsTest {

    @TempDir
    Path folder;

    private final ManualTime time = new ManualTime();
    private final List<String> events = new CopyOnWriteArrayList<>();
    private final List<Status> ended = new ArrayList<>();
    private final RecordingStateMachine recordingStateMachine = new RecordingStateMachine();
    private final FatalErrorLatch fatalErrorLatch = new FatalErrorLatch((why, cause) -> events.add("stopped: " + why));
    private final JRaftStateMachineAdapter machine = new JRaftStateMachineAdapter(
            new PeerId("a", 1),
            recordingStateMachine,
            fatalErrorLatch,
            new CurrentLeader(time),
            Runnable::run,
            new SnapshotTrigger(1_000, () -> {}),
            new RecordingLogMetrics(),
            time);

    @Test
    void writtenSnapshotIsReportedWithItsSizeAndAge() throws IOException {
        recordingStateMachine.apply(1, "entry".getBytes(StandardCharsets.UTF_8), Optional.empty());

        machine.onSnapshotSave(writer(), ended::add);

        assertThat(ended).singleElement().matches(Status::isOk);
        long writtenAt = Files.getLastModifiedTime(folder.resolve("temp").resolve(SnapshotFiles.NAME))
                .toMillis();
        assertThat(events).containsExactly("taken", "kept 0, 5 bytes, at " + writtenAt);
    }

    @Test
    void failedSnapshotIsCountedAndTheNodeContinues() throws IOException {
        LocalSnapshotWriter writer = writer();
        Files.delete(folder.resolve("temp"));

        machine.onSnapshotSave(writer, ended::add);

        assertThat(ended).singleElement().matches(status -> status.getRaftError() == RaftError.EAGAIN);
        assertThat(ended.get(0).getErrorMsg()).contains("can't create a folder in " + folder, "disk full");
        assertThat(events).containsExactly("failed");
    }

    /** As on a disk without room for another folder; the log has its space already. */
    @Test
    @FullTier("runs Raft nodes, with JRaft's timers")
    void snapshotWithoutAFolderIsCountedAndTheNodeContinues() throws IOException {
        NodeId alone = new NodeId("alone");
        try (TestGroup group = TestGroup.of(folder, 100, alone.value());
                RaftNode node = RaftNode.start(
                        group.settings(alone),
                        group.rosterHolder(),
                        recordingStateMachine,
                        new RecordingLogMetrics(),
                        (why, cause) -> events.add("stopped: " + why),
                        Time.system())) {
            Term term = await().until(recordingStateMachine::leading, Optional::isPresent)
                    .orElseThrow();
            Path snapshots = group.folder(alone).resolve("snapshot");
            Files.delete(snapshots);
            Files.createFile(snapshots);

            for (int i = 0; i < 150; i++) {
                assertThat(append(node, term)).isEqualTo("applied");
            }

            await().until(() -> events.contains("failed"));
            assertThat(append(node, term)).isEqualTo("applied");
            assertThat(events).noneMatch(each -> each.startsWith("stopped"));
        }
    }

    private static String append(RaftNode node, Term term) {
        TestAppend testAppend = new TestAppend();
        node.append(term, "entry".getBytes(StandardCharsets.UTF_8), testAppend);
        return testAppend.outcome();
    }

    private LocalSnapshotWriter writer() {
        LocalSnapshotWriter writer =
                new LocalSnapshotWriter(folder.resolve("temp").toString(), null, new RaftOptions()) {
                    @Override
                    public SnapshotMeta getCurrentMeta() {
                        return SnapshotMeta.newBuilder()
                                .setLastIncludedIndex(1)
                                .setLastIncludedTerm(1)
                                .build();
                    }
                };
        assertThat(writer.init(null)).isTrue();
        return writer;
    }

    private final class RecordingLogMetrics implements LogMetrics {

        @Override
        public void written(long nanos) {
            events.add("written");
        }

        @Override
        public void snapshotTaken(long nanos) {
            events.add("taken");
        }

        @Override
        public void snapshotFailed() {
            events.add("failed");
        }

        @Override
        public void snapshotStored(long index, long bytes, long writtenAtMillis) {
            events.add("kept " + index + ", " + bytes + " bytes, at " + writtenAtMillis);
        }

        @Override
        public void connectionRejected() {
            events.add("refused");
        }
    }
}
