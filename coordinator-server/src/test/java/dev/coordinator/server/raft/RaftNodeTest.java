package dev.coordinator.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.replication.ReplicatedLog.LogStatus;
import dev.coordinator.server.replication.ReplicatedLog.Term;
import dev.coordinator.server.replication.WriteLatency;
import dev.coordinator.testing.FullTier;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replication among three nodes: every node applies the same entries in the same order. */
@FullTier("runs Raft nodes, with JRaft's timers")
final class RaftNodeTest {

    private static final long NO_SNAPSHOT = 1_000_000;
    private static final List<String> LIBRARY_THREADS = List.of("JRaft-Rpc-Closure-Executor", "raft-group");

    @TempDir
    Path root;

    /** By that, a node learns whether another release has run since its last stop. */
    @Test
    void eachStartChangesTheGenerationOfTheLogAndRunningDoesNot(@TempDir Path folder) throws IOException {
        NodeId alone = new NodeId("a");
        try (TestGroup single = TestGroup.of(folder, 20, alone.value())) {
            single.start(alone);
            String first = DataDirectory.logGeneration(single.folder(alone));
            single.appendUntilSnapshot(alone, "entry", 30);
            single.stop(alone);
            assertThat(DataDirectory.logGeneration(single.folder(alone)))
                    .isEqualTo(first)
                    .isNotEmpty();

            single.start(alone);

            assertThat(DataDirectory.logGeneration(single.folder(alone))).isNotEqualTo(first);
        }
    }

    @Test
    void everyNodeAppliesEveryEntryInTheOrderOfTheAppends() throws IOException {
        try (TestGroup group = TestGroup.startedOfThree(root, NO_SNAPSHOT)) {
            group.awaitEverywhere(group.appendMany("e", 500));
        }
    }

    @Test
    void witnessWinsTheElectionIfOnlyItHasAllEntries() throws IOException {
        try (TestGroup group = TestGroup.of(root, NO_SNAPSHOT, "a", "b", "w")) {
            NodeId witness = new NodeId("w");
            group.start(new NodeId("a"));
            group.start(new NodeId("b"));
            NodeId leader = group.awaitLeader();
            NodeId behind = group.someFollower();
            group.makeWitness(witness);
            group.start(witness);
            group.awaitLeader();
            group.stop(behind);
            List<String> entries = group.appendMany("e", 3);

            group.stopAbruptly(leader);
            group.start(behind);

            assertThat(group.awaitLeader()).isEqualTo(witness);
            group.awaitEverywhere(entries);
        }
    }

    @Test
    void onlyTheLeaderAppends() throws IOException {
        try (TestGroup group = TestGroup.startedOfThree(root, NO_SNAPSHOT)) {
            NodeId leader = group.awaitLeader();
            Term term = group.stateMachine(leader).leading().orElseThrow();

            assertThat(group.append(group.someFollower(), term, "from a follower")
                            .outcome())
                    .isEqualTo("NOT_LEADER");
            assertThat(group.append(leader, new Term(term.number() + 1), "from a later term")
                            .outcome())
                    .isEqualTo("NOT_LEADER");
            group.awaitEverywhere(group.appendMany("e", 1));
        }
    }

    @Test
    void statusHasTheLeaderAndTheLogPosition() throws IOException {
        try (TestGroup group = TestGroup.startedOfThree(root, NO_SNAPSHOT)) {
            NodeId leader = group.awaitLeader();
            group.appendMany("e", 3);

            NodeId follower = group.someFollower();
            await().untilAsserted(() -> {
                LogStatus leads = group.node(leader).status();
                LogStatus follows = group.node(follower).status();
                assertThat(leads.role()).isEqualTo(LogStatus.RaftRole.LEADER);
                assertThat(follows.role()).isEqualTo(LogStatus.RaftRole.FOLLOWER);
                assertThat(follows.leader()).contains(leader);
                assertThat(follows.term())
                        .isEqualTo(leads.term())
                        .isEqualTo(group.stateMachine(leader)
                                .leading()
                                .orElseThrow()
                                .number());
                assertThat(follows.appliedIndex())
                        .isEqualTo(leads.appliedIndex())
                        .isGreaterThanOrEqualTo(3);
                assertThat(leads.lastLogIndex()).isGreaterThanOrEqualTo(leads.committedIndex());
            });
        }
    }

    @Test
    void statusNamesANewLeaderWithItsOwnTerm() throws IOException {
        try (TestGroup group = TestGroup.startedOfThree(root, NO_SNAPSHOT)) {
            NodeId first = group.awaitLeader();
            long firstTerm = group.stateMachine(first).leading().orElseThrow().number();
            List<NodeId> others =
                    group.members().stream().filter(node -> !node.equals(first)).toList();
            Map<NodeId, LogStatus> firstWithNewLeader = new HashMap<>();

            CompletableFuture<Void> watch = CompletableFuture.runAsync(() -> await().pollInterval(Duration.ofMillis(1))
                    .until(() -> {
                        for (NodeId node : others) {
                            LogStatus status = group.node(node).status();
                            if (status.leader().filter(others::contains).isPresent()) {
                                firstWithNewLeader.putIfAbsent(node, status);
                            }
                        }
                        return firstWithNewLeader.size() == others.size();
                    }));
            group.stop(first);
            watch.join();

            assertThat(firstWithNewLeader.values()).allMatch(status -> status.term() > firstTerm);
        }
    }

