package dev.coordinator.command.text;

import dev.coordinator.common.text.DurationText;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parsed date, time of day, or both: {@code 2026-12-22 22:30}, {@code tomorrow 9:05}, {@code 10:30 pm},
 * {@code 2026-12-22T22:30:00+0100}. Dates such as 01/02/2026 are rejected, because they are ambiguous.
 *
 * @param time midnight if only a date is written
 * @param zone as written, otherwise the user's
 */
public record ParsedTime(Optional<LocalDate> date, LocalTime time, ZoneId zone) {

    private static final Pattern FORM = Pattern.compile(
            "(?:(?<date>\\d{4}-\\d{2}-\\d{2}|yesterday|today|tomorrow)(?:$|(?:t|[\\s,]+(?:at\\s+)?)(?=\\d)))?"
                    + "(?:(?<hour>\\d{1,2})(?<rest>:\\d{2}(?::\\d{2}(?:\\.\\d{1,9})?)?)?\\s*(?<half>[ap]m)?"
                    + "\\s*(?<zone>z|utc|gmt|[+-]\\d{2}(?::?\\d{2})?)?)?");

    /**
     * Parses a time in the future: a duration from now, with or without "in"; a time of day, meaning the next one; a
     * date, meaning its beginning; or a date and time, in the given zone unless it has an offset. The result may be in
     * the past.
     *
     * @throws IllegalArgumentException if the text is invalid, with a message for the user
     */
    public static Instant future(String text, Instant now, ZoneId zone) {
        String trimmed = text.strip();
        try {
            return read(trimmed, now, zone)
                    .map(time -> time.nearest(now, true))
                    .orElseGet(() -> now.plus(DurationText.parseOrThrow(trimmed.replaceFirst("^in ", ""))));
        } catch (IllegalArgumentException | DateTimeException e) {
            throw new IllegalArgumentException(
                    "'" + trimmed + "' is neither a time like 22:30 or 2026-03-01T22:30 nor a duration like 'in 10m'",
                    e);
        }
    }

    /** Parses a time in the past. Like {@link #future}, but with a duration before now or the last time of day. */
    public static Instant past(String text, Instant now, ZoneId zone) {
        String trimmed = text.strip();
        try {
            return read(trimmed, now, zone)
                    .map(time -> time.nearest(now, false))
                    .orElseGet(() -> now.minus(DurationText.parseOrThrow(trimmed)));
        } catch (IllegalArgumentException | DateTimeException e) {
            throw new IllegalArgumentException(
                    "'" + trimmed + "' is neither a duration like 2h nor a time like 14:30 or 2026-03-01T14:30", e);
        }
    }

    /**
     * Parses the text; empty if it has another format.
     *
     * @throws DateTimeException if there is no such date or time
     */
    private static Optional<ParsedTime> read(String text, Instant now, ZoneId reader) {
        Matcher form = FORM.matcher(text.strip().toLowerCase(Locale.ROOT));
        if (!form.matches()) {
            return Optional.empty();
        }
        String day = form.group("date");
        String hour = form.group("hour");
        boolean isBare = hour != null && form.group("rest") == null && form.group("half") == null;
        if (isBare || (day == null && hour == null)) {
            return Optional.empty();
        }
        ZoneId zone = zone(form.group("zone"), reader);
        LocalTime time = hour == null ? LocalTime.MIDNIGHT : time(hour, form.group("rest"), form.group("half"));
        return Optional.of(new ParsedTime(
                Optional.ofNullable(day).map(date -> date(date, now.atZone(zone).toLocalDate())), time, zone));
    }

    private static LocalDate date(String written, LocalDate today) {
        return switch (written) {
            case "yesterday" -> today.minusDays(1);
            case "today" -> today;
            case "tomorrow" -> today.plusDays(1);
            default -> LocalDate.parse(written);
        };
    }

    private static LocalTime time(String hour, @Nullable String rest, @Nullable String half) {
        int number = Integer.parseInt(hour);
        if (half != null && (number < 1 || number > 12)) {
            throw new DateTimeException("with am or pm, the hour must be 1 to 12");
        }
        int whole = half == null ? number : number % 12 + (half.equals("pm") ? 12 : 0);
        return LocalTime.parse("%02d%s".formatted(whole, rest == null ? ":00" : rest));
    }

    private static ZoneId zone(@Nullable String written, ZoneId reader) {
        if (written == null) {
            return reader;
        }
        return Character.isLetter(written.charAt(0)) ? ZoneOffset.UTC : ZoneOffset.of(written);
    }

    /** The point in time; for a time of day without a date the next or the last one. */
    private Instant nearest(Instant now, boolean isNext) {
        if (date.isPresent()) {
            return date.get().atTime(time).atZone(zone).toInstant();
        }
        ZonedDateTime today = now.atZone(zone).with(time);
        if (isNext) {
            return (today.toInstant().isAfter(now) ? today : today.plusDays(1)).toInstant();
        }
        return (today.toInstant().isAfter(now) ? today.minusDays(1) : today).toInstant();
    }
}
