package dev.coordinator.spring;

import dev.coordinator.client.JobRun;
import dev.coordinator.client.Registration;
import dev.coordinator.client.internal.job.DeclaredJob;
import dev.coordinator.job.internal.JobDefinition;
import dev.coordinator.time.Time;
import io.micrometer.observation.ObservationRegistry;
import java.lang.reflect.Method;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.config.Task;
import org.springframework.scheduling.support.DefaultScheduledTaskObservationConvention;
import org.springframework.scheduling.support.ScheduledMethodRunnable;
import org.springframework.scheduling.support.ScheduledTaskObservationContext;
import org.springframework.scheduling.support.ScheduledTaskObservationDocumentation;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Task of a {@code @Scheduled} method with {@link PrimaryOnly}. Spring's scheduler calls a poller by its schedule. It gets a
 * recorded job once for each start that the client has stored. Tracing names a task of this type after its method.
 */
final class GuardedTask extends ScheduledMethodRunnable {

    /** Receives the failure of a recorded run, which the client doesn't pass on. */
    private static final ScopedValue<AtomicReference<@Nullable Throwable>> FAILURE = ScopedValue.newInstance();

    private final MethodSettings settings;
    private final ScheduledTaskRegistrar registrar;
    private final BeanFactory beans;
    private final Time time;
    private final Supplier<MethodGuard> guard;

    /** A job has one start at a time. The client has taken an earlier one back. */
    private final AtomicReference<@Nullable Runnable> nextStart = new AtomicReference<>();

    /** Only the first run of a poller waits for a new primary. */
    private final AtomicBoolean awaitsStart = new AtomicBoolean(true);

    private volatile boolean isRecorded;

    GuardedTask(
            Object bean,
            Method method,
            Scheduled scheduled,
            MethodSettings settings,
            ScheduledTaskRegistrar registrar,
            BeanFactory beans) {
        super(bean, method, scheduled.scheduler(), () -> ObservationRegistry.NOOP);
        this.settings = settings;
        this.registrar = registrar;
        this.beans = beans;
        this.time = CoordinatorAutoConfiguration.timeOf(beans);
        this.guard = SingletonSupplier.of(() -> beans.getBean(MethodGuard.class))::obtain;
    }

    MethodSettings settings() {
        return settings;
    }

    /**
     * Makes this a recorded job, until the result is closed.
     *
     * @param listed Spring's task around this one, which shows the latest run to the actuator
     */
    Registration record(JobDefinition definition, Task listed) {
        isRecorded = true;
        ApplicationMembership pool = beans.getBean(JobPools.class).get(settings.pool());
        DeclaredJob job = new DeclaredJob(
                definition,
                settings.maxDuration(),
                Optional.of(start -> submit(start, listed)),
                () -> runRecorded(pool));
        pool.addJob(job);
        return () -> pool.removeJob(job);
    }

    /** If the scheduler rejects a start, the client takes it back. */
    private void submit(Runnable start, Task listed) {
        TaskScheduler scheduler = Objects.requireNonNull(registrar.getScheduler(), "Spring has no scheduler yet");
        nextStart.set(start);
        // With a trigger, because OpenTelemetry makes no span for a task that is scheduled for an instant.
        Instant now = scheduler.getClock().instant();
        var _ = scheduler.schedule(listed.getRunnable(), past -> past.lastScheduledExecution() == null ? now : null);
    }

    @Override
    public void run() {
        if (!isRecorded) {
            guard.get().poll(settings, awaitsStart.getAndSet(false), () -> invoke(time.instant()));
            return;
        }
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        Optional.ofNullable(nextStart.getAndSet(null)).ifPresent(ScopedValue.where(FAILURE, failure)::run);
        Optional.ofNullable(failure.get()).ifPresent(ReflectionUtils::rethrowRuntimeException); // for Spring's handler
    }

    private boolean runRecorded(ApplicationMembership pool) {
        JobRun run = JobRun.current();
        try {
            new GuardedCall(pool, run.epoch(), Optional.of(settings), run::isInterrupted).run(() -> invoke(run.due()));
            return true;
        } catch (Throwable e) {
            FAILURE.orElse(new AtomicReference<>()).set(e);
            throw e;
        }
    }

    private void invoke(Instant due) {
        // The guard replaces a null argument by the epoch.
        Object[] arguments = Stream.of(getMethod().getParameterTypes())
                .<@Nullable Object>map(type -> type == Instant.class ? due : null)
                .toArray();
        ScheduledTaskObservationContext context = new ScheduledTaskObservationContext(getTarget(), getMethod());
        ScheduledTaskObservationDocumentation.TASKS_SCHEDULED_EXECUTION
                .observation(
                        null,
                        new DefaultScheduledTaskObservationConvention(),
                        () -> context,
                        Objects.requireNonNullElse(registrar.getObservationRegistry(), ObservationRegistry.NOOP))
                .observe(() -> {
                    ReflectionUtils.invokeMethod(getMethod(), getTarget(), arguments);
                    context.setComplete(true);
                });
    }
}
