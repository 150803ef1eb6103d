package dev.coordinator.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Free ports for servers that a test starts later. They are below the range that the system uses for outgoing
 * connections, so that no connection takes one in the meantime, and none is returned twice in a process.
 *
 * <p>A process reserves a block of ports by listening on its first one. So concurrent processes never draw the same
 * port, even while its server is stopped.
 */
public final class FreePorts {

    private static final int FIRST = 10_000;
    private static final int BLOCKS = 100;
    private static final int BLOCK_SIZE = 100;

    /** Older blocks belong to tests that have ended. */
    private static final int MAX_RESERVED = 10;

    private static final Deque<ServerSocket> reserved = new ArrayDeque<>();
    private static int block = (int) (ProcessHandle.current().pid() % BLOCKS);
    private static int next;
    private static int end;

    private FreePorts() {}

    public static int draw() {
        return drawConsecutive(1);
    }

    public static List<Integer> draw(int count) {
        return IntStream.range(0, count).mapToObj(turn -> draw()).toList();
    }

    /** Returns the first of this many ports in a row. */
    public static synchronized int drawConsecutive(int count) {
        for (int turn = 0; turn < BLOCKS * BLOCK_SIZE; turn++) {
            if (next + count > end) {
                reserveBlock();
            }
            int first = next;
            next += count;
            if (IntStream.range(first, next).allMatch(FreePorts::isFree)) {
                return first;
            }
        }
        throw new IllegalStateException("no " + count + " ports in a row from " + FIRST + " on are free");
    }

    private static void reserveBlock() {
        for (int turn = 0; turn < BLOCKS; turn++) {
            block = (block + 1) % BLOCKS;
            int first = FIRST + block * BLOCK_SIZE;
            try {
                reserved.add(listen(first));
            } catch (IOException ofAnotherProcess) {
                continue;
            }
            next = first + 1;
            end = first + BLOCK_SIZE;
            releaseOldBlock();
            return;
        }
        throw new IllegalStateException("no block of ports from " + FIRST + " on is free");
    }

    private static void releaseOldBlock() {
        try {
            if (reserved.size() > MAX_RESERVED) {
                reserved.remove().close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = listen(port)) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }

    private static ServerSocket listen(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    }
}
