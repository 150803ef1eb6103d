package dev.coordinator.host.cron;

import dev.coordinator.command.CommandContext;
import dev.coordinator.command.CommonOptions;
import dev.coordinator.command.TzVariable;
import dev.coordinator.job.internal.JobDefinition;
import dev.coordinator.job.internal.JobSchedule;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options for the job of {@code --schedule}, or for all jobs of a crontab. */
public final class JobOptions {

    static final Duration MIN_TIME_LIMIT = Duration.ofSeconds(1);
    public static final Duration MAX_TIME_LIMIT = Duration.ofDays(365);

    @Option(
            names = "--time-zone",
            order = 37,
            paramLabel = "ZONE",
            description =
                    "Time zone of the schedules, such as Europe/Berlin; the same for all instances. In a crontab, "
                            + "CRON_TZ wins. Default: that of this host.")
    @Nullable
    private String zone;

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
            description = "Stop a run after this time, with its work in the background. It counts as failed. In a "
                    + "crontab, a comment such as '# time-limit: 2h' wins. Default: no limit.")
    @Nullable
    private Duration timeLimit;

    public boolean isGiven() {
        return hasZone() || catchUp != null || repeatsInterrupted || timeLimit != null;
    }

    public boolean hasZone() {
        return zone != null;
    }

    public void requireRanges() {
        CommonOptions.requireRange("--catch-up", catchUp(), JobDefinition.MIN_CATCH_UP, JobDefinition.MAX_CATCH_UP);
        timeLimit()
                .ifPresent(limit -> CommonOptions.requireRange("--time-limit", limit, MIN_TIME_LIMIT, MAX_TIME_LIMIT));
    }

    public Optional<Duration> timeLimit() {
        return Optional.ofNullable(timeLimit);
    }

    /** Returns a job with these options. The text is its schedule as the user has written it. */
    public JobDefinition define(String name, JobSchedule schedule, String text) {
        return new JobDefinition(name, schedule, catchUp(), repeatsInterrupted, text);
    }

    private Duration catchUp() {
        return Objects.requireNonNullElse(catchUp, JobDefinition.DEFAULT_CATCH_UP);
    }

    public ZoneId zone(CommandContext context) {
        return zone == null ? context.zone() : CommonOptions.timeZone(zone);
    }

    /** Returns a warning if the schedules would use a zone of the host whose rules aren't known. */
    public Optional<String> zoneWarning(CommandContext context) {
        TzVariable variable = new TzVariable(context.environmentVariable("TZ"));
        return zone == null && variable.hasUnknownRules(context.zone())
                ? Optional.of("TZ is '" + variable.value() + "', which names no known time zone. A schedule in it keeps"
                        + " today's offset all year. Give --time-zone, such as Europe/Berlin.")
                : Optional.empty();
    }
}
