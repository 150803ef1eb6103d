package dev.coordinator.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.RosterHolder;
import dev.coordinator.server.membership.FakeLinkOwner;
import dev.coordinator.server.membership.PeerStatusTracker;
import dev.coordinator.server.raft.DataDirectory.DataDirectoryException;
import dev.coordinator.server.raft.DataDirectory.DataDirectoryException.DirectoryProblem;
import dev.coordinator.server.raft.SnapshotFiles.SnapshotChecksum;
import dev.coordinator.server.raft.SnapshotFiles.SnapshotMetadata;
import dev.coordinator.server.replication.LogChecksumHistory.LogChecksum;
import dev.coordinator.testing.FullTier;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A node whose log has a different entry than the others at the same index and term, for example because its disk was
 * restored from an old copy.
 */
@FullTier("runs Raft nodes, with JRaft's timers")
final class DivergedLogTest {

    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");
    private static final NodeId C = new NodeId("c");

    @TempDir
    Path root;

    private final Map<NodeId, PeerStatusTracker> peerStatusTracker = new ConcurrentHashMap<>();

    @Test
    void nodeThatContradictsTheMajorityStopsForGood() throws IOException {
        try (TestGroup group = withContradictionAt(A)) {
            start(group, B);
            start(group, C);
            group.awaitLeader();
            start(group, A);
            group.appendMany("later", 3);

            tickUntilStopped(group, A);

            assertThat(group.whyStopped(A).orElseThrow())
                    .startsWith("this node has applied other log entries than the majority (b, c)");
            await().untilAsserted(() -> assertThat(group.node(B).checksum().latest())
                    .isEqualTo(group.node(C).checksum().latest()));
            group.stop(A);
            assertThatExceptionOfType(DataDirectoryException.class)
                    .isThrownBy(() -> start(group, A))
                    .matches(refused -> refused.reason() == DirectoryProblem.RETIRED)
                    .withMessageContaining("other log entries than the majority");
            group.appendMany("last", 3);
        }
    }

    @Test
    void leaderThatContradictsTheMajorityStopsOnlyItself() throws IOException {
        try (TestGroup group = withContradictionAt(A)) {
            start(group, A);
            start(group, B);
            makeLead(group, A);
            group.appendMany("two", 3);
            await().until(() -> {
                tickAll();
                return peerStatus(B).divergedNodes().getOrDefault(A, false);
            });
            assertThat(group.whyStopped(A))
                    .as("with two nodes there is no majority")
                    .isEmpty();

            start(group, C);

            tickUntilStopped(group, A);
        }
    }

    @Test
    void checksumsSurviveRestartsAndSnapshots() throws IOException {
        try (TestGroup group = TestGroup.of(root, 100, "a", "b", "c")) {
            for (NodeId node : group.members()) {
                start(group, node);
            }
            group.appendUntilSnapshot(A, "before", 150);
            group.stop(A);
            group.appendMany("meanwhile", 30);
            start(group, A);
            group.appendMany("after", 1);
            awaitSameChecksums(group);

            group.stop(B);
            NodeId leader = group.awaitLeader();
            for (int round = 0; round < 3; round++) {
                group.appendUntilSnapshot(leader, "round" + round + "-", 150);
            }
            start(group, B);
            awaitSameChecksums(group);
            assertThat(group.stateMachine(B).events()).contains("installed");

            for (NodeId node : group.members()) {
                group.stop(node);
                start(group, node);
            }
            group.appendMany("last", 1);
            awaitSameChecksums(group);
            assertThat(group.node(A).checksum().latest().origin()).isZero();
        }
    }

    /** Like the snapshot of an older release. */
    @Test
    void nodeWithASnapshotWithoutAChecksumAdoptsThatOfTheOthers() throws IOException {
        try (TestGroup group = TestGroup.of(root, 100, "a", "b", "c")) {
            for (NodeId node : group.members()) {
                start(group, node);
            }
            group.appendUntilSnapshot(A, "before", 150);
            group.stop(A);
            Path snapshot = SnapshotMetadata.newestFolder(group.folder(A).resolve("snapshot"))
                    .orElseThrow();
            Files.delete(snapshot.resolve(SnapshotChecksum.NAME));

            start(group, A);
            assertThat(group.node(A).checksum().latest().origin()).isPositive();
            group.appendMany("after", 1);

            awaitSameChecksums(group);
            assertThat(group.node(A).checksum().latest().origin()).isZero();
        }
    }

