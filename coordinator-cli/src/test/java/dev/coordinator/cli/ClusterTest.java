package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.rpc.Code;
import dev.coordinator.command.FakeNode;
import dev.coordinator.v1.AddNodeRequest;
import dev.coordinator.v1.AddNodeResponse;
import dev.coordinator.v1.ClusterOperationsServiceGrpc;
import dev.coordinator.v1.ClusterServiceGrpc;
import dev.coordinator.v1.ClusterUpgradeServiceGrpc;
import dev.coordinator.v1.Consistency;
import dev.coordinator.v1.DrainNodeRequest;
import dev.coordinator.v1.DrainNodeResponse;
import dev.coordinator.v1.FinalizeUpgradeResponse;
import dev.coordinator.v1.Finding;
import dev.coordinator.v1.HoldUpgradeResponse;
import dev.coordinator.v1.ListPoolsRequest;
import dev.coordinator.v1.ListPoolsResponse;
import dev.coordinator.v1.NodeRole;
import dev.coordinator.v1.PendingUpgrade;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.RemoveNodeResponse;
import dev.coordinator.v1.Severity;
import dev.coordinator.v1.TransferLeadershipRequest;
import dev.coordinator.v1.UndrainNodeResponse;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Commands that show and change the nodes of a cluster. */
class ClusterTest extends ThreeNodeTestCase {

    @Test
    void warningsComeBeforeTheNodes() {
        answer(one, status("n1", NodeRole.NODE_ROLE_FOLLOWER).setLastLogIndex(7).setLogWrites(writes(400, 900)));
        answer(
                two,
                status("n2", NodeRole.NODE_ROLE_LEADER)
                        .setLastLogIndex(20_007)
                        .setDiskFreeBytes(5L << 30)
                        .setLogWrites(writes(1_500_000, 2_000_000))
                        .addFindings(Finding.newBuilder()
                                .setCheck("quorum")
                                .setSeverity(Severity.SEVERITY_PROBLEM)
                                .setText("one more lost node means no quorum: 2 of 3 voters follow the leader"))
                        .addFindings(Finding.newBuilder()
                                .setCheck("disk-latency")
                                .setSeverity(Severity.SEVERITY_WARNING)
                                .setNodeId("n2")
                                .setText("has a slow disk: p99 write latency 1.5s, max 2s")));

        golden.check(0, cli.run("cluster", "status"));
    }

    @Test
    void aReadThroughTheOnlyRespondingNodeProvesTheQuorum() {
        answer(one, status("n1", NodeRole.NODE_ROLE_FOLLOWER));
        two.refuses(ClusterServiceGrpc.getStatusMethod(), FakeNode.refusal(Code.UNAVAILABLE, "cut off"));
        one.refuses(PoolServiceGrpc.getListPoolsMethod(), FakeNode.refusal(Code.UNAVAILABLE, "no quorum"));
        assertThat(cli.run("cluster", "status", "-o", "json").out()).contains("\"quorum\": false");

        one.answers(PoolServiceGrpc.getListPoolsMethod(), question -> ListPoolsResponse.getDefaultInstance());

        assertThat(cli.run("cluster", "status", "-o", "json").out()).contains("\"quorum\": true");
        assertThat(one.requests(ListPoolsRequest.class))
                .extracting(ListPoolsRequest::getConsistency)
                .containsOnly(Consistency.CONSISTENCY_LINEARIZABLE);
    }

    @Test
    void addWaitsForANodeThatIsStarting() {
        answer(one, status("n1", NodeRole.NODE_ROLE_FOLLOWER));
        two.answers(ClusterServiceGrpc.getStatusMethod(), question -> joining(4));
        two.answers(ClusterOperationsServiceGrpc.getAddNodeMethod(), question -> {
            if (two.requests(AddNodeRequest.class).size() < 3) {
                throw FakeNode.refusal(
                        Code.FAILED_PRECONDITION, "nobody answers at h:2", FakeNode.reason("NOT_REACHED"));
            }
            return AddNodeResponse.getDefaultInstance();
        });

        golden.check(0, cli.run("cluster", "add", "n4", "--api", "h:1", "--raft", "h:2", "--timeout", "20s"));
    }

    @Test
    void addWaitsForANodeNoLongerThanTheTimeout() {
        both();
        two.refuses(
                ClusterOperationsServiceGrpc.getAddNodeMethod(),
                FakeNode.refusal(Code.FAILED_PRECONDITION, "nobody answers at h:2", FakeNode.reason("NOT_REACHED")));

        golden.check(5, cli.run("cluster", "add", "n4", "--api", "h:1", "--raft", "h:2", "--timeout", "6s"));

        // One every 400 ms; the last one has 800 ms left.
        assertThat(two.requests(AddNodeRequest.class)).hasSize(14);
    }

