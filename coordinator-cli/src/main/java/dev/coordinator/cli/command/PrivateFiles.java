package dev.coordinator.cli.command;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/** Writer of files that only their owner may read. */
public final class PrivateFiles {

    private PrivateFiles() {}

    /** Creates a file. Never replaces one, and deletes it if it could not be written completely. */
    public static void create(Path file, byte[] content) throws IOException {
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
