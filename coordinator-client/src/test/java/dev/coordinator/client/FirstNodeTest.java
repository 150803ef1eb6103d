package dev.coordinator.client;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.LeaseClock.LeaseTime;
import dev.coordinator.client.internal.GrpcChannels;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.v1.CheckInResponse;
import io.grpc.InsecureChannelCredentials;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Return of a client to the node that it chose first. */
final class FirstNodeTest implements ConnectionManager.MembershipCallbacks, CheckInConnection.ResponseHandler {

    private final ClientEventLoop loop = new ClientEventLoop(new ManualTime());
    private final AtomicInteger responses = new AtomicInteger();
    private final AtomicInteger moves = new AtomicInteger();
    private long nanos;

    @Test
    void clientReturnsOnlyWhenItsFirstNodeServesAgain() throws Exception {
        try (FakeNode one = new FakeNode();
                FakeNode two = new FakeNode()) {
            ConnectionManager manager = new ConnectionManager(
                    List.of(one.endpoint(), two.endpoint()),
                    new Random(1),
                    node -> GrpcChannels.openForCheckIns(node, InsecureChannelCredentials.create(), Optional.empty()),
                    loop,
                    this);
            try {
                request(manager);
                FakeNode first = one.leaves.isEmpty() ? two : one;
                first.healthy = false;
                onLoop(manager, it -> it.reportUnresponsive(it.current(), true));
                request(manager);

                await().until(() -> tenMinutesLater(manager, first.probes) >= 2);
                assertThat(moves).hasValue(1);

                first.healthy = true;
                await().until(() -> tenMinutesLater(manager, moves) == 2);
                assertThat(first.leaves).hasSize(1);
                request(manager);
                assertThat(first.leaves).hasSize(2);
            } finally {
                onLoop(manager, ConnectionManager::close);
                loop.shutdown();
            }
        }
    }

    @Test
    void clientBeginsAtTheSocketOfAnAgent() {
        List<Endpoint> endpoints = Endpoint.parseAll("n1,n2,unix:/run/agent/api.sock,n3");
        try {
            for (int seed = 0; seed < 20; seed++) {
                ConnectionManager manager = new ConnectionManager(
                        endpoints,
                        new Random(seed),
                        node -> {
                            throw new AssertionError("connected to " + node);
                        },
                        loop,
                        this);

                assertThat(manager.endpoint()).isInstanceOf(UnixEndpoint.class);
            }
        } finally {
            loop.shutdown();
        }
    }

    private int tenMinutesLater(ConnectionManager manager, AtomicInteger counter) throws Exception {
        nanos += Duration.ofMinutes(10).toNanos();
        LeaseTime now = new LeaseTime(nanos, nanos);
        onLoop(manager, it -> it.returnToFirstNode(now));
        return counter.get();
    }

    private void request(ConnectionManager manager) throws Exception {
        int before = responses.get();
        InstanceIncarnation incarnation = new InstanceIncarnation("billing", "billing-1", 5);
        onLoop(
                manager,
                it -> it.current().send(incarnation, new MembershipRequest.LeaveMessage(1, Optional.empty()), this));
        await().until(() -> responses.get() > before);
    }

    private void onLoop(ConnectionManager manager, Consumer<ConnectionManager> job) throws Exception {
        CompletableFuture.runAsync(() -> job.accept(manager), loop).get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    @Override
    public void connectionReplaced() {
        moves.incrementAndGet();
    }

    @Override
    public void onLeft(long seq) {
        responses.incrementAndGet();
    }

    @Override
    public void nudgeReceived(String pool, String instanceId) {}

    @Override
    public void onCheckIn(long seq, CheckInResponse response) {}

    @Override
    public void onFailure(long seq, RequestFailure requestFailure) {}
}
