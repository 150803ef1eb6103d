package dev.coordinator.server.raft;

import com.google.common.annotations.VisibleForTesting;
import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.common.io.OperatingSystem;
import dev.coordinator.server.raft.RaftNode.RaftStartException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.JarURLConnection;
import java.net.URL;
import java.net.URLConnection;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

/**
 * Native libraries of RocksDB and Netty, unpacked into the data directory and reused at every start.
 *
 * <p>By default they would be unpacked into the temporary directory, which may be mounted noexec, and remain there
 * when the process is killed.
 */
final class NativeLibraries {

    private static final String NAME = "native";
    private static final String ROOT = "root";
    private static final int STICKY = 01000;
    private static final int GROUP_WRITE = 020;
    private static final int OTHERS_WRITE = 02;
    private static boolean loaded;

    private NativeLibraries() {}

    /**
     * Loads RocksDB's library, once per process. Replaces a damaged copy and one of another release.
     *
     * @param data the node's data directory; if it can't be written or executed, or if root would run code that another
     *     user can replace, the temporary directory is used and cleaned up
     * @throws RaftStartException if neither works
     */
    static synchronized void load(Path data) throws RaftStartException {
        if (loaded) {
            return;
        }
        String given = System.getenv().getOrDefault("ROCKSDB_SHAREDLIB_DIR", "");
        Path folder = (given.isBlank() ? data.resolve(NAME) : Path.of(given)).toAbsolutePath();
        List<String> reasons = new ArrayList<>();
        if (loadFrom(folder, reasons)) {
            loaded = true;

            if (System.getProperties().putIfAbsent("io.netty.native.workdir", folder.toString()) == null) {
                keepLibrariesOfNetty(folder);
            }
        } else {
            loaded = loadFromTemporaryFolder(reasons);
        }
        if (!loaded) {
            throw RaftStartException.ofMachine("RocksDB's native library can't be loaded: " + String.join("; ", reasons)
                    + ". It needs 20 MB in a directory that is not mounted noexec: node.data_dir, or the value of the"
                    + " environment variable ROCKSDB_SHAREDLIB_DIR");
        }
    }

    /**
     * By default Netty deletes a library after loading it, and needrestart then takes the process for outdated. Each start
     * unpacks them under new names, so this removes those of a killed process.
     */
    private static void keepLibrariesOfNetty(Path folder) {
        try (DirectoryStream<Path> earlier = Files.newDirectoryStream(folder, "libnetty_*.so")) {
            for (Path library : earlier) {
                Files.deleteIfExists(library);
            }
            System.getProperties().putIfAbsent("io.netty.native.deleteLibAfterLoading", "false");
        } catch (IOException notRemoved) {
            // Netty's default applies, so that no more files pile up.
        }
    }

    private static boolean loadFrom(Path folder, List<String> reasons) {
        try {
            requireSafeForRoot(folder);
            Files.createDirectories(folder);
            unpack(folder);
            RocksDB.loadLibrary(List.of(folder.toString()));
            return true;
        } catch (IOException | RuntimeException | UnsatisfiedLinkError refused) {
            reasons.add(refused instanceof UnsatisfiedLinkError ? refused.getMessage() : refused.toString());
            return false;
        }
    }

    /**
     * Root runs commands such as {@code recover} on the data of the node's user, who could replace the library, or any folder
     * on the way to it, between its check and its use.
     */
    @VisibleForTesting
    static void requireSafeForRoot(Path folder) throws IOException {
        if (OperatingSystem.current() == OperatingSystem.WINDOWS || !ROOT.equals(System.getProperty("user.name"))) {
            return;
        }
        Path library = folder.toAbsolutePath().resolve(Environment.getJniLibraryFileName("rocksdbjni"));
        for (Path named = library; named != null; named = named.getParent()) {
            if (Files.exists(named, LinkOption.NOFOLLOW_LINKS)) {
                requireOnlyRootWrites(named);
                for (Path real = named.toRealPath(); real != null; real = real.getParent()) {
                    requireOnlyRootWrites(real);
                }
            }
        }
    }

    private static void requireOnlyRootWrites(Path path) throws IOException {
        Map<String, Object> attributes = Files.readAttributes(path, "unix:uid,gid,mode", LinkOption.NOFOLLOW_LINKS);
        int mode = (int) Objects.requireNonNull(attributes.get("mode"));
        boolean isRootGroup = Objects.equals(attributes.get("gid"), 0);
        boolean othersWrite = (mode & OTHERS_WRITE) != 0 || ((mode & GROUP_WRITE) != 0 && !isRootGroup);
        // The mode of a link has no meaning. In a folder like /tmp, a user can replace only its own files.
        boolean isProtected =
                !othersWrite || Files.isSymbolicLink(path) || ((mode & STICKY) != 0 && Files.isDirectory(path));
        if (!Objects.equals(attributes.get("uid"), 0) || !isProtected) {
            throw new IOException("root loads no code below " + path + ", which another user can write");
        }
    }

    /** Deletes the file immediately: a loaded library does not need it. */
    private static boolean loadFromTemporaryFolder(List<String> reasons) {
        try {
            Path folder = Files.createTempDirectory("coordinator-native-");
            try {
                return loadFrom(folder, reasons);
            } finally {
                DurableFiles.deleteRecursively(folder);
            }
        } catch (IOException refused) {
            reasons.add(refused.toString());
            return false;
        }
    }

    private static void unpack(Path folder) throws IOException {
        // RocksDB expects the unpacked file under another name.
        Path file = folder.resolve(Environment.getJniLibraryFileName("rocksdbjni"));
        URL source = source();
        if (Files.exists(file) && checksum(file) == checksum(source)) {
            return;
        }
        Path unfinished = folder.resolve(file.getFileName() + ".tmp");
        try (InputStream in = source.openStream()) {
            Files.copy(in, unfinished, StandardCopyOption.REPLACE_EXISTING);
            Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } finally {
            Files.deleteIfExists(unfinished);
        }
    }

    private static URL source() throws IOException {
        ClassLoader loader = RocksDB.class.getClassLoader();
        URL found = loader.getResource(Environment.getJniLibraryFileName("rocksdb"));
        String fallback = Environment.getFallbackJniLibraryFileName("rocksdb");
        if (found == null && fallback != null) {
            found = loader.getResource(fallback);
        }
        if (found == null) {
            throw new IOException("there is no " + Environment.getJniLibraryFileName("rocksdb") + " for this machine");
        }
        return found;
    }

    private static long checksum(Path file) throws IOException {
        return checksum(Files.newInputStream(file));
    }

    /** Taken from the JAR entry if there is one. */
    private static long checksum(URL source) throws IOException {
        URLConnection connection = source.openConnection();
        connection.setUseCaches(false);
        try (InputStream in = connection.getInputStream()) {
            return connection instanceof JarURLConnection jar && jar.getJarEntry() != null
                    ? jar.getJarEntry().getCrc()
                    : checksum(in);
        }
    }

    private static long checksum(InputStream content) throws IOException {
        CRC32 crc = new CRC32();
        try (CheckedInputStream in = new CheckedInputStream(new BufferedInputStream(content, 1 << 16), crc)) {
            var _ = in.transferTo(OutputStream.nullOutputStream());
        }
        return crc.getValue();
    }
}
