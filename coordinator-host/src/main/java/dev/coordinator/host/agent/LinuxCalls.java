package dev.coordinator.host.agent;

import com.sun.jna.LastErrorException;
import com.sun.jna.Platform;
import dev.coordinator.host.linux.NativeLibc;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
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

    private final NativeLibc libc;

    /** Offset of {@code data} in {@code struct epoll_event}, which is packed on x86-64 only. */
    private final int tokenOffset;

    private LinuxCalls(NativeLibc libc) {
        this.libc = libc;
        tokenOffset = Platform.isIntel() ? Integer.BYTES : Long.BYTES;
    }

    /** @param folders see {@link NativeLibc#load} */
    static LinuxCalls load(List<Path> folders) throws IOException {
        return new LinuxCalls(NativeLibc.load(folders));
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
        return libc.call(name, arguments);
    }
}
