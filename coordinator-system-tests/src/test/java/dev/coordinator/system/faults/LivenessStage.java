package dev.coordinator.system.faults;

import static java.util.function.Predicate.not;

import dev.coordinator.server.tls.TestAuthority;
import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.system.harness.ServerProcess;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.ClusterOperationsServiceGrpc;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.Node;
import dev.coordinator.v1.NodeStanding;
import dev.coordinator.v1.RemoveNodeRequest;
import dev.coordinator.v1.TransferLeadershipRequest;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Nodes of the liveness mode, each on its own host, with TLS between them and default timeouts. One instance checks in
 * at all of them, five times a second.
 */
final class LivenessStage extends NodeStage {

    private static final String POOL = "liveness";
    private static final Duration PROBE_PAUSE = Duration.ofMillis(200);

    /** More than a new voter may lack. */
    private static final int MANY_ENTRIES = 120;

    final int subject;
    final NodeCluster nodes;

    /**
     * What can't change while the nodes run.
     *
     * @param hosts number of nodes; the last is the subject
     * @param takesSnapshots as often as possible, or else never
     */
    record Layout(int hosts, boolean takesSnapshots, boolean subjectIsEarlier, boolean othersAreEarlier) {

        boolean isEarlier(int node) {
            return node == hosts - 1 ? subjectIsEarlier : othersAreEarlier;
        }
    }

    /** Thrown if a case didn't reach its state, because a pause of the machine has caused an election. */
    static final class DisturbedException extends RuntimeException {

        private static final long serialVersionUID = 1;

        DisturbedException(String message) {
            super(message);
        }
    }

    LivenessStage(Path folder, Path release, Layout layout) throws IOException, InterruptedException {
        super(folder, layout.hosts(), Optional.of(new Network(folder, numbers(layout.hosts()), 0)));
        subject = layout.hosts() - 1;
        boolean isMixed = layout.subjectIsEarlier() || layout.othersAreEarlier();
        // A cluster that this release creates has the latest lease rules, which the earlier one may not know.
        AtomicBoolean allAreEarlier = new AtomicBoolean(isMixed);
        nodes = spec(node -> new NodeLaunch(
                        allAreEarlier.get() || layout.isEarlier(node) ? Stage.earlierRelease() : release,
                        List.of(),
                        patients.get(node).debuggerOption() + " " + SHORT_LIFE))
                .withRaftTls(new TestAuthority("Liveness"))
                .withRaft("snapshot_interval: " + (layout.takesSnapshots() ? "10s" : "24h"))
                .ofRelease(isMixed ? Stage.earlierRelease() : ServerProcess.THIS_RELEASE)
                .start(folder);
        startProbes(HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build(), node -> POOL, PROBE_PAUSE);
        if (isMixed) {
            awaitCheckIns(all);
            allAreEarlier.set(false);
            restart(all.stream().filter(node -> !layout.isEarlier(node)).toList());
        }
    }

    @Override
    NodeCluster nodes() {
        return nodes;
    }

    private void restart(List<Integer> some) throws InterruptedException {
        for (int node : some) {
            nodes.node(node).kill();
        }
        awaitCheckIns(all);
    }

    /** Epoch of the instance that the probes keep alive. */
    long epoch(int askedNode) {
        return LeaseServiceGrpc.newBlockingStub(nodes.channel(askedNode))
                .checkIn(CheckInRequest.newBuilder()
                        .setPool(POOL)
                        .setInstanceId("a")
                        .build())
                .getEpoch();
    }

    /**
     * Undoes what the last case did to the subject. Returns the leader, which is not the subject, when all nodes serve
     * and have its log.
     */
    int restoreHealth() throws IOException, InterruptedException {
        awaitCheckIns(all.subList(0, subject));
        NodeStanding standing = Threads.awaiting("the end of a removal")
                .until(() -> standing(subject, awaitAnyLeader()), not(NodeStanding.NODE_STANDING_LEAVING::equals));
        if (standing == NodeStanding.NODE_STANDING_UNSPECIFIED) {
            startEmpty(subject);
            add(subject);
        }
        if (status(subject).getDraining()) {
            operate("cluster", "drain", "n" + subject, "--undo");
        }
        awaitCheckIns(all);
        if (nodes.awaitLeader() == subject) {
            operate("cluster", "transfer-leader");
        }
        int leader = nodes.awaitLeader();
        nodes.awaitCaughtUp();
        Threads.waitFor(
                "all voters",
                () -> all.stream().allMatch(node -> standing(node, leader) == NodeStanding.NODE_STANDING_MEMBER));
        require(leader != subject, "the subject leads");
        return leader;
    }

