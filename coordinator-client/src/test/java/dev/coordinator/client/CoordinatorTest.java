package dev.coordinator.client;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.testing.FreePorts;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.LeaveRequest;
import dev.coordinator.v1.Role;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The client with a node on the loopback interface. */
@Timeout(180)
final class CoordinatorTest {

    private static final Member MEMBER = Member.of("billing", "billing-1").address("10.0.0.7:8080");

    private static final Duration FIRST_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration INTERVAL = Duration.ofSeconds(30);

    private final BlockingQueue<String> notified = new LinkedBlockingQueue<>();
    private final PrimaryListener listener = new PrimaryListener() {
        @Override
        public void onPrimary(Epoch epoch) {
            notified.add("primary " + epoch);
        }

        @Override
        public void onStandby(StandbyReason reason) {
            notified.add("standby " + reason);
        }
    };
    private final ManualClient client = new ManualClient();
    private final FakeNode node;

    CoordinatorTest() throws IOException {
        node = new FakeNode();
    }

    @AfterEach
    void stopNode() {
        node.close();
    }

    @Test
    void primaryIsNotifiedAndHandsOverOnClose() throws InterruptedException {
        node.script = grant(7, 100_000);
        try (Coordinator coordinator = client.connect(node.endpoint())) {
            Membership billing = coordinator.join(MEMBER, listener);
            assertThat(FakeNode.taken(notified)).isEqualTo("primary 7");
            assertThat(billing.isPrimary()).isTrue();
            assertThat(billing.fencingToken()).hasValue(7);

            billing.close();

            assertThat(FakeNode.taken(notified)).isEqualTo("standby CLOSED");
            assertThat(billing.isPrimary()).isFalse();
            assertThat(node.leaves).extracting(LeaveRequest::getIncarnation).containsExactly(billing.incarnation());
        }
    }

    @Test
    void supersededInstanceMayJoinAgainWhileItsOldIncarnationStops() throws InterruptedException {
        node.script = grant(7, 100_000);
        Semaphore mayStop = new Semaphore(0);
        try (Coordinator coordinator = client.connect(node.endpoint())) {
            Membership old = coordinator.join(MEMBER);
            old.whilePrimary(epoch -> {
                notified.add("works");
                mayStop.acquireUninterruptibly();
            });
            assertThat(FakeNode.taken(notified)).isEqualTo("works");
            node.script = always(
                    CheckInResponse.newBuilder().setRole(Role.ROLE_SUPERSEDED).build());
            node.nudge(MEMBER.pool(), MEMBER.instanceId());
            Awaitility.await().until(() -> old.status().role() == MemberRole.SUPERSEDED);

            node.script = grant(8, 100_000);

            coordinator.join(MEMBER, listener);
            assertThat(FakeNode.taken(notified)).isEqualTo("primary 8");
            assertThat(node.leaves).isEmpty();

            mayStop.release();
            assertThat(node.nextLeave().getIncarnation()).isEqualTo(old.incarnation());
        }
    }

    @Test
    void nudgeBringsACheckIn() throws InterruptedException {
        node.script = always(Scenario.standby());
        try (Coordinator coordinator = client.connect(node.endpoint())) {
            coordinator.join(MEMBER, listener);
            node.nextCheckIn();

            node.script = grant(7, 100_000);
            node.nudge("billing", "billing-1");

            assertThat(node.nextCheckIn().getSeq()).isEqualTo(2);
            assertThat(FakeNode.taken(notified)).isEqualTo("primary 7");
        }
    }

    @Test
    void runNamesItsDeadPredecessorsUntilItIsRegistered() throws InterruptedException {
        node.script = always(Scenario.standby());
        try (Coordinator coordinator = client.connect(node.endpoint())) {
            Incarnation incarnation = Incarnation.random().superseding(List.of(5L, -6L));

            Membership billing = coordinator.join(MEMBER, incarnation, listener);

            CheckInRequest first = node.nextCheckIn();
            assertThat(first.getIncarnation()).isEqualTo(incarnation.number()).isEqualTo(billing.incarnation());
            assertThat(first.getSupersedesList()).containsExactly(5L, -6L);
            Awaitility.await().until(billing::isRegistered);
            node.nudge("billing", "billing-1");
            assertThat(node.nextCheckIn().getSupersedesList()).isEmpty();
        }
    }

