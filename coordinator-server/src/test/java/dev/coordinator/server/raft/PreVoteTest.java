package dev.coordinator.server.raft;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.raft.transport.PeerClient;
import dev.coordinator.server.raft.transport.RecordingReplyCallback;
import dev.coordinator.server.replication.ReplicatedLog.Term;
import dev.coordinator.testing.FullTier;
import dev.coordinator.time.Time;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pre-votes of real nodes. */
@FullTier("waits for JRaft's timers")
final class PreVoteTest {

    /** Four election timeouts. JRaft alone grants the pre-vote after one, for up to half of another. */
    private static final Duration OBSERVED = Duration.ofSeconds(2);

    @TempDir
    Path root;

    @Test
    void leaderDeniesThePreVoteOfAFollowerThatItNoLongerReaches() throws Exception {
        Time time = Time.system();
        PeerClient client = new PeerClient(time);
        try (TestGroup group = TestGroup.startedOfThree(root, 1_000)) {
            NodeId leader = group.awaitLeader();
            NodeId silent = group.someFollower();
            NodeImpl ofLeader = group.jraftNode(leader).orElseThrow();
            Optional<Term> leading = group.stateMachine(leader).leading();
            long term = leading.orElseThrow().number();
            RequestVoteRequest withAllEntries = RequestVoteRequest.newBuilder()
                    .setGroupId(ofLeader.getGroupId())
                    .setServerId(
                            group.jraftNode(silent).orElseThrow().getServerId().toString())
                    .setPeerId(ofLeader.getServerId().toString())
                    .setTerm(term + 1)
                    .setLastLogTerm(term)
                    .setLastLogIndex(1_000)
                    .setPreVote(true)
                    .build();
            var endpoint = PeerAddressResolver.endpoint(group.address(leader));
            client.connect(endpoint).get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            group.expectElection(leader);
            group.stopAbruptly(silent);

            for (long begin = time.nanoTime(); time.since(begin).compareTo(OBSERVED) < 0; ) {
                CompletableFuture<Object> result = new CompletableFuture<>();
                client.invokeAsync(
                        endpoint, withAllEntries, null, new RecordingReplyCallback(result), PATIENCE.toMillis());
                var response = (RequestVoteResponse) result.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);

                // After a pause of the machine it may have stepped down, and is right to grant.
                boolean stillLeads = ofLeader.isLeader()
                        && group.stateMachine(leader).leading().equals(leading);
                assertThat(response.getGranted() && stillLeads)
                        .as("granted by the leader after %s", time.since(begin))
                        .isFalse();
            }
        } finally {
            client.shutdown();
        }
    }
}
