package dev.coordinator.host.linux;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/**
 * Unix datagram socket for the messages of {@code sd_notify(3)}, which Java can't open. An address is a path, or an
 * abstract name that begins with {@code @}. The numbers and layouts are those of Linux on x86-64 and AArch64.
 */
public final class NotifySocket implements AutoCloseable {

    private static final short AF_UNIX = 1;
    private static final int SOCK_DGRAM = 2;
    private static final int SOCK_CLOEXEC = 0x80000;
    private static final int SOL_SOCKET = 1;
    private static final int SO_PASSCRED = 16;
    private static final int MSG_DONTWAIT = 0x40;
    private static final int MSG_NOSIGNAL = 0x4000;
    private static final int SHUT_RDWR = 2;
    private static final int EINTR = 4;
    private static final int MAX_ADDRESS_BYTES = 107;

    /** The limit of systemd. */
    private static final int MAX_MESSAGE_BYTES = 4096;

    /** Room for the sender's credentials only. So the kernel closes any descriptors that come with a message. */
    private static final int CONTROL_BYTES = 32;

    /**
     * A received message.
     *
     * @param sender id of its process, as the kernel reports it
     * @param isFromSameUser whether the sender has the user of this process
     */
    public record Notification(String text, long sender, boolean isFromSameUser) {}

    private final NativeLibc libc;
    private final int descriptor;
    private boolean isListening;
    private volatile boolean isClosed;

    public NotifySocket(NativeLibc libc) throws IOException {
        this.libc = libc;
        this.descriptor = call("socket", AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    }

    /** Sends a message without waiting. It fails if the receiver's queue is full. */
    public synchronized void send(String address, String message) throws IOException {
        if (isClosed) {
            throw new IOException("the socket is closed");
        }
        byte[] bytes = message.getBytes(StandardCharsets.UTF_8);
        byte[] target = socketAddress(address);
        call("sendto", descriptor, bytes, bytes.length, MSG_DONTWAIT | MSG_NOSIGNAL, target, target.length);
    }

    /** Binds the socket, and passes each message to the listener on a thread of its own. Call it at most once. */
    public synchronized void listen(String address, Consumer<Notification> listener) throws IOException {
        byte[] own = socketAddress(address);
        call("setsockopt", descriptor, SOL_SOCKET, SO_PASSCRED, new int[] {1}, Integer.BYTES);
        call("bind", descriptor, own, own.length);
        Thread.ofPlatform().daemon().name("notify-socket").start(() -> receiveAll(listener));
        isListening = true;
    }

    private void receiveAll(Consumer<Notification> listener) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment text = arena.allocate(MAX_MESSAGE_BYTES);
            MemorySegment control = arena.allocate(CONTROL_BYTES, Long.BYTES);
            MemorySegment vector = arena.allocate(16, Long.BYTES);
            MemorySegment header = arena.allocate(56, Long.BYTES);
            vector.set(ADDRESS, 0, text); // iov_base
            vector.set(JAVA_LONG, 8, MAX_MESSAGE_BYTES); // iov_len
            int ownUser = libc.callUnchecked("getuid");
            while (!isClosed) {
                header.fill((byte) 0);
                header.set(ADDRESS, 16, vector); // msg_iov
                header.set(JAVA_LONG, 24, 1); // msg_iovlen
                header.set(ADDRESS, 32, control); // msg_control
                header.set(JAVA_LONG, 40, CONTROL_BYTES); // msg_controllen
                int length = receive(header);
                if (length > 0) {
                    listener.accept(new Notification(
                            new String(text.asSlice(0, length).toArray(JAVA_BYTE), StandardCharsets.UTF_8),
                            control.get(JAVA_INT, 16), // ucred.pid
                            control.get(JAVA_INT, 20) == ownUser)); // ucred.uid
                }
            }
        }
        synchronized (this) {
            libc.call("close", descriptor);
        }
    }

    /** Returns the length of the message; 0 after a signal or a close. */
    private int receive(MemorySegment header) {
        try {
            return libc.call("recvmsg", descriptor, header, 0);
        } catch (ErrnoException e) {
            if (e.errno() == EINTR) {
                return 0;
            }
            throw e;
        }
    }

    /** The receiving thread closes the descriptor itself, so that it never reads from one that was reused. */
    @Override
    public synchronized void close() {
        if (!isClosed) {
            isClosed = true;
            if (isListening) {
                libc.call("shutdown", descriptor, SHUT_RDWR);
            } else {
                libc.call("close", descriptor);
            }
        }
    }

    /** Returns a {@code struct sockaddr_un}. */
    private static byte[] socketAddress(String address) throws IOException {
        byte[] name = address.getBytes(StandardCharsets.UTF_8);
        if (!(address.startsWith("/") || address.startsWith("@")) || name.length > MAX_ADDRESS_BYTES) {
            throw new IOException(
                    "the address must begin with / or @, and have at most " + MAX_ADDRESS_BYTES + " bytes");
        }
        if (address.startsWith("@")) {
            name[0] = 0;
        }
        return ByteBuffer.allocate(Short.BYTES + name.length)
                .order(ByteOrder.nativeOrder())
                .putShort(AF_UNIX)
                .put(name)
                .array();
    }

    private int call(String name, Object... arguments) throws IOException {
        try {
            return libc.call(name, arguments);
        } catch (ErrnoException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
