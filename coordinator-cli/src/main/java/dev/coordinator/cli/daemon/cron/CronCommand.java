package dev.coordinator.cli.daemon.cron;

import dev.coordinator.cli.command.CliCommand;
import dev.coordinator.cli.command.CommonOptions;
import dev.coordinator.cli.command.TzVariable;
import dev.coordinator.cli.command.UsageException;
import dev.coordinator.cli.daemon.cron.CrontabParser.Dialect;
import dev.coordinator.cli.daemon.run.RunLog;
import dev.coordinator.cli.daemon.run.RunRejectedException;
import dev.coordinator.cli.daemon.run.StateOptions;
import dev.coordinator.cli.join.MemberOptions;
import dev.coordinator.cli.text.SanitizedText;
import dev.coordinator.client.Member;
import dev.coordinator.client.internal.job.JobDefinition;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "cron",
        sortOptions = false,
        description = {
            "Run the jobs of a crontab, each on one host at a time.",
            "Start it with the same file on each host. Each due run is done, or reported by 'coordctl jobs'.",
        },
        footer = {
            "",
            "Each job has its own pool, PREFIX/NAME. A comment such as '# name: backup' above a line names its job. "
                    + "Without one, the name is derived from the command, so a changed command is a new job.",
            "",
            "The file is read again when it changes, and on HUP; on a terminal, HUP ends the command. A file with an error changes nothing. The output of the jobs "
                    + "goes to standard output, with their names. --spread is always on, and the label host defaults to the id.",
            "",
            "Examples:",
            "  coordctl cron --check /etc/billing.cron",
            "  coordctl cron /etc/billing.cron",
            "  coordctl cron --user-column --pool-prefix cron/web /etc/web/crontab",
        })
public final class CronCommand extends CliCommand {

    /** The name of a pool has at most 253 characters, of which a slash and the job's name need 65. */
    private static final int MAX_PREFIX_LENGTH = 188;

    /** Of a member's 16 labels, the others describe the host, and the file or the job. */
    private static final int MAX_LABELS = 13;

    @Parameters(paramLabel = "FILE", description = "The crontab.")
    private Path path = Path.of("");

    @Option(names = "--check", order = 0, description = "Only check the file, and show each job's next three runs.")
    private boolean check;

    @Option(
            names = "--id",
            order = 1,
            paramLabel = "INSTANCE",
            description = "The instance; each host needs its own. Default: the host name.")
    @Nullable
    private String instance;

    @Option(
            names = "--pool-prefix",
            order = 2,
            paramLabel = "PREFIX",
            description = "Start of the names of the pools: the same on all hosts, and different for each crontab. "
                    + "Default: cron/ and the name of the file.")
    @Nullable
    private String prefix;

    @Mixin
    private final MemberOptions memberOptions = new MemberOptions();

    @Option(
            names = "--user-column",
            order = 10,
            description =
                    "Each line names a user before its command, as in /etc/crontab. Jobs of other users need root.")
    private boolean hasUserColumn;

    @Option(
            names = "--seconds",
            order = 11,
            description = "Each schedule has six fields, of which the first is the second.")
    private boolean hasSeconds;

    @Option(
            names = "--time-zone",
            order = 12,
            paramLabel = "ZONE",
            description = "Time zone of the lines above the first CRON_TZ. Default: that of this host.")
    @Nullable
    private String zone;

    @Option(
            names = "--catch-up",
            order = 13,
            paramLabel = "DURATION",
            description = "How long after its due time a run may still start. Default: 24h.")
    private Duration catchUp = JobDefinition.DEFAULT_CATCH_UP;

    @Option(
            names = "--repeat-interrupted",
            order = 14,
            description = "Start an interrupted run again, at most twice. Default: only report it.")
    private boolean repeatsInterrupted;

    @Option(
            names = "--stop-timeout",
            order = 15,
            paramLabel = "DURATION",
            description =
                    "Time from TERM to KILL for a run that must stop. Default: 10s, or less if the lease is short.")
    @Nullable
    private Duration stopTimeout;