    @Test
    void nodeWithoutSessionsReceivesUnaryCheckIns() throws InterruptedException {
        node.streams = false;
        node.script = grant(7, 100_000);
        try (Coordinator coordinator = client.connect(node.endpoint())) {
            coordinator.join(MEMBER, listener);

            assertThat(FakeNode.taken(notified)).isEqualTo("primary 7");
        }
        assertThat(node.nextLeave().getPool()).isEqualTo("billing");
    }

    @Test
    void clientSwitchesFromSilentAndUnreachableNodesToOneThatResponds() throws Exception {
        try (FakeNode silent = new FakeNode();
                Coordinator coordinator = client.connect(silent.endpoint(), unreachable(), node.endpoint())) {
            node.script = grant(7, 100_000);
            coordinator.join(MEMBER, listener);

            silent.nextCheckIn();
            client.advance(FIRST_TIMEOUT);

            assertThat(FakeNode.taken(notified)).isEqualTo("primary 7");
        }
    }

    @Test
    void aSlowFirstCheckInDoesNotMoveTheOthersAwayFromANodeThatServesThem() throws Exception {
        try (FakeNode second = new FakeNode();
                Coordinator coordinator = client.connect(node.endpoint(), second.endpoint())) {
            node.script = request -> request.getPool().equals("slow")
                    ? Optional.empty()
                    : grant(7, 100_000).apply(request);
            coordinator.join(Member.of("slow", "slow-1"));
            node.nextCheckIn();
            coordinator.join(MEMBER, listener);
            assertThat(FakeNode.taken(notified)).isEqualTo("primary 7");
            node.nextCheckIn();

            client.advance(FIRST_TIMEOUT);
            assertThat(node.nextCheckIn().getPool()).isEqualTo("slow");
            assertThat(second.checkIns).isEmpty();

            client.advance(FIRST_TIMEOUT);
            assertThat(second.nextCheckIn().getPool())
                    .as("when it serves no other")
                    .isEqualTo("slow");
        }
    }

    /** Over a link that loses packets, it may come sooner than any new connection is established. */
    @Test
    void aLateResponseOfTheLastWorkingNodeCountsAfterSeveralSwitches() throws Exception {
        try (FakeNode second = new FakeNode();
                FakeNode third = new FakeNode();
                Coordinator coordinator = client.connect(node.endpoint(), second.endpoint(), third.endpoint())) {
            node.script = grant(7, 100_000);
            coordinator.join(MEMBER, listener);
            assertThat(FakeNode.taken(notified)).isEqualTo("primary 7");
            node.script = request -> Optional.empty();
            node.nextCheckIn();

            client.advance(INTERVAL);
            node.nextCheckIn();
            client.advance(INTERVAL.dividedBy(3));
            second.nextCheckIn();
            client.advance(INTERVAL.dividedBy(3));
            third.nextCheckIn();
            node.respondLate(Scenario.draining(7, 100_000));

            assertThat(FakeNode.taken(notified)).isEqualTo("standby STEP_DOWN");
        }
    }

    /** A stream may fail because there is no leader. Without a session, an instance learns late of a handover. */
    @Test
    void aNodeThatWasSilentSoonHasASessionAgain() throws InterruptedException {
        node.script = request -> request.getSeq() == 1 ? Optional.empty() : Optional.of(Scenario.standby());
        try (Coordinator coordinator = client.connect(node.endpoint())) {
            Membership billing = coordinator.join(MEMBER, listener);
            FakeNode.taken(node.sessions);
            node.nextCheckIn();
            client.advance(FIRST_TIMEOUT);
            Awaitility.await().until(billing::isRegistered);
            assertThat(node.sessions).isEmpty();

            client.advance(Duration.ofSeconds(5)); // The client wants a stream again.
            client.advance(Duration.ofSeconds(3)); // A standby pauses before it connects.

            assertThat(FakeNode.taken(node.sessions)).isNotNull();
        }
    }

    @Test
    void primaryWhoseNodeDiesContinuesAtAnother() throws Exception {
        try (FakeNode other = new FakeNode();
                Coordinator coordinator = client.connect(node.endpoint(), other.endpoint())) {
            node.script = grant(7, 100_000);
            other.script = grant(7, 100_000);
            coordinator.join(MEMBER, listener);
            assertThat(FakeNode.taken(notified)).isEqualTo("primary 7");
            assertThat(other.checkIns).isEmpty();

            node.close();

            CheckInRequest request = other.nextCheckIn();
            assertThat(request.getHoldingEpoch()).isEqualTo(7);
            assertThat(notified).isEmpty();
        }
    }

