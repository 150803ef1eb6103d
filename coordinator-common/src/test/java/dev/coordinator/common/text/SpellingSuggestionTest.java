package dev.coordinator.common.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpellingSuggestionTest {

    private static final List<String> KNOWN =
            List.of("status", "pools", "pool", "switchover", "history", "--endpoints", "--dry-run", "--to");

    @ParameterizedTest
    @CsvSource({
        "stauts, status",
        "swichover, switchover",
        "switch, switchover",
        "Pools, pools",
        "pol, pool",
        "--endpoint, --endpoints",
        "--dryrun, --dry-run",
        "remove,",
        "xy,",
        "--frobnicate,"
    })
    void aTypoMatchesItsWordAndNoOther(String typed, String meant) {
        assertThat(SpellingSuggestion.of(typed, KNOWN).orElse(null)).isEqualTo(meant);
    }
}
