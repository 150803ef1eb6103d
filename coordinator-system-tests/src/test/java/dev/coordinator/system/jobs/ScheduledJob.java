package dev.coordinator.system.jobs;

/**
 * Job of a {@link JobClient}'s program.
 *
 * @param millis how long a run lasts
 */
public record ScheduledJob(String name, String cron, int millis, boolean repeatsInterrupted) {

    /** Returns a job that ends at once. */
    public static ScheduledJob brief(String name, String cron) {
        return new ScheduledJob(name, cron, 0, false);
    }

    String asArgument() {
        return name + ";" + cron + ";" + millis + ";" + repeatsInterrupted;
    }
}
