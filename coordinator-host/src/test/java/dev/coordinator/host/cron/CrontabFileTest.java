package dev.coordinator.host.cron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.coordinator.testing.ManualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CrontabFileTest {

    @TempDir
    private Path folder;

    private final ManualTime time = new ManualTime();

    @Test
    void aRejectedFileIsTriedAgainWithoutAChange() throws IOException {
        CrontabFile file = new CrontabFile(Files.writeString(folder.resolve("crontab"), "text"), time);
        file.read();

        file.retryLater();
        assertThat(file.readIfChanged()).isEmpty();
        time.advance(CrontabFile.RETRY_DELAY);

        assertThat(file.readIfChanged()).contains("text");
        time.advance(CrontabFile.RETRY_DELAY);
        assertThat(file.readIfChanged()).isEmpty();
    }

    @Test
    void joinedFilesLoseEachByteOrderMark() throws IOException {
        Path path = Files.writeString(folder.resolve("crontab"), "\uFEFFfirst\r\n\uFEFFsecond");

        assertThat(new CrontabFile(path, time).read()).isEqualTo("first\r\nsecond");
    }

    @Test
    void aHalfWrittenFileIsNoChange() throws IOException {
        Path path = Files.writeString(folder.resolve("crontab"), "\uFEFFold");
        CrontabFile file = new CrontabFile(path, time);
        assertThat(file.read()).isEqualTo("old");

        Files.writeString(path, "");
        assertThat(file.readIfChanged()).isEmpty();
        Files.writeString(path, "new");
        assertThat(file.readIfChanged()).isEmpty();

        assertThat(file.readIfChanged()).contains("new");
        assertThat(file.readIfChanged()).isEmpty();
    }

    @Test
    void aMissingFileIsReportedOnce() throws IOException {
        Path path = Files.writeString(folder.resolve("crontab"), "old");
        CrontabFile file = new CrontabFile(path, time);
        file.read();

        Files.delete(path);

        assertThat(file.readIfChanged()).isEmpty();
        assertThatIllegalArgumentException().isThrownBy(file::readIfChanged).withMessage("no such file or directory");
        assertThat(file.readIfChanged()).isEmpty();
    }
}
