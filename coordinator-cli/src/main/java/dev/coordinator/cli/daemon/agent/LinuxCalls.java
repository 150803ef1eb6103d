package dev.coordinator.cli.daemon.agent;

import com.sun.jna.LastErrorException;
import com.sun.jna.Native;
import com.sun.jna.NativeLibrary;
import com.sun.jna.Platform;
import dev.coordinator.common.io.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.OptionalLong;

/**
 * System calls that Java lacks, through JNA. The numbers and layouts are those of Linux on x86-64 and AArch64. Each
 * call throws {@link LastErrorException} if it fails.
 */
final class LinuxCalls {

    static final int ESRCH = 3;

    private static final int EINTR = 4;
    private static final long SYS_PIDFD_OPEN = 434;
    private static final int SOL_SOCKET = 1;
    private static final int SO_PEERCRED = 17;
    private static final int O_CLOEXEC = 0x80000;
    private static final int EPOLL_CTL_ADD = 1;
    private static final int EPOLLIN = 1;
    private static final int EPOLLONESHOT = 1 << 30;

    private final NativeLibrary libc;

    /** Offset of {@code data} in {@code struct epoll_event}, which is packed on x86-64 only. */
    private final int tokenOffset;

    private LinuxCalls() {
        libc = NativeLibrary.getProcess();
        tokenOffset = Platform.isIntel() ? Integer.BYTES : Long.BYTES;
    }

    /**
     * Loads JNA's native library. JNA must unpack it first, and containers often have a read-only or noexec /tmp.
     *
     * @param folders the first that allows writing and executing is used; nothing remains in it
     */
    static synchronized LinuxCalls load(List<Path> folders) throws IOException {
        // Without this property, JNA runs ldconfig to find libraries.
        System.setProperty("jna.platform.library.path", "");
        for (Path folder : folders) {
            Path own;
            try {
                own = Files.createTempDirectory(folder, ".jna");
            } catch (IOException readOnly) {
                continue;
            }
            try {
                if (allowsExecution(own)) {
                    System.setProperty("jna.tmpdir", own.toString());
                    return new LinuxCalls();
                }
            } finally {
                System.clearProperty("jna.tmpdir");
                DurableFiles.deleteRecursively(own);
            }
        }
        throw new IOException("it needs a directory that is writable and not mounted noexec, one of " + folders);
    }

    private static boolean allowsExecution(Path folder) throws IOException {
        return Files.isExecutable(Files.createFile(
                folder.resolve("probe"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"))));
    }

    /** Returns the id of the process that has connected; 0 if it is outside the PID namespace of this process. */
    int peerPid(int socket) {
        int[] pidUidGid = new int[3];
        call("getsockopt", socket, SOL_SOCKET, SO_PEERCRED, pidUidGid, new int[] {3 * Integer.BYTES});
        return pidUidGid[0];
    }

    /** Returns a descriptor that refers to this process for good, and becomes readable when it has exited. */
    int pidfdOpen(int pid) {
        return call("syscall", SYS_PIDFD_OPEN, (long) pid, 0L);
    }

    int epollCreate() {
        return call("epoll_create1", O_CLOEXEC);
    }

    /** Lets {@link #awaitReadable} return the token, once, when the descriptor is readable. */
    void epollAdd(int epoll, int descriptor, long token) {
        byte[] event = new byte[tokenOffset + Long.BYTES];
        fieldsOf(event).putInt(0, EPOLLIN | EPOLLONESHOT).putLong(tokenOffset, token);
        call("epoll_ctl", epoll, EPOLL_CTL_ADD, descriptor, event);
    }

    /** Blocks until a descriptor is readable, and returns its token; empty after a signal or any other event. */
    OptionalLong awaitReadable(int epoll) {
        byte[] event = new byte[tokenOffset + Long.BYTES];
        try {
            boolean isReadable = call("epoll_wait", epoll, event, 1, -1) == 1
                    && (fieldsOf(event).getInt(0) & EPOLLIN) != 0;
            return isReadable ? OptionalLong.of(fieldsOf(event).getLong(tokenOffset)) : OptionalLong.empty();
        } catch (LastErrorException e) {
            if (e.getErrorCode() == EINTR) {
                return OptionalLong.empty();
            }
            throw e;
        }
    }

    /** Returns an eventfd, which {@link #signal} makes readable. */
    int eventfd() {
        return call("eventfd", 0, O_CLOEXEC);
    }

    void signal(int eventfd) {
        call("eventfd_write", eventfd, 1L);
    }

    void close(int descriptor) {
        call("close", descriptor);
    }

    private static ByteBuffer fieldsOf(byte[] struct) {
        return ByteBuffer.wrap(struct).order(ByteOrder.nativeOrder());
    }

    private int call(String name, Object... arguments) {
        int result = libc.getFunction(name).invokeInt(arguments);
        if (result < 0) {
            throw new LastErrorException(Native.getLastError());
        }
        return result;
    }
}
