package dev.coordinator.cli.run;

import com.cronutils.model.definition.CronDefinition;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;
import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import dev.coordinator.client.internal.job.JobSchedule;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Schedule in the syntax of crontab, with an optional first field for seconds. */
final class CronLine {

    private static final Map<String, String> NICKNAMES = Map.of(
            "@hourly", "0 * * * *",
            "@daily", "0 0 * * *",
            "@midnight", "0 0 * * *",
            "@weekly", "0 0 * * 0",
            "@monthly", "0 0 1 * *",
            "@yearly", "0 0 1 1 *",
            "@annually", "0 0 1 1 *");

    private static final CronDefinition SYNTAX = CronDefinitionBuilder.defineCron()
            .withSeconds()
            .withValidRange(0, 59)
            .withStrictRange()
            .and()
            .withMinutes()
            .withValidRange(0, 59)
            .withStrictRange()
            .and()
            .withHours()
            .withValidRange(0, 23)
            .withStrictRange()
            .and()
            .withDayOfMonth()
            .withValidRange(1, 31)
            .withStrictRange()
            .and()
            .withMonth()
            .withValidRange(1, 12)
            .withStrictRange()
            .and()
            .withDayOfWeek()
            .withValidRange(0, 7)
            .withMondayDoWValue(1)
            .withIntMapping(7, 0)
            .withStrictRange()
            .and()
            .instance();

    private static final int DAY = 3;
    private static final int WEEKDAY = 5;

    /** Longest time until a date falls on the same day of the week again. */
    private static final int MAX_YEARS = 40;

    private final ExecutionTime byDate;
    private final ExecutionTime byWeekday;

    /** As in cron, either field for the day is enough, unless one begins with a star. The library differs in that. */
    private final boolean needsBoth;

    private CronLine(List<String> fields) {
        byDate = ignoring(WEEKDAY, fields);
        byWeekday = ignoring(DAY, fields);
        needsBoth = fields.get(DAY).startsWith("*") || fields.get(WEEKDAY).startsWith("*");
    }

    /** @throws IllegalArgumentException if the line is invalid, or never due */
    static JobSchedule parse(String line, ZoneId zone) {
        List<String> fields = new ArrayList<>(Splitter.on(CharMatcher.whitespace())
                .omitEmptyStrings()
                .splitToList(NICKNAMES.getOrDefault(line.strip().toLowerCase(Locale.ROOT), line)));
        if (fields.size() == 5) {
            fields.add(0, "0");
        } else if (fields.size() != 6) {
            throw new IllegalArgumentException("expected 5 fields (minute, hour, day, month, day of the week), or 6"
                    + " with the second first, in quotes; found " + fields.size());
        }
        CronLine cron = new CronLine(fields);
        if (cron.next(LocalDateTime.of(2000, 1, 1, 0, 0)).isEmpty()) {
            throw new IllegalArgumentException("no such day exists");
        }
        return new JobSchedule.LocalTimes(local -> cron.next(local).orElseThrow(), zone);
    }

    private static ExecutionTime ignoring(int field, List<String> fields) {
        List<String> others = new ArrayList<>(fields);
        others.set(field, "*");
        // The library reads SUN as 7, with which no range can begin.
        others.set(WEEKDAY, others.get(WEEKDAY).replaceAll("(?i)sun-", "0-"));
        return ExecutionTime.forCron(new CronParser(SYNTAX).parse(String.join(" ", others)));
    }

    private Optional<LocalDateTime> next(LocalDateTime after) {
        LocalDateTime from = after;
        while (from.getYear() <= after.getYear() + MAX_YEARS) {
            ZonedDateTime start = from.atZone(ZoneOffset.UTC);
            List<LocalDateTime> times = Stream.of(byDate, byWeekday)
                    .flatMap(each -> each.nextExecution(start).stream())
                    .map(ZonedDateTime::toLocalDateTime)
                    .sorted()
                    .toList();
            if (!needsBoth || (times.size() == 2 && times.get(0).equals(times.get(1)))) {
                return times.stream().findFirst();
            }
            if (times.size() < 2) {
                break;
            }
            from = times.get(1).minusSeconds(1);
        }
        return Optional.empty();
    }
}
