package dev.coordinator.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import dev.coordinator.server.link.ElectionTimeout;
import dev.coordinator.testing.ManualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SlowVotesTest {

    private static final Duration TIMEOUT = Duration.ofMillis(600);

    private final ManualTime time = new ManualTime();
    private final SlowVotes votes = new SlowVotes(ElectionTimeout.fixed(TIMEOUT), time);
    private final List<Boolean> awaitingInCallbacks = new ArrayList<>();

    @Test
    void candidateWaitsUntilTheVoteOfARunningNodeIsCounted() throws Exception {
        Sent preVote = send("n2", 7, true);
        preVote.respond();
        Sent vote = send("n2", 7, false);

        assertThat(preVote.timeoutMillis()).isEqualTo(600);
        assertThat(vote.timeoutMillis()).isEqualTo(6_000);
        assertThat(votes.isAwaitingVote()).isTrue();

        vote.respond();

        assertThat(awaitingInCallbacks).containsExactly(false, true);
        assertThat(votes.isAwaitingVote()).isFalse();
    }

    @Test
    void splitVoteDoesNotWaitForAFrozenLeader() throws Exception {
        Sent frozen = send("n1", 7, true);
        send("n2", 7, true).respond();
        send("n1", 7, false);
        send("n2", 7, false).respond();
        assertThat(votes.isAwaitingVote()).isFalse();

        frozen.fail();

        assertThat(votes.isAwaitingVote()).isFalse();
    }

    @Test
    void successorOfATransferWaitsWithoutAPreVote() throws Exception {
        send("n2", 5, true).fail();

        send("n2", 7, false);

        assertThat(votes.isAwaitingVote()).isTrue();
    }

    @Test
    void successorDoesNotWaitForTheFormerLeaderWhoseDiskMayHang() throws Exception {
        votes.recordTransfer(
                TimeoutNowRequest.newBuilder().setServerId("n1").setTerm(6).buildPartial());

        send("n1", 7, false);
        assertThat(votes.isAwaitingVote()).isFalse();

        send("n2", 7, false);
        assertThat(votes.isAwaitingVote()).isTrue();
    }

    @Test
    void formerLeaderIsAwaitedAgainAfterItsResponseToAPreVote() throws Exception {
        votes.recordTransfer(
                TimeoutNowRequest.newBuilder().setServerId("n1").setTerm(6).buildPartial());
        send("n1", 7, false);

        send("n1", 8, true).respond();
        send("n1", 8, false);

        assertThat(votes.isAwaitingVote()).isTrue();
    }

    @Test
    void failedAndEarlierRequestsAreNotAwaited() throws Exception {
        send("n2", 6, false);
        Sent earlier = send("n3", 6, false);
        Sent current = send("n3", 7, false);
        earlier.fail();
        assertThat(votes.isAwaitingVote()).isTrue();

        current.fail();
        assertThatThrownBy(() -> votes.send(
                        request("n4", 7, false), (response, failure) -> {}, 600, (request, callback, timeout) -> {
                            throw new RemotingException("closed");
                        }))
                .isInstanceOf(RemotingException.class);

        assertThat(votes.isAwaitingVote()).isFalse();
    }

    @Test
    void onlyASlowWriteDelaysTheNextElectionByOneTimeout() {
        votes.recordWrite(Duration.ofMillis(74));
        assertThat(votes.isSettling()).isFalse();

        votes.recordWrite(Duration.ofSeconds(2));
        time.advance(TIMEOUT.minusMillis(1));
        assertThat(votes.isSettling()).isTrue();

        time.advance(Duration.ofMillis(1));
        assertThat(votes.isSettling()).isFalse();
    }

    private Sent send(String peer, long term, boolean isPreVote) throws RemotingException {
        List<Sent> sent = new ArrayList<>();
        votes.send(
                request(peer, term, isPreVote),
                (response, failure) -> awaitingInCallbacks.add(votes.isAwaitingVote()),
                TIMEOUT.toMillis(),
                (request, callback, timeoutMillis) -> sent.add(new Sent(callback, timeoutMillis)));
        return sent.get(0);
    }

    private static RequestVoteRequest request(String peer, long term, boolean isPreVote) {
        return RequestVoteRequest.newBuilder()
                .setPeerId(peer)
                .setTerm(term)
                .setPreVote(isPreVote)
                .buildPartial();
    }

    private record Sent(InvokeCallback callback, long timeoutMillis) {

        void respond() {
            callback.complete("response", null);
        }

        void fail() {
            callback.complete(null, new RemotingException("timeout"));
        }
    }
}
