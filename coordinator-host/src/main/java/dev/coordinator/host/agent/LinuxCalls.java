package dev.coordinator.host.agent;

import dev.coordinator.host.linux.ErrnoException;
import dev.coordinator.host.linux.NativeLibc;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.OptionalLong;

/**
 * System calls that Java lacks. The numbers and layouts are those of Linux on x86-64 and AArch64. Each
 * call throws {@link ErrnoException} if it fails.
 */
record LinuxCalls(NativeLibc libc) {

    static final int ESRCH = 3;

    private static final int EINTR = 4;

    private static final int SOL_SOCKET = 1;
    private static final int SO_PEERCRED = 17;
    private static final int O_CLOEXEC = 0x80000;
    private static final int EPOLL_CTL_ADD = 1;
    private static final int EPOLLIN = 1;
    private static final int EPOLLONESHOT = 1 << 30;

    /** Offset of {@code data} in {@code struct epoll_event}, which is packed on x86-64 only. */
    private static final int TOKEN_OFFSET = System.getProperty("os.arch").equals("amd64") ? Integer.BYTES : Long.BYTES;

    /** Returns the id of the process that has connected; 0 if it is outside the PID namespace of this process. */
    int peerPid(int socket) {
        int[] pidUidGid = new int[3];
        libc.call("getsockopt", socket, SOL_SOCKET, SO_PEERCRED, pidUidGid, new int[] {3 * Integer.BYTES});
        return pidUidGid[0];
    }

    int pidfdOpen(int pid) {
        return libc.pidfdOpen(pid);
    }

    int epollCreate() {
        return libc.call("epoll_create1", O_CLOEXEC);
    }

    /** Lets {@link #awaitReadable} return the token, once, when the descriptor is readable. */
    void epollAdd(int epoll, int descriptor, long token) {
        byte[] event = new byte[TOKEN_OFFSET + Long.BYTES];
        fieldsOf(event).putInt(0, EPOLLIN | EPOLLONESHOT).putLong(TOKEN_OFFSET, token);
        libc.call("epoll_ctl", epoll, EPOLL_CTL_ADD, descriptor, event);
    }

    /** Blocks until a descriptor is readable, and returns its token; empty after a signal or any other event. */
    OptionalLong awaitReadable(int epoll) {
        byte[] event = new byte[TOKEN_OFFSET + Long.BYTES];
        try {
            boolean isReadable = libc.call("epoll_wait", epoll, event, 1, -1) == 1
                    && (fieldsOf(event).getInt(0) & EPOLLIN) != 0;
            return isReadable ? OptionalLong.of(fieldsOf(event).getLong(TOKEN_OFFSET)) : OptionalLong.empty();
        } catch (ErrnoException e) {
            if (e.errno() == EINTR) {
                return OptionalLong.empty();
            }
            throw e;
        }
    }

    /** Returns an eventfd, which {@link #signal} makes readable. */
    int eventfd() {
        return libc.call("eventfd", 0, O_CLOEXEC);
    }

    void signal(int eventfd) {
        libc.call("eventfd_write", eventfd, 1);
    }

    void close(int descriptor) {
        libc.call("close", descriptor);
    }

    private static ByteBuffer fieldsOf(byte[] struct) {
        return ByteBuffer.wrap(struct).order(ByteOrder.nativeOrder());
    }
}
