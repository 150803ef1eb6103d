package dev.coordinator.spring;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.internal.JobCalls;
import dev.coordinator.client.internal.JobCalls.JobCall;
import dev.coordinator.time.Time;
import java.lang.reflect.Method;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinPool;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

/** Runs of the {@link PrimaryOnly} methods of one pool: begins them on the primary only, and ends them. Thread-safe. */
final class PrimaryRuns implements CurrentEpoch {

    /** The client doesn't report that a lease has ended while it waits for a stop, so the lease is read this often. */
    static final Duration LEASE_CHECK_INTERVAL = Duration.ofMillis(100);

    private static final Log LOG = LogFactory.getLog(PrimaryRuns.class);

    private final Predicate<Epoch> isHeld;
    private final InterruptedWork leftovers;
    private final Duration stopTimeout;
    private final Time time;
    private final JobCalls calls;
    private final Map<JobCall, RunBegin> begins = new ConcurrentHashMap<>();
    private final Set<JobCall> interrupted = new HashSet<>();
    private final Set<Runnable> deferred = new LinkedHashSet<>();

    /** The term, from its beginning until its stop. */
    private volatile Optional<Epoch> begun = Optional.empty();
    /** The same, once its beans have started. */
    private volatile Optional<Epoch> admitted = Optional.empty();

    private volatile Instant admittedAt = Instant.EPOCH;
    private volatile long admittedNanos;
    private volatile Optional<Closing> closing = Optional.empty();
    private Optional<Epoch> prepared = Optional.empty();

    /** @param mark of {@link ApplicationExecutors#mark} */
    private record RunBegin(long nanos, long mark) {}

    /** Shutdown of the application. */
    private record Closing(Thread thread, long sinceNanos) {}

    /** @param isHeld whether this instance holds the lease in that epoch now */
    PrimaryRuns(Predicate<Epoch> isHeld, InterruptedWork leftovers, Duration stopTimeout, Time time) {
        this.isHeld = isHeld;
        this.leftovers = leftovers;
        this.stopTimeout = stopTimeout;
        this.time = time;
        this.calls = new JobCalls(isHeld);
    }

    @Override
    public Epoch get() {
        return currentEpoch()
                .orElseThrow(() -> new IllegalStateException(
                        "there is no current epoch, because no @PrimaryOnly method runs in this"
                                + " thread. Read the epoch in that method, and pass it on to other threads"));
    }

    Optional<Epoch> currentEpoch() {
        return calls.currentEpoch();
    }

    boolean holds(Epoch epoch) {
        return isHeld.test(epoch);
    }

    /**
     * Begins a call on this thread; empty if the method must not run. Pass the result to {@link #end}.
     *
     * @param precedesBeans whether it runs although the beans of the primary have not started
     */
    Optional<JobCall> begin(String name, boolean precedesBeans) {
        Optional<JobCall> call =
                calls.begin(name, () -> isClosed() ? Optional.empty() : precedesBeans ? begun : admitted);
        call.ifPresent(run -> begins.put(run, new RunBegin(time.nanoTime(), leftovers.mark())));
        return call;
    }

    synchronized void end(JobCall call) {
        begins.remove(call);
        call.close();
        notifyAll();
    }

    /** Makes the guarded calls of this thread part of the work of an epoch, until the result is closed. */
    JobCall enter(Epoch epoch) {
        return calls.enter(epoch);
    }

    synchronized void beginTerm(Epoch epoch) {
        begun = Optional.of(epoch);
    }

    /** Begins runs from now on, unless a stop has come first. */
    synchronized boolean admit(Epoch epoch, BooleanSupplier mayStart) {
        setAdmitted(mayStart.getAsBoolean() ? Optional.of(epoch) : Optional.empty());
        return admitted.isPresent();
    }

    private void setAdmitted(Optional<Epoch> epoch) {
        if (epoch.isPresent() && !epoch.equals(admitted)) {
            admittedAt = time.instant();
            admittedNanos = time.nanoTime();
        }
        admitted = epoch;
    }

    /** Whether a run would begin now. */
    boolean admits() {
        return !isClosed() && admitted.filter(isHeld).isPresent();
    }

    Instant admittedAt() {
        return admittedAt;
    }

    /** Whether runs have been admitted without a break since that time. If the clock was set meanwhile, either reading counts. */
    boolean admitsSince(Instant due) {
        return !due.isBefore(admittedAt) || !due.isBefore(time.instant().minus(time.since(admittedNanos)));
    }

    /** The listeners of the grant have prepared what the first runs need. Returns the actions of {@link #defer}. */
    synchronized List<Runnable> markPrepared(Epoch epoch) {
        prepared = Optional.of(epoch);
        List<Runnable> actions = List.copyOf(deferred);
        deferred.clear();
        return actions;
    }

    /**
     * Returns whether a run has to wait. If so, keeps the action for {@link #markPrepared}.
     *
     * @param isFirst whether it also waits for the listeners of the grant. Later runs don't
     */
    synchronized boolean defer(Runnable onPrimary, boolean isFirst) {
        boolean waits = admitted.filter(isHeld).isEmpty() || (isFirst && !admitted.equals(prepared));
        if (waits) {
            deferred.add(onPrimary);
        }
        return waits;
    }

