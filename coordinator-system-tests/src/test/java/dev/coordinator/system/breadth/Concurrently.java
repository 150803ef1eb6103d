package dev.coordinator.system.breadth;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Runner of tasks that each need a thread. */
final class Concurrently {

    private Concurrently() {}

    /** Waits for all tasks, and throws the first failure. */
    static void run(List<Callable<Void>> work) throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            for (Future<Void> done : threads.invokeAll(work)) {
                done.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }
}
