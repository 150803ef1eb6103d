package dev.coordinator.job.internal;

import dev.coordinator.job.internal.JobSchedule.DaylightSaving;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Schedule in the syntax of crontab, with an optional first field for seconds. It means what it means in cronie. */
public final class CronLine {

    private static final Map<String, String> NICKNAMES = Map.of(
            "@hourly", "0 * * * *",
            "@daily", "0 0 * * *",
            "@midnight", "0 0 * * *",
            "@weekly", "0 0 * * 0",
            "@monthly", "0 0 1 * *",
            "@yearly", "0 0 1 1 *",
            "@annually", "0 0 1 1 *");

    private static final Pattern FIELD = Pattern.compile("\\P{IsWhite_Space}+");

    /** Longest time until a date falls on the same day of the week again. */
    private static final int MAX_YEARS = 40;

    private final BitSet seconds;
    private final BitSet minutes;
    private final BitSet hours;
    private final BitSet days;
    private final BitSet months;
    private final BitSet weekdays;

    /** Either field for the day is enough, unless one begins with a star. */
    private final boolean needsDayAndWeekday;

    /** A job has a fixed time of day, unless its minute or its hour begins with a star. */
    private final DaylightSaving daylightSaving;

    /** Exception for a line that cron accepts, but that has no due times. */
    public static final class NeverDueException extends IllegalArgumentException {

        NeverDueException(String message) {
            super(message);
        }
    }

    private CronLine(String second, String minute, String hour, String day, String month, String weekday) {
        seconds = CronField.SECOND.parse(second);
        minutes = CronField.MINUTE.parse(minute);
        hours = CronField.HOUR.parse(hour);
        days = CronField.DAY.parse(day);
        months = CronField.MONTH.parse(month);
        weekdays = CronField.WEEKDAY.parse(weekday);
        needsDayAndWeekday = day.startsWith("*") || weekday.startsWith("*");
        daylightSaving = minute.startsWith("*") || hour.startsWith("*")
                ? DaylightSaving.FOLLOW_THE_CLOCK
                : DaylightSaving.RUN_ONCE;
    }

    /**
     * Returns the due times of a line.
     *
     * @throws IllegalArgumentException if the line is invalid, or never due
     */
    public static JobSchedule parse(String line, ZoneId zone) {
        List<String> fields = new ArrayList<>(wordsOf(withoutNickname(line.strip())));
        if (fields.size() == 5) {
            fields.addFirst("0");
        } else if (fields.size() != 6) {
            throw new IllegalArgumentException("expected 5 fields (minute, hour, day, month, day of the week), or 6"
                    + " with the second first, in quotes; found " + fields.size());
        }
        CronLine cron =
                new CronLine(fields.get(0), fields.get(1), fields.get(2), fields.get(3), fields.get(4), fields.get(5));
        if (cron.next(LocalDateTime.of(2000, 1, 1, 0, 0)).isEmpty()) {
            throw new NeverDueException(
                    "it is never due, because the month " + fields.get(4) + " has no day " + fields.get(3));
        }
        return new JobSchedule.LocalTimes(local -> cron.next(local).orElseThrow(), zone, cron.daylightSaving);
    }

    static List<String> wordsOf(String line) {
        return FIELD.matcher(line).results().map(MatchResult::group).toList();
    }

    private static String withoutNickname(String line) {
        if (!line.startsWith("@")) {
            return line;
        }
        String nickname = line.toLowerCase(Locale.ROOT);
        if (nickname.equals("@reboot")) {
            throw new NeverDueException("a job that several hosts share has no reboot; leave this one to cron");
        }
        String fields = NICKNAMES.get(nickname);
        if (fields == null) {
            throw new IllegalArgumentException("the names are @hourly, @daily, @midnight, @weekly,"
                    + " @monthly, @yearly and @annually. For every five minutes, write '*/5 * * * *'");
        }
        return fields;
    }

    private Optional<LocalDateTime> next(LocalDateTime after) {
        LocalDateTime time = after.truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
        while (time.getYear() <= after.getYear() + MAX_YEARS) {
            if (!months.get(time.getMonthValue())) {
                time = time.truncatedTo(ChronoUnit.DAYS).withDayOfMonth(1).plusMonths(1);
            } else if (!isDueOn(time.toLocalDate())) {
                time = time.truncatedTo(ChronoUnit.DAYS).plusDays(1);
            } else if (!hours.get(time.getHour())) {
                time = time.truncatedTo(ChronoUnit.HOURS).plusHours(1);
            } else if (!minutes.get(time.getMinute())) {
                time = time.truncatedTo(ChronoUnit.MINUTES).plusMinutes(1);
            } else if (!seconds.get(time.getSecond())) {
                time = time.plusSeconds(1);
            } else {
                return Optional.of(time);
            }
        }
        return Optional.empty();
    }

    private boolean isDueOn(LocalDate date) {
        int weekday = date.getDayOfWeek().getValue();
        boolean byDay = days.get(date.getDayOfMonth());
        boolean byWeekday = weekdays.get(weekday) || weekdays.get(weekday % 7);
        return needsDayAndWeekday ? byDay && byWeekday : byDay || byWeekday;
    }
}
