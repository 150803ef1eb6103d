package dev.coordinator.common.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class UnixSocketFileTest {

    private static final Set<PosixFilePermission> MODE = PosixFilePermissions.fromString("rw-rw----");

    @TempDir
    Path folder;

    @Test
    void publishedSocketHasItsPermissionsAndLeavesNoOtherFile() throws IOException {
        UnixSocketFile file = UnixSocketFile.prepare(place("api.sock"));
        try (ServerSocketChannel own = listen(file.bindPath())) {
            assertThat(folder.resolve("api.sock")).doesNotExist();
            file.publish();
            assertThat(own.isOpen()).isTrue();

            assertThat(left()).containsExactly("api.sock");
            assertThat(Files.getPosixFilePermissions(folder.resolve("api.sock")))
                    .isEqualTo(MODE);
        }
        file.remove();
        assertThat(left()).isEmpty();
    }

    @Test
    void socketOfAKilledProcessIsReplaced() throws IOException {
        try (ServerSocketChannel killed = listen(folder.resolve("api.sock"))) {
            assertThat(killed.isOpen()).isTrue();
        }
        assertThat(left()).containsExactly("api.sock");

        UnixSocketFile file = UnixSocketFile.prepare(place("api.sock"));

        assertThat(folder.resolve("api.sock")).doesNotExist();
        file.remove();
        assertThat(left()).isEmpty();
    }

    @Test
    void socketInUseIsNotReplaced() throws IOException {
        try (ServerSocketChannel another = listen(folder.resolve("api.sock"))) {
            assertThatThrownBy(() -> UnixSocketFile.prepare(place("api.sock")))
                    .isInstanceOf(IOException.class)
                    .hasMessage("another process is using this socket");
            assertThat(another.isOpen()).isTrue();
        }
        assertThat(left()).containsExactly("api.sock");
    }

    @Test
    void otherKindOfFileIsNotReplaced() throws IOException {
        Files.writeString(folder.resolve("api.sock"), "dear");

        assertThatThrownBy(() -> UnixSocketFile.prepare(place("api.sock")))
                .isInstanceOf(IOException.class)
                .hasMessage("the path is taken by a file that is not a socket");
        assertThat(folder.resolve("api.sock")).hasContent("dear");
    }

    @Test
    void replacementByAnotherProcessIsNotRemoved() throws IOException {
        UnixSocketFile file = UnixSocketFile.prepare(place("api.sock"));
        try (ServerSocketChannel own = listen(file.bindPath())) {
            file.publish();
            assertThat(own.isOpen()).isTrue();
            Files.delete(folder.resolve("api.sock"));
            try (ServerSocketChannel other = listen(folder.resolve("api.sock"))) {
                file.remove();

                assertThat(other.isOpen()).isTrue();
                assertThat(left()).containsExactly("api.sock");
            }
        }
    }

    @Test
    void tooLongPathIsNamed() throws IOException {
        Path deep = Files.createDirectories(folder.resolve("d".repeat(100)));

        assertThatThrownBy(() -> UnixSocketFile.prepare(new UnixListenAddress(deep.resolve("api.sock"), MODE)))
                .isInstanceOf(IOException.class)
                .hasMessageMatching("the path of the directory must have at most \\d+ bytes, and .* has \\d+");
        assertThat(deep).isEmptyDirectory();
    }

    @Test
    void missingDirectoryIsNamed() {
        assertThatThrownBy(() -> UnixSocketFile.prepare(place("none/api.sock")))
                .isInstanceOf(IOException.class)
                .hasMessage("this directory does not exist: " + folder.resolve("none"));
    }

    private UnixListenAddress place(String name) {
        return new UnixListenAddress(folder.resolve(name), MODE);
    }

    private Stream<String> left() throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> file.getFileName().toString()).toList().stream();
        }
    }

    private static ServerSocketChannel listen(Path path) throws IOException {
        ServerSocketChannel listening = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        listening.bind(UnixDomainSocketAddress.of(path));
        return listening;
    }
}
