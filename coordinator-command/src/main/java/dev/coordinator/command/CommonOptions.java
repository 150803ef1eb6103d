package dev.coordinator.command;

import dev.coordinator.common.text.DurationText;
import java.time.Duration;

/** Options that several commands share, and converters for their values. */
public final class CommonOptions {

    private CommonOptions() {}

    /**
     * Requires an option to be within its range.
     *
     * @throws UsageException otherwise; the message names the limits
     */
    public static void requireRange(String option, long value, long min, long max) {
        if (value < min || value > max) {
            String range = max == Integer.MAX_VALUE ? "at least " + min : "from " + min + " to " + max;
            throw new UsageException(option + " must be " + range + ", not " + value + ".");
        }
    }

    /** As above, for a duration. */
    public static void requireRange(String option, Duration value, Duration min, Duration max) {
        if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
            throw new UsageException(option + " must be from " + DurationText.exact(min.toMillis()) + " to "
                    + DurationText.exact(max.toMillis()) + ", not " + DurationText.exact(value.toMillis()) + ".");
        }
    }
}
