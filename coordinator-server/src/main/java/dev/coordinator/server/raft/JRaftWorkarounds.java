package dev.coordinator.server.raft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.ReadOnlyServiceImpl;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.storage.LogManager;
import com.google.protobuf.Message;
import dev.coordinator.server.link.ElectionTimeout;
import dev.coordinator.server.membership.ProgressRule;
import dev.coordinator.server.raft.CandidacyRule.CandidacyFacts;
import dev.coordinator.server.raft.CandidacyRule.Handicap;
import dev.coordinator.server.raft.CandidacyRule.LeaderLoss;
import dev.coordinator.server.raft.transport.PeerClient;
import dev.coordinator.time.Time;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Changes to JRaft's behaviour for which it has no option: this class withholds or delays its requests, corrects its
 * pre-votes, and uses its private fields. None of that changes a real vote or an entry, so Raft's safety is unaffected.
 *
 * <p>{@link CandidacyRule} lists the delays of an election.
 */
final class JRaftWorkarounds {

    private static final CompletableFuture<Boolean> WITHHELD = CompletableFuture.completedFuture(false);

    private final Node node;
    private final NodeCondition condition;
    private final CurrentLeader currentLeader;
    private final SlowVotes slowVotes;
    private final CandidacyBackoff candidacyBackoff;
    private final ElectionTimeout electionTimeout;
    private final Time time;

    /** Whether this node has denied a pre-vote since it lost the leader. The rival's turn is over then. */
    private volatile boolean hasDeniedRival;

    /** What the workarounds need to know about this node. No method may block. */
    interface NodeCondition {

        boolean isDraining();

        boolean isStalled();

        /** See {@link LeaderReachability#hasFailedAsLeader}. */
        boolean wasUnreachableAsLeader();

        /** Whether the roster has this node. */
        boolean isMember(PeerId peer);

        /** See {@link ProgressRule#yieldsElections}. */
        boolean yieldsElections();

        /** See {@link CandidacyOrder#delay}. */
        Duration turnDelay();

        /** See {@link ProgressRule#mustStopHeartbeats}. */
        boolean mustStopHeartbeats();

        /** See {@link SnapshotSendCheck}. */
        CompletableFuture<Boolean> maySendSnapshot(long index);
    }

    JRaftWorkarounds(
            Node node,
            NodeCondition condition,
            CurrentLeader currentLeader,
            SlowVotes slowVotes,
            ElectionTimeout electionTimeout,
            RandomGenerator random,
            Time time) {
        this.node = node;
        this.condition = condition;
        this.currentLeader = currentLeader;
        this.slowVotes = slowVotes;
        this.candidacyBackoff = new CandidacyBackoff(electionTimeout.base(), random);
        this.electionTimeout = electionTimeout;
        this.time = time;
    }

    /** Also while a transfer is in progress. Takes no lock. */
    boolean isLeading() {
        State state = node.getNodeState();
        return state == State.STATE_LEADER || state == State.STATE_TRANSFERRING;
    }

    /** Decides on each request of JRaft to another node. JRaft holds its locks, so this must not block. */
    CompletableFuture<Boolean> maySend(Object request) {
        return switch (request) {
            // A leader that steps down uses the disk before it stops its heartbeats. They would prevent an election.
            case AppendEntriesRequest entries ->
                isLeading() && !condition.mustStopHeartbeats() && !removesItsReceiver(entries)
                        ? PeerClient.ALLOWED
                        : WITHHELD;
            case InstallSnapshotRequest offer ->
                condition.maySendSnapshot(offer.getMeta().getLastIncludedIndex());
            case RequestVoteRequest vote when vote.getPreVote() -> mayStand();
            case RequestVoteRequest vote -> {
                candidacyBackoff.recordCandidacy(vote.getTerm(), time.nanoTime());
                yield PeerClient.ALLOWED;
            }
            default -> PeerClient.ALLOWED;
        };
    }

    /**
     * Whether the request has an uncommitted entry after which its receiver is no voter. If the leader failed when only
     * that node had the entry, there might be no further leader: the node wouldn't stand any more, and it would deny the
     * vote that the others still need, because their logs are shorter.
     *
     * <p>A node that joins needs all older entries. Those of earlier terms may look uncommitted after a restart.
     */
    private static boolean removesItsReceiver(AppendEntriesRequest request) {
        for (int at = 0; at < request.getEntriesCount(); at++) {
            EntryMeta entry = request.getEntries(at);
            if (entry.getType() == EntryType.ENTRY_TYPE_CONFIGURATION
                    && entry.getTerm() == request.getTerm()
                    && request.getPrevLogIndex() + 1 + at > request.getCommittedIndex()
                    && !entry.getPeersList().contains(request.getPeerId())
                    && !entry.getOldPeersList().contains(request.getPeerId())) {
                return true;
            }
        }
        return false;
    }

