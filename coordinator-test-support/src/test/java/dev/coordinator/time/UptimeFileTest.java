package dev.coordinator.time;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reading of a file in the format of {@code /proc/uptime}. */
final class UptimeFileTest {

    @TempDir
    private Path folder;

    @Test
    void uptimeIsReadInHundredths() throws IOException {
        UptimeFile uptime = showing("1145.83 2189.58\n");
        assertThat(uptime.hundredths()).isEqualTo(114_583);

        showing("0.07 0.00\n");
        assertThat(uptime.hundredths()).isEqualTo(7);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "12 1", "12.3 1", "x", "12.345 1", ".12 1", "12.34"})
    void otherFormatIsRejected(String text) throws IOException {
        UptimeFile uptime = showing(text);

        assertThat(uptime.isReadable()).isFalse();
        assertThatThrownBy(uptime::hundredths).isInstanceOf(IOException.class);
    }

    @Test
    void fileThatCannotBeOpenedIsTriedAgain() throws IOException {
        UptimeFile uptime = new UptimeFile(folder.resolve("uptime").toString());
        assertThat(uptime.isReadable()).isFalse();

        showing("1.00 1.00\n");

        assertThat(uptime.isReadable()).isTrue();
    }

    @Test
    void interruptedThreadStillReads() throws IOException {
        UptimeFile uptime = showing("1.00 1.00\n");

        Thread.currentThread().interrupt();
        boolean isReadable = uptime.isReadable();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(isReadable).isTrue();
    }

    private UptimeFile showing(String text) throws IOException {
        return new UptimeFile(Files.writeString(folder.resolve("uptime"), text).toString());
    }
}
