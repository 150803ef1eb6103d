package dev.coordinator.server.api.cluster;

import static dev.coordinator.server.api.TestNode.info;
import static dev.coordinator.server.api.TestNode.statusOf;
import static dev.coordinator.server.api.TestNode.violations;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.rpc.BadRequest;
import com.google.rpc.Code;
import com.google.rpc.Status;
import dev.coordinator.common.net.ListenerLimits.LimitMeter;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.RulesVersion;
import dev.coordinator.server.api.AccessControlledNode;
import dev.coordinator.server.api.ImmediateLog;
import dev.coordinator.server.api.TestNodes;
import dev.coordinator.server.api.TestSigning;
import dev.coordinator.server.api.access.Audit;
import dev.coordinator.server.api.call.BlockingCalls;
import dev.coordinator.server.api.call.CallExecutors;
import dev.coordinator.server.api.call.CommandDispatcher;
import dev.coordinator.server.api.call.CommandDispatcher.RequestRateLimiter;
import dev.coordinator.server.api.call.CommandScreen;
import dev.coordinator.server.api.call.DefaultLease;
import dev.coordinator.server.api.call.QueryExecutor;
import dev.coordinator.server.api.call.ReplicationErrors;
import dev.coordinator.server.api.call.StateAccess;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.cluster.RosterHistory;
import dev.coordinator.server.membership.UpgradeFinalizer;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.ReplicatedLog.LogStatus;
import dev.coordinator.server.replication.StateReader;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.v1.ClusterUpgradeServiceGrpc;
import dev.coordinator.v1.FinalizeUpgradeRequest;
import dev.coordinator.v1.FinalizeUpgradeResponse;
import dev.coordinator.v1.HoldUpgradeRequest;
import dev.coordinator.v1.HoldUpgradeResponse;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.local.LocalIoHandler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Activation of the newest version of the lease rules by an operator, once every node knows it. */
final class ClusterUpgradeTest {

    private static final int OLD = 1;
    private static final int NEW = RulesVersion.latestNumber();

