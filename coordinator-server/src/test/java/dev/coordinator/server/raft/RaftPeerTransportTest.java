package dev.coordinator.server.raft;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.StorageId;
import dev.coordinator.server.membership.NodeInfo;
import dev.coordinator.server.raft.transport.PeerRpcMessage;
import dev.coordinator.server.replication.PeerTransport;
import dev.coordinator.server.replication.PeerTransport.PeerCallback;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests between nodes: each ends in exactly one of three ways, and sending never blocks. */
final class RaftPeerTransportTest {

    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");
    private static final NodeId ABSENT = new NodeId("absent");
    private static final Duration LONG = Duration.ofSeconds(20);

    @TempDir
    Path root;

    @Test
    void responseMayBeImmediateOrDelayed() throws IOException {
        try (TestGroup group = connected()) {
            CompletableFuture<PeerTransport.PeerResponder> later = new CompletableFuture<>();
            group.node(B).peers().serve((request, response) -> {
                if (request.length == 0) {
                    later.complete(response);
                } else {
                    response.send(request);
                }
            });

            assertThat(ask(group.node(A), B, "hello", LONG)).isEqualTo("answered hello");

            RecordingPeerCallback parked = new RecordingPeerCallback();
            group.node(A).peers().send(B, new byte[0], LONG, parked);
            later.orTimeout(20, TimeUnit.SECONDS).join().send("at last".getBytes(StandardCharsets.UTF_8));
            assertThat(parked.how()).isEqualTo("answered at last");
        }
    }

    /** Each attempt has a new transport. */
    @Test
    void firstRequestWaitsForItsConnection() throws IOException {
        try (TestGroup group = twoOfThree()) {
            group.node(B).peers().serve((request, response) -> response.send(request));

            TestGroup.awaitFromNow().untilAsserted(() -> {
                RaftPeerTransport unconnected = newTransport(group, group.clusterId());
                RecordingPeerCallback ending = new RecordingPeerCallback();
                unconnected.send(B, "hello".getBytes(StandardCharsets.UTF_8), LONG, ending);
                String how = ending.how();
                unconnected.close();
                assertThat(how).isEqualTo("answered hello");
            });
        }
    }

    @Test
    void messagesUpToTheLimitAreDelivered() throws IOException {
        try (TestGroup group = connected()) {
            group.node(B).peers().serve((request, response) -> response.send(request));
            byte[] largest = new byte[PeerRpcMessage.MAX_BYTES];
            Arrays.fill(largest, (byte) 'x');

            RecordingPeerCallback ending = new RecordingPeerCallback();
            group.node(A).peers().send(B, largest, LONG, ending);

            assertThat(ending.how()).hasSize("answered ".length() + largest.length);

            RecordingPeerCallback tooLong = new RecordingPeerCallback();
            group.node(A).peers().send(B, new byte[largest.length + 1], LONG, tooLong);
            assertThat(tooLong.how()).isEqualTo("not sent");
        }
    }

    @Test
    void requestToAnUnreachableNodeIsNotSent() throws IOException {
        try (TestGroup group = connected()) {
            long before = System.nanoTime();

            assertThat(ask(group.node(A), ABSENT, "hello", LONG)).isEqualTo("not sent");
            assertThat(ask(group.node(A), new NodeId("unheard-of"), "hello", LONG))
                    .isEqualTo("not sent");

            assertThat(Duration.ofNanos(System.nanoTime() - before)).isLessThan(Duration.ofSeconds(5));
        }
    }

    @Test
    void nodeWithoutAHandlerRejectsRequests() throws IOException {
        try (TestGroup group = connected()) {
            assertThat(ask(group.node(A), B, "hello", LONG)).isEqualTo("not sent");
        }
    }

    @Test
    void requestOfAnotherClusterIsRejected() throws IOException {
        try (TestGroup group = connected()) {
            group.node(B).peers().serve((request, response) -> response.send(request));
            RaftPeerTransport foreign = newTransport(group, "another");

            RecordingPeerCallback ending = new RecordingPeerCallback();
            foreign.send(B, new byte[1], LONG, ending);

            assertThat(ending.how()).isEqualTo("not sent");
            foreign.close();
        }
    }