    @Test
    void aChangeIsSentToTheLeaderAndFollowedToItsEnd() {
        answer(one, status("n1", NodeRole.NODE_ROLE_FOLLOWER));
        two.answers(ClusterServiceGrpc.getStatusMethod(), question -> joining(polls.incrementAndGet()));
        two.answers(ClusterOperationsServiceGrpc.getAddNodeMethod(), question -> AddNodeResponse.getDefaultInstance());

        golden.check(0, cli.run("cluster", "add", "n4", "--api", "h:1", "--raft", "h:2", "--comment", "growing"));
        assertThat(two.requests(AddNodeRequest.class))
                .containsExactly(AddNodeRequest.newBuilder()
                        .setNodeId("n4")
                        .setApiAddress("h:1")
                        .setRaftAddress("h:2")
                        .setRequestedBy("alice@laptop")
                        .setComment("growing")
                        .build());
        assertThat(one.requests(AddNodeRequest.class)).isEmpty();
    }

    @Test
    void aRejectionHasItsReasonAndARemedy() {
        both();
        two.refuses(
                ClusterOperationsServiceGrpc.getRemoveNodeMethod(),
                FakeNode.refusal(
                        Code.FAILED_PRECONDITION,
                        "2 of 3 voters are within reach (not: n3): without node n1 too few of them are left",
                        FakeNode.reason("QUORUM_AT_RISK")));

        golden.check(5, cli.run("cluster", "remove", "n1"));
    }

    @Test
    void aRemovalIsCompleteWhenTheNodeIsNoLongerListed() {
        both();
        two.answers(ClusterOperationsServiceGrpc.getRemoveNodeMethod(), question -> {
            answer(
                    two,
                    status("n2", NodeRole.NODE_ROLE_LEADER).setRosterVersion(9).removeNodes(2));
            answer(
                    one,
                    status("n1", NodeRole.NODE_ROLE_FOLLOWER)
                            .setRosterVersion(9)
                            .removeNodes(2));
            return RemoveNodeResponse.getDefaultInstance();
        });

        golden.check(0, cli.run("cluster", "remove", "n3"));
    }

    @Test
    void aRemovedNodeIsNotCountedInTheCluster() {
        answer(one, status("n1", NodeRole.NODE_ROLE_FOLLOWER));
        answer(two, status("n2", NodeRole.NODE_ROLE_LEADER).setRosterVersion(9).removeNodes(0));

        golden.check(4, cli.run("cluster", "status"));
    }

    @Test
    void leadershipIsNotTransferredToADrainingNode() {
        try (FakeNode three = new FakeNode()) {
            answer(one, allUp("n1", NodeRole.NODE_ROLE_FOLLOWER, three).setDraining(true));
            answer(two, allUp("n2", NodeRole.NODE_ROLE_LEADER, three));
            answer(three, allUp("n3", NodeRole.NODE_ROLE_FOLLOWER, three));

            golden.check(5, cli.run("cluster", "transfer-leader", "--to", "n1"));
            assertThat(two.requests(TransferLeadershipRequest.class)).isEmpty();
        }
    }

    @Test
    void aNodeThatTheQuorumNeedsIsNotDrained() {
        both();

        golden.check(5, cli.run("cluster", "drain", "n1"));
        assertThat(one.requests(DrainNodeRequest.class)).isEmpty();
    }

    @Test
    void quietStillPrintsErrors() {
        both();

        golden.check(5, cli.run("-q", "cluster", "drain", "n1"));
        golden.check(3, cli.run("-q", "cluster", "drain", "n9"));
    }

    @Test
    void aDrainIsCompleteWhenTheNodeHasNoSessions() {
        try (FakeNode three = new FakeNode()) {
            answer(one, allUp("n1", NodeRole.NODE_ROLE_FOLLOWER, three));
            answer(two, allUp("n2", NodeRole.NODE_ROLE_LEADER, three));
            answer(three, allUp("n3", NodeRole.NODE_ROLE_FOLLOWER, three));
            three.answers(ClusterOperationsServiceGrpc.getDrainNodeMethod(), question -> {
                three.answers(
                        ClusterServiceGrpc.getStatusMethod(),
                        asked -> allUp("n3", NodeRole.NODE_ROLE_FOLLOWER, three)
                                .setDraining(true)
                                .setSessions(polls.getAndIncrement() == 0 ? 2 : 0)
                                .build());
                return DrainNodeResponse.getDefaultInstance();
            });
            three.answers(
                    ClusterOperationsServiceGrpc.getUndrainNodeMethod(),
                    question -> UndrainNodeResponse.getDefaultInstance());

            golden.check(0, cli.run("cluster", "drain", "n3"));
            golden.check(0, cli.run("cluster", "drain", "n3", "--undo"));
        }
    }

    @Test
    void aNodeThatLostItsDataIsNotCountedAsAVoter() {
        answer(one, status("n1", NodeRole.NODE_ROLE_CANDIDATE).setLeaderId("").setWaitingToBeAdded(true));
        answer(two, status("n2", NodeRole.NODE_ROLE_LEADER));

        golden.check(4, cli.run("cluster", "status"));
    }

