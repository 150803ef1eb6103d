package dev.coordinator.cli.daemon.cron;

import dev.coordinator.cli.command.CommandContext;
import dev.coordinator.cli.command.ExitStatus;
import dev.coordinator.cli.daemon.cron.CrontabParser.Dialect;
import dev.coordinator.cli.daemon.run.JobHost;
import dev.coordinator.cli.daemon.run.RunLog;
import dev.coordinator.cli.daemon.run.SupervisedJob;
import dev.coordinator.cli.daemon.run.SupervisedJob.JobSpec;
import dev.coordinator.cli.join.MemberOptions;
import dev.coordinator.cli.text.SanitizedText;
import dev.coordinator.client.Member;
import dev.coordinator.client.MemberRole;
import dev.coordinator.client.Membership;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** Main loop of {@code coordctl cron}: keeps one supervised job for each job of the file, until a signal ends it. */
final class CronDaemon {

    private static final Duration RELOAD_INTERVAL = Duration.ofSeconds(1);
    private static final Duration STOP_POLL_INTERVAL = Duration.ofMillis(50);
    private static final Set<String> ENDING_SIGNALS = Set.of("TERM", "INT", "QUIT");

    /** A version of the file that this host can run. */
    private record Loaded(Crontab crontab, Map<String, JobSpec> specs, Member member) {}

    /** A version of the file that this host can't run. It is reported once, however often it is tried. */
    private record Rejection(Optional<String> text, String reason) {}

    private final CommandContext context;
    private final RunLog log;
    private final CrontabFile file;
    private final Dialect dialect;
    private final JobSpecs specs;
    private final Optional<Duration> stopTimeout;
    private final BlockingQueue<String> signals = new LinkedBlockingQueue<>();

    /** Also contains removed jobs, until they have left their pools. */
    private final Map<String, SupervisedJob> jobs = new HashMap<>();

    private Loaded current;
    private Optional<Rejection> lastRejection = Optional.empty();

    /**
     * Reads the file for the first time.
     *
     * @throws IllegalArgumentException if it is invalid
     */
    CronDaemon(
            CommandContext context,
            RunLog log,
            CrontabFile file,
            Dialect dialect,
            JobSpecs specs,
            Optional<Duration> stopTimeout) {
        this.context = context;
        this.log = log;
        this.file = file;
        this.dialect = dialect;
        this.specs = specs;
        this.stopTimeout = stopTimeout;
        this.current = load(file.read());
    }

    /** Returns the exit status, after all jobs have ended. */
    int run(Path stateRoot) throws InterruptedException {
        JobHost.handleSignals(signals::add);
        try (JobHost host = JobHost.open(context, stateRoot, current.member(), log::report)) {
            try {
                announce();
                forgetRemovedJobs(host);
                return followFile(host);
            } finally {
                stopJobs();
            }
        }
    }

    private int followFile(JobHost host) throws InterruptedException {
        Membership membership = host.membership();
        HostComparison comparison = new HostComparison(log::report);
        long start = context.time().nanoTime();
        boolean hintPrinted = false;
        while (membership.status().role() != MemberRole.SUPERSEDED) {
            startMissingJobs(host);
            comparison.observe(membership.member(), membership.primary());
            if (!hintPrinted
                    && !membership.isRegistered()
                    && context.time().since(start).compareTo(context.timeout()) >= 0) {
                hintPrinted = true;
                MemberOptions.printNoResponseHint(context);
            }
            String signal = context.time().poll(signals, RELOAD_INTERVAL).orElse("");
            boolean isHangup = signal.equals("HUP");
            if (ENDING_SIGNALS.contains(signal)
                    || (isHangup && context.layout().columns().isPresent())) {
                return JobHost.exitStatusOf(signal);
            }
            reload(membership, isHangup);
        }
        log.report("Another process has taken the id " + current.member().instanceId()
                + ", or an operator has evicted this one. Each host needs its own --id.");
        return ExitStatus.SUPERSEDED.code();
    }

    private Loaded load(String text) {
        Crontab crontab = CrontabParser.parse(text, dialect);
        return new Loaded(crontab, specs.of(crontab), HostComparison.describe(specs.host(), crontab, dialect.zone()));
    }

    private void reload(Membership membership, boolean evenIfUnchanged) {
        Loaded before = current;
        Optional<String> text = Optional.empty();
        try {
            text = evenIfUnchanged ? Optional.of(file.read()) : file.readIfChanged();
            if (text.isEmpty()) {
                return;
            }
            current = load(text.get());
            lastRejection = Optional.empty();
        } catch (IllegalArgumentException e) {
            file.retryLater(); // A user is also unknown while the directory service is down.
            Optional<Rejection> rejection = Optional.of(new Rejection(text, String.valueOf(e.getMessage())));
            if (evenIfUnchanged || !rejection.equals(lastRejection)) {
                log.report(SanitizedText.of(file + ": " + e.getMessage()) + ". Nothing has changed: the "
                        + count(before.specs().size()) + " of the last valid file will still run.");
            }
            lastRejection = rejection;
            return;
        }
        announce();
        membership.update(current.member());
        jobs.values().removeIf(SupervisedJob::hasEnded); // So a job that was evicted joins again.
        jobs.forEach((name, job) -> {
            JobSpec spec = current.specs().get(name);
            if (spec != null) {
                job.replace(spec);
            } else if (before.specs().containsKey(name)) {
                report(name, "The job has left the file. A current run may finish.");
                job.remove();
            }
        });
    }

    private void announce() {
        Crontab crontab = current.crontab();
        log.report("Read " + file + ": " + count(crontab.jobs().size()) + " in the pools " + specs.pool("*")
                + ", fingerprint " + crontab.fingerprint() + ".");
        crontab.warnings().forEach(warning -> log.report(SanitizedText.of(file + ": " + warning) + "."));
    }

    private void startMissingJobs(JobHost host) {
        jobs.values().removeIf(job -> job.hasEnded() && !job.wasSuperseded());
        current.specs().forEach((name, spec) -> {
            if (!jobs.containsKey(name)) {
                addJob(host, name, spec).start();
            }
        });
    }

    /** Deletes the records of jobs that have left the file while coordctl was not running. */
    private void forgetRemovedJobs(JobHost host) {
        host.earlierPools().stream()
                .flatMap(pool -> specs.jobOf(pool).stream())
                .filter(name -> !current.specs().containsKey(name))
                .forEach(name -> {
                    SupervisedJob job = addJob(host, name, specs.ofRemoved(name));
                    job.remove();
                    job.start();
                });
    }

    private SupervisedJob addJob(JobHost host, String name, JobSpec spec) {
        SupervisedJob job = host.newJob(spec, stopTimeout, text -> report(name, text));
        jobs.put(name, job);
        return job;
    }

    /** Asks the current runs to stop, and waits for them. A second signal kills them. */
    private void stopJobs() throws InterruptedException {
        jobs.values().forEach(SupervisedJob::stop);
        while (!jobs.values().stream().allMatch(SupervisedJob::hasEnded)) {
            if (ENDING_SIGNALS.contains(
                    context.time().poll(signals, STOP_POLL_INTERVAL).orElse(""))) {
                jobs.values().forEach(SupervisedJob::stop);
            }
        }
    }

    /** Some messages already begin with the name of the job. */
    private void report(String job, String text) {
        String prefix = "Job " + job + ": ";
        log.report(text.startsWith(prefix) ? text : prefix + text);
    }

    private static String count(int jobs) {
        return jobs + (jobs == 1 ? " job" : " jobs");
    }
}
