package dev.coordinator.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.testing.FullTier;
import dev.coordinator.testing.SearchDepth;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Thousands of runs with every kind of fault, in which every guarantee must hold. */
@Tag("search")
final class SimulationTest {

    /** Fewer than 1,500 may miss a rare event. */
    private static final long SEEDS = Math.max(1_500, SearchDepth.times(150));

    private static final long FIRST = 1;
    private static final long FIRST_TIER_SEEDS = SearchDepth.times(20);

    /** Minimum for each item; real counts are far higher. A run that rarely does something proves little about it. */
    private static final long MIN_COUNT = 2;

    @Test
    void everyGuaranteeHoldsInTheFirstSeeds() throws InterruptedException {
        Seeds.Sum sum = new Seeds(FIRST, Runtime.getRuntime().availableProcessors()).run(FIRST_TIER_SEEDS);

        assertThat(sum.seeds()).isGreaterThanOrEqualTo(FIRST_TIER_SEEDS);
        assertThat(sum.coverageReport().of(CoverageItem.CHECK_INS)).isGreaterThan(100 * FIRST_TIER_SEEDS);
        assertThat(sum.coverageReport().of(CoverageItem.ELECTIONS)).isGreaterThan(FIRST_TIER_SEEDS);
        assertThat(sum.coverageReport().of(CoverageItem.EXPIRIES)).isGreaterThan(FIRST_TIER_SEEDS);
    }

    /** Includes the first seeds, because the coverage is that of all seeds together. */
    @Test
    @FullTier("searches for long")
    void everyGuaranteeHoldsThroughAllFaults() throws InterruptedException {
        Seeds.Sum sum = new Seeds(FIRST, Runtime.getRuntime().availableProcessors()).run(SEEDS);

        sum.lines().forEach(line -> System.out.println("SIMULATION " + line));
        assertThat(sum.seeds()).isGreaterThanOrEqualTo(SEEDS);
        assertThat(sum.coverageReport().below(MIN_COUNT))
                .as("%s", sum.coverageReport())
                .isEmpty();
        assertThat(sum.coverageReport().of(CoverageItem.CHECK_INS)).isGreaterThan(100 * SEEDS);
        assertThat(sum.coverageReport().of(CoverageItem.ELECTIONS)).isGreaterThan(SEEDS);
        assertThat(sum.coverageReport().of(CoverageItem.EXPIRIES)).isGreaterThan(SEEDS);
        assertThat(sum.coverageReport().of(CoverageItem.DEADLINE_RACES)).isGreaterThan(SEEDS);
        assertThat(sum.coverageReport().of(CoverageItem.DEADLINE_RACES_LOST))
                .isBetween(SEEDS / 2, sum.coverageReport().of(CoverageItem.DEADLINE_RACES) - SEEDS / 2);
    }
}
