package dev.coordinator.spring;

import dev.coordinator.time.Time;
import io.micrometer.observation.ObservationRegistry;
import java.lang.reflect.Method;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.support.DefaultScheduledTaskObservationConvention;
import org.springframework.scheduling.support.ScheduledMethodRunnable;
import org.springframework.scheduling.support.ScheduledTaskObservationContext;
import org.springframework.scheduling.support.ScheduledTaskObservationDocumentation;
import org.springframework.util.ReflectionUtils;

/** Task of a {@code @Scheduled} method with {@link PrimaryOnly}. It can make up for the runs that a standby skipped. */
final class ScheduledJob extends ScheduledMethodRunnable {

    private static final Log LOG = LogFactory.getLog(ScheduledJob.class);

    private final ScheduledTaskRegistrar registrar;
    private final Supplier<JobPools> pools;
    private final MethodSettings settings;
    private final boolean catchesUp;
    private final Time time;
    private final Runnable onPrimary = this::scheduleCatchUp;
    /** Regular runs overlap only as their scheduler allows. A run that catches up overlaps with none. */
    private final ReadWriteLock turns = new ReentrantReadWriteLock();

    private final AtomicBoolean isFirst = new AtomicBoolean(true);
    private volatile boolean skipped;

    ScheduledJob(
            Object bean,
            Method method,
            @Nullable String qualifier,
            ScheduledTaskRegistrar registrar,
            Supplier<JobPools> pools,
            MethodSettings settings,
            boolean catchesUp,
            Time time) {
        super(bean, method, qualifier, () -> ObservationRegistry.NOOP);
        this.registrar = registrar;
        this.settings = settings;
        this.catchesUp = catchesUp;
        this.pools = pools;
        this.time = time;
    }

    @Override
    public void run() {
        holding(turns.readLock(), this::runOrDefer);
    }

    private void runOrDefer() {
        if (catchesUp) {
            skipped = true; // Set first, because the instance can become primary right after the check.
            if (pool().runs().defer(onPrimary, isFirst.getAndSet(false))) {
                return;
            }
            skipped = false;
        }
        invoke(Optional.empty());
    }

    ApplicationMembership pool() {
        return pools().get(settings.pool());
    }

    JobPools pools() {
        return pools.get();
    }

    /** Calls the method, with the due time if it is a recorded job. */
    void invoke(Optional<Instant> due) {
        Object[] arguments = Stream.of(getMethod().getParameterTypes())
                .map(type -> due.filter(type::isInstance).orElse(null))
                .toArray();
        ScheduledTaskObservationDocumentation.TASKS_SCHEDULED_EXECUTION
                .observation(
                        null,
                        new DefaultScheduledTaskObservationConvention(),
                        () -> new ScheduledTaskObservationContext(getTarget(), getMethod()),
                        Objects.requireNonNullElse(registrar.getObservationRegistry(), ObservationRegistry.NOOP))
                // The wrapper of the bean replaces a null argument by the epoch.
                .observe(() -> tick(arguments));
    }

    private void tick(Object[] arguments) {
        if (settings.isAsync()) {
            pool().failingJobs().addTick(settings.jobName());
        }
        try {
            ReflectionUtils.invokeMethod(getMethod(), getTarget(), arguments);
        } catch (RejectedExecutionException e) {
            pool().failingJobs().takeTick(settings.jobName());
            throw e;
        }
    }

    private void scheduleCatchUp() {
        Runnable task =
                new ScheduledMethodRunnable(getTarget(), getMethod(), getQualifier(), () -> ObservationRegistry.NOOP) {
                    @Override
                    public void run() {
                        catchUp();
                    }
                };
        try {
            var _ = new TickScheduler(Objects.requireNonNull(registrar.getScheduler())).schedule(task, time.instant());
        } catch (RejectedExecutionException e) {
            LOG.warn("the skipped run of " + this + " is lost, because its scheduler has rejected it: " + e);
        }
    }

    private void catchUp() {
        if (skipped) {
            holding(turns.writeLock(), () -> {
                if (skipped) {
                    runOrDefer();
                }
            });
        }
    }

    private static void holding(Lock lock, Runnable action) {
        lock.lock();
        try {
            action.run();
        } finally {
            lock.unlock();
        }
    }
}
