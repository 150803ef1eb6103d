package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.rpc.Code;
import dev.coordinator.cli.CliRunner.Result;
import dev.coordinator.command.FakeNode;
import dev.coordinator.v1.ClusterOperationsServiceGrpc;
import dev.coordinator.v1.ClusterServiceGrpc;
import dev.coordinator.v1.NodeRole;
import dev.coordinator.v1.StatusResponse;
import dev.coordinator.v1.TransferLeadershipRequest;
import dev.coordinator.v1.TransferLeadershipResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Transfers of leadership, which are complete when the requested change has happened, and not before. */
class TransferLeaderTest extends ThreeNodeTestCase {

    @Test
    void aTransferIsCompleteWhenAMajorityFollowsAnotherLeader() {
        both();
        two.answers(ClusterOperationsServiceGrpc.getTransferLeadershipMethod(), question -> {
            answer(
                    one,
                    status("n1", NodeRole.NODE_ROLE_LEADER).setLeaderId("n1").setTerm(8));
            answer(
                    two,
                    status("n2", NodeRole.NODE_ROLE_FOLLOWER).setLeaderId("n1").setTerm(8));
            return handedOverBy("n2");
        });

        golden.check(0, cli.run("cluster", "transfer-leader", "--to", "n1"));
        assertThat(two.requests(TransferLeadershipRequest.class).get(0).getTo()).isEqualTo("n1");
    }

    @Test
    void aLeaderWithASiteLearnsThatItIsChosen() {
        StatusResponse.Builder leader = status("n2", NodeRole.NODE_ROLE_LEADER);
        leader.getNodesBuilder(1).setSite("fra");
        answer(one, status("n1", NodeRole.NODE_ROLE_FOLLOWER));
        answer(two, leader);
        two.answers(ClusterOperationsServiceGrpc.getTransferLeadershipMethod(), question -> handedOverBy("n2"));

        Result same = cli.run("cluster", "transfer-leader", "-o", "json", "--to", "n2");

        assertThat(same.status()).isZero();
        assertThat(same.out()).contains("\"moved\": false");
        assertThat(two.requests(TransferLeadershipRequest.class))
                .extracting(TransferLeadershipRequest::getTo)
                .containsExactly("n2");
    }

    @Test
    void aTransferIsOneObjectInJson() {
        both();
        two.answers(ClusterOperationsServiceGrpc.getTransferLeadershipMethod(), question -> {
            answer(
                    one,
                    status("n1", NodeRole.NODE_ROLE_LEADER).setLeaderId("n1").setTerm(8));
            answer(
                    two,
                    status("n2", NodeRole.NODE_ROLE_FOLLOWER).setLeaderId("n1").setTerm(8));
            return handedOverBy("n2");
        });

        Result same = cli.run("cluster", "transfer-leader", "-o", "json", "--to", "n2");
        assertThat(same.status()).isZero();
        assertThat(same.out()).isEqualTo("""
            {
              "moved": false,
              "leaderId": "n2",
              "formerLeaderId": "n2",
              "term": "7"
            }
            """);
        Result moved = cli.run("cluster", "transfer-leader", "-o", "json");
        assertThat(moved.status()).isZero();
        assertThat(moved.out()).isEqualTo("""
            {
              "moved": true,
              "leaderId": "n1",
              "formerLeaderId": "n2",
              "term": "8"
            }
            """);
    }

    @Test
    void withoutAKnownLeaderTheNodeThatWasAskedIsTheFormerOne() {
        answer(one, status("n1", NodeRole.NODE_ROLE_CANDIDATE).clearLeaderId());
        answer(two, status("n2", NodeRole.NODE_ROLE_CANDIDATE).clearLeaderId());
        one.refuses(
                ClusterOperationsServiceGrpc.getTransferLeadershipMethod(),
                FakeNode.refusal(Code.UNAVAILABLE, "follows", FakeNode.reason("NOT_LEADER")));
        two.answers(ClusterOperationsServiceGrpc.getTransferLeadershipMethod(), question -> {
            both(); // The node that received the request stays the leader.
            return handedOverBy("n2");
        });

        Result result = cli.run("cluster", "transfer-leader", "--wait-for", "1ms");

        assertThat(result.out()).isEmpty();
        golden.check(1, result);
    }

