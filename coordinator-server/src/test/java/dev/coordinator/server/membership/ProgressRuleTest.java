package dev.coordinator.server.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.StorageId;
import dev.coordinator.server.membership.ProgressRule.ProgressSample;
import dev.coordinator.server.membership.ProgressRule.ProgressVerdict;
import dev.coordinator.server.membership.ProgressRule.StallCause;
import dev.coordinator.testing.SearchDepth;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The rule for nodes without progress, in stories of one node and in simulated clusters. */
@Tag("search")
final class ProgressRuleTest {

    private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(600);
    private static final long CHECK_NANOS = ProgressRule.PERIOD.toNanos();
    private static final List<NodeInfo> HEALTHY = List.of(peer("n2", 3_600), peer("n3", 3_600));

    private final ProgressRule rule = new ProgressRule(ELECTION_TIMEOUT);
    private long work;

    @ParameterizedTest
    @EnumSource(StallCause.class)
    void leaderHandsOverAfterTwoSecondsAndStopsIfThatFails(StallCause cause) {
        List<ProgressVerdict> verdicts = hold(cause, 40, true, 2, HEALTHY);

        assertThat(verdicts.subList(0, 20)).containsOnly(new ProgressVerdict.Carry());
        assertThat(verdicts.subList(20, 33))
                .containsOnly(
                        new ProgressVerdict.HandOver(HEALTHY.get(0)), new ProgressVerdict.HandOver(HEALTHY.get(1)));
        assertThat(verdicts.subList(33, 40)).containsOnly(new ProgressVerdict.Halt());
        assertThat(rule.stalledBy()).contains(cause);
    }

    @Test
    void slowWritesAddUpButSlowCommitsDoNot() {
        for (int i = 0; i < 10; i++) {
            assertThat(hold(StallCause.COMMIT, 9, true, 2, HEALTHY)).containsOnly(new ProgressVerdict.Carry());
        }
        hold(StallCause.DISK, 9, true, 2, HEALTHY);
        hold(StallCause.DISK, 9, true, 2, HEALTHY);

        assertThat(hold(StallCause.DISK, 9, true, 2, HEALTHY)).last().isInstanceOf(ProgressVerdict.HandOver.class);
    }

    @Test
    void followerIsStalledUntilItHasRecoveredAndYieldsInElectionsForLonger() {
        assertThat(rule.yieldsElections()).isFalse();
        assertThat(hold(StallCause.APPLY, 600, false, 2, HEALTHY)).containsOnly(new ProgressVerdict.Carry());
        assertThat(rule.progress()).isEqualTo(new NodeInfo.NodeProgress(Duration.ZERO, true));

        idle(41);
        assertThat(rule.stalledBy()).isEmpty();
        assertThat(rule.yieldsElections()).isTrue();

        idle(300);
        assertThat(rule.yieldsElections()).isFalse();
        assertThat(rule.needsPeers()).isFalse();
    }

    @Test
    void idleNodeIsNotStalled() {
        assertThat(idle(10_000)).containsOnly(new ProgressVerdict.Carry());
        assertThat(rule.needsPeers()).isFalse();
    }

    @Test
    void pauseOfTheMachineDoesNotCountButCollectingDoes() {
        long minute = Duration.ofMinutes(1).toNanos();
        Map<StallCause, Long> writing = Map.of(StallCause.DISK, 1L, StallCause.COMMIT, 1L);
        for (int pause = 0; pause < 3; pause++) {
            assertThat(rule.check(new ProgressSample(minute, false, 0, writing, true, 2, HEALTHY)))
                    .isEqualTo(new ProgressVerdict.Carry());
        }

        assertThat(rule.check(new ProgressSample(minute, false, minute, writing, true, 2, HEALTHY)))
                .isInstanceOf(ProgressVerdict.HandOver.class);
    }

    /** The work may have begun just after the last check before the rest. */
    @ParameterizedTest
    @EnumSource(StallCause.class)
    void restDoesNotDelayTheHandOver(StallCause cause) {
        long rest = ProgressRule.RESTING_PERIOD.toNanos();
        repeat(2, new ProgressSample(rest, true, 0, Map.of(cause, 1L), true, 2, HEALTHY));
        assertThat(rule.isWaiting()).isTrue();

        List<ProgressVerdict> verdicts = hold(cause, 11, true, 2, HEALTHY);

        assertThat(verdicts.subList(0, 10)).containsOnly(new ProgressVerdict.Carry());
        assertThat(verdicts).last().isInstanceOf(ProgressVerdict.HandOver.class);
    }

