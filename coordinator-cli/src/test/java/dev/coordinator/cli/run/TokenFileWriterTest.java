package dev.coordinator.cli.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TokenFileWriterTest {

    @TempDir
    Path directory;

    private volatile Optional<String> latest = Optional.empty();
    private final List<String> messages = new CopyOnWriteArrayList<>();

    @Test
    void theFileHasTheCurrentToken() throws IOException {
        Path file = Files.writeString(directory.resolve("a.token"), "of an earlier run");

        TokenFileWriter followed = TokenFileWriter.start(file, () -> latest, messages::add);
        assertThat(file).doesNotExist();

        latest = Optional.of("first");
        await().until(() -> Files.exists(file) && Files.readString(file).equals("first\n"));
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        latest = Optional.of("second");
        await().until(() -> Files.readString(file).equals("second\n"));
        latest = Optional.empty();
        await().until(() -> !Files.exists(file));

        latest = Optional.of("third");
        await().until(() -> Files.exists(file));
        followed.close();
        assertThat(directory).isEmptyDirectory();
        assertThat(messages).isEmpty();
    }

    @Test
    void aFailedWriteIsReportedOnce() throws IOException {
        Path gone = directory.resolve("gone");
        latest = Optional.of("first");

        TokenFileWriter followed = TokenFileWriter.start(gone.resolve("a.token"), () -> latest, messages::add);
        await().until(() -> !messages.isEmpty());
        Files.createDirectory(gone);
        await().until(() -> Files.exists(gone.resolve("a.token")));
        followed.close();

        assertThat(messages).singleElement().asString().contains("a.token");
    }
}
