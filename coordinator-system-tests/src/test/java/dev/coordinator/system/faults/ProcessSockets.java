package dev.coordinator.system.faults;

import com.sun.jna.LastErrorException;
import com.sun.jna.NativeLong;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Sockets of a child process. They are closed from outside, so that the fault is the same for every language. */
final class ProcessSockets {

    private static final NativeLong PIDFD_OPEN = new NativeLong(434);
    private static final NativeLong PIDFD_GETFD = new NativeLong(438);
    private static final int AF_UNIX = 1;
    private static final int SHUT_RDWR = 2;
    private static final Libc LIBC = Libc.load();

    private ProcessSockets() {}

    static boolean areAccessible() {
        try {
            LIBC.close(duplicate(ProcessHandle.current(), 2));
            return true;
        } catch (LastErrorException refused) {
            return false;
        }
    }

    /** Shuts down the connections that a process has opened to Unix domain sockets, and returns their number. */
    static int closeUnixConnections(ProcessHandle process) throws IOException {
        int closed = 0;
        try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(Path.of("/proc/" + process.pid() + "/fd"))) {
            for (Path descriptor : descriptors) {
                if (closeIfUnixConnection(
                        process, Integer.parseInt(descriptor.getFileName().toString()))) {
                    closed++;
                }
            }
        }
        return closed;
    }

    private static boolean closeIfUnixConnection(ProcessHandle process, int descriptor) {
        try {
            int socket = duplicate(process, descriptor);
            try {
                return hasNamedUnixPeer(socket) && LIBC.shutdown(socket, SHUT_RDWR) == 0;
            } finally {
                LIBC.close(socket);
            }
        } catch (LastErrorException noConnection) {
            return false;
        }
    }

    /** The socket pairs that runtimes use internally have no name. */
    private static boolean hasNamedUnixPeer(int socket) {
        byte[] address = new byte[128];
        int[] length = {address.length};
        LIBC.getpeername(socket, address, length);
        return ByteBuffer.wrap(address).order(ByteOrder.nativeOrder()).getShort() == AF_UNIX && length[0] > Short.BYTES;
    }

    private static int duplicate(ProcessHandle process, int descriptor) {
        int pidfd = LIBC.syscall(PIDFD_OPEN, (int) process.pid(), 0).intValue();
        try {
            return LIBC.syscall(PIDFD_GETFD, pidfd, descriptor, 0).intValue();
        } finally {
            LIBC.close(pidfd);
        }
    }
}
