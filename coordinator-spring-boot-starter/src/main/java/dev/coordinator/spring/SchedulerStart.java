package dev.coordinator.spring;

import dev.coordinator.time.Time;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.util.ReflectionUtils;

/**
 * Delay of Spring's scheduler until the primary has started its work. The scheduler starts with the listeners of the refresh,
 * and so before the beans. But a scheduled method may rely on them, also without {@link PrimaryOnly}. Thread-safe.
 *
 * <p>It holds back the schedules, and not the runs, so that no runs pile up.
 */
final class SchedulerStart {

    private final Time time;
    private final BooleanSupplier isPreparing;
    private final List<Runnable> held = new ArrayList<>();
    private Optional<Future<?>> nextCheck = Optional.empty();
    private boolean isReleased;

    SchedulerStart(Time time, BooleanSupplier isPreparing) {
        this.time = time;
        this.isPreparing = isPreparing;
    }

    /** Holds back what the action schedules. Afterwards the registrar has its own scheduler, which the application may use. */
    synchronized void hold(ScheduledTaskRegistrar registrar, Runnable scheduleTasks) {
        TaskScheduler scheduler = registrar.getScheduler();
        if (scheduler == null || isReleased || !isPreparing.getAsBoolean()) {
            scheduleTasks.run();
            return;
        }
        TaskScheduler holding = (TaskScheduler) Proxy.newProxyInstance(
                TaskScheduler.class.getClassLoader(),
                new Class<?>[] {TaskScheduler.class},
                (proxy, method, arguments) -> invoke(scheduler, method, arguments));
        registrar.setTaskScheduler(holding);
        try {
            scheduleTasks.run();
        } finally {
            registrar.setTaskScheduler(scheduler);
        }
        nextCheck = Optional.of(time.schedule(ContextRefresh.LIMIT, this::releaseUnlessPreparing));
    }

    /** A listener of the refresh may wait for a task. The beans then start beside it, and the wait for them has a limit too. */
    private synchronized void releaseUnlessPreparing() {
        if (!isReleased && isPreparing.getAsBoolean()) {
            nextCheck = Optional.of(time.schedule(PrimaryRuns.LEASE_CHECK_INTERVAL, this::releaseUnlessPreparing));
        } else {
            release();
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The proxy returns it to the registrar.
    private synchronized @Nullable Object invoke(TaskScheduler scheduler, Method method, Object[] arguments) {
        if (isReleased || !method.getName().startsWith("schedule")) {
            return ReflectionUtils.invokeMethod(method, scheduler, arguments);
        }
        HeldSchedule schedule = new HeldSchedule();
        long since = time.nanoTime();
        held.add(() -> schedule.begin(
                () -> ReflectionUtils.invokeMethod(method, scheduler, postponed(arguments, time.since(since)))));
        return schedule;
    }

    private static Object[] postponed(Object[] arguments, Duration delay) {
        return Arrays.stream(arguments)
                .map(argument -> argument instanceof Instant start ? start.plus(delay) : argument)
                .toArray();
    }

    synchronized void release() {
        isReleased = true;
        nextCheck.ifPresent(timer -> timer.cancel(false));
        List<Runnable> due = List.copyOf(held);
        held.clear();
        due.forEach(Runnable::run);
    }
}
