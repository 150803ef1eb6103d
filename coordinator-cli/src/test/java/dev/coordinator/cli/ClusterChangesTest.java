package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.cli.CliRunner.Result;
import dev.coordinator.command.FakeNode;
import dev.coordinator.testing.Timeouts;
import dev.coordinator.v1.AddNodeRequest;
import dev.coordinator.v1.AddNodeResponse;
import dev.coordinator.v1.ClusterOperationsServiceGrpc;
import dev.coordinator.v1.ClusterServiceGrpc;
import dev.coordinator.v1.DrainNodeResponse;
import dev.coordinator.v1.ListNodeChangesResponse;
import dev.coordinator.v1.MoveNodeResponse;
import dev.coordinator.v1.NodeChange;
import dev.coordinator.v1.NodeChangeKind;
import dev.coordinator.v1.NodeRole;
import dev.coordinator.v1.NodeStanding;
import dev.coordinator.v1.RemoveNodeRequest;
import dev.coordinator.v1.RemoveNodeResponse;
import dev.coordinator.v1.UndrainNodeResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Changes of the nodes that are followed until they are complete, and their history. */
class ClusterChangesTest extends ThreeNodeTestCase {

    @Test
    void replaceAddsTheNewNodeBeforeItRemovesTheOld() {
        answer(one, status("n1", NodeRole.NODE_ROLE_FOLLOWER));
        two.answers(ClusterServiceGrpc.getStatusMethod(), question -> joining(polls.incrementAndGet()));
        two.answers(ClusterOperationsServiceGrpc.getAddNodeMethod(), question -> AddNodeResponse.getDefaultInstance());
        two.answers(ClusterOperationsServiceGrpc.getRemoveNodeMethod(), question -> {
            assertThat(two.requests(AddNodeRequest.class)).hasSize(1);
            answer(
                    two,
                    withFour(NodeStanding.NODE_STANDING_MEMBER)
                            .setRosterVersion(9)
                            .removeNodes(2));
            return RemoveNodeResponse.getDefaultInstance();
        });

        golden.check(0, cli.run("cluster", "replace", "n3", "n4", "--api", "h:1", "--raft", "h:2"));
    }

    @Test
    void anUnknownNodeCannotBeReplaced() {
        both();
        String[] replace = {"cluster", "replace", "n33", "n4", "--api", "h:1", "--raft", "h:2"};

        golden.check(3, cli.run(replace));
        answer(two, withFour(NodeStanding.NODE_STANDING_JOINING));
        assertThat(cli.run(replace).status()).isEqualTo(3);
        assertThat(two.requests(AddNodeRequest.class)).isEmpty();
    }

    @Test
    void aCompletedReplacementCanBeRepeated() {
        answer(one, status("n1", NodeRole.NODE_ROLE_FOLLOWER));
        answer(two, withFour(NodeStanding.NODE_STANDING_MEMBER).removeNodes(2));
        answer(four, status("n4", NodeRole.NODE_ROLE_FOLLOWER));
        two.answers(ClusterOperationsServiceGrpc.getAddNodeMethod(), question -> AddNodeResponse.getDefaultInstance());

        golden.check(0, cli.run("cluster", "replace", "n3", "n4", "--api", "h:1", "--raft", "h:2"));
        assertThat(two.requests(RemoveNodeRequest.class)).isEmpty();
    }

    @Test
    void aReplacementThatIsInterruptedInItsFirstStepDoesNotBeginTheSecond() throws Exception {
        answer(one, status("n1", NodeRole.NODE_ROLE_FOLLOWER));
        answer(two, withFour(NodeStanding.NODE_STANDING_JOINING));
        answer(four, status("n4", NodeRole.NODE_ROLE_FOLLOWER));
        two.answers(ClusterOperationsServiceGrpc.getAddNodeMethod(), question -> AddNodeResponse.getDefaultInstance());
        List<String> replace = List.of("cluster", "replace", "n3", "n4", "--api", "h:1", "--raft", "h:2");

        golden.check(
                1,
                cli.run(Stream.concat(replace.stream(), Stream.of("--wait-for", "1ms"))
                        .toArray(String[]::new)));
        CliRunner second = new CliRunner().at(one).withoutSkippingPauses(); // Without the output of the first run.
        CompletableFuture<Result> run = CompletableFuture.supplyAsync(() -> second.run(replace.toArray(String[]::new)));
        await().until(() -> second.out().contains("n4"));
        second.pressCtrlC();

        golden.check(0, run.get(Timeouts.PATIENCE.toSeconds(), TimeUnit.SECONDS));
        assertThat(two.requests(RemoveNodeRequest.class)).isEmpty();
    }

