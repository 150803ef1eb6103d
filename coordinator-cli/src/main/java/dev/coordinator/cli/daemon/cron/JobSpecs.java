package dev.coordinator.cli.daemon.cron;

import dev.coordinator.cli.daemon.run.CronLine;
import dev.coordinator.cli.daemon.run.Detachment;
import dev.coordinator.cli.daemon.run.RunSettings;
import dev.coordinator.cli.daemon.run.SupervisedJob.JobSpec;
import dev.coordinator.cli.daemon.run.SystemTool;
import dev.coordinator.client.Member;
import dev.coordinator.client.internal.job.JobAnnouncement;
import dev.coordinator.client.internal.job.JobDefinition;
import dev.coordinator.job.internal.JobNames;
import dev.coordinator.job.internal.JobReportLimits;
import dev.coordinator.v1.JobSource;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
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
        RunOptions options) {

    /**
     * Options of the command for all runs.
     *
     * @param timeLimit of a job that has none of its own
     * @param showsCommands whether the title of a job is its whole command
     */
    record RunOptions(Optional<Duration> timeLimit, int errorLines, boolean showsCommands) {}

    /**
     * Prefix of the variables that carry those of the crontab, each as NAME=VALUE, past the programs that start a job.
     * These programs may run as root, so a variable such as LD_PRELOAD must not apply to them. Arguments can't carry the
     * values, because every user of the host can read arguments.
     */
    private static final String CARRIER = "COORDCTL_CRONTAB_";

    /** Variables that identify a run. The crontab can't replace them. */
    private static final Pattern RESERVED = Pattern.compile("COORDINATOR_(POOL|INSTANCE|EPOCH|REASON|DUE|CHECKPOINT)");

    /**
     * Script that runs as the job's user and starts the job's shell. It exports the crontab's variables. Bash can't export
     * some of them, such as UID, so the script passes these to {@code env}. So it does with those that replace a variable
     * which {@code env} restores, such as PATH.
     *
     * <p>The job starts in its home directory. If the crontab sets HOME, that directory must exist. Some accounts
     * have no home directory, and their jobs start in {@code /}.
     */
    private static final String START_SHELL = """
            coordctl_find_changes
            coordctl_changed=" ${coordctl_restore[*]%%=*} " coordctl_all=() coordctl_rest=() coordctl_shell=$SHELL
            [[ $HOME ]] || { unset HOME; export HOME=~; }
            [[ $LOGNAME ]] || export LOGNAME=$(id -un 2>/dev/null)
            for coordctl_each in "${!COORDCTL_CRONTAB_@}"; do
              coordctl_all+=("${!coordctl_each}")
              [[ ${!coordctl_each} != SHELL=* ]] || coordctl_shell=${!coordctl_each#*=}
              unset "$coordctl_each"
            done
            coordctl_set_command "$coordctl_shell" -c "$2"
            for coordctl_each in "${coordctl_all[@]}"; do
              coordctl_name=${coordctl_each%%=*}
              [[ $coordctl_name != *[![:alnum:]_]* && $coordctl_changed != *" $coordctl_name "* ]] &&
                command export "$coordctl_each" 2>/dev/null || coordctl_rest+=("$coordctl_each")
            done
            if [[ $1 == required || -d $HOME ]]; then cd -- "$HOME" || exit; else cd /; fi
            exec /usr/bin/env "${coordctl_restore[@]}" "${coordctl_rest[@]}" "PWD=$PWD" "${coordctl_command[@]}"
            """;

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
                options);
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

    private RunSettings settings(CrontabEntry entry, Path file) {
        JobSource source = JobSource.newBuilder()
                .setTitle(title(entry))
                .setFile(
                        JobReportLimits.lastOf(file.toAbsolutePath().normalize().toString(), JobReportLimits.MAX_FILE))
                .setLine(entry.line())
                .build();
        return new RunSettings(source, timeLimit(entry), options.errorLines());
    }

    private JobSpec of(String name, CrontabEntry entry, Optional<Account> account, RunSettings settings) {
        JobDefinition definition =
                new JobDefinition(name, entry.schedule(), catchUp, repeatsInterrupted, entry.scheduleText());
        Map<String, String> environment = new TreeMap<>(Map.of("SHELL", "/bin/sh"));
        account.ifPresent(
                user -> environment.putAll(Map.of("HOME", user.home(), "LOGNAME", user.name(), "USER", user.name())));
        entry.variables().forEach((variable, value) -> {
            if (!RESERVED.matcher(variable).matches()) {
                environment.put(CARRIER + environment.size(), variable + "=" + value);
            }
        });
        List<String> command =
                new ArrayList<>(account.map(Account::commandPrefix).orElse(List.of()));
        String home = entry.variables().containsKey("HOME") ? "required" : "optional";
        command.addAll(SystemTool.startScript(START_SHELL));
        command.addAll(List.of("cron", home, entry.command()));
        boolean isOwnUser = account.filter(Account::isOther).isEmpty();
        return new JobSpec(
                JobAnnouncement.addTo(member(name), List.of(definition)),
                definition,
                command,
                environment,
                new Detachment(entry.input(), line -> output.accept(name, line), isOwnUser),
                settings,
                LineNeeds.of(entry, account, accounts, System.getenv()));
    }

    /** Stands for a job that has left the file while coordctl was not running. It only deletes the job's record. */
    JobSpec ofRemoved(String name) {
        return new JobSpec(
                member(name),
                new JobDefinition(name, CronLine.parse("@yearly", ZoneOffset.UTC), catchUp, false),
                List.of("false"),
                Map.of(),
                new Detachment("", line -> {}, false),
                RunSettings.withTimeLimit(Optional.empty()),
                List.of());
    }

    String pool(String name) {
        return host.pool() + "/" + name;
    }

    /** Returns the name of the job whose pool this is; empty for a pool of something else. */
    Optional<String> jobOf(String pool) {
        return Optional.of(pool)
                .filter(candidate -> candidate.startsWith(pool("")))
                .map(candidate -> candidate.substring(pool("").length()))
                .filter(JobNames::isValid);
    }

    private Member member(String name) {
        return host.inPool(pool(name));
    }
}
