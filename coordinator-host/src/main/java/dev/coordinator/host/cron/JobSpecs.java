package dev.coordinator.host.cron;

import dev.coordinator.host.guard.Daemons;
import dev.coordinator.host.guard.Detachment;
import dev.coordinator.host.guard.Login;
import dev.coordinator.host.guard.ProcessSpec;
import dev.coordinator.job.internal.JobReportLimits;
import dev.coordinator.time.Time;
import dev.coordinator.v1.JobSource;
import java.nio.file.Path;
import java.time.Duration;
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
 * @param file its name in a directory; empty for a crontab that is given as a file
 * @param accounts looks up a user; throws {@link IllegalArgumentException} if no job can run as that user
 * @param output receives the name of a job and a line of its output
 */
record JobSpecs(
        String file,
        Function<String, Account> accounts,
        BiConsumer<String, String> output,
        RunOptions options,
        Time time) {

    /**
     * Options of the command for all runs.
     *
     * @param user of a job whose line names none
     * @param daemons of a job that has no declaration of its own
     * @param showsCommands whether the title of a job is its whole command
     */
    record RunOptions(
            JobOptions jobs,
            Daemons daemons,
            Optional<String> user,
            int errorLines,
            boolean showsCommands,
            SystemVariables systemVariables) {}

    private static final String DEFAULT_SHELL = "/bin/sh";

    /** A copy, because Java decodes its environment again at each access. */
    private static final Map<String, String> INHERITED = Map.copyOf(System.getenv());

    /** Variables that identify a run. The crontab can't replace them. */
    private static final Pattern RESERVED =
            Pattern.compile("COORDINATOR_(POOL|INSTANCE|EPOCH|REASON|DUE|JOB|CHECKPOINT(_SCOPE)?)");

    /** The jobs of a crontab that this host can run, by name, and the crontab with the other lines rejected. */
    record RunnableJobs(Crontab crontab, Map<String, JobSpec> specs) {}

    /** Returns the jobs of one file of a directory. */
    JobSpecs forFile(String name) {
        return new JobSpecs(name, accounts, output, options, time);
    }

    /** Returns the name in the cluster of the job that has this name in the file. */
    String jobName(String name) {
        return CrontabSet.jobName(file.isEmpty() ? name : file + "/" + name);
    }

    /** @param path where operators find the crontab */
    RunnableJobs of(Crontab crontab, Path path) {
        Map<String, Account> known = new HashMap<>();
        Map<String, JobSpec> specs = new LinkedHashMap<>();
        Map<String, String> reasons = new HashMap<>();
        String place = placeOf(path);
        crontab.jobs().forEach((name, entry) -> {
            try {
                Optional<Account> account =
                        entry.user().or(options::user).map(user -> known.computeIfAbsent(user, accounts));
                specs.put(name, of(jobName(name), entry, account, place));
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
        return entry.timeLimit().or(options.jobs()::timeLimit);
    }

    Daemons daemons(CrontabEntry entry) {
        return entry.daemons().orElse(options.daemons());
    }

    /** The path of a crontab, as the cluster shows it. */
    static String placeOf(Path file) {
        return JobReportLimits.lastOf(file.toAbsolutePath().normalize().toString(), JobReportLimits.MAX_FILE);
    }

    private JobSpec of(String name, CrontabEntry entry, Optional<Account> account, String place) {
        Login login = login(entry, account);
        boolean isOwnUser = account.filter(Account::isOther).isEmpty();
        ProcessSpec process = ProcessSpec.job(
                List.of(login.variables().getOrDefault("SHELL", DEFAULT_SHELL), "-c", entry.command()),
                Map.of(),
                new Detachment(entry.input(), line -> output.accept(name, line), isOwnUser),
                login,
                daemons(entry));
        JobSource source = JobSource.newBuilder()
                .setTitle(title(entry))
                .setFile(place)
                .setLine(entry.line())
                .build();
        return new JobSpec(
                options.jobs().define(name, entry.schedule(), entry.scheduleText()),
                process,
                source,
                timeLimit(entry),
                options.errorLines(),
                LineNeeds.of(entry, account, accounts, INHERITED));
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
        return Optional.ofNullable(INHERITED.get(variable)).filter(value -> !value.isEmpty());
    }
}
