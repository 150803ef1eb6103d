package dev.coordinator.spring;

import dev.coordinator.job.internal.JobSchedule;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.Objects;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.config.FixedDelayTask;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.support.CronExpression;

/**
 * Spring's registrar, which passes the schedule of a {@link RecordedJob} on instead of using it. So Spring resolves and
 * checks the attributes of {@code @Scheduled}, as for any other method.
 */
final class JobRegistrar extends ScheduledTaskRegistrar {

    @SuppressWarnings("ThreadLocalUsage")
    private final ThreadLocal<@Nullable Diversion> diversion = new ThreadLocal<>();

    /**
     * @param isNamed whether the job has a given name
     * @param target receives the schedule, and its cron expression if it has one
     */
    record Diversion(
            boolean isNamed, ZoneId zone, BiFunction<JobSchedule, String, @Nullable ScheduledTask> target, Time time) {}

    /** Diverts what the action schedules on this thread. */
    void divert(Diversion to, Runnable action) {
        diversion.set(to);
        try {
            action.run();
        } finally {
            diversion.remove();
        }
    }

    /** Spring calls this when the scheduler is known, before it passes the tasks on. */
    @Override
    public void afterPropertiesSet() {
        TaskScheduler scheduler = getScheduler();
        if (scheduler != null) {
            setTaskScheduler(new TickScheduler(scheduler));
        }
        super.afterPropertiesSet();
    }

    /** Returns the application's scheduler as it is. Other instances may lack a task that the caller passes to it. */
    @Override
    public @Nullable TaskScheduler getScheduler() {
        TaskScheduler scheduler = super.getScheduler();
        return scheduler instanceof TickScheduler ticks ? ticks.target() : scheduler;
    }

    @Override
    public @Nullable ScheduledTask scheduleCronTask(CronTask task) {
        Diversion to = diversion.get();
        if (to == null) {
            return super.scheduleCronTask(task);
        }
        CronExpression cron = CronExpression.parse(task.getExpression());
        if (cron.next(LocalDateTime.ofInstant(to.time().instant(), to.zone())) == null) {
            if (to.isNamed()) {
                throw new IllegalArgumentException("the job is never due: " + cron);
            }
            return super.scheduleCronTask(task); // Applications turn a method off in this way.
        }
        JobSchedule schedule = new JobSchedule.LocalTimes(local -> Objects.requireNonNull(cron.next(local)), to.zone());
        return to.target().apply(schedule, task.getExpression());
    }

    @Override
    public @Nullable ScheduledTask scheduleFixedDelayTask(FixedDelayTask task) {
        Diversion to = diversion.get();
        if (to == null) {
            return super.scheduleFixedDelayTask(task);
        }
        Duration delay = task.getIntervalDuration();
        if (delay.toSeconds() < 1 || delay.toNanosPart() != 0 || delay.toDays() > 366) {
            throw new IllegalArgumentException(
                    "the fixedDelay of a job must be whole seconds, from 1 s to 366 days, was " + delay.toMillis()
                            + " ms");
        }
        Duration initialDelay = task.getInitialDelayDuration();
        if (initialDelay.toDays() > 366) {
            throw new IllegalArgumentException(
                    "the initialDelay of a job must be at most 366 days, was " + initialDelay.toDays() + " days");
        }
        return to.target().apply(new JobSchedule.FixedDelay(delay, initialDelay), "");
    }
}
