package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import com.google.protobuf.util.Durations;
import com.google.rpc.Code;
import com.google.rpc.RetryInfo;
import dev.coordinator.cli.CliRunner.Result;
import dev.coordinator.command.FakeNode;
import dev.coordinator.v1.AddNodeRequest;
import dev.coordinator.v1.AddNodeResponse;
import dev.coordinator.v1.ClusterOperationsServiceGrpc;
import dev.coordinator.v1.ClusterServiceGrpc;
import dev.coordinator.v1.PauseRequest;
import dev.coordinator.v1.PauseResponse;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Changes whose response is lost. */
class UnconfirmedChangeTest extends ThreeNodeTestCase {

    /** With a delay that leaves time for only one round. */
    private final StatusRuntimeException follows = FakeNode.refusal(
            Code.UNAVAILABLE,
            "only the node that leads can do this",
            FakeNode.reason("NOT_LEADER"),
            RetryInfo.newBuilder().setRetryDelay(Durations.fromMinutes(1)).build());

    @Test
    void aChangeThatTheLeaderDoesNotConfirmHasAnUnknownOutcome() {
        both();
        one.refuses(ClusterOperationsServiceGrpc.getAddNodeMethod(), follows);
        two.neverAnswers(ClusterOperationsServiceGrpc.getAddNodeMethod(), cli.time());

        Result result = cli.run("cluster", "add", "n4", "--api", "h:1", "--raft", "h:2", "--timeout", "5s");

        assertThat(result.err()).contains(two.address());
        golden.check(4, result);
        assertThat(two.requests(AddNodeRequest.class)).hasSize(1);
    }

    @Test
    void aChangeThatOnlyFollowersReceivedWasNotMade() {
        both();
        one.refuses(ClusterOperationsServiceGrpc.getAddNodeMethod(), follows);
        two.refuses(ClusterOperationsServiceGrpc.getAddNodeMethod(), follows);
        golden.replace("(stderr:   127\\S+: .*\n)+", "stderr:   NODES AND REASONS\n");

        golden.check(4, cli.run("cluster", "add", "n4", "--api", "h:1", "--raft", "h:2", "--timeout", "5s"));
    }

    @Test
    void noRoundStartsJustBeforeTheTimeout() {
        one.refuses(
                PoolOperationsServiceGrpc.getPauseMethod(),
                FakeNode.refusal(
                        Code.UNAVAILABLE,
                        "no leader",
                        FakeNode.reason("NO_LEADER"),
                        RetryInfo.newBuilder()
                                .setRetryDelay(Durations.fromMillis(9_800))
                                .build()));

        Result result = cli.run("pause", "orders", "--endpoints", one.address(), "--timeout", "10s");

        assertThat(result.status()).isEqualTo(4);
        assertThat(one.requests(PauseRequest.class)).hasSize(1);
    }

    /** A node that has left is unknown to the next one that is asked to remove it. */
    @Test
    void aRejectionAfterAnUnconfirmedChangeMayBeItsResult() {
        both();
        two.neverAnswers(ClusterOperationsServiceGrpc.getRemoveNodeMethod(), cli.time());
        one.refuses(
                ClusterOperationsServiceGrpc.getRemoveNodeMethod(),
                FakeNode.refusal(Code.NOT_FOUND, "there is no node n3", FakeNode.reason("UNKNOWN_NODE")));

        golden.check(4, cli.run("cluster", "remove", "n3", "--timeout", "5s"));
    }

    @Test
    void theLeaderHasHalfOfTheTimeoutWhateverTheNumberOfNodes() {
        List<Duration> timeouts = new CopyOnWriteArrayList<>();
        both();
        two.answers(ClusterServiceGrpc.getStatusMethod(), question -> joining(4));
        two.answers(ClusterOperationsServiceGrpc.getAddNodeMethod(), question -> {
            timeouts.add(Iterables.getLast(two.timeouts()));
            return AddNodeResponse.getDefaultInstance();
        });

        assertThat(cli.run("cluster", "add", "n4", "--api", "h:1", "--raft", "h:2", "--timeout", "1h")
                        .status())
                .isZero();
        assertThat(timeouts).containsExactly(Duration.ofMinutes(30));
    }

    @Test
    void anUnconfirmedChangeOfAPoolHasAnUnknownOutcome() {
        one.neverAnswers(PoolOperationsServiceGrpc.getPauseMethod(), cli.time());
        golden.check(4, cli.run("pause", "orders", "--timeout", "4s"));

        one.answers(PoolOperationsServiceGrpc.getPauseMethod(), question -> PauseResponse.getDefaultInstance());
        assertThat(cli.run("pause", "orders").status()).isZero();
        assertThat(one.requests(PauseRequest.class)).hasSize(2);
    }
}
