package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.CommandResult.Violation;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Settings validator: each rule at its bounds. */
final class SettingsValidatorTest {

    private static final long HOUR = 3_600_000;
    private static final long DAY = 24 * HOUR;

    /** In the order of {@link PoolSettings}. */
    private static final List<String> FIELDS = List.of(
            "check_in_interval_ms",
            "lease_ttl_ms",
            "safety_margin_ms",
            "retention_ms",
            "flap_window_ms",
            "min_candidates",
            "bootstrap_wait_ms",
            "drain_timeout_ms",
            "failback",
            "hold_down_ms");

    /** Settings that break no rule and leave every field its full range. */
    private static final long[] VALID = {HOUR, 3 * HOUR, HOUR, DAY, HOUR, 1, 0, 60_000, 0, 0};

    @ParameterizedTest
    @CsvSource({
        "check_in_interval_ms, 100, 3600000",
        "flap_window_ms, 0, 86400000",
        "min_candidates, 1, 100",
        "bootstrap_wait_ms, 0, 86400000",
        "drain_timeout_ms, 100, 3600000",
        "hold_down_ms, 0, 86400000",
        "safety_margin_ms, 1, 5400000",
        "retention_ms, 10800001, 2592000000",
    })
    void fieldIsLimitedToItsRange(String field, long min, long max) {
        assertThat(violations(field, min)).isEmpty();
        assertThat(violations(field, max)).isEmpty();
        assertThat(violations(field, min - 1)).contains(field);
        assertThat(violations(field, max + 1)).isNotEmpty();
    }

    @Test
    void leaseLastsThreeIntervalsAtLeastAndThreeHoursAtMost() {
        assertThat(violations(settings(1_000, 3_000, 100, DAY))).isEmpty();
        assertThat(violations(settings(1_000, 2_999, 100, DAY))).containsExactly("lease_ttl_ms");
        assertThat(violations(settings(1_000, 3 * HOUR, 100, DAY))).isEmpty();
        assertThat(violations(settings(HOUR, 3 * HOUR - 1, 100, DAY))).containsExactly("lease_ttl_ms");
        assertThat(violations(settings(1_000, 3 * HOUR + 1, 100, DAY))).containsExactly("lease_ttl_ms");
    }

    @Test
    void tooLongIntervalIsTheOnlyViolation() {
        assertThat(violations(settings(HOUR + 1, 3 * HOUR, 100, DAY))).containsExactly("check_in_interval_ms");
    }

    @Test
    void marginLeavesOneAndAHalfIntervalsOfTheLease() {
        assertThat(violations(settings(1_000, 3_000, 1_500, DAY))).isEmpty();
        assertThat(violations(settings(1_000, 3_000, 1_501, DAY))).containsExactly("safety_margin_ms");
        assertThat(violations(settings(1_001, 3_003, 1_501, DAY))).isEmpty();
        assertThat(violations(settings(1_001, 3_003, 1_502, DAY))).containsExactly("safety_margin_ms");
        assertThat(violations(settings(1_000, 1_500, 1, DAY))).containsExactly("lease_ttl_ms");
        assertThat(violations(settings(1_000, 1_000, 1, DAY))).containsExactly("lease_ttl_ms");
    }

    @Test
    void retentionIsLongerThanALease() {
        assertThat(violations(settings(1_000, 3_000, 100, 3_001))).isEmpty();
        assertThat(violations(settings(1_000, 3_000, 100, 3_000))).containsExactly("retention_ms");
        assertThat(violations(settings(1_000, 30 * DAY, 100, 30 * DAY))).containsExactly("lease_ttl_ms");
    }

    private static PoolSettings settings(long interval, long ttl, long margin, long retention) {
        return settings(new long[] {interval, ttl, margin, retention, HOUR, 1, 0, 60_000, 0, 0});
    }

    private static PoolSettings settings(long... values) {
        SettingsOverrides overrides = SettingsOverrides.NONE;
        for (int i = 0; i < values.length; i++) {
            overrides = overrides.with(PoolSetting.ALL.get(i), values[i]);
        }
        return overrides.effective();
    }

    private static List<String> violations(String field, long value) {
        long[] values = VALID.clone();
        values[FIELDS.indexOf(field)] = value;
        return violations(settings(values));
    }

    private static List<String> violations(PoolSettings settings) {
        return SettingsValidator.violationsOf(settings).stream()
                .map(Violation::field)
                .toList();
    }
}
