package dev.coordinator.system.harness;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Idle connections for a benchmark: watches and waiting check-ins, all read by one thread. An answered check-in waits
 * again.
 */
public final class IdleConnections implements AutoCloseable {

    private final Selector selector = Selector.open();
    private final List<SocketChannel> channels = new ArrayList<>();
    private final AtomicInteger answered = new AtomicInteger();
    private final AtomicInteger closed = new AtomicInteger();
    private final Thread thread = new Thread(this::read, "idle-waiters");
    private volatile boolean ended;

    /** One connection, with its request and whether it was answered. */
    private static final class Waiter {
        private final byte[] request;
        private boolean answered;
        private byte last;

        Waiter(String request) {
            this.request = request.getBytes(StandardCharsets.US_ASCII);
        }

        /**
         * A watch never has a complete response. That to a check-in is one line of JSON, whose end may arrive
         * separately.
         */
        boolean hasCompleteResponse(ByteBuffer read) {
            boolean isWhole = false;
            while (read.hasRemaining()) {
                byte next = read.get();
                isWhole = last == '}' && next == '\n';
                last = next;
            }
            return isWhole && request[0] == 'P';
        }
    }

    /** Opens the connections, every second one a watch. */
    public IdleConnections(int number, String host, int port) throws IOException {
        thread.setDaemon(true);
        for (int i = 0; i < number; i++) {
            SocketChannel channel = SocketChannel.open(new InetSocketAddress(host, port));
            channels.add(channel);
            Waiter waiter = new Waiter(i % 2 == 0 ? watch() : poll(i));
            channel.write(ByteBuffer.wrap(waiter.request));
            channel.configureBlocking(false);
            channel.register(selector, SelectionKey.OP_READ, waiter);
        }
        thread.start();
    }

    private static String watch() {
        return "GET /v1/pools:watch?pool=idle-0 HTTP/1.1\r\nHost: n\r\n\r\n";
    }

    /** Check-in request; each pool has 100 instances. */
    private static String poll(int number) {
        return "POST /v1/pools/idle-" + number / 200 + "/instances/i" + number
                + ":checkIn?wait=60s HTTP/1.1\r\nHost: n\r\nContent-Length: 0\r\n\r\n";
    }

    /** Number of connections that received data: watches that began. */
    public int answered() {
        return answered.get();
    }

    /** Number of connections that the node has closed. */
    public int closed() {
        return closed.get();
    }

    private void read() {
        ByteBuffer buffer = ByteBuffer.allocate(1 << 16);
        try {
            while (!ended) {
                selector.select(key -> read(key, buffer), 100);
            }
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    private void read(SelectionKey key, ByteBuffer buffer) {
        Waiter waiter = (Waiter) key.attachment();
        SocketChannel channel = (SocketChannel) key.channel();
        buffer.clear();
        try {
            int count = channel.read(buffer);
            if (count < 0) {
                closed.incrementAndGet();
                key.cancel();
                return;
            }
            if (!waiter.answered) {
                waiter.answered = true;
                answered.incrementAndGet();
            }
            if (waiter.hasCompleteResponse(buffer.flip())) {
                channel.write(ByteBuffer.wrap(waiter.request));
            }
        } catch (IOException gone) {
            closed.incrementAndGet();
            key.cancel();
        }
    }

    @Override
    public void close() throws IOException {
        ended = true;
        selector.close();
        for (SocketChannel channel : channels) {
            channel.close();
        }
    }
}
