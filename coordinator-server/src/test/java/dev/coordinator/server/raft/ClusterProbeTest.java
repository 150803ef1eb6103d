package dev.coordinator.server.raft;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.StorageId;
import dev.coordinator.server.raft.transport.PeerRpcMessage.PeerRpcRequest;
import dev.coordinator.server.raft.transport.PeerRpcMessage.PeerRpcResponse;
import dev.coordinator.server.raft.transport.PeerServer;
import dev.coordinator.server.replication.PeerTransport;
import dev.coordinator.testing.FullTier;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which nodes may create their first data directory while other nodes of the cluster are running. */
@FullTier("runs Raft nodes, with JRaft's timers")
final class ClusterProbeTest {

    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");
    private static final NodeId C = new NodeId("c");
    private static final Duration SHORT = Duration.ofMillis(1);
    private static final PeerTransport.PeerRequestHandler NOT_ASKED =
            (request, response) -> response.send(new byte[] {7});

    @TempDir
    Path root;

    @Test
    void newNodeMayStartAfterTheOthersHaveElectedALeader() throws Exception {
        try (TestGroup group = aAndB()) {
            ClusterProbe.answerProbes(group.node(A).peers(), node -> Optional.of(false))
                    .serve(NOT_ASKED);
            ClusterProbe.answerProbes(group.node(B).peers(), node -> Optional.of(false))
                    .serve(NOT_ASKED);

            assertThat(objection(group)).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"9, 5, true", "10, 5, false", "1, 0, false"})
    void nodeThatHasRunFindsAnotherOfAReleaseThatIsTooOld(int rules, long lastLogIndex, boolean isFound)
            throws Exception {
        try (TestGroup group = TestGroup.of(root, 1_000, "a", "b")) {
            ClusterProbe probe = new ClusterProbe(group.settings(A), 0, Time.system());
            PeerServer other = respondWith(
                    group.address(B), "b " + StorageId.FIRST + " " + lastLogIndex + " ready rules=" + rules);
            try {
                assertThat(probe.findTooOldNodes()).as("before its first start").isEmpty();
                group.start(A);
                group.stop(A);

                assertThat(probe.findTooOldNodes()).isEqualTo(isFound ? List.of(B) : List.of());
            } finally {
                other.shutdown();
            }
        }
    }

    private static PeerServer respondWith(HostPort address, String nodeInfo) {
        PeerServer server =
                PeerServer.withoutDataDirectory(PeerAddressResolver.endpoint(address), Optional.empty(), Time.system());
        server.registerProcessor(new RpcProcessor<PeerRpcRequest>() {
            @Override
            public void handleRequest(RpcContext context, PeerRpcRequest request) {
                context.sendResponse(PeerRpcResponse.handled(nodeInfo.getBytes(StandardCharsets.UTF_8)));
            }

            @Override
            public String interest() {
                return PeerRpcRequest.class.getName();
            }
        });
        server.init(null);
        return server;
    }

    @Test
    void nodeThatRanBeforeIsRejectedWithInstructionsForALostDisk() throws Exception {
        try (TestGroup group = aAndB()) {
            ClusterProbe.answerProbes(group.node(A).peers(), node -> Optional.of(node.equals(C)))
                    .serve(NOT_ASKED);
            ClusterProbe.answerProbes(group.node(B).peers(), node -> Optional.of(node.equals(C)))
                    .serve(NOT_ASKED);

            assertThat(objection(group).orElseThrow())
                    .contains(
                            "is running",
                            "node c already had a data directory",
                            "\"Replace a node\"",
                            "install FILE --join",
                            "replace c c --api HOST:PORT --raft 127.0.0.1:");
        }
    }

    /** After a restart of all nodes, the state is read again only when there is a leader. */
    @Test
    void nodeThatHasNotAppliedItsLogCannotConfirmThatANodeIsNew() throws Exception {
        try (TestGroup group = aAndB()) {
            ClusterProbe.answerProbes(group.node(A).peers(), node -> Optional.empty())
                    .serve(NOT_ASKED);
            ClusterProbe.answerProbes(group.node(B).peers(), node -> Optional.of(false))
                    .serve(NOT_ASKED);

            assertThat(new ClusterProbe(group.settings(C), 0, Duration.ofSeconds(1), Time.system())
                            .findReasonNotToBootstrap(false))
                    .isPresent();
        }
    }

