package dev.coordinator.command;

import dev.coordinator.common.text.DurationText;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.ZoneId;
import java.util.function.Supplier;

/** Checks of option values that several commands share. */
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

    /** Reads a value of the user. An {@link IllegalArgumentException} becomes a {@link UsageException}. */
    public static <T> T requireValid(Supplier<T> reading) {
        return withUsageErrors("", reading);
    }

    /** As above. The message begins with the subject, such as an option or a file. */
    public static <T> T requireValid(Object subject, Supplier<T> reading) {
        return withUsageErrors(subject + ": ", reading);
    }

    private static <T> T withUsageErrors(String prefix, Supplier<T> reading) {
        try {
            return reading.get();
        } catch (IllegalArgumentException e) {
            throw new UsageException(prefix + e.getMessage() + ".");
        }
    }

    /** Parses the value of {@code --time-zone}. */
    public static ZoneId timeZone(String name) {
        try {
            return ZoneId.of(name);
        } catch (DateTimeException _) {
            throw new UsageException("--time-zone '" + name + "' is unknown. Use a name such as Europe/Berlin or UTC.");
        }
    }
}