    @Test
    void withoutAKnownFormerLeaderAnyLeaderIsNoSuccess() {
        answer(one, status("n1", NodeRole.NODE_ROLE_CANDIDATE).clearLeaderId());
        answer(two, status("n2", NodeRole.NODE_ROLE_CANDIDATE).clearLeaderId());
        one.answers(ClusterOperationsServiceGrpc.getTransferLeadershipMethod(), question -> {
            both();
            return TransferLeadershipResponse.getDefaultInstance();
        });

        assertThat(cli.run("cluster", "transfer-leader", "--wait-for", "1ms").status())
                .isEqualTo(1);
        assertThat(cli.run("cluster", "transfer-leader", "--to", "n2", "--wait-for", "1ms")
                        .status())
                .isZero();
    }

    @Test
    void theFormerLeaderIsTheOneThatHandedOver() {
        both();
        two.answers(ClusterOperationsServiceGrpc.getTransferLeadershipMethod(), question -> {
            answer(one, status("n1", NodeRole.NODE_ROLE_LEADER).setLeaderId("n1"));
            answer(two, status("n2", NodeRole.NODE_ROLE_FOLLOWER).setLeaderId("n1"));
            return handedOverBy("n1");
        });

        assertThat(cli.run("cluster", "transfer-leader", "--wait-for", "1ms").status())
                .isEqualTo(1);
    }

    @Test
    void aTransferIsIncompleteWhileAThirdNodeLeads() {
        both();
        two.answers(ClusterOperationsServiceGrpc.getTransferLeadershipMethod(), question -> {
            answer(one, status("n1", NodeRole.NODE_ROLE_LEADER).setLeaderId("n1"));
            answer(two, status("n2", NodeRole.NODE_ROLE_FOLLOWER).setLeaderId("n1"));
            return handedOverBy("n2");
        });

        golden.check(1, cli.run("cluster", "transfer-leader", "--to", "n3", "--wait-for", "1ms"));
    }

    @Test
    void ctrlCWaitsUntilTheJsonIsWritten() {
        cli.withoutSkippingPauses();

        Interruption interruption = interruptTransfer();

        assertThat(interruption.out())
                .contains("\"moved\": false", "\"leaderId\": \"n2\"")
                .endsWith("}\n");
        assertThat(interruption.err()).isNotEmpty();
    }

    /** The output at the moment when Ctrl-C ends the process. */
    private record Interruption(String out, String err) {}

    private Interruption interruptTransfer() {
        answer(one, status("n1", NodeRole.NODE_ROLE_FOLLOWER));
        CompletableFuture<Interruption> interruption = new CompletableFuture<>();
        Thread operator = new Thread(() -> {
            cli.pressCtrlC();
            interruption.complete(new Interruption(cli.out(), cli.err()));
        });
        two.answers(ClusterServiceGrpc.getStatusMethod(), question -> {
            if (polls.incrementAndGet() == 2) {
                operator.start();
                // Ctrl-C cancels this call, so its wait for the output may be over before this thread looks.
                await("Ctrl-C")
                        .until(() ->
                                interruption.isDone() || cli.time().timers().contains(Duration.ofSeconds(1)));
            }
            return status("n2", NodeRole.NODE_ROLE_LEADER).build();
        });
        two.answers(ClusterOperationsServiceGrpc.getTransferLeadershipMethod(), question -> handedOverBy("n2"));

        cli.run("cluster", "transfer-leader", "-o", "json");
        return interruption.join();
    }

    private static TransferLeadershipResponse handedOverBy(String node) {
        return TransferLeadershipResponse.newBuilder().setFormerLeaderId(node).build();
    }

    @Test
    void aTransferIsFollowedNoLongerThanWaitFor() {
        both();
        two.answers(ClusterOperationsServiceGrpc.getTransferLeadershipMethod(), question -> handedOverBy("n2"));

        golden.check(0, cli.run("cluster", "transfer-leader", "--no-wait"));
        Result result = cli.run("cluster", "transfer-leader", "--wait-for", "1ms", "-o", "json");
        assertThat(result.status()).isEqualTo(1);
        assertThat(result.out()).contains("\"moved\": false", "\"leaderId\": \"n2\"");
    }
}
