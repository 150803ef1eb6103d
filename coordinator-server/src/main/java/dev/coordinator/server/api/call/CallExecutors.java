package dev.coordinator.server.api.call;

import com.google.common.collect.Iterables;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Event loops of the API. Each call stays on one event loop, in order, so its state needs no lock, and the response is
 * sent by the loop that received the request.
 */
public final class CallExecutors {

    private final EventLoopGroup loops;
    private final EventExecutor[] all;

    /**
     * Creates executors for these event loops.
     *
     * @param loops also run the tasks of other threads
     * @param more further event loops
     */
    public CallExecutors(EventLoopGroup loops, EventLoopGroup more) {
        this.loops = loops;
        this.all = Iterables.toArray(Iterables.concat(loops, more), EventExecutor.class);
    }

    /** Returns the event loop of the current thread, or any if the thread belongs to none. */
    public CallExecutor current() {
        for (EventExecutor loop : all) {
            if (loop.inEventLoop()) {
                return new CallExecutor(loop);
            }
        }
        return new CallExecutor(loops.next());
    }

    /** One event loop. */
    public record CallExecutor(EventExecutor loop) {

        /**
         * Runs the task at once if the current thread is the event loop's, otherwise soon. Drops it after the server
         * has stopped.
         */
        public void run(Runnable task) {
            if (loop.inEventLoop()) {
                task.run();
            } else if (!loop.isShuttingDown()) {
                enqueue(task);
            }
        }

        /** Runs the task after those that are queued. */
        public void enqueue(Runnable task) {
            try {
                loop.execute(task);
            } catch (RejectedExecutionException e) {
                // The server has stopped meanwhile, and with it the call.
            }
        }
    }
}
