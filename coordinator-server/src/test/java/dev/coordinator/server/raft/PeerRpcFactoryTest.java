package dev.coordinator.server.raft;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.raft.transport.PeerClient;
import dev.coordinator.server.raft.transport.PeerFrameCodec;
import dev.coordinator.server.raft.transport.PeerRpc;
import dev.coordinator.server.raft.transport.PeerRpcMessage.PeerRpcRequest;
import dev.coordinator.server.raft.transport.PeerRpcMessage.PeerRpcResponse;
import dev.coordinator.server.raft.transport.PeerServer;
import dev.coordinator.server.raft.transport.PeerServer.PeerHostVerifier;
import dev.coordinator.server.raft.transport.RecordingReplyCallback;
import dev.coordinator.testing.ManualTime;
import java.io.DataOutputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Raft RPCs between two nodes: order of entries, one end for each request, and no delay from a silent peer. */
final class PeerRpcFactoryTest {

    private static final PingRequest PING =
            PingRequest.newBuilder().setSendTimestamp(1).build();

    private final ManualTime time = new ManualTime();
    private final HostPort there = TestGroup.freeAddress();
    private final PeerServer server =
            new PeerServer(PeerAddressResolver.endpoint(there), Optional.empty(), PeerHostVerifier.ANY, () -> {}, time);
    private final PeerClient client = new PeerClient(time);

    @BeforeAll
    static void prepare() {
        JRaftProcessSetup.prepare("transport-test");
    }

    @AfterEach
    void close() {
        client.shutdown();
        server.shutdown();
    }

    @Test
    void entriesArriveInOrderFromAnyThread() throws Exception {
        int rounds = 2_000;
        List<Long> arrived = new ArrayList<>(); // Added by the single thread of the connection.
        answering(AppendEntriesRequest.class, (call, request) -> {
            arrived.add(request.getPrevLogIndex());
            call.sendResponse(AppendEntriesResponse.newBuilder()
                    .setTerm(1)
                    .setSuccess(true)
                    .build());
        });
        Sequence sequence = new Sequence(rounds);

        for (int round = 0; round < rounds; round++) {
            sequence.askNext(); // While callbacks also send, on another thread.
        }

        assertThat(sequence.allAnswered.await(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        assertThat(arrived).hasSize(2 * rounds).isSorted();
    }

    @Test
    void exceptionAtThePeerEndsTheRequest() throws Exception {
        answering(PeerRpcRequest.class, (call, request) -> {
            throw new IllegalStateException("as the test asked");
        });

        assertThat(ask(new PeerRpcRequest("c", new byte[1]))).isInstanceOf(ErrorResponse.class);
    }

    @Test
    void lostConnectionIsOpenedAgainWithoutARequest() throws Exception {
        Endpoint peer = PeerAddressResolver.endpoint(there);
        answering(PeerRpcRequest.class, (call, request) -> call.getConnection().close());
        time.advance(Duration.ofSeconds(1));
        CompletableFuture<Throwable> failure = new CompletableFuture<>();

        client.invokeAsync(
                peer, new PeerRpcRequest("c", new byte[1]), null, (response, why) -> failure.complete(why), 60_000);

        assertThat(failure).succeedsWithin(PATIENCE).asString().contains("was closed");
        await("a new connection").until(() -> client.checkConnection(peer));
    }

    @Test
    void unsupportedRequestTypeClosesTheConnection() throws Exception {
        answering(PeerRpcRequest.class, (call, request) -> call.sendResponse(PeerRpcResponse.rejected()));
        try (Socket socket = new Socket(there.host(), there.port())) {
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            out.writeInt(5);
            out.writeByte(PeerRpc.GET_FILE.number()); // No handler is registered for it here.
            out.writeInt(1);
            out.flush();

            assertClosed(socket);
        }
    }

    @Test
    void messageWithAnExcessiveLengthIsRejectedAtOnce() throws Exception {
        answering(PeerRpcRequest.class, (call, request) -> call.sendResponse(PeerRpcResponse.rejected()));
        try (Socket socket = new Socket(there.host(), there.port())) {
            new DataOutputStream(socket.getOutputStream()).writeInt(PeerFrameCodec.MAX_BYTES);

            assertClosed(socket);
        }
    }

    private static void assertClosed(Socket socket) throws Exception {
        socket.setSoTimeout((int) PATIENCE.toMillis());
        assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }

    @Test
    void serverListensOnlyOnItsOwnAddress() throws Exception {
        answering(PeerRpcRequest.class, (call, request) -> {});
        try (ServerSocket elsewhere = new ServerSocket()) {
            elsewhere.bind(new InetSocketAddress("127.0.0.2", there.port()));

            assertThat(elsewhere.isBound()).isTrue();
        }
    }

    @Test
    void peerThatDropsConnectionsDoesNotDelayACandidate() throws Exception {
        Endpoint peer = PeerAddressResolver.endpoint(there);
        CompletableFuture<Void> attemptEnds = new CompletableFuture<>();
        client.resolveAddressesWith(address -> {
            if (Thread.currentThread().getName().startsWith("raft-dial")) {
                attemptEnds.join();
            }
            return Optional.of(address);
        });
        try {
            for (int round = 0; round < 5; round++) {
                Future<Duration> waited = CompletableFuture.supplyAsync(time::advanceToNextTimer);

                assertThatExceptionOfType(RemotingException.class)
                        .isThrownBy(() -> client.invokeSync(peer, PING, null, 1000));

                assertThat(waited.get()).hasMillis(50);
                assertThat(client.checkConnection(peer, true)).isFalse();
            }
        } finally {
            attemptEnds.complete(null);
        }
    }

    private Object ask(Object request) throws Exception {
        CompletableFuture<Object> answer = new CompletableFuture<>();
        client.invokeAsync(
                PeerAddressResolver.endpoint(there),
                request,
                null,
                new RecordingReplyCallback(answer),
                PATIENCE.toMillis());
        return answer.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    /** Starts a server with this handler, and connects to it. */
    private <T> void answering(Class<T> requests, BiConsumer<RpcContext, T> handling) throws Exception {
        server.registerProcessor(new RpcProcessor<T>() {
            @Override
            public void handleRequest(RpcContext call, T request) {
                handling.accept(call, request);
            }

            @Override
            public String interest() {
                return requests.getName();
            }
        });
        server.init(null);
        client.connect(PeerAddressResolver.endpoint(there)).get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        assertThat(client.checkConnection(PeerAddressResolver.endpoint(there))).isTrue();
    }

    /** Sends rising numbers, one at a time; every response to one of the first half sends one more. */
    private final class Sequence {

        private final int half;
        private final CountDownLatch allAnswered;
        private int next;

        Sequence(int half) {
            this.half = half;
            this.allAnswered = new CountDownLatch(2 * half);
        }

        synchronized void askNext() {
            Message request = AppendEntriesRequest.newBuilder()
                    .setGroupId("g")
                    .setServerId("a")
                    .setPeerId("b")
                    .setTerm(1)
                    .setPrevLogTerm(1)
                    .setPrevLogIndex(next)
                    .setCommittedIndex(0)
                    .build();
            boolean asksAgain = next < half;
            next++;
            InvokeCallback callback = (answer, failure) -> {
                assertThat(answer).isInstanceOf(AppendEntriesResponse.class);
                if (asksAgain) {
                    askNext();
                }
                allAnswered.countDown();
            };
            try {
                client.invokeAsync(PeerAddressResolver.endpoint(there), request, null, callback, PATIENCE.toMillis());
            } catch (RemotingException notSent) {
                throw new IllegalStateException(notSent);
            }
        }
    }
}
