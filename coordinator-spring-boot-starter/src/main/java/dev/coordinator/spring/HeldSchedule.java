package dev.coordinator.spring;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Delayed;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Future of a task that {@link SchedulerStart} has not passed on to the scheduler yet. Afterwards, it is that of the scheduler. */
final class HeldSchedule implements ScheduledFuture<Object> {

    private final CompletableFuture<ScheduledFuture<?>> begun = new CompletableFuture<>();

    /** @param schedule returns the future of the scheduler; null for a trigger that never fires */
    synchronized void begin(Supplier<@Nullable Object> schedule) {
        if (!begun.isCancelled() && schedule.get() instanceof ScheduledFuture<?> future) {
            begun.complete(future);
        } else {
            begun.cancel(false);
        }
    }

    private boolean hasBegun() {
        return begun.isDone() && !begun.isCancelled();
    }

    @Override
    public synchronized boolean cancel(boolean interrupts) {
        return begun.cancel(false) || begun.join().cancel(interrupts);
    }

    @Override
    public boolean isCancelled() {
        return hasBegun() ? begun.join().isCancelled() : begun.isCancelled();
    }

    @Override
    public boolean isDone() {
        return hasBegun() ? begun.join().isDone() : begun.isCancelled();
    }

    @Override
    public Object get() throws InterruptedException, ExecutionException {
        return begun.get().get();
    }

    @Override
    public Object get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        return begun.get(timeout, unit).get(timeout, unit);
    }

    @Override
    public long getDelay(TimeUnit unit) {
        return hasBegun() ? begun.join().getDelay(unit) : 0;
    }

    @Override
    public int compareTo(Delayed other) {
        return Long.compare(getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
    }
}
