package dev.coordinator.host.cron;

import static dev.coordinator.command.CommonOptions.requireValid;

import dev.coordinator.command.CommandContext;
import dev.coordinator.command.Risk;
import dev.coordinator.command.UsageException;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.host.cron.CrontabParser.Dialect;
import dev.coordinator.host.guard.Daemons;
import dev.coordinator.v1.Job;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The crontab or directory that a command names: checks it, and supplies its jobs. */
public final class CrontabSource {

    /**
     * What the command line says about a crontab.
     *
     * @param daemons of a job that has no declaration of its own
     * @param user of a job whose line names none; empty: that of coordctl
     * @param isInUnit whether the variables of coordctl are only meant for itself, as JAVA_HOME is
     */
    public record CrontabSettings(
            CrontabOptions syntax, JobOptions jobs, Daemons daemons, Optional<String> user, boolean isInUnit) {}

    private final CommandContext context;
    private final String pool;
    private final CrontabSettings settings;
    private final CronLog log;
    private final Dialect dialect;
    private final JobSpecs specs;
    private final RecordedJobs recorded;

    /** A pipe can be read only once, so there is one for all methods. */
    private final CrontabFile file;

    private final DelegatingJobs delegating = new DelegatingJobs();

    /** What was checked last. */
    private Optional<Crontab> checked = Optional.empty();

    public CrontabSource(CommandContext context, Path path, String pool, CrontabSettings settings, CronLog log) {
        settings.jobs().requireRanges();
        this.context = context;
        this.pool = pool;
        this.settings = settings;
        this.log = log;
        this.file = new CrontabFile(path, context.time());
        this.dialect = settings.syntax().dialect(settings.jobs().zone(context));
        this.recorded = new RecordedJobs(context, pool);
        SystemVariables variables = new SystemVariables(
                context.root(),
                name -> !settings.isInUnit()
                        && !context.environmentVariable(name).isEmpty());
        this.specs = new JobSpecs(
                "",
                user -> Account.find(user, context.time()),
                log::output,
                new JobSpecs.RunOptions(
                        settings.jobs(),
                        settings.daemons(),
                        settings.user(),
                        settings.syntax().errorLines(),
                        settings.syntax().showsCommands(),
                        variables),
                context.time());
        settings.jobs().zoneWarning(context).ifPresent(this::warn);
    }

    /**
     * Returns the jobs of a crontab that has its own pool.
     *
     * @param earlierPools those that this instance has joined on this host before
     * @param declared the values of {@code --accept}
     */
    public JobSupply follow(List<String> earlierPools, List<String> declared) {
        return follower(earlierPools, Optional.of(recorded), () -> declared);
    }

    /** Returns the jobs of a crontab in the pool of a group. */
    public JobSupply followInGroup(Supplier<List<String>> declared) {
        return follower(List.of(), Optional.empty(), declared);
    }

    private JobSupply follower(
            List<String> earlierPools, Optional<RecordedJobs> formerPools, Supplier<List<String>> declared) {
        Set<String> ranBefore = jobsOfFormerPools(earlierPools);
        CrontabReader reader = reader(this::recordedNames, ranBefore);
        return new CrontabFollower(
                new CrontabSet(file, specs, log, context.time()),
                (text, ofFile) ->
                        DelegatingJobs.withoutRefused(reader.parse(text, ofFile), ofFile, declared.get(), ranBefore),
                formerPools,
                (jobs, membership) -> delegating.report(jobs, declared.get(), membership),
                log,
                context.time());
    }

    private CrontabReader reader(Supplier<Optional<Set<String>>> names, Set<String> knownHere) {
        return new CrontabReader(dialect, !settings.syntax().choosesToolNames(), names, knownHere);
    }

    private Set<String> jobsOfFormerPools(List<String> earlierPools) {
        return earlierPools.stream()
                .filter(earlier -> earlier.startsWith(pool + "/"))
                .map(this::jobOfFormerPool)
                .collect(Collectors.toSet());
    }

    private Optional<Set<String>> recordedNames() {
        return recorded.all()
                .map(jobs -> jobs.stream().map(this::nameOf).collect(Collectors.toCollection(HashSet::new)));
    }

    private String nameOf(Job job) {
        return job.getPool().equals(pool) ? job.getName() : jobOfFormerPool(job.getPool());
    }

