package dev.coordinator.command;

import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.common.io.OperatingSystem;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/** Writer of files that only their owner may read. */
public final class PrivateFiles {

    private PrivateFiles() {}

    /** Refuses a system on which coordctl can't keep other users from reading a file. */
    public static void requireSupport(OperatingSystem system) {
        if (system == OperatingSystem.WINDOWS) {
            throw new UnsupportedSystemException(
                    "This command needs Linux or macOS, because it can't protect its secret files on Windows.");
        }
    }

    /** Writes a file atomically, in place of the one that exists. A link is followed. */
    public static void replace(Path file, String text) throws IOException {
        replace(file, text, "rw-------");
    }

    /** As above, for a certificate, which belongs with these files but which all may read. */
    public static void replaceCertificate(Path file, String text) throws IOException {
        replace(file, text, "rw-r--r--");
    }

    private static void replace(Path file, String text, String permissions) throws IOException {
        DurableFiles.writeAtomically(
                DurableFiles.regularTarget(file), text.getBytes(StandardCharsets.UTF_8), permissions);
    }

    /** Creates a folder and its parents, unless it exists. */
    public static void createFolder(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            Files.createDirectories(
                    folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        }
    }

    /** Creates a file. Never replaces one, and deletes it if it could not be written completely. */
    public static void create(Path file, byte[] content) throws IOException {
        requireSupport(OperatingSystem.current());
        try (SeekableByteChannel channel = Files.newByteChannel(
                file,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
            try {
                Channels.newOutputStream(channel).write(content);
            } catch (IOException failed) {
                Files.deleteIfExists(file);
                throw failed;
            }
        }
    }
}
