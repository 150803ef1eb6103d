package dev.coordinator.client;

import dev.coordinator.client.internal.StateProof;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Lock of one instance in a state directory. The kernel releases it when the process has ended.
 *
 * <p>Java has only POSIX locks, and a process loses such a lock when it closes <i>any</i> descriptor of the file. Each
 * way in which that could happen has a defence:
 *
 * <ul>
 * <li>Another membership in this JVM, perhaps of another class loader, would open the file and close it again. So it
 * must first lock a guard file, for which the JVM's own table of locks rejects it.
 * <li>The garbage collector closes files that are unreachable. So {@link #HELD} keeps them.
 * <li>An interrupt closes a channel that is in use. So the channel isn't used after it is locked.
 * <li>The application may read the file, for example in a backup. So the holder also listens on a {@link HolderSocket},
 * and the lock isn't given to another process while it does.
 * </ul>
 */
final class InstanceLock {

    private static final Set<InstanceLock> HELD = ConcurrentHashMap.newKeySet();

    private final RandomAccessFile guard;
    private final RandomAccessFile file;
    private final HolderSocket socket;
    private final String fileId;

    private InstanceLock(RandomAccessFile guard, RandomAccessFile file, HolderSocket socket, String fileId) {
        this.guard = guard;
        this.file = file;
        this.socket = socket;
        this.fileId = fileId;
    }

    /**
     * Takes the lock; empty if another process holds it.
     *
     * @throws OverlappingFileLockException if this JVM holds it
     */
    static Optional<InstanceLock> tryLock(Path guardPath, Path path) throws IOException {
        RandomAccessFile guard = new RandomAccessFile(guardPath.toFile(), "rw");
        Optional<InstanceLock> lock = Optional.empty();
        try {
            lock = tryLock(guard) ? tryLockBehind(guard, path) : Optional.empty();
            lock.ifPresent(HELD::add);
            return lock;
        } finally {
            if (lock.isEmpty()) {
                guard.close();
            }
        }
    }

    private static Optional<InstanceLock> tryLockBehind(RandomAccessFile guard, Path path) throws IOException {
        try {
            Files.createFile(path);
        } catch (FileAlreadyExistsException e) {
            // An earlier incarnation has created it.
        }
        String fileId = StateProof.fileId(path);
        RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw");
        Optional<InstanceLock> lock = Optional.empty();
        try {
            if (tryLock(file)) {
                // Java can't ask an open file for its inode, so the path is compared before and after.
                if (!StateProof.fileId(path).equals(fileId)) {
                    throw new IOException(path + " was replaced while it was being locked");
                }
                // The name of the lock file may be too long for a socket.
                Path socket = path.resolveSibling("@java-" + Files.getAttribute(path, "unix:ino") + ".sock");
                lock = HolderSocket.tryListen(socket).map(held -> new InstanceLock(guard, file, held, fileId));
            }
            return lock;
        } finally {
            if (lock.isEmpty()) {
                file.close();
            }
        }
    }

    private static boolean tryLock(RandomAccessFile file) throws IOException {
        return file.getChannel().tryLock() != null;
    }

    /** Returns the device and the inode of the locked file. */
    String fileId() {
        return fileId;
    }

    void unlock() throws IOException {
        try (guard;
                file) {
            socket.close();
        } finally {
            HELD.remove(this);
        }
    }
}
