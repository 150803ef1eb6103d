package dev.coordinator.system.faults;

import dev.coordinator.system.faults.Libc.SystemCallException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Sockets of a child process. They are closed from outside, so that the fault is the same for every language. */
final class ProcessSockets {

    private static final long PIDFD_OPEN = 434;
    private static final long PIDFD_GETFD = 438;
    private static final int AF_UNIX = 1;
    private static final int SHUT_RDWR = 2;

    private ProcessSockets() {}

    static boolean areAccessible() {
        try {
            Libc.close(duplicate(ProcessHandle.current(), 2));
            return true;
        } catch (SystemCallException refused) {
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
                if (!hasNamedUnixPeer(socket)) {
                    return false;
                }
                Libc.shutdown(socket, SHUT_RDWR);
                return true;
            } finally {
                Libc.close(socket);
            }
        } catch (SystemCallException noConnection) {
            return false;
        }
    }

    /** The socket pairs that runtimes use internally have no name. */
    private static boolean hasNamedUnixPeer(int socket) {
        byte[] address = Libc.peerAddress(socket);
        return ByteBuffer.wrap(address).order(ByteOrder.nativeOrder()).getShort() == AF_UNIX
                && address.length > Short.BYTES;
    }

    private static int duplicate(ProcessHandle process, int descriptor) {
        int pidfd = Libc.syscall(PIDFD_OPEN, process.pid(), 0, 0);
        try {
            return Libc.syscall(PIDFD_GETFD, pidfd, descriptor, 0);
        } finally {
            Libc.close(pidfd);
        }
    }
}
