package dev.coordinator.host.cron;

/** Log of a command that runs jobs. */
public interface CronLog {

    /** Writes a message of coordctl to standard error, unless {@code --quiet} is given. */
    void report(String text);

    /** Writes a message about something that has gone wrong to standard error, also with {@code --quiet}. */
    void alert(String text);

    /** Writes a line that a job has printed to standard output. */
    void output(String job, String line);
}