    private String jobOfFormerPool(String former) {
        return CrontabSet.jobName(former.substring(pool.length() + 1));
    }

    /**
     * For the first start on a host, at which a file that is missing or has only wrong lines is a mistake in the command line.
     * Returns false for a directory, which it doesn't check.
     */
    public boolean requireSomeJob() {
        if (Files.isDirectory(file.path())) {
            return false;
        }
        Crontab crontab = requireValid(
                file.path(),
                () -> specs.of(CrontabParser.parseValidLines(file.read(), dialect), file.path())
                        .crontab());
        // A unit would send this error to the cluster. It reports the lines later without their words, which may be
        // secret.
        if (crontab.jobs().isEmpty() && !crontab.rejections().isEmpty() && !settings.isInUnit()) {
            throw new UsageException(file + ": " + crontab.describeRejections() + ".");
        }
        checked = Optional.of(crontab);
        delegating.inspect(crontab);
        return true;
    }

    /** The risks of the jobs that were checked or read last. */
    public List<Risk> risks() {
        return delegating.risks();
    }

    /**
     * Returns the risk that the pool belongs to an unrelated crontab. Call it after a check.
     *
     * @param onlyIfElsewhere see {@link OtherCrontab#findElsewhere}
     */
    public Optional<Risk> findOtherCrontab(boolean onlyIfElsewhere) {
        try (ClusterClient cluster = context.clusterClient()) {
            OtherCrontab other = OtherCrontab.read(cluster, pool, this::nameOf);
            return onlyIfElsewhere
                    ? other.findElsewhere(checked.orElseThrow(), file.path())
                    : other.find(checked.orElseThrow());
        }
    }

    /**
     * Rejects a crontab with a wrong line, and otherwise prints its jobs.
     *
     * @param earlierPools stand in for the cluster's records, if there is no cluster to ask
     */
    public void check(List<String> earlierPools) {
        Set<String> knownHere = jobsOfFormerPools(earlierPools);
        CrontabReader reader = reader(() -> namesForCheck(knownHere), knownHere);
        SortedMap<String, Crontab> crontabs = new TreeMap<>();
        Path path = file.path();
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
                                    reader,
                                    specs.forFile(name)));
                } catch (UsageException e) {
                    errors.add(String.valueOf(e.getMessage()));
                }
            }
            if (!errors.isEmpty()) {
                throw new UsageException(String.join(" ", errors));
            }
        } else {
            crontabs.put("", check(file, reader, specs));
        }
        Crontab all = Crontab.merge(crontabs);
        if (all.jobs().size() > CrontabParser.MAX_JOBS) {
            throw new UsageException(path + ": " + CrontabSet.tooMany(all.jobs().size()) + ".");
        }
        checked = Optional.of(all);
        delegating.inspect(all);
        CrontabListing listing = new CrontabListing(all, specs, context.time().instant());
        context.printResult(listing::json, () -> context.print(listing.text()));
    }

    /** Users are only a warning here, because a file is often checked on another host than it runs on. */
    private Crontab check(CrontabFile one, CrontabReader reader, JobSpecs ofFile) {
        String text = requireValid(one.path(), one::read);
        var _ = requireValid(one.path(), () -> CrontabParser.parse(text, dialect));
        Crontab crontab = reader.parse(text, ofFile);
        if (!crontab.ambiguousLines().isEmpty()) {
            throw new UsageException(one + ": " + Crontab.describe(crontab.ambiguousLines()) + ".");
        }
        crontab.warnings().forEach(warning -> warn(one + ": " + warning + "."));
        ofFile.of(crontab, one.path())
                .crontab()
                .rejections()
                .forEach(line -> warn(one + ": " + line + ", so this line can't run here."));
        new UserColumnCheck(user -> Account.exists(user, context.time()), context.environmentVariable("PATH"))
                .warning(crontab)
                .ifPresent(warning -> warn(one + ": " + warning + "."));
        return crontab;
    }

    private Optional<Set<String>> namesForCheck(Set<String> knownHere) {
        try {
            if (context.hasEndpoints()) {
                return recordedNames();
            }
        } catch (IllegalArgumentException | UsageException _) {
            warn("The cluster can't be asked for its jobs. Jobs that already run may have other names.");
        }
        return Optional.of(knownHere);
    }

    private void warn(String text) {
        context.printNotice("coordctl: " + SanitizedText.of(text));
    }
}
