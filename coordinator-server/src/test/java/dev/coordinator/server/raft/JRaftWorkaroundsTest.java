package dev.coordinator.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import dev.coordinator.server.link.ElectionTimeout;
import dev.coordinator.testing.ManualTime;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the workarounds withhold, and for how long. {@code SlowVotesTest} and {@code RivalCandidatesTest} have the waits of a candidate. */
final class JRaftWorkaroundsTest {

    private static final Duration TIMEOUT = Duration.ofMillis(600);
    private static final Duration MOMENT = Duration.ofMillis(1);
    private static final RequestVoteResponse DENIAL =
            RequestVoteResponse.newBuilder().setTerm(1).setGranted(false).build();

    private final ManualTime time = new ManualTime();
    private final CurrentLeader currentLeader = new CurrentLeader(time);
    private final SlowVotes slowVotes = new SlowVotes(ElectionTimeout.fixed(TIMEOUT), time);
    private final ElectionTimeout timeout = ElectionTimeout.followingLinks(TIMEOUT);
    private final FakeNode node = new FakeNode();
    private final JRaftWorkarounds workarounds =
            new JRaftWorkarounds(node, node, currentLeader, slowVotes, timeout, new SplittableRandom(1), time);

    @Test
    void healthyNodeStandsAtOnce() {
        assertThat(workarounds.maySend(voteRequest(true, 2))).isCompletedWithValue(true);
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, true", "true, true"})
    void drainedOrStalledNodeStandsAfterFiveTimeoutsWithoutALeader(boolean isDrained, boolean wasStalled) {
        node.isDraining = isDrained;
        node.yieldsElections = wasStalled;
        time.advance(Duration.ofHours(1));
        currentLeader.recordContact();

        time.advance(TIMEOUT.multipliedBy(5).minus(MOMENT));
        assertThat(workarounds.maySend(voteRequest(true, 2))).isCompletedWithValue(false);
        time.advance(MOMENT);
        assertThat(workarounds.maySend(voteRequest(true, 2))).isCompletedWithValue(true);
    }

    @Test
    void nodeStandsWhenItsTurnHasCome() {
        node.turnDelay = Duration.ofSeconds(1);
        currentLeader.clear();

        time.advance(node.turnDelay.minus(MOMENT));
        assertThat(workarounds.maySend(voteRequest(true, 2))).isCompletedWithValue(false);
        time.advance(MOMENT);
        assertThat(workarounds.maySend(voteRequest(true, 2))).isCompletedWithValue(true);
    }

    @Test
    void turnComesAlthoughTheLossOfTheLeaderIsNeverReported() {
        node.turnDelay = Duration.ofSeconds(1);
        currentLeader.set(new PeerId("b", 1), 1);

        time.advance(TIMEOUT.plus(node.turnDelay).minus(MOMENT));
        assertThat(workarounds.maySend(voteRequest(true, 2))).isCompletedWithValue(false);
        time.advance(MOMENT);
        assertThat(workarounds.maySend(voteRequest(true, 2))).isCompletedWithValue(true);
    }

    @Test
    void nodeThatHasDeniedARivalNeedNotWaitForIt() {
        node.turnDelay = Duration.ofSeconds(1);
        currentLeader.clear();

        workarounds.respondToPreVote(
                voteRequest(true, 2).toBuilder().setServerId("b:1").build(), () -> DENIAL);
        assertThat(workarounds.maySend(voteRequest(true, 2))).isCompletedWithValue(true);

        workarounds.leaderChanged();
        assertThat(workarounds.maySend(voteRequest(true, 2))).isCompletedWithValue(false);
    }

    @Test
    void nodesTakeTurnsAgainAfterASplitVoteOverSlowLinks() {
        timeout.follow(Duration.ofMillis(300), 0);
        node.turnDelay = Duration.ofSeconds(1);
        currentLeader.clear();
        time.advance(node.turnDelay);
        assertThat(workarounds.maySend(voteRequest(false, 2))).isCompletedWithValue(true);

        time.advance(timeout.current().plus(node.turnDelay).minus(MOMENT));
        assertThat(workarounds.maySend(voteRequest(true, 3))).isCompletedWithValue(false);
        time.advance(MOMENT);
        assertThat(workarounds.maySend(voteRequest(true, 3))).isCompletedWithValue(true);
    }

    @Test
    void drainedNodeAlsoWaitsForWhatSlowLinksAdd() {
        node.isDraining = true;
        timeout.follow(Duration.ofMillis(300), 0);

        time.advance(Duration.ofMillis(3_000 + 2_200).minus(MOMENT));
        assertThat(workarounds.maySend(voteRequest(true, 2))).isCompletedWithValue(false);
        time.advance(MOMENT);
        assertThat(workarounds.maySend(voteRequest(true, 2))).isCompletedWithValue(true);
    }

    @Test
    void heartbeatOverASlowLinkGetsHalfOfTheExtendedTimeout() {
        AppendEntriesRequest heartbeat = AppendEntriesRequest.getDefaultInstance();
        assertThat(workarounds.timeoutMillis(heartbeat, 300)).isEqualTo(300);

        timeout.follow(Duration.ofMillis(300), 0);

        assertThat(workarounds.timeoutMillis(heartbeat, 300)).isEqualTo(1_400);
        assertThat(workarounds.timeoutMillis(heartbeat, 5_000)).isEqualTo(5_000);
    }

    @Test
    void formerLeaderThatTheOthersDoNotReachStandsAfterFiftyTimeouts() {
        node.wasUnreachableAsLeader = true;

        time.advance(TIMEOUT.multipliedBy(50).minus(MOMENT));
        assertThat(workarounds.maySend(voteRequest(true, 2))).isCompletedWithValue(false);
        time.advance(MOMENT);
        assertThat(workarounds.maySend(voteRequest(true, 2))).isCompletedWithValue(true);
    }

    @Test
    void slowWriteOfAVoteDelaysTheNextCandidacyByOneTimeout() {
        slowVotes.recordWrite(Duration.ofHours(1));

        time.advance(TIMEOUT.minus(MOMENT));
        assertThat(workarounds.maySend(voteRequest(true, 2))).isCompletedWithValue(false);
        time.advance(MOMENT);
        assertThat(workarounds.maySend(voteRequest(true, 2))).isCompletedWithValue(true);
    }

    @Test
    void noNumberOfSplitVotesDelaysACandidacyByMoreThanOneTimeout() {
        int delayed = 0;
        for (int term = 2; term < 200; term++) {
            CompletableFuture<Boolean> mayStand = workarounds.maySend(voteRequest(true, term));
            delayed += mayStand.isDone() ? 0 : 1;
            time.advance(TIMEOUT);

            assertThat(mayStand).isCompletedWithValue(true);
            assertThat(workarounds.maySend(voteRequest(false, term))).isCompletedWithValue(true);
        }
        assertThat(delayed).isGreaterThan(100);
    }

    @Test
    void onlyALeaderThatDoesNotHangSendsHeartbeats() {
        assertThat(workarounds.maySend(entries("b:1", 7))).isCompletedWithValue(false);
        node.state = State.STATE_LEADER;
        assertThat(workarounds.maySend(entries("b:1", 7))).isCompletedWithValue(true);
        node.mustStopHeartbeats = true;
        assertThat(workarounds.maySend(entries("b:1", 7))).isCompletedWithValue(false);
    }

    @Test
    void nodeDoesNotReceiveTheEntryThatRemovesItBeforeThatIsCommitted() {
        node.state = State.STATE_LEADER;
        EntryMeta data = EntryMeta.newBuilder()
                .setTerm(1)
                .setType(EntryType.ENTRY_TYPE_DATA)
                .build();
        EntryMeta removal = data.toBuilder()
                .setType(EntryType.ENTRY_TYPE_CONFIGURATION)
                .addAllPeers(List.of("a:1", "b:1"))
                .build();
        EntryMeta joint =
                removal.toBuilder().addAllOldPeers(List.of("a:1", "b:1", "c:1")).build();

        assertThat(workarounds.maySend(entries("c:1", 7, data, joint))).isCompletedWithValue(true);
        assertThat(workarounds.maySend(entries("b:1", 8, data, removal))).isCompletedWithValue(true);
        assertThat(workarounds.maySend(entries("c:1", 8, data, removal))).isCompletedWithValue(false);
        // A node that joins needs all old entries.
        assertThat(workarounds.maySend(entries("c:1", 9, data, removal))).isCompletedWithValue(true);
        // A leader that has restarted doesn't know yet that those of earlier terms are committed.
        AppendEntriesRequest afterRestart =
                entries("c:1", 0, data, removal).toBuilder().setTerm(2).build();
        assertThat(workarounds.maySend(afterRestart)).isCompletedWithValue(true);
    }

    @Test
    void denialOfAPreVoteStandsForAKnownVoterAndWhileThereIsALeader() {
        RequestVoteRequest ofKnownVoter = voteRequest(true, 2);
        RequestVoteRequest ofNewVoter =
                ofKnownVoter.toBuilder().setServerId("d:1").build();

        assertThat(workarounds.respondToPreVote(ofNewVoter, () -> DENIAL)).isEqualTo(DENIAL);
        time.advance(TIMEOUT);
        assertThat(workarounds.respondToPreVote(ofKnownVoter, () -> DENIAL)).isEqualTo(DENIAL);
        node.state = State.STATE_LEADER;
        assertThat(workarounds.respondToPreVote(ofNewVoter, () -> DENIAL)).isEqualTo(DENIAL);
    }

    @ParameterizedTest
    @CsvSource({"STATE_LEADER, false", "STATE_TRANSFERRING, false", "STATE_FOLLOWER, true", "STATE_CANDIDATE, true"})
    void preVoteThatJRaftGrantsStandsUnlessThisNodeLeads(State state, boolean isGranted) {
        RequestVoteResponse grant = DENIAL.toBuilder().setGranted(true).build();
        node.state = state;

        assertThat(workarounds.respondToPreVote(voteRequest(true, 2), () -> grant))
                .isEqualTo(isGranted ? grant : DENIAL);
    }

    private static RequestVoteRequest voteRequest(boolean isPreVote, long term) {
        return RequestVoteRequest.newBuilder()
                .setGroupId("group")
                .setServerId("a:1")
                .setPeerId("b:1")
                .setPreVote(isPreVote)
                .setTerm(term)
                .setLastLogTerm(1)
                .setLastLogIndex(7)
                .build();
    }

    /** Entries from index 8 on. */
    private static AppendEntriesRequest entries(String receiver, long committed, EntryMeta... entries) {
        return AppendEntriesRequest.newBuilder()
                .setGroupId("group")
                .setServerId("a:1")
                .setPeerId(receiver)
                .setTerm(1)
                .setPrevLogTerm(1)
                .setPrevLogIndex(7)
                .setCommittedIndex(committed)
                .addAllEntries(List.of(entries))
                .build();
    }

    /** A node that was never started, so it has no timer. */
    private static final class FakeNode extends NodeImpl implements JRaftWorkarounds.NodeCondition {

        State state = State.STATE_FOLLOWER;
        boolean isDraining;
        boolean wasUnreachableAsLeader;
        boolean mustStopHeartbeats;
        boolean yieldsElections;
        Duration turnDelay = Duration.ZERO;

        @Override
        public State getNodeState() {
            return state;
        }

        @Override
        public NodeOptions getOptions() {
            NodeOptions options = new NodeOptions();
            options.setElectionTimeoutMs(Math.toIntExact(TIMEOUT.toMillis()));
            return options;
        }

        @Override
        public Configuration getCurrentConf() {
            return new Configuration(List.of(new PeerId("a", 1), new PeerId("b", 1), new PeerId("c", 1)));
        }

        @Override
        public boolean isDraining() {
            return isDraining;
        }

        @Override
        public boolean wasUnreachableAsLeader() {
            return wasUnreachableAsLeader;
        }

        @Override
        public boolean isMember(PeerId peer) {
            return getCurrentConf().contains(peer);
        }

        @Override
        public boolean isStalled() {
            return false;
        }

        @Override
        public boolean yieldsElections() {
            return yieldsElections;
        }

        @Override
        public Duration turnDelay() {
            return turnDelay;
        }

        @Override
        public boolean mustStopHeartbeats() {
            return mustStopHeartbeats;
        }

        @Override
        public CompletableFuture<Boolean> maySendSnapshot(long index) {
            return CompletableFuture.completedFuture(true);
        }
    }
}
