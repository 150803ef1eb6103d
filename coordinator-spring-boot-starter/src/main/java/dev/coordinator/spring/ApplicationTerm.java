package dev.coordinator.spring;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.StandbyReason;
import dev.coordinator.client.internal.JobCalls.JobCall;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.util.ClassUtils;

/** Work of the application in one term as primary: starts its beans, listeners and runs, and stops them. Thread-safe. */
final class ApplicationTerm {

    /** How long the first scheduled runs wait for the listeners of the grant, which may work for the whole term. */
    static final Duration MAX_LISTENER_WAIT = Duration.ofSeconds(30);

    private static final Log LOG = LogFactory.getLog(ApplicationTerm.class);

    /** How far the start has come. A start that has failed or was stopped counts as complete. */
    enum Stage {
        BEGUN,
        /** The beans have started, so guarded methods run. */
        ADMITTED,
        /** The listeners of the grant have returned, or have had their time. */
        PREPARED
    }

    /** What a term starts and stops, besides the runs. */
    record TermParts(Supplier<List<PrimaryLifecycle>> beans, Consumer<Object> listeners) {

        static final TermParts NONE = new TermParts(List::of, event -> {});
    }

    private final Epoch epoch;
    private final PrimaryRuns runs;
    private final TermParts parts;
    private final ApplicationStart application;
    private final Time time;
    private final long beginNanos;

    /** Beans whose start has returned, the last one first. */
    private final Deque<PrimaryLifecycle> started = new ConcurrentLinkedDeque<>();

    /** Names of the beans and listeners whose start or stop has not returned. */
    private final Queue<String> unfinished = new ConcurrentLinkedQueue<>();

    private volatile boolean isAnnounced;
    private volatile Stage stage = Stage.BEGUN;
    private volatile long admittedNanos;
    private volatile Optional<Thread> starting = Optional.empty();
    private volatile Optional<JobCall> startCall = Optional.empty();
    private volatile boolean isStopping;
    private volatile boolean areBeansStopping;
    private volatile boolean isAbandoned;
    private volatile Optional<Throwable> stopFailure = Optional.empty();

    ApplicationTerm(Epoch epoch, PrimaryRuns runs, TermParts parts, ApplicationStart application, Time time) {
        this.epoch = epoch;
        this.runs = runs;
        this.parts = parts;
        this.application = application;
        this.time = time;
        this.beginNanos = time.nanoTime();
    }

    Epoch epoch() {
        return epoch;
    }

    Duration age() {
        return time.since(beginNanos);
    }

    boolean hasReached(Stage wanted) {
        return stage.compareTo(wanted) >= 0;
    }

    /** Returns the names of what a stop waits for. */
    List<String> unfinished() {
        return Stream.concat(runs.names().stream(), unfinished.stream())
                .distinct()
                .toList();
    }

    /** Returns when everything has started, or as soon as this instance has to stop. */
    void start(BooleanSupplier isPrimary, Consumer<Throwable> onFailure) {
        Thread thread = thread("coordinator-start-" + epoch, () -> startParts(onFailure));
        starting = Optional.of(thread);
        try {
            thread.start();
        } catch (OutOfMemoryError e) { // The process can't create a thread at the moment.
            onFailure.accept(e);
            reach(Stage.PREPARED);
        }
        awaitWhile(thread, () -> isPrimary.getAsBoolean() && !areListenersOverdue());
        if (areListenersOverdue()) {
            prepared();
            LOG.warn("epoch=" + epoch + " the first scheduled runs begin, although a listener of LeaseGrantedEvent has"
                    + " not returned in " + MAX_LISTENER_WAIT.toSeconds() + " s");
            awaitWhile(thread, isPrimary);
        }
    }

    private boolean areListenersOverdue() {
        return stage == Stage.ADMITTED && time.since(admittedNanos).compareTo(MAX_LISTENER_WAIT) >= 0;
    }

    private void startParts(Consumer<Throwable> onFailure) {
        try (JobCall call = runs.enter(epoch)) {
            startCall = Optional.of(call);
            application.awaitListeners();
            startBeans();
            admittedNanos = time.nanoTime();
            if (runs.admit(epoch, this::mayStart)) {
                isAnnounced = true;
                reach(Stage.ADMITTED);
                runNamed(
                        "a listener of LeaseGrantedEvent",
                        () -> parts.listeners().accept(new LeaseGrantedEvent(epoch)));
                prepared();
            }
        } catch (Throwable e) {
            if (mayStart()) {
                onFailure.accept(e);
            } else {
                LOG.info("epoch=" + epoch + " the start has ended, because this instance has to stop: " + e);
            }
        }
        reach(Stage.PREPARED);
        if (areBeansStopping && !isAnnounced) {
            stopBeans().forEach(this::await); // The last bean started when others already stopped.
        }
    }

