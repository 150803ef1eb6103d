package dev.coordinator.cli.daemon.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.testing.ManualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TokenFileWriterTest {

    @TempDir
    Path directory;

    private final ManualTime time = new ManualTime();
    private volatile Optional<String> latest = Optional.empty();
    private final List<String> messages = new CopyOnWriteArrayList<>();

    @Test
    void theFileHasTheCurrentToken() throws IOException {
        Path file = Files.writeString(directory.resolve("a.token"), "of an earlier process");

        TokenFileWriter followed = TokenFileWriter.start(file, () -> latest, messages::add, time);
        assertThat(file).doesNotExist();

        latest = Optional.of("first");
        poll();
        assertThat(Files.readString(file)).isEqualTo("first\n");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        latest = Optional.of("second");
        poll();
        assertThat(Files.readString(file)).isEqualTo("second\n");
        latest = Optional.empty();
        poll();
        assertThat(file).doesNotExist();

        latest = Optional.of("third");
        poll();
        assertThat(file).exists();
        followed.close();
        assertThat(directory).isEmptyDirectory();
        assertThat(messages).isEmpty();
    }

    @Test
    void aFailedWriteIsReportedOnce() throws IOException {
        Path gone = directory.resolve("gone");
        latest = Optional.of("first");

        TokenFileWriter followed = TokenFileWriter.start(gone.resolve("a.token"), () -> latest, messages::add, time);
        poll();
        assertThat(messages).isNotEmpty();
        Files.createDirectory(gone);
        poll();
        assertThat(gone.resolve("a.token")).exists();
        followed.close();

        assertThat(messages).singleElement().asString().contains("a.token");
    }

    /** Lets the writer update the file once more. It sets its timer when an update has ended. */
    private void poll() {
        Duration interval = Duration.ofMillis(100);
        time.awaitTimer(interval);
        time.advance(interval);
        time.awaitTimer(interval);
    }
}