    /** Begins the shutdown. A method can close the application, and then nothing must wait for that method. */
    synchronized void close() {
        closing = Optional.of(new Closing(Thread.currentThread(), time.nanoTime()));
        notifyAll();
    }

    /** Undoes {@link #close} for a context that starts again. */
    void open() {
        closing = Optional.empty();
    }

    boolean isClosed() {
        return closing.isPresent();
    }

    /** Whether this thread closes the application or ends the process, and so waits for the caller. */
    boolean isClosing(Thread thread) {
        return thread.equals(Thread.currentThread())
                || closing.filter(close -> close.thread().equals(thread)).isPresent()
                || JobCalls.isExiting(thread);
    }

    /**
     * Begins no more runs, and lets those in progress finish. Interrupts them only when the lease has ended, or after the
     * timeout of a shutdown or a release. They may then still run when this method returns.
     *
     * @param isCancelled whether new runs may begin meanwhile
     * @param isRelease whether the application gives the lease up. Unlike a planned move, that is never cancelled
     */
    synchronized void finish(BooleanSupplier isCancelled, boolean isRelease) {
        long sinceNanos = time.nanoTime();
        Optional<Epoch> before = admitted;
        begun = Optional.empty();
        awaitWhile(() -> {
            boolean isOverdue = isRelease && time.since(sinceNanos).compareTo(stopTimeout) >= 0;
            boolean keepsAdmitting = before.isPresent() && !isOverdue && isCancelled.getAsBoolean() && mayFinish();
            setAdmitted(keepsAdmitting ? before : Optional.empty());
            return admitted.isPresent() || (!isOverdue && mayFinish());
        });
        for (JobCall run : runsToAwait()) {
            if (interrupted.add(run)) {
                if (holds(run.epoch())) {
                    noteInterrupt(run);
                }
                run.interrupt();
                warn("epoch=" + run.epoch() + " interrupted " + run.name() + ", which must stop");
            }
        }
    }

    /** Whether runs are in progress, and still have time. */
    private boolean mayFinish() {
        List<JobCall> running = runsToAwait();
        return !running.isEmpty()
                && running.stream().map(JobCall::epoch).allMatch(isHeld)
                && closing.filter(close -> time.since(close.sinceNanos()).compareTo(stopTimeout) >= 0)
                        .isEmpty();
    }

    /** Call it before the interrupt, which may end only the wait of this call for other threads or processes. */
    void noteInterrupt(JobCall call) {
        RunBegin begin = begins.getOrDefault(call, new RunBegin(time.nanoTime(), 0));
        leftovers.add(time.instant().minus(time.since(begin.nanos())), begin.mark());
    }

    /** Notes the guarded calls in progress on a thread that starts the term. Call it before the interrupt. */
    void noteInterrupt(Thread thread) {
        begins.keySet().stream()
                .filter(call -> call.thread().equals(thread) && holds(call.epoch()))
                .forEach(this::noteInterrupt);
    }

    /** Whether a run of this term was interrupted while the lease was held. */
    boolean hasInterrupted() {
        return leftovers.mayExist();
    }

    /** Waits for the runs, and while the lease is to be released also for what interrupted ones may have left behind. */
    synchronized void awaitEnd(Epoch epoch, BooleanSupplier isAbandoned, BooleanSupplier isCancelled) {
        awaitWhile(() -> !isAbandoned.getAsBoolean()
                && (!runsToAwait().isEmpty()
                        || (holds(epoch) && !leftovers.find().isEmpty() && !isCancelled.getAsBoolean())));
    }

    /** Forgets the interrupts. If the instance stays primary, the next stop waits for what they have left behind. */
    synchronized void endTerm(boolean staysPrimary) {
        interrupted.clear();
        if (!staysPrimary || leftovers.latest().isEmpty()) {
            leftovers.clear();
        }
    }

    /** Returns the names of the methods, executors and processes that a stop waits for. */
    List<String> names() {
        return Stream.concat(runsToAwait().stream().map(run -> "the method " + run.name()), leftovers.latest().stream())
                .toList();
    }

    static String name(Method method) {
        return method.getDeclaringClass().getSimpleName() + "." + method.getName() + "()";
    }

    /** A log that blocks must delay no stop, and no timer. */
    static void warn(String text) {
        ForkJoinPool.commonPool().execute(() -> LOG.warn(text));
    }

    private List<JobCall> runsToAwait() {
        return calls.running().stream().filter(run -> !isClosing(run.thread())).toList();
    }

    /** Isn't interruptible, because a return releases the lease. */
    private synchronized void awaitWhile(BooleanSupplier condition) {
        boolean wasInterrupted = false;
        while (condition.getAsBoolean()) {
            try {
                time.waitOn(this, LEASE_CHECK_INTERVAL);
            } catch (InterruptedException e) {
                wasInterrupted = true;
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