    @Test
    void leaseExpiresWithoutAResponse() throws InterruptedException {
        node.script = grant(7, 4_000);
        try (Coordinator coordinator = client.connect(node.endpoint())) {
            Membership billing = coordinator.join(MEMBER, listener);
            assertThat(FakeNode.taken(notified)).isEqualTo("primary 7");

            node.script = request -> Optional.empty();

            client.advance(Duration.ofSeconds(4));

            assertThat(FakeNode.taken(notified)).isEqualTo("standby LEASE_ENDED");
            assertThat(billing.isPrimary()).isFalse();
            assertThat(billing.lease()).isEmpty();
        }
    }

    @Test
    void leaseEndsDuringASuspension() throws InterruptedException {
        node.script = grant(7, 100_000);
        try (Coordinator coordinator = client.connect(node.endpoint())) {
            Membership billing = coordinator.join(MEMBER, listener);
            assertThat(FakeNode.taken(notified)).isEqualTo("primary 7");
            node.script = request -> Optional.empty();

            client.time().suspend(Duration.ofSeconds(100));

            assertThat(billing.isPrimary()).isFalse();
            client.advance(Duration.ofSeconds(1));
            assertThat(FakeNode.taken(notified)).isEqualTo("standby LEASE_ENDED");
        }
    }

    @Test
    void slowListenerDelaysNoCheckIn() throws InterruptedException {
        CountDownLatch finish = new CountDownLatch(1);
        node.script = grant(7, 100_000);
        try (Coordinator coordinator = client.connect(node.endpoint())) {
            Membership billing = coordinator.join(MEMBER, new PrimaryListener() {
                @Override
                public void onPrimary(Epoch epoch) {
                    await(finish);
                }

                @Override
                public void onStandby(StandbyReason reason) {}
            });

            node.nextCheckIn();
            for (int i = 0; i < 4; i++) {
                awaitRenewal(billing);
                client.advance(INTERVAL);
                node.nextCheckIn();
            }
            finish.countDown();
        }
    }

    @Test
    void listenerThatThrowsBreaksNothing() throws InterruptedException {
        node.script = grant(7, 100_000);
        try (Coordinator coordinator = client.connect(node.endpoint())) {
            Membership billing = coordinator.join(MEMBER, new PrimaryListener() {
                @Override
                public void onPrimary(Epoch epoch) {
                    throw new IllegalStateException("cannot start");
                }

                @Override
                public void onStandby(StandbyReason reason) {
                    notified.add("standby " + reason);
                }
            });
            node.nextCheckIn();

            billing.close();

            assertThat(node.nextLeave().getInstanceId()).isEqualTo("billing-1");
        }
    }

    @Test
    void leaseIsGivenUpOnlyAfterTheTaskHasEnded() throws InterruptedException {
        CountDownLatch finish = new CountDownLatch(1);
        node.script = grant(7, 100_000);
        try (Coordinator coordinator = client.connect(node.endpoint())) {
            Membership billing = coordinator.join(MEMBER);
            billing.whilePrimary(epoch -> {
                notified.add("running " + epoch);
                try {
                    new CountDownLatch(1).await();
                } catch (InterruptedException e) {
                    notified.add("interrupted, primary: " + billing.isPrimary());
                    await(finish);
                }
            });
            assertThat(FakeNode.taken(notified)).isEqualTo("running 7");

            billing.release();
            assertThat(FakeNode.taken(notified)).isEqualTo("interrupted, primary: true");
            assertThat(node.checkIns).noneMatch(CheckInRequest::getRelease);
            node.checkIns.clear();
            node.script = always(Scenario.standby());
            finish.countDown();

            CheckInRequest last = node.nextCheckIn();
            assertThat(last.getRelease()).isTrue();
            assertThat(last.getHoldingEpoch()).isEqualTo(7);
        }
    }

