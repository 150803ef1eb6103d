package dev.coordinator.host.cron;

import static dev.coordinator.command.CommonOptions.requireValid;

import com.google.common.base.Preconditions;
import dev.coordinator.client.Member;
import dev.coordinator.client.internal.OwnSite;
import dev.coordinator.command.AcceptOption;
import dev.coordinator.command.CliCommand;
import dev.coordinator.command.CommonOptions;
import dev.coordinator.command.MemberOptions;
import dev.coordinator.command.TzVariable;
import dev.coordinator.command.UsageException;
import dev.coordinator.command.connection.ClusterClient.ClusterUnavailableException;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.host.cron.CrontabParser.Dialect;
import dev.coordinator.host.guard.DaemonsOption;
import dev.coordinator.host.guard.StopTimeBudget;
import dev.coordinator.host.notify.SurroundingUnit;
import dev.coordinator.host.run.FailedUnit;
import dev.coordinator.host.run.JobHost;
import dev.coordinator.host.run.RunLog;
import dev.coordinator.host.run.RunSettings;
import dev.coordinator.host.run.UnitCommand;
import dev.coordinator.host.run.UnitReport;
import dev.coordinator.host.run.WaitForJobsOption;
import dev.coordinator.host.service.SystemCommands;
import dev.coordinator.host.state.StateOptions;
import dev.coordinator.job.internal.JobDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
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
            "Each job has its own pool, PREFIX/NAME, or PREFIX/FILE/NAME in a directory. A comment such as '# name: backup' above a line names its job, and so do those of Ansible, Puppet and Chef. "
                    + "Without one, the name is derived from the command, so a changed command is a new job.",
            "",
            "The file is read again when it changes, and on HUP; on a terminal, HUP ends the command. A file with an error changes nothing; at the start, its valid lines run. The output of the jobs "
                    + "goes to standard output, with their names. --spread is always on, and the label host defaults to the id.",
            "",
            "Examples:",
            "  coordctl cron --check /etc/billing.cron",
            "  coordctl cron /etc/billing.cron",
            "  coordctl cron --user-column --pool-prefix cron/web /etc/web/cron.d",
            "  coordctl cron --time-limit 2h --error-lines 5 /etc/billing.cron",
        })
public final class CronCommand extends CliCommand implements UnitCommand {

    /** The name of a pool has at most 253 characters, of which a slash and the job's name need 65. */
    private static final int MAX_PREFIX_LENGTH = 188;

    /** Of a member's 16 labels, the others describe the host, and the file or the job. */
    private static final int MAX_LABELS = 13;

    @Parameters(paramLabel = "FILE", description = "The crontab, or a directory of crontabs such as /etc/cron.d.")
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
    private final WaitForJobsOption waitForJobs = new WaitForJobsOption();

    @Option(
            names = "--time-limit",
            order = 17,
            paramLabel = "DURATION",
            description = "Stop a run after this time, unless a comment such as '# time-limit: 2h' above its line sets "
                    + "another. It counts as failed. Default: no limit.")
    @Nullable
    private Duration timeLimit;

    @Option(
            names = "--error-lines",
            order = 18,
            paramLabel = "NUMBER",
            description = "Send up to 20 last lines of a failed run's standard error to the cluster, where all readers "
                    + "of its pool and webhooks see them. Default: 0.")
    private int errorLines;

    @Option(
            names = "--show-commands",
            order = 19,
            description =
                    "Show each job in the cluster with the beginning of its command, which may contain passwords. "
                            + "Default: only with its program and task.")
    private boolean showsCommands;

    @Option(
            names = "--tool-names",
            order = 20,
            arity = "0..1",
            paramLabel = "true|false",
            description = "Whether the comments of Ansible, Puppet and Chef name jobs. Default: true, unless the jobs "
                    + "already run under other names.")
    @Nullable
    private Boolean usesToolNames;

    @Mixin
    private final DaemonsOption daemons = new DaemonsOption();

    @Mixin
    private final AcceptOption accept = new AcceptOption();

    @Mixin
    private final StateOptions stateOptions = new StateOptions();