    @Test
    void everyNodeMeasuresItsOwnWrites() throws IOException {
        try (TestGroup group = TestGroup.startedOfThree(root, NO_SNAPSHOT)) {
            group.awaitEverywhere(group.appendMany("e", 20));

            for (NodeId node : List.of(group.awaitLeader(), group.someFollower())) {
                // The two others may have committed the entries.
                await().until(() -> group.node(node).logWrites().count() > 0);
                WriteLatency writes = group.node(node).logWrites();
                assertThat(writes.median()).isPositive().isLessThanOrEqualTo(writes.p99());
                assertThat(writes.p99()).isLessThanOrEqualTo(writes.max());
            }
        }
    }

    @Test
    void closingLeaderTransfersLeadership() throws IOException {
        try (TestGroup group = TestGroup.startedOfThree(root, NO_SNAPSHOT)) {
            List<String> entries = new ArrayList<>(group.appendMany("before", 10));
            NodeId old = group.awaitLeader();

            group.stop(old);

            NodeId successor = group.awaitLeader();
            assertThat(successor).isNotEqualTo(old);
            assertThat(group.stateMachine(old).events()).endsWith("lost");
            entries.addAll(group.appendMany("after", 10));
            group.awaitEverywhere(entries);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void closingLeaderPrefersANodeThatIsNotBeingDrained(int drained) throws IOException {
        try (TestGroup group = TestGroup.startedOfThree(root, NO_SNAPSHOT)) {
            // Which of two equally up-to-date nodes the library prefers depends on the leader.
            NodeId old = new NodeId("a");
            makeLead(group, old);
            group.awaitEverywhere(group.appendMany("before", 10));
            List<NodeId> others = others(group, old);
            group.node(others.get(drained)).setDraining(true);
            long before = timesLeading(group, others.get(drained));

            // First, because stop shortens the timeouts: an election could overtake a slow transfer.
            group.node(old).close();
            group.stop(old);

            assertThat(group.awaitLeader()).isEqualTo(others.get(1 - drained));
            assertThat(timesLeading(group, others.get(drained))).isEqualTo(before);
        }
    }

    @Test
    void drainedNodeLeadsIfThereIsNoOther() throws IOException {
        try (TestGroup group = TestGroup.startedOfThree(root, NO_SNAPSHOT)) {
            group.awaitEverywhere(group.appendMany("before", 10));
            NodeId old = group.awaitLeader();
            List<RaftNode> others = others(group, old).stream().map(group::node).toList();
            others.forEach(node -> node.setDraining(true));

            group.stop(old);

            await().pollInterval(Duration.ofMillis(50)).until(() -> {
                others.forEach(RaftNode::tick);
                return others.stream().anyMatch(node -> node.status().role() == LogStatus.RaftRole.LEADER);
            });
        }
    }

    @Test
    void drainedNodeWithTheLongestLogIsElected() throws IOException {
        try (TestGroup group = TestGroup.startedOfThree(root, NO_SNAPSHOT)) {
            NodeId old = group.awaitLeader();
            NodeId drained = others(group, old).get(0);
            NodeId behind = others(group, old).get(1);
            group.node(drained).setDraining(true);
            group.stop(behind);
            List<String> entries = group.appendMany("e", 10);

            group.stopAbruptly(old);
            group.start(behind);

            await().pollInterval(Duration.ofMillis(50)).until(() -> {
                group.node(drained).tick();
                return group.node(drained).status().role() == LogStatus.RaftRole.LEADER;
            });
            group.awaitEverywhere(entries);
        }
    }

    @Test
    void twoUnresponsiveNodesOfFiveDoNotPreventAnElection() throws IOException {
        try (UnresponsivePort one = new UnresponsivePort();
                UnresponsivePort other = new UnresponsivePort();
                TestGroup group = TestGroup.of(root, NO_SNAPSHOT, "a", "b", "c")) {
            Collection<NodeId> alive = group.members();
            group.addUnstartedMember("silent", one.address());
            group.addUnstartedMember("mute", other.address());
            for (NodeId node : alive) {
                group.start(node);
            }
            long before = System.nanoTime();

            group.awaitLeader();

            assertThat(Duration.ofNanos(System.nanoTime() - before)).isLessThan(Duration.ofSeconds(15));
            group.awaitEverywhere(group.appendMany("e", 10));
        }
    }

    @Test
    void closedNodeAppendsNothing() throws IOException {
        try (TestGroup group = TestGroup.startedOfThree(root, NO_SNAPSHOT)) {
            NodeId leader = group.awaitLeader();
            Term term = group.stateMachine(leader).leading().orElseThrow();
            RaftNode node = group.node(leader);
            group.stop(leader);

            TestAppend testAppend = new TestAppend();
            node.append(term, new byte[1], testAppend);

            assertThat(testAppend.outcome()).isEqualTo("NOT_LEADER");
            node.close();
        }
    }

    @Test
    void restartedNodeCatchesUp() throws IOException {
        try (TestGroup group = TestGroup.startedOfThree(root, NO_SNAPSHOT)) {
            List<String> entries = new ArrayList<>(group.appendMany("before", 10));
            NodeId follower = group.someFollower();
            group.stop(follower);
            entries.addAll(group.appendMany("meanwhile", 10));

            group.start(follower);

            group.awaitEverywhere(entries);
        }
    }

    @Test
    void nothingIsLostWhenAllNodesRestart() throws IOException {
        try (TestGroup group = TestGroup.startedOfThree(root, NO_SNAPSHOT)) {
            List<String> entries = new ArrayList<>(group.appendMany("before", 50));
            group.stopAll();
            for (NodeId node : group.members()) {
                group.start(node);
            }

            entries.addAll(group.appendMany("after", 50));

            group.awaitEverywhere(entries);
        }
    }

    @Test
    void nodeStartsFromItsSnapshotAndTheLogAfterIt() throws IOException {
        try (TestGroup group = TestGroup.startedOfThree(root, 100)) {
            NodeId follower = group.someFollower();
            List<String> entries = group.appendUntilSnapshot(follower, "before", 150);
            entries.addAll(group.appendMany("after", 20));
            group.awaitEverywhere(entries);
            group.stop(follower);

            group.start(follower);

            assertThat(group.stateMachine(follower).events()).startsWith("installed");
            group.awaitEverywhere(entries);
        }
    }

    @Test
    void nodeThatIsTooFarBehindReceivesASnapshot() throws IOException {
        try (TestGroup group = TestGroup.startedOfThree(root, 100)) {
            List<String> entries = new ArrayList<>(group.appendMany("before", 10));
            NodeId follower = group.someFollower();
            group.stop(follower);
            NodeId leader = group.awaitLeader();
            for (int round = 0; round < 4; round++) {
                entries.addAll(group.appendUntilSnapshot(leader, "round" + round + "-", 150));
            }

            group.start(follower);

            group.awaitEverywhere(entries);
            assertThat(group.stateMachine(follower).events()).contains("installed");
        }
    }

    @Test
    void entryThatCannotBeAppliedStopsTheNodeForGood() throws IOException {
        try (TestGroup group = TestGroup.startedOfThree(root, NO_SNAPSHOT)) {
            List<String> entries = group.appendMany("e", 5);
            group.awaitEverywhere(entries);
            NodeId leader = group.awaitLeader();
            Term term = group.stateMachine(leader).leading().orElseThrow();

            group.append(leader, term, RecordingStateMachine.POISON);
            TestAppend after = group.append(leader, term, "after");

            // The third node may never learn that the entry was committed, because the two that knew have stopped.
            await().until(() -> group.members().stream()
                            .filter(node -> stoppedByPoison(group, node))
                            .count()
                    >= 2);
            assertThat(after.outcome()).isIn("OUTCOME_UNKNOWN", "NOT_LEADER");
            group.awaitEverywhere(entries);
            assertThat(stoppedByPoison(group, leader)).isTrue();
            assertThat(group.node(leader).status().role()).isEqualTo(LogStatus.RaftRole.FAILED);
        }
    }

    @Test
    void closedNodeLeavesNoThreadOfItsOwn() throws IOException {
        // A node that failed to start in an earlier test keeps the shared timers open. They start threads on first use.
        try (TestGroup first = TestGroup.startedOfThree(root.resolve("first"), NO_SNAPSHOT)) {
            first.awaitEverywhere(first.appendMany("e", 10));
        }
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        try (TestGroup group = TestGroup.startedOfThree(root, NO_SNAPSHOT)) {
            group.awaitEverywhere(group.appendMany("e", 10));
            group.stopAll();
        }
        await().untilAsserted(() -> assertThat(threadsOfNodes(before)).isEmpty());
    }

    /**
     * Pools that all nodes of a process share never end, nor does one idle daemon thread for each server and client.
     */
    private static List<String> threadsOfNodes(Set<Thread> except) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !except.contains(thread))
                .map(Thread::getName)
                .filter(name -> LIBRARY_THREADS.stream().noneMatch(name::startsWith))
                .filter(name -> name.toLowerCase(Locale.ROOT).matches(".*(raft|rpc|netty|append).*"))
                .sorted()
                .toList();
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

    private static long timesLeading(TestGroup group, NodeId node) {
        return group.stateMachine(node).events().stream()
                .filter(event -> event.startsWith("gained"))
                .count();
    }

    private static List<NodeId> others(TestGroup group, NodeId than) {
        return group.members().stream().filter(node -> !node.equals(than)).toList();
    }

    private static boolean stoppedByPoison(TestGroup group, NodeId node) {
        return group.whyStopped(node)
                .filter(why -> why.contains("could not be applied"))
                .isPresent();
    }
}
