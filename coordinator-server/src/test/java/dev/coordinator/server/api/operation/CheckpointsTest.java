package dev.coordinator.server.api.operation;

import static dev.coordinator.server.api.TestNode.checkIn;
import static dev.coordinator.server.api.TestNode.info;
import static dev.coordinator.server.api.TestNode.statusOf;
import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import com.google.rpc.Code;
import com.google.rpc.Status;
import dev.coordinator.lease.Command;
import dev.coordinator.server.api.AccessControlledNode;
import dev.coordinator.server.api.HttpNode;
import dev.coordinator.server.api.RecordingStreamObserver;
import dev.coordinator.server.api.TestNode;
import dev.coordinator.server.api.access.Audit;
import dev.coordinator.v1.Change;
import dev.coordinator.v1.ChangeKind;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.CheckpointOutcome;
import dev.coordinator.v1.CheckpointServiceGrpc;
import dev.coordinator.v1.CheckpointWrite;
import dev.coordinator.v1.GetCheckpointsRequest;
import dev.coordinator.v1.GetHistoryRequest;
import dev.coordinator.v1.GetPoolRequest;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.LeaveRequest;
import dev.coordinator.v1.NudgeReason;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.Renewal;
import dev.coordinator.v1.Role;
import dev.coordinator.v1.RoleReason;
import dev.coordinator.v1.SessionRequest;
import dev.coordinator.v1.SessionResponse;
import dev.coordinator.v1.TimingSource;
import dev.coordinator.v1.UpdateCheckpointsRequest;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checkpoints and stated leases in the API: what reaches the log, and who may do what. */
final class CheckpointsTest {

    private static final String SECRET = "s3cr3t";
    private static final GetCheckpointsRequest READ =
            GetCheckpointsRequest.newBuilder().setPool("orders").build();
    private static final UpdateCheckpointsRequest UPDATE = UpdateCheckpointsRequest.newBuilder()
            .setPool("orders")
            .putValues("cursor", SECRET)
            .build();

