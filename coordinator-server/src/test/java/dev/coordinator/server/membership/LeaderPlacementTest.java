package dev.coordinator.server.membership;

import static dev.coordinator.server.membership.FakeVoterConfiguration.id;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.common.text.SiteName;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.cluster.StorageId;
import dev.coordinator.server.membership.ClusterMembershipService.MembershipResult;
import dev.coordinator.server.membership.ClusterMembershipService.MembershipResult.MembershipRejection;
import dev.coordinator.server.membership.LeaderPlacement.PreferredSite;
import dev.coordinator.server.membership.NodeInfo.LeaderChoice;
import dev.coordinator.server.membership.NodeInfo.NodeProgress;
import dev.coordinator.server.membership.NodeInfo.Succession;
import dev.coordinator.server.replication.ReplicatedLog.LogStatus;
import dev.coordinator.server.replication.ReplicatedLog.LogStatus.RaftRole;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Where n1 moves the leadership. Its transfers never succeed here, so it remains leader. */
class LeaderPlacementTest {

    private static final long TERM = 7;
    private static final NodeId ANY = new NodeId("any");

    private final List<NodeId> successors = new ArrayList<>();
    private RaftRole role = RaftRole.FOLLOWER;
    private MembershipResult result = new MembershipResult.Accepted(Roster.NONE);
    private boolean isDrained;

    private LeaderPlacement place(LinkedNodes nodes) {
        LeaderPlacement placement = new LeaderPlacement(
                id(1),
                nodes.owner(1).placement,
                (self, to, preferred, callback) -> {
                    successors.add(isDrained ? to.orElse(ANY) : to.orElseThrow());
                    callback.accept(result);
                },
                nodes.tracker(1),
                () -> isDrained,
                () -> new LogStatus(role, TERM, Optional.of(id(1)), 0, 0, 0, false, false),
                nodes.time);
        nodes.alsoTick = placement::tick;
        nodes.run(15);
        role = RaftRole.LEADER;
        return placement;
    }

    private static Optional<PreferredSite> site(String name, long since) {
        return Optional.of(new PreferredSite(new SiteName(name), since));
    }

    @Test
    void leaderStaysWithoutAPreference() {
        LinkedNodes nodes = new LinkedNodes("fra", "ams", "hel*");
        place(nodes);

        nodes.run(60);

        assertThat(successors).isEmpty();
    }

    @Test
    void witnessHandsOverAtOnceAndToThePreferredSite() {
        LinkedNodes nodes = new LinkedNodes("hel*", "fra", "ams");
        place(nodes).prefer(site("ams", 1));

        nodes.run(1);

        assertThat(successors).containsExactly(id(3));
    }

    @Test
    void witnessDoesNotChooseTheLeaderThatWasJustLost() {
        LinkedNodes nodes = new LinkedNodes("hel*", "fra", "ams");
        place(nodes).prefer(site("fra", 1));

        nodes.stop(2).run(1);

        assertThat(successors).containsExactly(id(3));
    }

    static Stream<UnaryOperator<NodeInfo>> unfit() {
        return Stream.of(
                info -> new NodeInfo(info.node(), StorageId.FIRST, info.lastLogIndex(), true),
                info -> new NodeInfo(info.node(), StorageId.FIRST, info.lastLogIndex() - 101, false),
                info -> NodeInfos.with(info, new NodeProgress(Duration.ofHours(1), true)),
                info -> NodeInfos.with(info, new NodeProgress(Duration.ofSeconds(1), false)),
                info -> NodeInfos.with(info, new Succession(true, Optional.empty())));
    }

    @ParameterizedTest
    @MethodSource("unfit")
    void witnessLeadsUntilAnotherNodeCan(UnaryOperator<NodeInfo> condition) {
        LinkedNodes nodes = new LinkedNodes("hel*", "fra", "ams").stop(3);
        nodes.committed = 1_000;
        nodes.changesOfInfo.put(2, condition);
        place(nodes);

        nodes.run(60);
        assertThat(successors).isEmpty();

        nodes.changesOfInfo.clear();
        nodes.run(3);
        assertThat(successors).containsExactly(id(2));
    }

    @Test
    void attemptsThatFailBecomeRare() {
        LinkedNodes nodes = new LinkedNodes("hel*", "fra", "ams");
        place(nodes);

        nodes.run(600);

        assertThat(successors).as("after 0, 5, 15, 35, 75, 155 and 315 s").hasSize(7);
    }

    @Test
    void newPreferenceDoesNotWaitForThePauseAfterFailedAttempts() {
        LinkedNodes nodes = new LinkedNodes("fra", "ams", "hel");
        LeaderPlacement placement = place(nodes);
        placement.prefer(site("ams", 1));
        nodes.run(200);

        placement.prefer(site("hel", 2));
        nodes.run(1);

        assertThat(successors).endsWith(id(3));
    }

