package dev.coordinator.host.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.Registration;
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

    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    @TempDir
    Path directory;

    private final ManualTime time = new ManualTime();
    private Runnable onChange = () -> {};
    private volatile Optional<String> latest = Optional.empty();
    private final List<String> messages = new CopyOnWriteArrayList<>();

    @Test
    void theFileHasTheCurrentToken() throws IOException {
        Path file = Files.writeString(directory.resolve("a.token"), "of an earlier process");

        TokenFileWriter followed = TokenFileWriter.start(file, () -> latest, this::listen, messages::add, time);
        assertThat(file).doesNotExist();

        latest = Optional.of("first");
        onChange.run();
        assertThat(Files.readString(file)).isEqualTo("first\n");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        latest = Optional.of("second");
        onChange.run();
        assertThat(Files.readString(file)).isEqualTo("second\n");
        latest = Optional.empty();
        onChange.run();
        assertThat(file).doesNotExist();

        latest = Optional.of("third");
        onChange.run();
        assertThat(file).exists();
        followed.close();
        assertThat(directory).isEmptyDirectory();
        assertThat(messages).isEmpty();
    }

    @Test
    void aFailedWriteIsReportedOnce() throws IOException {
        Path gone = directory.resolve("gone");
        latest = Optional.of("first");

        TokenFileWriter followed =
                TokenFileWriter.start(gone.resolve("a.token"), () -> latest, this::listen, messages::add, time);
        time.advance(RETRY_DELAY);
        time.awaitTimer(RETRY_DELAY);
        assertThat(messages).isNotEmpty();
        Files.createDirectory(gone);
        time.advance(RETRY_DELAY);
        await().until(() -> Files.exists(gone.resolve("a.token")));
        followed.close();

        assertThat(messages).singleElement().asString().contains("a.token");
    }

    private Registration listen(Runnable listener) {
        onChange = listener;
        return () -> {};
    }
}
