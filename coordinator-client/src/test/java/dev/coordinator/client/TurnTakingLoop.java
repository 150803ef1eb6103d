package dev.coordinator.client;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.client.internal.EventLoop;
import dev.coordinator.testing.ManualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/** Event loop on the thread of a test. It also lets the application's threads take turns, so that a run can be repeated. */
final class TurnTakingLoop implements EventLoop {

    private static final int MAX_TURNS = 10_000;

    private final ManualTime time;
    private final List<Turn> turns = new ArrayList<>();
    private final Semaphore yielded = new Semaphore(0);
    private boolean isShutDown;

    private record Turn(BooleanSupplier isReady, Runnable action) {}

    TurnTakingLoop(ManualTime time) {
        this.time = time;
    }

    /** Returns when nothing can continue. */
    void settle() {
        for (int i = 0; i < MAX_TURNS; i++) {
            Optional<Turn> next =
                    turns.stream().filter(turn -> turn.isReady().getAsBoolean()).findFirst();
            if (next.isEmpty()) {
                return;
            }
            turns.remove(next.get());
            next.get().action().run();
        }
        throw new AssertionError("the client never comes to rest");
    }

    void startThread(Runnable action) {
        Thread thread = new Thread(() -> {
            try {
                action.run();
            } finally {
                yielded.release();
            }
        });
        thread.setDaemon(true);
        addTurnOfThread(() -> true, thread::start);
    }

    /** Blocks a thread of {@link #startThread}, and keeps its interrupt. */
    void blockUntil(BooleanSupplier condition) {
        Semaphore resumed = new Semaphore(0);
        addTurnOfThread(condition, resumed::release);
        yielded.release();
        resumed.acquireUninterruptibly();
    }

    private void addTurnOfThread(BooleanSupplier isReady, Runnable resume) {
        turns.add(new Turn(isReady, () -> {
            resume.run();
            try {
                assertThat(yielded.tryAcquire(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                        .as("the thread blocks or ends")
                        .isTrue();
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        }));
    }

    @Override
    public void execute(Runnable job) {
        var _ = schedule(Duration.ZERO, job);
    }

    @Override
    public Future<?> schedule(Duration delay, Runnable job) {
        CompletableFuture<Void> timer = new CompletableFuture<>();
        turns.add(new Turn(doneOrAfter(timer, delay), () -> {
            if (timer.complete(null) && !isShutDown) {
                job.run();
            }
        }));
        return timer;
    }

    @Override
    public void shutdown() {
        execute(() -> isShutDown = true);
    }

    @Override
    public void await(CompletableFuture<?> completed, Duration timeout) throws TimeoutException {
        blockUntil(doneOrAfter(completed, timeout));
        if (!completed.isDone()) {
            throw new TimeoutException();
        }
    }

    private BooleanSupplier doneOrAfter(Future<?> future, Duration delay) {
        long start = time.nanoTime();
        return () -> future.isDone() || time.since(start).compareTo(delay) >= 0;
    }
}
