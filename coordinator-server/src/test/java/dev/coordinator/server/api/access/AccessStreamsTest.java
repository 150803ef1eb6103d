package dev.coordinator.server.api.access;

import static dev.coordinator.server.api.AccessControlledNode.GRANTS;
import static dev.coordinator.server.api.AccessControlledNode.concat;
import static dev.coordinator.server.api.AccessControlledNode.principal;
import static dev.coordinator.server.api.AccessControlledNode.with;
import static dev.coordinator.server.api.TestNode.checkIn;
import static dev.coordinator.server.api.TestNode.info;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import com.google.rpc.Code;
import com.google.rpc.Status;
import dev.coordinator.common.net.ListenerLimits.LimitKind;
import dev.coordinator.server.api.AccessControlledNode;
import dev.coordinator.server.api.RecordingStreamObserver;
import dev.coordinator.server.api.TestNode;
import dev.coordinator.v1.BackupServiceGrpc;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.Renewal;
import dev.coordinator.v1.Role;
import dev.coordinator.v1.SaveBackupRequest;
import dev.coordinator.v1.SaveBackupResponse;
import dev.coordinator.v1.SessionRequest;
import dev.coordinator.v1.SessionResponse;
import dev.coordinator.v1.WatchRequest;
import dev.coordinator.v1.WatchResponse;
import io.grpc.Channel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Authorization of streams: which calls are allowed, what is visible, and when a stream ends. */
final class AccessStreamsTest {

    /** Responses of 4 kB each. */
    private static final int MORE_THAN_IS_SENT_UNREAD = 1_000;

    @TempDir
    Path folder;

    private AccessControlledNode guarded;

    @BeforeEach
    void start() throws IOException {
        guarded = new AccessControlledNode(folder, with("a", "b", "reader", "ops"));
    }

    @AfterEach
    void stop() {
        guarded.close();
    }

    @Test
    void eachMessageOfASessionIsAuthorized() {
        Session session = new Session("a");
        Session other = new Session("b");
        CheckInResponse granted = session.ask(checkInMessage(1, "orders", "a")).getCheckIn();

        Status forged = session.ask(checkInMessage(2, "orders", "b")).getError();
        Status stolen = other.ask(renewal(1, granted, 2)).getError();
        SessionResponse renewed = session.ask(renewal(3, granted, 2));

        assertThat(granted.getRole()).isEqualTo(Role.ROLE_PRIMARY);
        assertThat(forged.getCode()).isEqualTo(Code.PERMISSION_DENIED_VALUE);
        assertThat(info(stolen).getReason())
                .as("a foreign handle reveals nothing")
                .isEqualTo("UNKNOWN_HANDLE");
        assertThat(renewed.getCheckIn().getEpoch()).isEqualTo(granted.getEpoch());
    }

    @Test
    void revokedTokenEndsItsSessionAndItsWatch() throws IOException {
        Session session = new Session("a");
        session.ask(checkInMessage(1, "orders", "a"));
        RecordingStreamObserver<WatchRequest, WatchResponse> watch = watch("reader", WatchRequest.getDefaultInstance());
        assertThat(watch.next().getPool().getName()).isEqualTo("orders");

        guarded.rules(with("ops"));

        assertThat(session.observer.error().getCode()).isEqualTo(Code.UNAUTHENTICATED_VALUE);
        assertThat(watch.error().getCode()).isEqualTo(Code.UNAUTHENTICATED_VALUE);
        assertThat(guarded.audited).extracting(Audit.AuditEntry::call).containsExactlyInAnyOrder("Session", "Watch");
    }

    @Test
    void revokedTokenEndsAnIdleSessionToo() throws IOException {
        Session session = new Session("a");
        await().until(() -> guarded.node.server.load().sessions() == 1);

        guarded.rules(with("ops"));

        assertThat(session.observer.error().getCode()).isEqualTo(Code.UNAUTHENTICATED_VALUE);
    }