    @Test
    void leaderFollowsThePreferredSiteOnceItHasBeenBackForAWhile() {
        LinkedNodes nodes = new LinkedNodes("fra", "ams", "hel*").stop(2);
        place(nodes).prefer(site("ams", 1));

        nodes.run(30).heal().run(9);
        assertThat(successors).isEmpty();

        nodes.run(6);
        assertThat(successors).containsExactly(id(2));
    }

    @Test
    void leaderDoesNotFollowToANodeThatReachesNoMajority() {
        LinkedNodes nodes = new LinkedNodes("fra", "ams", "fra", "hel", "hel")
                .cut(2, 3)
                .cut(2, 4)
                .cut(2, 5);
        place(nodes).prefer(site("ams", 1));

        nodes.run(60);

        assertThat(successors).isEmpty();
    }

    @Test
    void leaderDoesNotFollowToAWitness() {
        LinkedNodes nodes = new LinkedNodes("fra", "ams", "hel*");
        place(nodes).prefer(site("hel", 1));

        nodes.run(60);

        assertThat(successors).isEmpty();
    }

    @Test
    void leaderThatAnOperatorHasChosenStaysUntilTheSiteIsPreferredAgain() {
        LinkedNodes nodes = new LinkedNodes("fra", "ams", "hel*");
        LeaderPlacement placement = place(nodes);
        placement.prefer(site("ams", 1));
        nodes.changesOfInfo.put(
                2, info -> NodeInfos.with(info, new Succession(false, Optional.of(new LeaderChoice(id(1), TERM)))));

        nodes.run(10);
        nodes.changesOfInfo.clear(); // The former leader restarts.
        nodes.run(60);
        assertThat(successors).isEmpty();

        placement.prefer(site("ams", 2));
        nodes.run(1);
        assertThat(successors).containsExactly(id(2));
    }

    @Test
    void choiceForAnEarlierTermDoesNotCount() {
        LinkedNodes nodes = new LinkedNodes("fra", "ams", "hel*");
        place(nodes).prefer(site("ams", 1));
        nodes.changesOfInfo.put(
                2, info -> NodeInfos.with(info, new Succession(false, Optional.of(new LeaderChoice(id(1), TERM - 1)))));

        nodes.run(6);

        assertThat(successors).containsExactly(id(2));
    }

    @Test
    void presentLeaderCanBeChosenAgainstThePreferredSite() {
        LinkedNodes nodes = new LinkedNodes("fra", "ams", "hel*").stop(2);
        LeaderPlacement placement = place(nodes);
        nodes.run(1);
        placement.prefer(site("ams", 1));

        assertThat(placement.keepLeadership()).isTrue();
        nodes.heal().run(60);
        assertThat(successors).isEmpty();

        placement.prefer(site("ams", 2));
        nodes.run(1);
        assertThat(successors).containsExactly(id(2));
    }

    @Test
    void witnessCannotBeChosenToStay() {
        LinkedNodes nodes = new LinkedNodes("hel*", "fra", "ams");

        assertThat(place(nodes).keepLeadership()).isFalse();

        nodes.run(1);
        assertThat(successors).hasSize(1);
    }

    @Test
    void witnessTriesAgainSoonIfItsFirstEntryWasNotCommittedYet() {
        LinkedNodes nodes = new LinkedNodes("hel*", "fra", "ams");
        place(nodes);
        result = new MembershipResult.Rejected(MembershipRejection.NOT_NOW, "busy");
        nodes.run(2);
        successors.clear();

        result = new MembershipResult.Accepted(Roster.NONE);
        nodes.run(1);
        assertThat(successors).hasSize(1);
        nodes.run(5);
        assertThat(successors).as("after the first pause").hasSize(2);
    }

    @Test
    void drainedLeaderServesForASecondBetweenTransfersThatFailOverSlowLinks() {
        LinkedNodes nodes = new LinkedNodes("fra", "ams", "hel*").delay(1, 2, 500);
        place(nodes);
        isDrained = true;

        nodes.run(5);
        assertThat(successors).as("a timeout of 4 s, and the pause").containsExactly(ANY);

        nodes.run(1);
        assertThat(successors).containsExactly(ANY, ANY);
    }

    @Test
    void leaderDoesNotFollowToANodeWhoseMajorityCannotVote() {
        LinkedNodes nodes = new LinkedNodes("fra", "ams", "fra", "hel", "hel")
                .cut(2, 3)
                .stall(4)
                .loseData(5);
        place(nodes).prefer(site("ams", 1));

        nodes.run(60);

        assertThat(successors).isEmpty();
    }
}
