package dev.coordinator.server.raft;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.testing.FullTier;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes of a real Raft group whose apply thread or disk is blocked. */
@FullTier("runs Raft nodes, with JRaft's timers")
final class StalledNodeTest {

    @TempDir
    Path root;

    @Test
    void restingLeaderHandsOverAndFollowsWhenItHasRecovered() throws IOException {
        try (TestGroup group = TestGroup.startedOfThree(root, 1_000)) {
            await("a resting leader")
                    .until(() -> group.node(group.awaitLeader()).pace().isResting());
            NodeId sick = group.awaitLeader();
            block(group, sick);

            NodeId next = awaitLeaderOtherThan(group, sick);
            assertThat(group.append(next, group.stateMachine(next).leading().orElseThrow(), "after")
                            .outcome())
                    .isEqualTo("applied");
            assertThat(group.node(sick).status().stalled()).isTrue();

            group.stateMachine(sick).unblock();
            group.awaitEverywhere(List.of("blocking", "after"));
            await().until(() -> !group.node(sick).status().stalled());
            assertThat(group.whyStopped(sick)).isEmpty();
        }
    }

    /** JRaft doesn't transfer leadership while a change of the voters waits for the apply thread. */
    @Test
    void leaderThatCannotHandOverStops() throws IOException {
        try (TestGroup group = TestGroup.startedOfThree(root, 1_000)) {
            NodeId sick = group.awaitLeader();
            NodeId removed = group.someFollower();
            block(group, sick);
            group.node(sick)
                    .voterConfiguration()
                    .removeVoter(group.rosterHolder().current().member(removed).orElseThrow(), refused -> {});

            await().until(() -> group.whyStopped(sick).isPresent());

            assertThat(group.whyStopped(sick)).contains("the leader is stalled (apply) and could not hand over");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void stalledFollowerDoesNotBecomeLeader(boolean isElection) throws IOException {
        try (TestGroup group = TestGroup.startedOfThree(root, 1_000)) {
            NodeId leader = group.awaitLeader();
            // The first by name, which would be the first to stand for election.
            NodeId sick = group.members().stream()
                    .filter(node -> !node.equals(leader))
                    .findFirst()
                    .orElseThrow();
            List<String> eventsBefore = group.stateMachine(sick).events();
            block(group, sick);
            await().until(() -> group.node(sick).status().stalled());

            if (isElection) {
                group.stopAbruptly(leader);
            } else {
                group.stop(leader);
            }

            NodeId next = awaitLeaderOtherThan(group, leader);
            assertThat(next).isNotEqualTo(sick);
            group.stateMachine(sick).unblock();
            group.appendMany("after", 1);
            group.awaitEverywhere(List.of("blocking", "after0"));
            assertThat(group.stateMachine(sick).events()).isEqualTo(eventsBefore);
        }
    }

    /** No entry is slow by itself. */
    @Test
    void followerThatFallsBehindIsStalledAndDoesNotBecomeLeader() throws IOException {
        try (TestGroup group = TestGroup.startedOfThree(root, 1_000)) {
            NodeId leader = group.awaitLeader();
            NodeId sick = group.members().stream()
                    .filter(node -> !node.equals(leader))
                    .findFirst()
                    .orElseThrow();
            group.stateMachine(sick).slowDown(Duration.ofMillis(200));
            group.appendMany("entry", 400);
            await().until(() -> group.node(sick).status().stalled());

            group.stopAbruptly(leader);

            assertThat(awaitLeaderOtherThan(group, leader)).isNotEqualTo(sick);
            group.stateMachine(sick).slowDown(Duration.ZERO);
            await().until(() -> !group.node(sick).status().stalled());
        }
    }

    /** From seed 76 of the fault runs. Only the leader has heard of the new term, and it hangs while it stores that. */
    @Test
    void leaderThatHangsWhileItStepsDownIsReplaced() throws Exception {
        try (TestGroup group = TestGroup.startedOfThree(root, 1_000)) {
            NodeId sick = group.awaitLeader();
            NodeImpl leader = group.jraftNode(sick).orElseThrow();
            RequestVoteRequest ofNewTerm = RequestVoteRequest.newBuilder()
                    .setGroupId(leader.getGroupId())
                    .setServerId(group.jraftNode(group.someFollower())
                            .orElseThrow()
                            .getServerId()
                            .toString())
                    .setPeerId(leader.getServerId().toString())
                    .setTerm(1_000)
                    .setLastLogTerm(0)
                    .setLastLogIndex(0)
                    .setPreVote(false)
                    .build();
            CountDownLatch diskWorks = new CountDownLatch(1);
            hangWritesOfTerms(leader, diskWorks);
            Thread request = new Thread(() -> leader.handleRequestVoteRequest(ofNewTerm));
            request.start();
            try {
                group.members().forEach(group::expectElection);

                assertThat(awaitLeaderOtherThan(group, sick)).isNotEqualTo(sick);
            } finally {
                diskWorks.countDown();
                request.join(PATIENCE.toMillis());
            }
        }
    }

    private static void hangWritesOfTerms(NodeImpl node, CountDownLatch end) throws ReflectiveOperationException {
        Field field = NodeImpl.class.getDeclaredField("metaStorage");
        field.setAccessible(true);
        Object file = field.get(node);
        InvocationHandler hanging = (proxy, method, arguments) -> {
            Object result = method.invoke(file, arguments);
            if (method.getName().equals("setTermAndVotedFor")) {
                end.await();
            }
            return result;
        };
        field.set(
                node,
                Proxy.newProxyInstance(
                        NodeImpl.class.getClassLoader(), new Class<?>[] {RaftMetaStorage.class}, hanging));
    }

    private static void block(TestGroup group, NodeId node) {
        group.stateMachine(node).block();
        group.appendToLeader("blocking");
    }

    private static NodeId awaitLeaderOtherThan(TestGroup group, NodeId former) {
        return await().until(
                        () -> group.members().stream()
                                .filter(node -> !node.equals(former)
                                        && group.stateMachine(node).leading().isPresent())
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }
}
