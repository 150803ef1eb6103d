package dev.coordinator.common.io;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * File operations that are durable: they survive a power cut. Small text files that a person can read have a last line
 * with the CRC-32C of all lines before it.
 */
public final class DurableFiles {

    private static final String OWNER_ONLY = "rw-------";
    private static final String CHECKSUM = "crc32c=";

    /** As many as Linux follows. */
    private static final int MAX_LINKS = 40;

    private DurableFiles() {}

    /**
     * The file to write for a name that the user has given. Links are followed, so that they stay links, also if their
     * target doesn't exist yet.
     *
     * @throws FileSystemException if it is a pipe, a device, a socket or a folder, which a new file must not replace
     */
    public static Path regularTarget(Path named) throws IOException {
        if (Files.exists(named) && !Files.isRegularFile(named)) {
            String kind = Files.isDirectory(named) ? "a folder" : "a pipe, a device or a socket";
            throw new FileSystemException(named.toString(), null, "is " + kind + ", and not a file");
        }
        Path target = named;
        for (int links = 0; Files.isSymbolicLink(target); links++) {
            if (links == MAX_LINKS) {
                throw new FileSystemException(named.toString(), null, "is a loop of links");
            }
            requireTrusted(target);
            target = target.resolveSibling(Files.readSymbolicLink(target));
        }
        return target;
    }

    /** As Linux does: in a folder like /tmp, another user could have placed the link to have any file replaced. */
    private static void requireTrusted(Path link) throws IOException {
        Path folder = link.toAbsolutePath().resolveSibling(".");
        if (!link.getFileSystem().supportedFileAttributeViews().contains("posix")
                || !Files.getPosixFilePermissions(folder).contains(PosixFilePermission.OTHERS_WRITE)) {
            return;
        }
        UserPrincipal owner = Files.getOwner(link, LinkOption.NOFOLLOW_LINKS);
        if (!owner.equals(Files.getOwner(folder)) && !owner.getName().equals(System.getProperty("user.name"))) {
            throw new FileSystemException(
                    link.toString(), null, "is a link of another user, in a folder where everyone may write");
        }
    }

    /** Writes a file atomically: after a crash it has either the old or the new content. */
    public static void writeAtomically(Path file, byte[] content) throws IOException {
        replace(file, writeBeside(file, content));
    }

    /**
     * As above, for a file with secrets or for other users. Until it is complete, only its owner can read it.
     *
     * @param permissions for example {@code rw-r-----}; the umask has no effect on those of other users
     */
    public static void writeAtomically(Path file, byte[] content, String permissions) throws IOException {
        Path unfinished = writeBeside(
                file, content, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(OWNER_ONLY)));
        // Only if necessary, because some file systems refuse it.
        if (!permissions.equals(OWNER_ONLY)) {
            Files.setPosixFilePermissions(unfinished, PosixFilePermissions.fromString(permissions));
        }
        replace(file, unfinished);
    }

    private static Path writeBeside(Path file, byte[] content, FileAttribute<?>... attributes) throws IOException {
        Path unfinished = file.resolveSibling(file.getFileName() + ".tmp");
        Files.deleteIfExists(unfinished);
        try (FileChannel channel = FileChannel.open(
                unfinished, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), attributes)) {
            ByteBuffer rest = ByteBuffer.wrap(content);
            while (rest.hasRemaining()) {
                channel.write(rest);
            }
            channel.force(true);
        }
        return unfinished;
    }

    /** Gives a written and synced file its final name. */
    public static void replace(Path file, Path unfinished) throws IOException {
        Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        syncParent(file);
    }

    /** Makes the names in a directory durable, which syncing its files does not. */
    public static void syncDirectory(Path directory) throws IOException {
        syncExisting(directory);
    }

    /**
     * Syncs a file or directory without opening it for writing. Does nothing on Windows, which can't do that, and
     * therefore runs only development nodes.
     */
    public static void syncExisting(Path path) throws IOException {
        if (OperatingSystem.current() == OperatingSystem.WINDOWS) {
            return;
        }
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** Deletes a file, or a directory with its content, if it exists. */
    public static void deleteRecursively(Path root) throws IOException {
        if (Files.exists(root)) {
            try (Stream<Path> all = Files.walk(root)) {
                for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
                    Files.deleteIfExists(each);
                }
            }
        }
    }

    public static void syncParent(Path file) throws IOException {
        Path parent = file.toAbsolutePath().getParent();
        if (parent != null) {
            syncDirectory(parent);
        }
    }

    /** Writes a text file atomically, with a checksum. */
    public static void writeText(Path file, String lines) throws IOException {
        writeAtomically(file, withChecksum(lines).getBytes(StandardCharsets.UTF_8));
    }

    /** Reads the lines of a text file without the checksum; empty if they are damaged. */
    public static Optional<String> readText(Path file) throws IOException {
        return verify(Files.readString(file, StandardCharsets.ISO_8859_1));
    }

    /** Appends the checksum to lines that each end with a line break. */
    public static String withChecksum(String lines) {
        return lines + CHECKSUM + checksum(lines) + "\n";
    }

    /** The lines without the checksum; empty if they are damaged. */
    public static Optional<String> verify(String text) {
        int end = text.lastIndexOf(CHECKSUM);
        return end >= 0 && withChecksum(text.substring(0, end)).equals(text)
                ? Optional.of(text.substring(0, end))
                : Optional.empty();
    }

    private static String checksum(String lines) {
        CRC32C crc = new CRC32C();
        crc.update(lines.getBytes(StandardCharsets.UTF_8));
        return String.format("%08x", crc.getValue());
    }

    /** The absolute path if it exists, or else the nearest folder above it that does. */
    public static Path nearestExisting(Path path) {
        Path place = path.toAbsolutePath();
        while (!Files.exists(place) && place.getParent() != null) {
            place = place.getParent();
        }
        return place;
    }
}
