package dev.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class HolderSocketTest {

    @TempDir
    private Path root;

    @ParameterizedTest(name = "a directory name of {0} characters")
    @ValueSource(ints = {1, 200})
    void aLiveHolderKeepsOthersOutHoweverOftenTheyTry(int length) throws IOException {
        Path file = Files.createDirectory(root.resolve("d".repeat(length))).resolve("s");
        HolderSocket holder = HolderSocket.tryListen(file).orElseThrow();

        for (int attempt = 0; attempt < 100; attempt++) {
            assertThat(HolderSocket.tryListen(file)).isEmpty();
        }

        holder.close();
        assertThat(file).doesNotExist();
        HolderSocket.tryListen(file).orElseThrow().close();
    }

    @Test
    void theSocketOfADeadHolderIsReplaced() throws IOException {
        Path file = root.resolve("s");
        try (ServerSocketChannel dead = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            dead.bind(UnixDomainSocketAddress.of(file));
        }
        assertThat(file).exists();

        HolderSocket.tryListen(file).orElseThrow().close();
    }
}
