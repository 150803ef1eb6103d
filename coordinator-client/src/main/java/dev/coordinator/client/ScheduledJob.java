package dev.coordinator.client;

/** Body of a scheduled job that returns nothing; see {@link Membership#schedule(String, Schedule, ScheduledJob)}. */
@FunctionalInterface
public interface ScheduledJob {

    /**
     * Does one run. {@link JobRun#current()} has its due time and its epoch.
     *
     * @throws Exception if the run fails. That is logged and reported, and the instance stays primary
     */
    void run() throws Exception;
}