    @Test
    void aNodeThatLostItsDataIsRemovedBeforeItIsAddedAgain() {
        both();
        two.answers(ClusterOperationsServiceGrpc.getRemoveNodeMethod(), question -> {
            answer(
                    two,
                    status("n2", NodeRole.NODE_ROLE_LEADER).setRosterVersion(9).removeNodes(2));
            return RemoveNodeResponse.getDefaultInstance();
        });
        two.answers(ClusterOperationsServiceGrpc.getAddNodeMethod(), question -> {
            assertThat(two.requests(RemoveNodeRequest.class)).hasSize(1);
            answer(two, status("n2", NodeRole.NODE_ROLE_LEADER).setRosterVersion(10));
            return AddNodeResponse.getDefaultInstance();
        });

        golden.check(0, cli.run("cluster", "replace", "n3", "n3", "--api", "h:1", "--raft", "h:2"));
    }

    @Test
    void aMoveReportsTheNewAddresses() {
        both();
        two.answers(
                ClusterOperationsServiceGrpc.getMoveNodeMethod(), question -> MoveNodeResponse.getDefaultInstance());

        golden.check(0, cli.run("cluster", "move", "n3", "--api", "h:1", "--raft", "h:2", "--no-wait"));
    }

    @Test
    void aMoveIsCompleteWhenTheNodeRespondsAtItsNewAddress() {
        both();
        two.answers(ClusterOperationsServiceGrpc.getMoveNodeMethod(), question -> {
            two.answers(ClusterServiceGrpc.getStatusMethod(), asked -> {
                if (polls.incrementAndGet() == 2) {
                    answer(four, status("n3", NodeRole.NODE_ROLE_FOLLOWER));
                }
                return status("n2", NodeRole.NODE_ROLE_LEADER)
                        .setRosterVersion(8)
                        .setNodes(2, node("n3", four.address()))
                        .build();
            });
            return MoveNodeResponse.getDefaultInstance();
        });

        golden.check(0, cli.run("cluster", "move", "n3", "--api", four.address(), "--raft", "h:2"));
    }

    @Test
    void aMoveIsFollowedNoLongerThanWaitFor() {
        both();
        two.answers(
                ClusterOperationsServiceGrpc.getMoveNodeMethod(), question -> MoveNodeResponse.getDefaultInstance());

        golden.check(1, cli.run("cluster", "move", "n3", "--api", dead, "--raft", "h:2", "--wait-for", "1ms"));
    }

    @Test
    void historyComesFromTheNodeWithTheNewestList() {
        both();
        one.answers(
                ClusterServiceGrpc.getListNodeChangesMethod(),
                question -> ListNodeChangesResponse.getDefaultInstance());
        NodeChange added = NodeChange.newBuilder()
                .setKind(NodeChangeKind.NODE_CHANGE_KIND_ADDED)
                .setNode(node("n3", "h:1").setRaftAddress("h:2"))
                .setRequestedBy("alice from 10.0.0.9")
                .setComment("new machine")
                .setWallTimeMs(1_772_366_400_000L)
                .setRosterVersion(6)
                .build();
        ListNodeChangesResponse changes = ListNodeChangesResponse.newBuilder()
                .addChanges(added)
                .addChanges(added.toBuilder()
                        .setKind(NodeChangeKind.NODE_CHANGE_KIND_JOINED)
                        .clearRequestedBy()
                        .clearComment()
                        .setWallTimeMs(1_772_366_465_000L)
                        .setRosterVersion(7))
                .setRosterVersion(7)
                .build();
        two.answers(ClusterServiceGrpc.getListNodeChangesMethod(), question -> changes);

        golden.check(0, cli.run("cluster", "history"));
        golden.check(0, cli.run("cluster", "history", "-o", "wide"));
        assertThat(cli.run("cluster", "history", "-o", "json").out())
                .contains("\"kind\": \"NODE_CHANGE_KIND_ADDED\"", "\"requestedBy\": \"alice from 10.0.0.9\"");
    }

    @Test
    void aClusterWhoseNodesNeverChangedHasNoHistory() {
        both();
        for (FakeNode node : List.of(one, two)) {
            node.answers(
                    ClusterServiceGrpc.getListNodeChangesMethod(),
                    question -> ListNodeChangesResponse.getDefaultInstance());
        }

        golden.check(0, cli.run("cluster", "history"));
    }

