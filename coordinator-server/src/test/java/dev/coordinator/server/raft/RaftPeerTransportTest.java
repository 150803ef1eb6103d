package dev.coordinator.server.raft;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.util.Endpoint;
import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.ClusterMember.MemberState;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.cluster.RosterHolder;
import dev.coordinator.server.cluster.StorageId;
import dev.coordinator.server.membership.NodeInfo;
import dev.coordinator.server.raft.transport.PeerRpcMessage;
import dev.coordinator.server.raft.transport.PeerServer;
import dev.coordinator.server.raft.transport.PeerServer.PeerHostVerifier;
import dev.coordinator.server.raft.transport.ReplacementNotice;
import dev.coordinator.server.replication.PeerTransport;
import dev.coordinator.server.replication.PeerTransport.PeerCallback;
import dev.coordinator.testing.FullTier;
import dev.coordinator.testing.ManualTime;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Requests between nodes: each ends in exactly one of three ways, and sending never blocks. */
final class RaftPeerTransportTest {

    private static final String CLUSTER = "peer-transport-test";
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");
    private static final NodeId ABSENT = new NodeId("absent");
    private static final Duration LONG = PATIENCE.multipliedBy(2);

    private final ManualTime time = new ManualTime();
    private final HostPort addressOfB = TestGroup.freeAddress();
    private final RosterHolder roster = new RosterHolder(new Roster(
            1,
            List.of(
                    member(A, TestGroup.freeAddress()),
                    member(B, addressOfB),
                    member(ABSENT, TestGroup.freeAddress()))));
    private final RaftPeerTransport a = newTransport(CLUSTER, A);
    private final RaftPeerTransport b = newTransport(CLUSTER, B);
    private final PeerServer serverOfB = new PeerServer(
            PeerAddressResolver.endpoint(addressOfB), Optional.empty(), PeerHostVerifier.ANY, () -> {}, time);

    @BeforeAll
    static void prepare() {
        JRaftProcessSetup.prepare(CLUSTER);
    }

    @BeforeEach
    void startB() {
        b.registerOn(serverOfB, address -> {});
        serverOfB.init(null);
    }

    @AfterEach
    void stop() {
        a.close();
        stopB();
    }

    @Test
    void responseMayBeImmediateOrDelayed() {
        CompletableFuture<PeerTransport.PeerResponder> later = new CompletableFuture<>();
        b.serve((request, response) -> {
            if (request.length == 0) {
                later.complete(response);
            } else {
                response.send(request);
            }
        });

        assertThat(ask(a, B, "hello", LONG)).isEqualTo("answered hello");

        RecordingPeerCallback parked = new RecordingPeerCallback();
        a.send(B, new byte[0], LONG, parked);
        later.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join().send("at last".getBytes(StandardCharsets.UTF_8));
        assertThat(parked.how()).isEqualTo("answered at last");
    }

    @Test
    void firstRequestWaitsForItsConnection() {
        b.serve((request, response) -> response.send(request));

        assertThat(ask(a, B, "hello", LONG)).isEqualTo("answered hello");
    }

    @Test
    void messagesUpToTheLimitAreDelivered() {
        b.serve((request, response) -> response.send(request));
        byte[] largest = new byte[PeerRpcMessage.MAX_BYTES];
        Arrays.fill(largest, (byte) 'x');

        RecordingPeerCallback ending = new RecordingPeerCallback();
        a.send(B, largest, LONG, ending);

        assertThat(ending.how()).hasSize("answered ".length() + largest.length);

        RecordingPeerCallback tooLong = new RecordingPeerCallback();
        a.send(B, new byte[largest.length + 1], LONG, tooLong);
        assertThat(tooLong.how()).isEqualTo("not sent");
    }

    @Test
    void requestToAnUnreachableNodeIsNotSent() {

        assertThat(ask(a, ABSENT, "hello", LONG)).isEqualTo("not sent");
        assertThat(ask(a, new NodeId("unheard-of"), "hello", LONG)).isEqualTo("not sent");
    }

    @Test
    void nodeWithoutAHandlerRejectsRequests() {
        assertThat(ask(a, B, "hello", LONG)).isEqualTo("not sent");
    }

    @Test
    void requestOfAnotherClusterIsRejected() {
        b.serve((request, response) -> response.send(request));
        RaftPeerTransport foreign = newTransport("another", A);

        RecordingPeerCallback ending = new RecordingPeerCallback();
        foreign.send(B, new byte[1], LONG, ending);

        assertThat(ending.how()).isEqualTo("not sent");
        foreign.close();
    }

