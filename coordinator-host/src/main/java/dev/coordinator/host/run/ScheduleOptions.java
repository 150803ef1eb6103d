package dev.coordinator.host.run;

import dev.coordinator.command.CommandContext;
import dev.coordinator.command.CommonOptions;
import dev.coordinator.command.UsageException;
import dev.coordinator.host.cron.CronLog;
import dev.coordinator.host.cron.CrontabOptions;
import dev.coordinator.host.cron.CrontabSource;
import dev.coordinator.host.cron.CrontabSource.CrontabSettings;
import dev.coordinator.host.cron.JobOptions;
import dev.coordinator.host.guard.Daemons;
import dev.coordinator.job.internal.CronLine;
import dev.coordinator.job.internal.JobDefinition;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options of {@code run} that make its program a scheduled job, or give its group a crontab. */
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
            names = "--job",
            order = 35,
            paramLabel = "NAME",
            description = "Name under which the runs are recorded. Default: main.")
    @Nullable
    private String name;

    @Option(
            names = "--crontab",
            order = 36,
            paramLabel = "FILE",
            description =
                    "A crontab, or a directory of them, whose jobs run while the group does. Their failures never move it.")
    @Nullable
    private Path crontab;

    @Option(
            names = "--crontab-user",
            order = 36,
            paramLabel = "NAME",
            description = "User of the jobs of the crontab. Default: that of coordctl.")
    @Nullable
    private String crontabUser;

    @Mixin
    private final JobOptions jobOptions = new JobOptions();

    @Mixin
    private final CrontabOptions crontabOptions = new CrontabOptions();

    Optional<Duration> timeLimit() {
        return jobOptions.timeLimit();
    }

    boolean hasCrontab() {
        return crontab != null;
    }

    /** Returns the job; empty without {@code --schedule}. */
    Optional<JobDefinition> job(CommandContext context) {
        if (crontab == null && (crontabUser != null || crontabOptions.isGiven())) {
            throw new UsageException("--crontab-user, --user-column, --seconds, --error-lines, --show-commands and"
                    + " --tool-names need --crontab.");
        }
        if (schedule == null) {
            if (name != null || (jobOptions.isGiven() && crontab == null)) {
                throw new UsageException(
                        "--time-zone, --job, --catch-up, --repeat-interrupted and --time-limit need --schedule.");
            }
            return Optional.empty();
        }
        jobOptions.requireRanges();
        if (schedule.strip().matches("(CRON_)?TZ=.*")) {
            throw new UsageException("--schedule '" + schedule + "' is invalid: give the zone with --time-zone.");
        }
        String job = CommonOptions.requireValid(
                "--job", () -> JobDefinition.checkName(Objects.requireNonNullElse(name, "main")));
        ZoneId zone = jobOptions.zone(context);
        try {
            return Optional.of(jobOptions.define(job, CronLine.parse(schedule, zone), schedule.strip()));
        } catch (IllegalArgumentException e) {
            throw new UsageException("--schedule '" + schedule + "' is invalid: " + e.getMessage() + ".");
        }
    }

    /** Returns the crontab of the group; empty without {@code --crontab}. */
    Optional<CrontabSource> crontab(CommandContext context, String pool, Daemons daemons, CronLog log) {
        CrontabSettings settings = new CrontabSettings(
                crontabOptions,
                jobOptions,
                daemons,
                Optional.ofNullable(crontabUser),
                FailedUnit.isShippedUnit(context));
        return Optional.ofNullable(crontab).map(path -> new CrontabSource(context, path, pool, settings, log));
    }

    /** Returns the warnings about the time zone of {@code --schedule}. */
    List<String> zoneWarnings(CommandContext context) {
        if (schedule == null || jobOptions.hasZone()) {
            return List.of();
        }
        List<String> warnings =
                new ArrayList<>(jobOptions.zoneWarning(context).stream().toList());
        String cronZone = context.environmentVariable("CRON_TZ");
        if (!cronZone.isEmpty()) {
            warnings.add("CRON_TZ is not used: the schedule follows the time zone of this host. Give --time-zone "
                    + cronZone + " to change that.");
        }
        return List.copyOf(warnings);
    }
}
