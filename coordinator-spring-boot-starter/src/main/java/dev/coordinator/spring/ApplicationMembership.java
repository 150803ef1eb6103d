package dev.coordinator.spring;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.Member;
import dev.coordinator.client.MemberRole;
import dev.coordinator.client.Membership;
import dev.coordinator.client.PrimaryListener;
import dev.coordinator.client.StandbyReason;
import dev.coordinator.client.internal.SimulatedClient.MaybeSimulated;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;
import org.springframework.util.ClassUtils;

/**
 * Membership of this application in a pool. It joins when the application has started and leaves before anything
 * stops, and starts and stops whatever runs on the primary only.
 */
final class ApplicationMembership implements SmartLifecycle, DisposableBean, PrimaryListener {

    private static final Log LOG = LogFactory.getLog(ApplicationMembership.class);
    /** How long a run after an initial delay waits for the listeners of the grant, which may work for the whole term. */
    static final Duration MAX_LISTENER_WAIT = Duration.ofSeconds(30);

    private static final Duration LONG_STOP = Duration.ofSeconds(10);

    private final Supplier<Member> member;
    private final Optional<BiFunction<Member, PrimaryListener, Membership>> pool;
    private final Duration stopTimeout;
    private final ObjectProvider<PrimaryLifecycle> beans;
    private final ApplicationEventPublisher events;
    private final ContextRefresh refresh;
    private final Time time;
    private final PrimaryRuns runs;
    private volatile Electability electability;

    /** Beans whose start has returned, the last one first. */
    private final Deque<PrimaryLifecycle> started = new ConcurrentLinkedDeque<>();

    /** Names of the beans and listeners whose start or stop has not returned. */
    private final Queue<String> unfinished = new ConcurrentLinkedQueue<>();

    private volatile boolean stopping;
    private volatile boolean isDestroyed;
    /** False if the context has run before, and no node has responded to it. */
    private volatile boolean expectsCluster = true;

    private volatile Optional<StartWait> startWait = Optional.empty();
    private volatile Optional<Epoch> latest = Optional.empty();
    private volatile Optional<Thread> starting = Optional.empty();
    private volatile Optional<Thread> keepAlive = Optional.empty();
    private volatile Optional<StandaloneClient> standalone = Optional.empty();
    private Optional<Membership> joined = Optional.empty();

    /**
     * @param member called when the application has started, because only then the port of its web server is known
     * @param pool joins the pool; empty with {@code coordinator.enabled=false}
     */
    ApplicationMembership(
            Supplier<Member> member,
            Optional<BiFunction<Member, PrimaryListener, Membership>> pool,
            Duration stopTimeout,
            ObjectProvider<PrimaryLifecycle> beans,
            ApplicationEventPublisher events,
            ContextRefresh refresh,
            Time time) {
        this.member = member;
        this.pool = pool;
        this.stopTimeout = stopTimeout;
        this.beans = beans;
        this.events = events;
        this.refresh = refresh;
        this.time = time;
        this.runs = new PrimaryRuns(this::holds, time);
        this.electability = new Electability(Optional::empty, time);
    }

    /** Returns a membership of the same instance in another pool. It runs methods only: no beans, and no events. */
    ApplicationMembership inPool(String name) {
        return new ApplicationMembership(
                () -> member.get().inPool(name),
                pool,
                stopTimeout,
                new StaticListableBeanFactory().getBeanProvider(PrimaryLifecycle.class),
                event -> {},
                ContextRefresh.ended(time),
                time);
    }

    Electability electability() {
        return electability;
    }

    PrimaryRuns runs() {
        return runs;
    }

    synchronized Optional<Membership> joined() {
        return joined;
    }

    /** The last phase to start and the first one to stop: the lease is handed over while the web server still works. */
    @Override
    public int getPhase() {
        return Integer.MAX_VALUE;
    }

    @Override
    public void start() {
        refresh.begin();
        Membership membership;
        synchronized (this) { // Callbacks wait until the membership is known.
            Member self = member.get();
            standalone = isLocal() ? Optional.of(new StandaloneClient(time)) : Optional.empty();
            membership = pool.orElseGet(() -> standalone.orElseThrow()::join).apply(self, this);
            // Without a cluster, no other instance could take over from one that is unelectable.
            electability = new Electability(() -> isLocal() ? Optional.empty() : Optional.of(membership), time);
            boolean waits = expectsCluster && !(membership instanceof MaybeSimulated client && client.isSimulated());
            startWait = waits ? Optional.of(new StartWait(membership, runs, refresh, time)) : Optional.empty();
            joined = Optional.of(membership);
        }
        if (beans.stream().findAny().isPresent()) {
            keepProcessAlive();
        }
        if (isLocal()) {
            Epoch epoch = standalone.orElseThrow().awaitFirstGrant();
            beginTerm(epoch);
            refresh.whenOpen(() -> startAll(epoch));
        } else {
            Member self = membership.member();
            LOG.info("joining the pool " + self.pool() + " as " + self.instanceId());
        }
    }

