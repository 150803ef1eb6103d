package dev.coordinator.command.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ParsedTimeTest {

    private static final ZoneId ZONE = ZoneId.of("Europe/Berlin");
    private static final Instant NOON = Instant.parse("2026-03-01T12:00:00Z");
    private static final Instant NOW = Instant.parse("2026-03-01T13:05:00Z");

    @ParameterizedTest
    @CsvSource({
        "in 10m, 2026-03-01T13:15:00Z",
        "1h30m, 2026-03-01T14:35:00Z",
        "14:06, 2026-03-01T13:06:00Z",
        "14:05, 2026-03-02T13:05:00Z",
        "22:30:15, 2026-03-01T21:30:15Z",
        "2026-03-02, 2026-03-01T23:00:00Z",
        "2026-03-01T22:30, 2026-03-01T21:30:00Z",
        "2026-03-01T22:30:00Z, 2026-03-01T22:30:00Z",
        "2026-03-01T22:30:00+05:30, 2026-03-01T17:00:00Z",
        "2026-02-01T22:30:00Z, 2026-02-01T22:30:00Z",
        "2026-03-29T03:30, 2026-03-29T01:30:00Z",
        "2026-12-22 22:30, 2026-12-22T21:30:00Z",
        "2026-12-22 9:30:15, 2026-12-22T08:30:15Z",
        "2026-12-22 at 22:30, 2026-12-22T21:30:00Z",
        "2026-12-22 22:30 UTC, 2026-12-22T22:30:00Z",
        "2026-12-22 22:30:00 +0530, 2026-12-22T17:00:00Z",
        "2026-12-22t22:30z, 2026-12-22T22:30:00Z",
        "tomorrow 9:05, 2026-03-02T08:05:00Z",
        "Today 22:30, 2026-03-01T21:30:00Z",
        "10:30 pm, 2026-03-01T21:30:00Z",
        "12am, 2026-03-01T23:00:00Z",
        "22:30Z, 2026-03-01T22:30:00Z",
        "in 10 minutes, 2026-03-01T13:15:00Z",
        "2 hours, 2026-03-01T15:05:00Z"
    })
    void futureTimesAreReadInEveryCommonNotation(String text, String instant) {
        assertThat(ParsedTime.future(text, NOW, ZONE)).isEqualTo(Instant.parse(instant));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "in",
                "soon",
                "25:00",
                "in 14:05",
                "2026-13-01",
                "2026-03-01T25:00",
                "-5m",
                "22",
                "13pm",
                "01/02/2026 22:30",
                "2026-12-22 22",
                "2026-02-30 10:00"
            })
    void anInvalidFutureTimeIsRejected(String text) {
        assertThatThrownBy(() -> ParsedTime.future(text, NOW, ZONE))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("'" + text + "'");
    }

    @Test
    void pastTimesAreReadInEveryCommonNotation() {
        assertMeans("2h", "2026-03-01T10:00:00Z");
        assertMeans("12:59", "2026-03-01T11:59:00Z");
        assertMeans("13:00:00", "2026-03-01T12:00:00Z");
        assertMeans("2026-02-28", "2026-02-27T23:00:00Z");
        assertMeans("2026-02-28 14:30", "2026-02-28T13:30:00Z");
        assertMeans("yesterday 9:30", "2026-02-28T08:30:00Z");
        assertMeans("2026-02-28T14:30", "2026-02-28T13:30:00Z");
        assertMeans("2026-02-28T14:30:05Z", "2026-02-28T14:30:05Z");
        assertMeans("2026-02-28T14:30-05:00", "2026-02-28T19:30:00Z");
    }

    @Test
    void aLaterTimeOfDayMeansYesterday() {
        assertMeans("13:01", "2026-02-28T12:01:00Z");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "noon", "25:00", "2026-13-01", "2026-02-28T", "T14:30", "-2h"})
    void anInvalidPastTimeIsRejected(String text) {
        assertThatThrownBy(() -> ParsedTime.past(text, NOON, ZONE))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("'" + text + "'");
    }

    private static void assertMeans(String text, String instant) {
        assertThat(ParsedTime.past(text, NOON, ZONE)).isEqualTo(Instant.parse(instant));
    }
}
