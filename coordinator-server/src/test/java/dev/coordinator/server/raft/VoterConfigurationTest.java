package dev.coordinator.server.raft;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.ClusterMember.MemberState;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.cluster.RosterHistory;
import dev.coordinator.server.cluster.RosterHolder;
import dev.coordinator.server.cluster.StorageId;
import dev.coordinator.server.membership.NodeInfo;
import dev.coordinator.server.membership.VoterConfiguration;
import dev.coordinator.server.membership.VoterConfiguration.VoterView;
import dev.coordinator.server.replication.ReplicatedLog.Term;
import dev.coordinator.testing.FullTier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes of voters, one at a time: node names are stable while addresses and data directories change. */
@FullTier("runs Raft nodes, with JRaft's timers")
final class VoterConfigurationTest {

    private static final NodeId C = new NodeId("c");
    private static final NodeId D = new NodeId("d");

    @TempDir
    Path root;

    private final Map<NodeId, RosterHolder> rosterHolders = new HashMap<>();

    @Test
    void newNodeReceivesTheLogAndThenVotes() throws IOException {
        try (TestGroup group = three()) {
            List<String> entries = group.appendMany("e", 50);
            ClusterMember fourth = joining(group, D);
            assertThat(group.node(D).isAwaitingJoin()).isTrue();

            // An attempt waits only 50 ms for the connection.
            await().untilAsserted(() -> assertThat(outcome(done -> leader(group).addVoter(fourth, done)))
                    .isEmpty());

            assertThat(voters(group).storageIds())
                    .containsEntry(D, fourth.storageId())
                    .hasSize(4);
            group.awaitEverywhere(entries);
            assertThat(group.node(D).isAwaitingJoin()).isFalse();
        }
    }

    /**
     * Where the log begins with a snapshot, the new node must find the node that has it, and learns that node's
     * address from its request.
     */
    @Test
    void nodeThatKnowsOnlyItselfReceivesTheSnapshot() throws IOException {
        try (TestGroup group = three(20)) {
            List<String> entries = new ArrayList<>();
            for (int round = 0; round < 3; round++) {
                entries.addAll(group.appendUntilSnapshot(leaderOf(group), "e" + round + "-", 100));
            }
            group.addUnstartedMember("d", TestGroup.freeAddress());
            ClusterMember fourth = memberOf(group, D, group.makeJoining(D));
            rosterHolders
                    .values()
                    .forEach(rosterHolder -> rosterHolder.replicated(
                            RosterHistory.of(rosterHolder.current().with(fourth.withState(MemberState.JOINING)))));
            group.start(D, new RosterHolder(new Roster(0, List.of(fourth))));

            TestGroup.awaitNodeInfo(leader(group), fourth.raft());
            await().until(() ->
                    outcome(done -> leader(group).addVoter(fourth, done)).isEmpty());

            group.awaitEverywhere(entries);
        }
    }

    @Test
    void unreachableNodeDoesNotBecomeAVoter() throws IOException {
        try (TestGroup group = three()) {
            group.addUnstartedMember("d", TestGroup.freeAddress());
            ClusterMember absent = memberOf(group, D, new StorageId(5));
            rosterHolders
                    .values()
                    .forEach(rosterHolder -> rosterHolder.replicated(
                            RosterHistory.of(rosterHolder.current().with(absent.withState(MemberState.JOINING)))));
            group.awaitLeader();

            assertThat(outcome(done -> leader(group).addVoter(absent, done))).isPresent();

            assertThat(voters(group).storageIds()).hasSize(3);
            group.awaitEverywhere(group.appendMany("e", 5));
        }
    }

    @Test
    void wipedNodeIsNotTheSameVoter() throws IOException {
        try (TestGroup group = three()) {
            List<String> entries = group.appendMany("e", 20);
            NodeId wiped = group.someFollower();
            group.stop(wiped);
            List<String> more = group.appendMany("f", 20);
            delete(group.folder(wiped));
            StorageId fresh = group.makeJoining(wiped);
            group.start(wiped, rosterHolderOf(wiped));

            await().until(() -> !voters(group).reachable().contains(wiped));
            assertThat(group.node(wiped).isAwaitingJoin()).isTrue();
            assertThat(group.stateMachine(wiped).entries()).isEmpty();

            ClusterMember old = memberOf(group, wiped, StorageId.FIRST);
            ClusterMember restarted = memberOf(group, wiped, fresh);
            assertThat(outcome(done -> leader(group).removeVoter(old, done))).isEmpty();
            rosterHolders.values().forEach(rosterHolder -> {
                Roster without = rosterHolder.current().without(wiped);
                rosterHolder.replicated(RosterHistory.of(without));
                rosterHolder.replicated(RosterHistory.of(without.with(restarted)));
            });
            await().until(() ->
                    outcome(done -> leader(group).addVoter(restarted, done)).isEmpty());
            assertThat(voters(group).storageIds()).containsEntry(wiped, fresh).hasSize(3);
            entries.addAll(more);
            await().untilAsserted(() ->
                    assertThat(group.stateMachine(wiped).entries()).isEqualTo(entries));
        }
    }

