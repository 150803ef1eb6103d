package dev.coordinator.spring;

import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.ResolvableType;

/**
 * Gate that holds the beans of the primary back until the listeners of {@link ContextRefreshedEvent} have returned. Some
 * components are ready only then. It opens sooner for a listener that needs those beans. Thread-safe.
 */
final class ContextRefresh {

    /** A listener may never return, or wait until this instance works as the primary. */
    static final Duration LIMIT = Duration.ofSeconds(10);

    private final Time time;
    private final CountDownLatch opened = new CountDownLatch(1);
    private final List<Runnable> actions = new ArrayList<>();
    private OptionalLong openedNanos = OptionalLong.empty();
    private Optional<Thread> refreshing = Optional.empty();
    private Optional<Future<?>> limit = Optional.empty();
    private volatile Runnable readyRegistries = () -> {};
    private volatile boolean isOverdue;
    private volatile boolean haveListenersReturned;

    ContextRefresh(Time time) {
        this.time = time;
    }

    /** Returns a gate that holds nothing back. */
    static ContextRefresh ended(Time time) {
        ContextRefresh refresh = new ContextRefresh(time);
        refresh.open();
        return refresh;
    }

    /** Called by the thread that starts the context, and so will publish the event. */
    synchronized void begin() {
        refreshing = Optional.of(Thread.currentThread());
    }

    /**
     * Opens the gate after the last listener, and then runs the action, on the thread that starts the context. A context
     * that restarts publishes no such event, so then the action runs at once.
     */
    void afterListeners(ConfigurableApplicationContext context, Runnable action) {
        if (haveListenersReturned) {
            action.run();
            return;
        }
        // Of the listeners without an order, the one that is added last is called last. Lazy ones must exist before.
        context.getBeanProvider(
                        ResolvableType.forClassWithGenerics(ApplicationListener.class, ContextRefreshedEvent.class))
                .forEach(listener -> {});
        beginLimit();
        context.addApplicationListener(new Listener(context, event -> {
            haveListenersReturned = true;
            open();
            action.run();
        }));
    }

    /** Runs the action before the first listener, on the thread that starts the context. */
    void beforeListeners(ConfigurableApplicationContext context, Consumer<RefreshListeners> action) {
        if (haveListenersReturned) {
            return;
        }
        context.addApplicationListener(new FirstListener(context, event -> {
            RefreshListeners listeners = new RefreshListeners(context.getBeanFactory());
            List<ApplicationListener<ContextRefreshedEvent>> registries = listeners.registries();
            readyRegistries = () -> registries.forEach(registry -> registry.onApplicationEvent(event));
            action.accept(listeners);
        }));
    }

    /**
     * Gives the event to Spring's registries ahead of their turn, so that they accept a start. Only a primary may do that,
     * because a listener that is registered afterwards starts even without auto-start.
     */
    void readyRegistries() {
        if (!haveListenersReturned) {
            readyRegistries.run();
        }
    }

    /** Reacts to the first refresh of one context. */
    private class Listener implements ApplicationListener<ContextRefreshedEvent> {

        private final ConfigurableApplicationContext context;
        private final Consumer<ContextRefreshedEvent> action;

        Listener(ConfigurableApplicationContext context, Consumer<ContextRefreshedEvent> action) {
            this.context = context;
            this.action = action;
        }

        @Override
        public void onApplicationEvent(ContextRefreshedEvent event) {
            if (event.getApplicationContext().equals(context) && !haveListenersReturned) {
                action.accept(event);
            }
        }

        @Override
        public boolean supportsAsyncExecution() {
            return false;
        }
    }

    private final class FirstListener extends Listener implements PriorityOrdered {

        FirstListener(ConfigurableApplicationContext context, Consumer<ContextRefreshedEvent> action) {
            super(context, action);
        }

        @Override
        public int getOrder() {
            return HIGHEST_PRECEDENCE;
        }
    }

    /** The limit begins with the event, or when the primary is ready before it. */
    private synchronized void beginLimit() {
        if (limit.isEmpty() && openedNanos.isEmpty()) {
            limit = Optional.of(time.schedule(LIMIT, this::openOverdue));
        }
    }

    /** The actions may block, so they get a thread of their own. */
    private void openOverdue() {
        isOverdue = true;
        Thread thread = new Thread(this::open, "coordinator-start");
        thread.setDaemon(true);
        thread.start();
    }

    /** The thread that calls the listeners can't wait for their end. */
    void openIfOwnThread() {
        if (isOwnThread()) {
            open();
        }
    }

    /** Whether the caller is the thread that starts the context, and afterwards calls the runners. */
    synchronized boolean isOwnThread() {
        return refreshing.equals(Optional.of(Thread.currentThread()));
    }

    boolean isOpen() {
        return opened.getCount() == 0;
    }

    private void open() {
        List<Runnable> due;
        synchronized (this) {
            openedNanos = OptionalLong.of(openedNanos.orElseGet(time::nanoTime));
            limit.ifPresent(timer -> timer.cancel(false));
            due = List.copyOf(actions);
            actions.clear();
        }
        opened.countDown();
        due.forEach(Runnable::run);
    }

    /** Runs the action on the thread that opens the gate, or at once if it is open. */
    void whenOpen(Runnable action) {
        synchronized (this) {
            if (openedNanos.isEmpty()) {
                actions.add(action);
                beginLimit();
                return;
            }
        }
        action.run();
    }

    void awaitOpen() throws InterruptedException {
        beginLimit();
        if (!isOpen()) { // An open gate ignores an interrupt.
            opened.await();
        }
    }

    /** Returns for how long the gate has been open; zero while it is closed. */
    synchronized Duration openFor() {
        return openedNanos.isPresent() ? time.since(openedNanos.getAsLong()) : Duration.ZERO;
    }

    /** Whether the limit has passed, and a listener still runs. */
    boolean isOverdue() {
        return isOverdue && !haveListenersReturned;
    }
}
