package dev.coordinator.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.RulesVersion;
import dev.coordinator.testing.SearchDepth;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** S11 in runs with instances that stay broken. */
@Tag("search")
final class BrokenInstancesTest {

    private static final RulesVersion NEWEST = RulesVersion.of(RulesVersion.latestNumber());
    private static final long SEEDS = SearchDepth.times(40);
    private static final long MAX_SEEDS_TO_STARVE = 400;

    @Test
    void aHealthyInstanceIsPrimaryAfterOneMoreFailedTermThanThereAreBrokenInstances() {
        List<BrokenInstancesRun.Result> results = LongStream.rangeClosed(1, SEEDS)
                .parallel()
                .mapToObj(seed -> BrokenInstancesRun.run(seed, NEWEST))
                .toList();

        // Few runs reach it, and which ones depends on the timing of every message.
        Stream<BrokenInstancesRun.Result> further = LongStream.rangeClosed(SEEDS + 1, SEEDS + MAX_SEEDS_TO_STARVE)
                .mapToObj(seed -> BrokenInstancesRun.run(seed, NEWEST));
        assertThat(Stream.concat(results.stream(), further)
                        .anyMatch(result -> result.mostFailures() > result.brokenInstances()))
                .as("a run reaches the bound")
                .isTrue();
        assertThat(results).as("runs with repeated failbacks").anyMatch(result -> result.failbacks() > 1);
        assertThat(results)
                .as("runs with new ids, in which a healthy instance has failed once")
                .anyMatch(result -> result.newIds() > 1 && result.healthyFailures() > 0);
    }

    @Test
    void theRulesOfVersionEightStarveItByTurnsAndByRestarts() {
        assertStarves(RulesVersion.V8, AHealthyInstanceWorks.TAKE_TURNS, AHealthyInstanceWorks.KEEPS_THE_LEASE);
    }

    @Test
    void theRulesOfVersionNineStarveItByNewIdsAndByFailback() {
        assertStarves(RulesVersion.V9, AHealthyInstanceWorks.NEW_IDS, AHealthyInstanceWorks.FAILBACK);
    }

    private static void assertStarves(RulesVersion rules, String... kinds) {
        Set<String> found = new HashSet<>();

        for (long seed = 1; seed <= MAX_SEEDS_TO_STARVE && found.size() < kinds.length; seed++) {
            try {
                BrokenInstancesRun.run(seed, rules);
            } catch (SimulationFailure failure) {
                assertThat(failure.invariant()).as("%s", failure).isEqualTo("AHealthyInstanceWorks");
                Stream.of(kinds).filter(failure.toString()::contains).forEach(found::add);
            }
        }

        assertThat(found).containsExactlyInAnyOrder(kinds);
    }

    /** To reproduce a failure: {@code -Dseed=…}. */
    @Test
    void oneSeed() {
        long seed = Long.getLong("seed", 1);

        assertThat(BrokenInstancesRun.run(seed, NEWEST)).isEqualTo(BrokenInstancesRun.run(seed, NEWEST));
    }
}
