package dev.coordinator.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.rpc.Code;
import com.google.rpc.Status;
import dev.coordinator.common.net.ListenerLimits.LimitKind;
import dev.coordinator.lease.Command;
import dev.coordinator.server.api.access.ApiSecurity;
import dev.coordinator.server.api.access.Audit;
import dev.coordinator.server.config.NodeConfiguration.ApiLimits;
import dev.coordinator.v1.GetPoolRequest;
import dev.coordinator.v1.LeaveRequest;
import dev.coordinator.v1.PauseRequest;
import dev.coordinator.v1.PauseResponse;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node at which one operator has as many waiting calls as it may have. */
final class WaitingCallsTest {

    private static final int SHARE = 2_251;

    private final ImmediateLog log = new ImmediateLog();
    private final List<Audit.AuditEntry> audited = new CopyOnWriteArrayList<>();
    private final List<LimitKind> reached = new CopyOnWriteArrayList<>();
    private TestNode node;
    private List<ListenableFuture<PauseResponse>> waiting;

    @BeforeEach
    void fillTheShare() throws IOException {
        node = TestNode.with(
                log,
                new ApiLimits(65_536, 100, 10_000, 3, 3, 2, 16, 0),
                new ApiSecurity(Optional.empty(), audited::add, reached::add, () -> {}, _ -> {}, Optional.empty()));
        node.leases().checkIn(TestNode.checkIn("p", "a", 1, 1).build());
        log.holdBack(command -> command instanceof Command.Operate);
        var operations = PoolOperationsServiceGrpc.newFutureStub(node.channel());
        waiting = Stream.generate(() ->
                        operations.pause(PauseRequest.newBuilder().setPool("p").build()))
                .limit(SHARE)
                .toList();
        await().until(() -> log.heldBack() == SHARE);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void checkInOnTheSameConnectionIsAnsweredMeanwhile() {
        var response = node.leases().checkIn(TestNode.checkIn("p", "a", 1, 2).build());

        assertThat(response.getRole()).isEqualTo(dev.coordinator.v1.Role.ROLE_PRIMARY);
        assertThat(waiting).noneMatch(Future::isDone);
    }

    @Test
    void excessIsRefusedUntilTheCallsEnd() throws Exception {
        GetPoolRequest read = GetPoolRequest.newBuilder().setPool("p").build();

        Status refused = TestNode.statusOf(() -> node.pools().getPool(read));

        assertThat(refused.getCode()).isEqualTo(Code.RESOURCE_EXHAUSTED_VALUE);
        assertThat(refused.getMessage())
                .isEqualTo(
                        "calls: at most 5000 calls may wait at one node, and one caller may not use more than are left for the others");
        assertThat(TestNode.info(refused).getReason()).isEqualTo("LIMIT_REACHED");
        assertThat(TestNode.retryMillis(refused)).isEqualTo(1_000);
        assertThat(reached).containsExactly(LimitKind.LONG_ANSWERS);

        log.letGo();

        assertThat(Futures.allAsList(waiting).get()).hasSize(SHARE);
        assertThat(node.pools().getPool(read).getPool().getPaused()).isTrue();
    }

    @Test
    void longPollIsAnsweredWhileOtherRequestsOverHttpAreRefused() throws Exception {
        HttpNode http = new HttpNode(node);
        int logged = log.commands().size();
        FutureTask<HttpResponse<String>> poll =
                new FutureTask<>(() -> http.post("/v1/pools/p/instances/b:checkIn?wait=60s"));
        Thread.startVirtualThread(poll);
        await().until(() -> log.commands().size() > logged);

        node.leases()
                .leave(LeaveRequest.newBuilder()
                        .setPool("p")
                        .setInstanceId("a")
                        .setIncarnation(1)
                        .setSeq(2)
                        .build());

        assertThat(poll.get().statusCode()).isEqualTo(200);
        assertThat(reached).as("refusals of the read that ends the long poll").isEmpty();
        assertThat(http.get("/v1/pools/p").statusCode()).isEqualTo(429);
    }

    @Test
    void cancelledCallFreesItsPlaceAndIsAudited() {
        waiting.getFirst().cancel(true);

        assertThat(node.pools()
                        .getPool(GetPoolRequest.newBuilder().setPool("p").build())
                        .hasPool())
                .isTrue();
        assertThat(audited)
                .extracting(Audit.AuditEntry::call, Audit.AuditEntry::outcome)
                .containsExactly(tuple("Pause", "CANCELLED"));
    }

    @Test
    void callsThatTheStopOfTheNodeEndsAreAudited() {
        node.server.close(Duration.ZERO);

        assertThat(audited).hasSize(SHARE).allMatch(entry -> entry.why().endsWith("may still be applied"));
    }
}
