package dev.coordinator.spring;

import static dev.coordinator.spring.ApplicationStart.STEP_LIMIT;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Member;
import dev.coordinator.client.internal.ClientTime;
import dev.coordinator.client.internal.PlatformLeave;
import dev.coordinator.spring.ApplicationStart.StartStep;
import dev.coordinator.spring.ApplicationTerm.Stage;
import dev.coordinator.spring.ApplicationTerm.TermParts;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.NamedBeanHolder;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ApplicationContextEvent;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.ResolvableType;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;
import org.springframework.util.function.SingletonSupplier;

/**
 * Pools in which the application has work. It joins them when the application has started, and begins to leave them before
 * anything else stops. Thread-safe.
 */
final class JobPools implements SmartLifecycle, DisposableBean {

    static final String NAME = "coordinatorJobPools";

    /** The last phase to start, and the first one to stop. */
    static final int PHASE = Integer.MAX_VALUE;

    /** How long a run may take to end, after Spring has shut its executors down. */
    static final Duration CLEANUP_LIMIT = Duration.ofSeconds(5);

    private static final Duration DEFAULT_PHASE_TIMEOUT = Duration.ofSeconds(30);
    private static final Log LOG = LogFactory.getLog(JobPools.class);

    private final ConfigurableApplicationContext context;
    private final Supplier<Coordinator> client;
    private final boolean isLocal;
    private final Supplier<Member> member;
    private final ApplicationStart start;
    private final Waits waits;
    private final Time time;
    private final ApplicationMembership application;
    private final Map<String, ApplicationMembership> pools = new ConcurrentHashMap<>();

    private volatile boolean isRunning;
    private volatile boolean isLeaving;
    private Optional<String> unelectable = Optional.empty();
    private volatile CompletableFuture<Void> left = CompletableFuture.completedFuture(null);

    JobPools(
            CoordinatorProperties properties,
            ConfigurableApplicationContext context,
            ApplicationStart start,
            Waits waits) {
        this.context = context;
        this.start = start;
        this.waits = waits;
        time = CoordinatorAutoConfiguration.timeOf(context);
        isLocal = !properties.enabled();
        client = SingletonSupplier.of(this::findClient)::obtain;
        // The port of the web server is known only when that has started.
        member = SingletonSupplier.of(() -> ClientSettings.member(properties, context.getEnvironment()))::obtain;
        TermParts parts = new TermParts(
                this::awaitListenersOfTheRefresh,
                () -> context.getBeanProvider(PrimaryLifecycle.class)
                        .orderedStream()
                        .toList(),
                context.getBean(LeaseListeners.class)::publish);
        application = new ApplicationMembership(
                ClientSettings.pool(properties, context.getEnvironment()), isLocal, parts, waits, time);
    }

    /** Called at the first join, because the bean that declares the client may itself have work in a pool. */
    private Coordinator findClient() {
        if (isLocal) {
            return ClientTime.standaloneBuilder(time).connect();
        }
        NamedBeanHolder<Coordinator> bean = context.getBeanFactory().resolveNamedBean(Coordinator.class);
        context.getBeanFactory().registerDependentBean(bean.getBeanName(), NAME);
        return bean.getBeanInstance();
    }

    /** Returns the application's own pool, which it joins only if it has work there. */
    ApplicationMembership application() {
        return application;
    }

    List<ApplicationMembership> all() {
        return List.copyOf(pools.values());
    }

    /**
     * Returns a pool for work, and joins it if that is its first: the start may not show a lazy bean.
     *
     * @param named empty for the pool of the application
     */
    ApplicationMembership get(Optional<String> named) {
        String name = named.orElse(application.name());
        ApplicationMembership pool = pools.get(name);
        if (pool == null) {
            pool = add(name);
            awaitRole(pool);
        }
        return pool;
    }

    private synchronized ApplicationMembership add(String name) {
        return pools.computeIfAbsent(name, _ -> {
            // The methods of other pools follow the beans of the application.
            TermParts parts = new TermParts(
                    () -> start.await(StartStep.BEANS_STARTED, STEP_LIMIT.multipliedBy(2)), List::of, _ -> {});
            ApplicationMembership pool = name.equals(application.name())
                    ? application
                    : new ApplicationMembership(name, isLocal, parts, waits, time);
            if (isJoined()) {
                join(pool);
            }
            return pool;
        });
    }