    @Test
    void backupEndedByARevocationIsAudited() throws IOException {
        String[] grants = {
            "grants:",
            "  - {to: [a], may: [check_in], pools: [\"*\"], instances: [\"*\"]}",
            "  - {to: [admin], may: [administer], pools: [\"*\"]}"
        };
        guarded.rules(concat(new String[] {"principals:", principal("a", "a"), principal("admin", "admin")}, grants));
        Struct large = Struct.newBuilder()
                .putFields(
                        "text",
                        Value.newBuilder().setStringValue("x".repeat(4_000)).build())
                .build();
        for (int i = 0; i < MORE_THAN_IS_SENT_UNREAD; i++) {
            leases("a").checkIn(checkIn("pool-" + i, "a", 1, 1).setInfo(large).build());
        }
        RecordingStreamObserver<SaveBackupRequest, SaveBackupResponse> backup = RecordingStreamObserver.thatIsNotRead();
        BackupServiceGrpc.newStub(guarded.showing("admin")).saveBackup(SaveBackupRequest.getDefaultInstance(), backup);
        backup.call().request(1);
        backup.next();

        guarded.rules(concat(new String[] {"principals:", principal("a", "a")}, grants));

        await().untilAsserted(() -> assertThat(guarded.audited)
                .filteredOn(entry -> entry.kind() == Audit.AuditKind.OPERATION)
                .extracting(Audit.AuditEntry::principal, Audit.AuditEntry::call, Audit.AuditEntry::outcome)
                .containsExactly(tuple("admin", "SaveBackup", "UNAUTHENTICATED")));
    }

    @Test
    void sessionIsRejectedWithoutPermissionToCheckIn() {
        Session session = new Session("reader");

        assertThat(session.observer.error().getCode()).isEqualTo(Code.PERMISSION_DENIED_VALUE);
        assertThat(guarded.node.server.load().sessions()).isZero();
    }

    @Test
    void sessionContinuesWithTheRemainingPermissions() throws IOException {
        Session session = new Session("a");
        CheckInResponse orders = session.ask(checkInMessage(1, "orders", "a")).getCheckIn();
        CheckInResponse bills = session.ask(checkInMessage(2, "bills", "a")).getCheckIn();
        RecordingStreamObserver<WatchRequest, WatchResponse> one =
                watch("reader", WatchRequest.newBuilder().setPool("orders").build());
        one.next();

        guarded.rules(
                "principals:",
                principal("a", "a"),
                principal("reader", "reader"),
                "grants:",
                "  - {to: [a], may: [check_in], pools: [bills], instances: [a]}");

        assertThat(session.ask(renewal(3, orders, 2)).getError().getCode()).isEqualTo(Code.PERMISSION_DENIED_VALUE);
        assertThat(session.ask(renewal(4, bills, 2)).getCheckIn().getEpoch()).isEqualTo(bills.getEpoch());
        assertThat(one.error().getCode()).isEqualTo(Code.PERMISSION_DENIED_VALUE);
    }

    @Test
    void renewalRepeatsAStatedLeaseOnlyWhileThatIsPermitted() throws IOException {
        guarded.node.log.finalizeUpgrade();
        permitStatedLeases("orders, bills");
        Session session = new Session("a");
        CheckInResponse orders = session.ask(statingLease(1, "orders", 1)).getCheckIn();
        CheckInResponse bills = session.ask(statingLease(2, "bills", 1)).getCheckIn();
        CheckInResponse plain = session.ask(checkInMessage(3, "plain", "a")).getCheckIn();
        assertThat(session.ask(renewal(4, orders, 2)).hasCheckIn()).isTrue();

        permitStatedLeases("bills");

        assertThat(info(session.ask(renewal(5, orders, 3)).getError()).getReason())
                .isEqualTo("UNKNOWN_HANDLE");
        CheckInResponse full = session.ask(statingLease(6, "orders", 4)).getCheckIn();
        assertThat(full.getLeaseTtlNotice()).contains("don't grant set_lease_ttl");
        assertThat(full.getEpoch()).isEqualTo(orders.getEpoch());
        assertThat(session.ask(renewal(7, bills, 2)).hasCheckIn()).isTrue();
        assertThat(session.ask(renewal(8, plain, 2)).hasCheckIn()).isTrue();
    }

