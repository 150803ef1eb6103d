package dev.coordinator.system.hostile;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * TCP connection that sends any bytes and never waits long for its peer. It has a loopback address of its own, because
 * nodes share out many limits by address and other test clients must not be affected.
 */
final class RawSocket implements AutoCloseable {

    private static final int PATIENCE_MILLIS = 1_000;
    private static final InetSocketAddress HOSTILE = new InetSocketAddress("127.66.6.6", 0);

    private final SocketChannel channel;
    private final Selector selector = Selector.open();
    private final ByteBuffer buffer = ByteBuffer.allocate(1 << 16);
    private final Optional<Consumer<ByteBuffer>> listener;
    private boolean over;

    /** @param listener receives what the peer sends; empty: it is never read */
    RawSocket(int port, Optional<Consumer<ByteBuffer>> listener) throws IOException {
        this.listener = listener;
        channel = SocketChannel.open().bind(HOSTILE);
        channel.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        channel.configureBlocking(false);
    }

    /** Connection that drops what the peer sends. */
    static RawSocket reading(int port) throws IOException {
        return new RawSocket(port, Optional.of(dropped -> {}));
    }

    /** Connection that reads nothing. */
    static RawSocket nonReading(int port) throws IOException {
        return new RawSocket(port, Optional.empty());
    }

    /** Sends bytes. False: the peer has closed the connection, or accepts no more. */
    boolean send(byte[] bytes) {
        return send(ByteBuffer.wrap(bytes));
    }

    boolean send(String text) {
        return send(text.getBytes(StandardCharsets.US_ASCII));
    }

    boolean send(ByteBuffer bytes) {
        try {
            while (!over && bytes.hasRemaining()) {
                if (channel.write(bytes) == 0 && !isReady(SelectionKey.OP_WRITE | reading(), PATIENCE_MILLIS)) {
                    over = true;
                }
                listen();
            }
        } catch (IOException hungUp) {
            over = true;
        }
        return !over;
    }

    /** Sends as many bytes as the peer accepts without waiting. */
    void offer(byte[] bytes) {
        try {
            if (!over) {
                channel.write(ByteBuffer.wrap(bytes));
            }
        } catch (IOException hungUp) {
            over = true;
        }
    }

    /** Reads until the condition holds. False: it did not hold within the time limit. */
    boolean readUntil(BooleanSupplier done) {
        try {
            while (!over && !done.getAsBoolean()) {
                over = !isReady(SelectionKey.OP_READ, PATIENCE_MILLIS);
                listen();
            }
        } catch (IOException hungUp) {
            over = true;
        }
        return !over;
    }

    /** Whether the peer closes the connection within that time. Drops what it sends. */
    boolean isHungUpOnWithin(long millis) {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        try {
            for (long left = millis; left > 0; left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime())) {
                isReady(SelectionKey.OP_READ, left);
                buffer.clear();
                if (channel.read(buffer) < 0) {
                    return true;
                }
            }
            return false;
        } catch (IOException reset) {
            return true;
        }
    }

    private int reading() {
        return listener.isPresent() ? SelectionKey.OP_READ : 0;
    }

    private boolean isReady(int what, long millis) throws IOException {
        channel.register(selector, what);
        int ready = selector.select(millis);
        selector.selectedKeys().clear();
        return ready > 0;
    }

    private void listen() throws IOException {
        while (listener.isPresent() && !over) {
            buffer.clear();
            int count = channel.read(buffer);
            if (count == 0) {
                return;
            }
            over = count < 0;
            listener.get().accept(buffer.flip());
        }
    }

    @Override
    public void close() throws IOException {
        selector.close();
        channel.close();
    }
}
