package dev.coordinator.server.raft;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import dev.coordinator.server.link.ElectionTimeout;
import dev.coordinator.server.raft.transport.PeerClient;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Votes that wait for a slow disk, and for which an election waits. Thread-safe.
 *
 * <p>A voter syncs four times before it responds: a file and its folder, for the term and again for the vote. JRaft
 * gives that one election timeout. Three rules let a slower election end:
 *
 * <ul>
 *   <li>A candidate waits for the votes of the nodes that have responded to its pre-vote. It doesn't wait for silent
 *       nodes, such as a frozen leader. After a transfer of leadership there is no pre-vote, and it waits for all but
 *       the former leader.
 *   <li>After a slow write of term or vote, a node neither starts nor supports another election for one timeout. Its
 *       timer has expired during the write, before the winner could send a heartbeat.
 *   <li>A node doesn't stand against one that is still writing its own vote: see {@link RivalCandidates}.
 * </ul>
 *
 * <p>No rule applies with fast disks. They only delay elections, so they don't affect Raft's safety.
 */
final class SlowVotes implements PeerClient.Interceptor {

    /** Half of the shortest timeout that the {@link FastFailureDetector} sets. */
    private static final int SLOW_WRITE_DIVISOR = 8;

    private final ElectionTimeout timeouts;
    private final Duration electionTimeout;
    private final Time time;
    private final RivalCandidates rivals;

    /** By peer, the term in which it isn't awaited: its pre-vote request has no response, or it has handed over. */
    private final Map<String, Long> silent = new HashMap<>();

    /** By peer, the term of its vote request that is in progress. */
    private final Map<String, Long> voting = new HashMap<>();

    private long candidateTerm;
    private long settledAtNanos;

    SlowVotes(ElectionTimeout timeouts, Time time) {
        this.timeouts = timeouts;
        this.electionTimeout = timeouts.base();
        this.time = time;
        rivals = new RivalCandidates(electionTimeout, time);
        settledAtNanos = time.nanoTime();
    }

    /** How long a candidacy lasts. After a transfer, the former leader's vote may be needed, also over a slow link. */
    Duration candidacyTime() {
        return timeouts.current();
    }

    /** Whether a node that is known to run has yet to respond to this node's latest candidacy. */
    synchronized boolean isAwaitingVote() {
        return voting.entrySet().stream()
                .anyMatch(vote ->
                        vote.getValue() == candidateTerm && !vote.getValue().equals(silent.get(vote.getKey())));
    }

    /** Whether the election for which this node has just written its term or vote needs more time. */
    synchronized boolean isSettling() {
        return time.nanoTime() - settledAtNanos < 0;
    }

    /** Records that another node asks for a pre-vote. */
    void recordPreVoteOfRival(RequestVoteRequest request) {
        rivals.recordRequest(request.getServerId(), request.getTerm());
    }

    /**
     * Records that the leader asks this node to succeed it. It may do that because its disk hangs, and would then never
     * vote. If the request to another voter is lost, waiting for that leader would only delay the next round.
     */
    synchronized void recordTransfer(TimeoutNowRequest request) {
        silent.put(request.getServerId(), request.getTerm() + 1);
    }

    /** Records a write of term and vote that has just ended. */
    synchronized void recordWrite(Duration duration) {
        if (duration.compareTo(electionTimeout.dividedBy(SLOW_WRITE_DIVISOR)) >= 0) {
            settledAtNanos = time.nanoTime() + electionTimeout.toNanos();
        }
    }

    @Override
    public void send(Object request, InvokeCallback callback, long timeoutMillis, PeerClient.Sender connection)
            throws RemotingException {
        if (!(request instanceof RequestVoteRequest vote)) {
            connection.send(request, callback, timeoutMillis);
            return;
        }
        recordRequest(vote);
        try {
            connection.send(
                    vote,
                    new RecordingCallback(vote, callback),
                    vote.getPreVote() ? timeoutMillis : electionTimeout.toMillis() * CandidacyRule.TIMEOUTS_PER_VOTE);
        } catch (RemotingException notSent) {
            recordEnd(vote, false);
            throw notSent;
        }
    }

    private synchronized void recordRequest(RequestVoteRequest request) {
        if (request.getPreVote()) {
            silent.put(request.getPeerId(), request.getTerm());
        } else {
            candidateTerm = request.getTerm();
            voting.put(request.getPeerId(), request.getTerm());
        }
    }

    private synchronized void recordEnd(RequestVoteRequest request, boolean hasResponse) {
        if (!request.getPreVote()) {
            voting.remove(request.getPeerId(), request.getTerm());
        } else if (hasResponse) {
            silent.remove(request.getPeerId(), request.getTerm());
        }
    }

    private final class RecordingCallback implements InvokeCallback {

        private final RequestVoteRequest request;
        private final InvokeCallback callback;

        RecordingCallback(RequestVoteRequest request, InvokeCallback callback) {
            this.request = request;
            this.callback = callback;
        }

        /** The response to a pre-vote may begin the candidacy, which must not end before JRaft has counted a vote. */
        @Override
        public void complete(@Nullable Object response, @Nullable Throwable failure) {
            if (request.getPreVote()) {
                recordEnd(request, failure == null);
                // A node that is in that term already ends this node's attempt. It stays a rival until then.
                boolean isInTerm = response instanceof RequestVoteResponse vote && vote.getTerm() >= request.getTerm();
                if (failure == null && !isInTerm) {
                    countUnlessARivalIsSilent(response);
                } else {
                    callback.complete(response, failure);
                }
                return;
            }
            try {
                callback.complete(response, failure);
            } finally {
                recordEnd(request, failure == null);
            }
        }

        private void countUnlessARivalIsSilent(@Nullable Object response) {
            CompletableFuture<Boolean> mayCount = rivals.recordResponse(request.getPeerId(), request.getTerm());
            if (mayCount.getNow(false)) {
                callback.complete(response, null);
                return;
            }
            var _ = mayCount.thenAcceptAsync(
                    counts -> callback.complete(
                            counts ? response : null,
                            counts ? null : new RemotingException("another node may be a candidate already")),
                    executor());
        }

        @Override
        public Executor executor() {
            return callback.executor();
        }
    }
}
