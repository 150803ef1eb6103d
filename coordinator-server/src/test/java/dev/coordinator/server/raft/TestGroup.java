package dev.coordinator.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.core.NodeImpl;
import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.ClusterMember.MemberState;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.NodePlacement;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.cluster.RosterHolder;
import dev.coordinator.server.cluster.StorageId;
import dev.coordinator.server.membership.NodeInfo;
import dev.coordinator.server.membership.VoterConfiguration;
import dev.coordinator.server.raft.SnapshotFiles.SnapshotMetadata;
import dev.coordinator.server.replication.LogMetrics;
import dev.coordinator.server.replication.ReplicatedLog.Term;
import dev.coordinator.server.tls.ListenerTls;
import dev.coordinator.testing.FreePorts;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Nodes of one Raft group in this process, on loopback. Elections are fast, but a leader that {@link #awaitLeader} has
 * seen outlasts a pause of the machine.
 */
final class TestGroup implements AutoCloseable {

    private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(500);
    private static final Duration TOLERATED_PAUSE = Duration.ofSeconds(5);

    private final String clusterId = UUID.randomUUID().toString();
    private final Time time = new UnpausedTime();
    private final Path root;
    private final long snapshotEntries;
    private final Map<NodeId, HostPort> members = new LinkedHashMap<>();
    private final Map<NodeId, RaftNode> running = new ConcurrentHashMap<>();
    private final Map<NodeId, RecordingStateMachine> recordingStateMachines = new ConcurrentHashMap<>();
    private final Map<NodeId, String> stopped = new ConcurrentHashMap<>();
    private final Map<NodeId, ListenerTls> tls = new ConcurrentHashMap<>();
    private final Set<NodeId> witnesses = ConcurrentHashMap.newKeySet();

    private TestGroup(Path root, long snapshotEntries) {
        this.root = root;
        this.snapshotEntries = snapshotEntries;
    }

    /** Group of named nodes, none started. */
    static TestGroup of(Path root, long snapshotEntries, String... names) throws IOException {
        TestGroup group = named(root, snapshotEntries, names);
        for (NodeId node : group.members.keySet()) {
            DataDirectory.bootstrap(group.folder(node), group.clusterId, node);
        }
        return group;
    }

    /** Group of named nodes that begin with a state, none started. */
    static TestGroup beginningWith(Path root, InitialSnapshot state, String... names) throws IOException {
        TestGroup group = named(root, 1_000, names);
        for (NodeId node : group.members.keySet()) {
            state.bootstrap(group.settings(node), Optional.empty(), Map.of());
        }
        return group;
    }

    /** Group of named nodes without data directories. */
    static TestGroup named(Path root, long snapshotEntries, String... names) throws IOException {
        TestGroup group = new TestGroup(root, snapshotEntries);
        for (String name : names) {
            group.members.put(new NodeId(name), freeAddress());
        }
        return group;
    }

    static TestGroup startedOfThree(Path root, long snapshotEntries) throws IOException {
        TestGroup group = of(root, snapshotEntries, "a", "b", "c");
        for (NodeId node : group.members.keySet()) {
            group.start(node);
        }
        return group;
    }

    static HostPort freeAddress() {
        return new HostPort("127.0.0.1", FreePorts.draw());
    }

    String clusterId() {
        return clusterId;
    }

    Path folder(NodeId node) {
        return root.resolve(node.value());
    }

    /** Adds a member that this group doesn't start. */
    void addUnstartedMember(String name, HostPort address) {
        members.put(new NodeId(name), address);
    }

    /** Creates the folder of a joining node without starting it; the test decides who is a member. */
    StorageId makeJoining(NodeId node) throws IOException {
        StorageId folder = StorageId.random(new SplittableRandom(node.hashCode()));
        DataDirectory.join(folder(node), clusterId, node, folder, Map.of());
        return folder;
    }

    RaftNode start(NodeId node) throws IOException {
        return start(node, rosterHolder());
    }

    RaftNode start(NodeId node, RosterHolder rosterHolder) throws IOException {
        RecordingStateMachine recordingStateMachine = new RecordingStateMachine();
        RaftNode started = RaftNode.start(
                settings(node),
                rosterHolder,
                recordingStateMachine,
                LogMetrics.NONE,
                (why, cause) -> stopped.putIfAbsent(node, why),
                time);
        recordingStateMachines.put(node, recordingStateMachine);
        running.put(node, started);
        return started;
    }

    /** From its next start the node is a witness. */
    void makeWitness(NodeId node) {
        witnesses.add(node);
    }

    /** From its next start the node uses TLS. */
    void enableTls(NodeId node, ListenerTls listener) {
        tls.put(node, listener);
    }

    RaftNodeConfig settings(NodeId node) {
        return new RaftNodeConfig(
                clusterId,
                node,
                folder(node),
                address(node),
                members,
                Optional.ofNullable(tls.get(node)),
                ELECTION_TIMEOUT,
                Duration.ofHours(1),
                snapshotEntries,
                new NodePlacement(Optional.empty(), witnesses.contains(node)),
                false);
    }

    RosterHolder rosterHolder() {
        return new RosterHolder(new Roster(
                1,
                members.entrySet().stream()
                        .map(each -> new ClusterMember(
                                each.getKey(),
                                StorageId.FIRST,
                                new HostPort("127.0.0.2", each.getValue().port()),
                                new HostPort(
                                        each.getValue().host(), each.getValue().port()),
                                MemberState.MEMBER))
                        .toList()));
    }

    void stop(NodeId node) {
        RaftNode leaving = running.remove(node);
        if (leaving != null) {
            expectElectionIfLeading(node);
            stateMachine(node).unblock();
            leaving.close();
        }
    }

    /** Stops a node that chooses no successor, so that the others hold an election. */
    void stopAbruptly(NodeId node) {
        expectElectionIfLeading(node);
        Optional.ofNullable(running.remove(node)).orElseThrow().stop();
    }

    private void expectElectionIfLeading(NodeId node) {
        if (stateMachine(node).leading().isPresent()) {
            members.keySet().forEach(this::expectElection);
        }
    }

    /** Lets the node stand for election as soon as it misses its leader. */
    void expectElection(NodeId node) {
        tolerateSilence(node, ELECTION_TIMEOUT);
    }

    /** Changes no timer, so that heartbeats stay frequent. */
    private void tolerateSilence(NodeId node, Duration silence) {
        jraftNode(node).ifPresent(each -> each.getOptions().setElectionTimeoutMs(Math.toIntExact(silence.toMillis())));
    }

    /** Empty if the node doesn't run. */
    Optional<NodeImpl> jraftNode(NodeId node) {
        return NodeManager.getInstance().getNodesByGroupId(settings(node).group()).stream()
                .filter(each -> PeerAddressResolver.nodeIdOf(each.getNodeId().getPeerId())
                        .equals(Optional.of(node)))
                .map(NodeImpl.class::cast)
                .findFirst();
    }

    /** Stops all nodes at once, so that none waits for a quorum of nodes that stopped before it. */
    void stopAll() {
        running.keySet().parallelStream().forEach(this::stop);
    }

    HostPort address(NodeId node) {
        return Optional.ofNullable(members.get(node)).orElseThrow();
    }

    boolean isRunning(NodeId node) {
        return running.containsKey(node);
    }

    RaftNode node(NodeId node) {
        return Optional.ofNullable(running.get(node)).orElseThrow();
    }

    RecordingStateMachine stateMachine(NodeId node) {
        return Optional.ofNullable(recordingStateMachines.get(node)).orElseThrow();
    }

    Collection<NodeId> members() {
        return List.copyOf(members.keySet());
    }

    Optional<String> whyStopped(NodeId node) {
        return Optional.ofNullable(stopped.get(node));
    }

    /** The only running node that leads according to its state machine, once all running nodes follow it. */
    NodeId awaitLeader() {
        return await().until(this::steadyLeader, Optional::isPresent).orElseThrow();
    }

    private Optional<NodeId> steadyLeader() {
        Optional<NodeId> agreed = agreedLeader();
        if (agreed.isEmpty()) {
            return agreed;
        }
        running.keySet().forEach(node -> tolerateSilence(node, TOLERATED_PAUSE));
        // After a pause it may just be stepping down. isLeader() takes JRaft's lock, so it waits for that decision.
        if (jraftNode(agreed.get()).filter(NodeImpl::isLeader).isPresent()) {
            return agreed;
        }
        running.keySet().forEach(this::expectElection);
        return Optional.empty();
    }

    private Optional<NodeId> agreedLeader() {
        List<NodeId> leading = running.keySet().stream()
                .filter(node -> stateMachine(node).leading().isPresent())
                .toList();
        boolean agreed = leading.size() == 1
                && running.values().stream()
                        .allMatch(node -> node.status().leader().equals(Optional.of(leading.get(0))));
        return agreed ? Optional.of(leading.get(0)) : Optional.empty();
    }

    NodeId someFollower() {
        NodeId leader = awaitLeader();
        return running.keySet().stream()
                .filter(node -> !node.equals(leader))
                .findFirst()
                .orElseThrow();
    }

    TestAppend append(NodeId node, Term term, String entry) {
        TestAppend testAppend = new TestAppend();
        node(node).append(term, entry.getBytes(StandardCharsets.UTF_8), testAppend);
        return testAppend;
    }

    TestAppend appendToLeader(String entry) {
        NodeId leader = awaitLeader();
        return append(leader, stateMachine(leader).leading().orElseThrow(), entry);
    }

    /** Appends {@code count} entries through the leader and waits for all; returns them in order. */
    List<String> appendMany(String prefix, int count) {
        NodeId leader = awaitLeader();
        Term term = stateMachine(leader).leading().orElseThrow();
        List<String> entries = new ArrayList<>();
        List<TestAppend> testAppends = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            entries.add(prefix + i);
            testAppends.add(append(leader, term, prefix + i));
        }
        testAppends.forEach(testAppend -> {
            if (!testAppend.outcome().equals("applied")) {
                throw new IllegalStateException(testAppend.outcome());
            }
        });
        return entries;
    }

    /**
     * Appends enough entries for a snapshot, and waits until the node has one with some of them; returns them in order.
     * Only a later entry triggers a snapshot, and none while the previous one is being finished. So a node that was
     * late gets another entry each second.
     */
    List<String> appendUntilSnapshot(NodeId node, String prefix, int count) {
        long before = running.values().stream()
                .mapToLong(each -> each.status().appliedIndex())
                .max()
                .orElseThrow();
        List<String> entries = appendMany(prefix, count);
        entries.addAll(appendMany(prefix + "due", 1));
        AtomicInteger polls = new AtomicInteger();
        await().pollInterval(Duration.ofMillis(100)).until(() -> {
            boolean isTaken = SnapshotMetadata.latestIndex(folder(node).resolve("snapshot")) > before;
            if (!isTaken && polls.incrementAndGet() % 10 == 0) {
                entries.addAll(appendMany(prefix + "overdue" + polls + "-", 1));
            }
            return isTaken;
        });
        return entries;
    }

    /** Asks until there is an answer: a request waits only briefly for its connection. */
    static NodeInfo awaitNodeInfo(VoterConfiguration asking, HostPort address) {
        return await().until(
                        () -> {
                            CompletableFuture<Optional<NodeInfo>> answer = new CompletableFuture<>();
                            asking.requestNodeInfo(address, answer::complete);
                            return answer.join();
                        },
                        Optional::isPresent)
                .orElseThrow();
    }

    void awaitEverywhere(List<String> entries) {
        running.keySet()
                .forEach(node -> await().untilAsserted(
                                () -> assertThat(stateMachine(node).entries()).isEqualTo(entries)));
    }

    /** Without a handover, for which a leader would wait in vain. */
    @Override
    public void close() {
        recordingStateMachines.values().forEach(RecordingStateMachine::unblock);
        running.keySet().parallelStream().forEach(this::stopAbruptly);
    }
}
