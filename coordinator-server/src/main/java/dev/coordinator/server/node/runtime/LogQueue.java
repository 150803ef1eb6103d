package dev.coordinator.server.node.runtime;

import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queue of log lines for an output that may block, such as a pipe to a log collector. One thread writes them in order.
 * Lines that don't fit are dropped and counted.
 */
final class LogQueue {

    private static final Logger LOG = LoggerFactory.getLogger(LogQueue.class);

    /** The queue of this process. */
    static final LogQueue STANDARD_OUTPUT = new LogQueue(
            line -> {
                System.out.write(line, 0, line.length);
                System.out.flush();
            },
            2 << 20,
            Time.system());

    /** A write that has lasted this long is not waited for. */
    private static final long BLOCKED_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Consumer<byte[]> output;
    private final int maxBytes;
    private final Time time;
    private final AtomicLong dropped = new AtomicLong();

    /** The first line is the one being written. */
    private final Deque<byte[]> lines = new ArrayDeque<>();

    private long bytes;
    private long writeBeganNanos;
    private boolean started;

    LogQueue(Consumer<byte[]> output, int maxBytes, Time time) {
        this.time = time;
        this.output = output;
        this.maxBytes = maxBytes;
    }

    /**
     * Thread that only writes log lines, and has a bounded queue of its own. It waits for room, so a burst of lines is
     * not lost, and it leaves half of the room to the other threads.
     */
    static final class PatientThread extends Thread {

        PatientThread(Runnable task) {
            super(task);
        }
    }

    /** Starts to queue. Until then the caller writes, so that commands print lines and results in order. */
    synchronized void start() {
        if (!started) {
            started = true;
            Thread.ofPlatform().name("coordinator-log-output").daemon().start(this::writeLines);
        }
    }

    void add(byte[] line) {
        if (!enqueue(line)) {
            output.accept(line);
        }
    }

    /** False if the queue has not started. */
    private synchronized boolean enqueue(byte[] line) {
        if (!started) {
            return false;
        }
        try {
            while (Thread.currentThread() instanceof PatientThread && bytes > maxBytes / 2) {
                wait();
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
        if (bytes >= maxBytes) {
            dropped.incrementAndGet();
        } else {
            writeBeganNanos = lines.isEmpty() ? time.nanoTime() : writeBeganNanos;
            lines.add(line);
            bytes += line.length;
            notifyAll();
        }
        return true;
    }

    /** Counts lines that were dropped before they reached this queue. */
    void countDropped(int count) {
        dropped.addAndGet(count);
    }

    long dropped() {
        return dropped.get();
    }

    /** Waits until all lines are written, but at most for {@code patience}, and not for a blocked output. */
    synchronized void flush(Duration patience) {
        long end = time.nanoTime() + patience.toNanos();
        try {
            while (!lines.isEmpty()) {
                long now = time.nanoTime();
                long left = Math.min(end - now, writeBeganNanos + BLOCKED_NANOS - now);
                if (left <= 0) {
                    return;
                }
                time.waitOn(this, Duration.ofNanos(left));
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }

    private void writeLines() {
        long reported = 0;
        try {
            while (true) {
                output.accept(awaitLine());
                boolean hasCaughtUp = removeWritten();
                long total = dropped.get();
                if (hasCaughtUp && total > reported) {
                    LOG.warn("event=log-lines-dropped count={}", total - reported);
                    reported = total;
                }
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized byte[] awaitLine() throws InterruptedException {
        while (lines.isEmpty()) {
            wait();
        }
        return lines.getFirst();
    }

    /** Returns whether the queue is empty. */
    private synchronized boolean removeWritten() {
        bytes -= lines.removeFirst().length;
        writeBeganNanos = time.nanoTime();
        notifyAll();
        return lines.isEmpty();
    }
}
