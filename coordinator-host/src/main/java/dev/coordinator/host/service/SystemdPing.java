package dev.coordinator.host.service;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;

/** Question whether systemd responds at all, which needs no process. */
final class SystemdPing {

    static final String SOCKET = "/run/systemd/private";

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** The first line of D-Bus, which asks for the ways to authenticate. systemd responds from its main loop. */
    private static final String GREETING = "\0AUTH\r\n";

    private SystemdPing() {}

    static boolean isAnswered(Path socket) {
        try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
                Selector selector = Selector.open()) {
            channel.configureBlocking(false).register(selector, SelectionKey.OP_READ);
            return channel.connect(UnixDomainSocketAddress.of(socket))
                    && channel.write(StandardCharsets.US_ASCII.encode(GREETING)) > 0
                    && selector.select(TIMEOUT.toMillis()) > 0
                    && channel.read(ByteBuffer.allocate(256)) > 0;
        } catch (IOException noResponse) {
            return false;
        }
    }
}