    private boolean isJoined() {
        return isRunning && !isLeaving;
    }

    private void join(ApplicationMembership pool) {
        pool.join(client.get(), member.get());
        unelectable.ifPresent(pool.joined().orElseThrow()::unelectable);
    }

    /** @param reason why the instance must not be primary of any pool; empty if it may be */
    synchronized void declareUnelectable(Optional<String> reason) {
        unelectable = reason;
        all().forEach(pool -> pool.joined()
                .ifPresent(membership -> reason.ifPresentOrElse(membership::unelectable, membership::electable)));
    }

    /** Whether {@code coordinator.enabled} is false. */
    boolean isLocal() {
        return isLocal;
    }

    boolean hasBeans() {
        return context.getBeanNamesForType(PrimaryLifecycle.class).length > 0;
    }

    private boolean hasBeansOrListeners() {
        return hasBeans() || context.getBean(LeaseListeners.class).exist();
    }

    /** A shutdown that has only runs to wait for shares the phase of the scheduler. */
    @Override
    public int getPhase() {
        return isRunning && isLeaving ? ExecutorConfigurationSupport.DEFAULT_PHASE : PHASE;
    }

    @Override
    public void start() {
        boolean isRestart = isLeaving;
        if (isRestart) {
            finishLeave();
            start.beginAgain();
        }
        StopOrder.declare(context.getBeanFactory());
        joinAll();
        all().forEach(this::awaitRole);
        start.reach(StartStep.JOINED);
        if (isRestart) {
            awaitBeans(); // A restart has no refresh.
        } else {
            createListenersOfTheRefresh();
            afterOtherListeners(ContextRefreshedEvent.class, this::awaitBeans);
            afterOtherListeners(ContextClosedEvent.class, this::beginShutdown);
        }
    }

    private synchronized void joinAll() {
        var _ = member.get(); // A wrong setting fails each start, also one without work.
        if (isLocal) {
            LOG.warn(
                    "coordinator.enabled=false: this instance always acts as primary. Use this for local development only");
        }
        if (isLocal
                || hasBeansOrListeners()
                || context.getBeanFactory().getDependentBeans(MembershipBean.NAME).length > 0) {
            add(application.name());
        }
        // The pool of a @Scheduled method is added with its task, which it may lack on this instance.
        PrimaryOnlyPostProcessor wrappers = context.getBean(PrimaryOnlyPostProcessor.class);
        wrappers.methods()
                .filter(method -> !method.isScheduled() || method.handlesRequests() || wrappers.hasOtherScheduling())
                .forEach(method -> add(method.pool().orElse(application.name())));
        if (!pools.containsKey(application.name())) {
            LOG.info("doesn't join the pool " + application.name() + ", because this instance has no work there");
        }
        unelectable = Optional.empty();
        all().forEach(this::join);
        isLeaving = false;
        isRunning = true;
        left = new CompletableFuture<>();
        // A standby may have no other thread that isn't a daemon: the scheduler gets a job only when that runs.
        if (hasBeans() || all().stream().anyMatch(ApplicationMembership::hasJobs)) {
            Thread.ofPlatform().name("coordinator-keep-alive").daemon(false).start(left::join);
        }
    }

    /** In the test kit, a wait would move the time. */
    private void awaitRole(ApplicationMembership pool) {
        if (isJoined() && !pool.isSimulated() && !pool.joined().orElseThrow().waitForRole()) {
            LOG.warn("the application starts as a standby of the pool " + pool.name() + ": no node has accepted"
                    + " its check-in yet. To run without a cluster, as in tests, set coordinator.enabled=false");
        }
    }

    private void awaitListenersOfTheRefresh() {
        if (!start.await(StartStep.REFRESHED, STEP_LIMIT)) {
            LOG.warn("the primary starts its work, although a listener of ContextRefreshedEvent has not returned in "
                    + STEP_LIMIT.toSeconds() + " s");
        }
    }

