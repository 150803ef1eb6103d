package dev.coordinator.cli.command;

import dev.coordinator.cli.text.HumanDuration;
import dev.coordinator.v1.Consistency;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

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

    /** Options of commands that read state. */
    public static final class ReadOptions {

        @Option(
                names = "--stale",
                description =
                        "Read the state of the responding node without asking a quorum: works without a leader, may "
                                + "be outdated.")
        private boolean stale;

        public Consistency consistency() {
            return stale ? Consistency.CONSISTENCY_STALE : Consistency.CONSISTENCY_LINEARIZABLE;
        }
    }

    /** Options of commands that list entries. */
    public static final class ListOptions {

        @Option(
                names = "--limit",
                paramLabel = "N",
                defaultValue = "10000",
                description = "Maximum number of entries to show. Default: ${DEFAULT-VALUE}.")
        private int limit;

        public int limit() {
            if (limit < 1) {
                throw new UsageException("--limit must be at least 1.");
            }
            return limit;
        }
    }

    /** Options that name the requester of a change and its reason, as recorded in the history. */
    public static final class RequesterOptions {

        @Option(
                names = "--comment",
                order = 50,
                paramLabel = "TEXT",
                description = "Reason for the change, shown in the history; at most 256 characters.")
        private String comment = "";

        @Option(
                names = "--requested-by",
                order = 51,
                paramLabel = "TEXT",
                description = "Name of the requester, shown in the history and not verified. Default: your user@host.")
        @Nullable
        private String requestedBy;

        public String comment() {
            return comment;
        }

        public String requestedBy(CommandContext context) {
            return requestedBy == null ? context.userAtHost() : requestedBy;
        }
    }

    /** Converter for all options whose value is a duration. */
    public static final class DurationConverter implements ITypeConverter<Duration> {

        @Override
        public Duration convert(String value) {
            try {
                return HumanDuration.parse(value);
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(String.valueOf(e.getMessage()));
            }
        }
    }

    /** Converter for options whose value is an unsigned 64-bit number, as in the API. */
    public static final class UnsignedLongConverter implements ITypeConverter<Long> {

        @Override
        public Long convert(String value) {
            try {
                return Long.parseUnsignedLong(value);
            } catch (NumberFormatException e) {
                throw new TypeConversionException(
                        "'" + value + "' is not a whole number from 0 to 18446744073709551615");
            }
        }
    }
}