    /** All disks are slow, and the leader saw the first write half a second sooner. */
    @Test
    void nodeThatMissedTheBeginningOfAWriteDoesNotClaimToBePromptForASecond() {
        Map<StallCause, Long> writing = Map.of(StallCause.DISK, 1L);
        rule.check(new ProgressSample(ProgressRule.RESTING_PERIOD.toNanos(), true, 0, writing, false, 2, HEALTHY));
        assertThat(rule.progress().promptFor()).isPositive();

        rule.check(new ProgressSample(CHECK_NANOS, false, 0, writing, false, 2, HEALTHY));
        idle(9);
        assertThat(rule.progress().promptFor()).isZero();

        idle(1);
        assertThat(rule.progress().promptFor()).isGreaterThan(Duration.ofMinutes(1));
    }

    /** A machine that is paused again and again: each time, the checks continue a little sooner than the work. */
    @ParameterizedTest
    @EnumSource(StallCause.class)
    void pausesOfARestingMachineDoNotAddUp(StallCause cause) {
        long pause = Duration.ofSeconds(3).toNanos();
        for (long piece = 1; piece <= 100; piece++) {
            Map<StallCause, Long> working = Map.of(cause, piece);
            repeat(2, new ProgressSample(pause, true, 0, working, true, 2, HEALTHY));
            repeat(2, new ProgressSample(CHECK_NANOS, false, 0, working, true, 2, HEALTHY));

            assertThat(rule.needsPeers()).isFalse();
            assertThat(rule.stalledBy()).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource(StallCause.class)
    void singleNodeContinues(StallCause cause) {
        assertThat(hold(cause, 600, true, 0, List.of())).containsOnly(new ProgressVerdict.Carry());
        assertThat(rule.stalledBy()).isEmpty();
    }

    @Test
    void leaderThatTheQuorumNeedsNeverStopsAndHandsOverOnlyIfItCanVote() {
        List<NodeInfo> one = HEALTHY.subList(0, 1);

        assertThat(hold(StallCause.DISK, 600, true, 2, one)).containsOnly(new ProgressVerdict.Carry());
        idle(41);
        assertThat(hold(StallCause.APPLY, 600, true, 2, one))
                .containsOnly(new ProgressVerdict.Carry(), new ProgressVerdict.HandOver(one.get(0)));
    }

    @Test
    void peersThatWereSlowLatelyTakeOverOnlyFromALeaderThatHangs() {
        List<NodeInfo> recovered = List.of(peer("n2", 5), peer("n3", 5));

        assertThat(hold(StallCause.MEMORY, 600, true, 2, recovered)).containsOnly(new ProgressVerdict.Carry());
        for (int i = 0; i < 10; i++) {
            assertThat(hold(StallCause.DISK, 20, true, 2, recovered)).containsOnly(new ProgressVerdict.Carry());
        }
        assertThat(hold(StallCause.DISK, 101, true, 2, recovered)).last().isInstanceOf(ProgressVerdict.HandOver.class);
    }

    @Test
    void drainedNodeIsTheLastResortAndNoReasonToStop() {
        NodeInfo.NodeProgress prompt = new NodeInfo.NodeProgress(Duration.ofHours(1), false);
        NodeInfo drained = NodeInfos.with(info("n2", true), prompt);

        assertThat(hold(StallCause.DISK, 33, true, 2, List.of(drained, HEALTHY.get(1))))
                .containsOnly(new ProgressVerdict.Carry(), new ProgressVerdict.HandOver(HEALTHY.get(1)));
        assertThat(hold(StallCause.DISK, 600, true, 2, List.of(drained, NodeInfos.with(info("n3", true), prompt))))
                .hasOnlyElementsOfType(ProgressVerdict.HandOver.class);
    }

    /** The other follower lags, or the leader doesn't reach it. */
    @Test
    void leaderThatHangsForTenSecondsStopsItsHeartbeatsUnlessItKnowsThatNoMajorityIsHealthy() {

        for (List<NodeInfo> peers : List.of(HEALTHY.subList(0, 1), List.<NodeInfo>of())) {
            idle(1);
            hang(100, true, 2, peers);
            assertThat(rule.mustStopHeartbeats()).isFalse();
            hang(1, true, 2, peers);
            assertThat(rule.mustStopHeartbeats()).isTrue();
        }

        hang(1, true, 2, List.of(peer("n2", 0)));
        assertThat(rule.mustStopHeartbeats()).as("all disks hang").isFalse();
        hang(1, true, 4, List.of(peer("n2", 0)));
        assertThat(rule.mustStopHeartbeats()).as("three of five may be healthy").isTrue();
        hang(1, true, 1, List.of());
        assertThat(rule.mustStopHeartbeats()).as("one of two is no majority").isFalse();
        hang(1, false, 2, List.of());
        assertThat(rule.mustStopHeartbeats()).as("it has stepped down").isFalse();
    }

    /** Either the followers commit without the leader's disk, or a follower is fetching a snapshot. */
    @ParameterizedTest
    @EnumSource(names = {"DISK", "COMMIT"})
    void heartbeatsContinueUnlessBothTheLeaderAndItsCommitsHang(StallCause cause) {
        hold(cause, 600, true, 2, HEALTHY.subList(0, 1));

        assertThat(rule.mustStopHeartbeats()).isFalse();
    }

    @Test
    void leaderThatNoFollowerReachesHandsOverEvenToASlowNodeButOnlyIfTheyAreAMajority() {
        List<NodeInfo> slow = List.of(peer("n2", 0), peer("n3", 0));

        assertThat(hold(StallCause.NETWORK, 600, true, 2, slow.subList(0, 1)))
                .containsOnly(new ProgressVerdict.Carry());
        assertThat(hold(StallCause.NETWORK, 10, true, 2, slow)).last().isInstanceOf(ProgressVerdict.HandOver.class);
    }

    @Test
    void limitGrowsWithTheElectionTimeout() {
        assertThat(ProgressRule.limit(Duration.ofMillis(200))).isEqualTo(Duration.ofSeconds(2));
        assertThat(ProgressRule.limit(Duration.ofSeconds(5))).isEqualTo(Duration.ofSeconds(15));
    }

    /** Whatever the hiccups of the past, as long as the others work at present. */
    @Test
    void leaderWithAHungDiskIsReplacedByAHealthyNode() {
        for (int seed = 0; seed < SearchDepth.times(30); seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            Cluster cluster = new Cluster(random.nextBoolean() ? 3 : 5);
            cluster.run(random.nextInt(600), node -> random.nextInt(50) == 0 ? 1 + random.nextInt(30) : 1);
            cluster.run(100, node -> 1);
            int sick = cluster.leader;

            cluster.run(105, node -> node == sick ? Integer.MAX_VALUE : 1);
            assertThat(cluster.leader).as("seed %d", seed).isNotEqualTo(sick);
            int moves = cluster.moves;
            cluster.run(600, node -> 1);
            assertThat(cluster.moves).as("seed %d", seed).isEqualTo(moves);
            assertThat(cluster.halted).as("seed %d", seed).isEmpty();
        }
    }

    /** For ten minutes, with writes of up to 0.8 s to up to a minute. Hand-overs would fail, as they do on such disks. */
    @Test
    void slowDisksEverywhereMoveNoLeaderAndStopNoNode() {
        for (int seed = 0; seed < SearchDepth.times(10); seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            Cluster cluster = new Cluster(2 + random.nextInt(4));
            int longest = 8 + random.nextInt(random.nextBoolean() ? 30 : 600);

            cluster.run(6_000, node -> 7 + random.nextInt(longest - 6));

            assertThat(cluster.moves).as("seed %d", seed).isZero();
            assertThat(cluster.rules)
                    .as("seed %d", seed)
                    .allMatch(each -> each.stalledBy().isEmpty());
        }
    }

    /** Each disk has its own hiccups of up to 4 s, every few seconds. */
    @Test
    void unsteadyDisksDoNotSendLeadershipRoundInCircles() {
        for (int seed = 0; seed < SearchDepth.times(10); seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            Cluster cluster = new Cluster(3);

            cluster.run(6_000, node -> random.nextInt(20) == 0 ? 7 + random.nextInt(34) : 1);

            assertThat(cluster.moves).as("seed %d", seed).isLessThanOrEqualTo(1);
        }
    }

    @Test
    void nodesThatStopLeaveAMajorityEvenIfNoHandOverSucceeds() {
        int halts = 0;
        for (int seed = 0; seed < SearchDepth.times(20); seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            Cluster cluster = new Cluster(1 + random.nextInt(5));
            cluster.handOverSucceeds = false;

            cluster.run(3_000, node -> random.nextInt(200) == 0 ? 1 + random.nextInt(200) : 1);

            assertThat(2 * cluster.halted.size()).as("seed %d", seed).isLessThan(cluster.rules.size());
            halts += cluster.halted.size();
        }
        assertThat(halts).isGreaterThan(SearchDepth.times(5));
    }

    /** One piece of work that lasts for this many checks. */
    private List<ProgressVerdict> hold(
            StallCause cause, int checks, boolean leading, int otherVoters, List<NodeInfo> peers) {
        work++;
        return repeat(
                checks, new ProgressSample(CHECK_NANOS, false, 0, Map.of(cause, work), leading, otherVoters, peers));
    }

    /** A write and a commit continue to hang for this many checks. */
    private void hang(int checks, boolean leading, int otherVoters, List<NodeInfo> peers) {
        Map<StallCause, Long> hanging = Map.of(StallCause.DISK, 1L, StallCause.COMMIT, 1L);
        repeat(checks, new ProgressSample(CHECK_NANOS, false, 0, hanging, leading, otherVoters, peers));
    }

    private List<ProgressVerdict> idle(int checks) {
        return repeat(checks, new ProgressSample(CHECK_NANOS, false, 0, Map.of(), true, 2, HEALTHY));
    }

    private List<ProgressVerdict> repeat(int checks, ProgressSample seen) {
        List<ProgressVerdict> verdicts = new ArrayList<>();
        for (int i = 0; i < checks; i++) {
            verdicts.add(rule.check(seen));
        }
        return verdicts;
    }

    private static NodeInfo peer(String name, long promptSeconds) {
        return NodeInfos.with(info(name, false), new NodeInfo.NodeProgress(Duration.ofSeconds(promptSeconds), false));
    }

    private static NodeInfo info(String name, boolean draining) {
        return new NodeInfo(new NodeId(name), StorageId.FIRST, 1, draining);
    }

    /** Nodes that write all the time, and see each other's reports of the previous check. */
    private static final class Cluster {

        final List<ProgressRule> rules = new ArrayList<>();
        final Set<Integer> halted = new HashSet<>();
        final List<NodeInfo> infos = new ArrayList<>();
        final long[] writes;
        final int[] checksLeft;
        boolean handOverSucceeds = true;
        int leader;
        int moves;

        Cluster(int size) {
            for (int node = 0; node < size; node++) {
                rules.add(new ProgressRule(ELECTION_TIMEOUT));
                infos.add(info("n" + node, false));
            }
            writes = new long[size];
            checksLeft = new int[size];
        }

        /** @param duration of a node's next write, in checks */
        void run(int checks, IntUnaryOperator duration) {
            for (int i = 0; i < checks; i++) {
                Map<Integer, NodeInfo> reports = new TreeMap<>();
                for (int node = 0; node < rules.size(); node++) {
                    if (!halted.contains(node)) {
                        reports.put(
                                node,
                                NodeInfos.with(infos.get(node), rules.get(node).progress()));
                    }
                }
                reports.keySet().forEach(node -> check(node, reports, duration));
            }
        }

        private void check(int node, Map<Integer, NodeInfo> reports, IntUnaryOperator duration) {
            if (checksLeft[node] == 0) {
                writes[node]++;
                checksLeft[node] = duration.applyAsInt(node);
            }
            checksLeft[node]--;
            List<NodeInfo> peers = new ArrayList<>(reports.values());
            peers.remove(reports.get(node));
            ProgressVerdict verdict = rules.get(node)
                    .check(new ProgressSample(
                            CHECK_NANOS,
                            false,
                            0,
                            Map.of(StallCause.DISK, writes[node]),
                            node == leader,
                            rules.size() - 1,
                            peers));
            if (verdict instanceof ProgressVerdict.HandOver handOver && handOverSucceeds) {
                lead(handOver.successor());
            } else if (verdict instanceof ProgressVerdict.Halt) {
                halted.add(node);
                lead(peers.get(0));
            }
        }

        private void lead(NodeInfo successor) {
            leader = Integer.parseInt(successor.node().value().substring(1));
            moves++;
        }
    }
}
