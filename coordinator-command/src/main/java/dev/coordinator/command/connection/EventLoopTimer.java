package dev.coordinator.command.connection;

import dev.coordinator.time.Time;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Promise;
import java.time.Duration;
import java.util.concurrent.Future;

/** Timer whose delays follow a {@link Time}, and whose tasks run on an event loop. Thread-safe. */
public record EventLoopTimer(Time time, EventLoop loop) {

    /** Runs a task after a delay. If the event loop cancels the returned handle, the task certainly doesn't start. */
    public Future<?> schedule(Duration delay, Runnable task) {
        Promise<Boolean> handle = loop.newPromise();
        Runnable unlessCancelled = () -> {
            if (handle.trySuccess(true)) {
                task.run();
            }
        };
        Future<?> timer = time.schedule(delay, () -> {
            if (!loop.isShuttingDown()) {
                loop.execute(unlessCancelled);
            }
        });
        return handle.addListener(_ -> timer.cancel(false));
    }
}
