package dev.coordinator.client.fencing;

import static dev.coordinator.testing.Timeouts.PATIENCE;

import dev.coordinator.client.Epoch;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Concurrent writes of primaries of several epochs, each until it is rejected. Each primary starts while the previous
 * one is writing.
 *
 * @param accepted number of the last accepted write, by epoch
 */
record Race(List<Integer> accepted) {

    static final int EPOCHS = 6;
    static final int WRITES = 20;

    /** Writes a number in an epoch. Both start with 1. */
    interface Write {
        void run(Epoch epoch, int number) throws Exception;
    }

    static Race run(Write write) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(EPOCHS, task -> new Thread(task, "fencing-race"));
        try {
            List<Callable<Integer>> writers = new ArrayList<>();
            CountDownLatch begin = new CountDownLatch(0);
            for (int epoch = 1; epoch <= EPOCHS; epoch++) {
                Epoch own = new Epoch(epoch);
                CountDownLatch previous = begin;
                CountDownLatch started = new CountDownLatch(WRITES / 4);
                writers.add(() -> writeUntilRefused(write, own, previous, started));
                begin = started;
            }
            List<Integer> accepted = new ArrayList<>();
            for (Future<Integer> writeUntilRefused :
                    threads.invokeAll(writers, PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
                accepted.add(writeUntilRefused.get());
            }
            return new Race(accepted);
        } finally {
            threads.shutdownNow();
        }
    }

    private static int writeUntilRefused(Write write, Epoch epoch, CountDownLatch begin, CountDownLatch started)
            throws Exception {
        if (!begin.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
            throw new IllegalStateException("the epoch before " + epoch + " never began");
        }
        for (int number = 1; number <= WRITES; number++) {
            try {
                write.run(epoch, number);
            } catch (FencedException e) {
                return number - 1;
            }
            started.countDown();
        }
        return WRITES;
    }

    /** Expected content of the resource, in order: all accepted writes of each epoch, and nothing else. */
    List<String> expected() {
        List<String> writes = new ArrayList<>();
        for (int epoch = 1; epoch <= EPOCHS; epoch++) {
            for (int number = 1; number <= accepted.get(epoch - 1); number++) {
                writes.add(epoch + "/" + number);
            }
        }
        return writes;
    }
}