    @Test
    void leaseThatIsStatedLaterNeedsThePermissionForRenewalsToo() throws IOException {
        guarded.node.log.finalizeUpgrade();
        permitStatedLeases("orders");
        Session session = new Session("a");
        CheckInResponse first = session.ask(checkInMessage(1, "orders", "a")).getCheckIn();
        session.ask(renewal(2, first, 2));
        session.ask(statingLease(3, "orders", 3));

        permitStatedLeases("bills");

        assertThat(info(session.ask(renewal(4, first, 4)).getError()).getReason())
                .isEqualTo("UNKNOWN_HANDLE");
        CheckInResponse plain = session.ask(checkInMessage(5, "orders", "a", 5)).getCheckIn();
        assertThat(session.ask(renewal(6, plain, 6)).hasCheckIn())
                .as("it no longer states one")
                .isTrue();
    }

    /** A client may keep its handle if a response has none. */
    @Test
    void statedLeaseReturnsWithItsPermissionBecauseTheOldHandleIsUnknown() throws IOException {
        guarded.node.log.finalizeUpgrade();
        permitStatedLeases("orders");
        Session session = new Session("a");
        CheckInResponse first = session.ask(statingLease(1, "orders", 1)).getCheckIn();
        permitStatedLeases("bills");
        assertThat(session.ask(statingLease(2, "orders", 2)).getCheckIn().getHandle())
                .isZero();

        permitStatedLeases("orders");

        assertThat(info(session.ask(renewal(3, first, 3)).getError()).getReason())
                .isEqualTo("UNKNOWN_HANDLE");
        assertThat(session.ask(statingLease(4, "orders", 4)).getCheckIn().getHandle())
                .isNotZero();
    }

    private void permitStatedLeases(String pools) throws IOException {
        guarded.rules(
                "principals:",
                principal("a", "a"),
                "grants:",
                "  - {to: [a], may: [check_in], pools: [\"*\"], instances: [a]}",
                "  - {to: [a], may: [set_lease_ttl], pools: [" + pools + "]}");
    }

    private static SessionRequest statingLease(long id, String pool, long seq) {
        return SessionRequest.newBuilder()
                .setId(id)
                .setCheckIn(checkIn(pool, "a", 11, seq).setLeaseTtlMs(20_000))
                .build();
    }

    @Test
    void noNudgeIsSentForAPoolWithoutPermissionToCheckIn() throws IOException {
        Session session = new Session("a");
        session.ask(checkInMessage(1, "orders", "a"));
        session.ask(checkInMessage(2, "bills", "a"));

        guarded.rules(
                "principals:",
                principal("a", "a"),
                "grants: [{to: [a], may: [check_in], pools: [bills], instances: [a]}]");
        guarded.node.log.pass(120_000);

        assertThat(session.observer.next().getNudge().getPool()).isEqualTo("bills");
        assertThat(session.ask(checkInMessage(3, "bills", "a", 2)).hasCheckIn()).isTrue();
        assertThat(session.observer.rest()).isEmpty();
    }

    @Test
    void healthWatchEndsWhenItsCredentialsAreRevoked() throws IOException {
        String[] closed = concat(new String[] {"open: []"}, with("a"));
        guarded.rules(closed);
        RecordingStreamObserver<HealthCheckRequest, HealthCheckResponse> known = health("a");
        RecordingStreamObserver<HealthCheckRequest, HealthCheckResponse> unauthenticated = health("x");
        assertThat(known.next().getStatus()).isEqualTo(HealthCheckResponse.ServingStatus.SERVING);
        assertThat(unauthenticated.error().getCode()).isEqualTo(Code.UNAUTHENTICATED_VALUE);

        guarded.rules("open: []");

        assertThat(known.error().getCode()).isEqualTo(Code.UNAUTHENTICATED_VALUE);
    }

    @Test
    void healthWatchesAreLimitedPerCaller() throws IOException {
        guarded.rules(concat(new String[] {"open: []"}, with("a", "b")));
        int max = TestNode.LIMITS.maxConnections();
        int maxPerCaller = (max - max / 10) / 2 + 1;
        for (int i = 0; i < maxPerCaller; i++) {
            assertThat(health("a").isServed()).isTrue();
        }

        Status rejected = health("a").error();

        assertThat(info(rejected).getReason()).isEqualTo("LIMIT_REACHED");
        assertThat(rejected.getMessage()).contains("watches of the health").contains(Integer.toString(max));
        assertThat(guarded.reached).containsExactly(LimitKind.WATCHES);
        assertThat(health("b").isServed()).isTrue();
    }

