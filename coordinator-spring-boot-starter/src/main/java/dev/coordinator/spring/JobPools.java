package dev.coordinator.spring;

import dev.coordinator.client.Member;
import dev.coordinator.time.Time;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.ResolvableType;

/**
 * Pools of the application: its own, and those that methods name. It joins them when the application has started, and
 * leaves them before anything else stops.
 */
final class JobPools implements SmartLifecycle, DisposableBean, ApplicationListener<ContextClosedEvent> {

    /** The bean that calls {@link #finishShutdown} when Spring destroys it. */
    static final String END_OF_SHUTDOWN = "coordinatorEndOfShutdown";

    private final ApplicationMembership application;
    private final Function<String, ApplicationMembership> newPool;
    private final Supplier<Set<String>> namedPools;
    private final Supplier<Member> member;
    private final ConfigurableApplicationContext context;
    private final Time time;
    private final Map<String, ApplicationMembership> others = new ConcurrentHashMap<>();

    private volatile ApplicationStart start;
    private volatile boolean running;
    private boolean hasRun;
    private Optional<String> unelectable = Optional.empty();
    private volatile Optional<Thread> keepAlive = Optional.empty();

    /** The suppliers are called when the application has started: only then the port of its web server is known. */
    JobPools(
            ApplicationMembership application,
            Function<String, ApplicationMembership> newPool,
            Supplier<Set<String>> namedPools,
            Supplier<Member> member,
            ConfigurableApplicationContext context,
            ApplicationStart start,
            Time time) {
        this.application = application;
        this.newPool = newPool;
        this.namedPools = namedPools;
        this.member = member;
        this.context = context;
        this.start = start;
        this.time = time;
    }

    ApplicationMembership application() {
        return application;
    }

    ApplicationStart latestStart() {
        return start;
    }

    /** Returns the pool of the application first. */
    List<ApplicationMembership> all() {
        return Stream.concat(Stream.of(application), others.values().stream()).toList();
    }

    /** @param pool empty for that of the application */
    ApplicationMembership get(Optional<String> pool) {
        String name = pool.orElse(application.name());
        return name.equals(application.name())
                ? application
                : Objects.requireNonNullElseGet(others.get(name), () -> add(name));
    }

    /** Joins at once if the application runs: the type of a lazy bean may be unknown at the start. */
    private synchronized ApplicationMembership add(String name) {
        ApplicationMembership pool = others.computeIfAbsent(name, newPool);
        if (running && pool.joined().isEmpty()) {
            pool.join(member.get(), start);
            declare(pool);
        }
        return pool;
    }

    /** Whether the primary has yet to reach this stage. The methods of all pools follow the beans of the application. */
    boolean isBefore(ApplicationTerm.Stage stage, ApplicationMembership pool) {
        return application.isBefore(stage) || pool.isBefore(stage);
    }

    /** @param reason why the instance must not be primary of any pool; empty if it may be */
    synchronized void declareUnelectable(Optional<String> reason) {
        unelectable = reason;
        all().forEach(this::declare);
    }

    /** Without a cluster, no other instance could take over. */
    private void declare(ApplicationMembership pool) {
        if (!pool.isLocal()) {
            pool.joined()
                    .ifPresent(
                            membership -> unelectable.ifPresentOrElse(membership::unelectable, membership::electable));
        }
    }

    /** The last phase to start and the first one to stop: the lease is handed over while the web server still works. */
    @Override
    public int getPhase() {
        return Integer.MAX_VALUE;
    }

    @Override
    public void start() {
        boolean isRestart = hasRun;
        hasRun = true;
        if (isRestart) {
            finishShutdown();
            start = new ApplicationStart(Thread.currentThread(), time);
        }
        StopOrder.declare(context.getBeanFactory(), getPhase());
        joinAll();
        if (hasBeans()) {
            keepProcessAlive();
        }
        start.awaitRole(all());
        if (isRestart) {
            start.awaitBeans(all()); // A restart has no refresh.
        } else {
            afterListenersOfTheRefresh(() -> start.awaitBeans(all()));
        }
    }

    boolean hasBeans() {
        return context.getBeanNamesForType(PrimaryLifecycle.class).length > 0;
    }

    private synchronized void joinAll() {
        namedPools.get().forEach(pool -> get(Optional.of(pool)));
        unelectable = Optional.empty();
        application.join(member.get(), start);
        running = true;
        others.keySet().forEach(this::add);
    }

    /** Of the listeners without an order, the one that is added last is called last. Lazy ones must exist before. */
    private void afterListenersOfTheRefresh(Runnable action) {
        context.getBeanProvider(
                        ResolvableType.forClassWithGenerics(ApplicationListener.class, ContextRefreshedEvent.class))
                .forEach(listener -> {});
        context.addApplicationListener(new ApplicationListener<ContextRefreshedEvent>() {
            @Override
            public void onApplicationEvent(ContextRefreshedEvent event) {
                if (event.getApplicationContext().equals(context)) {
                    action.run();
                }
            }

            @Override
            public boolean supportsAsyncExecution() {
                return false;
            }
        });
    }

    /** A standby whose work is in a {@link PrimaryLifecycle} may have no other thread that isn't a daemon. */
    private void keepProcessAlive() {
        Thread thread = Thread.ofPlatform()
                .name("coordinator-keep-alive")
                .daemon(false)
                .start(() -> {
                    while (!Thread.interrupted()) {
                        LockSupport.park();
                    }
                });
        keepAlive = Optional.of(thread);
    }

    /** Lazy beans have been created since the start. Spring stops its components after this event. */
    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        StopOrder.declare(context.getBeanFactory(), getPhase());
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    /** Leaves all pools at the same time. The test kit runs its simulation on the calling thread, so there they take turns. */
    @Override
    public void stop() {
        synchronized (this) {
            running = false;
        }
        all().forEach(pool -> pool.runs().close());
        start.end();
        List<Thread> leaving = new ArrayList<>();
        for (ApplicationMembership pool : others.values()) {
            if (pool.isSimulated()) {
                pool.leave();
            } else {
                Thread thread = ApplicationTerm.thread("coordinator-leave", pool::leave);
                thread.start();
                leaving.add(thread);
            }
        }
        application.leave();
        leaving.forEach(thread -> ApplicationTerm.awaitWhile(thread, () -> true, time));
        if (all().stream().anyMatch(pool -> pool.joined().isPresent())) {
            context.getBean(ApplicationExecutors.class).endBefore(END_OF_SHUTDOWN);
        }
        keepAlive.ifPresent(Thread::interrupt);
    }

    /** Leaves the pools that still wait for the work of an interrupted run. */
    void finishShutdown() {
        long begin = time.nanoTime();
        all().forEach(pool -> pool.finishLeave(begin));
        all().forEach(ApplicationMembership::awaitLeft);
    }

    /** Spring may destroy the beans of a failed start without stopping them. */
    @Override
    public void destroy() {
        all().forEach(pool -> pool.runs().close());
        start.end();
        keepAlive.ifPresent(Thread::interrupt);
    }

    @Override
    public boolean isRunning() {
        return running;
    }
}
