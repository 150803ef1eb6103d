package dev.coordinator.host.run;

import dev.coordinator.command.CommonOptions;
import dev.coordinator.command.TzVariable;
import dev.coordinator.command.UsageException;
import dev.coordinator.job.internal.CronLine;
import dev.coordinator.job.internal.JobDefinition;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options that run the program as a scheduled job. */
final class ScheduleOptions {

    @Option(
            names = "--schedule",
            order = 35,
            paramLabel = "CRON",
            description = "Run the program at these times, as in a crontab: '0 3 * * *' or @daily. With six fields, "
                    + "the first is the second.")
    @Nullable
    private String schedule;

    @Option(
            names = "--time-zone",
            order = 36,
            paramLabel = "ZONE",
            description = "Time zone of the schedule, such as Europe/Berlin; the same for all instances. Default: "
                    + "that of this host.")
    @Nullable
    private String zone;

    @Option(
            names = "--job",
            order = 37,
            paramLabel = "NAME",
            description = "Name under which the runs are recorded. Default: main.")
    @Nullable
    private String name;

    @Option(
            names = "--catch-up",
            order = 38,
            paramLabel = "DURATION",
            description = "How long after its due time a run may still start. Default: 24h.")
    @Nullable
    private Duration catchUp;

    @Option(
            names = "--repeat-interrupted",
            order = 39,
            description = "Start an interrupted run again, at most twice. Default: only report it.")
    private boolean repeatsInterrupted;

    @Option(
            names = "--time-limit",
            order = 39,
            paramLabel = "DURATION",
            description =
                    "Stop a run after this time, with its work in the background. It counts as failed. Default: no limit.")
    @Nullable
    private Duration timeLimit;

    Optional<Duration> timeLimit() {
        return Optional.ofNullable(timeLimit);
    }

    /** Returns the job; empty without {@code --schedule}. */
    Optional<JobDefinition> job(Supplier<ZoneId> hostZone) {
        if (schedule == null) {
            if (zone != null || name != null || catchUp != null || repeatsInterrupted) {
                throw new UsageException("--time-zone, --job, --catch-up and --repeat-interrupted need --schedule.");
            }
            if (timeLimit != null) {
                throw new UsageException("--time-limit needs --schedule.");
            }
            return Optional.empty();
        }
        timeLimit()
                .ifPresent(limit -> CommonOptions.requireRange(
                        "--time-limit", limit, RunSettings.MIN_TIME_LIMIT, RunSettings.MAX_TIME_LIMIT));
        if (schedule.strip().matches("(CRON_)?TZ=.*")) {
            throw new UsageException("--schedule '" + schedule + "' is invalid: give the zone with --time-zone.");
        }
        Duration window = Objects.requireNonNullElse(catchUp, JobDefinition.DEFAULT_CATCH_UP);
        CommonOptions.requireRange("--catch-up", window, JobDefinition.MIN_CATCH_UP, JobDefinition.MAX_CATCH_UP);
        String job = CommonOptions.requireValid(
                "--job", () -> JobDefinition.checkName(Objects.requireNonNullElse(name, "main")));
        ZoneId scheduleZone = zone == null ? hostZone.get() : CommonOptions.timeZone(zone);
        try {
            return Optional.of(new JobDefinition(
                    job, CronLine.parse(schedule, scheduleZone), window, repeatsInterrupted, schedule.strip()));
        } catch (IllegalArgumentException e) {
            throw new UsageException("--schedule '" + schedule + "' is invalid: " + e.getMessage() + ".");
        }
    }

    /** Returns a warning if the schedule would use a zone of the host whose rules aren't known. */
    Optional<String> zoneWarning(TzVariable variable, Supplier<ZoneId> hostZone) {
        return schedule != null && zone == null && variable.hasUnknownRules(hostZone.get())
                ? Optional.of("TZ is '" + variable.value() + "', which names no known time zone. The schedule keeps"
                        + " today's offset all year. Give --time-zone, such as Europe/Berlin.")
                : Optional.empty();
    }

    /** Returns a warning if the variable CRON_TZ is set, and no option says which zone is meant. */
    Optional<String> cronZoneWarning(String cronZone) {
        return schedule != null && zone == null && !cronZone.isEmpty()
                ? Optional.of("CRON_TZ is not used: the schedule follows the time zone of this host. Give --time-zone "
                        + cronZone + " to change that.")
                : Optional.empty();
    }
}