    private AccessControlledNode guarded;
    private TestNode node;
    private long seq;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        guarded = new AccessControlledNode(
                folder,
                AccessControlledNode.concat(
                        AccessControlledNode.with("a", "b", "reader", "ops", "admin", "viewer", "editor"),
                        new String[] {
                            "  - {to: [a], may: [set_lease_ttl], pools: [orders]}",
                            "  - {to: [viewer], may: [read_checkpoints], pools: [orders]}",
                            "  - {to: [editor], may: [write_checkpoints], pools: [orders]}"
                        }));
        node = guarded.node;
    }

    @AfterEach
    void stop() {
        guarded.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPrimaryLearnsThatThereAreNoCheckpointsUntilItReportsItsEpoch(boolean isFinalized) {
        if (isFinalized) {
            node.log.finalizeUpgrade();
        }

        assertThat(send(request("a")).hasCheckpoints()).as("the grant").isTrue();
        assertThat(send(request("a").clearHoldingEpoch()).hasCheckpoints())
                .as("after a lost grant")
                .isTrue();
        assertThat(send(request("a").setHoldingEpoch(1)).hasCheckpoints()).isFalse();
        assertThat(send(request("b")).hasCheckpoints()).as("a standby").isFalse();
    }

    @Test
    void aGrantInASessionShowsThatThereAreNoCheckpoints() throws Exception {
        RecordingStreamObserver<SessionRequest, SessionResponse> responses = RecordingStreamObserver.thatIsRead();
        StreamObserver<SessionRequest> session =
                LeaseServiceGrpc.newStub(guarded.showing("a")).session(responses);
        send(session, request("a"));
        CheckInResponse granted = responses.next().getCheckIn();
        assertThat(granted.hasCheckpoints()).isTrue();

        for (long holdingEpoch : new long[] {1, 0}) {
            session.onNext(SessionRequest.newBuilder()
                    .setId(++seq)
                    .setRenewal(Renewal.newBuilder()
                            .setHandle(granted.getHandle())
                            .setSeq(seq)
                            .setHoldingEpoch(holdingEpoch))
                    .build());
            assertThat(responses.next().getCheckIn().hasCheckpoints()).isEqualTo(holdingEpoch == 0);
        }
    }

    @Test
    void aNodeThatLagsKeepsAStatedLease() {
        send(request("a"));
        node.log.fallBehind();
        node.log.finalizeUpgrade();

        assertThat(send(request("a").setLeaseTtlMs(20_000)).getLeaseValidMs()).isEqualTo(18_000);
    }

    @Test
    void aBadWriteNeitherReachesTheLogNorCostsTheLease() {
        node.log.finalizeUpgrade();
        send(request("a"));
        Map<String, String> many = IntStream.range(0, 1_000).boxed().collect(Collectors.toMap(i -> "k" + i, i -> ""));

        List<CheckInResponse> responses = Stream.of(
                        Map.of("big", "ä".repeat(30_000)), many, Map.of("a b", SECRET), Map.of("", SECRET))
                .map(values -> send(writing(values)))
                .toList();

        assertThat(responses).allMatch(response -> response.getReason() == RoleReason.ROLE_REASON_RENEWED);
        assertThat(responses)
                .extracting(response -> response.getCheckpointWrite().getOutcome())
                .containsExactly(
                        CheckpointOutcome.CHECKPOINT_OUTCOME_TOO_LARGE,
                        CheckpointOutcome.CHECKPOINT_OUTCOME_TOO_LARGE,
                        CheckpointOutcome.CHECKPOINT_OUTCOME_INVALID,
                        CheckpointOutcome.CHECKPOINT_OUTCOME_INVALID);
        assertThat(responses.get(0).getCheckpointWrite().getMessage()).contains("big", "4096", "60003");
        assertThat(responses.toString()).doesNotContain(SECRET);
        assertThat(node.log.commands().stream().skip(1))
                .allMatch(command -> command instanceof Command.CheckIn checkIn
                        && checkIn.write().isEmpty());
    }

    @Test
    void anOperatorsBadRequestChangesNothing() {
        node.log.finalizeUpgrade();
        Status unknown = statusOf(() -> as("admin").updateCheckpoints(UPDATE));
        send(request("a"));

        Status empty = statusOf(() ->
                as("admin").updateCheckpoints(UPDATE.toBuilder().clearValues().build()));
        Status badName = statusOf(() -> as("admin")
                .updateCheckpoints(UPDATE.toBuilder().putValues("a b", "1").build()));
        Status large = statusOf(() -> as("admin")
                .updateCheckpoints(
                        UPDATE.toBuilder().putValues("big", "x".repeat(5_000)).build()));

        assertThat(Stream.of(unknown, empty, badName, large))
                .extracting(status -> info(status).getReason())
                .containsExactly("UNKNOWN_POOL", "INVALID_FIELD", "INVALID_FIELD", "LIMIT_REACHED");
        assertThat(large.getMessage()).contains("4096", "5015");
        assertThat(as("admin").getCheckpoints(READ).getCheckpoints().getValuesMap())
                .isEmpty();
    }

    @Test
    void valuesNeedTheirOwnPermissionsAndAreNeverRecorded() {
        node.log.finalizeUpgrade();
        send(request("a"));

        as("editor").updateCheckpoints(UPDATE);

        for (String principal : List.of("viewer", "editor", "admin")) {
            assertThat(as(principal).getCheckpoints(READ).getCheckpoints().getValuesMap())
                    .isEqualTo(Map.of("cursor", SECRET));
        }
        for (String principal : List.of("a", "reader", "ops")) {
            assertThat(statusOf(() -> as(principal).getCheckpoints(READ)).getCode())
                    .isEqualTo(Code.PERMISSION_DENIED_VALUE);
        }
        for (String principal : List.of("a", "viewer", "ops")) {
            assertThat(statusOf(() -> as(principal).updateCheckpoints(UPDATE)).getCode())
                    .isEqualTo(Code.PERMISSION_DENIED_VALUE);
        }
        assertThat(send(request("b")).hasCheckpoints()).as("a standby").isFalse();
        await().untilAsserted(() -> assertThat(guarded.audited)
                .filteredOn(entry -> entry.kind() == Audit.AuditKind.OPERATION)
                .singleElement()
                .satisfies(entry ->
                        assertThat(entry.toString()).contains("editor", "write_checkpoints", "cursor", "6 bytes")));
        List<Change> history = pools().getHistory(
                        GetHistoryRequest.newBuilder().setPool("orders").build())
                .getChangesList();
        assertThat(history)
                .filteredOn(change -> change.getKind() == ChangeKind.CHANGE_KIND_CHECKPOINTS_CHANGED)
                .singleElement()
                .satisfies(change -> assertThat(change.getText()).contains("editor", "set cursor"));
        assertThat(List.of(guarded.audited, history, pool(), node.log.commands())
                        .toString())
                .doesNotContain(SECRET);
    }

    @Test
    void aLeaseIsStatedOnlyWithItsPermission() {
        node.log.finalizeUpgrade();

        CheckInResponse denied = send(request("b").setLeaseTtlMs(8_000));
        assertThat(denied.getLeaseValidMs()).isEqualTo(108_000);
        assertThat(denied.getLeaseTtlNotice()).contains("set_lease_ttl");
        assertThat(pool().getTimingSource()).isEqualTo(TimingSource.TIMING_SOURCE_DEFAULT);

        assertThat(send(request("a").setLeaseTtlMs(20_000)).getLeaseTtlNotice()).isEmpty();
        assertThat(pool().getTimingSource()).isEqualTo(TimingSource.TIMING_SOURCE_APPLICATION);
        assertThat(pool().getSettings().getCheckInIntervalMs()).isEqualTo(5_000);
        assertThat(pool().getOwnSettings().getAllFields()).isEmpty();
        assertThat(statusOf(() -> send(request("a").setLeaseTtlMs(999))).getMessage())
                .contains("lease_ttl_ms", "1000", "999");
    }

    @Test
    void aLongPollReturnsTheResultOfAWriteAtOnce() throws Exception {
        try (TestNode open = TestNode.start()) {
            open.log.finalizeUpgrade();
            HttpNode http = new HttpNode(open);
            http.post("/v1/pools/orders/instances/a:checkIn");

            HttpResponse<String> written = http.send(http.to("/v1/pools/orders/instances/a:checkIn?wait=60s")
                    .timeout(PATIENCE)
                    .header("Content-Type", "application/json")
                    .POST(HttpRequest.BodyPublishers.ofString(
                            "{\"checkpointWrite\": {\"epoch\": 1, \"values\": {\"job/x\": \"ü\"}}}")));
            http.post("/v1/pools/orders:updateCheckpoints", "{\"values\": {\"cursor\": \"7\"}}");

            assertThat(written.body()).contains("CHECKPOINT_OUTCOME_CONFIRMED");
            assertThat(HttpNode.json(http.get("/v1/pools/orders/checkpoints"))
                            .getAsJsonObject("checkpoints")
                            .get("values"))
                    .isEqualTo(JsonParser.parseString("{'cursor': '7', 'job/x': 'ü'}"));
        }
    }

    /** As behind an agent, where the old and the new process of a reload share a session. */
    @Test
    void theNewIncarnationIsNudgedWhenItsPredecessorLeavesOnTheSameSession() throws Exception {
        node.log.finalizeUpgrade();
        RecordingStreamObserver<SessionRequest, SessionResponse> responses = RecordingStreamObserver.thatIsRead();
        StreamObserver<SessionRequest> session =
                LeaseServiceGrpc.newStub(guarded.showing("a")).session(responses);
        send(session, checkIn("orders", "a", 1, 1));
        responses.next();
        send(session, checkIn("orders", "a", 2, 1));
        send(
                session,
                checkIn("orders", "a", 2, 2)
                        .setNonce(responses.next().getCheckIn().getNonce()));
        assertThat(responses.next().getNudge().getReason()).isEqualTo(NudgeReason.NUDGE_REASON_DEPOSED);
        assertThat(responses.next().getCheckIn().getReason()).isEqualTo(RoleReason.ROLE_REASON_PREDECESSOR_HOLDS);
        send(session, writing(Map.of("cursor", "9")).setIncarnation(1).setSeq(2));
        assertThat(responses.next().getCheckIn().getRole()).isEqualTo(Role.ROLE_SUPERSEDED);

        session.onNext(SessionRequest.newBuilder()
                .setId(++seq)
                .setLeave(LeaveRequest.newBuilder()
                        .setPool("orders")
                        .setInstanceId("a")
                        .setIncarnation(1)
                        .setSeq(3))
                .build());

        assertThat(responses.next().getNudge().getReason()).isEqualTo(NudgeReason.NUDGE_REASON_DESIGNATED);
        assertThat(responses.next().getLeave().getEndedEpoch()).isEqualTo(1);
        send(session, checkIn("orders", "a", 2, 3));
        assertThat(responses.next().getCheckIn().getCheckpoints().getValuesMap())
                .isEqualTo(Map.of("cursor", "9"));
    }

    private void send(StreamObserver<SessionRequest> session, CheckInRequest.Builder request) {
        session.onNext(
                SessionRequest.newBuilder().setId(++seq).setCheckIn(request).build());
    }

    private CheckInRequest.Builder request(String instance) {
        return checkIn("orders", instance, 7, ++seq);
    }

    private CheckInRequest.Builder writing(Map<String, String> values) {
        return request("a")
                .setHoldingEpoch(1)
                .setCheckpointWrite(CheckpointWrite.newBuilder().setEpoch(1).putAllValues(values));
    }

    private CheckInResponse send(CheckInRequest.Builder request) {
        return LeaseServiceGrpc.newBlockingStub(guarded.showing(request.getInstanceId()))
                .checkIn(request.build());
    }

    private CheckpointServiceGrpc.CheckpointServiceBlockingStub as(String principal) {
        return CheckpointServiceGrpc.newBlockingStub(guarded.showing(principal));
    }

    private PoolServiceGrpc.PoolServiceBlockingStub pools() {
        return PoolServiceGrpc.newBlockingStub(guarded.showing("reader"));
    }

    private Pool pool() {
        return pools().getPool(GetPoolRequest.newBuilder().setPool("orders").build())
                .getPool();
    }
}
