package dev.coordinator.spring;

import dev.coordinator.client.internal.StartQueue;
import dev.coordinator.time.Time;
import java.lang.reflect.Method;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

/**
 * One start of the application, in its one order: the role, the listeners of the refresh, the beans of the primary, and
 * then guarded calls and runners. Thread-safe.
 */
final class ApplicationStart {

    /** For each step. A listener may never return, or wait until this instance works as the primary. */
    static final Duration STEP_LIMIT = Duration.ofSeconds(10);

    /** The thread that creates the beans may wait for the caller. */
    static final Duration JOIN_LIMIT = Duration.ofMinutes(1);

    private static final Log LOG = LogFactory.getLog(ApplicationStart.class);

    private final Thread thread;
    private final Time time;
    private final StartQueue queue = new StartQueue();
    private volatile OptionalLong joinedNanos = OptionalLong.empty();
    private volatile boolean knowsRole;
    private volatile boolean haveListenersReturned;
    private volatile boolean isOver;

    /** @param thread starts the context, and calls the listeners of its refresh */
    ApplicationStart(Thread thread, Time time) {
        this.thread = thread;
        this.time = time;
    }

    /** Delays the start until the role is known in the pools that it has joined. */
    void awaitRole(List<ApplicationMembership> pools) {
        joinedNanos = OptionalLong.of(time.nanoTime());
        for (ApplicationMembership pool : pools) {
            if (pool.isSimulated()) {
                end(); // In the test kit, a wait would move the time.
            } else if (!pool.joined().orElseThrow().waitForRole()) {
                LOG.warn("the application starts as a standby of the pool " + pool.name() + ": no node has accepted"
                        + " its check-in yet. To run without a cluster, as in tests, set coordinator.enabled=false");
            }
        }
        // A listener of the refresh may call a guarded method, and needs the term for that.
        awaitWhile(
                STEP_LIMIT,
                () -> !isOver && pools.stream().anyMatch(pool -> pool.isBefore(ApplicationTerm.Stage.BEGUN)));
        knowsRole = true;
        signal();
    }

    /** Delays the beans of the primary. Some components are ready only after the refresh. */
    void awaitListeners() {
        if (!awaitWhile(STEP_LIMIT, () -> !haveListenersReturned)
                && !Thread.currentThread().isInterrupted()) {
            LOG.warn("the primary starts its work, although a listener of ContextRefreshedEvent has not returned in "
                    + STEP_LIMIT.toSeconds() + " s");
        }
    }

    /** Lets the beans of the primary start, and delays the runners until they have. Without a cluster, that has no limit. */
    void awaitBeans(List<ApplicationMembership> pools) {
        haveListenersReturned = true;
        signal();
        Duration limit = pools.getFirst().isLocal() ? ChronoUnit.FOREVER.getDuration() : STEP_LIMIT;
        BooleanSupplier isPreparing = () ->
                pools.stream().anyMatch(pool -> !pool.isSimulated() && pool.isBefore(ApplicationTerm.Stage.PREPARED));
        if (!awaitWhile(limit, isPreparing)) {
            LOG.warn("the application starts, although the start of a PrimaryLifecycle bean or a listener of"
                    + " LeaseGrantedEvent has not returned in " + STEP_LIMIT.toSeconds() + " s");
        }
    }

    /** Delays a call while the primary starts its beans, also in a later term. A bean may wait for the caller's thread. */
    void awaitBeansOf(ApplicationMembership pool) {
        if (pool.isStartingBeans()) {
            awaitWhile(StartQueue.LIMIT, pool::isStartingBeans);
        }
    }

    /** Whether the caller is a step of the start that precedes the beans, and so can't wait for them. */
    boolean isCallerBeforeBeans() {
        return !haveListenersReturned && thread.equals(Thread.currentThread());
    }

    /**
     * Delays a guarded call until it is its turn.
     *
     * @param isOrdered whether it also waits for the earlier calls of its method
     * @param isEarly whether the primary has yet to start what the call may need
     * @return the place of a call that has waited. Close it after the call
     * @throws NotPrimaryException if the application has not joined, and the call can't wait for that
     */
    Optional<StartQueue.Place> awaitTurn(Method method, boolean isOrdered, BooleanSupplier isEarly) {
        if (isOver() || (knowsRole && isCallerBeforeBeans())) {
            return Optional.empty();
        }
        Optional<StartQueue.Place> place = queue.enter(isOrdered ? method : new Object(), delays(isEarly));
        if (place.isEmpty()) {
            return place;
        }
        if (isCallerBeforeBeans() || !awaitWhile(JOIN_LIMIT, () -> joinedNanos.isEmpty() && !isOver)) {
            place.get().close();
            throw new NotPrimaryException(PrimaryRuns.name(method) + " was not run, because the application joins its"
                    + " pool only at the end of its start. Call it from an @EventListener for LeaseGrantedEvent");
        }
        CompletableFuture<Void> turn = place.get().turn();
        var _ = turn.thenRunAsync(this::signal);
        awaitWhile(StartQueue.LIMIT, () -> !isOver() && (delays(isEarly) || !turn.isDone()));
        return place;
    }

    /** Whether a call that comes now would have to wait. */
    boolean delays(BooleanSupplier isEarly) {
        return !isOver() && (!knowsRole || isEarly.getAsBoolean());
    }

    private boolean isOver() {
        if (!isOver
                && joinedNanos.isPresent()
                && time.since(joinedNanos.getAsLong()).compareTo(StartQueue.LIMIT) >= 0) {
            end();
        }
        return isOver;
    }

    /** No call waits from now on. */
    void end() {
        isOver = true;
        queue.dissolve();
        signal();
    }

    /** Lets the waiting threads check their conditions. */
    synchronized void signal() {
        notifyAll();
    }

    /** Returns whether the condition has ended. An interrupt ends the wait, and stays set. */
    private synchronized boolean awaitWhile(Duration limit, BooleanSupplier condition) {
        long begin = time.nanoTime();
        while (condition.getAsBoolean()) {
            if (time.since(begin).compareTo(limit) >= 0) {
                return false;
            }
            try {
                time.waitOn(this, PrimaryRuns.LEASE_CHECK_INTERVAL);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
        }
        return true;
    }
}
