package dev.coordinator.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.raft.SnapshotFiles.SnapshotMetadata;
import dev.coordinator.testing.FullTier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A damaged snapshot on the leader costs no node its data, and is replaced. */
@FullTier("runs Raft nodes, with JRaft's timers")
final class DamagedSnapshotTest {

    @TempDir
    Path root;

    private final List<String> entries = new ArrayList<>();

    @Test
    void leaderReplacesItWhicheverFileIsDamaged() throws IOException {
        try (TestGroup group = TestGroup.startedOfThree(root, 20)) {
            NodeId away = group.someFollower();
            for (String file : List.of("state", "place", "checksum", "__raft_snapshot_meta", "missing")) {
                NodeId leader = leaveBehind(group, away);
                int requested = group.stateMachine(leader).requestedEntries();
                if (file.equals("missing")) {
                    Files.delete(snapshot(group, leader).resolve("state"));
                } else {
                    zeroMiddle(snapshot(group, leader).resolve(file));
                }

                group.start(away);
                await().until(() -> group.stateMachine(leader).requestedEntries() > requested);
                entries.addAll(group.appendMany(file, 1));

                group.awaitEverywhere(entries);
                assertThat(group.members())
                        .as(file)
                        .allMatch(node -> group.whyStopped(node).isEmpty());
            }
        }
    }

    @Test
    void followerKeepsItsOwnIfTheLeaderSendsIt() throws IOException {
        try (TestGroup group = TestGroup.startedOfThree(root, 20)) {
            NodeId away = group.someFollower();
            takeSnapshot(group, away);
            NodeId leader = leaveBehind(group, away);
            Path own = snapshot(group, away);
            group.stateMachine(leader).setVerifying(false);
            zeroMiddle(snapshot(group, leader).resolve("state"));

            group.start(away);
            await().until(() -> group.stateMachine(away).damagedSnapshots() >= 2);

            assertThat(snapshot(group, away)).isEqualTo(own);
            assertThat(group.whyStopped(away)).isEmpty();
            takeSnapshot(group, leader);
            group.awaitEverywhere(entries);
        }
    }

    @Test
    void receivedSnapshotStaysOnlyUntilTheNextOne() throws IOException {
        try (TestGroup group = TestGroup.startedOfThree(root, 20)) {
            NodeId away = group.someFollower();
            leaveBehind(group, away);
            group.start(away);
            group.awaitEverywhere(entries);
            Path received = snapshot(group, away);
            assertThat(received.resolve("state")).exists();

            takeSnapshot(group, away);

            await("the deletion of the received snapshot").until(() -> !Files.exists(received));
        }
    }

    /** Stops the follower until the leader's log no longer has what it lacks. Returns the leader. */
    private NodeId leaveBehind(TestGroup group, NodeId follower) {
        group.stop(follower);
        NodeId leader = group.awaitLeader();
        for (int i = 0; i < 3; i++) {
            takeSnapshot(group, leader);
        }
        return leader;
    }

    /** Appends entries until the node has a new snapshot. */
    private void takeSnapshot(TestGroup group, NodeId node) {
        long before = group.node(node).status().appliedIndex();
        entries.addAll(group.appendMany("bulk", 15));
        await().pollInterval(Duration.ofMillis(30)).until(() -> {
            boolean isTaken = SnapshotMetadata.latestIndex(group.folder(node).resolve("snapshot")) > before;
            if (!isTaken && !Files.exists(group.folder(node).resolve("snapshot/temp"))) {
                entries.addAll(group.appendMany("more", 1));
            }
            return isTaken;
        });
    }

    private static Path snapshot(TestGroup group, NodeId node) throws IOException {
        return SnapshotMetadata.newestFolder(group.folder(node).resolve("snapshot"))
                .orElseThrow();
    }

    private static void zeroMiddle(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        Arrays.fill(bytes, bytes.length / 4, bytes.length / 2, (byte) 0);
        Files.write(file, bytes);
    }
}
