package dev.coordinator.server.api.checkin;

import static dev.coordinator.server.api.TestNode.checkIn;
import static dev.coordinator.server.api.TestNode.info;
import static dev.coordinator.server.api.TestNode.violations;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.rpc.Code;
import dev.coordinator.common.net.ListenerLimits.LimitKind;
import dev.coordinator.lease.PoolName;
import dev.coordinator.server.api.RecordingStreamObserver;
import dev.coordinator.server.api.TestNode;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.Urgency;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.LeaveRequest;
import dev.coordinator.v1.NudgeReason;
import dev.coordinator.v1.PoolSettings;
import dev.coordinator.v1.Renewal;
import dev.coordinator.v1.Role;
import dev.coordinator.v1.RoleReason;
import dev.coordinator.v1.SessionRequest;
import dev.coordinator.v1.SessionResponse;
import dev.coordinator.v1.UpdatePoolSettingsRequest;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SessionTest {

    private TestNode node;

    @BeforeEach
    void start() throws IOException {
        node = TestNode.start();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void oneStreamServesManyInstancesAndPools() {
        Client client = new Client();

        CheckInResponse orders = client.checkIn(1, checkIn("orders", "a", 11, 1));
        CheckInResponse bills = client.checkIn(2, checkIn("bills", "b", 12, 1));

        assertThat(orders.getRole()).isEqualTo(Role.ROLE_PRIMARY);
        assertThat(bills.getRole()).isEqualTo(Role.ROLE_PRIMARY);
        assertThat(bills.getEpoch()).isGreaterThan(orders.getEpoch());
    }

    @Test
    void renewalByHandleExtendsTheLease() {
        Client client = new Client();
        CheckInResponse granted = client.checkIn(1, checkIn("orders", "a", 11, 1));

        client.renew(2, granted.getHandle(), 2, granted.getEpoch());

        CheckInResponse renewed = client.response(2).getCheckIn();
        assertThat(renewed.getReason()).isEqualTo(RoleReason.ROLE_REASON_RENEWED);
        assertThat(renewed.getEpoch()).isEqualTo(granted.getEpoch());
        assertThat(renewed.getPrimary().getConfirmed()).isTrue();
    }

    /** -1 is the highest unsigned value. A follower and the leader add 100 ms to the period. */
    @ParameterizedTest(name = "a timeout of {0} ms allows a period of {1} ms")
    @CsvSource({"0, 100", "1, 0", "399, 0", "400, 100", "1199, 100", "1200, 500", "5000, 500", "-1, 500"})
    void renewalWaitsOnlyAsLongAsItsClientIsKnownToAccept(int timeoutMillis, long periodMillis) {
        Client client = new Client();
        CheckInResponse granted = client.checkIn(1, checkIn("orders", "a", 11, 1));
        node.log.time.advance(Duration.ofMillis(granted.getNextCheckInMs()));

        client.renew(2, granted.getHandle(), 2, granted.getEpoch(), timeoutMillis);

        assertThat(client.response(2).hasCheckIn()).isTrue();
        assertThat(node.log.lastUrgency.period()).hasMillis(periodMillis);
    }

    @Test
    void busySessionDoesNotFillUpWithRoutineRenewals() {
        Client client = new Client();
        CheckInResponse granted = client.checkIn(1, checkIn("orders", "a", 11, 1));
        node.log.time.advance(Duration.ofMillis(granted.getNextCheckInMs()));
        node.log.holdBack();

        int limit = Session.MAX_IN_FLIGHT_FOR_ROUTINE;
        for (int id = 2; id < 2 + limit; id++) {
            client.renew(id, granted.getHandle(), id, granted.getEpoch(), 5_000);
        }
        await("the renewals").until(() -> node.log.heldBack() == limit);
        assertThat(node.log.lastUrgency).isEqualTo(Urgency.routine(new PoolName("orders")));

        client.renew(2 + limit, granted.getHandle(), 2 + limit, granted.getEpoch(), 5_000);
        await("one more").until(() -> node.log.heldBack() == limit + 1);
        assertThat(node.log.lastUrgency).isEqualTo(Urgency.SOON);
    }

    /**
     * After a reconnect, the same address may lead to another cluster, which has issued the same handle to another
     * instance.
     */
    @Test
    void handleOfAnotherStreamIsUnknown() {
        CheckInResponse granted = new Client().checkIn(1, checkIn("orders", "a", 11, 1));
        Client other = new Client();

        other.renew(1, granted.getHandle(), 2, granted.getEpoch());

        assertThat(info(other.response(1).getError()).getReason()).isEqualTo("UNKNOWN_HANDLE");
        assertThat(other.checkIn(2, checkIn("orders", "a", 11, 2)).getHandle()).isEqualTo(granted.getHandle());
        other.renew(3, granted.getHandle(), 3, granted.getEpoch());
        assertThat(other.response(3).getCheckIn().getReason()).isEqualTo(RoleReason.ROLE_REASON_RENEWED);
    }

    @Test
    void errorOfOneRequestDoesNotEndTheStream() {
        Client client = new Client();

        client.renew(1, 999, 1, 5);
        client.send(2, checkIn("orders", "a b", 11, 1));
        client.up.onNext(SessionRequest.newBuilder().setId(3).build());
        client.up.onNext(SessionRequest.newBuilder()
                .setCheckIn(checkIn("orders", "a", 11, 1))
                .build());

        assertThat(info(client.response(1).getError()).getReason()).isEqualTo("UNKNOWN_HANDLE");
        assertThat(client.response(2).getError().getCode()).isEqualTo(Code.INVALID_ARGUMENT_VALUE);
        assertThat(violations(client.response(3).getError()))
                .singleElement()
                .satisfies(violation -> assertThat(violation.getField()).isEqualTo("message"));
        assertThat(violations(client.response(0).getError()))
                .singleElement()
                .satisfies(violation -> assertThat(violation.getField()).isEqualTo("id"));
        assertThat(client.checkIn(5, checkIn("orders", "a", 11, 1)).getRole()).isEqualTo(Role.ROLE_PRIMARY);
    }

    @Test
    void failureIsReturnedWithTheIdOfItsRequest() {
        Client client = new Client();
        node.log.fail(CommandFailure.OUTCOME_UNKNOWN);

        client.send(1, checkIn("orders", "a", 11, 1));

        assertThat(info(client.response(1).getError()).getReason()).isEqualTo("OUTCOME_UNKNOWN");
        node.log.work();
        assertThat(client.checkIn(2, checkIn("orders", "a", 11, 2)).getRole()).isEqualTo(Role.ROLE_PRIMARY);
    }

    @Test
    void duplicateIdOfARequestInFlightIsRejected() {
        Client client = new Client();
        node.log.holdBack();

        client.send(1, checkIn("orders", "a", 11, 1));
        client.send(1, checkIn("orders", "a", 11, 2));

        assertThat(violations(client.response(1).getError()))
                .singleElement()
                .satisfies(violation -> assertThat(violation.getField()).isEqualTo("id"));
        node.log.letGo();
        assertThat(client.response(1).getCheckIn().getRole()).isEqualTo(Role.ROLE_PRIMARY);
    }

    @Test
    void leaveIsAnswered() {
        Client client = new Client();
        long epoch = client.checkIn(1, checkIn("orders", "a", 11, 1)).getEpoch();

        client.up.onNext(SessionRequest.newBuilder()
                .setId(2)
                .setLeave(LeaveRequest.newBuilder()
                        .setPool("orders")
                        .setInstanceId("a")
                        .setIncarnation(11)
                        .setSeq(2))
                .build());

        assertThat(client.response(2).getLeave().getEndedEpoch()).isEqualTo(epoch);
    }

    @Test
    void streamEndsAfterItsLastResponse() {
        Client client = new Client();
        node.log.holdBack();
        client.send(1, checkIn("orders", "a", 11, 1));
        client.up.onCompleted();
        await().until(() -> node.log.heldBack() == 1);

        node.log.letGo();

        assertThat(client.response(1).getCheckIn().getRole()).isEqualTo(Role.ROLE_PRIMARY);
        assertThat(client.observer.ended()).isEmpty();
    }

    @Test
    void responseToACancelledSessionIsDropped() {
        Client client = new Client();
        node.log.holdBack();
        client.send(1, checkIn("orders", "a", 11, 1));
        await().until(() -> node.log.heldBack() == 1);
        client.observer.call().cancel("gone", null);

        node.log.letGo();

        Client other = new Client();
        assertThat(other.checkIn(1, checkIn("orders", "a", 11, 2)).getReason())
                .isEqualTo(RoleReason.ROLE_REASON_RENEWED);
    }

    @Test
    void designatedInstanceIsNudged() {
        Client a = new Client();
        Client b = new Client();
        CheckInResponse granted = a.checkIn(1, checkIn("orders", "a", 11, 1));
        b.checkIn(1, checkIn("orders", "b", 12, 1));

        a.send(
                2,
                checkIn("orders", "a", 11, 2)
                        .setHoldingEpoch(granted.getEpoch())
                        .setRelease(true));

        b.nudged("orders", "b", NudgeReason.NUDGE_REASON_DESIGNATED);
        assertThat(b.checkIn(2, checkIn("orders", "b", 12, 2)).getRole()).isEqualTo(Role.ROLE_PRIMARY);
    }

    @Test
    void designationInTheSameEntryAsTheFirstCheckInIsNotLost() {
        Client a = new Client();
        Client b = new Client();
        CheckInResponse granted = a.checkIn(1, checkIn("orders", "a", 11, 1));
        node.log.holdBack();
        b.send(1, checkIn("orders", "b", 12, 1));
        await().until(() -> node.log.heldBack() == 1);
        a.send(
                2,
                checkIn("orders", "a", 11, 2)
                        .setHoldingEpoch(granted.getEpoch())
                        .setRelease(true));
        await().until(() -> node.log.heldBack() == 2);

        node.log.letGo();

        assertThat(Stream.of(b.observer.next(), b.observer.next()))
                .anySatisfy(each -> assertThat(each.getCheckIn().getRole()).isEqualTo(Role.ROLE_STANDBY))
                .anySatisfy(
                        each -> assertThat(each.getNudge().getReason()).isEqualTo(NudgeReason.NUDGE_REASON_DESIGNATED));
    }

    @Test
    void holderThatMustStopIsNudgedOnItsLatestSession() {
        Client old = new Client();
        Client latest = new Client();
        CheckInResponse granted = old.checkIn(1, checkIn("orders", "a", 11, 1));
        latest.checkIn(1, checkIn("orders", "a", 11, 2));

        CheckInRequest unusable = checkIn("orders", "a", 11, 3)
                .setElectable(false)
                .setHoldingEpoch(granted.getEpoch())
                .build();
        node.leases().checkIn(unusable);

        latest.nudged("orders", "a", NudgeReason.NUDGE_REASON_STEP_DOWN);
        assertThat(old.observer.rest()).isEmpty();
    }

    @Test
    void holderWhoseLeaseExpiredIsNudged() {
        Client a = new Client();
        a.checkIn(1, checkIn("orders", "a", 11, 1));

        node.log.pass(120_000);

        a.nudged("orders", "a", NudgeReason.NUDGE_REASON_DEPOSED);
    }

    @Test
    void oldIncarnationIsNudgedWhenItIsSuperseded() {
        Client old = new Client();
        old.checkIn(1, checkIn("orders", "a", 11, 1));
        Client newProcess = new Client();

        newProcess.checkIn(1, checkIn("orders", "a", 12, 1).addSupersedes(11));

        old.nudged("orders", "a", NudgeReason.NUDGE_REASON_DEPOSED);
        assertThat(newProcess.observer.rest()).isEmpty();
    }

    @Test
    void rejectedNewIncarnationDoesNotReceiveTheNudges() {
        Client a = new Client();
        a.checkIn(1, checkIn("orders", "a", 11, 1));
        Client unknownProcess = new Client();
        unknownProcess.send(1, checkIn("orders", "a", 0, 0));
        assertThat(info(unknownProcess.response(1).getError()).getReason()).isEqualTo("INCARNATION_REQUIRED");
        unknownProcess.checkIn(2, checkIn("orders", "a", 77, 1));

        node.log.pass(120_000);

        a.nudged("orders", "a", NudgeReason.NUDGE_REASON_DEPOSED);
    }

    @Test
    void instancesPerSessionAreLimited() {
        Client client = new Client();
        for (int i = 1; i <= 3; i++) {
            client.checkIn(i, checkIn("orders", "i" + i, 11, 1));
        }

        client.send(4, checkIn("orders", "i4", 11, 1));

        SessionResponse rejected = client.response(4);
        assertThat(rejected.getError().getCode()).isEqualTo(Code.RESOURCE_EXHAUSTED_VALUE);
        assertThat(info(rejected.getError()).getReason()).isEqualTo("LIMIT_REACHED");
        assertThat(info(rejected.getError()).getMetadataMap())
                .containsEntry("field", "instances")
                .containsEntry("limit", "3");
        assertThat(node.reached).containsExactly(LimitKind.SESSION_INSTANCES);
        assertThat(client.checkIn(5, checkIn("orders", "i3", 11, 2)).getSeq()).isEqualTo(2);
    }

    @Test
    void processesThatNeverAnswerTheirChallengeDoNotFillASession() {
        Client owner = new Client();
        Client client = new Client();
        for (int i = 1; i <= 3; i++) {
            owner.checkIn(i, checkIn("orders", "i" + i, 11, 1));
            assertThat(client.checkIn(i, checkIn("orders", "i" + i, 77, 1)).getNonce())
                    .isNotZero();
        }

        assertThat(client.checkIn(4, checkIn("orders", "i4", 11, 1)).getSeq()).isEqualTo(1);
    }

    @Test
    void departedInstancesMakeWayInAFullSession() {
        Client client = new Client();
        for (int i = 1; i <= 3; i++) {
            client.checkIn(i, checkIn("orders", "i" + i, 11, 1));
        }
        for (String departed : List.of("i2", "i3")) { // The session learns nothing of this.
            node.leases()
                    .leave(LeaveRequest.newBuilder()
                            .setPool("orders")
                            .setInstanceId(departed)
                            .setIncarnation(11)
                            .setSeq(2)
                            .build());
        }
        node.time.advance(Duration.ofMinutes(5));

        client.send(6, checkIn("orders", "i4", 11, 1)); // It starts the search.
        client.response(6);

        assertThat(client.checkIn(7, checkIn("orders", "i4", 11, 2)).getSeq()).isEqualTo(2);
        assertThat(client.checkIn(8, checkIn("orders", "i5", 11, 1)).getSeq()).isEqualTo(1);
        client.send(9, checkIn("orders", "i6", 11, 1));
        assertThat(info(client.response(9).getError()).getReason()).isEqualTo("LIMIT_REACHED");
    }

    @Test
    void aSilentInstanceKeepsItsHandleWhileItIsLive() {
        node.pools()
                .updatePoolSettings(UpdatePoolSettingsRequest.newBuilder()
                        .setPool("orders")
                        .setSettings(PoolSettings.newBuilder().setLeaseTtlMs(3_600_000))
                        .build());
        Client client = new Client();
        CheckInResponse granted = client.checkIn(1, checkIn("orders", "a", 11, 1));
        client.checkIn(2, checkIn("orders", "b", 11, 1));
        client.checkIn(3, checkIn("orders", "c", 11, 1));
        node.time.advance(Duration.ofMinutes(5));

        client.send(4, checkIn("orders", "d", 11, 1));
        assertThat(info(client.response(4).getError()).getReason()).isEqualTo("LIMIT_REACHED");
        client.renew(5, granted.getHandle(), 2, granted.getEpoch());

        assertThat(client.response(5).getCheckIn().getReason()).isEqualTo(RoleReason.ROLE_REASON_RENEWED);
    }

    @Test
    void sessionsAreLimited() {
        for (int i = 1; i <= 3; i++) {
            new Client().checkIn(1, checkIn("orders", "i" + i, 11, 1));
        }

        Client beyond = new Client();

        assertThat(info(beyond.observer.error()).getReason()).isEqualTo("LIMIT_REACHED");
        assertThat(node.reached).containsExactly(LimitKind.SESSIONS);
    }

    @Test
    void clientThatDoesNotReadIsDisconnected() {
        // This call opens the connection. One that had to wait for it could be overtaken by later ones.
        new Client().checkIn(1, checkIn("orders", "a", 11, 1));
        RecordingStreamObserver<SessionRequest, SessionResponse> observer = RecordingStreamObserver.thatIsNotRead();
        LeaseServiceGrpc.newStub(node.channel()).session(observer);
        new Client().checkIn(1, checkIn("orders", "c", 13, 1));
        assertThat(takesAnotherSession()).isFalse();

        for (long id = 1; id <= 6_000; id++) {
            CheckInRequest request = checkIn("orders", "b", 12, id).build();
            observer.call()
                    .onNext(SessionRequest.newBuilder()
                            .setId(id)
                            .setCheckIn(request)
                            .build());
        }

        await().until(this::takesAnotherSession);
        observer.read();
        assertThat(info(observer.error()).getReason()).isEqualTo("SLOW_SESSION");
    }

    private boolean takesAnotherSession() {
        Client client = new Client();
        client.send(1, checkIn("elsewhere", "a", 11, 1));
        boolean isServed = client.observer.isServed();
        client.observer.call().cancel("looked", null);
        return isServed;
    }

    /** Client of one session. */
    private final class Client {

        final RecordingStreamObserver<SessionRequest, SessionResponse> observer = RecordingStreamObserver.thatIsRead();
        final StreamObserver<SessionRequest> up =
                LeaseServiceGrpc.newStub(node.channel()).session(observer);

        void send(long id, CheckInRequest.Builder request) {
            up.onNext(SessionRequest.newBuilder().setId(id).setCheckIn(request).build());
        }

        void renew(long id, long handle, long seq, long epoch) {
            renew(id, handle, seq, epoch, 0);
        }

        void renew(long id, long handle, long seq, long epoch, int timeoutMillis) {
            up.onNext(SessionRequest.newBuilder()
                    .setId(id)
                    .setTimeoutMs(timeoutMillis)
                    .setRenewal(
                            Renewal.newBuilder().setHandle(handle).setSeq(seq).setHoldingEpoch(epoch))
                    .build());
        }

        CheckInResponse checkIn(long id, CheckInRequest.Builder request) {
            send(id, request);
            return response(id).getCheckIn();
        }

        SessionResponse response(long id) {
            SessionResponse response = observer.next();
            assertThat(response.getId()).isEqualTo(id);
            return response;
        }

        void nudged(String pool, String instance, NudgeReason reason) {
            SessionResponse message = observer.next();
            assertThat(message.getId()).isZero();
            assertThat(message.getNudge().getPool()).isEqualTo(pool);
            assertThat(message.getNudge().getInstanceId()).isEqualTo(instance);
            assertThat(message.getNudge().getReason()).isEqualTo(reason);
        }
    }
}
