package dev.coordinator.server.api.move;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.HashMultiset;
import dev.coordinator.server.api.move.EvenAssignment.HostChoice;
import dev.coordinator.testing.SearchDepth;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("search")
class EvenAssignmentTest {

    @Test
    void aPoolMakesRoomForOneThatCannotReachTheEmptyHost() {
        List<HostChoice> choices = List.of(
                new HostChoice("a", Set.of()), new HostChoice("a", Set.of("b")), new HostChoice("b", Set.of("c")));

        assertThat(EvenAssignment.of(choices)).containsExactly("a", "b", "c");
    }

    @Test
    void noAssignmentIsMoreEvenOrAsEvenWithFewerMoves() {
        for (int seed = 0; seed < SearchDepth.times(300); seed++) {
            Random random = new Random(seed);
            List<HostChoice> choices = draw(random, random.nextInt(11), 2 + random.nextInt(5), 2);

            List<String> hosts = EvenAssignment.of(choices);

            assertAllowed(choices, hosts);
            assertThat(score(choices, hosts)).as("seed %d", seed).isEqualTo(bestScore(choices, new ArrayList<>()));
        }
    }

    @Test
    void theRestOfAnInterruptedPlanNeedsNoFurtherMoves() {
        for (int seed = 0; seed < SearchDepth.times(20); seed++) {
            Random random = new Random(seed);
            List<HostChoice> choices = draw(random, 100, 2 + random.nextInt(15), 3);
            List<String> planned = EvenAssignment.of(choices);
            int done = random.nextInt(choices.size() + 1);
            List<HostChoice> later = IntStream.range(0, choices.size())
                    .mapToObj(pool -> new HostChoice(
                            pool < done ? planned.get(pool) : choices.get(pool).current(),
                            choices.get(pool).allowed()))
                    .toList();

            assertThat(score(later, EvenAssignment.of(later)))
                    .as("seed %d", seed)
                    .isEqualTo(score(later, planned));
        }
    }

    @Test
    void manyPoolsAreSpread() {
        Random random = new Random(1);
        List<HostChoice> choices = Stream.generate(() -> new HostChoice(
                        "h" + random.nextInt(5),
                        random.ints(3, 0, 100).mapToObj(host -> "h" + host).collect(Collectors.toSet())))
                .limit(20_000)
                .toList();

        List<String> hosts = EvenAssignment.of(choices);

        assertAllowed(choices, hosts);
        assertThat(HashMultiset.create(hosts).entrySet()).hasSize(100).allMatch(host -> host.getCount() == 200);
    }

    /** Most primaries are on the first hosts, as after a start. */
    private static List<HostChoice> draw(Random random, int pools, int hosts, int maxOthers) {
        List<HostChoice> choices = new ArrayList<>();
        for (int pool = 0; pool < pools; pool++) {
            String current = "h" + random.nextInt(1 + random.nextInt(hosts));
            Set<String> allowed = new TreeSet<>(Set.of(current));
            random.ints(random.nextInt(maxOthers + 1), 0, hosts).forEach(host -> allowed.add("h" + host));
            choices.add(new HostChoice(current, allowed));
        }
        return choices;
    }

    private static void assertAllowed(List<HostChoice> choices, List<String> hosts) {
        assertThat(hosts).hasSameSizeAs(choices);
        assertThat(IntStream.range(0, hosts.size()))
                .allMatch(pool -> choices.get(pool).current().equals(hosts.get(pool))
                        || choices.get(pool).allowed().contains(hosts.get(pool)));
    }

    /** Tries every assignment. */
    private static long bestScore(List<HostChoice> choices, List<String> chosen) {
        if (chosen.size() == choices.size()) {
            return score(choices, chosen);
        }
        long best = Long.MAX_VALUE;
        for (String host : choices.get(chosen.size()).allowed()) {
            chosen.add(host);
            best = Math.min(best, bestScore(choices, chosen));
            chosen.remove(chosen.size() - 1);
        }
        return best;
    }

    /** Lower is better: first the squared loads, then the moves. */
    private static long score(List<HostChoice> choices, List<String> hosts) {
        long score = 0;
        for (int pool = 0; pool < hosts.size(); pool++) {
            score += 1000L * Collections.frequency(hosts, hosts.get(pool));
            score += choices.get(pool).current().equals(hosts.get(pool)) ? 0 : 1;
        }
        return score;
    }
}
