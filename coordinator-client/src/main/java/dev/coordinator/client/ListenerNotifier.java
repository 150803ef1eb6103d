package dev.coordinator.client;

import dev.coordinator.client.internal.ProcessExit;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Notifier that calls the application's listener, one call at a time and in order.
 *
 * <p>It stores the state that the listener should have instead of a queue of calls. So nothing accumulates when the
 * application is slow, and an epoch that ended before its notification isn't reported at all. If the executor rejects a
 * call, a new thread makes it, because the application must learn that it has to stop.
 */
final class ListenerNotifier {

    private static final BackgroundLog LOG = new BackgroundLog(ListenerNotifier.class);

    private final PrimaryListener listener;
    private final Executor executor;
    private final Predicate<Epoch> canStart;
    private final Consumer<Runnable> retry;
    private final BiConsumer<Epoch, Throwable> onFailedStart;
    private final BiConsumer<Epoch, Throwable> onFailedStop;

    private Optional<Epoch> target = Optional.empty();
    private Optional<Epoch> notified = Optional.empty();
    private StandbyReason reason = StandbyReason.EPOCH_ENDED;
    /** Call that follows those for the lease. */
    private Optional<Runnable> last = Optional.empty();

    private List<CompletableFuture<Void>> stops = new ArrayList<>();
    private Optional<Thread> callbackThread = Optional.empty();
    private boolean scheduled;

    /** @param retry runs a job a little later */
    ListenerNotifier(
            PrimaryListener listener,
            Executor executor,
            Predicate<Epoch> canStart,
            Consumer<Runnable> retry,
            BiConsumer<Epoch, Throwable> onFailedStart,
            BiConsumer<Epoch, Throwable> onFailedStop) {
        this.listener = listener;
        this.executor = executor;
        this.canStart = canStart;
        this.retry = retry;
        this.onFailedStart = onFailedStart;
        this.onFailedStop = onFailedStop;
    }

    synchronized void notifyPrimary(Epoch epoch) {
        target = Optional.of(epoch);
        schedule();
    }

    /** Completes when the application has stopped; at once if it never started. */
    synchronized CompletableFuture<Void> notifyStandby(StandbyReason why) {
        if (target.equals(notified) || notified.isEmpty()) {
            reason = why;
        }
        target = Optional.empty();
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        stops.add(stopped);
        schedule();
        return stopped;
    }

    synchronized void notifySuperseded(Successor by) {
        last = Optional.of(() -> listener.onSuperseded(by));
        schedule();
    }

    synchronized void notifyRejected(String message) {
        last = Optional.of(() -> listener.onRejected(message));
        schedule();
    }

    synchronized boolean isRunningOnCurrentThread() {
        return callbackThread.filter(Thread.currentThread()::equals).isPresent();
    }

    /** Whether the listener has called {@link System#exit}, so that it receives no further call. */
    synchronized boolean isExiting() {
        return callbackThread.filter(ProcessExit::isExiting).isPresent();
    }

    private synchronized void schedule() {
        if (scheduled) {
            return;
        }
        scheduled = true;
        try {
            execute();
        } catch (OutOfMemoryError e) { // The process can't create a thread at the moment.
            scheduled = false;
            retry.accept(this::schedule);
        }
    }

    private void execute() {
        try {
            executor.execute(this::deliver);
        } catch (RejectedExecutionException e) {
            LOG.log(Level.WARNING, "the callback executor rejected a call; a new thread calls the listener instead");
            Thread.ofPlatform().name("coordinator-callback").daemon().start(this::deliver);
        }
    }

    private void deliver() {
        for (Optional<Runnable> call = next(); call.isPresent(); call = next()) {
            try {
                call.get().run();
            } catch (Throwable e) {
                LOG.log(Level.ERROR, "a listener threw an exception", e);
            }
        }
    }

    private Optional<Runnable> next() {
        List<CompletableFuture<Void>> completed = List.of();
        Optional<Runnable> call;
        synchronized (this) {
            if (notified.isEmpty()) {
                completed = stops;
                stops = new ArrayList<>();
            }
            call = chooseNext();
            callbackThread = call.map(_ -> Thread.currentThread());
            scheduled = call.isPresent();
        }
        completed.forEach(stopped -> stopped.complete(null));
        return call;
    }

    private Optional<Runnable> chooseNext() {
        if (notified.isPresent() && !notified.equals(target)) {
            StandbyReason why = reason;
            Epoch epoch = notified.get();
            notified = Optional.empty();
            return Optional.of(() -> stop(epoch, why));
        }
        if (notified.isEmpty()) {
            notified = target.filter(canStart);
            target = notified;
            if (notified.isPresent()) {
                Epoch epoch = notified.get();
                return Optional.of(() -> start(epoch));
            }
        }
        Optional<Runnable> call = last;
        last = Optional.empty();
        return call;
    }

    private void start(Epoch epoch) {
        try {
            listener.onPrimary(epoch);
        } catch (Throwable e) {
            onFailedStart.accept(epoch, e);
        }
    }

    private void stop(Epoch epoch, StandbyReason why) {
        try {
            listener.onStandby(why);
        } catch (Throwable e) {
            onFailedStop.accept(epoch, e);
        }
    }
}
