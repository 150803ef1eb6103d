package dev.coordinator.host.run;

import com.google.common.collect.Comparators;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/**
 * Writer of one stream of the log, on a thread of its own. If the reader of the stream hangs, lines are dropped and counted,
 * so that no job stops. A reader that is only slow loses nothing: it slows down the job that writes.
 */
final class LogWriter {

    /** A write that lasts longer than this means that the reader hangs. */
    static final Duration STALL_TIME = Duration.ofSeconds(1);

    static final int MAX_WAITING_CHARACTERS = 256 * 1024;

    /** What a line costs beside its characters. */
    private static final int LINE_OVERHEAD = 32;

    /** Small, so that a slow reader shows its progress. */
    private static final int BATCH_CHARACTERS = 1024;

    private static final Executor THREADS = Executors.newCachedThreadPool(
            Thread.ofPlatform().daemon().name("log-writer").factory());

    private final Consumer<List<String>> stream;
    private final Time time;
    private final Deque<String> waiting = new ArrayDeque<>();

    private int waitingCharacters;
    private long dropped;
    private boolean hasThread;
    private long progressNanos;

    /** @param stream writes lines, and may block for ever */
    LogWriter(Consumer<List<String>> stream, Time time) {
        this.stream = stream;
        this.time = time;
    }

    /** Adds a line. While the queue is full, it waits as long as the reader makes progress. */
    synchronized void write(String line) {
        while (isFull() && !isStalled() && pause(STALL_TIME)) {
            // The condition waits.
        }
        writeWithoutWaiting(line);
    }

    /** Adds a line, or drops it if the queue is full. */
    synchronized void writeWithoutWaiting(String line) {
        if (isFull()) {
            dropped++;
            return;
        }
        noteDropped();
        add(line);
        if (!hasThread) {
            hasThread = true;
            progressNanos = time.nanoTime();
            THREADS.execute(this::writeAll);
        }
    }

    /** Waits until all lines are written, but not longer than this, and not for a reader that hangs. */
    synchronized void flush(Duration longest) {
        long start = time.nanoTime();
        while (hasThread
                && !isStalled()
                && time.since(start).compareTo(longest) < 0
                && pause(longest.minus(time.since(start)))) {
            // The condition waits.
        }
    }

    private void noteDropped() {
        if (dropped > 0) {
            add("coordctl: " + dropped + (dropped == 1 ? " line was" : " lines were")
                    + " dropped here, because the log was not read.");
            dropped = 0;
        }
    }

    private void add(String line) {
        waiting.add(line);
        waitingCharacters += line.length() + LINE_OVERHEAD;
    }

    private boolean isFull() {
        return waitingCharacters >= MAX_WAITING_CHARACTERS;
    }

    private boolean isStalled() {
        return hasThread && time.since(progressNanos).compareTo(STALL_TIME) >= 0;
    }

    /** Returns false if the thread was interrupted. */
    private boolean pause(Duration longest) {
        try {
            time.waitOn(this, Comparators.min(longest, STALL_TIME));
            return true;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private void writeAll() {
        for (List<String> batch = nextBatch(); !batch.isEmpty(); batch = nextBatch()) {
            stream.accept(batch);
        }
    }

    private synchronized List<String> nextBatch() {
        if (waiting.isEmpty()) {
            noteDropped();
        }
        List<String> batch = new ArrayList<>();
        int before = waitingCharacters;
        while (!waiting.isEmpty() && before - waitingCharacters < BATCH_CHARACTERS) {
            String line = waiting.remove();
            waitingCharacters -= line.length() + LINE_OVERHEAD;
            batch.add(line);
        }
        hasThread = !batch.isEmpty();
        progressNanos = time.nanoTime();
        notifyAll();
        return batch;
    }
}