    private void startBeans() {
        for (PrimaryLifecycle bean : mayStart() ? parts.beans().get() : List.<PrimaryLifecycle>of()) {
            if (!mayStart()) {
                return;
            }
            try {
                runNamed(name(bean, "start"), () -> bean.start(epoch));
            } finally {
                started.push(bean);
            }
        }
    }

    private void prepared() {
        List<Runnable> deferred = runs.markPrepared(epoch);
        reach(Stage.PREPARED);
        deferred.forEach(Runnable::run);
    }

    private void reach(Stage next) {
        stage = next;
        application.signal();
    }

    private boolean mayStart() {
        return !isStopping && !runs.isClosed() && runs.holds(epoch);
    }

    /**
     * Returns when all work has ended, so that the lease may be released. The runs finish first, because they may need the
     * beans. Safe to repeat.
     *
     * @param isCancelled whether the instance may stay primary after all. New runs then begin beside the last ones
     * @throws IllegalStateException if work may still run
     */
    synchronized void stop(StandbyReason reason, BooleanSupplier isCancelled) {
        if (!isStopping) {
            isStopping = true;
            stopParts(reason, isCancelled);
        }
        if (stopFailure.isPresent()) {
            throw new IllegalStateException("epoch=" + epoch + " the application may still work", stopFailure.get());
        }
    }

    private void stopParts(StandbyReason reason, BooleanSupplier isCancelled) {
        // A listener of the grant works as long as the runs do, because the move may be cancelled meanwhile.
        boolean hasAdmittedRuns = isAnnounced;
        if (!hasAdmittedRuns) {
            interruptStart();
        }
        runs.finish(isCancelled, reason == StandbyReason.RELEASED);
        if (hasAdmittedRuns) {
            interruptStart();
        }
        areBeansStopping = true;
        List<Thread> stops = stopBeans();
        starting.ifPresent(this::awaitWithinLease);
        if (isAnnounced) {
            stops.add(stopPart(
                    "a listener of LeaseLostEvent", () -> parts.listeners().accept(new LeaseLostEvent(epoch, reason))));
        }
        starting.ifPresent(this::await);
        stops.forEach(this::await);
        runs.awaitEnd(epoch, () -> isAbandoned, isCancelled);
        if (isAbandoned) {
            stopFailure = Optional.of(new IllegalStateException("not ended: " + String.join(", ", unfinished())));
        }
        runs.endTerm(isCancelled.getAsBoolean());
    }

    private void interruptStart() {
        starting.filter(thread -> !runs.isClosing(thread)).ifPresent(thread -> {
            startCall.ifPresent(JobCall::markInterrupted);
            runs.noteInterrupt(thread);
            thread.interrupt();
        });
    }

    /** Ends the wait of {@link #stop}, which then fails. */
    void abandon() {
        isAbandoned = true;
    }

    /** Stops the beans in reverse order. Returns their threads, which may still run if the lease has ended. */
    private List<Thread> stopBeans() {
        List<Thread> stops = new ArrayList<>();
        for (PrimaryLifecycle bean = started.poll(); bean != null; bean = started.poll()) {
            stops.add(stopPart(name(bean, "stop"), bean::stop));
        }
        return stops;
    }

    /** Each part stops on its own thread: after the end of the lease, none may wait for another one. */
    private Thread stopPart(String name, Runnable part) {
        Runnable stop = () -> {
            JobCall call = runs.enter(epoch);
            try {
                runNamed(name, part);
            } catch (Throwable e) {
                stopFailure = Optional.of(e);
                LOG.error("epoch=" + epoch + " " + name + " has failed, so the lease isn't released", e);
            } finally {
                call.close();
            }
        };
        Thread thread = thread("coordinator-stop-" + epoch, stop);
        try {
            thread.start();
        } catch (OutOfMemoryError e) {
            stop.run(); // The process can't create a thread at the moment.
        }
        awaitWithinLease(thread);
        return thread;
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

    static Thread thread(String name, Runnable job) {
        return Thread.ofPlatform().name(name).daemon().unstarted(job);
    }

    private void await(Thread thread) {
        awaitWhile(thread, () -> true);
    }

    private void awaitWithinLease(Thread thread) {
        awaitWhile(thread, () -> runs.holds(epoch));
    }

    private void awaitWhile(Thread thread, BooleanSupplier condition) {
        awaitWhile(thread, () -> !isAbandoned && !runs.isClosing(thread) && condition.getAsBoolean(), time);
    }

    /** Waits for the end of the thread while the condition holds. Isn't interruptible: a return may release the lease. */
    static void awaitWhile(Thread thread, BooleanSupplier condition, Time time) {
        boolean interrupted = false;
        while (thread.isAlive() && condition.getAsBoolean()) {
            try {
                time.await(PrimaryRuns.LEASE_CHECK_INTERVAL, (amount, unit) -> {
                    unit.timedJoin(thread, amount);
                    return !thread.isAlive();
                });
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