    @Test
    void applicationThatIsStillStoppingIsNotifiedOfACancelledHandover() throws InterruptedException {
        CountDownLatch finish = new CountDownLatch(1);
        node.script = grant(7, 100_000);
        try (Coordinator coordinator = client.connect(node.endpoint())) {
            Membership billing = coordinator.join(MEMBER, new PrimaryListener() {
                @Override
                public void onPrimary(Epoch epoch) {
                    notified.add("primary " + epoch);
                }

                @Override
                public void onStandby(StandbyReason reason) {
                    notified.add("standby " + reason);
                    await(finish);
                }
            });
            assertThat(FakeNode.taken(notified)).isEqualTo("primary 7");
            node.script = always(Scenario.draining(7, 100_000));
            node.nudge("billing", "billing-1");
            assertThat(FakeNode.taken(notified)).isEqualTo("standby STEP_DOWN");

            node.script = grant(7, 100_000);
            node.nudge("billing", "billing-1");
            Awaitility.await().until(() -> billing.status().role() == MemberRole.PRIMARY);
            finish.countDown();

            assertThat(FakeNode.taken(notified)).isEqualTo("primary 7");
            assertThat(billing.fencingToken()).hasValue(7);
            assertThat(node.checkIns).noneMatch(checkIn -> checkIn.hasHoldingEpoch() && checkIn.getHoldingEpoch() == 0);
        }
    }

    @Test
    void taskInterruptedForACancelledHandoverRunsAgain() throws InterruptedException {
        node.script = grant(7, 100_000);
        CountDownLatch finish = new CountDownLatch(1);
        try (Coordinator coordinator = client.connect(node.endpoint())) {
            Membership billing = coordinator.join(MEMBER);
            billing.whilePrimary(epoch -> {
                notified.add("running " + epoch);
                try {
                    new CountDownLatch(1).await();
                } catch (InterruptedException e) {
                    notified.add("interrupted");
                    await(finish);
                }
            });
            assertThat(FakeNode.taken(notified)).isEqualTo("running 7");
            node.script = always(Scenario.draining(7, 100_000));
            node.nudge("billing", "billing-1");
            assertThat(FakeNode.taken(notified)).isEqualTo("interrupted");

            node.script = grant(7, 100_000);
            node.nudge("billing", "billing-1");
            Awaitility.await().until(() -> billing.status().role() == MemberRole.PRIMARY);
            finish.countDown();

            assertThat(FakeNode.taken(notified)).isEqualTo("running 7");
        }
    }

    @Test
    void closingFromACallbackDoesNotWaitForItself() throws InterruptedException {
        node.script = grant(7, 100_000);
        Coordinator coordinator = client.connect(node.endpoint());
        coordinator.join(MEMBER, new PrimaryListener() {
            @Override
            public void onPrimary(Epoch epoch) {
                coordinator.close();
                notified.add("closed");
            }

            @Override
            public void onStandby(StandbyReason reason) {
                notified.add("standby " + reason);
            }
        });

        assertThat(FakeNode.taken(notified)).isEqualTo("closed");
        assertThat(FakeNode.taken(notified)).isEqualTo("standby CLOSED");
        assertThat(node.nextLeave().getInstanceId()).isEqualTo("billing-1");
    }

    @Test
    void oneInstanceJoinsOnce() {
        try (Coordinator coordinator = client.connect(node.endpoint())) {
            coordinator.join(MEMBER);

            assertThatThrownBy(() -> coordinator.join(MEMBER)).isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void closingWithoutAnyNodeIsClean() throws IOException {
        Coordinator coordinator =
                client.connect(Coordinator.to(List.of(unreachable())).closeTimeout(Duration.ofMillis(500)));
        coordinator.join(MEMBER, listener);

        coordinator.close();

        assertThatThrownBy(() -> coordinator.join(MEMBER)).isInstanceOf(IllegalStateException.class);
        assertThat(notified).isEmpty();
    }

    private static Function<CheckInRequest, Optional<CheckInResponse>> grant(long epoch, long validMillis) {
        return always(Scenario.primary(epoch, validMillis));
    }

    private static Function<CheckInRequest, Optional<CheckInResponse>> always(CheckInResponse response) {
        return request -> Optional.of(response);
    }

    private static void awaitRenewal(Membership membership) {
        Awaitility.await()
                .until(() -> membership
                        .lease()
                        .filter(lease -> lease.remaining().toSeconds() > 90)
                        .isPresent());
    }

    private static Endpoint unreachable() {
        return new TcpEndpoint("127.0.0.1", FreePorts.draw());
    }

    private static void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
