package dev.coordinator.spring;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.internal.LateCalls.LateCall;
import dev.coordinator.time.Time;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;

/** Pools of the {@link PrimaryOnly} methods: joins those that methods name, and passes each call to its pool. */
final class JobPools implements SmartLifecycle, ApplicationListener<ContextClosedEvent> {

    private final ApplicationMembership application;
    private final String applicationPool;
    private final Supplier<Set<String>> namedPools;
    private final ConfigurableApplicationContext context;
    private final EarlyCalls earlyCalls;
    private final SchedulerStart schedulerStart;
    private final Map<Method, MethodSettings> settings = new ConcurrentHashMap<>();
    private final Map<String, ApplicationMembership> others = new ConcurrentHashMap<>();
    /** Not static, because another application context in this process has pools of its own. */
    @SuppressWarnings("ThreadLocalUsage")
    private final ThreadLocal<@Nullable PrimaryRuns> innermost = new ThreadLocal<>();

    private volatile boolean running;

    /** @param namedPools called when the application has started */
    JobPools(
            ApplicationMembership application,
            String applicationPool,
            Supplier<Set<String>> namedPools,
            ConfigurableApplicationContext context,
            Time time) {
        this.application = application;
        this.applicationPool = applicationPool;
        this.namedPools = namedPools;
        this.context = context;
        this.earlyCalls = new EarlyCalls(time);
        this.schedulerStart = new SchedulerStart(time, this::holdsSchedulerBack);
    }

    /** Without a cluster, the start waits for the beans without a limit. */
    private boolean holdsSchedulerBack() {
        return application
                .startWait()
                .filter(wait -> application.isLocal() ? !wait.hasEnded() : wait.isPreparing())
                .isPresent();
    }

    @Nullable
    Object invoke(MethodInvocation call) throws Throwable {
        Method method = AopUtils.getMostSpecificMethod(
                call.getMethod(), AopUtils.getTargetClass(Objects.requireNonNull(call.getThis())));
        MethodSettings job = settingsOf(method);
        ApplicationMembership membership = membership(job.pool());
        boolean isRequest = job.handlesRequests() && !WebRequests.isCalledByScheduler();
        PrimaryRuns outer = innermost.get();
        boolean isNested = outer != null || application.runs().isInRun();
        Optional<Electability.Limit> limit =
                job.maxDuration().map(duration -> membership.electability().limit(PrimaryRuns.name(method), duration));
        Optional<LateCall> late = isNested
                ? Optional.empty()
                : earlyCalls.enter(method, isRequest, waitsOfCaller(membership), membership.runs());
        innermost.set(membership.runs());
        try {
            return membership
                    .runs()
                    .invoke(call, isRequest || isNested, () -> limit.ifPresent(Electability.Limit::start));
        } catch (NotPrimaryException e) {
            throw isRequest ? WebRequests.unavailable(e, method) : e;
        } finally {
            late.ifPresent(earlyCalls::leave);
            innermost.set(outer);
            if (limit.isPresent() && limit.get().end()) {
                membership.runs().markInterrupted();
                if (!isNested) {
                    Thread.interrupted(); // The thread continues with other work.
                }
            }
        }
    }

    /** The methods of all pools follow the beans of the application's own pool. */
    private List<StartWait> waitsOfCaller(ApplicationMembership pool) {
        return Stream.of(application, pool)
                .distinct()
                .flatMap(each -> each.startWait().stream())
                .filter(StartWait::delaysCaller)
                .toList();
    }

    /** Returns the epoch of the innermost method that runs in this thread. */
    Epoch currentEpoch() {
        return Objects.requireNonNullElse(innermost.get(), application.runs()).get();
    }

    ApplicationMembership membershipOf(Method method) {
        return membership(settingsOf(method).pool());
    }

    private MethodSettings settingsOf(Method method) {
        return settings.computeIfAbsent(method, key -> MethodSettings.of(key, context.getEnvironment()));
    }

    private ApplicationMembership membership(Optional<String> pool) {
        return pool.filter(name -> !name.equals(applicationPool))
                .map(name -> Optional.ofNullable(others.get(name)).orElseGet(() -> add(name)))
                .orElse(application);
    }

    /** Joins at once if the application runs: the type of a lazy bean may be unknown at the start. */
    private synchronized ApplicationMembership add(String pool) {
        ApplicationMembership membership = others.computeIfAbsent(pool, application::inPool);
        if (running && !membership.isRunning()) {
            membership.start();
        }
        return membership;
    }

    @Override
    public int getPhase() {
        return application.getPhase();
    }

    /** The listeners of the refresh find the role known, and the scheduler and the runners also find the work of the primary started. */
    @Override
    public void start() {
        StopOrder.declare(context.getBeanFactory(), application);
        joinAll();
        List<StartWait> waits = Stream.concat(Stream.of(application), others.values().stream())
                .flatMap(pool -> pool.startWait().stream())
                .toList();
        waits.forEach(StartWait::awaitRole);
        application
                .refresh()
                .beforeListeners(
                        context,
                        listeners -> application
                                .startWait()
                                .filter(wait -> wait.isPending() && listeners.useWorkOfPrimary())
                                .ifPresent(StartWait::awaitEnd));
        application.refresh().afterListeners(context, () -> {
            waits.forEach(StartWait::awaitPrimaryWork);
            schedulerStart.release();
        });
    }

    SchedulerStart schedulerStart() {
        return schedulerStart;
    }

    private synchronized void joinAll() {
        namedPools.get().forEach(pool -> membership(Optional.of(pool)));
        running = true;
        others.keySet().forEach(this::add);
    }

    /** Lazy beans have been created since the start. Spring stops its components after this event. */
    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        StopOrder.declare(context.getBeanFactory(), application);
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    @Override
    public void stop() {
        List<ApplicationMembership> joined;
        synchronized (this) {
            running = false;
            joined = List.copyOf(others.values());
        }
        joined.forEach(ApplicationMembership::stop);
        earlyCalls.clear();
    }

    @Override
    public boolean isRunning() {
        return running;
    }
}
