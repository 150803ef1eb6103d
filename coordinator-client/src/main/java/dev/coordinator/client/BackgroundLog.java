package dev.coordinator.client;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Log of the event loop. Writing a message may block, for example while a terminal is paused, but leases must end in
 * time. So another thread writes, and drops messages when too many wait.
 */
final class BackgroundLog {

    private static final int MAX_WAITING = 1_000;
    private static final ThreadPoolExecutor WRITER = new ThreadPoolExecutor(
            1,
            1,
            10,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(MAX_WAITING),
            Thread.ofPlatform().name("coordinator-log").daemon().factory(),
            new ThreadPoolExecutor.DiscardPolicy());

    static {
        WRITER.allowCoreThreadTimeOut(true);
    }

    private final Logger logger;
    private final Optional<JdkLog> jdkLog;
    private final Executor writer;

    BackgroundLog(Class<?> source) {
        this(source, WRITER);
    }

    BackgroundLog(Class<?> source, Executor writer) {
        this.logger = System.getLogger(source.getName());
        this.jdkLog = "java.logging".equals(logger.getClass().getModule().getName())
                ? Optional.of(new JdkLog(source.getName()))
                : Optional.empty();
        this.writer = writer;
    }

    void log(Level level, String format, Object... parameters) {
        if (logger.isLoggable(level)) {
            write(() -> jdkLog.ifPresentOrElse(
                    log -> log.write(level, format, null, parameters), () -> logger.log(level, format, parameters)));
        }
    }

    void log(Level level, String message, Throwable thrown) {
        write(() -> jdkLog.ifPresentOrElse(
                log -> log.write(level, message, thrown), () -> logger.log(level, message, thrown)));
    }

    private void write(Runnable message) {
        try {
            writer.execute(message);
        } catch (OutOfMemoryError e) {
            // The process can't create a thread at the moment. Its leases must end in time all the same.
        }
    }

    /** Returns a future that completes when all earlier messages are written, unless too many wait. */
    static CompletableFuture<Void> flush() {
        return CompletableFuture.runAsync(() -> {}, WRITER);
    }
}
