package dev.coordinator.cli.bench;

import dev.coordinator.client.internal.GrpcChannels;
import dev.coordinator.time.Time;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongConsumer;

/**
 * Load generator: workers for all connections, and their event loops. Uses half of the processors, because nodes may
 * run on the same machine.
 */
final class LoadGenerator implements AutoCloseable {

    private static final Duration PROGRESS_INTERVAL = Duration.ofMillis(200);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

    private final EventLoopGroup loops = GrpcChannels.newEventLoops(
            "coordctl-bench", Math.max(1, Runtime.getRuntime().availableProcessors() / 2));
    private final Time time;
    private final ScheduledExecutorService ticker;
    private final List<LoadWorker> loadWorkers = new ArrayList<>();
    private boolean closed;

    /** Factory for the client of each connection. */
    @FunctionalInterface
    interface ClientFactory {
        CheckInClient create(int worker, EventLoop loop, CheckInClient.ResponseListener listener);
    }

    /** Distributes the instances among the connections. */
    LoadGenerator(Time time, int connections, List<SimulatedInstance> instances, ClientFactory clientFactory) {
        this.time = time;
        ticker = time.newScheduler(new DefaultThreadFactory("coordctl-bench-clock", true));
        for (int number = 0; number < connections; number++) {
            int worker = number;
            List<SimulatedInstance> own = new ArrayList<>();
            for (int instance = worker; instance < instances.size(); instance += connections) {
                own.add(instances.get(instance));
            }
            EventLoop loop = loops.next();
            loadWorkers.add(new LoadWorker(time, loop, listener -> clientFactory.create(worker, loop, listener), own));
        }
    }

    /**
     * Runs one phase on all workers, and waits for its end.
     *
     * @param loadPhase the whole phase: its rate and its in-flight limit are divided among the workers
     * @param progress receives the number of responses in this phase, periodically
     */
    LatencyRecorder runPhase(LoadPhase loadPhase, LongConsumer progress) {
        long before = responses();
        List<CompletableFuture<LatencyRecorder>> ends = new ArrayList<>();
        for (int worker = 0; worker < loadWorkers.size(); worker++) {
            ends.add(loadWorkers.get(worker).run(share(loadPhase, worker)));
        }
        var ticks = ticker.scheduleAtFixedRate(
                () -> loadWorkers.forEach(loadPhase.isPaced() ? LoadWorker::tick : _ -> {}),
                LoadPhase.TICK_NANOS,
                LoadPhase.TICK_NANOS,
                TimeUnit.NANOSECONDS);
        CompletableFuture<Void> all = CompletableFuture.allOf(ends.toArray(CompletableFuture[]::new));
        while (!awaitEnd(all)) {
            progress.accept(responses() - before);
        }
        ticks.cancel(false);
        LatencyRecorder whole = new LatencyRecorder();
        ends.forEach(end -> whole.add(end.join()));
        return whole;
    }

    private boolean awaitEnd(CompletableFuture<Void> all) {
        try {
            time.get(all, PROGRESS_INTERVAL);
            return true;
        } catch (TimeoutException stillRunning) {
            return false;
        } catch (InterruptedException | ExecutionException e) {
            throw new IllegalStateException("a load worker has failed", e);
        }
    }

    private LoadPhase share(LoadPhase whole, int worker) {
        int count = loadWorkers.size();
        int room = whole.inFlight() / count + (worker < whole.inFlight() % count ? 1 : 0);
        long offset = whole.period().toNanos() * worker;
        return new LoadPhase(
                room,
                whole.beginNanos() + offset,
                whole.endNanos(),
                whole.period().multipliedBy(count),
                whole.once());
    }

    private long responses() {
        return loadWorkers.stream().mapToLong(LoadWorker::responses).sum();
    }

    /** Ends the current phase and all later ones. Thread-safe, also after the end. */
    synchronized void stop() {
        if (!closed) {
            loadWorkers.forEach(LoadWorker::stop);
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        ticker.shutdownNow();
        loadWorkers.forEach(LoadWorker::close);
        loops.shutdownGracefully(0, CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(CLOSE_TIMEOUT.toMillis());
    }

    /**
     * Phase of a load.
     *
     * @param inFlight maximum number of pending check-ins
     * @param beginNanos start, by {@link Time#nanoTime}
     * @param endNanos end, by the same clock; nothing is due after it
     * @param period time between two check-ins; zero: no fixed rate
     * @param once whether each instance checks in only until its first response
     */
    record LoadPhase(int inFlight, long beginNanos, long endNanos, Duration period, boolean once) {

        /** Interval at which due check-ins are sent; those in between wait for the next tick. */
        static final long TICK_NANOS = Duration.ofMillis(1).toNanos();

        /** Each instance once, within this time. */
        static LoadPhase once(Time time, int inFlight, Duration timeout) {
            return once(time, inFlight, timeout, Duration.ZERO);
        }

        /** Each instance once, at a fixed rate. */
        static LoadPhase once(Time time, int inFlight, Duration timeout, Duration period) {
            long now = time.nanoTime();
            return new LoadPhase(inFlight, now, now + timeout.toNanos(), period, true);
        }

        /** All instances repeatedly, for this time. */
        static LoadPhase lasting(Time time, Duration duration, int inFlight, Duration period) {
            long now = time.nanoTime();
            return new LoadPhase(inFlight, now, now + duration.toNanos(), period, false);
        }

        boolean isPaced() {
            return !period.isZero();
        }

        /** Due time of the check-in after {@code sent} earlier ones. */
        long dueNanos(long sent, long now) {
            if (!isPaced()) {
                return now;
            }
            long after = sent * period.toNanos();
            long tick = Math.min(TICK_NANOS, period.toNanos());
            return beginNanos + Math.ceilDiv(after, tick) * tick;
        }
    }
}