    @Test
    void timeoutAndFailureAreUnknownOutcomes() throws IOException {
        try (TestGroup group = connected()) {
            group.node(B).peers().serve((request, response) -> {
                if (request.length > 6) {
                    throw new IllegalStateException("as the test asked");
                } else if (request.length == 0) {
                    response.send(request);
                }
            });
            assertThat(ask(group.node(A), B, "", LONG)).as("connects").isEqualTo("answered ");

            assertThat(ask(group.node(A), B, "silent", Duration.ofMillis(300))).isEqualTo("unknown");
            assertThat(ask(group.node(A), B, "failing", LONG)).isEqualTo("unknown");
        }
    }

    @Test
    void closingPeerLeavesRequestsUnknown() throws IOException {
        try (TestGroup group = connected()) {
            CompletableFuture<Boolean> arrived = new CompletableFuture<>();
            group.node(B).peers().serve((request, response) -> arrived.complete(true));
            RecordingPeerCallback ending = new RecordingPeerCallback();
            group.node(A).peers().send(B, new byte[1], LONG, ending);
            assertThat(arrived.orTimeout(20, TimeUnit.SECONDS).join()).isTrue();

            group.stop(B);

            assertThat(ending.how()).isEqualTo("unknown");
        }
    }

    @Test
    void broadcastReachesConnectedNodesWithoutAResponse() throws Exception {
        try (TestGroup group = connected()) {
            BlockingQueue<String> received = new LinkedBlockingQueue<>();
            group.node(B).peers().serve((request, response) -> {
                received.add(new String(request, StandardCharsets.UTF_8));
                response.send(request);
            });
            assertThat(ask(group.node(A), B, "connects", LONG)).isEqualTo("answered connects");

            group.node(A).peers().broadcast("news".getBytes(StandardCharsets.UTF_8));
            assertThat(ask(group.node(A), B, "and on", LONG)).isEqualTo("answered and on");

            assertThat(List.of(next(received), next(received), next(received)))
                    .containsExactlyInAnyOrder("connects", "news", "and on");
        }
    }

    private static String next(BlockingQueue<String> received) throws InterruptedException {
        return requireNonNull(received.poll(20, TimeUnit.SECONDS));
    }

    @Test
    void broadcastConnectsToAnUnconnectedNode() throws IOException {
        try (TestGroup group = twoOfThree()) {
            CompletableFuture<String> received = new CompletableFuture<>();
            group.node(B).peers().serve((request, response) -> {
                response.send(request);
                received.complete(new String(request, StandardCharsets.UTF_8));
            });

            await().atMost(LONG).until(() -> {
                group.node(A).peers().broadcast("news".getBytes(StandardCharsets.UTF_8));
                return received.isDone();
            });

            assertThat(received.join()).isEqualTo("news");
        }
    }

    /** A request waits only briefly for its connection, and is not sent if the machine pauses. */
    private TestGroup connected() throws IOException {
        TestGroup group = twoOfThree();
        TestGroup.awaitNodeInfo(group.node(A).voterConfiguration(), group.address(B));
        return group;
    }

    private static RaftPeerTransport newTransport(TestGroup group, String clusterId) {
        return new RaftPeerTransport(
                clusterId,
                A,
                new PeerAddressResolver(group.rosterHolder()),
                Optional.empty(),
                () -> new NodeInfo(A, StorageId.FIRST, 0, false),
                rosterReceiver -> {});
    }

    private TestGroup twoOfThree() throws IOException {
        TestGroup group = TestGroup.of(root, 1_000_000, "a", "b", "absent");
        group.start(A);
        group.start(B);
        return group;
    }

    private static String ask(RaftNode from, NodeId to, String request, Duration timeout) {
        RecordingPeerCallback ending = new RecordingPeerCallback();
        from.peers().send(to, request.getBytes(StandardCharsets.UTF_8), timeout, ending);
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
            return how.orTimeout(30, TimeUnit.SECONDS).join();
        }
    }
}
