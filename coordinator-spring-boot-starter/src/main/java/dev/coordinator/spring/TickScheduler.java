package dev.coordinator.spring;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.ScheduledFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.SchedulingAwareRunnable;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.Trigger;

/**
 * Scheduler of Spring's registrar, which marks its tasks as ticks. Each instance has these tasks: they come from {@code
 * Scheduled} methods and from {@code SchedulingConfigurer} beans.
 */
record TickScheduler(TaskScheduler target) implements TaskScheduler {

    private record Tick(Runnable task) implements SchedulingAwareRunnable {

        @Override
        public void run() {
            CallOrigins.runAsTick(task);
        }

        @Override
        public @Nullable String getQualifier() {
            return task instanceof SchedulingAwareRunnable aware ? aware.getQualifier() : null;
        }

        @Override
        public String toString() {
            return task.toString();
        }
    }

    @Override
    public Clock getClock() {
        return target.getClock();
    }

    @Override
    public @Nullable ScheduledFuture<?> schedule(Runnable task, Trigger trigger) {
        return target.schedule(new Tick(task), trigger);
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, Instant start) {
        return target.schedule(new Tick(task), start);
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, Instant start, Duration period) {
        return target.scheduleAtFixedRate(new Tick(task), start, period);
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, Duration period) {
        return target.scheduleAtFixedRate(new Tick(task), period);
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, Instant start, Duration delay) {
        return target.scheduleWithFixedDelay(new Tick(task), start, delay);
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, Duration delay) {
        return target.scheduleWithFixedDelay(new Tick(task), delay);
    }
}