    @Test
    @FullTier("waits for a timer of Netty's event loop")
    void timeoutAndFailureAreUnknownOutcomes() {
        b.serve((request, response) -> {
            if (request.length > 6) {
                throw new IllegalStateException("as the test asked");
            } else if (request.length == 0) {
                response.send(request);
            }
        });
        assertThat(ask(a, B, "", LONG)).as("connects").isEqualTo("answered ");

        assertThat(ask(a, B, "silent", Duration.ofMillis(300))).isEqualTo("unknown");
        assertThat(ask(a, B, "failing", LONG)).isEqualTo("unknown");
    }

    @Test
    void closingPeerLeavesRequestsUnknown() {
        CompletableFuture<Boolean> arrived = new CompletableFuture<>();
        b.serve((request, response) -> arrived.complete(true));
        RecordingPeerCallback ending = new RecordingPeerCallback();
        a.send(B, new byte[1], LONG, ending);
        assertThat(arrived.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join())
                .isTrue();

        stopB();

        assertThat(ending.how()).isEqualTo("unknown");
    }

    @Test
    void broadcastReachesConnectedNodesWithoutAResponse() throws Exception {
        BlockingQueue<String> received = new LinkedBlockingQueue<>();
        b.serve((request, response) -> {
            received.add(new String(request, StandardCharsets.UTF_8));
            response.send(request);
        });
        assertThat(ask(a, B, "connects", LONG)).isEqualTo("answered connects");

        a.broadcast("news".getBytes(StandardCharsets.UTF_8));
        assertThat(ask(a, B, "and on", LONG)).isEqualTo("answered and on");

        assertThat(List.of(next(received), next(received), next(received)))
                .containsExactlyInAnyOrder("connects", "news", "and on");
    }

    private static String next(BlockingQueue<String> received) throws InterruptedException {
        return requireNonNull(received.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS));
    }

    @Test
    void broadcastToAnUnconnectedNodeIsLostButConnectsForTheNextOne() {
        CompletableFuture<String> received = new CompletableFuture<>();
        b.serve((request, response) -> {
            response.send(request);
            received.complete(new String(request, StandardCharsets.UTF_8));
        });

        a.broadcast("lost".getBytes(StandardCharsets.UTF_8));
        await("the connection").until(() -> a.isConnectedTo(B));
        a.broadcast("news".getBytes(StandardCharsets.UTF_8));

        assertThat(received).succeedsWithin(PATIENCE).isEqualTo("news");
    }

    @Test
    void aReplacementIsBelievedOnlyAtTheAddressOfAVoter() {
        List<Endpoint> sources = new CopyOnWriteArrayList<>();
        a.onReplacement((notice, source) -> sources.add(source));
        HostPort spare = TestGroup.freeAddress();
        PeerServer serverOfSpare = new PeerServer(
                PeerAddressResolver.endpoint(spare), Optional.empty(), PeerHostVerifier.ANY, () -> {}, time);
        b.registerOn(serverOfSpare, address -> {});
        serverOfSpare.announce(new ReplacementNotice(CLUSTER, "new"));
        serverOfSpare.init(null);
        serverOfB.announce(new ReplacementNotice(CLUSTER, "new"));
        try {
            CompletableFuture<Optional<NodeInfo>> info = new CompletableFuture<>();
            a.requestNodeInfo(spare, PATIENCE, info::complete);
            assertThat(info).succeedsWithin(PATIENCE).isEqualTo(Optional.empty());

            assertThat(a.askForReplacement(PATIENCE)).succeedsWithin(PATIENCE);

            assertThat(sources).containsExactly(PeerAddressResolver.endpoint(addressOfB));
        } finally {
            serverOfSpare.shutdown();
        }
    }

    private RaftPeerTransport newTransport(String clusterId, NodeId self) {
        return new RaftPeerTransport(
                clusterId,
                self,
                new PeerAddressResolver(roster),
                Optional.empty(),
                () -> new NodeInfo(self, StorageId.FIRST, 0, false),
                rosterReceiver -> {},
                time);
    }

    private static ClusterMember member(NodeId node, HostPort raft) {
        return new ClusterMember(node, StorageId.FIRST, TestGroup.freeAddress(), raft, MemberState.MEMBER);
    }

    private void stopB() {
        b.close();
        serverOfB.shutdown();
    }

    private static String ask(RaftPeerTransport from, NodeId to, String request, Duration timeout) {
        RecordingPeerCallback ending = new RecordingPeerCallback();
        from.send(to, request.getBytes(StandardCharsets.UTF_8), timeout, ending);
        return ending.how();
    }

    /** Records how a request ended. */
    private static final class RecordingPeerCallback implements PeerCallback {

        private final CompletableFuture<String> how = new CompletableFuture<>();

        @Override
        public void responded(byte[] response) {
            how.complete("answered " + new String(response, StandardCharsets.UTF_8));
        }

        @Override
        public void notSent() {
            how.complete("not sent");
        }

        @Override
        public void outcomeUnknown() {
            how.complete("unknown");
        }

        String how() {
            return how.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
        }
    }
}
