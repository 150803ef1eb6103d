package dev.coordinator.common.launch;

import static dev.coordinator.common.launch.ClassArchivePolicy.DEFAULT;
import static dev.coordinator.common.launch.ClassArchivePolicy.NAMED_FOLDER;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class MissingClassArchiveTest {

    private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
    private static final Instant INSTALLED = NOW.minus(Duration.ofDays(1));

    @TempDir
    Path home;

    @Test
    void theFirstAttemptCreatesAPrivateFolder() throws IOException {
        Path cache = home.resolve(".cache/coordinator");

        assertThat(begins(cache, NAMED_FOLDER, INSTALLED)).isTrue();

        assertThat(FolderAccess.of(cache).mode() & 0777).isEqualTo(0700);
        assertThat(cache.resolve("a.jsa.log")).isEmptyFile();
    }

    @ParameterizedTest
    @CsvSource({"59, 1440, false", "61, 1440, true", "5, 4, true", "-61, 1440, true"})
    void theNextAttemptWaitsForAnHourOrAnUpdate(int minutesSinceAttempt, int minutesSinceUpdate, boolean begins)
            throws IOException {
        Files.setLastModifiedTime(
                Files.createFile(home.resolve("a.jsa.log")),
                FileTime.from(NOW.minus(Duration.ofMinutes(minutesSinceAttempt))));

        assertThat(begins(home, NAMED_FOLDER, NOW.minus(Duration.ofMinutes(minutesSinceUpdate))))
                .isEqualTo(begins);
    }

    /** Another user could replace the unfinished archive there, or point its log at a file of the node. */
    @ParameterizedTest
    @ValueSource(ints = {0770, 0777, 01777})
    void noArchiveIsWrittenIntoAFolderThatOthersCanWrite(int mode) throws IOException {
        Files.setAttribute(home, "unix:mode", mode);

        assertThat(begins(home, NAMED_FOLDER, INSTALLED)).isFalse();
        assertThat(begins(home, DEFAULT, INSTALLED)).isFalse();
        assertThat(home).isEmptyDirectory();
    }

    @Test
    void onlyANamedFolderMayBeInOneThatOthersCanWrite() throws IOException {
        Files.setAttribute(home, "unix:mode", 0770);

        assertThat(begins(home.resolve("classes"), DEFAULT, INSTALLED)).isFalse();
        assertThat(begins(home.resolve("classes"), NAMED_FOLDER, INSTALLED)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "1000, 755, true",
        "0, 755, true",
        "1001, 755, false",
        "0, 775, false",
        "0, 1777, true",
        "1001, 1777, false"
    })
    void theFoldersAboveACacheBelongToItsUserOrRoot(int owner, String mode, boolean protects) {
        assertThat(new FolderAccess(owner, Integer.parseInt(mode, 8)).protectsFiles(1000))
                .isEqualTo(protects);
    }

    private static boolean begins(Path folder, ClassArchivePolicy policy, Instant installedAt) throws IOException {
        return new MissingClassArchive(folder.resolve("a.jsa"), policy)
                .beginAttempt(installedAt, NOW)
                .isPresent();
    }
}
