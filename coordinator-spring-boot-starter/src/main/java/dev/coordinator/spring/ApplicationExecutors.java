package dev.coordinator.spring;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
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
    private final Map<String, BooleanSupplier> isBusy = new ConcurrentHashMap<>();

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

    /** Returns a check whether the executor has a task; empty for one that only passes its tasks on. */
    private static Optional<BooleanSupplier> watch(Executor executor) {
        if (executor instanceof ThreadPoolTaskExecutor pool) {
            return Optional.of(() -> pool.getQueueSize() > 0 || pool.getActiveCount() > 0);
        } else if (executor instanceof ThreadPoolTaskScheduler pool) {
            return Optional.of(() -> pool.getActiveCount() > 0);
        } else if (executor instanceof SimpleAsyncTaskExecutor threads) {
            return Optional.of(countTasks(threads));
        } else if (executor instanceof ScheduledThreadPoolExecutor pool) {
            return Optional.of(() -> pool.getActiveCount() > 0);
        } else if (executor instanceof ThreadPoolExecutor pool) {
            return Optional.of(() -> !pool.getQueue().isEmpty() || pool.getActiveCount() > 0);
        } else if (executor instanceof ForkJoinPool pool) {
            return Optional.of(() -> !pool.isQuiescent());
        } else if (executor instanceof ExecutorService service) {
            return Optional.of(() -> !service.isTerminated());
        }
        return Optional.empty();
    }

    /** Spring uses this executor for virtual threads. It shows neither its tasks nor the decorator that it has. */
    private static BooleanSupplier countTasks(SimpleAsyncTaskExecutor executor) {
        DirectFieldAccessor fields = new DirectFieldAccessor(executor);
        if (!fields.isReadableProperty(DECORATOR_FIELD)) {
            return () -> true;
        }
        TaskDecorator earlier =
                fields.getPropertyValue(DECORATOR_FIELD) instanceof TaskDecorator own ? own : task -> task;
        AtomicInteger running = new AtomicInteger();
        executor.setTaskDecorator(task -> {
            Runnable decorated = earlier.decorate(task);
            return () -> {
                running.incrementAndGet();
                try {
                    decorated.run();
                } finally {
                    running.decrementAndGet();
                }
            };
        });
        return () -> running.get() > 0;
    }

    /** Returns the names of those that have a task. */
    List<String> busy() {
        return isBusy.entrySet().stream()
                .filter(each -> each.getValue().getAsBoolean())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Makes Spring shut them down before it destroys that bean. */
    void endBefore(String bean) {
        isBusy.keySet().forEach(executor -> beans.registerDependentBean(bean, executor));
    }
}
