package dev.coordinator.client;

import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/** Notifier of one listener of {@link Membership#onPrimaryChange}. Calls it one call at a time, with the latest value. */
final class PrimaryChangeNotifier {

    private static final BackgroundLog LOG = new BackgroundLog(PrimaryChangeNotifier.class);

    private final Consumer<Optional<KnownPrimary>> listener;
    private final Executor executor;
    private Optional<KnownPrimary> latest = Optional.empty();
    private Optional<KnownPrimary> delivered = Optional.empty();
    private boolean scheduled;

    PrimaryChangeNotifier(Consumer<Optional<KnownPrimary>> listener, Executor executor) {
        this.listener = listener;
        this.executor = executor;
    }

    synchronized void update(Optional<KnownPrimary> primary) {
        latest = primary;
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
            Optional<KnownPrimary> primary;
            synchronized (this) {
                scheduled = !latest.equals(delivered);
                if (!scheduled) {
                    return;
                }
                delivered = latest;
                primary = latest;
            }
            try {
                listener.accept(primary);
            } catch (Throwable e) {
                LOG.log(Level.ERROR, "a listener threw an exception", e);
            }
        }
    }
}
