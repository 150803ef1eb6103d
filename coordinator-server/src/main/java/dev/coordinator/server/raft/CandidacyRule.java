package dev.coordinator.server.raft;

import java.time.Duration;
import java.util.Optional;

/**
 * Rule for when a node stands for election. Pure.
 *
 * <p>Only one node may have all entries, so <b>no reason may keep a node from an election for ever</b>, and all reasons
 * together must leave room for an election within guarantee 10. {@code CandidacyRuleTest} checks their sum. These are the
 * delays, with their limits in election timeouts:
 *
 * <ul>
 *   <li>5 without a leader, for a node that is drained or was stalled
 *   <li>50 without a leader, for a former leader that the others still don't reach: {@link LeaderReachability}
 *   <li>2 without a leader, for a witness and for a node whose turn has not come: {@link CandidacyOrder}. Over slow
 *       links, that also follows each of its candidacies
 *   <li>1 after a slow write of term or vote: {@link SlowVotes#isSettling}
 *   <li>1 after two candidacies in a row: {@link CandidacyBackoff}
 *   <li>5 for each rival that writes its own vote, once per term: {@link RivalCandidates}
 *   <li>10 for a candidate that waits for a vote: {@link SlowVotes#isAwaitingVote}, {@link VoteTimer}
 * </ul>
 *
 * <p>These are timeouts of one network. Slow links add their extension once to each of the first three.
 *
 * <p>{@link #mayStand} decides whether a node asks for pre-votes. The last three delays come after that decision: they
 * hold back the request, the responses to it, and the end of the candidacy.
 */
final class CandidacyRule {

    /** Healthy nodes need up to three election timeouts. */
    private static final int TIMEOUTS_YIELDED = 5;

    /** Longer than an election on slow disks. A node that the others don't reach would have to hand over again. */
    private static final int TIMEOUTS_YIELDED_IF_UNREACHABLE = 50;

    /** How long a silent rival counts. With the default timeout, this is enough for two syncs of almost 1.5 s. */
    static final int TIMEOUTS_PER_RIVAL = 5;

    /** How long a candidate waits for a vote. With the default timeout, this is enough for four syncs of almost 1.5 s. */
    static final int TIMEOUTS_PER_VOTE = 10;

    private CandidacyRule() {}

    /** Why a node should leave an election to the others. */
    enum Handicap {
        NONE,
        DRAINED_OR_STALLED,
        UNREACHABLE_AS_LEADER
    }

    /** What a node knows about its leader, which is silent. */
    enum LeaderLoss {
        /** The apply thread reports the loss a moment after JRaft's first request, or never if it hangs. */
        UNREPORTED,
        REPORTED,
        /** This node has since denied a pre-vote, so the turn of that rival is over. */
        RIVAL_DENIED
    }

    /**
     * State of a node at the moment at which JRaft wants to ask for pre-votes.
     *
     * @param baseTimeout the election timeout on one network
     * @param extension what slow links add to it
     * @param turn see {@link CandidacyOrder#delay}
     * @param silence time since the last message from a leader, or since the last change of leader
     * @param sinceCandidacy time since this node has asked for votes; empty if it never has
     * @param isSettling see {@link SlowVotes#isSettling}
     */
    record CandidacyFacts(
            Duration baseTimeout,
            Duration extension,
            Handicap handicap,
            Duration turn,
            LeaderLoss loss,
            Duration silence,
            Optional<Duration> sinceCandidacy,
            boolean isSettling) {}

    /** A node that may not stand still votes and stores entries. */
    static boolean mayStand(CandidacyFacts node) {
        return node.silence().compareTo(silenceForHandicap(node)) >= 0
                && node.silence().compareTo(silenceForTurn(node)) >= 0
                && !waitsAfterSplitVote(node)
                && !node.isSettling();
    }

    private static Duration silenceForHandicap(CandidacyFacts node) {
        return switch (node.handicap()) {
            case NONE -> Duration.ZERO;
            case DRAINED_OR_STALLED -> timeouts(TIMEOUTS_YIELDED, node);
            case UNREACHABLE_AS_LEADER -> timeouts(TIMEOUTS_YIELDED_IF_UNREACHABLE, node);
        };
    }

    private static Duration silenceForTurn(CandidacyFacts node) {
        if (node.turn().isZero()) {
            return Duration.ZERO;
        }
        return switch (node.loss()) {
            case UNREPORTED -> timeouts(1, node).plus(node.turn());
            case REPORTED -> node.turn();
            case RIVAL_DENIED -> Duration.ZERO;
        };
    }

    /** After a split vote over slow links, the nodes take turns again. */
    private static boolean waitsAfterSplitVote(CandidacyFacts node) {
        Duration wait = timeouts(1, node).plus(node.turn());
        return !node.extension().isZero()
                && !node.turn().isZero()
                && node.sinceCandidacy()
                        .filter(since -> since.compareTo(wait) < 0)
                        .isPresent();
    }

    private static Duration timeouts(int count, CandidacyFacts node) {
        return node.baseTimeout().multipliedBy(count).plus(node.extension());
    }
}
