package dev.coordinator.cli.bench;

import dev.coordinator.cli.bench.LoadGenerator.LoadPhase;
import dev.coordinator.command.connection.EventLoopTimer;
import dev.coordinator.time.Time;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Worker that sends the check-ins of some instances over one connection, in turn.
 *
 * <p>A check-in that is due while the in-flight limit is reached waits, and its latency counts from when it was due.
 * Check-ins that were not sent or not answered by the end count as having waited until then: otherwise the results of
 * an overloaded cluster would look too good. All state is confined to one event loop.
 */
final class LoadWorker implements CheckInClient.ResponseListener {

    /** Pause of an instance after a failure: a node that rejects at once must not be flooded. */
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    /** Time limit for the last responses of a phase. */
    static final Duration FINAL_RESPONSE_TIMEOUT = Duration.ofSeconds(5);

    private static final String NO_RESPONSE = "no response";
    private static final String NOT_SENT = "not sent in time";

    private final Time time;
    private final EventLoopTimer timer;
    private final EventLoop loop;
    private final CheckInClient checkInClient;
    private final List<SimulatedInstance> instances;
    private final Deque<SimulatedInstance> idle = new ArrayDeque<>();
    private final Deque<SimulatedInstance> done = new ArrayDeque<>();
    private final AtomicLong responses = new AtomicLong();
    private @Nullable PhaseRun run;
    private boolean stopped;

    /** @param checkInClient creates the client, which reports to this worker */
    LoadWorker(
            Time time,
            EventLoop loop,
            Function<CheckInClient.ResponseListener, CheckInClient> checkInClient,
            Collection<SimulatedInstance> instances) {
        this.time = time;
        this.timer = new EventLoopTimer(time, loop);
        this.loop = loop;
        this.checkInClient = checkInClient.apply(this);
        this.instances = List.copyOf(instances);
        idle.addAll(instances);
    }

    /** A running phase and its results. */
    private static final class PhaseRun {
        private final LoadPhase loadPhase;
        private final LatencyRecorder latencies = new LatencyRecorder();
        private final CompletableFuture<LatencyRecorder> ended = new CompletableFuture<>();
        private long sent;
        private int waiting;
        private int pausing;

        PhaseRun(LoadPhase loadPhase) {
            this.loadPhase = loadPhase;
        }

        boolean hasRoom() {
            return waiting + pausing < loadPhase.inFlight();
        }
    }

    /** Runs one phase. Phases must not overlap. */
    CompletableFuture<LatencyRecorder> run(LoadPhase loadPhase) {
        PhaseRun next = new PhaseRun(loadPhase);
        loop.execute(() -> {
            run = next;
            if (stopped) {
                end(next);
            } else {
                sendDue(next);
            }
        });
        long untilEnd = Math.max(0, loadPhase.endNanos() - time.nanoTime());
        schedule(this::sendIfRunning, untilEnd);
        schedule(() -> end(next), untilEnd + FINAL_RESPONSE_TIMEOUT.toNanos());
        return next.ended;
    }

    /** Ends the current phase and all later ones. Thread-safe. */
    void stop() {
        loop.execute(() -> {
            stopped = true;
            PhaseRun now = run;
            if (now != null) {
                end(now);
            }
        });
    }

    /**
     * Sends the check-ins that are due. Only for phases with a rate: otherwise responses trigger the next check-in.
     * Thread-safe.
     */
    void tick() {
        loop.execute(this::sendIfRunning);
    }

    /** Number of responses in all phases. Thread-safe. */
    long responses() {
        return responses.get();
    }

    void close() {
        loop.execute(checkInClient::close);
    }

    private void sendIfRunning() {
        PhaseRun now = run;
        if (now != null) {
            sendDue(now);
        }
    }

    private void sendDue(PhaseRun phaseRun) {
        LoadPhase loadPhase = phaseRun.loadPhase;
        long now = time.nanoTime();
        boolean ended = now - loadPhase.endNanos() >= 0;
        while (!ended && phaseRun.hasRoom() && !idle.isEmpty()) {
            long due = loadPhase.dueNanos(phaseRun.sent, now);
            if (due - now > 0) {
                break;
            }
            SimulatedInstance instance = idle.remove();
            instance.startCheckIn(due);
            phaseRun.sent++;
            phaseRun.waiting++;
            checkInClient.send(instance);
        }
        boolean over = ended || (loadPhase.once() && idle.isEmpty() && phaseRun.pausing == 0);
        if (over && phaseRun.waiting == 0) {
            end(phaseRun);
        }
    }

    @Override
    public void onResponse(SimulatedInstance instance) {
        responses.lazySet(responses.get() + 1);
        instance.finishCheckIn();
        PhaseRun now = phaseRunOf(instance);
        if (now == null) {
            idle.add(instance);
            sendIfRunning();
            return;
        }
        now.waiting--;
        now.latencies.recordResponse(time.nanoTime() - instance.dueNanos());
        (now.loadPhase.once() ? done : idle).add(instance);
        sendDue(now);
    }

    @Override
    public void onFailure(SimulatedInstance instance, String why) {
        instance.finishCheckIn();
        PhaseRun now = phaseRunOf(instance);
        if (now == null) {
            idle.add(instance);
            sendIfRunning();
            return;
        }
        now.waiting--;
        now.pausing++;
        now.latencies.failed(why, 1);
        schedule(
                () -> {
                    now.pausing--;
                    idle.add(instance);
                    sendIfRunning();
                },
                RETRY_DELAY.toNanos());
    }

    private void schedule(Runnable task, long nanos) {
        var _ = timer.schedule(Duration.ofNanos(nanos), task);
    }

    /** The phase in which the check-in was sent; null if that has ended. */
    private @Nullable PhaseRun phaseRunOf(SimulatedInstance instance) {
        PhaseRun now = run;
        return now != null && instance.dueNanos() - now.loadPhase.beginNanos() >= 0 ? now : null;
    }

    private void end(PhaseRun ending) {
        if (run != ending) {
            return;
        }
        countUnanswered(ending);
        run = null;
        idle.addAll(done);
        done.clear();
        countUnsent(ending);
        ending.ended.complete(ending.latencies);
    }

    private void countUnanswered(PhaseRun phaseRun) {
        if (phaseRun.waiting > 0) {
            long now = time.nanoTime();
            instances.stream()
                    .filter(instance -> instance.isWaiting() && phaseRunOf(instance) == phaseRun)
                    .forEach(instance -> phaseRun.latencies.recordWait(now - instance.dueNanos()));
            phaseRun.latencies.failed(NO_RESPONSE, phaseRun.waiting);
        }
    }

    private void countUnsent(PhaseRun phaseRun) {
        long end = Math.min(time.nanoTime(), phaseRun.loadPhase.endNanos());
        long missed = 0;
        while (phaseRun.loadPhase.isPaced()
                && !phaseRun.loadPhase.once()
                && phaseRun.loadPhase.dueNanos(phaseRun.sent, end) - end < 0) {
            phaseRun.latencies.recordWait(end - phaseRun.loadPhase.dueNanos(phaseRun.sent, end));
            phaseRun.sent++;
            missed++;
        }
        if (missed > 0) {
            phaseRun.latencies.failed(NOT_SENT, missed);
        }
    }
}