    /** A node stands for election by asking for pre-votes. */
    private CompletableFuture<Boolean> mayStand() {
        boolean mayStand = CandidacyRule.mayStand(new CandidacyFacts(
                electionTimeout.base(),
                electionTimeout.extension(),
                handicap(),
                condition.turnDelay(),
                leaderLoss(),
                currentLeader.silence(),
                candidacyBackoff.sinceCandidacy(time.nanoTime()),
                slowVotes.isSettling()));
        Duration delay = candidacyBackoff.delay(time.nanoTime());
        if (delay.isZero()) {
            return CompletableFuture.completedFuture(mayStand);
        }
        CompletableFuture<Boolean> delayed = new CompletableFuture<>();
        var _ = time.schedule(delay, () -> delayed.complete(mayStand));
        return delayed;
    }

    private Handicap handicap() {
        if (condition.wasUnreachableAsLeader()) {
            return Handicap.UNREACHABLE_AS_LEADER;
        }
        return condition.isDraining() || condition.yieldsElections() ? Handicap.DRAINED_OR_STALLED : Handicap.NONE;
    }

    private LeaderLoss leaderLoss() {
        if (currentLeader.current().isPresent()) {
            return LeaderLoss.UNREPORTED;
        }
        return hasDeniedRival ? LeaderLoss.RIVAL_DENIED : LeaderLoss.REPORTED;
    }

    /** To be called whenever the leader changes. */
    void leaderChanged() {
        hasDeniedRival = false;
    }

    /**
     * The time for a request of JRaft. A replicator keeps the timeout with which its node has started, and gives a
     * heartbeat half of that. It ignores a later response.
     */
    long timeoutMillis(Object request, long ofJRaft) {
        return request instanceof AppendEntriesRequest
                        && !electionTimeout.extension().isZero()
                ? Math.max(ofJRaft, electionTimeout.current().toMillis() / 2)
                : ofJRaft;
    }

    /**
     * Responds to another node's request for a pre-vote.
     *
     * @param responseOfJRaft waits for a write of term or vote that is in progress
     */
    Message respondToPreVote(RequestVoteRequest request, Supplier<Message> responseOfJRaft) {
        // A node that was removed and still runs keeps asking, but no candidate asks it.
        boolean isMember = condition.isMember(PeerId.parsePeer(request.getServerId()));
        if (isMember) {
            slowVotes.recordPreVoteOfRival(request);
        }
        Message response = responseOfJRaft.get();
        if (!(response instanceof RequestVoteResponse vote)) {
            return response;
        }
        // JRaft's leader grants for a moment when one follower has been silent for a timeout, although the others
        // respond. A leader that has lost the majority steps down, and may grant then.
        boolean grants = !isLeading()
                && (vote.getGranted() || (request.getTerm() >= vote.getTerm() && supportsNewVoter(request)));
        if (isMember && !grants && currentLeader.current().isEmpty()) {
            hasDeniedRival = true;
        }
        return vote.toBuilder().setGranted(grants && !slowVotes.isSettling()).build();
    }

    /**
     * JRaft denies a pre-vote to a node that it doesn't know as a voter. But that node may have joined while this one was
     * behind, and may be the only one with all entries. So it gets a pre-vote on the same terms as any other. A node that
     * was removed doesn't: its log lacks the entry that removed it.
     */
    private boolean supportsNewVoter(RequestVoteRequest request) {
        Duration timeout = Duration.ofMillis(node.getOptions().getElectionTimeoutMs());
        if (currentLeader.silence().compareTo(timeout) < 0) {
            return false;
        }
        Configuration voters = ((NodeImpl) node).getCurrentConf();
        if (voters != null && voters.contains(PeerId.parsePeer(request.getServerId()))) {
            return false;
        }
        LogId own = ((LogManager) field(NodeImpl.class, "logManager", node)).getLastLogId(true);
        return new LogId(request.getLastLogIndex(), request.getLastLogTerm()).compareTo(own) >= 0;
    }

    /** Whether this node follows the leader's request to take over. JRaft chooses it by its log alone. */
    boolean acceptsTransfer(TimeoutNowRequest request) {
        if (condition.isStalled()) {
            return false;
        }
        slowVotes.recordTransfer(request);
        return true;
    }

    /**
     * Sets how this node watches its leader, for the {@link FastFailureDetector}. JRaft has one setting for both times:
     * it reads the option for the silence, and its timer for the interval of the checks.
     */
    void setLeaderTimeouts(Duration checkInterval, Duration maxSilence) {
        node.resetElectionTimeoutMs(Math.toIntExact(checkInterval.toMillis()));
        node.getOptions().setElectionTimeoutMs(Math.toIntExact(maxSilence.toMillis()));
    }

    /**
     * Stops JRaft's thread that looks for waiting reads by index. This server makes none, but the thread would wake
     * thirteen times a second: its period is the election jitter. To be called after {@link Node#init}.
     */
    void stopReadIndexScanner() {
        Object reads = field(NodeImpl.class, "readOnlyService", node);
        ((ExecutorService) field(ReadOnlyServiceImpl.class, "scheduledExecutorService", reads)).shutdown();
    }

    private static Object field(Class<?> type, String name, Object owner) {
        try {
            Field field = type.getDeclaredField(name);
            field.setAccessible(true);
            return field.get(owner);
        } catch (ReflectiveOperationException changed) {
            throw new LinkageError("this version of JRaft has no field " + name, changed);
        }
    }
}
