package dev.coordinator.cli.setup;

import dev.coordinator.command.PrivateFiles;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.time.Time;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.function.Consumer;

/** Lock that lets one command at a time read, change and push a folder. The system releases it when its process ends. */
final class FolderLock {

    static final String FILE = "setup.lock";

    private static final Duration MAX_WAIT = Duration.ofMinutes(5);
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    private FolderLock() {}

    /**
     * Waits for the lock, and creates the folder if it is missing.
     *
     * @param notices receives a message if this has to wait
     */
    static Closeable acquire(Path folder, Time time, Consumer<String> notices) throws IOException {
        PrivateFiles.createFolder(folder);
        if (!Files.isWritable(folder)) {
            return () -> {}; // A pipeline may push a folder that it can only read. That overwrites nothing.
        }
        FileChannel channel = FileChannel.open(create(folder), StandardOpenOption.WRITE);
        try {
            if (!tryLock(channel)) {
                notices.accept("Waiting for another `coordctl setup` in " + folder + ".");
                await(channel, folder, time);
            }
            return channel;
        } catch (IOException | RuntimeException failed) {
            channel.close();
            throw failed;
        }
    }

    /** Whoever may write the folder must be able to lock it, also after root has been the first to do so. */
    private static Path create(Path folder) throws IOException {
        Path file = folder.resolve(FILE);
        try {
            Files.createFile(file);
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw-rw-"));
        } catch (FileAlreadyExistsException usual) {
            // It is never deleted, because two commands could then lock different files.
        }
        return file;
    }

    private static void await(FileChannel channel, Path folder, Time time) throws IOException {
        long start = time.nanoTime();
        while (!tryLock(channel)) {
            if (time.since(start).compareTo(MAX_WAIT) >= 0 || !ClusterClient.sleep(time, RETRY_DELAY)) {
                throw new IOException("Another `coordctl setup` has worked in " + folder + " for "
                        + DurationText.write(MAX_WAIT) + ". Nothing was changed");
            }
        }
    }

    private static boolean tryLock(FileChannel channel) throws IOException {
        try {
            return channel.tryLock() != null;
        } catch (OverlappingFileLockException heldInThisProcess) {
            return false;
        }
    }
}
