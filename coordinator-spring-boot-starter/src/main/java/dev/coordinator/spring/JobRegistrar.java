package dev.coordinator.spring;

import dev.coordinator.client.Registration;
import dev.coordinator.job.internal.JobDefinition;
import dev.coordinator.job.internal.JobSchedule;
import dev.coordinator.spring.MethodSettings.Recording;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.config.FixedDelayTask;
import org.springframework.scheduling.config.FixedRateTask;
import org.springframework.scheduling.config.IntervalTask;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.support.CronExpression;

/**
 * Spring's registrar, which passes the schedule of a recorded job to the client instead of the scheduler. So Spring resolves
 * and checks the attributes of {@code @Scheduled}, and lists the task, as for any other method.
 */
final class JobRegistrar extends ScheduledTaskRegistrar {

    /** A method without a job name that runs more often is a poller. */
    private static final Duration SHORTEST_UNNAMED = Duration.ofMinutes(1);

    private static final int MAX_DAYS = 366;
    private static final ScopedValue<Optional<Offer>> OFFER = ScopedValue.newInstance();

    /** @param now in the time zone of the schedule */
    record Offer(GuardedTask task, ZonedDateTime now) {}

    private record RecordedJob(ScheduledTask listed, Registration registration) {}

    private final Map<String, RecordedJob> jobs = new HashMap<>();

    /** What the action schedules on this thread belongs to the offer. An unguarded method has none. */
    static void offer(Optional<Offer> offer, Runnable action) {
        ScopedValue.where(OFFER, offer).run(action);
    }

    static Optional<Offer> offered() {
        return OFFER.orElse(Optional.empty());
    }

    @Override
    public @Nullable ScheduledTask scheduleCronTask(CronTask task) {
        if (offered().isEmpty()) {
            return super.scheduleCronTask(task);
        }
        CronExpression cron = CronExpression.parse(task.getExpression());
        ZonedDateTime now = offered().orElseThrow().now();
        if (cron.next(now) == null) {
            MethodSettings.require(recording() != Recording.NAMED, "the job is never due: " + cron);
            return super.scheduleCronTask(task); // Applications turn a method off in this way.
        }
        JobSchedule schedule =
                new JobSchedule.LocalTimes(local -> Objects.requireNonNull(cron.next(local)), now.getZone());
        return record(schedule, task.getExpression(), withoutScheduler().scheduleCronTask(task));
    }

    @Override
    public @Nullable ScheduledTask scheduleFixedDelayTask(FixedDelayTask task) {
        return isPoller(task)
                ? super.scheduleFixedDelayTask(task)
                : record(scheduleOf(task), "", withoutScheduler().scheduleFixedDelayTask(task));
    }

    @Override
    public @Nullable ScheduledTask scheduleFixedRateTask(FixedRateTask task) {
        return isPoller(task)
                ? super.scheduleFixedRateTask(task)
                : record(scheduleOf(task), "", withoutScheduler().scheduleFixedRateTask(task));
    }

    private static Recording recording() {
        return offered().orElseThrow().task().settings().recording();
    }

    private static boolean isPoller(IntervalTask task) {
        return offered().isEmpty()
                || switch (recording()) {
                    case UNNAMED, LOCKED -> task.getIntervalDuration().compareTo(SHORTEST_UNNAMED) < 0;
                    case WITH_OPTIONS, NAMED -> false;
                };
    }

    private static JobSchedule scheduleOf(IntervalTask task) {
        Duration interval = task.getIntervalDuration();
        MethodSettings.require(
                interval.toDays() <= MAX_DAYS && task.getInitialDelayDuration().toDays() <= MAX_DAYS,
                "the delays of a job must be at most 366 days. To run once in each term, listen to LeaseGrantedEvent");
        MethodSettings.require(interval.toSeconds() >= 1, "the delay or rate of a job must be at least 1 s");
        return new JobSchedule.FixedDelay(
                Duration.ofSeconds(Math.ceilDiv(interval.toMillis(), 1000)),
                task.getInitialDelayDuration(),
                task instanceof FixedRateTask);
    }

    /** Only a registrar can create a {@link ScheduledTask}. One without a scheduler never runs it. */
    private static ScheduledTaskRegistrar withoutScheduler() {
        return new ScheduledTaskRegistrar();
    }

    private ScheduledTask record(JobSchedule schedule, String text, @Nullable ScheduledTask unscheduled) {
        ScheduledTask listed = Objects.requireNonNull(unscheduled);
        GuardedTask task = offered().orElseThrow().task();
        MethodSettings settings = task.settings();
        boolean isSharedWithShedLock =
                settings.recording() == Recording.LOCKED && schedule instanceof JobSchedule.LocalTimes;
        Duration catchUp = isSharedWithShedLock ? JobDefinition.OWN_TERM_ONLY : settings.catchUp();
        synchronized (jobs) {
            String name = freeName(settings);
            JobDefinition job = new JobDefinition(name, schedule, catchUp, settings.repeatsInterrupted(), text);
            jobs.put(name, new RecordedJob(listed, task.record(job, listed.getTask())));
        }
        return listed;
    }

    /** A method can have several schedules, and a class several beans. */
    private String freeName(MethodSettings settings) {
        String name = settings.jobName();
        for (int number = 2; jobs.containsKey(name); number++) {
            MethodSettings.require(settings.recording() != Recording.NAMED, "the job '" + name + "' exists already");
            name = settings.jobName() + "-" + number;
        }
        return name;
    }

    /** Removes the jobs of these tasks, which have ended with their beans. */
    void removeJobs(Set<ScheduledTask> ended) {
        synchronized (jobs) {
            jobs.values().stream()
                    .filter(job -> ended.contains(job.listed()))
                    .forEach(job -> job.registration().close());
            jobs.values().removeIf(job -> ended.contains(job.listed()));
        }
    }
}
