package dev.coordinator.common.text;

import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parser and format of durations: {@code 500ms}, {@code 1.5s}, {@code 2m}, {@code 1h30m}, {@code 7d}, {@code 10
 * minutes}.
 */
public final class DurationText {

    /** More parts could overflow the number of milliseconds. */
    private static final int MAX_PARTS = 100;

    private static final Pattern PART = Pattern.compile("\\G\\s*(\\d{1,9})(?:\\.(\\d{1,3}))?\\s*(ms|s|m|h|d"
            + "|seconds?|secs?|minutes?|mins?|hours?|days?)(?![a-z])");
    private static final Map<String, Duration> UNITS = Map.of(
            "ms", Duration.ofMillis(1),
            "s", Duration.ofSeconds(1),
            "m", Duration.ofMinutes(1),
            "h", Duration.ofHours(1),
            "d", Duration.ofDays(1));

    private DurationText() {}

    /** Parses a duration of one or more parts; empty unless it is a whole number of milliseconds. */
    public static Optional<Duration> parse(String text) {
        String trimmed = text.strip();
        if (trimmed.equals("0")) {
            return Optional.of(Duration.ZERO);
        }
        Duration total = Duration.ZERO;
        int end = 0;
        Matcher part = PART.matcher(trimmed);
        for (int parts = 0; parts < MAX_PARTS && part.find(); parts++) {
            total = total.plus(amount(part));
            end = part.end();
        }
        boolean isValid = end > 0 && end == trimmed.length() && total.equals(Duration.ofMillis(total.toMillis()));
        return isValid ? Optional.of(total) : Optional.empty();
    }

    /** As {@link #parse}, but throws an IllegalArgumentException with a message for the user. */
    public static Duration parseOrThrow(String text) {
        return parse(text)
                .orElseThrow(() -> new IllegalArgumentException(
                        "'" + text.strip() + "' is not a duration like 500ms, 30s, 2m or 1h30m"));
    }

    /** The short unit: "m" for "minutes". */
    private static String unit(String written) {
        return written.equals("ms") ? written : written.substring(0, 1);
    }

    private static Duration amount(Matcher part) {
        Duration unit = UNITS.getOrDefault(unit(String.valueOf(part.group(3))), Duration.ZERO);
        Duration whole = unit.multipliedBy(Long.parseLong(part.group(1)));
        String thousandths = part.group(2);
        return thousandths == null
                ? whole
                : whole.plus(unit.multipliedBy(Long.parseLong((thousandths + "00").substring(0, 3)))
                        .dividedBy(1000));
    }

    /** Rounded down to the two largest units: {@code 1m 32s}. For elapsed and remaining times. */
    public static String rough(long millis) {
        if (Long.compareUnsigned(millis, 10_000) < 0) {
            return exact(millis < 1000 ? millis : millis / 100 * 100);
        }
        long seconds = Long.divideUnsigned(millis, 1000);
        if (seconds < 3600) {
            return exact(seconds * 1000);
        }
        return exact(seconds < 86_400 ? seconds / 60 * 60_000 : seconds / 3600 * 3_600_000);
    }

    /** Like {@link #rough}, but rounded up, for times that must not be understated. */
    public static String atMost(long millis) {
        long hour = 3_600_000;
        long unit =
                millis < 1000 ? 1 : millis < 10_000 ? 100 : millis < hour ? 1000 : millis < 24 * hour ? 60_000 : hour;
        return rough((millis + unit - 1) / unit * unit);
    }

    /** In the largest single unit that is exact, for configuration files: {@code 90s}. */
    public static String write(Duration duration) {
        long millis = duration.toMillis();
        if (millis % 1000 != 0) {
            return millis + "ms";
        }
        long seconds = millis / 1000;
        if (seconds % 60 != 0 || seconds == 0) {
            return seconds + "s";
        }
        return seconds % 3600 == 0 ? seconds / 3600 + "h" : seconds / 60 + "m";
    }

    /** For latencies: {@code 0.3ms}, {@code 12ms}, {@code 1.4s}. */
    public static String ofMicros(long micros) {
        if (micros < 10_000) {
            return String.format(Locale.ROOT, "%.1fms", (double) micros / 1000);
        }
        return micros < 1_000_000
                ? micros / 1000 + "ms"
                : String.format(Locale.ROOT, "%.1fs", (double) micros / 1_000_000);
    }

    /** Without rounding, for settings: {@code 1h 1m 1.5s}. */
    public static String exact(long millis) {
        if (millis < 1000) {
            return millis + "ms";
        }
        Duration duration = Duration.ofMillis(millis);
        StringBuilder text = new StringBuilder();
        append(text, duration.toDaysPart(), "d");
        append(text, duration.toHoursPart(), "h");
        append(text, duration.toMinutesPart(), "m");
        int rest = duration.toMillisPart();
        if (rest == 0) {
            append(text, duration.toSecondsPart(), "s");
        } else {
            String fraction = String.format("%03d", rest).replaceAll("0+$", "");
            text.append(duration.toSecondsPart()).append('.').append(fraction).append("s ");
        }
        return text.toString().strip();
    }

    private static void append(StringBuilder text, long amount, String unit) {
        if (amount > 0) {
            text.append(amount).append(unit).append(' ');
        }
    }
}