    @Test
    void finalizeUpgradeReportsTheVersionOfTheRules() {
        both();
        for (int previous : new int[] {1, 2}) {
            two.answers(
                    ClusterUpgradeServiceGrpc.getFinalizeUpgradeMethod(),
                    question -> FinalizeUpgradeResponse.newBuilder()
                            .setPreviousRulesVersion(previous)
                            .setRulesVersion(2)
                            .build());

            golden.check(0, cli.run("cluster", "finalize-upgrade"));
        }
    }

    @Test
    void finalizeUpgradeWarnsOfABudgetThatIsUsedUp() {
        answer(
                one,
                status("n1", NodeRole.NODE_ROLE_FOLLOWER)
                        .addFindings(Finding.newBuilder()
                                .setCheck("state-budget")
                                .setNodeId("n1")
                                .setText("the state needs 120 %")
                                .setRemedy("raise -Xmx")));
        answer(two, status("n2", NodeRole.NODE_ROLE_LEADER));
        two.answers(
                ClusterUpgradeServiceGrpc.getFinalizeUpgradeMethod(),
                question -> FinalizeUpgradeResponse.newBuilder()
                        .setPreviousRulesVersion(5)
                        .setRulesVersion(6)
                        .build());

        golden.check(0, cli.run("cluster", "finalize-upgrade"));
    }

    @Test
    void finalizeUpgradeFailsUnderALeaderThatIsOlderThanAnotherNode() {
        answer(one, status("n1", NodeRole.NODE_ROLE_FOLLOWER).setNewestRulesVersion(5));
        answer(two, status("n2", NodeRole.NODE_ROLE_LEADER).setNewestRulesVersion(4));
        two.answers(
                ClusterUpgradeServiceGrpc.getFinalizeUpgradeMethod(),
                question -> FinalizeUpgradeResponse.newBuilder()
                        .setPreviousRulesVersion(4)
                        .setRulesVersion(4)
                        .build());

        golden.check(1, cli.run("cluster", "finalize-upgrade"));
    }

    @Test
    void holdUpgradeBeforeTheFirstUpgradedNodeSaysWhenToRunIt() {
        answer(
                one,
                status("n1", NodeRole.NODE_ROLE_FOLLOWER).setRulesVersion(10).setNewestRulesVersion(10));
        answer(two, status("n2", NodeRole.NODE_ROLE_LEADER).setRulesVersion(10).setNewestRulesVersion(10));

        golden.check(5, cli.run("cluster", "hold-upgrade"));
    }

    @Test
    void theOldestSupportedReleaseCanShowHoldAndFinalizeItsOwnUpgrade() {
        answer(one, status("n1", NodeRole.NODE_ROLE_FOLLOWER).setRulesVersion(9).setNewestRulesVersion(10));
        answer(
                two,
                status("n2", NodeRole.NODE_ROLE_LEADER)
                        .setRulesVersion(9)
                        .setNewestRulesVersion(10)
                        .setUpgrade(PendingUpgrade.newBuilder().setText("the upgrade is held")));
        two.answers(
                ClusterUpgradeServiceGrpc.getHoldUpgradeMethod(),
                _ -> HoldUpgradeResponse.newBuilder().setRulesVersion(9).build());
        two.answers(
                ClusterUpgradeServiceGrpc.getFinalizeUpgradeMethod(),
                _ -> FinalizeUpgradeResponse.newBuilder()
                        .setPreviousRulesVersion(9)
                        .setRulesVersion(10)
                        .build());

        assertThat(cli.run("status").out()).contains("Note: the upgrade is held.");
        golden.check(0, cli.run("cluster", "hold-upgrade"));
        golden.check(0, cli.run("cluster", "finalize-upgrade"));
    }

    @Test
    void holdUpgradeGoesToTheUpgradedNodeIfTheLeaderIsOlder() {
        answer(
                one,
                status("n1", NodeRole.NODE_ROLE_FOLLOWER)
                        .setNewestRulesVersion(11)
                        .setUpgrade(PendingUpgrade.newBuilder().setText("the upgrade is not finalized")));
        answer(two, status("n2", NodeRole.NODE_ROLE_LEADER));
        List<Boolean> undone = new CopyOnWriteArrayList<>();
        one.answers(ClusterUpgradeServiceGrpc.getHoldUpgradeMethod(), question -> {
            undone.add(question.getUndo());
            return HoldUpgradeResponse.newBuilder().setRulesVersion(10).build();
        });

        golden.check(0, cli.run("cluster", "hold-upgrade"));
        golden.check(0, cli.run("cluster", "hold-upgrade", "--undo"));

        assertThat(undone).containsExactly(false, true);
        assertThat(cli.run("status").out()).contains("Note: the upgrade is not finalized.");
    }
}
