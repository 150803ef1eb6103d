package dev.coordinator.host.cycle;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import dev.coordinator.testing.FullTier;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.testing.Timeouts;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Whether a response counts as read, on real sockets. */
final class CycleConnectionTest {

    @TempDir
    Path folder;

    private SocketChannel program;
    private SocketChannel agent;

    @BeforeEach
    void connect() throws IOException {
        UnixDomainSocketAddress address = UnixDomainSocketAddress.of(folder.resolve("s"));
        try (ServerSocketChannel listener =
                ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(address)) {
            program = SocketChannel.open(address);
            agent = listener.accept();
        }
    }

    @AfterEach
    void close() throws IOException {
        program.close();
        agent.close();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    @FullTier("needs Linux, which reports unread data on a socket")
    void responseIsReadIfTheProgramClosesAfterAllOfIt() throws Exception {
        CompletableFuture<Boolean> wasRead = respond();

        assertThat(Channels.newInputStream(program).readAllBytes()).asString().endsWith("\r\n\r\n{}\n");
        program.close();

        assertThat(wasRead.get(Timeouts.PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void responseIsLostIfTheProgramHasClosedBeforeIt() throws Exception {
        program.close();

        assertThat(respond().get(Timeouts.PATIENCE.toSeconds(), TimeUnit.SECONDS))
                .isFalse();
    }

    @Test
    void responseIsLostIfTheProgramClosesBeforeItsEnd() throws Exception {
        CompletableFuture<Boolean> wasRead = respond();

        program.read(ByteBuffer.allocate(1));
        program.close();

        assertThat(wasRead.get(Timeouts.PATIENCE.toSeconds(), TimeUnit.SECONDS)).isFalse();
    }

    @Test
    void programThatEndsItsOutputFirstGetsTheResponseButProvesNothing() throws Exception {
        program.shutdownOutput();

        assertThat(respond().get(Timeouts.PATIENCE.toSeconds(), TimeUnit.SECONDS))
                .isFalse();
        assertThat(Channels.newInputStream(program).readAllBytes()).asString().startsWith("HTTP/1.1 200 OK");
    }

    private CompletableFuture<Boolean> respond() {
        return CompletableFuture.supplyAsync(() -> new CycleConnection(new ManualTime().skippingSleeps(), agent)
                .respond(200, new JsonObject())
                .getAsBoolean());
    }
}