    /** The host's name and the time of the crontab, as the start has found them. Both may appear late in a boot. */
    private Optional<String> hostAtStart = Optional.empty();

    /** What {@code --check} has read. */
    private Optional<Crontab> checked = Optional.empty();

    @Override
    public Integer call() throws InterruptedException {
        hostAtStart = Optional.of(describeHost());
        requireRanges();
        Dialect dialect =
                new Dialect(hasSeconds, hasUserColumn, zone(), Objects.requireNonNullElse(usesToolNames, true));
        try (RunLog log = new RunLog(context)) {
            JobSpecs specs = new JobSpecs(
                    check ? member() : withSite(member()),
                    catchUp,
                    repeatsInterrupted,
                    user -> Account.find(user, context.time()),
                    log::output,
                    new JobSpecs.RunOptions(
                            Optional.ofNullable(timeLimit),
                            daemons.declaration(),
                            errorLines,
                            showsCommands,
                            systemVariables()),
                    context.time());
            return check ? check(dialect, specs) : runJobs(dialect, specs, log);
        }
    }

    /** The variables of a unit are meant for coordctl itself, as JAVA_HOME is. */
    private SystemVariables systemVariables() {
        return new SystemVariables(
                context.root(),
                name -> !FailedUnit.isShippedUnit(context)
                        && !context.environmentVariable(name).isEmpty());
    }

    /** The unit names the crontab last. The parser may have taken the value of a mistyped option for it. */
    @Override
    public Member failedMember(List<String> commandLine) {
        return memberOptions.memberIgnoringErrors(hostPool(Path.of(commandLine.getLast())), instanceId());
    }

    @Override
    public Path stateRoot() {
        return stateOptions.root(context);
    }

    @Override
    public boolean mayBeRepaired() {
        return hostAtStart.isPresent() && !hostAtStart.get().equals(describeHost());
    }

    private String describeHost() {
        return context.userAtHost() + " " + path.toFile().lastModified();
    }

    /** Checks the crontab, and prints its jobs. It needs the option {@code --check}. */
    public void validate() {
        try {
            Preconditions.checkState(check && call() == 0, "the check has no result");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("a check doesn't wait", e);
        }
    }