    /** Three stopped nodes, one of which has a different entry. */
    private TestGroup withContradictionAt(NodeId node) throws IOException {
        TestGroup group = TestGroup.startedOfThree(root, 1_000_000);
        List<String> entries = group.appendMany("entry", 20);
        group.awaitEverywhere(entries);
        group.stopAll();
        replaceEntry(group.folder(node).resolve("log"), "entry7");
        return group;
    }

    private static void replaceEntry(Path log, String text) {
        DefaultJRaftServiceFactory library = DefaultJRaftServiceFactory.newInstance();
        LogStorage storage = library.createLogStorage(log.toString(), new RaftOptions());
        LogStorageOptions options = new LogStorageOptions();
        options.setGroupId("offline");
        options.setConfigurationManager(new ConfigurationManager());
        options.setLogEntryCodecFactory(library.createLogEntryCodecFactory());
        assertThat(storage.init(options)).isTrue();
        List<LogEntry> entries = new ArrayList<>();
        for (long index = 1; index <= storage.getLastLogIndex(); index++) {
            LogEntry entry = storage.getEntry(index);
            boolean matches = entry.getType() == EntryType.ENTRY_TYPE_DATA
                    && StandardCharsets.UTF_8
                            .decode(entry.getData().duplicate())
                            .toString()
                            .equals(text);
            if (matches || !entries.isEmpty()) {
                entries.add(entry);
            }
        }
        LogEntry first = entries.get(0);
        first.setData(ByteBuffer.wrap("another".getBytes(StandardCharsets.UTF_8)));
        first.setChecksum(first.checksum());
        storage.truncateSuffix(first.getId().getIndex() - 1);
        assertThat(storage.appendEntries(entries)).isEqualTo(entries.size());
        storage.shutdown();
    }

    private void start(TestGroup group, NodeId node) throws IOException {
        RosterHolder rosterHolder = group.rosterHolder();
        RaftNode started = group.start(node, rosterHolder);
        peerStatusTracker.put(
                node,
                new PeerStatusTracker(
                        node,
                        new FakeLinkOwner(),
                        rosterHolder,
                        started.voterConfiguration(),
                        () -> started.status().committedIndex(),
                        started.checksum(),
                        started::stopDiverged,
                        Time.system()));
    }

    private PeerStatusTracker peerStatus(NodeId node) {
        return peerStatusTracker.getOrDefault(
                node, peerStatusTracker.values().iterator().next());
    }

    private void tickAll() {
        peerStatusTracker.values().forEach(PeerStatusTracker::tick);
    }

    private void tickUntilStopped(TestGroup group, NodeId bad) {
        await().until(() -> {
            tickAll();
            return group.whyStopped(bad).isPresent();
        });
        tickAll();
        assertThat(group.members().stream()
                        .filter(node -> group.whyStopped(node).isPresent()))
                .containsExactly(bad);
    }

    private void awaitSameChecksums(TestGroup group) {
        await().pollInterval(Duration.ofMillis(50)).until(() -> {
            tickAll();
            List<LogChecksum> latest = group.members().stream()
                    .map(node -> group.node(node).checksum().latest())
                    .distinct()
                    .toList();
            return latest.size() == 1;
        });
        assertThat(group.members().stream()
                        .filter(node -> group.whyStopped(node).isPresent()))
                .isEmpty();
    }

    private static void makeLead(TestGroup group, NodeId wanted) {
        ClusterMember clusterMember =
                group.rosterHolder().current().member(wanted).orElseThrow();
        await().until(() -> {
            NodeId leader = group.awaitLeader();
            if (!leader.equals(wanted)) {
                group.node(leader).voterConfiguration().transferLeadership(clusterMember);
            }
            return leader.equals(wanted);
        });
    }
}