    @Test
    void movedNodeIsFoundAtTheAddressInTheRoster() throws IOException {
        try (TestGroup group = three()) {
            List<String> entries = group.appendMany("e", 5);
            NodeId mover = group.someFollower();
            group.stop(mover);
            group.addUnstartedMember(mover.value(), TestGroup.freeAddress());
            ClusterMember moved = memberOf(group, mover, StorageId.FIRST);
            rosterHolders
                    .values()
                    .forEach(rosterHolder -> rosterHolder.replicated(
                            RosterHistory.of(rosterHolder.current().with(moved))));
            entries.addAll(group.appendMany("f", 5));

            group.start(mover, rosterHolderOf(mover));

            group.awaitEverywhere(entries);
            assertThat(voters(group).storageIds()).hasSize(3);
            await().until(() -> voters(group).reachable().contains(mover));
        }
    }

    @Test
    void removedNodeDoesNotDisturbTheOthers() throws IOException {
        try (TestGroup group = three()) {
            NodeId removed = group.someFollower();
            assertThat(outcome(done -> leader(group).removeVoter(memberOf(group, removed, StorageId.FIRST), done)))
                    .isEmpty();
            NodeId leader = leaderOf(group);
            Term term = group.stateMachine(leader).leading().orElseThrow();

            group.expectElection(removed);
            await().until(() -> group.node(removed).status().leader().isEmpty());

            assertThat(group.append(leader, term, "e").outcome()).isEqualTo("applied");
            assertThat(leaderOf(group)).isEqualTo(leader);
            assertThat(voters(group).storageIds()).hasSize(2).doesNotContainKey(removed);
            assertThat(group.stateMachine(leader).entries()).containsExactly("e");
        }
    }

    @Test
    void nodeReportsItsIdentity() throws IOException {
        try (TestGroup group = three()) {
            NodeInfo answer = TestGroup.awaitNodeInfo(leader(group), group.address(C));

            assertThat(answer.node()).isEqualTo(C);
        }
    }

    @Test
    void restartedNodeFindsTheOthersFromItsStoredRoster() throws IOException {
        try (TestGroup group = three()) {
            Roster moved = new Roster(7, rosterHolderOf(C).current().members().values());
            rosterHolderOf(C).replicated(RosterHistory.of(moved));
            Path file = group.folder(C).resolve("roster");
            await().until(() -> file.toFile().exists());
            group.stop(C);

            RosterHolder fresh = new RosterHolder(new Roster(1, List.of()));
            group.start(C, fresh);

            assertThat(fresh.current()).isEqualTo(moved);
        }
    }

    private RosterHolder rosterHolderOf(NodeId node) {
        return Optional.ofNullable(rosterHolders.get(node)).orElseThrow();
    }

    private TestGroup three() throws IOException {
        return three(1_000_000);
    }

    private TestGroup three(long snapshotEntries) throws IOException {
        TestGroup group = TestGroup.of(root, snapshotEntries, "a", "b", "c");
        for (NodeId node : group.members()) {
            rosterHolders.put(node, group.rosterHolder());
            group.start(node, rosterHolderOf(node));
        }
        group.awaitLeader();
        return group;
    }

    /** Starts a node and adds it to the others' rosters. */
    private ClusterMember joining(TestGroup group, NodeId node) throws IOException {
        group.addUnstartedMember(node.value(), TestGroup.freeAddress());
        ClusterMember clusterMember = memberOf(group, node, group.makeJoining(node));
        rosterHolders
                .values()
                .forEach(rosterHolder -> rosterHolder.replicated(
                        RosterHistory.of(rosterHolder.current().with(clusterMember.withState(MemberState.JOINING)))));
        rosterHolders.put(
                node, new RosterHolder(rosterHolders.values().iterator().next().current()));
        group.start(node, rosterHolderOf(node));
        return clusterMember;
    }

    private static ClusterMember memberOf(TestGroup group, NodeId node, StorageId folder) {
        HostPort at = group.address(node);
        return new ClusterMember(
                node,
                folder,
                new HostPort("127.0.0.2", at.port()),
                new HostPort(at.host(), at.port()),
                MemberState.MEMBER);
    }

    /** The node that reports to lead; a removed node follows none. */
    private static NodeId leaderOf(TestGroup group) {
        return await().until(
                        () -> group.members().stream()
                                .filter(node -> group.isRunning(node)
                                        && group.node(node).reachableVoters().isPresent())
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private static VoterConfiguration leader(TestGroup group) {
        return group.node(leaderOf(group)).voterConfiguration();
    }

    private static VoterView voters(TestGroup group) {
        return await().until(
                        () -> {
                            CompletableFuture<Optional<VoterView>> answer = new CompletableFuture<>();
                            leader(group).readStableVoters(answer::complete);
                            return answer.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                                    .join();
                        },
                        Optional::isPresent)
                .orElseThrow();
    }

    private static Optional<String> outcome(Consumer<Consumer<Optional<String>>> step) {
        CompletableFuture<Optional<String>> done = new CompletableFuture<>();
        step.accept(done::complete);
        return done.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
    }

    private static void delete(Path folder) throws IOException {
        try (var all = Files.walk(folder)) {
            for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(each);
            }
        }
    }
}
