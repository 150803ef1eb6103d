package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.Durations;
import com.google.rpc.Code;
import com.google.rpc.RetryInfo;
import dev.coordinator.command.FakeNode;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.GetPoolRequest;
import dev.coordinator.v1.GetPoolResponse;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.Role;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class NodeFailoverTest {

    @RegisterExtension
    final GoldenFiles golden = new GoldenFiles();

    private final FakeNode one = new FakeNode();
    private final FakeNode two = new FakeNode();
    private final CliRunner cli = new CliRunner().at(one, two);

    @AfterEach
    void stop() {
        one.close();
        two.close();
    }

    @Test
    void aReadTriesTheNextNodeWhenOneIsDown() {
        poolAt(two);
        one.close();

        assertThat(cli.run("pool", "orders").status()).isZero();
    }

    @Test
    void aReadTriesTheNextNodeWhenOneHangs() {
        one.neverAnswers(PoolServiceGrpc.getGetPoolMethod(), cli.time());
        poolAt(two);

        assertThat(cli.run("pool", "orders", "--timeout", "6s").status()).isZero();
        assertThat(one.requests(GetPoolRequest.class)).hasSize(1);
        assertThat(one.timeouts()).containsExactly(Duration.ofSeconds(3));
        assertThat(two.timeouts()).first().isEqualTo(Duration.ofSeconds(3));
    }

    @Test
    void aConnectionThatTimesOutEarlyIsTriedAgain() {
        two.close();
        one.answers(PoolServiceGrpc.getGetPoolMethod(), request -> {
            poolAt(one);
            throw FakeNode.refusal(Code.UNAVAILABLE, "Keepalive failed");
        });

        assertThat(cli.run("pool", "orders", "--timeout", "100s").status()).isZero();
    }

    /** A node cancels a call when its deadline expires there a moment sooner than in the client. */
    @Test
    void aReadTriesTheNextNodeWhenOneCancelsIt() {
        one.refuses(PoolServiceGrpc.getGetPoolMethod(), FakeNode.refusal(Code.CANCELLED, "too late"));
        poolAt(two);

        assertThat(cli.run("pool", "orders").status()).isZero();
    }

    @Test
    void aRejectionIsNotRetriedAtAnotherNode() {
        one.refuses(PoolServiceGrpc.getGetPoolMethod(), FakeNode.refusal(Code.NOT_FOUND, "no such pool"));
        poolAt(two);

        assertThat(cli.run("pool", "orders").status()).isEqualTo(3);
        assertThat(two.requests(GetPoolRequest.class)).isEmpty();
    }

    @Test
    void aReadWaitsForAnElection() {
        AtomicInteger asked = new AtomicInteger();
        one.refuses(PoolServiceGrpc.getGetPoolMethod(), noLeader());
        two.answers(PoolServiceGrpc.getGetPoolMethod(), question -> {
            if (asked.incrementAndGet() < 3) {
                throw noLeader();
            }
            return GetPoolResponse.newBuilder().setPool(Samples.HELD).build();
        });

        assertThat(cli.run("pool", "orders", "--timeout", "1m").status()).isZero();
        assertThat(one.requests(GetPoolRequest.class)).hasSize(3);
    }

    @Test
    void withoutALeaderEveryNodeIsListed() {
        RetryInfo afterTheTimeout =
                RetryInfo.newBuilder().setRetryDelay(Durations.fromMinutes(1)).build();
        one.refuses(
                PoolServiceGrpc.getGetPoolMethod(),
                FakeNode.refusal(Code.UNAVAILABLE, "no leader", FakeNode.reason("NO_LEADER"), afterTheTimeout));
        two.close();

        golden.check(4, cli.run("pool", "orders", "--timeout", "20s"));
    }

    @Test
    void aCheckInTriesTheNextNodeWhenOneIsDown() {
        standbyAt(two);
        one.close();

        assertThat(cli.run("check-in", "orders", "app-1").status()).isZero();
    }

    @Test
    void aCheckInTriesTheNextNodeWhenNothingWasAppended() {
        one.refuses(LeaseServiceGrpc.getCheckInMethod(), noLeader());
        standbyAt(two);

        assertThat(cli.run("check-in", "orders", "app-1").status()).isZero();
    }

    @Test
    void aCheckInWithAnUnknownOutcomeIsNotRetried() {
        one.refuses(
                LeaseServiceGrpc.getCheckInMethod(),
                FakeNode.refusal(Code.UNAVAILABLE, "forwarding broke", FakeNode.reason("OUTCOME_UNKNOWN")));
        standbyAt(two);

        golden.check(4, cli.run("check-in", "orders", "app-1"));
        assertThat(two.requests(CheckInRequest.class)).isEmpty();
    }

    @Test
    void aCheckInThatTimesOutIsNotRetried() {
        one.neverAnswers(LeaseServiceGrpc.getCheckInMethod(), cli.time());
        standbyAt(two);

        golden.check(4, cli.run("check-in", "orders", "app-1", "--timeout", "6s"));
        assertThat(two.requests(CheckInRequest.class)).isEmpty();
    }

    @Test
    void anOverloadedNodeReportsWhenToRetry() {
        one.refuses(
                PoolServiceGrpc.getGetPoolMethod(),
                FakeNode.refusal(
                        Code.RESOURCE_EXHAUSTED,
                        "too much to do",
                        FakeNode.reason("OVERLOADED"),
                        FakeNode.retryAfterMillis(500)));

        golden.check(4, cli.run("pool", "orders"));
    }

    @Test
    void anOlderNodeDoesNotKnowTheRequest() {
        golden.check(1, cli.run("pool", "orders"));
    }

    @Test
    void stackTracesAreShownWithDebugOnly() {
        one.close();
        two.close();

        assertThat(cli.run("pool", "orders").err()).doesNotContain("\tat ");
        assertThat(cli.run("pool", "orders", "--debug").err()).contains("\tat ");
    }

    private static StatusRuntimeException noLeader() {
        return FakeNode.refusal(
                Code.UNAVAILABLE, "no leader", FakeNode.reason("NO_LEADER"), FakeNode.retryAfterMillis(1));
    }

    private static void poolAt(FakeNode node) {
        node.answers(
                PoolServiceGrpc.getGetPoolMethod(),
                question -> GetPoolResponse.newBuilder().setPool(Samples.HELD).build());
    }

    private static void standbyAt(FakeNode node) {
        node.answers(
                LeaseServiceGrpc.getCheckInMethod(),
                question ->
                        CheckInResponse.newBuilder().setRole(Role.ROLE_STANDBY).build());
    }
}
