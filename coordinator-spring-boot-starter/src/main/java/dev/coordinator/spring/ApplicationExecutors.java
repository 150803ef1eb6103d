package dev.coordinator.spring;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.core.task.TaskDecorator;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** Executors among the beans of the application. Thread-safe. */
final class ApplicationExecutors implements BeanPostProcessor, PriorityOrdered {

    private static final String DECORATOR_FIELD = "taskDecorator";

    private final ConfigurableListableBeanFactory beans;
    /** For each executor: whether it may have a task that it has received after a mark. */
    private final Map<String, LongPredicate> isBusy = new ConcurrentHashMap<>();

    private final List<CountedPool> pools = new CopyOnWriteArrayList<>();
    private final AtomicLong marks = new AtomicLong();

    ApplicationExecutors(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (bean instanceof Executor executor
                && beans.containsBeanDefinition(name)
                && beans.getMergedBeanDefinition(name).isSingleton()) {
            watch(executor).ifPresent(check -> isBusy.put(name, check));
        }
        return bean;
    }

    /** Empty for an executor that only passes its tasks on. */
    private Optional<LongPredicate> watch(Executor executor) {
        return switch (executor) {
            // No decorator: the queue and the handler of rejections must get the tasks as they are.
            case ThreadPoolTaskExecutor pool ->
                Optional.of(countTasks(
                        () -> taskCount(pool), () -> pool.getActiveCount() > 0, () -> pool.getQueueSize() > 0));
            case SimpleAsyncTaskExecutor threads -> Optional.of(watchTasks(threads));
            case ThreadPoolTaskScheduler pool -> Optional.of(_ -> pool.getActiveCount() > 0);
            // Its queue also has tasks that aren't due.
            case ScheduledThreadPoolExecutor pool ->
                Optional.of(countTasks(pool::getTaskCount, () -> pool.getActiveCount() > 0, () -> false));
            case ThreadPoolExecutor pool ->
                Optional.of(countTasks(
                        pool::getTaskCount,
                        () -> pool.getActiveCount() > 0,
                        () -> !pool.getQueue().isEmpty()));
            case ForkJoinPool pool -> Optional.of(_ -> !pool.isQuiescent());
            case ExecutorService service -> Optional.of(_ -> !service.isTerminated());
            default -> Optional.empty();
        };
    }

    private LongPredicate countTasks(LongSupplier taskCount, BooleanSupplier isActive, BooleanSupplier hasQueue) {
        CountedPool pool = new CountedPool(taskCount, isActive, hasQueue);
        pools.add(pool);
        return pool::isBusySince;
    }

    private static long taskCount(ThreadPoolTaskExecutor pool) {
        try {
            return pool.getThreadPoolExecutor().getTaskCount();
        } catch (IllegalStateException notInitialized) {
            return 0;
        }
    }

    /** This executor shows neither its tasks nor the decorator that it has. */
    private LongPredicate watchTasks(SimpleAsyncTaskExecutor executor) {
        DirectFieldAccessor fields = new DirectFieldAccessor(executor);
        if (!fields.isReadableProperty(DECORATOR_FIELD)) {
            return mark -> true;
        }
        TaskDecorator earlier =
                fields.getPropertyValue(DECORATOR_FIELD) instanceof TaskDecorator own ? own : task -> task;
        Map<Object, Long> running = new ConcurrentHashMap<>();
        executor.setTaskDecorator(task -> {
            Runnable decorated = earlier.decorate(task);
            long received = marks.get();
            return () -> {
                Object run = new Object();
                running.put(run, received);
                try {
                    decorated.run();
                } finally {
                    running.remove(run);
                }
            };
        });
        return mark -> running.values().stream().anyMatch(received -> received >= mark);
    }

    /** Thread pool, which only counts its tasks. */
    private static final class CountedPool {

        private static final long UNKNOWN = -1;

        private final LongSupplier taskCount;
        private final BooleanSupplier isActive;
        private final BooleanSupplier hasQueue;
        private long tasks = UNKNOWN;
        private long unchangedSince;

        CountedPool(LongSupplier taskCount, BooleanSupplier isActive, BooleanSupplier hasQueue) {
            this.taskCount = taskCount;
            this.isActive = isActive;
            this.hasQueue = hasQueue;
        }

        /** With a queue, the count proves nothing: a new task may replace one that is removed or discarded. */
        synchronized void count(long mark) {
            long count = taskCount.getAsLong();
            long now = hasQueue.getAsBoolean() ? UNKNOWN : count;
            if (now != tasks) {
                tasks = now;
                unchangedSince = mark;
            }
        }

        synchronized boolean isBusySince(long mark) {
            return (hasQueue.getAsBoolean() || isActive.getAsBoolean())
                    && (taskCount.getAsLong() != tasks || unchangedSince > mark);
        }
    }

    /** Marks the begin of a run. An older task, such as an endless loop, belongs to other work. */
    synchronized long mark() {
        long mark = marks.incrementAndGet();
        pools.forEach(pool -> pool.count(mark));
        return mark;
    }

    /** Returns the names of those that may have a task of the run with this mark. */
    List<String> busySince(long mark) {
        return isBusy.entrySet().stream()
                .filter(each -> each.getValue().test(mark))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Makes Spring shut them down before it destroys that bean. */
    void endBefore(String bean) {
        isBusy.keySet().forEach(executor -> beans.registerDependentBean(bean, executor));
    }
}