    /** Empty in the test kit, where a wait would move the time, and at a restart that expects no cluster. */
    Optional<StartWait> startWait() {
        return startWait;
    }

    ContextRefresh refresh() {
        return refresh;
    }

    /** A standby whose work is in a {@link PrimaryLifecycle} may have no other thread that isn't a daemon. */
    private void keepProcessAlive() {
        Thread thread = new Thread(
                () -> {
                    while (!Thread.interrupted()) {
                        LockSupport.park();
                    }
                },
                "coordinator-keep-alive");
        thread.setDaemon(false);
        thread.start();
        keepAlive = Optional.of(thread);
    }

    /** Spring may destroy the beans of a failed start without stopping them. */
    @Override
    public void destroy() {
        isDestroyed = true;
        keepAlive.ifPresent(Thread::interrupt);
    }

    @Override
    public void stop() {
        joined().ifPresent(membership -> {
            expectsCluster = membership.isRegistered();
            runs.close(() -> standalone.ifPresentOrElse(StandaloneClient::close, membership::close));
            // The client logs the end of the lease, but Java's own logging is off while the process ends.
            LOG.info("left the pool " + membership.member().pool());
        });
        synchronized (this) {
            joined = Optional.empty();
        }
        keepAlive.ifPresent(Thread::interrupt);
    }

    @Override
    public boolean isRunning() {
        return joined().isPresent();
    }

    /**
     * Returns when everything has started, or as soon as this instance has to stop: the client calls {@link #onStandby}
     * only after that.
     */
    @Override
    public void onPrimary(Epoch epoch) {
        beginTerm(epoch);
        if (isLocal()) {
            startAll(epoch); // This lease never expires.
            return;
        }
        Thread thread = thread("coordinator-start-" + epoch, () -> startAll(epoch));
        try {
            thread.start();
        } catch (OutOfMemoryError e) {
            startFailed(epoch, e); // The process can't create a thread at the moment.
            return;
        }
        starting = Optional.of(thread);
        BooleanSupplier isPrimary = () -> holds(epoch)
                && joined().filter(membership -> membership.status().role() == MemberRole.PRIMARY)
                        .isPresent();
        awaitWhile(thread, () -> isPrimary.getAsBoolean() && !runs.isUnpreparedAfter(MAX_LISTENER_WAIT));
        if (runs.isUnpreparedAfter(MAX_LISTENER_WAIT)) {
            runs.markPrepared(epoch);
            runs.takeDelayed().forEach(Runnable::run);
            LOG.warn("epoch=" + epoch + " a listener of LeaseGrantedEvent has not returned in "
                    + MAX_LISTENER_WAIT.toSeconds()
                    + " s: scheduled runs that were due at the start or on the standby still wait for it");
            awaitWhile(thread, isPrimary);
        }
    }

    private void beginTerm(Epoch epoch) {
        latest = Optional.of(epoch);
        stopping = false;
    }

    private void startAll(Epoch epoch) {
        runs.callIn(epoch, () -> {
            try {
                refresh.awaitOpen();
                startBeans(epoch);
            } catch (InterruptedException | RuntimeException | Error e) {
                startFailed(epoch, e);
            }
            startWait.ifPresent(StartWait::end);
            if (!mayStart(epoch)) {
                stopStarted(epoch).forEach(this::await); // The last bean started when others already stopped.
            }
        });
    }

