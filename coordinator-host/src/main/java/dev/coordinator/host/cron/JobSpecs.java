package dev.coordinator.host.cron;

import dev.coordinator.client.Member;
import dev.coordinator.client.internal.job.JobAnnouncement;
import dev.coordinator.host.guard.Daemons;
import dev.coordinator.host.guard.Detachment;
import dev.coordinator.host.guard.Login;
import dev.coordinator.host.run.RunSettings;
import dev.coordinator.host.run.SupervisedJob.JobSpec;
import dev.coordinator.job.internal.CronLine;
import dev.coordinator.job.internal.JobDefinition;
import dev.coordinator.job.internal.JobNames;
import dev.coordinator.job.internal.JobReportLimits;
import dev.coordinator.time.Time;
import dev.coordinator.v1.JobSource;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Translation of the entries of a crontab into what the supervisor runs.
 *
 * @param host this instance in the pool of the hosts, whose name is the prefix of the jobs' pools
 * @param accounts looks up a user; throws {@link IllegalArgumentException} if no job can run as that user
 * @param output receives the name of a job and a line of its output
 */
record JobSpecs(
        Member host,
        Duration catchUp,
        boolean repeatsInterrupted,
        Function<String, Account> accounts,
        BiConsumer<String, String> output,
        RunOptions options,
        Time time) {

    /**
     * Options of the command for all runs.
     *
     * @param timeLimit of a job that has none of its own
     * @param daemons of a job that has no declaration of its own
     * @param showsCommands whether the title of a job is its whole command
     */
    record RunOptions(
            Optional<Duration> timeLimit,
            Daemons daemons,
            int errorLines,
            boolean showsCommands,
            SystemVariables systemVariables) {}

    private static final String DEFAULT_SHELL = "/bin/sh";

    /** Variables that identify a run. The crontab can't replace them. */
    private static final Pattern RESERVED = Pattern.compile("COORDINATOR_(POOL|INSTANCE|EPOCH|REASON|DUE|CHECKPOINT)");

    /** The jobs of a crontab that this host can run, by name, and the crontab with the other lines rejected. */
    record RunnableJobs(Crontab crontab, Map<String, JobSpec> specs) {}

    /** Returns the jobs of one file of a directory. Its pools begin with the name of the file. */
    JobSpecs forFile(String name) {
        return new JobSpecs(
                host.inPool(pool(name)),
                catchUp,
                repeatsInterrupted,
                accounts,
                (job, line) -> output.accept(name + "/" + job, line),
                options,
                time);
    }

    /** @param file where operators find the crontab */
    RunnableJobs of(Crontab crontab, Path file) {
        Map<String, Account> known = new HashMap<>();
        Map<String, JobSpec> specs = new LinkedHashMap<>();
        Map<String, String> reasons = new HashMap<>();
        crontab.jobs().forEach((name, entry) -> {
            try {
                Optional<Account> account = entry.user().map(user -> known.computeIfAbsent(user, accounts));
                specs.put(name, of(name, entry, account, settings(entry, file)));
            } catch (IllegalArgumentException e) {
                reasons.put(name, String.valueOf(e.getMessage()));
            }
        });
        return new RunnableJobs(crontab.without(reasons), specs);
    }

    /** Returns what is shown in place of the job's name; empty if its name was given, and so says enough. */
    String title(CrontabEntry entry) {
        String derived = entry.givenName().isPresent() ? "" : CommandTitle.of(entry.command());
        return JobReportLimits.firstOf(options.showsCommands() ? entry.command() : derived, JobReportLimits.MAX_TITLE);
    }

    Optional<Duration> timeLimit(CrontabEntry entry) {
        return entry.timeLimit().or(options::timeLimit);
    }

    Daemons daemons(CrontabEntry entry) {
        return entry.daemons().orElse(options.daemons());
    }

    /** The path of a crontab, as the cluster shows it. */
    static String placeOf(Path file) {
        return JobReportLimits.lastOf(file.toAbsolutePath().normalize().toString(), JobReportLimits.MAX_FILE);
    }

    private RunSettings settings(CrontabEntry entry, Path file) {
        JobSource source = JobSource.newBuilder()
                .setTitle(title(entry))
                .setFile(placeOf(file))
                .setLine(entry.line())
                .build();
        return new RunSettings(source, timeLimit(entry), options.errorLines());
    }

    private JobSpec of(String name, CrontabEntry entry, Optional<Account> account, RunSettings settings) {
        JobDefinition definition =
                new JobDefinition(name, entry.schedule(), catchUp, repeatsInterrupted, entry.scheduleText());
        Login login = login(entry, account);
        boolean isOwnUser = account.filter(Account::isOther).isEmpty();
        return new JobSpec(
                JobAnnouncement.addTo(member(name), List.of(definition)),
                definition,
                List.of(login.variables().getOrDefault("SHELL", DEFAULT_SHELL), "-c", entry.command()),
                login,
                daemons(entry),
                new Detachment(entry.input(), line -> output.accept(name, line), isOwnUser),
                settings,
                LineNeeds.of(entry, account, accounts, System.getenv()));
    }

    /** The job starts in its home directory. If the crontab sets HOME, that must exist. Some accounts have none. */
    private Login login(CrontabEntry entry, Optional<Account> account) {
        Map<String, String> variables = new TreeMap<>(Map.of("SHELL", DEFAULT_SHELL));
        Account own = Account.ofThisProcess();
        variables.put("HOME", inherited("HOME").orElse(own.home()));
        variables.put("LOGNAME", inherited("LOGNAME").orElse(own.name()));
        account.ifPresent(
                user -> variables.putAll(Map.of("HOME", user.home(), "LOGNAME", user.name(), "USER", user.name())));
        variables.putAll(options.systemVariables()
                .forJob(account.filter(Account::isOther).isEmpty()));
        variables.putAll(entry.variables());
        variables.keySet().removeIf(RESERVED.asMatchPredicate());
        String home = variables.getOrDefault("HOME", "");
        return new Login(
                account.filter(Account::isOther).map(user -> () -> user.lookUpIds(time)),
                variables,
                home.isEmpty() ? "/" : home,
                entry.variables().containsKey("HOME"));
    }

    private static Optional<String> inherited(String variable) {
        return Optional.ofNullable(System.getenv(variable)).filter(value -> !value.isEmpty());
    }

    /** Stands for a job that has left the file while coordctl was not running. It only deletes the job's record. */
    JobSpec ofRemoved(String name) {
        return new JobSpec(
                member(name),
                new JobDefinition(name, CronLine.parse("@yearly", ZoneOffset.UTC), catchUp, false, ""),
                List.of("false"),
                new Login(Optional.empty(), Map.of(), "/", false),
                Daemons.STOP,
                new Detachment("", _ -> {}, false),
                RunSettings.withTimeLimit(Optional.empty()),
                List.of());
    }

    String pool(String name) {
        return host.pool() + "/" + name;
    }

    /** Returns the name of the job whose pool this is; empty for a pool of something else. */
    Optional<String> jobOf(String pool) {
        return belowPrefix(pool).filter(JobNames::isValid);
    }

    /** Returns what follows the prefix and its slash; empty for a pool with another prefix. */
    Optional<String> belowPrefix(String pool) {
        String prefix = pool("");
        return pool.startsWith(prefix) ? Optional.of(pool.substring(prefix.length())) : Optional.empty();
    }

    private Member member(String name) {
        return host.inPool(pool(name));
    }
}