    private final ImmediateLog log = new ImmediateLog();
    private final TestNodes nodes = new TestNodes();
    private final UpgradeFinalizer finalizer = nodes.upgrade(log);
    private final Map<NodeId, Integer> known = new TreeMap<>();
    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, LocalIoHandler.newFactory());
    private final String name = UUID.randomUUID().toString();
    private final ManagedChannel channel =
            InProcessChannelBuilder.forName(name).directExecutor().build();
    private Optional<Server> server = Optional.empty();

    @BeforeEach
    void start() throws IOException {
        nodes.rosterHolder.replicated(RosterHistory.of(nodes.rosterHolder.seed().with(TestNodes.member("n3", 3))));
        ReplicationErrors replicationErrors = new ReplicationErrors(nodes.rosterHolder, log::status);
        StateAccess state = new StateAccess(log, log, log::status, new TestSigning(Path.of("nowhere")).signing());
        ClusterUpgradeEndpoint endpoint = new ClusterUpgradeEndpoint(
                new NodeId("n1"),
                nodes.rosterHolder,
                () -> known,
                finalizer,
                log::status,
                new QueryExecutor(log, replicationErrors, log.time),
                new CommandDispatcher(
                        new CommandScreen(state, DefaultLease.NONE, outcome -> {}),
                        new QueryExecutor(log, replicationErrors, log.time),
                        new RequestRateLimiter(0, limitKind -> {}, new ManualTime()),
                        limitKind -> {}));
        server = Optional.of(InProcessServerBuilder.forName(name)
                .directExecutor()
                .addService(endpoint.bind(new BlockingCalls(new CallExecutors(loops, loops), LimitMeter.NONE)))
                .build()
                .start());
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.ifPresent(Server::shutdownNow);
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    @Test
    void newestRulesAreActivatedOnceEveryNodeKnowsThem() {
        known.put(new NodeId("n2"), NEW);
        known.put(new NodeId("n3"), NEW + 1);

        assertThat(finalizeUpgrade()).isEqualTo(responseFrom(OLD));
        assertThat(activeRules()).isEqualTo(RulesVersion.of(NEW));
    }

    @Test
    void activationIsANoOpOnEveryNodeWhereTheRulesAreActive() {
        known.put(new NodeId("n2"), NEW);
        known.put(new NodeId("n3"), NEW);
        finalizeUpgrade();
        known.clear();

        assertThat(finalizeUpgrade()).isEqualTo(responseFrom(NEW));
    }

    @Test
    void nodesOfAnOlderReleaseAreNamed() {
        known.put(new NodeId("n2"), OLD);

        Status rejected = statusOf(this::finalizeUpgrade);

        assertRejected(rejected, Code.FAILED_PRECONDITION, "OLDER_RELEASE");
        assertThat(rejected.getMessage())
                .isEqualTo("every node must support version " + RulesVersion.latestNumber()
                        + " of the rules; of an older release: n2;" + " not reached: n3. Nothing was changed");
        assertThat(info(rejected).getMetadataMap()).containsEntry("nodes", "n2, n3");
        assertThat(activeRules()).isEqualTo(RulesVersion.V1);
    }

    @Test
    void nodesThatDidNotRespondAreNamed() {
        known.put(new NodeId("n2"), NEW);

        Status rejected = statusOf(this::finalizeUpgrade);

        assertRejected(rejected, Code.FAILED_PRECONDITION, "NOT_REACHED");
        assertThat(info(rejected).getMetadataMap()).containsEntry("nodes", "n3");
        assertThat(activeRules()).isEqualTo(RulesVersion.V1);
    }

    @Test
    void onlyTheLeaderActivatesThem() {
        log.become(LogStatus.RaftRole.FOLLOWER, Optional.of(new NodeId("n2")));

        assertRejected(statusOf(this::finalizeUpgrade), Code.UNAVAILABLE, "NOT_LEADER");
    }

    @Test
    void failedAppendIsReportedAsAFailure() {
        known.put(new NodeId("n2"), NEW);
        known.put(new NodeId("n3"), NEW);
        log.fail(CommandFailure.OUTCOME_UNKNOWN);

        assertRejected(statusOf(this::finalizeUpgrade), Code.UNAVAILABLE, "OUTCOME_UNKNOWN");
    }

    @Test
    void aFollowerHoldsTheUpgradeAndEndsTheHold() {
        log.become(LogStatus.RaftRole.FOLLOWER, Optional.of(new NodeId("n2")));

        assertThat(hold(false).getRulesVersion()).isEqualTo(OLD);
        assertThat(nodes.upgrade(log).progress().hold().rules())
                .as("after a restart")
                .isEqualTo(NEW);

        hold(true);
        assertThat(nodes.upgrade(log).progress().hold().rules()).isZero();
    }

    @Test
    void anOperatorFinalizesDespiteAHoldAndThenThereIsNothingToHold() {
        known.put(new NodeId("n2"), NEW);
        known.put(new NodeId("n3"), NEW);
        hold(false);

        assertThat(finalizeUpgrade()).isEqualTo(responseFrom(OLD));

        assertRejected(statusOf(() -> hold(false)), Code.FAILED_PRECONDITION, "NO_UPGRADE");
        assertThat(hold(true).getRulesVersion()).isEqualTo(NEW);
    }

    @Test
    void aHoldNeedsAQuorumAndADisk() throws IOException {
        log.fail(CommandFailure.NO_LEADER);
        assertRejected(statusOf(() -> hold(false)), Code.UNAVAILABLE, "NO_LEADER");

        log.work();
        Files.delete(nodes.dataDirectory);
        assertRejected(statusOf(() -> hold(false)), Code.UNAVAILABLE, "NOT_STORED");
        assertThat(finalizer.progress().hold().rules()).isZero();
    }

    private HoldUpgradeResponse hold(boolean undo) {
        return stub().holdUpgrade(HoldUpgradeRequest.newBuilder().setUndo(undo).build());
    }

    @Test
    void requesterAndCommentAreLimitedInLength() {
        Status rejected = statusOf(() -> stub().finalizeUpgrade(FinalizeUpgradeRequest.newBuilder()
                .setRequestedBy("x".repeat(193))
                .setComment("x".repeat(257))
                .build()));

        assertThat(violations(rejected))
                .extracting(BadRequest.FieldViolation::getField)
                .containsExactly("requested_by", "comment");
    }

    /** On a complete node, which doesn't know the other one yet. */
    @Test
    void onlyAdministratorsMayActivateThemAndItIsAudited(@TempDir Path folder) throws IOException {
        try (AccessControlledNode node = new AccessControlledNode(folder, AccessControlledNode.with("ops", "admin"))) {
            assertThat(statusOf(() -> finalizeAs(node, "ops")).getCode()).isEqualTo(Code.PERMISSION_DENIED.getNumber());
            assertRejected(statusOf(() -> finalizeAs(node, "admin")), Code.FAILED_PRECONDITION, "NOT_REACHED");

            assertThat(node.audited)
                    .extracting(
                            Audit.AuditEntry::principal,
                            Audit.AuditEntry::call,
                            Audit.AuditEntry::verb,
                            Audit.AuditEntry::outcome)
                    .containsExactly(
                            tuple("ops", "FinalizeUpgrade", "administer", "PERMISSION_DENIED"),
                            tuple("admin", "FinalizeUpgrade", "administer", "FAILED_PRECONDITION"));

            node.node.nodes.rosterHolder.replicated(
                    RosterHistory.of(new Roster(2, List.of(TestNodes.member("n1", 1)))));
            assertThat(finalizeAs(node, "admin")).isEqualTo(responseFrom(OLD));
        }
    }

    private static FinalizeUpgradeResponse finalizeAs(AccessControlledNode node, String token) {
        return ClusterUpgradeServiceGrpc.newBlockingStub(node.showing(token))
                .finalizeUpgrade(FinalizeUpgradeRequest.getDefaultInstance());
    }

    private FinalizeUpgradeResponse finalizeUpgrade() {
        return stub().finalizeUpgrade(FinalizeUpgradeRequest.getDefaultInstance());
    }

    private static FinalizeUpgradeResponse responseFrom(int previous) {
        return FinalizeUpgradeResponse.newBuilder()
                .setRulesVersion(NEW)
                .setPreviousRulesVersion(previous)
                .build();
    }

    private RulesVersion activeRules() {
        CompletableFuture<RulesVersion> response = new CompletableFuture<>();
        log.readStale(LeaseStateMachine::rules, new StateReader.ReadCallback<RulesVersion>() {
            @Override
            public void succeeded(long logIndex, RulesVersion result) {
                response.complete(result);
            }

            @Override
            public void failed(CommandFailure commandFailure) {
                response.completeExceptionally(new IllegalStateException(commandFailure.name()));
            }
        });
        return response.join();
    }

    private static void assertRejected(Status status, Code code, String reason) {
        assertThat(status.getCode()).isEqualTo(code.getNumber());
        assertThat(info(status).getReason()).isEqualTo(reason);
    }

    private ClusterUpgradeServiceGrpc.ClusterUpgradeServiceBlockingStub stub() {
        return ClusterUpgradeServiceGrpc.newBlockingStub(channel);
    }
}