    private void startBeans(Epoch epoch) {
        if (!mayStart(epoch)) {
            return;
        }
        refresh.readyRegistries();
        if (refresh.isOverdue()) {
            LOG.warn("epoch=" + epoch + " the primary starts its work, although a listener of ContextRefreshedEvent has"
                    + " not returned in " + ContextRefresh.LIMIT.toSeconds() + " s");
        }
        for (PrimaryLifecycle bean : beans.orderedStream().toList()) {
            if (!mayStart(epoch)) {
                return;
            }
            try {
                runNamed(name(bean, "start"), () -> bean.start(epoch));
            } finally {
                started.push(bean);
            }
        }
        if (runs.admit(epoch, this::mayStart)) {
            runNamed("a listener of LeaseGrantedEvent", () -> events.publishEvent(new LeaseGrantedEvent(epoch)));
            runs.markPrepared(epoch);
            runs.takeDeferred().forEach(Runnable::run);
        }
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

    private void startFailed(Epoch epoch, Throwable failure) {
        if (!mayStart(epoch)) {
            LOG.info("epoch=" + epoch + " the start has ended, because this instance has to stop: " + failure);
            return;
        }
        String consequence = isLocal() ? "but stays primary, because coordinator.enabled=false" : "releasing the lease";
        LOG.error("epoch=" + epoch + " the application can't start as primary, " + consequence, failure);
        if (!isLocal()) {
            joined().ifPresent(membership -> membership.releaseAfterFailure(epoch, failure));
        }
    }

    /** Returns when everything has stopped. Then the client releases the lease. */
    @Override
    public void onStandby(StandbyReason reason) {
        Epoch epoch = latest.orElseThrow();
        Future<?> warning = time.schedule(
                LONG_STOP,
                () -> thread("coordinator-long-stop", () -> warnOfLongStop(epoch))
                        .start());
        try {
            stopAll(epoch, reason);
        } finally {
            warning.cancel(false);
        }
    }

    private void warnOfLongStop(Epoch epoch) {
        List<String> names = Stream.concat(runs.names().stream(), unfinished.stream())
                .distinct()
                .toList();
        if (!names.isEmpty()) {
            LOG.warn("epoch=" + epoch + " has had to stop for 10 s, but waits for " + String.join(", ", names));
        }
    }

    private void stopAll(Epoch epoch, StandbyReason reason) {
        stopping = true;
        starting.filter(thread -> !runs.isClosing(thread)).ifPresent(Thread::interrupt);
        List<String> interrupted = runs.stop(stopTimeout);
        List<Thread> stops = new ArrayList<>();
        if (!interrupted.isEmpty()) {
            String methods = String.join(", ", interrupted);
            stops.add(stop(epoch, () -> LOG.warn("epoch=" + epoch + " interrupted " + methods + ", which must stop")));
        }
        stops.addAll(stopStarted(epoch));
        starting.ifPresent(thread -> awaitWhile(thread, () -> holds(epoch)));
        stops.add(stop(
                epoch,
                () -> runNamed(
                        "a listener of LeaseLostEvent", () -> events.publishEvent(new LeaseLostEvent(epoch, reason)))));
        starting.ifPresent(this::await);
        stops.forEach(this::await);
        runs.awaitEnd();
    }

    /** Stops the beans in reverse order. Returns the threads of those that have not stopped by the end of the lease. */
    private List<Thread> stopStarted(Epoch epoch) {
        List<Thread> stops = new ArrayList<>();
        for (PrimaryLifecycle bean = started.poll(); bean != null; bean = started.poll()) {
            stops.add(stopBean(epoch, bean));
        }
        return stops;
    }

    private Thread stopBean(Epoch epoch, PrimaryLifecycle bean) {
        return stop(epoch, () -> runNamed(name(bean, "stop"), bean::stop));
    }

    /**
     * Stops a part of the application on its own thread, and waits for that while the lease is held. After the end of the
     * lease, no part may wait for another one, or for a log that blocks.
     */
    private Thread stop(Epoch epoch, Runnable part) {
        Runnable stop = () -> runs.callIn(epoch, () -> logFailure(part));
        Thread thread = thread("coordinator-stop-" + epoch, stop);
        try {
            thread.start();
        } catch (OutOfMemoryError e) {
            stop.run(); // The process can't create a thread at the moment.
        }
        awaitWhile(thread, () -> holds(epoch));
        return thread;
    }

    private static Thread thread(String name, Runnable job) {
        Thread thread = new Thread(job, name);
        thread.setDaemon(true);
        return thread;
    }

    private void await(Thread thread) {
        awaitWhile(thread, () -> true);
    }

    /** Isn't interruptible, because a return releases the lease. */
    private void awaitWhile(Thread thread, BooleanSupplier condition) {
        boolean interrupted = false;
        while (thread.isAlive() && !runs.isClosing(thread) && condition.getAsBoolean()) {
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

    private static void logFailure(Runnable stop) {
        try {
            stop.run();
        } catch (RuntimeException | Error e) {
            LOG.error("a part of the application failed to stop, and may still act as primary", e);
        }
    }

    /** Whether {@code coordinator.enabled} is false. */
    boolean isLocal() {
        return pool.isEmpty();
    }

    private boolean mayStart(Epoch epoch) {
        return !stopping && !isDestroyed && holds(epoch);
    }

    private boolean holds(Epoch epoch) {
        return joined().map(Membership::fencingToken)
                .filter(token -> token.isPresent() && token.getAsLong() == epoch.number())
                .isPresent();
    }
}
