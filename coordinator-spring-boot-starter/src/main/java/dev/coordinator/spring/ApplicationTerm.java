package dev.coordinator.spring;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.StandbyReason;
import dev.coordinator.client.internal.ProcessExit;
import dev.coordinator.client.internal.job.ProcessWatch;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.util.ClassUtils;

/** Beans and listeners of the application in one term as primary: starts and stops them. Thread-safe. */
final class ApplicationTerm {

    /** How long the scheduled methods wait for the listeners of the grant, which may work for the whole term. */
    static final Duration MAX_LISTENER_WAIT = Duration.ofSeconds(30);

    private static final Log LOG = LogFactory.getLog(ApplicationTerm.class);

    enum Stage {
        BEGUN,
        /** The beans have started, so guarded methods run. */
        ADMITTED,
        /** The listeners of the grant have returned, or have had their time, so scheduled methods run. */
        PREPARED,
        /** The start has failed, or the stop has begun. */
        CLOSED
    }

    /** @param awaitTurn delays the first term until the start of the application is ready for it */
    record TermParts(Runnable awaitTurn, Supplier<List<PrimaryLifecycle>> beans, Consumer<Object> listeners) {}

    private record PartThread(Thread thread, CompletableFuture<Void> end) {}

    private final Epoch epoch;
    private final ApplicationMembership pool;
    private final TermParts parts;
    private final Waits waits;
    private final Time time;

    /** Beans whose start has returned, the last one first. */
    private final Deque<PrimaryLifecycle> started = new ConcurrentLinkedDeque<>();

    /** Names of the beans and listeners whose start or stop has not returned. */
    private final Queue<String> unfinished = new ConcurrentLinkedQueue<>();

    private volatile Stage stage = Stage.BEGUN;
    private volatile Optional<PartThread> starting = Optional.empty();
    private volatile boolean isAnnounced;
    private volatile Optional<Throwable> stopFailure = Optional.empty();
    private volatile Optional<ProcessWatch> startedProcesses = Optional.empty();
    private boolean isStartInterrupted;

    ApplicationTerm(Epoch epoch, ApplicationMembership pool, TermParts parts, Waits waits, Time time) {
        this.epoch = epoch;
        this.pool = pool;
        this.parts = parts;
        this.waits = waits;
        this.time = time;
    }

    Epoch epoch() {
        return epoch;
    }

    Stage stage() {
        return stage;
    }

    List<String> unfinished() {
        return List.copyOf(unfinished);
    }

    /** Returns when everything has started, or as soon as this instance has to stop. */
    void start(Consumer<Throwable> onFailure) {
        starting = Optional.of(launch("coordinator-start-", this::isStartInterrupted, this::startWatched, failure -> {
            if (mayStart()) {
                onFailure.accept(failure);
            } else {
                LOG.info("epoch=" + epoch + " the start has ended, because this instance has to stop: " + failure);
            }
            reach(Stage.CLOSED);
        }));
        waits.awaitWhile(() -> stage.compareTo(Stage.PREPARED) < 0 && pool.mayWork(epoch));
    }

    private void startWatched() {
        parts.awaitTurn().run();
        // This precedes the watch: a process from the creation of a lazy bean is no work of the term.
        List<PrimaryLifecycle> beans = parts.beans().get();
        ProcessWatch processes = pool.scheduler().orElseThrow().watchProcesses();
        startedProcesses = Optional.of(processes);
        try {
            startParts(beans);
        } finally {
            startedProcesses = Optional.empty();
            processes.collect();
        }
    }

    private void startParts(List<PrimaryLifecycle> beans) {
        for (PrimaryLifecycle bean : beans) {
            if (!mayStart()) {
                return;
            }
            try {
                runNamed(name(bean, "start"), () -> bean.start(epoch));
            } finally {
                started.push(bean);
            }
        }
        if (pool.holds(epoch) && reach(Stage.ADMITTED)) {
            var limit = time.schedule(MAX_LISTENER_WAIT, () -> {
                if (reach(Stage.PREPARED)) {
                    LOG.warn("epoch=" + epoch + " the scheduled methods run, although a listener of LeaseGrantedEvent"
                            + " has not returned in " + MAX_LISTENER_WAIT.toSeconds() + " s");
                }
            });
            runNamed("a listener of LeaseGrantedEvent", () -> parts.listeners().accept(new LeaseGrantedEvent(epoch)));
            limit.cancel(false);
            reach(Stage.PREPARED);
        }
    }

