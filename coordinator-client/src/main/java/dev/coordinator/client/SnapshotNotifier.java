package dev.coordinator.client;

import java.lang.System.Logger.Level;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;

/** Notifier of one listener to a part of a membership's state. Calls it one call at a time, with the latest value. */
final class SnapshotNotifier<T> {

    private static final BackgroundLog LOG = new BackgroundLog(SnapshotNotifier.class);

    private final Function<MembershipSnapshot, T> part;
    private final Consumer<T> listener;
    private final Executor executor;
    private T latest;
    private T delivered;
    private boolean scheduled;

    SnapshotNotifier(Function<MembershipSnapshot, T> part, Consumer<T> listener, Executor executor) {
        this.part = part;
        this.listener = listener;
        this.executor = executor;
        this.latest = part.apply(MembershipSnapshot.INITIAL);
        this.delivered = latest;
    }

    synchronized void update(MembershipSnapshot snapshot) {
        latest = part.apply(snapshot);
        if (!scheduled && !latest.equals(delivered)) {
            scheduled = true;
            try {
                executor.execute(this::deliver);
            } catch (RejectedExecutionException | OutOfMemoryError e) {
                scheduled = false; // The next update tries again.
            }
        }
    }

    private void deliver() {
        while (true) {
            T value;
            synchronized (this) {
                scheduled = !latest.equals(delivered);
                if (!scheduled) {
                    return;
                }
                delivered = latest;
                value = latest;
            }
            try {
                listener.accept(value);
            } catch (Throwable e) {
                LOG.log(Level.ERROR, "a listener threw an exception", e);
            }
        }
    }
}
