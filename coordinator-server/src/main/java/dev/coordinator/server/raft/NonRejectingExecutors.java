package dev.coordinator.server.raft;

import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Executors that never reject a task: they have a fixed number of threads and an unbounded queue, whose length the
 * submitters limit; after a shutdown a task runs on the thread that submits it.
 *
 * <p>A rejected task is a lost callback, and a lost callback stalls replication to a peer forever.
 */
final class NonRejectingExecutors {

    private static final long IDLE_SECONDS = 10;
    private static final long WARM_SECONDS = 60;

    private NonRejectingExecutors() {}

    static ThreadPoolExecutor withQueue(String name, int threads) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads,
                threads,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                threadFactory(name),
                (task, closed) -> task.run());
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /**
     * Like {@link #withQueue}, for frequent short tasks: the thread that was idle for the shortest time runs the next
     * one. A queue would wake the threads in turn, each with a cold processor cache. If all threads are busy, the task
     * is queued for as many others.
     */
    static ThreadPoolExecutor withWarmThreads(String name, int threads) {
        ThreadPoolExecutor rest = withQueue(name + "-rest", threads);
        return new ThreadPoolExecutor(
                0,
                threads,
                WARM_SECONDS,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                threadFactory(name),
                (task, full) -> rest.execute(task));
    }

    static ThreadFactory threadFactory(String name) {
        return Thread.ofPlatform().daemon().name(name + "-", 0).factory();
    }
}