    private boolean mayStart() {
        return stage != Stage.CLOSED && pool.holds(epoch);
    }

    /** Advances the term to this stage. Returns false if it has reached that stage already. */
    private boolean reach(Stage next) {
        synchronized (this) {
            if (stage.compareTo(next) >= 0) {
                return false;
            }
            isAnnounced |= next == Stage.ADMITTED;
            pool.setJobsOpen(next == Stage.PREPARED);
            stage = next;
        }
        waits.signal();
        return true;
    }

    /**
     * Returns when all beans and listeners have stopped. The runs finish first, because they may need the beans.
     *
     * @throws IllegalStateException if work may still run
     */
    void stop(StandbyReason reason) {
        pool.awaitRuns(epoch); // If the move is cancelled meanwhile, other runs continue.
        reach(Stage.CLOSED);
        pool.awaitRuns(epoch);
        interruptStart();
        List<PartThread> stops = stopBeans();
        starting.ifPresent(start -> await(start, () -> pool.holds(epoch)));
        if (isAnnounced) {
            stops.add(stopPart(
                    "a listener of LeaseLostEvent", () -> parts.listeners().accept(new LeaseLostEvent(epoch, reason))));
        }
        starting.ifPresent(start -> await(start, () -> true));
        stops.addAll(stopBeans()); // The last bean may have been starting.
        stops.forEach(stop -> await(stop, () -> true));
        if (stopFailure.isPresent()) {
            throw new IllegalStateException("epoch=" + epoch + " the application may still work", stopFailure.get());
        }
    }

    private synchronized void interruptStart() {
        starting.filter(start -> !awaitsThisStop(start.thread())).ifPresent(start -> {
            isStartInterrupted = true;
            startedProcesses.ifPresent(ProcessWatch::beforeInterrupt);
            start.thread().interrupt();
        });
    }

    private synchronized boolean isStartInterrupted() {
        return isStartInterrupted;
    }

    /** Stops the beans in reverse order. Returns their threads, which may still run if the lease has ended. */
    private List<PartThread> stopBeans() {
        List<PartThread> stops = new ArrayList<>();
        for (PrimaryLifecycle bean = started.poll(); bean != null; bean = started.poll()) {
            stops.add(stopPart(name(bean, "stop"), bean::stop));
        }
        return stops;
    }

    /** Each part stops on its own thread: after the end of the lease, none may wait for another one. */
    private PartThread stopPart(String name, Runnable part) {
        PartThread stop = launch(
                "coordinator-stop-", () -> false, () -> runNamed(name, part), failure -> letLeaseExpire(name, failure));
        await(stop, () -> pool.holds(epoch));
        return stop;
    }

    /** A part that throws while it stops may still work. */
    void letLeaseExpire(String part, Throwable failure) {
        stopFailure = Optional.of(failure);
        LOG.error("epoch=" + epoch + " " + part + " has failed, so the lease isn't released", failure);
    }

    private PartThread launch(
            String name, BooleanSupplier isInterrupted, Runnable work, Consumer<Throwable> onFailure) {
        CompletableFuture<Void> end = new CompletableFuture<>();
        Runnable guarded = () -> {
            try {
                new GuardedCall(pool, epoch, Optional.empty(), isInterrupted).run(work);
            } catch (Throwable e) {
                onFailure.accept(e);
            } finally {
                end.complete(null);
            }
        };
        Thread thread = Thread.ofPlatform().name(name + epoch).daemon().unstarted(guarded);
        try {
            thread.start();
        } catch (OutOfMemoryError e) {
            guarded.run(); // The process can't create a thread at the moment.
        }
        return new PartThread(thread, end);
    }

    private void await(PartThread part, BooleanSupplier condition) {
        waits.await(part.end(), () -> condition.getAsBoolean() && !awaitsThisStop(part.thread()));
    }

    /** A bean can close the application, or end the process. */
    private boolean awaitsThisStop(Thread thread) {
        return pool.isLeftBy(thread) || ProcessExit.isExiting(thread);
    }

    private void runNamed(String name, Runnable part) {
        unfinished.add(name);
        try {
            part.run();
        } finally {
            unfinished.remove(name);
        }
    }

    private static String name(PrimaryLifecycle bean, String method) {
        return ClassUtils.getShortName(ClassUtils.getUserClass(bean)) + "." + method + "()";
    }
}
