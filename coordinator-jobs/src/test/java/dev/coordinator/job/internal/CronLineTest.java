package dev.coordinator.job.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class CronLineTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 3 * * *         | Asia/Tokyo          | 2026-01-01T03:00+09:00 | 2026-01-02T03:00+09:00 2026-01-03T03:00+09:00
            ' 0  3\t* * * '   | UTC                 | 2026-01-01T00:00Z      | 2026-01-01T03:00Z
            @weekly           | UTC                 | 2026-01-01T00:00Z      | 2026-01-04T00:00Z 2026-01-11T00:00Z
            0 0 * jan MON-tue | UTC                 | 2026-01-26T00:00Z      | 2026-01-27T00:00Z 2027-01-04T00:00Z
            0 0 * * SAT,SUN   | UTC                 | 2026-01-01T00:00Z      | 2026-01-03T00:00Z 2026-01-04T00:00Z 2026-01-10T00:00Z
            0 0 * * sun-tue   | UTC                 | 2026-01-01T00:00Z      | 2026-01-04T00:00Z 2026-01-05T00:00Z 2026-01-06T00:00Z 2026-01-11T00:00Z
            0 0 * * sat-sun   | UTC                 | 2026-01-01T00:00Z      | 2026-01-03T00:00Z 2026-01-04T00:00Z 2026-01-10T00:00Z
            0 0 29 2 *        | Europe/Berlin       | 2026-01-01T00:00Z      | 2028-02-29T00:00+01:00 2032-02-29T00:00+01:00
            */2 * * * * *     | UTC                 | 2026-01-01T00:00:57Z   | 2026-01-01T00:00:58Z 2026-01-01T00:01Z
            30 2 * * *        | Europe/Berlin       | 2026-03-28T12:00Z      | 2026-03-29T03:00+02:00 2026-03-30T02:30+02:00
            30 2 * * *        | Europe/Berlin       | 2026-03-29T00:59:59Z   | 2026-03-29T03:00+02:00 2026-03-30T02:30+02:00
            0,30 2,3 * * *    | Europe/Berlin       | 2026-03-28T12:00Z      | 2026-03-29T03:00+02:00 2026-03-29T03:30+02:00
            30 2 * * *        | Europe/Berlin       | 2026-10-24T12:00Z      | 2026-10-25T02:30+02:00 2026-10-26T02:30+01:00
            30 2 * * *        | Europe/Berlin       | 2026-10-25T02:10+01:00 | 2026-10-26T02:30+01:00
            0 2,3 * * *       | Europe/Berlin       | 2026-10-24T12:00Z      | 2026-10-25T02:00+02:00 2026-10-25T03:00+01:00
            30 * * * *        | Europe/Berlin       | 2026-10-25T02:00+02:00 | 2026-10-25T02:30+02:00 2026-10-25T02:30+01:00 2026-10-25T03:30+01:00
            */60 * * * *      | UTC                 | 2026-01-01T00:00Z      | 2026-01-01T01:00Z 2026-01-01T02:00Z
            0 */24 * * *      | UTC                 | 2026-01-01T00:00Z      | 2026-01-02T00:00Z 2026-01-03T00:00Z
            */90 * * * *      | UTC                 | 2026-01-01T00:00Z      | 2026-01-01T01:00Z 2026-01-01T02:00Z
            0 0 1 */12 *      | UTC                 | 2026-01-01T00:00Z      | 2027-01-01T00:00Z 2028-01-01T00:00Z
            0 0 * * 0-0       | UTC                 | 2026-01-01T00:00Z      | 2026-01-04T00:00Z 2026-01-11T00:00Z
            0 0 * * 7-7       | UTC                 | 2026-01-01T00:00Z      | 2026-01-04T00:00Z 2026-01-11T00:00Z
            0 0 * * mon-mon   | UTC                 | 2026-01-01T00:00Z      | 2026-01-05T00:00Z 2026-01-12T00:00Z
            5/30 * * * *      | UTC                 | 2026-01-01T00:00Z      | 2026-01-01T00:05Z 2026-01-01T00:35Z 2026-01-01T01:05Z
            0 0 * * sun-sun   | UTC                 | 2026-01-01T00:00Z      | 2026-01-04T00:00Z 2026-01-11T00:00Z
            0 0 * * 7/3       | UTC                 | 2026-01-01T00:00Z      | 2026-01-03T00:00Z 2026-01-04T00:00Z 2026-01-07T00:00Z
            0 0 * * 6-0       | UTC                 | 2026-01-01T00:00Z      | 2026-01-03T00:00Z 2026-01-04T00:00Z 2026-01-10T00:00Z
            15 * * * *        | Europe/Berlin       | 2026-03-29T01:00+01:00 | 2026-03-29T01:15+01:00 2026-03-29T03:15+02:00
            */30 0-6 * * *    | Europe/Berlin       | 2026-10-25T02:15+02:00 | 2026-10-25T02:30+02:00 2026-10-25T02:00+01:00 2026-10-25T02:30+01:00
            30 0-23 * * *     | Europe/Berlin       | 2026-10-25T02:00+02:00 | 2026-10-25T02:30+02:00 2026-10-25T03:30+01:00
            @daily            | America/Santiago    | 2025-09-06T12:00Z      | 2025-09-07T01:00-03:00 2025-09-08T00:00-03:00
            15 2 * * *        | Australia/Lord_Howe | 2025-10-04T00:00Z      | 2025-10-05T02:30+11:00 2025-10-06T02:15+11:00
            """)
    void dueTimesFollowTheZoneAndItsDaylightSavingTime(String line, String zone, OffsetDateTime from, String expected) {
        JobSchedule schedule = CronLine.parse(line, ZoneId.of(zone));
        long time = from.toEpochSecond();
        for (String due : expected.split(" ", -1)) {
            time = schedule.after(time);
            assertThat(Instant.ofEpochSecond(time))
                    .isEqualTo(OffsetDateTime.parse(due).toInstant());
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "0 3 * *",
                "0 0 3 * * * *",
                "60 * * * *",
                "0 24 * * *",
                "0 0 0 * *",
                "0 0 * 13 *",
                "0 0 * * 8",
                "*/0 * * * *",
                "0 0 30 2 *",
                "@reboot",
                "a b c d e",
                "5-1 * * * *",
                "0 0 L * *",
                "0 0 * * 1#2",
                "1- * * * *",
                "/ * * * *",
                ", * * * *",
                "0 0 ? * *",
                "99999999999 * * * *"
            })
    void invalidLineIsRejected(String line) {
        assertThatIllegalArgumentException().isThrownBy(() -> CronLine.parse(line, ZoneOffset.UTC));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            0 24 * * *     | the hour must be a number from 0 to 23, not '24'
            0 0 * * monday | the day of the week must be a number from 0 to 7 or a name such as mon, not 'monday'
            0 22-2 * * *   | the hour '22-2' runs backwards; write two ranges, such as 22-23,0-2
            */0 * * * *    | the step of the minute must be a number from 1, not '0'
            @every 5m      | For every five minutes, write '*/5 * * * *'
            0 0 31 2 *     | it is never due, because the month 2 has no day 31
            @reboot        | leave this one to cron
            """)
    void anErrorNamesTheFieldAndWhatItTakes(String line, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> CronLine.parse(line, ZoneOffset.UTC))
                .withMessageEndingWith(message);
    }

    /** As in a crontab, a day matches by either of its two fields, unless one of them begins with a star. */
    @Test
    void randomLinesMatchWhatTheirFieldsList() {
        Random random = new Random(1);
        for (int round = 0; round < 300; round++) {
            Field minute = Field.draw(random, 0, 59);
            Field hour = Field.draw(random, 0, 23);
            Field day = Field.draw(random, 1, 31);
            Field month = Field.draw(random, 1, 12);
            Field weekday = Field.draw(random, 0, 7);
            String line = String.join(" ", minute.text, hour.text, day.text, month.text, weekday.text);
            LocalDateTime from = LocalDateTime.of(2026, 1, 1, 0, 0).plusMinutes(random.nextInt(600_000));
            List<Long> expected = new ArrayList<>();
            for (LocalDateTime t = from.plusMinutes(1); expected.size() < 3 && t.getYear() < 2070; ) {
                int number = t.getDayOfWeek().getValue();
                boolean byDate = day.values.contains(t.getDayOfMonth());
                boolean byWeek = weekday.values.contains(number) || weekday.values.contains(number % 7);
                boolean both = day.text.startsWith("*") || weekday.text.startsWith("*");
                if (!month.values.contains(t.getMonthValue()) || !(both ? byDate && byWeek : byDate || byWeek)) {
                    t = t.toLocalDate().plusDays(1).atStartOfDay();
                    continue;
                }
                if (hour.values.contains(t.getHour()) && minute.values.contains(t.getMinute())) {
                    expected.add(t.toEpochSecond(ZoneOffset.UTC));
                }
                t = t.plusMinutes(1);
            }
            long time = from.toEpochSecond(ZoneOffset.UTC);
            for (long due : expected) {
                time = CronLine.parse(line, ZoneOffset.UTC).after(time);
                assertThat(Instant.ofEpochSecond(time))
                        .as("%s after %s", line, from)
                        .isEqualTo(Instant.ofEpochSecond(due));
            }
        }
    }

    private record Field(String text, Set<Integer> values) {

        static Field draw(Random random, int min, int max) {
            int from = min + random.nextInt(max - min);
            int to = from + 1 + random.nextInt(max - from);
            int step = 1 + random.nextInt(6);
            return switch (random.nextInt(8)) {
                case 0 -> of("" + to, to, to, 1);
                case 1 -> of(from + "-" + to, from, to, 1);
                case 2 -> of("*/" + step, min, max, step);
                case 3 -> of(from + "-" + to + "/" + step, from, to, step);
                case 4 -> of(to + "," + from, from, to, to - from);
                default -> of("*", min, max, 1);
            };
        }

        static Field of(String text, int from, int to, int step) {
            return new Field(
                    text,
                    new TreeSet<>(IntStream.iterate(from, i -> i <= to, i -> i + step)
                            .boxed()
                            .toList()));
        }
    }
}
