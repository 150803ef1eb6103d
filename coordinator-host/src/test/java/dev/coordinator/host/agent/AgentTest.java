package dev.coordinator.host.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import dev.coordinator.client.Endpoint;
import dev.coordinator.client.internal.ErrorDetails;
import dev.coordinator.client.token.ClientToken;
import dev.coordinator.command.FakeNode;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.common.net.TcpListenAddress;
import dev.coordinator.common.net.UnixListenAddress;
import dev.coordinator.gateway.http.CallerHeaders;
import dev.coordinator.host.agent.AgentListeners.ListenAddresses;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.testing.Timeouts;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.CheckpointWrite;
import dev.coordinator.v1.GetPoolResponse;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.LeaveRequest;
import dev.coordinator.v1.LeaveResponse;
import dev.coordinator.v1.Nudge;
import dev.coordinator.v1.NudgeReason;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.Primary;
import dev.coordinator.v1.ProcessIdentity;
import dev.coordinator.v1.Role;
import dev.coordinator.v1.SessionRequest;
import dev.coordinator.v1.SessionResponse;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The agent between programs of its host and fake nodes. */
final class AgentTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @TempDir
    private Path directory;

    private final ManualTime time = new ManualTime();
    private final List<AutoCloseable> open = new ArrayList<>();
    private final List<String> messages = new CopyOnWriteArrayList<>();
    private final HttpClient http =
            HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).build();

    private Optional<String> site = Optional.empty();

    private final BlockingQueue<Runnable> exits = new LinkedBlockingQueue<>();
    private final List<Integer> watchedPids = new CopyOnWriteArrayList<>();

    /** Every peer is process 42. */
    private final ProcessMonitor monitor = new ProcessMonitor() {
        @Override
        public int peerOf(io.netty.channel.Channel connection) {
            return 42;
        }

        @Override
        public ExitSubscription watch(int pid, ProcessIdentity stated, Runnable onExit) {
            watchedPids.add(pid);
            exits.add(onExit);
            return () -> {};
        }

        @Override
        public void close() {}
    };

    @Test
    void theExitOfAProcessWithASessionIsReportedAsALeave() throws Exception {
        FakeCluster cluster = opened(new FakeCluster());
        BlockingQueue<LeaveRequest> leaves = new LinkedBlockingQueue<>();
        cluster.node.answers(LeaseServiceGrpc.getLeaveMethod(), leave -> {
            leaves.add(leave);
            return LeaveResponse.getDefaultInstance();
        });
        agent(cluster.node.address());
        BlockingQueue<SessionResponse> received = new LinkedBlockingQueue<>();
        SessionRequest.Builder request = FakeCluster.firstCheckIn(1, "a").toBuilder();
        request.getCheckInBuilder().getEndsWithProcessBuilder().setPid(42);

        session(received).onNext(request.build());

        assertThat(received.take().getCheckIn().getProcessWatch().getWatching()).isTrue();
        assertThat(messages).contains("watching process 42 of instance a of pool billing");
        assertThat(cluster.sessionRequests.get(0).getCheckIn().hasEndsWithProcess())
                .isFalse();
        exits.take().run();
        assertThat(leaves.take())
                .extracting(LeaveRequest::getIncarnation, LeaveRequest::getSeq, LeaveRequest::getProcessDied)
                .containsExactly(9L, Long.MAX_VALUE, true);
    }

    @Test
    void theReportOfAnExitIsRepeatedUntilTheClusterAnswers() throws Exception {
        FakeCluster cluster = opened(new FakeCluster());
        List<LeaveRequest> leaves = new CopyOnWriteArrayList<>();
        cluster.node.refuses(
                LeaseServiceGrpc.getLeaveMethod(),
                FakeNode.refusal(Code.UNAVAILABLE, "no leader", FakeNode.reason("NO_LEADER")));
        agent(cluster.node.address());
        lease().checkIn(declaringCheckIn("a"));

        exits.take().run();
        advanceUntilMessage("can't report that yet, and keeps trying");
        time.advance(Duration.ofHours(1));
        cluster.node.answers(LeaseServiceGrpc.getLeaveMethod(), leave -> {
            leaves.add(leave);
            return LeaveResponse.newBuilder().setEndedEpoch(5).build();
        });

        advanceUntilMessage("has exited: ended its lease, epoch 5");
        assertThat(leaves).extracting(LeaveRequest::getIncarnation).containsOnly(9L);
    }

    @Test
    void theNudgeOfADesignatedInstanceEndsItsLongPoll() throws Exception {
        FakeCluster cluster = opened(new FakeCluster((request, down) -> {
            down.onNext(FakeCluster.standby(request).toBuilder()
                    .mergeCheckIn(CheckInResponse.newBuilder()
                            .setPrimary(Primary.newBuilder().setInstanceId("a"))
                            .build())
                    .build());
            down.onNext(SessionResponse.newBuilder()
                    .setNudge(Nudge.newBuilder()
                            .setPool("billing")
                            .setInstanceId("b")
                            .setReason(NudgeReason.NUDGE_REASON_DESIGNATED))
                    .build());
        }));

        HttpResponse<String> called =
                post(agent(cluster.node.address()), "/v1/pools/billing/instances/b:checkIn?wait=60s");

        assertThat(called.body())
                .contains("ROLE_STANDBY", "\"nextCheckInMs\":\"50\"")
                .doesNotContain("\"primary\"");
    }

    private void advanceUntilMessage(String text) {
        await().until(() -> {
            time.advance(Duration.ofMillis(100));
            return messages.stream().anyMatch(message -> message.contains(text));
        });
    }

    @Test
    void aCallerCannotNameItsProcessInAHeader() throws Exception {
        Agent agent = agent(opened(new FakeCluster()).node.address());
        Metadata headers = new Metadata();
        headers.put(CallerHeaders.PEER_PROCESS, "7");
        String body = "{\"incarnation\": \"9\", \"seq\": \"1\", \"endsWithProcess\": {\"pid\": 7}}";

        lease().withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .checkIn(declaringCheckIn("a"));
        HttpResponse<String> byTcp = http.send(
                request(agent, "/v1/pools/billing/instances/b:checkIn")
                        .header(CallerHeaders.PEER_PROCESS.name(), "7")
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());

        assertThat(byTcp.body()).contains("a TCP connection doesn");
        assertThat(watchedPids).containsExactly(42);
    }

    private static CheckInRequest declaringCheckIn(String instance) {
        return FakeCluster.checkIn(instance, 1).toBuilder()
                .setEndsWithProcess(ProcessIdentity.newBuilder().setPid(42))
                .build();
    }

    @AfterEach
    void close() throws Exception {
        for (int last = open.size() - 1; last >= 0; last--) {
            open.get(last).close();
        }
    }

    @Test
    void allInstancesShareOneSessionWhateverTheirProtocol() throws Exception {
        FakeCluster cluster = opened(new FakeCluster());
        Agent agent = agent(cluster.node.address());

        HttpResponse<String> byHttp = post(agent, "/v1/pools/billing/instances/a:checkIn");
        CheckInResponse byGrpc = lease().checkIn(FakeCluster.checkIn("b", 5));

        assertThat(byHttp.statusCode()).isEqualTo(200);
        assertThat(byHttp.body()).contains("\"role\":\"ROLE_STANDBY\"");
        assertThat(byGrpc.getSeq()).isEqualTo(5);
        assertThat(cluster.sessions).hasSize(1);
        assertThat(cluster.sessionRequests)
                .extracting(request -> request.getCheckIn().getInstanceId())
                .containsExactly("a", "b");
    }

    @Test
    void unchangedCheckInsAreSentAsRenewals() throws Exception {
        FakeCluster cluster = opened(new FakeCluster());
        agent(cluster.node.address());

        lease().checkIn(FakeCluster.checkIn("a", 1));
        lease().checkIn(FakeCluster.checkIn("a", 2));
        lease().checkIn(FakeCluster.checkIn("a", 3).toBuilder().setPriority(4).build());

        assertThat(cluster.sessionRequests.get(1).getRenewal().getHandle()).isEqualTo(FakeCluster.HANDLE);
        assertThat(cluster.sessionRequests.get(1).getRenewal().getSeq()).isEqualTo(2);
        assertThat(cluster.sessionRequests.get(1).getRenewal().hasHoldingEpoch())
                .isTrue();
        assertThat(cluster.sessionRequests.get(2).getCheckIn().getPriority()).isEqualTo(4);
    }

    @Test
    void theNodeLearnsTheTimeoutThatACallerStatesInItsSession() throws Exception {
        FakeCluster cluster = opened(new FakeCluster());
        agent(cluster.node.address());
        BlockingQueue<SessionResponse> received = new LinkedBlockingQueue<>();
        var session = session(received);

        session.onNext(
                FakeCluster.firstCheckIn(1, "a").toBuilder().setTimeoutMs(300).build());
        received.take();
        for (int timeoutMillis : new int[] {5_000, 0}) {
            SessionRequest.Builder renewal =
                    SessionRequest.newBuilder().setId(2).setTimeoutMs(timeoutMillis);
            renewal.getRenewalBuilder().setHandle(FakeCluster.HANDLE);
            session.onNext(renewal.build());
            received.take();
        }

        assertThat(cluster.sessionRequests)
                .extracting(SessionRequest::getTimeoutMs)
                .containsExactly(300, 5_000, 0);
    }

    @Test
    void ofSingleCallsOnlyALongPollIsKnownToWait() throws Exception {
        // The grant ends a long poll at once.
        FakeCluster cluster =
                opened(new FakeCluster((request, down) -> down.onNext(FakeCluster.standby(request).toBuilder()
                        .mergeCheckIn(CheckInResponse.newBuilder()
                                .setRole(Role.ROLE_PRIMARY)
                                .build())
                        .build())));
        Agent agent = agent(cluster.node.address());
        Metadata forged = new Metadata();
        forged.put(Metadata.Key.of("coordinator-http-patience", Metadata.ASCII_STRING_MARSHALLER), "ROUTINE");

        for (String query : List.of("?wait=5s", "?wait=5s", "?wait=4s", "")) {
            post(agent, "/v1/pools/billing/instances/b:checkIn" + query);
        }
        lease().withDeadlineAfter(1, TimeUnit.MINUTES).checkIn(FakeCluster.checkIn("a", 1));
        lease().withInterceptors(MetadataUtils.newAttachHeadersInterceptor(forged))
                .checkIn(FakeCluster.checkIn("a", 2));

        assertThat(cluster.sessionRequests.get(1).hasRenewal()).isTrue();
        assertThat(cluster.sessionRequests)
                .extracting(SessionRequest::getTimeoutMs)
                .containsExactly(3_000, 3_000, 0, 0, 0, 0);
    }

    @Test
    void aRepeatedWriteOfCheckpointsIsNeverSentAsARenewal() throws Exception {
        FakeCluster cluster = opened(new FakeCluster());
        agent(cluster.node.address());
        CheckpointWrite write = CheckpointWrite.newBuilder()
                .setEpoch(7)
                .putValues("offset", "1")
                .build();

        lease().checkIn(FakeCluster.checkIn("a", 1).toBuilder()
                .setCheckpointWrite(write)
                .build());
        lease().checkIn(FakeCluster.checkIn("a", 2).toBuilder()
                .setCheckpointWrite(write)
                .build());
        lease().checkIn(FakeCluster.checkIn("a", 3));

        assertThat(cluster.sessionRequests.get(1).getCheckIn().getCheckpointWrite())
                .isEqualTo(write);
        assertThat(cluster.sessionRequests.get(2).hasRenewal()).isTrue();
    }

    @Test
    void renewalsKeepTheAudienceOfSignedTokens() throws Exception {
        FakeCluster cluster = opened(new FakeCluster());
        agent(cluster.node.address());

        lease().checkIn(FakeCluster.checkIn("a", 1));
        lease().checkIn(FakeCluster.checkIn("a", 2).toBuilder()
                .setFencingAudience("ledger")
                .build());

        assertThat(cluster.sessionRequests.get(1).getRenewal().getFencingAudience())
                .isEqualTo("ledger");
    }

    @Test
    void afterAnUnknownHandleTheFullCheckInIsSent() throws Exception {
        FakeCluster cluster = opened(new FakeCluster((request, down) -> down.onNext(
                request.hasRenewal()
                        ? error(request, Code.NOT_FOUND, "UNKNOWN_HANDLE")
                        : FakeCluster.standby(request))));
        agent(cluster.node.address());

        lease().checkIn(FakeCluster.checkIn("a", 1));
        assertThat(lease().checkIn(FakeCluster.checkIn("a", 2)).getSeq()).isEqualTo(2);

        assertThat(cluster.sessionRequests).hasSize(3);
        assertThat(cluster.sessionRequests.get(2).getCheckIn()).isEqualTo(FakeCluster.checkIn("a", 2));
    }

    @Test
    void aRejectionOfTheNodeIsReturnedToTheCaller() throws Exception {
        FakeCluster cluster = opened(new FakeCluster(
                (request, down) -> down.onNext(error(request, Code.FAILED_PRECONDITION, "STALE_SEQUENCE"))));
        Agent agent = agent(cluster.node.address());

        HttpResponse<String> refused = post(agent, "/v1/pools/billing/instances/a:checkIn");

        assertThat(refused.statusCode()).isEqualTo(400);
        assertThat(refused.body()).contains("STALE_SEQUENCE");
    }

    @Test
    void aRenewedCertificateIsUsedForANewConnection() throws Exception {
        FakeCluster expired = opened(
                new FakeCluster((request, down) -> down.onError(io.grpc.Status.UNAUTHENTICATED.asRuntimeException())));
        FakeCluster other = opened(new FakeCluster());
        agent(expired.node.address(), other.node.address());

        assertThatThrownBy(() -> lease().checkIn(FakeCluster.checkIn("a", 1))).hasMessageContaining("UNAUTHENTICATED");

        assertThat(lease().checkIn(FakeCluster.checkIn("a", 2)).getSeq()).isEqualTo(2);
        assertThat(other.sessionRequests).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"UNAUTHENTICATED", "PERMISSION_DENIED", "RESOURCE_EXHAUSTED", "INVALID_ARGUMENT"})
    void aRequestOnAStreamThatHasServedIsNotRejectedWithTheStream(io.grpc.Status.Code code) throws Exception {
        FakeCluster cluster = opened(new FakeCluster((request, down) -> {
            if (request.getCheckIn().getSeq() == 1) {
                down.onNext(FakeCluster.standby(request));
            } else {
                down.onError(code.toStatus().asRuntimeException());
            }
        }));
        agent(cluster.node.address());
        lease().checkIn(FakeCluster.checkIn("a", 1));

        assertThatThrownBy(() -> lease().checkIn(FakeCluster.checkIn("a", 2).toBuilder()
                        .setRelease(true)
                        .build()))
                .hasMessageContaining(code.name())
                .satisfies(
                        failure -> assertThat(ErrorDetails.of(failure).reason()).isEqualTo("OUTCOME_UNKNOWN"));
    }

    @Test
    void aWriteIsNotRejectedWithItsStreamEvenIfItIsTheFirstRequest() throws Exception {
        FakeCluster cluster = opened(
                new FakeCluster((request, down) -> down.onError(io.grpc.Status.UNAUTHENTICATED.asRuntimeException())));
        agent(cluster.node.address());

        assertThatThrownBy(() -> lease().checkIn(FakeCluster.checkIn("a", 1).toBuilder()
                        .setCheckpointWrite(CheckpointWrite.newBuilder().setEpoch(7))
                        .build()))
                .satisfies(
                        failure -> assertThat(ErrorDetails.of(failure).reason()).isEqualTo("OUTCOME_UNKNOWN"));
    }

    @Test
    void aRequestWithAnUnknownOutcomeIsNotRetriedAtAnotherNode() throws Exception {
        FakeCluster dying = opened(
                new FakeCluster((request, down) -> down.onError(io.grpc.Status.UNAVAILABLE.asRuntimeException())));
        FakeCluster other = opened(new FakeCluster());
        agent(dying.node.address(), other.node.address());

        assertThatThrownBy(() -> lease().checkIn(FakeCluster.checkIn("a", 1)))
                .satisfies(
                        failure -> assertThat(ErrorDetails.of(failure).reason()).isEqualTo("OUTCOME_UNKNOWN"));
        assertThat(other.sessionRequests).isEmpty();

        lease().checkIn(FakeCluster.checkIn("a", 2));
        assertThat(other.sessionRequests).hasSize(1);
    }

    @Test
    void aNodeThatDoesNotAcceptTheConnectionIsSkippedAfterItsPartOfTheTimeout() throws Exception {
        ServerSocket silent = opened(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
        FakeCluster other = opened(new FakeCluster());
        agent("127.0.0.1:" + silent.getLocalPort(), other.node.address());
        BlockingQueue<SessionResponse> received = new LinkedBlockingQueue<>();

        session(received).onNext(FakeCluster.firstCheckIn(1, "a"));
        time.awaitTimer(TIMEOUT.dividedBy(2));
        time.advance(TIMEOUT.dividedBy(2));

        assertThat(received.poll(Timeouts.PATIENCE.toSeconds(), TimeUnit.SECONDS))
                .isNotNull();
        assertThat(other.sessionRequests).hasSize(1);
    }

    @Test
    void withoutANodeTheAgentRespondsWithServiceUnavailable() throws Exception {
        String nowhere = FakeNode.nowhere();
        Agent agent = agent(nowhere);

        HttpResponse<String> answer = post(agent, "/v1/pools/billing/instances/a:checkIn");

        assertThat(answer.statusCode()).isEqualTo(503);
        assertThat(answer.headers().firstValue("Retry-After")).hasValue("1");
        assertThat(answer.body()).contains("NO_COORDINATOR", nowhere);
        assertThat(get(agent, "/readyz").statusCode()).isEqualTo(503);
        assertThat(get(agent, "/v1/pools:watch").statusCode()).isEqualTo(503);
        assertThat(messages).singleElement().asString().contains(nowhere);
    }

    @Test
    void otherRequestsAreForwardedWithTheCallersTokenOrTheAgents() throws Exception {
        FakeCluster cluster = opened(new FakeCluster());
        cluster.node.answers(
                PoolServiceGrpc.getGetPoolMethod(),
                question -> GetPoolResponse.newBuilder()
                        .setPool(Pool.newBuilder().setName(question.getPool()))
                        .build());
        Agent agent = agent(Optional.of(ClientToken.from(() -> "agents")), cluster.node.address());

        assertThat(get(agent, "/v1/pools/billing").body()).contains("\"name\":\"billing\"");
        http.send(
                request(agent, "/v1/pools/billing")
                        .header("Authorization", "Bearer own")
                        .build(),
                HttpResponse.BodyHandlers.ofString());

        assertThat(cluster.node.shown()).containsExactly("Bearer agents", "Bearer own");
    }

    @Test
    void aRejectedWatchHasTheStatusOfTheRejection() throws Exception {
        FakeCluster cluster = opened(new FakeCluster());
        cluster.node.refuses(
                PoolServiceGrpc.getWatchMethod(),
                FakeNode.refusal(Code.INVALID_ARGUMENT, "cursor: is none", FakeNode.reason("INVALID_FIELD")));
        Agent agent = agent(cluster.node.address());
        assertThat(get(agent, "/readyz").statusCode()).as("connected").isEqualTo(200);

        HttpResponse<String> refused = get(agent, "/v1/pools:watch?cursor=nonsense");

        assertThat(refused.statusCode()).isEqualTo(400);
        assertThat(refused.body()).contains("INVALID_FIELD");
    }

    @Test
    void aThousandConnectionsOverTheSocketAreServed() throws Exception {
        FakeCluster cluster = opened(new FakeCluster());
        agent(cluster.node.address());

        for (int i = 1; i < 1_000; i++) {
            connect("api.sock");
            connect("http.sock");
        }

        assertThat(lease().checkIn(FakeCluster.checkIn("a", 1)).getSeq()).isEqualTo(1);
        SocketChannel last = connect("http.sock");
        last.write(ByteBuffer.wrap("GET /livez HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII)));
        assertThat(new String(Channels.newInputStream(last).readAllBytes(), StandardCharsets.US_ASCII))
                .startsWith("HTTP/1.1 200 ");
    }

    private SocketChannel connect(String socket) throws IOException {
        return opened(SocketChannel.open(UnixDomainSocketAddress.of(directory.resolve(socket))));
    }

    @Test
    void aCheckInWithItsOwnCredentialIsNotSentWithTheAgents() throws Exception {
        FakeCluster cluster = opened(new FakeCluster());
        cluster.node.answers(
                LeaseServiceGrpc.getCheckInMethod(),
                request -> CheckInResponse.newBuilder().setEpoch(8).build());
        Agent agent = agent(Optional.of(ClientToken.from(() -> "agents")), cluster.node.address());

        HttpResponse<String> answer = http.send(
                request(agent, "/v1/pools/billing/instances/a:checkIn")
                        .header("Authorization", "Bearer own")
                        .POST(HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.ofString());

        assertThat(answer.body()).contains("\"epoch\":\"8\"");
        assertThat(cluster.node.shown()).containsExactly("Bearer own");
        assertThat(cluster.sessions).isEmpty();
    }

    @Test
    void instancesWithoutASiteGetThatOfTheAgent() throws Exception {
        FakeCluster cluster = opened(new FakeCluster());
        cluster.node.answers(LeaseServiceGrpc.getCheckInMethod(), request -> CheckInResponse.getDefaultInstance());
        site = Optional.of("ams");
        Agent agent = agent(cluster.node.address());
        BlockingQueue<SessionResponse> received = new LinkedBlockingQueue<>();

        post(agent, "/v1/pools/billing/instances/http:checkIn");
        session(received).onNext(FakeCluster.firstCheckIn(1, "session"));
        received.take();
        lease().checkIn(FakeCluster.checkIn("own", 1).toBuilder()
                .putLabels("site", "fra")
                .build());
        http.send(
                request(agent, "/v1/pools/billing/instances/forwarded:checkIn")
                        .header("Authorization", "Bearer own")
                        .POST(HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        agent.nodeCalls().call(node -> LeaseServiceGrpc.newBlockingStub(node).checkIn(FakeCluster.checkIn("cycle", 1)));

        assertThat(cluster.sessionRequests)
                .extracting(request -> request.getCheckIn().getLabelsOrDefault("site", ""))
                .containsExactly("ams", "ams", "fra");
        assertThat(cluster.node.requests(CheckInRequest.class))
                .extracting(request -> request.getLabelsOrDefault("site", ""))
                .containsExactly("ams", "ams");
    }

    @Test
    void aNudgeReachesTheStreamOfTheInstance() throws Exception {
        FakeCluster cluster = opened(new FakeCluster());
        agent(cluster.node.address());
        BlockingQueue<SessionResponse> a = new LinkedBlockingQueue<>();
        BlockingQueue<SessionResponse> b = new LinkedBlockingQueue<>();
        session(a).onNext(FakeCluster.firstCheckIn(1, "a"));
        assertThat(a.poll(Timeouts.PATIENCE.toSeconds(), TimeUnit.SECONDS)).isNotNull();
        session(b).onNext(FakeCluster.firstCheckIn(1, "b"));
        assertThat(b.poll(Timeouts.PATIENCE.toSeconds(), TimeUnit.SECONDS)).isNotNull();

        Nudge nudge = cluster.nudge("b");

        SessionResponse received = b.poll(Timeouts.PATIENCE.toSeconds(), TimeUnit.SECONDS);
        assertThat(received).isNotNull().extracting(SessionResponse::getNudge).isEqualTo(nudge);
        assertThat(a).isEmpty();
        assertThat(cluster.sessions).hasSize(1);
    }

    @Test
    void anInstanceThatLeftReceivesNoNudge() throws Exception {
        FakeCluster cluster = opened(new FakeCluster());
        agent(cluster.node.address());
        BlockingQueue<SessionResponse> received = new LinkedBlockingQueue<>();
        StreamObserver<SessionRequest> session = session(received);
        session.onNext(FakeCluster.firstCheckIn(1, "a"));
        assertThat(received.poll(Timeouts.PATIENCE.toSeconds(), TimeUnit.SECONDS))
                .isNotNull();
        session.onNext(SessionRequest.newBuilder()
                .setId(2)
                .setLeave(LeaveRequest.newBuilder().setPool("billing").setInstanceId("a"))
                .build());
        assertThat(received.poll(Timeouts.PATIENCE.toSeconds(), TimeUnit.SECONDS))
                .isNotNull();

        cluster.nudge("a");
        session.onNext(FakeCluster.firstCheckIn(3, "b"));

        assertThat(received.poll(Timeouts.PATIENCE.toSeconds(), TimeUnit.SECONDS))
                .isNotNull()
                .extracting(SessionResponse::getId)
                .isEqualTo(3L);
    }

    @Test
    void socketsHaveTheirPermissionsAndAreRemovedWithTheAgent() throws Exception {
        FakeCluster cluster = opened(new FakeCluster());
        Agent agent = agent(cluster.node.address());

        assertThat(directory.resolve("api.sock")).satisfies(AgentTest::isForTheGroup);
        assertThat(directory.resolve("http.sock")).satisfies(AgentTest::isForTheGroup);
        agent.close();

        try (var left = Files.list(directory)) {
            assertThat(left).isEmpty();
        }
    }

    private static void isForTheGroup(Path socket) throws Exception {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(socket)))
                .isEqualTo("rw-rw----");
    }

    private static SessionResponse error(SessionRequest request, Code code, String reason) {
        return SessionResponse.newBuilder()
                .setId(request.getId())
                .setError(com.google.rpc.Status.newBuilder()
                        .setCode(code.getNumber())
                        .addDetails(com.google.protobuf.Any.pack(
                                ErrorInfo.newBuilder().setReason(reason).build())))
                .build();
    }

    private <T extends AutoCloseable> T opened(T one) {
        open.add(one);
        return one;
    }

    private Agent agent(String... nodes) throws Exception {
        return agent(Optional.empty(), nodes);
    }

    private Agent agent(Optional<ClientToken> token, String... nodes) throws Exception {
        List<Endpoint> endpoints = Arrays.stream(nodes).map(Endpoint::parse).toList();
        ClusterClient clusterClient = opened(new ClusterClient(time, endpoints, TIMEOUT));
        var mode = PosixFilePermissions.fromString("rw-rw----");
        ListenAddresses listenAddresses = new ListenAddresses(
                Optional.of(new UnixListenAddress(directory.resolve("api.sock"), mode)),
                Optional.of(new UnixListenAddress(directory.resolve("http.sock"), mode)),
                Optional.empty(),
                Optional.of(new TcpListenAddress("127.0.0.1", 0)));
        return opened(Agent.start(
                time,
                new Agent.UpstreamConfig(endpoints, clusterClient::openAnonymousChannel, token, TIMEOUT),
                new HostSite(site),
                listenAddresses,
                monitor,
                messages::add));
    }

    private LeaseServiceGrpc.LeaseServiceBlockingStub lease() {
        return LeaseServiceGrpc.newBlockingStub(channel());
    }

    private StreamObserver<SessionRequest> session(BlockingQueue<SessionResponse> received) {
        return LeaseServiceGrpc.newStub(channel()).session(new StreamObserver<>() {
            @Override
            public void onNext(SessionResponse response) {
                received.add(response);
            }

            @Override
            public void onError(Throwable failure) {}

            @Override
            public void onCompleted() {}
        });
    }

    /** Channel to the agent's socket. */
    private ManagedChannel channel() {
        Endpoint socket = Endpoint.parse("unix:" + directory.resolve("api.sock"));
        ClusterClient clusterClient = opened(new ClusterClient(time, List.of(socket), TIMEOUT));
        ManagedChannel channel = clusterClient.openAnonymousChannel(socket);
        open.add(channel::shutdownNow);
        return channel;
    }

    private static HttpRequest.Builder request(Agent agent, String path) {
        return HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:" + agent.httpPort().orElseThrow() + path));
    }

    private HttpResponse<String> get(Agent agent, String path) throws Exception {
        return http.send(request(agent, path).build(), HttpResponse.BodyHandlers.ofString());
    }

    private HttpResponse<String> post(Agent agent, String path) throws Exception {
        return http.send(
                request(agent, path).POST(HttpRequest.BodyPublishers.noBody()).build(),
                HttpResponse.BodyHandlers.ofString());
    }
}