    @Test
    void nodesOfOlderReleasesCountAsIfTheNodeHadRun() throws Exception {
        try (TestGroup group = aAndB()) {
            group.node(A).peers().serve(NOT_ASKED);
            group.node(B).peers().serve(NOT_ASKED);

            assertThat(objection(group)).isPresent();
        }
    }

    /** The log of the one node that responds may lack what the two others decided. */
    @Test
    void minorityCannotConfirmThatANodeIsNew() throws Exception {
        try (TestGroup group = aAndB()) {
            group.appendMany("entry", 3);
            ClusterProbe.answerProbes(group.node(A).peers(), node -> Optional.of(false))
                    .serve(NOT_ASKED);
            group.stop(B);

            assertThat(objection(group).orElseThrow()).contains("only [a] responded");
        }
    }

    @Test
    void unresponsiveNodeDelaysTheStartUnlessTheOperatorOverrides() throws Exception {
        try (TestGroup group = TestGroup.of(root, 1_000_000, "a", "b", "c");
                ServerSocket hung = new ServerSocket(group.address(A).port(), 9, InetAddress.getLoopbackAddress())) {
            assertThat(hung.isBound()).isTrue();
            ClusterProbe probe = new ClusterProbe(group.settings(C), 0, SHORT, Time.system());

            assertThat(probe.findReasonNotToBootstrap(false).orElseThrow())
                    .contains("something listens at " + group.address(A), "--even-if-others-answer");
            assertThat(probe.findReasonNotToBootstrap(true)).isEmpty();
        }
    }

    @Test
    void firstNodeOfAClusterMayStart() throws Exception {
        try (TestGroup group = TestGroup.of(root, 1_000_000, "a", "b", "c")) {
            assertThat(ClusterProbe.anyNodeListens(group.settings(C))).isFalse();
        }
    }

    /** Without waiting for the others, a node that lost its data while they were stopped would start again. */
    @Test
    void nodesOfANewClusterWaitForEachOther() throws Exception {
        try (TestGroup group = TestGroup.named(root, 1_000_000, "a", "b", "c")) {
            List<String> reasons = new CopyOnWriteArrayList<>();
            CompletableFuture<Void> a = startWhenPermitted(group, A, reasons::add);
            CompletableFuture<Void> b = startWhenPermitted(group, B, reasons::add);
            await().until(() -> reasons.stream().anyMatch(reason -> reason.contains("but only [b] did")));
            assertThat(a).isNotDone();
            assertThat(b).isNotDone();

            startWhenPermitted(group, C, reason -> {}).get(PATIENCE.toSeconds(), TimeUnit.SECONDS);

            a.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            b.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            group.awaitLeader();
        }
    }

    @Test
    void waitEndsWhenAnOperatorCreatesADirectory() throws Exception {
        try (TestGroup group = TestGroup.named(root, 1_000_000, "a", "b", "c")) {
            new ClusterProbe(group.settings(C), 0, Time.system()).awaitPermission(reason -> {
                assertThat(reason).contains("2 must respond");
                makeJoining(group, C);
            });
        }
    }

    private static CompletableFuture<Void> startWhenPermitted(TestGroup group, NodeId node, Consumer<String> reporter) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        new ClusterProbe(group.settings(node), 0, Time.system()).awaitPermission(reporter);
                        DataDirectory.bootstrap(group.folder(node), group.clusterId(), node);
                        ClusterProbe.answerProbes(group.start(node).peers(), other -> Optional.of(false))
                                .serve(NOT_ASKED);
                    } catch (IOException | InterruptedException failed) {
                        throw new CompletionException(failed);
                    }
                },
                task -> new Thread(task).start()); // The common pool may have only one thread.
    }

    private static void makeJoining(TestGroup group, NodeId node) {
        try {
            group.makeJoining(node);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private TestGroup aAndB() throws IOException {
        TestGroup group = TestGroup.of(root, 1_000_000, "a", "b", "c");
        group.start(A);
        group.start(B);
        group.awaitLeader();
        // A node reports the last sample of its status.
        await().until(() -> group.node(A).status().lastLogIndex() > 0
                && group.node(B).status().lastLogIndex() > 0);
        return group;
    }

    private static Optional<String> objection(TestGroup group) throws InterruptedException {
        return new ClusterProbe(group.settings(C), 0, Time.system()).findReasonNotToBootstrap(false);
    }
}
