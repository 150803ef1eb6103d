package dev.coordinator.cli.command;

import dev.coordinator.cli.text.HumanDuration;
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
            throw new UsageException(option + " must be from " + HumanDuration.exact(min.toMillis()) + " to "
                    + HumanDuration.exact(max.toMillis()) + ", not " + HumanDuration.exact(value.toMillis()) + ".");
        }
    }
}
