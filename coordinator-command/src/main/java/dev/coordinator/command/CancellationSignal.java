package dev.coordinator.command;

import dev.coordinator.time.Time;
import io.grpc.Context;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

/** Signal that cancels ongoing work from another thread: calls in its context are cancelled, and its pauses end. */
public final class CancellationSignal {

    private final Time time;
    private final Context.CancellableContext context = Context.current().withCancellation();
    private final CountDownLatch cancelled = new CountDownLatch(1);

    public CancellationSignal(Time time) {
        this.time = time;
    }

    /** Context for the calls that this signal cancels. */
    public Context context() {
        return context;
    }

    public boolean isCancelled() {
        return cancelled.getCount() == 0;
    }

    /** Sleeps for this time, or until cancelled. Returns false if cancelled. */
    public boolean sleep(Duration pause) {
        try {
            return !time.await(pause, cancelled::await);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            cancelled.countDown();
            return false;
        }
    }

    public void cancel() {
        cancelled.countDown();
        context.cancel(null);
    }

    /** Releases the context after the last call. */
    public void finish() {
        context.cancel(null);
    }
}
