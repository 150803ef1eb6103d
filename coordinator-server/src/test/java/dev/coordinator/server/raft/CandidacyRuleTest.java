package dev.coordinator.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Comparators;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.link.ElectionTimeout;
import dev.coordinator.server.raft.CandidacyRule.CandidacyFacts;
import dev.coordinator.server.raft.CandidacyRule.Handicap;
import dev.coordinator.server.raft.CandidacyRule.LeaderLoss;
import dev.coordinator.testing.SearchDepth;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The sum of the delays of an election. Times count from the failure of the leader. {@code JRaftWorkaroundsTest} has each
 * delay alone.
 */
@Tag("search")
final class CandidacyRuleTest {

    private static final Duration GUARANTEE = Duration.ofSeconds(20);
    private static final Duration BASE = ElectionTimeout.DEFAULT;

    /** Longer round trips are not supported. */
    private static final Duration LONGEST_ROUND_TRIP = Duration.ofSeconds(1);

    private static final int SEEDS = SearchDepth.times(20_000);

    /**
     * A survivor of the leader, which is in a healthy majority.
     *
     * @param stoodAt when it has last asked for votes, in an election that has failed
     * @param awaitsVote whether that candidacy waits for a voter that has failed
     * @param hasSilentRival whether a node with a hung disk asks for a pre-vote just before this one
     */
    private record Survivor(
            Duration roundTrip,
            Duration extension,
            Handicap handicap,
            Duration turn,
            LeaderLoss loss,
            Optional<Duration> stoodAt,
            boolean awaitsVote,
            boolean backsOff,
            Duration settlesAt,
            boolean hasSilentRival) {}

    /** Any node of the majority may be the only one with all entries, so the bound must hold for each of them. */
    @Test
    void nodeOfAHealthyMajorityIsElectedWithinTheGuarantee() {
        for (int seed = 0; seed < SEEDS; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            Survivor node = draw(random);

            Duration electedAt = standsAt(node, random).plus(node.roundTrip().multipliedBy(2));

            assertThat(electedAt).as("seed %d: %s", seed, node).isLessThan(GUARANTEE);
        }
    }

    private static Survivor draw(SplittableRandom random) {
        Duration roundTrip = random.nextBoolean() ? Duration.ofMillis(1) : below(LONGEST_ROUND_TRIP, random);
        ElectionTimeout timeout = ElectionTimeout.followingLinks(BASE);
        timeout.follow(roundTrip, 0);
        boolean hasStood = random.nextBoolean();
        return new Survivor(
                roundTrip,
                timeout.extension(),
                // The nodes of the majority reach each other, so none counts as unreachable.
                random.nextBoolean() ? Handicap.NONE : Handicap.DRAINED_OR_STALLED,
                drawTurn(timeout, random),
                List.of(LeaderLoss.values()).get(random.nextInt(LeaderLoss.values().length)),
                hasStood ? Optional.of(below(BASE, random).negated()) : Optional.empty(),
                hasStood && random.nextBoolean(),
                hasStood && random.nextBoolean(),
                random.nextBoolean() ? below(BASE, random) : Duration.ZERO,
                random.nextBoolean());
    }

    /** The turn of one of three to seven nodes, of which any may be a witness, and another one has led. */
    private static Duration drawTurn(ElectionTimeout timeout, SplittableRandom random) {
        List<NodeId> nodes = IntStream.range(0, random.nextInt(3, 8))
                .mapToObj(number -> new NodeId("n" + number))
                .toList();
        Set<NodeId> witnesses =
                nodes.stream().filter(node -> random.nextInt(3) == 0).collect(Collectors.toSet());
        NodeId self = nodes.get(random.nextInt(nodes.size()));
        List<NodeId> others = nodes.stream().filter(node -> !node.equals(self)).toList();
        NodeId leader = others.get(random.nextInt(others.size()));
        return CandidacyOrder.delay(self, others, Optional.of(leader), witnesses, timeout);
    }

    /** Plays JRaft's timer, and returns when the node sends the pre-votes that count; or a time beyond the guarantee. */
    private static Duration standsAt(Survivor node, SplittableRandom random) {
        Duration noticedAt = BASE.plus(node.extension()).plus(below(nextCheck(random), random));
        Duration silentSince = node.loss() == LeaderLoss.UNREPORTED ? Duration.ZERO : noticedAt;
        Duration now = node.awaitsVote() ? Comparators.max(noticedAt, endOfCandidacy(node)) : noticedAt;
        Optional<Duration> rivalEndsAt = Optional.empty();
        for (; now.compareTo(GUARANTEE) < 0; now = now.plus(nextCheck(random))) {
            if (CandidacyRule.mayStand(facts(node, now, silentSince))) {
                if (node.hasSilentRival() && rivalEndsAt.isEmpty()) {
                    rivalEndsAt = Optional.of(now.plus(BASE.multipliedBy(CandidacyRule.TIMEOUTS_PER_RIVAL)));
                }
                if (now.compareTo(rivalEndsAt.orElse(Duration.ZERO)) >= 0) {
                    return now.plus(backoff(node, now, random));
                }
            }
        }
        return now;
    }

    private static CandidacyFacts facts(Survivor node, Duration now, Duration silentSince) {
        return new CandidacyFacts(
                BASE,
                node.extension(),
                node.handicap(),
                node.turn(),
                node.loss(),
                now.minus(silentSince),
                node.stoodAt().map(now::minus),
                now.compareTo(node.settlesAt()) < 0);
    }

    /** The {@link VoteTimer} ends it at its first round after the wait for the vote. */
    private static Duration endOfCandidacy(Survivor node) {
        return BASE.multipliedBy(CandidacyRule.TIMEOUTS_PER_VOTE + 2).plus(node.extension());
    }

    private static Duration backoff(Survivor node, Duration now, SplittableRandom random) {
        CandidacyBackoff backoff = new CandidacyBackoff(BASE, random);
        node.stoodAt().ifPresent(at -> backoff.recordCandidacy(1, at.toNanos()));
        node.stoodAt().filter(at -> node.backsOff()).ifPresent(at -> backoff.recordCandidacy(2, at.toNanos()));
        return backoff.delay(now.toNanos());
    }

    private static Duration nextCheck(SplittableRandom random) {
        return BASE.plus(below(BASE.dividedBy(8), random));
    }

    private static Duration below(Duration limit, SplittableRandom random) {
        return Duration.ofNanos(random.nextLong(limit.toNanos()));
    }
}
