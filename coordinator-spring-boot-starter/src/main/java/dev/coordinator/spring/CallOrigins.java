package dev.coordinator.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.context.event.SmartApplicationListener;
import org.springframework.context.support.AbstractApplicationContext;

/**
 * What has led to the call of a {@link PrimaryOnly} method. A standby skips the call only if each instance gets it: a tick
 * of a scheduler, an event, or the start. Thread-safe.
 */
final class CallOrigins implements BeanFactoryPostProcessor, SmartApplicationListener {

    private static final ThreadLocal<@Nullable CallCause> CURRENT = new ThreadLocal<>();

    private final Thread startingThread = Thread.currentThread();
    private volatile boolean callsRunners;

    private enum CallCause {
        TICK,
        EVENT
    }

    /** Returns the thread that refreshes the context. Spring creates this bean on it, before those of the application. */
    Thread startingThread() {
        return startingThread;
    }

    static void runAsTick(Runnable task) {
        runAs(CallCause.TICK, task);
    }

    private static void runAs(CallCause origin, Runnable task) {
        if (CURRENT.get() != null) {
            task.run();
            return;
        }
        CURRENT.set(origin);
        try {
            task.run();
        } finally {
            CURRENT.remove();
        }
    }

    /** Whether this thread runs a {@code @Scheduled} method, or a task of a {@code SchedulingConfigurer}. */
    static boolean isTick() {
        return CURRENT.get() == CallCause.TICK;
    }

    /** The thread of an {@code @Async} method doesn't show its caller. */
    boolean isTick(MethodSettings method) {
        if (method.isAsync()) {
            return method.isScheduled() && !method.hasCron(); // The runs of a cron method reach only the primary.
        }
        return isTick();
    }

    /** A listener may be called on another thread, or after a commit. */
    boolean isEvent(MethodSettings method) {
        return CURRENT.get() == CallCause.EVENT || method.isListener();
    }

    /** Whether the caller is a runner, or a listener of the application's start. */
    boolean isStart() {
        return callsRunners && startingThread.equals(Thread.currentThread());
    }

    /** Adds the multicaster that Spring would create, and marks its listeners. The application's own one is kept. */
    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        String name = AbstractApplicationContext.APPLICATION_EVENT_MULTICASTER_BEAN_NAME;
        if (!beans.containsLocalBean(name)) {
            beans.registerSingleton(name, new SimpleApplicationEventMulticaster(beans) {
                @Override
                protected void invokeListener(ApplicationListener<?> listener, ApplicationEvent event) {
                    runAs(CallCause.EVENT, () -> super.invokeListener(listener, event));
                }
            });
        }
    }

    @Override
    public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
        return type == ApplicationStartedEvent.class || type == AvailabilityChangeEvent.class;
    }

    /** Spring Boot calls the runners between these two events. */
    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        if (event instanceof ApplicationStartedEvent) {
            callsRunners = true;
        } else if (event instanceof AvailabilityChangeEvent<?> change
                && change.getState() == ReadinessState.ACCEPTING_TRAFFIC) {
            callsRunners = false;
        }
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }
}
