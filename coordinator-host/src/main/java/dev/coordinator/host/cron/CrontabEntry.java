package dev.coordinator.host.cron;

import dev.coordinator.host.guard.Daemons;
import dev.coordinator.job.internal.JobSchedule;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Line of a crontab that defines a job.
 *
 * @param line its number in the file, from 1
 * @param givenName from a comment above the line
 * @param scheduleText the fields of the schedule, separated by one space
 * @param zone in which the schedule is read
 * @param user from the user column; empty if the file has none
 * @param command for the shell, up to the first {@code %}
 * @param input the text after that, for standard input
 * @param variables those that the file has set above the line
 * @param timeLimit from a comment above the line
 * @param daemons from a comment above the line
 */
record CrontabEntry(
        int line,
        Optional<String> givenName,
        String scheduleText,
        ZoneId zone,
        JobSchedule schedule,
        Optional<String> user,
        String command,
        String input,
        SortedMap<String, String> variables,
        Optional<Duration> timeLimit,
        Optional<Daemons> daemons) {

    /** What the job does. Without a given name, this is its identity. */
    String action() {
        return String.join("\0", user.orElse(""), command, input);
    }

    /** Everything that the file says about the job. The zone of the host is not part of it. */
    String content() {
        return String.join("\0", action(), scheduleText, variables.toString())
                + timeLimit.map(limit -> "\0" + limit).orElse("")
                + daemons.map(declaration -> "\0" + declaration).orElse("");
    }
}