    @Test
    void withNoWaitAReplacementIsContinuedByRepeatingTheCommand() {
        answer(one, status("n1", NodeRole.NODE_ROLE_FOLLOWER));
        NodeStanding[] standing = {NodeStanding.NODE_STANDING_JOINING};
        two.answers(
                ClusterServiceGrpc.getStatusMethod(),
                question -> withFour(standing[0]).build());
        answer(four, status("n4", NodeRole.NODE_ROLE_FOLLOWER));
        two.answers(ClusterOperationsServiceGrpc.getAddNodeMethod(), question -> AddNodeResponse.getDefaultInstance());
        two.answers(
                ClusterOperationsServiceGrpc.getRemoveNodeMethod(),
                question -> RemoveNodeResponse.getDefaultInstance());
        String[] words = {"cluster", "replace", "n3", "n4", "--api", "h:1", "--raft", "h:2", "--no-wait"};

        golden.check(0, cli.run(words));
        assertThat(two.requests(RemoveNodeRequest.class)).isEmpty();

        standing[0] = NodeStanding.NODE_STANDING_MEMBER;
        assertThat(cli.run(words).status()).isZero();
        assertThat(two.requests(RemoveNodeRequest.class))
                .extracting(RemoveNodeRequest::getNodeId)
                .containsExactly("n3");
    }

    @Test
    void aCompletedReplacementByItselfIsNotRepeated() {
        both();
        two.answers(ClusterOperationsServiceGrpc.getAddNodeMethod(), question -> AddNodeResponse.getDefaultInstance());

        golden.check(0, cli.run("cluster", "replace", "n1", "n1", "--api", one.address(), "--raft", ""));
        assertThat(two.requests(RemoveNodeRequest.class)).isEmpty();
    }

    @Test
    void aDrainIsOneObjectInJson() {
        try (FakeNode three = new FakeNode()) {
            answer(one, allUp("n1", NodeRole.NODE_ROLE_FOLLOWER, three));
            answer(two, allUp("n2", NodeRole.NODE_ROLE_LEADER, three));
            answer(three, allUp("n3", NodeRole.NODE_ROLE_FOLLOWER, three));
            three.answers(ClusterOperationsServiceGrpc.getDrainNodeMethod(), question -> {
                answer(
                        three,
                        allUp("n3", NodeRole.NODE_ROLE_FOLLOWER, three)
                                .setDraining(true)
                                .setSessions(0));
                return DrainNodeResponse.getDefaultInstance();
            });
            three.answers(
                    ClusterOperationsServiceGrpc.getUndrainNodeMethod(),
                    question -> UndrainNodeResponse.getDefaultInstance());

            assertThat(cli.run("cluster", "drain", "n3", "-o", "json").out()).isEqualTo("""
                {
                  "nodeId": "n3",
                  "draining": true,
                  "mayBeStopped": true,
                  "leaderId": "n2",
                  "sessions": "0"
                }
                """);
            assertThat(cli.run("cluster", "drain", "n3", "-o", "json", "--no-wait")
                            .out())
                    .contains("\"draining\": true", "\"mayBeStopped\": false");
            assertThat(cli.run("cluster", "drain", "n3", "-o", "json", "--undo").out())
                    .contains("\"draining\": false", "\"mayBeStopped\": false");
        }
    }

    @Test
    void ctrlCDuringARemovalReportsThatItContinues() throws Exception {
        both();
        two.answers(
                ClusterOperationsServiceGrpc.getRemoveNodeMethod(),
                question -> RemoveNodeResponse.getDefaultInstance());

        cli.withoutSkippingPauses();
        CompletableFuture<Result> run = CompletableFuture.supplyAsync(() -> cli.run("cluster", "remove", "n3"));
        await().until(() -> cli.out().contains("n3"));
        cli.pressCtrlC();

        golden.check(0, run.get(Timeouts.PATIENCE.toSeconds(), TimeUnit.SECONDS));
    }

    @Test
    void everyCommandThatChangesTheClusterHasTheSameOptionsForWaiting() {
        assertThat(List.of("add", "remove", "replace", "move", "transfer-leader", "drain"))
                .extracting(command -> CliRunner.command("cluster " + command).getCommandSpec())
                .allMatch(
                        command -> command.findOption("--no-wait") != null && command.findOption("--wait-for") != null);
    }
}