    /** A sick node may stop itself shortly after its repair. It is started again, as systemd would do. */
    private void awaitCheckIns(List<Integer> some) {
        BooleanSupplier serve = checkInsSinceNow(some);
        Threads.waitFor("check-ins at " + some, () -> {
            nodes.launchMissing();
            return serve.getAsBoolean();
        });
    }

    /** Whether each of these nodes has answered a check-in that was sent after this call. */
    BooleanSupplier checkInsSinceNow(List<Integer> some) {
        List<Long> before = all.stream().map(node -> probe(node).answered()).toList();
        return () -> some.stream().allMatch(node -> probe(node).answered() > before.get(node) + 1);
    }

    /** A node that was removed follows no leader, so this doesn't wait for agreement. */
    private int awaitAnyLeader() {
        return Threads.awaiting("a leader")
                .until(() -> leaderAmong(all).map(NodeStage::numberOf), Optional::isPresent)
                .orElseThrow();
    }

    /** Whether no node has begun a term since this one. */
    boolean isLatestTerm(long term) {
        return all.stream().allMatch(node -> status(node).getTerm() <= term);
    }

    /** {@code UNSPECIFIED} if the asked node doesn't list it. */
    NodeStanding standing(int node, int askedNode) {
        return status(askedNode).getNodesList().stream()
                .filter(listed -> listed.getNodeId().equals("n" + node))
                .map(Node::getStanding)
                .findFirst()
                .orElse(NodeStanding.NODE_STANDING_UNSPECIFIED);
    }

    void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new DisturbedException(otherwise);
        }
    }

    /** Waits for something that only this leader can bring about. */
    void awaitUndisturbed(String what, int leader, BooleanSupplier condition) {
        long term = status(leader).getTerm();
        Threads.waitFor(what, () -> condition.getAsBoolean() || hasAnotherTerm(term, leader));
        require(condition.getAsBoolean(), "an election came before " + what);
    }

    private boolean hasAnotherTerm(long term, int node) {
        return nodes.status(node).filter(status -> status.getTerm() != term).isPresent();
    }

    void appendManyEntries(int leader) {
        long before = status(leader).getLastLogIndex();
        Threads.awaiting("many entries").pollInterval(Duration.ofMillis(1)).until(() -> {
            IntStream.range(0, 10).forEach(each -> epoch(leader));
            return status(leader).getLastLogIndex() > before + MANY_ENTRIES;
        });
    }

    /** Appends an entry, and doesn't wait for a quorum. */
    void appendEntry(int leader) {
        var _ = LeaseServiceGrpc.newFutureStub(nodes.rawChannel(leader))
                .withDeadlineAfter(1, TimeUnit.SECONDS)
                .checkIn(CheckInRequest.newBuilder()
                        .setPool(POOL)
                        .setInstanceId("a")
                        .build());
    }

    void beginTransfer(int leader, int successor) {
        try {
            ClusterOperationsServiceGrpc.newBlockingStub(nodes.rawChannel(leader))
                    .transferLeadership(TransferLeadershipRequest.newBuilder()
                            .setTo("n" + successor)
                            .build());
        } catch (StatusRuntimeException rejected) {
            throw new DisturbedException("the transfer did not begin: " + rejected);
        }
    }

    void beginToRemove(int node, int leader) {
        try {
            ClusterOperationsServiceGrpc.newBlockingStub(nodes.rawChannel(leader))
                    .removeNode(
                            RemoveNodeRequest.newBuilder().setNodeId("n" + node).build());
        } catch (StatusRuntimeException rejected) {
            throw new DisturbedException("the removal did not begin: " + rejected);
        }
    }

    void remove(int node, int leader) {
        beginToRemove(node, leader);
        awaitUndisturbed("the removal", leader, () -> standing(node, leader) == NodeStanding.NODE_STANDING_UNSPECIFIED);
    }

    /** Starts a node again with an empty data directory, so that it can be added. */
    void startEmpty(int node) throws IOException, InterruptedException {
        nodes.kill(node);
        Shell.run(nodes.node(node).data(), "find . -mindepth 1 -delete");
        nodes.prepareToJoin(node);
        nodes.startAgain(node);
        status(node);
    }

    void add(int node, String... options) {
        List<String> arguments = new ArrayList<>(
                List.of("cluster", "add", "n" + node, "--api", nodes.api(node), "--raft", nodes.raft(node)));
        arguments.addAll(List.of(options));
        operate(arguments.toArray(String[]::new));
    }

    /** Also starts the nodes that have stopped. */
    @Override
    void repair() throws Exception {
        super.repair();
        nodes.launchMissing();
    }
}
