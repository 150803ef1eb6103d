package dev.coordinator.common.net;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * File of a Unix domain socket. The socket is bound in a private directory next to its final path, and moved there when
 * its permissions are set. So no client without permission can connect, and none finds an unfinished socket.
 */
public final class UnixSocketFile {

    private static final Logger LOG = System.getLogger(UnixSocketFile.class.getName());

    /** Maximum length of a socket path on Linux, without the terminating zero. */
    private static final int MAX_PATH_BYTES = 107;

    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rwx------");

    private final UnixListenAddress address;
    private final Path privateDirectory;
    private @Nullable Object fileKey;

    private UnixSocketFile(UnixListenAddress listenAddress, Path made) {
        this.address = listenAddress;
        this.privateDirectory = made;
    }

    /**
     * Prepares to bind {@link #bindPath}. Removes a stale socket file of an earlier process.
     *
     * @throws IOException if the path is too long, or is taken by another file or by a socket that another process uses
     */
    public static UnixSocketFile prepare(UnixListenAddress listenAddress) throws IOException {
        Path path = listenAddress.path().toAbsolutePath();
        Path folder = Objects.requireNonNull(path.getParent(), "a file has a folder");
        if (!Files.isDirectory(folder)) {
            throw new IOException("this directory does not exist: " + folder);
        }
        removeStale(path);
        Path made = Files.createTempDirectory(folder, ".s", PosixFilePermissions.asFileAttribute(OWNER_ONLY));
        UnixSocketFile file = new UnixSocketFile(new UnixListenAddress(path, listenAddress.permissions()), made);
        int bytes = file.bindPath().toString().getBytes(StandardCharsets.UTF_8).length;
        if (bytes > MAX_PATH_BYTES) {
            Files.delete(made);
            int beside = bytes - folder.toString().getBytes(StandardCharsets.UTF_8).length;
            throw new IOException("the path of the directory must have at most " + (MAX_PATH_BYTES - beside)
                    + " bytes, and " + folder + " has " + (bytes - beside));
        }
        return file;
    }

    private static void removeStale(Path path) throws IOException {
        if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        if (!attributes(path).isOther()) {
            throw new IOException("the path is taken by a file that is not a socket");
        }
        if (isInUse(path)) {
            throw new IOException("another process is using this socket");
        }
        Files.delete(path);
    }

    private static boolean isInUse(Path path) throws IOException {
        try (SocketChannel probe = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            return probe.connect(UnixDomainSocketAddress.of(path));
        } catch (ConnectException refused) {
            return false;
        }
    }

    /** Returns the path to which the socket must be bound. */
    public Path bindPath() {
        return privateDirectory.resolve("s");
    }

    /** Moves the socket to its final path. Call this when {@link #bindPath} is bound. */
    public void publish() throws IOException {
        Files.setPosixFilePermissions(bindPath(), address.permissions());
        fileKey = attributes(bindPath()).fileKey();
        Files.move(bindPath(), address.path(), StandardCopyOption.ATOMIC_MOVE);
        Files.delete(privateDirectory);
    }

    /** Removes the socket file, unless another process has replaced it. */
    public void remove() {
        try {
            Files.deleteIfExists(bindPath());
            Files.deleteIfExists(privateDirectory);
            if (isOwn(address.path())) {
                Files.delete(address.path());
            }
        } catch (IOException e) {
            LOG.log(Level.WARNING, "event=socket-file-left path=" + address.path(), e);
        }
    }

    private boolean isOwn(Path path) throws IOException {
        Object own = fileKey;
        return own != null
                && Files.exists(path, LinkOption.NOFOLLOW_LINKS)
                && own.equals(attributes(path).fileKey());
    }

    private static BasicFileAttributes attributes(Path path) throws IOException {
        return Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
    }
}
