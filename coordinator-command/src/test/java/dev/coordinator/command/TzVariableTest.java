package dev.coordinator.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class TzVariableTest {

    private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");
    private static final Instant SUMMER = Instant.parse("2026-07-01T00:00:00Z");

    @ParameterizedTest
    @ValueSource(strings = {"Europe/Berlin", ":Europe/Berlin", "posix/Europe/Berlin"})
    void aNameIsItsZone(String value) {
        assertThat(new TzVariable(value).zone()).contains(BERLIN);
    }

    @Test
    void aFileIsTheZoneToWhichItLinks(@TempDir Path root) throws IOException {
        Path file = Files.createFile(
                Files.createDirectories(root.resolve("zoneinfo/Europe")).resolve("Berlin"));
        Path link = Files.createSymbolicLink(root.resolve("localtime"), file);

        assertThat(new TzVariable(":" + link).zone()).contains(BERLIN);
        assertThat(new TzVariable(file.toString()).zone()).contains(BERLIN);
        assertThat(new TzVariable(":" + link).hasUnknownRules(BERLIN)).isFalse();
        for (int hours = 1; hours <= 2; hours++) {
            assertThat(new TzVariable(":" + link).correct(ZoneOffset.ofHours(hours), SUMMER))
                    .isEqualTo(BERLIN);
        }
    }

    @ParameterizedTest
    @CsvSource({"America/New_York, -5", "Australia/Sydney, 10", "Europe/London, 0"})
    void theFileOfAZoneKeepsItsSummerTime(String name, int standardHours, @TempDir Path root) throws IOException {
        Path file = root.resolve("zoneinfo").resolve(name);
        Files.createDirectories(file.resolveSibling(""));
        TzVariable variable = new TzVariable(":" + Files.createFile(file));

        assertThat(variable.correct(ZoneOffset.ofHours(standardHours), SUMMER)).isEqualTo(ZoneId.of(name));
    }

    @Test
    void aFileThatHasAnotherOffsetThanItsNameIsNotBelieved(@TempDir Path root) throws IOException {
        Path mountedOver =
                Files.createFile(Files.createDirectory(root.resolve("zoneinfo")).resolve("UTC"));
        TzVariable variable = new TzVariable(":" + mountedOver);
        ZoneOffset ofJava = ZoneOffset.ofHours(1);

        assertThat(variable.correct(ofJava, SUMMER)).isEqualTo(ofJava);
        assertThat(variable.hasUnknownRules(ofJava)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "UTC", "UTC0", "JST-9", "<+0530>-5:30", "EST5EDT"})
    void knownZonesAndFixedOffsetsNeedNoWarning(String value) {
        assertThat(new TzVariable(value).hasUnknownRules(ZoneOffset.UTC)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"CET-1CEST,M3.5.0,M10.5.0/3", "CET-1CEST", "Europe/Berln", ":/no/such/file", "/"})
    void otherValuesHaveUnknownRules(String value) {
        assertThat(new TzVariable(value).hasUnknownRules(ZoneOffset.UTC)).isTrue();
    }
}