    @Mixin
    private final StateOptions stateOptions = new StateOptions();

    @Override
    public Integer call() throws InterruptedException {
        CommonOptions.requireRange("--catch-up", catchUp, JobDefinition.MIN_CATCH_UP, JobDefinition.MAX_CATCH_UP);
        if (stopTimeout != null) {
            CommonOptions.requireRange("--stop-timeout", stopTimeout, Duration.ZERO, Duration.ofHours(1));
        }
        RunLog log = new RunLog(context);
        Dialect dialect = new Dialect(hasSeconds, hasUserColumn, zone());
        JobSpecs specs = new JobSpecs(
                member(), catchUp, repeatsInterrupted, user -> Account.find(user, context.time()), log::output);
        CrontabFile file = new CrontabFile(path, context.time());
        if (check) {
            return check(requireValid(() -> CrontabParser.parse(file.read(), dialect)), specs);
        }
        CronDaemon daemon = requireValid(
                () -> new CronDaemon(context, log, file, dialect, specs, Optional.ofNullable(stopTimeout)));
        try {
            return daemon.run(stateOptions.root(context));
        } catch (RunRejectedException rejected) {
            context.printError(String.valueOf(rejected.getMessage()));
            return rejected.status();
        }
    }

    /** Users are only a warning here, because a file is often checked on another host than it runs on. */
    private int check(Crontab crontab, JobSpecs specs) {
        crontab.warnings().forEach(warning -> warn(path + ": " + warning + "."));
        try {
            specs.of(crontab);
        } catch (IllegalArgumentException e) {
            warn(path + ": " + e.getMessage() + ", so the file can't run here.");
        }
        CrontabListing listing =
                new CrontabListing(crontab, specs, context.time().instant());
        context.printResult(listing::json, () -> context.print(listing.text()));
        return 0;
    }

    private <T> T requireValid(Supplier<T> reading) {
        try {
            return reading.get();
        } catch (IllegalArgumentException e) {
            throw new UsageException(path + ": " + e.getMessage() + ".");
        }
    }

    private Member member() {
        String pool = prefix != null
                ? prefix
                : "cron/" + String.valueOf(path.getFileName()).replaceAll("[^A-Za-z0-9._:-]", "_");
        if (pool.length() > MAX_PREFIX_LENGTH) {
            throw new UsageException(
                    "--pool-prefix must have at most " + MAX_PREFIX_LENGTH + " characters, had " + pool.length() + ".");
        }
        Member member = memberOptions.member(pool, instance != null ? instance : hostName());
        if (member.labels().size() > MAX_LABELS) {
            throw new UsageException("--label may be given at most " + MAX_LABELS + " times.");
        }
        try {
            String host = member.labels().getOrDefault("host", member.instanceId());
            return member.label("host", host).spread(true); // 'coordctl drain' finds a host by its label.
        } catch (IllegalArgumentException e) {
            throw new UsageException(e.getMessage() + ".");
        }
    }

    private String hostName() {
        String userAtHost = context.userAtHost();
        String host = userAtHost.contains("@") ? userAtHost.substring(userAtHost.lastIndexOf('@') + 1) : "localhost";
        if (!check && host.matches("localhost(\\..*)?")) {
            throw new UsageException("This host has no name of its own. Give each host a different --id.");
        }
        return host;
    }

    private ZoneId zone() {
        if (zone == null) {
            TzVariable variable = new TzVariable(context.environmentVariable("TZ"));
            if (variable.hasUnknownRules(context.zone())) {
                warn("TZ is '" + variable.value() + "', which names no known time zone. Schedules without CRON_TZ keep"
                        + " today's offset all year. Give --time-zone, such as Europe/Berlin.");
            }
            return context.zone();
        }
        try {
            return ZoneId.of(zone);
        } catch (DateTimeException e) {
            throw new UsageException("--time-zone '" + zone + "' is unknown. Use a name such as Europe/Berlin or UTC.");
        }
    }

    private void warn(String text) {
        context.printNotice("coordctl: " + SanitizedText.of(text));
    }
}
