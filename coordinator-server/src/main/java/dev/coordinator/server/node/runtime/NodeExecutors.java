package dev.coordinator.server.node.runtime;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import com.google.common.util.concurrent.Uninterruptibles;
import dev.coordinator.server.cluster.Pace;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executors of a node. Raft and the network have their own. */
final class NodeExecutors implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(NodeExecutors.class);
    private static final int MAX_QUEUED_READS = 10_000;
    private static final int MAX_QUEUED_LINES = 10_000;
    private static final Duration LAST_LINES = Duration.ofMillis(500);
    private static final Duration RESTING_PERIOD = Duration.ofSeconds(1);
    private static final long FILE_CHECK_MILLIS = 1_000;

    private final List<Runnable> fileChecks = new CopyOnWriteArrayList<>();
    private final List<Runnable> closeActions = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService timer;

    /** Its queue is bounded by the command queue. */
    private final ExecutorService completions = Executors.newSingleThreadExecutor(named("completions"));

    /** May wait for the lock that elections hold. Only operators and one periodic task use it. */
    private final ExecutorService membership = Executors.newSingleThreadExecutor(named("membership"));

    /** May wait for the disk with certificates and other files. */
    private final ScheduledExecutorService files;

    private final ExecutorService readers = new ThreadPoolExecutor(
            2, 2, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(MAX_QUEUED_READS), named("reads"));

    /** Writes the log lines of changes. */
    private final ExecutorService logWriter = lineWriter("log-writer");

    /** Separate, so that a blocked audit file and a blocked standard output don't block each other. */
    private final ExecutorService auditWriter = lineWriter("audit-writer");

    NodeExecutors(Time time) {
        timer = time.newScheduler(named("timer"));
        files = time.newScheduler(named("files"));
        var _ = files.scheduleWithFixedDelay(
                () -> runAll(fileChecks), FILE_CHECK_MILLIS, FILE_CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private static ExecutorService lineWriter(String name) {
        ThreadPoolExecutor writer = new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(MAX_QUEUED_LINES),
                named(name, LogQueue.PatientThread::new));
        // If the first line started the thread just as the node stops, the JDK would drop that thread, and the queued
        // lines would never be written.
        writer.prestartCoreThread();
        return writer;
    }

    private static ThreadFactory named(String name) {
        return named(name, Executors.defaultThreadFactory());
    }

    private static ThreadFactory named(String name, ThreadFactory threads) {
        return new ThreadFactoryBuilder()
                .setThreadFactory(threads)
                .setDaemon(true)
                .setNameFormat("coordinator-" + name)
                .build();
    }

    /** Runs the tasks at the pace of the node; none may block. A failure is logged, and the next run follows. */
    void atPace(Pace pace, List<Runnable> tasks) {
        pace.every(timer, RESTING_PERIOD, () -> runAll(tasks));
    }

    /** Runs {@code task} every second; it may wait for a disk. A failure is logged, and the next run follows. */
    void everySecond(Runnable task) {
        fileChecks.add(task);
    }

    /** Runs {@code ending} when the threads stop. */
    void onClose(Runnable ending) {
        closeActions.add(ending);
    }

    private static void runAll(List<Runnable> tasks) {
        for (Runnable task : tasks) {
            try {
                task.run();
            } catch (RuntimeException failed) {
                LOG.error("event=review-failed", failed);
            }
        }
    }

    ScheduledExecutorService timer() {
        return timer;
    }

    /** The thread of {@link #everySecond}. */
    ExecutorService files() {
        return files;
    }

    ExecutorService completions() {
        return completions;
    }

    ExecutorService membership() {
        return membership;
    }

    ExecutorService readers() {
        return readers;
    }

    ExecutorService logWriter() {
        return logWriter;
    }

    ExecutorService auditWriter() {
        return auditWriter;
    }

    @Override
    public void close() {
        fileChecks.clear();
        closeActions.forEach(Runnable::run);
        timer.shutdownNow();
        files.shutdownNow();
        readers.shutdownNow();
        membership.shutdown();
        logWriter.shutdown();
        auditWriter.shutdown();
        completions.shutdown();
        for (ExecutorService writer : List.of(auditWriter, logWriter)) {
            var _ = Uninterruptibles.awaitTerminationUninterruptibly(writer, LAST_LINES);
        }
    }
}
