package dev.coordinator.host.linux;

import com.sun.jna.LastErrorException;
import com.sun.jna.Memory;
import java.io.IOException;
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
        this.descriptor = call("socket", (int) AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    }

    /** Sends a message without waiting. It fails if the receiver's queue is full. */
    public synchronized void send(String address, String message) throws IOException {
        if (isClosed) {
            throw new IOException("the socket is closed");
        }
        byte[] bytes = message.getBytes(StandardCharsets.UTF_8);
        byte[] target = socketAddress(address);
        call("sendto", descriptor, bytes, (long) bytes.length, MSG_DONTWAIT | MSG_NOSIGNAL, target, target.length);
    }

    /** Binds the socket, and passes each message to the listener on a thread of its own. Call it at most once. */
    public synchronized void listen(String address, Consumer<Notification> listener) throws IOException {
        byte[] own = socketAddress(address);
        call("setsockopt", descriptor, SOL_SOCKET, SO_PASSCRED, new int[] {1}, Integer.BYTES);
        call("bind", descriptor, own, own.length);
        Thread thread = new Thread(() -> receiveAll(listener), "notify-socket");
        thread.setDaemon(true);
        thread.start();
        isListening = true;
    }

    private void receiveAll(Consumer<Notification> listener) {
        try (Memory text = new Memory(MAX_MESSAGE_BYTES);
                Memory control = new Memory(CONTROL_BYTES);
                Memory vector = new Memory(16);
                Memory header = new Memory(56)) {
            vector.setPointer(0, text); // iov_base
            vector.setLong(8, MAX_MESSAGE_BYTES); // iov_len
            int ownUser = libc.callUnchecked("getuid");
            while (!isClosed) {
                header.clear();
                header.setPointer(16, vector); // msg_iov
                header.setLong(24, 1); // msg_iovlen
                header.setPointer(32, control); // msg_control
                header.setLong(40, CONTROL_BYTES); // msg_controllen
                int length = receive(header);
                if (length > 0) {
                    listener.accept(new Notification(
                            new String(text.getByteArray(0, length), StandardCharsets.UTF_8),
                            control.getInt(16), // ucred.pid
                            control.getInt(20) == ownUser)); // ucred.uid
                }
            }
        }
        synchronized (this) {
            libc.call("close", descriptor);
        }
    }

    /** Returns the length of the message; 0 after a signal or a close. */
    private int receive(Memory header) {
        try {
            return libc.call("recvmsg", descriptor, header, 0);
        } catch (LastErrorException e) {
            if (e.getErrorCode() == EINTR) {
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
        } catch (LastErrorException e) {
            throw new IOException(libc.describe(e), e);
        }
    }
}
