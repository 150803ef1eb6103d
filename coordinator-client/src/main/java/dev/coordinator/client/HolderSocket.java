package dev.coordinator.client;

import dev.coordinator.client.internal.OpenDirectory;
import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;

/**
 * Unix domain socket on which the holder of an {@link InstanceLock} listens, as a sign of life. The kernel refuses
 * connections to it only after that process has exited, and tells that to other containers too. Nothing is ever sent.
 */
record HolderSocket(Path file, ServerSocketChannel listener) {

    /** Linux allows 107, and Java a little less. */
    private static final int MAX_ADDRESS_BYTES = 100;

    /** Begins to listen; empty if a live process does so already. The caller's lock keeps other callers out. */
    static Optional<HolderSocket> tryListen(Path file) throws IOException {
        if (file.toString().getBytes(StandardCharsets.UTF_8).length <= MAX_ADDRESS_BYTES) {
            return tryListen(file, file);
        }
        return OpenDirectory.withDescriptor(
                Objects.requireNonNull(file.getParent()),
                directory -> tryListen(file, directory.resolve(file.getFileName())));
    }

    private static Optional<HolderSocket> tryListen(Path file, Path address) throws IOException {
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            if (!refusesConnections(address)) {
                return Optional.empty();
            }
            Files.deleteIfExists(file);
        }
        ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            return Optional.of(new HolderSocket(file, listener.bind(UnixDomainSocketAddress.of(address))));
        } catch (IOException e) {
            listener.close();
            throw e;
        }
    }

    private static boolean refusesConnections(Path address) throws IOException {
        try (SocketChannel probe = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            // The holder accepts no connection, so a blocking call would hang once its queue is full.
            probe.configureBlocking(false);
            probe.connect(UnixDomainSocketAddress.of(address));
            return false;
        } catch (ConnectException refused) {
            return true;
        } catch (BindException denied) { // EACCES: the socket of another user, who may be dead or alive
            throw denied;
        } catch (SocketException queueIsFull) {
            return false;
        }
    }

    void close() throws IOException {
        try (listener) {
            Files.deleteIfExists(file);
        }
    }
}