    /** Refuses the prefix of an unrelated crontab. Call it after {@link #validate}, for a host that is new to this one. */
    public void requireOwnPrefix() {
        try (ClusterReads cluster = new ClusterReads(context)) {
            accept.require(OtherCrontab.find(checked.orElseThrow(), member(), cluster).stream()
                    .toList());
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() != Status.Code.PERMISSION_DENIED) {
                throw e;
            }
            warn("The token may not read the pools " + hostPool(path)
                    + "/*. Make sure that no other crontab uses them.");
        }
    }

    private void requireRanges() {
        CommonOptions.requireRange("--catch-up", catchUp, JobDefinition.MIN_CATCH_UP, JobDefinition.MAX_CATCH_UP);
        var _ = waitForJobs.patience();
        if (stopTimeout != null) {
            CommonOptions.requireRange("--stop-timeout", stopTimeout, Duration.ZERO, Duration.ofHours(1));
        }
        if (timeLimit != null) {
            CommonOptions.requireRange(
                    "--time-limit", timeLimit, RunSettings.MIN_TIME_LIMIT, RunSettings.MAX_TIME_LIMIT);
        }
        CommonOptions.requireRange("--error-lines", errorLines, 0, RunSettings.MAX_ERROR_LINES);
    }

    private int runJobs(Dialect dialect, JobSpecs specs, RunLog log) throws InterruptedException {
        Path stateRoot = stateRoot();
        List<String> earlierPools = JobHost.earlierPools(stateRoot, specs.host());
        boolean hasRunBefore = earlierPools.contains(specs.host().pool());
        boolean wasDirectory = hasRunBefore
                && earlierPools.stream().anyMatch(pool -> pool.matches(Pattern.quote(specs.pool("")) + "[^/]+/[^/]+"));
        Optional<Boolean> toolNames = Optional.ofNullable(usesToolNames);
        CrontabSet crontabs;
        if (Files.isDirectory(path) || (wasDirectory && Files.notExists(path))) {
            crontabs = CrontabSet.ofDirectory(new CrontabDirectory(path), specs, log, context.time());
            toolNames = Optional.of(dialect.usesToolNames()); // No release has run a directory without these names.
        } else {
            CrontabFile file = new CrontabFile(path, context.time());
            if (!hasRunBefore) {
                requireNoOtherFile(requireSomeJob(file, dialect, specs));
            }
            crontabs = CrontabSet.ofFile(file, specs, log, context.time());
        }
        Optional<Duration> stopTime = Optional.ofNullable(stopTimeout);
        Duration patience = SurroundingUnit.ofThisProcess(
                        context::environmentVariable, new SystemCommands(context.time()))
                .limitWaitAtStop(waitForJobs.patience(), stopTime.orElse(StopTimeBudget.DEFAULT));
        CronDaemon.DaemonOptions options = new CronDaemon.DaemonOptions(dialect, toolNames, stopTime, patience);
        Member host = FailedUnit.isShippedUnit(context) ? UnitReport.withHostLabel(specs.host()) : specs.host();
        return new CronDaemon(context, log, crontabs, host, options).run(stateRoot);
    }

    /** At the first start on a host, a file that is missing or has only wrong lines is a mistake in the command line. */
    private Crontab requireSomeJob(CrontabFile file, Dialect dialect, JobSpecs specs) {
        Crontab crontab = requireValid(
                path,
                () -> specs.of(CrontabParser.parseValidLines(file.read(), dialect), path)
                        .crontab());
        // A unit would send this error to the cluster. Its daemon reports the lines without their words, which may be
        // secret.
        if (crontab.jobs().isEmpty() && !crontab.rejections().isEmpty() && !FailedUnit.isShippedUnit(context)) {
            throw new UsageException(path + ": " + crontab.describeRejections() + ".");
        }
        return crontab;
    }

    /** {@code install} has checked the crontab of a unit. A start needs no cluster, so it continues if that can't be asked. */
    private void requireNoOtherFile(Crontab crontab) {
        if (FailedUnit.isShippedUnit(context)
                || crontab.jobs().values().stream()
                        .allMatch(job -> job.givenName().isEmpty())) {
            return;
        }
        try (ClusterReads cluster = new ClusterReads(context)) {
            accept.require(OtherCrontab.findElsewhere(crontab, path, member(), cluster).stream()
                    .toList());
        } catch (StatusRuntimeException | ClusterUnavailableException unknown) {
            // The hosts still report that their files differ.
        }
    }

    private int check(Dialect dialect, JobSpecs specs) {
        SortedMap<String, Crontab> crontabs = new TreeMap<>();
        if (Files.isDirectory(path)) {
            CrontabDirectory.Listing files = requireValid(path, new CrontabDirectory(path)::list);
            files.warnings().forEach(warning -> warn(path + ": " + warning + "."));
            List<String> errors = new ArrayList<>();
            for (String name : files.crontabs()) {
                try {
                    crontabs.put(
                            name,
                            check(
                                    new CrontabFile(path.resolve(name), true, context.time()),
                                    dialect,
                                    specs.forFile(name)));
                } catch (UsageException e) {
                    errors.add(String.valueOf(e.getMessage()));
                }
            }
            if (!errors.isEmpty()) {
                throw new UsageException(String.join(" ", errors));
            }
        } else {
            crontabs.put("", check(new CrontabFile(path, context.time()), dialect, specs));
        }
        checked = Optional.of(Crontab.merge(crontabs));
        CrontabListing listing =
                new CrontabListing(checked.get(), specs, context.time().instant());
        context.printResult(listing::json, () -> context.print(listing.text()));
        return 0;
    }

    /** Users are only a warning here, because a file is often checked on another host than it runs on. */
    private Crontab check(CrontabFile file, Dialect dialect, JobSpecs specs) {
        String text = requireValid(file.path(), file::read);
        var _ = requireValid(file.path(), () -> CrontabParser.parse(text, dialect));
        Crontab crontab = readerForCheck(dialect, specs).parse(text, specs);
        if (!crontab.ambiguousLines().isEmpty()) {
            throw new UsageException(file + ": " + Crontab.describe(crontab.ambiguousLines()) + ".");
        }
        crontab.warnings().forEach(warning -> warn(file + ": " + warning + "."));
        specs.of(crontab, file.path())
                .crontab()
                .rejections()
                .forEach(line -> warn(file + ": " + line + ", so this line can't run here."));
        new UserColumnCheck(user -> Account.exists(user, context.time()), context.environmentVariable("PATH"))
                .warning(crontab)
                .ifPresent(warning -> warn(file + ": " + warning + "."));
        return crontab;
    }

    /** Names the jobs as a start would. Without a cluster to ask, the state directory stands in for its records. */
    private CrontabReader readerForCheck(Dialect dialect, JobSpecs specs) {
        Optional<Path> stateRoot = stateOptions.rootIfKnown(context);
        List<String> earlierPools =
                stateRoot.map(root -> JobHost.earlierPools(root, specs.host())).orElse(List.of());
        boolean earlier = stateRoot
                .flatMap(root -> new NamingFile(JobHost.jobNamingFile(root, specs.host())).load())
                .orElse(earlierPools.stream().allMatch(pool -> specs.jobOf(pool).isEmpty()));
        Optional<Boolean> option =
                Files.isDirectory(path) ? Optional.of(dialect.usesToolNames()) : Optional.ofNullable(usesToolNames);
        CrontabReader.Records records = prefix -> {
            try {
                if (context.hasEndpoints()) {
                    return new RecordedJobs(context).poolsBelow(prefix);
                }
            } catch (IllegalArgumentException | UsageException _) {
                warn("The cluster can't be asked for its jobs. Jobs that already run may have other names.");
            }
            return Optional.of(Set.copyOf(earlierPools));
        };
        return new CrontabReader(
                dialect, new JobNaming(option, earlier, _ -> {}), records, () -> earlierPools, this::warn);
    }

    private String hostPool(Path crontab) {
        if (prefix != null) {
            return prefix;
        }
        Path named = crontab.endsWith(".") || crontab.endsWith("..")
                ? crontab.toAbsolutePath().normalize()
                : crontab;
        return "cron/" + String.valueOf(named.getFileName()).replaceAll("[^A-Za-z0-9._:-]", "_");
    }

    private String instanceId() {
        return instance != null ? instance : hostName();
    }

    private Member member() {
        String pool = hostPool(path);
        if (pool.length() > MAX_PREFIX_LENGTH) {
            throw new UsageException(
                    "--pool-prefix must have at most " + MAX_PREFIX_LENGTH + " characters, had " + pool.length() + ".");
        }
        Member member = memberOptions.member(pool, instanceId());
        if (member.labels().size() > MAX_LABELS) {
            throw new UsageException("--label may be given at most " + MAX_LABELS + " times.");
        }
        String host = member.labels().getOrDefault("host", member.instanceId());
        // 'coordctl drain' finds a host by its label.
        return requireValid(() -> member.label("host", host).spread(true));
    }

    /** Returns the host with the label of its site, which the client would add later, and checks that all labels fit. */
    private Member withSite(Member host) {
        Member located = host.labels().containsKey(OwnSite.LABEL)
                ? host
                : context.site().map(site -> host.label(OwnSite.LABEL, site)).orElse(host);
        if (located.labels().size() > MAX_LABELS + 1) {
            throw new UsageException("--label may be given at most " + (MAX_LABELS - 1)
                    + " times on a host with a site, because the site is a label too.");
        }
        if (Objects.requireNonNullElse(usesToolNames, false) && !HostComparison.canStateToolNames(located)) {
            throw new UsageException("--tool-names=true needs a label of its own. Give one --label less.");
        }
        return located;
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
        return CommonOptions.timeZone(zone);
    }

    private void warn(String text) {
        context.printNotice("coordctl: " + SanitizedText.of(text));
    }
}