    private RecordingStreamObserver<HealthCheckRequest, HealthCheckResponse> health(String token) {
        return health(guarded.showing(token));
    }

    private static RecordingStreamObserver<HealthCheckRequest, HealthCheckResponse> health(Channel channel) {
        RecordingStreamObserver<HealthCheckRequest, HealthCheckResponse> watch = RecordingStreamObserver.thatIsRead();
        HealthGrpc.newStub(channel).watch(HealthCheckRequest.getDefaultInstance(), watch);
        return watch;
    }

    @Test
    void tokenRotatesWithoutAnInterruption() throws IOException {
        String[] both = {"principals:", principal("a", "a", "a-next")};
        Session session = new Session("a");
        CheckInResponse granted = session.ask(checkInMessage(1, "orders", "a")).getCheckIn();

        guarded.rules(concat(both, GRANTS.toArray(String[]::new)));
        Session next = new Session("a-next");
        CheckInResponse moved = next.ask(checkInMessage(1, "orders", "a", 2)).getCheckIn();
        guarded.rules(concat(new String[] {"principals:", principal("a", "a-next")}, GRANTS.toArray(String[]::new)));

        assertThat(moved.getEpoch()).isEqualTo(granted.getEpoch());
        assertThat(session.observer.error().getCode()).isEqualTo(Code.UNAUTHENTICATED_VALUE);
        assertThat(next.ask(renewal(2, moved, 3)).getCheckIn().getEpoch()).isEqualTo(granted.getEpoch());
    }

    @Test
    void watchOfAllPoolsHasOnlyReadablePools() {
        leases("a").checkIn(checkIn("bills", "a", 1, 1).build());
        leases("a").checkIn(checkIn("orders", "a", 1, 1).build());

        RecordingStreamObserver<WatchRequest, WatchResponse> watch = watch("reader", WatchRequest.getDefaultInstance());

        assertThat(watch.next().getPool().getName()).isEqualTo("orders");
        assertThat(watch.next().hasSynced()).isTrue();
        guarded.node.log.pass(120_000);
        assertThat(watch.next().getChange().getPool()).isEqualTo("orders");
    }

    private LeaseServiceGrpc.LeaseServiceBlockingStub leases(String token) {
        return LeaseServiceGrpc.newBlockingStub(guarded.showing(token));
    }

    private RecordingStreamObserver<WatchRequest, WatchResponse> watch(String token, WatchRequest request) {
        RecordingStreamObserver<WatchRequest, WatchResponse> watch = RecordingStreamObserver.thatIsRead();
        PoolServiceGrpc.newStub(guarded.showing(token)).watch(request, watch);
        return watch;
    }

    private static SessionRequest checkInMessage(long id, String pool, String instance) {
        return checkInMessage(id, pool, instance, 1);
    }

    private static SessionRequest checkInMessage(long id, String pool, String instance, long seq) {
        return SessionRequest.newBuilder()
                .setId(id)
                .setCheckIn(checkIn(pool, instance, 11, seq))
                .build();
    }

    private static SessionRequest renewal(long id, CheckInResponse granted, long seq) {
        return SessionRequest.newBuilder()
                .setId(id)
                .setRenewal(Renewal.newBuilder()
                        .setHandle(granted.getHandle())
                        .setSeq(seq)
                        .setHoldingEpoch(granted.getEpoch()))
                .build();
    }

    /** Stream of check-ins, with one request at a time. */
    private final class Session {

        private final RecordingStreamObserver<SessionRequest, SessionResponse> observer =
                RecordingStreamObserver.thatIsRead();
        private final StreamObserver<SessionRequest> up;

        Session(String token) {
            up = LeaseServiceGrpc.newStub(guarded.showing(token)).session(observer);
        }

        SessionResponse ask(SessionRequest request) {
            up.onNext(request);
            SessionResponse response = observer.next();
            while (response.getId() != request.getId()) {
                response = observer.next();
            }
            return response;
        }
    }
}