    /** Lets the beans of the primary start, and delays the runners until they have. Without a cluster, that has no limit. */
    private void awaitBeans() {
        start.reach(StartStep.REFRESHED);
        Duration limit = isLocal ? ChronoUnit.FOREVER.getDuration() : STEP_LIMIT;
        if (!waits.awaitWhile(limit, () -> application.isBefore(Stage.PREPARED))) {
            LOG.warn("the application starts, although the start of a PrimaryLifecycle bean or a listener of"
                    + " LeaseGrantedEvent has not returned in " + STEP_LIMIT.toSeconds() + " s");
        }
        start.reach(StartStep.BEANS_STARTED);
    }

    /** A lazy listener would be called after ours. */
    private void createListenersOfTheRefresh() {
        context.getBeanProvider(
                        ResolvableType.forClassWithGenerics(ApplicationListener.class, ContextRefreshedEvent.class))
                .forEach(listener -> {});
    }

    /** Of the listeners without an order, the one that is added last is called last. */
    private void afterOtherListeners(Class<? extends ApplicationContextEvent> type, Runnable action) {
        context.addApplicationListener(new ApplicationListener<ApplicationContextEvent>() {
            @Override
            public void onApplicationEvent(ApplicationContextEvent event) {
                if (type.isInstance(event) && event.getApplicationContext().equals(context)) {
                    action.run();
                }
            }

            @Override
            public boolean supportsAsyncExecution() {
                return false;
            }
        });
    }

    /** Spring stops its components after this. */
    private void beginShutdown() {
        StopOrder.declare(context.getBeanFactory()); // Lazy beans have been created since the start.
        if (!hasBeansOrListeners()) {
            beginLeave();
        }
    }

    /** Runs alone share the timeout of Spring's scheduler. The leases are held beyond it, until {@link #destroy}. */
    @Override
    public void stop(Runnable callback) {
        if (isLeaving) {
            isRunning = false;
            var _ = left.thenRun(callback);
        } else {
            stop();
            callback.run();
        }
        if (context.isClosed() && !left.isDone()) {
            StopOrder.destroyExecutorsFirst(context.getBeanFactory());
        }
    }

    /** Blocks, because Spring stops the components of the beans as soon as this returns. */
    @Override
    public void stop() {
        beginLeave();
        isRunning = false;
        Duration limit = Binder.get(context.getEnvironment())
                .bind("spring.lifecycle.timeout-per-shutdown-phase", Duration.class)
                .orElse(DEFAULT_PHASE_TIMEOUT);
        waits.awaitWhile(limit, () -> !left.isDone());
    }

    private void beginLeave() {
        start.reach(StartStep.BEANS_STARTED);
        List<ApplicationMembership> joined;
        synchronized (this) {
            if (!isJoined()) {
                return;
            }
            isLeaving = true;
            joined = all(); // A pool that is added later isn't joined.
        }
        CompletableFuture<Void> ending = left;
        var _ = CompletableFuture.allOf(
                        joined.stream().map(ApplicationMembership::leave).toArray(CompletableFuture<?>[]::new))
                .whenComplete((_, failure) -> {
                    if (failure != null) {
                        LOG.warn("can't leave a pool", failure);
                    }
                    ending.complete(null);
                    waits.signal();
                });
    }

    /** Spring may destroy the beans of a failed start without stopping them. */
    @Override
    public void destroy() {
        beginLeave();
        finishLeave();
        if (isLocal) {
            client.get().close();
        }
    }

    /** Gives the work its last time. If it still runs then, its lease expires. */
    private void finishLeave() {
        if (!waits.awaitWhile(CLEANUP_LIMIT, () -> !left.isDone())) {
            all().forEach(pool -> pool.joined().ifPresent(membership -> ((PlatformLeave) membership).abandon()));
            waits.awaitWhile(CLEANUP_LIMIT, () -> !left.isDone());
            left.complete(null);
        }
    }

    @Override
    public boolean isRunning() {
        return isRunning;
    }
}
