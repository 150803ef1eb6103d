package dev.coordinator.host.cron;

import com.google.common.collect.Comparators;
import com.google.common.collect.Streams;
import dev.coordinator.client.KnownPrimary;
import dev.coordinator.client.Member;
import dev.coordinator.client.MemberRole;
import dev.coordinator.client.Membership;
import dev.coordinator.client.internal.job.JobChannel;
import dev.coordinator.command.CommandContext;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.text.Formats;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.host.cron.CrontabParser.Dialect;
import dev.coordinator.host.linux.Signals;
import dev.coordinator.host.run.JobHost;
import dev.coordinator.host.run.RunLog;
import dev.coordinator.host.run.SupervisedJob;
import dev.coordinator.host.run.SupervisedJob.JobSpec;
import dev.coordinator.host.startcheck.OtherPrimary;
import dev.coordinator.v1.HostProblem;
import dev.coordinator.v1.HostProblemKind;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Main loop of {@code coordctl cron}: keeps one supervised job for each job of its crontabs, until a signal ends it. */
final class CronDaemon {

    private static final Duration RELOAD_INTERVAL = Duration.ofSeconds(1);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final Duration FIRST_NAME_CHECK_DELAY = Duration.ofSeconds(3);
    private static final Duration MAX_NAME_CHECK_DELAY = Duration.ofMinutes(1);

    /** The kinds of problems that this loop reports in the pool of the hosts. */
    private static final List<HostProblemKind> OWN_PROBLEMS = List.of(
            HostProblemKind.HOST_PROBLEM_KIND_PROCESS_SURVIVES,
            HostProblemKind.HOST_PROBLEM_KIND_FILE_UNREADABLE,
            HostProblemKind.HOST_PROBLEM_KIND_LINE_REJECTED);

    /**
     * Options of the command.
     *
     * @param usesToolNames empty: see {@link JobNaming}
     * @param jobPatience how long running jobs may continue after a signal to exit
     */
    record DaemonOptions(
            Dialect dialect, Optional<Boolean> usesToolNames, Optional<Duration> stopTimeout, Duration jobPatience) {}

    private final CommandContext context;
    private final RunLog log;
    private final CrontabSet crontabs;
    private final Member member;
    private final DaemonOptions options;
    private final JobCapacity capacity = JobCapacity.ofThisProcess();
    private final BlockingQueue<String> signals = new LinkedBlockingQueue<>();

    /** By key. Also contains removed jobs, until they have left their pools. */
    private final Map<String, SupervisedJob> jobs = new HashMap<>();

    /** Jobs that are leaving their pools, and whose records stay. Unlike a removal, that can't be taken back. */
    private final Set<String> suspended = new HashSet<>();

    /** Keys of jobs that this host has had, and whose removal it has not handled yet. */
    private final Set<String> earlierJobs = new HashSet<>();

    private Map<String, JobSpec> wanted = Map.of();
    private Optional<EditedLines> edits = Optional.empty();
    private Duration nameCheckDelay = FIRST_NAME_CHECK_DELAY;
    private long nameCheckedNanos;

    /** @param member this instance in the pool of the hosts */
    CronDaemon(CommandContext context, RunLog log, CrontabSet crontabs, Member member, DaemonOptions options) {
        this.context = context;
        this.log = log;
        this.crontabs = crontabs;
        this.member = member;
        this.options = options;
    }

    /** Returns the exit status, after all jobs have ended. */
    int run(Path stateRoot) throws InterruptedException {
        Signals.handle(Optional.empty(), signals::add, context.time());
        try (JobHost host = JobHost.open(context, stateRoot, member, log::report)) {
            host.reportStandIn(log::alert);
            // One thread, so that many jobs with the same due time don't open as many connections.
            ExecutorService reader = Executors.newSingleThreadExecutor(
                    Thread.ofPlatform().daemon().name("cron-reader").factory());
            edits = Optional.of(new EditedLines(
                    host.membership(), () -> new ClusterReads(context), reader, log::alert, context.time()));
            try {
                return followCrontabs(host);
            } finally {
                stopJobs();
                reader.shutdownNow();
            }
        }
    }

    private int followCrontabs(JobHost host) throws InterruptedException {
        Membership membership = host.membership();
        HostComparison comparison = new HostComparison(log::report);
        host.earlierPools().forEach(pool -> crontabs.keyOf(pool).ifPresent(earlierJobs::add));
        // Jobs in a state directory without a convention are those of a release that ignores the names of tools.
        boolean isNew = earlierJobs.isEmpty() && HostComparison.canStateToolNames(member);
        NamingFile memory = new NamingFile(host.jobNamingFile());
        JobNaming naming = new JobNaming(
                options.usesToolNames(), memory.load().orElse(isNew), uses -> memory.save(uses, log::alert));
        CrontabReader reader =
                new CrontabReader(options.dialect(), naming, new RecordedJobs(context), host::earlierPools, log::alert);
        long start = context.time().nanoTime();
        boolean hintPrinted = false;
        boolean readsAtOnce = true;
        while (membership.status().role() != MemberRole.SUPERSEDED) {
            // No job can run before the first response, and its names may depend on that response.
            if (membership.isRegistered()) {
                readsAtOnce |= naming.follow(
                        OtherPrimary.of(membership).map(KnownPrimary::labels).orElse(Map.of()));
                if (isNameCheckDue(membership) && reader.isOutdated()) {
                    reader.forgetChoices();
                    readsAtOnce = true;
                }
                reload(host, reader, naming, readsAtOnce);
                readsAtOnce = false;
                comparison.observe(membership.member(), membership.primary());
                edits.orElseThrow().observe();
            } else if (!hintPrinted && context.time().since(start).compareTo(context.timeout()) >= 0) {
                hintPrinted = true;
                RunLog.printNoResponseHint(context);
            }
            String signal = nextSignal(readsAtOnce ? POLL_INTERVAL : RELOAD_INTERVAL);
            boolean isHangup = signal.equals("HUP");
            if (Signals.ENDING.contains(signal)
                    || (isHangup && context.layout().columns().isPresent())) {
                if (membership.isPrimary()) {
                    membership
                            .release(); // A host that leaves the pools of its jobs must not decide about edited lines.
                }
                finishJobs();
                return Signals.status(signal);
            }
            readsAtOnce |= isHangup;
        }
        log.alert("Another process has taken the id " + member.instanceId()
                + ", or an operator has evicted this one. Each host needs its own --id.");
        return ExitStatus.SUPERSEDED.code();
    }

    /** Other hosts read a changed crontab soon after this one, so the checks become rarer. */
    private boolean isNameCheckDue(Membership membership) {
        if (context.time().since(nameCheckedNanos).compareTo(nameCheckDelay) < 0
                || membership.status().failure().isPresent()) {
            return false;
        }
        nameCheckedNanos = context.time().nanoTime();
        nameCheckDelay = Comparators.min(nameCheckDelay.multipliedBy(2), MAX_NAME_CHECK_DELAY);
        return true;
    }

    private String nextSignal(Duration timeout) throws InterruptedException {
        return context.time().poll(signals, timeout).orElse("");
    }

    private void reload(JobHost host, CrontabReader reader, JobNaming naming, boolean evenIfUnchanged) {
        Predicate<String> wasRemoved = key -> crontabs.confirmsRemovalOf(key) && !reader.keepsRecordOf(key);
        if (crontabs.refresh(reader, evenIfUnchanged)) {
            host.membership()
                    .update(HostComparison.describe(
                            member, crontabs.merged(), options.dialect().zone(), naming.usesToolNames()));
            jobs.values().removeIf(SupervisedJob::hasEnded); // So a job that was evicted joins again.
            edits.orElseThrow()
                    .setOwnPools(crontabs.jobs().values().stream()
                            .map(spec -> spec.member().pool())
                            .collect(Collectors.toSet()));
            replaceJobs(crontabs.jobs(), wasRemoved);
            capacity.shortageFor(wanted.size()).ifPresent(shortage -> log.alert(shortage + "."));
            nameCheckDelay = FIRST_NAME_CHECK_DELAY;
            nameCheckedNanos = context.time().nanoTime();
        }
        reportProblems(JobChannel.of(host.membership()));
        jobs.values().removeIf(job -> job.hasEnded() && !job.wasSuperseded());
        suspended.retainAll(jobs.keySet());
        wanted.forEach((key, spec) -> {
            if (!jobs.containsKey(key) && jobs.size() < capacity.jobs()) {
                addJob(host, key, spec).start();
            }
        });
        forgetRemovedJobs(host, wasRemoved);
    }

    private void reportProblems(JobChannel channel) {
        Stream<HostProblem> shortage = capacity.shortageFor(wanted.size()).stream()
                .map(text -> HostProblem.newBuilder()
                        .setKind(HostProblemKind.HOST_PROBLEM_KIND_LINE_REJECTED)
                        .setText(text)
                        .build());
        List<HostProblem> problems = Streams.concat(
                        shortage,
                        jobs.values().stream().flatMap(job -> job.problem().stream()),
                        crontabs.problems().stream(),
                        edits.flatMap(EditedLines::problem).stream())
                .toList();
        for (HostProblemKind kind : OWN_PROBLEMS) {
            channel.setProblems(
                    kind,
                    problems.stream()
                            .filter(problem -> problem.getKind() == kind)
                            .map(HostProblem::getText)
                            .toList());
        }
    }

    private void replaceJobs(Map<String, JobSpec> latest, Predicate<String> wasRemoved) {
        jobs.forEach((key, job) -> {
            JobSpec spec = latest.get(key);
            if (spec != null) {
                job.replace(spec);
            } else if (wanted.containsKey(key) && wasRemoved.test(key) && !suspended.contains(key)) {
                log.report(about(key, "The job has left the file. A current run may finish."));
                job.remove();
            } else if (wanted.containsKey(key)) {
                log.report(about(key, "No valid line has the job. A current run may finish, and its record stays."));
                suspended.add(key);
                earlierJobs.add(key);
                job.finish();
            }
        });
        wanted = latest;
    }

    /** Deletes the records of jobs that have left the file while this host didn't run them. */
    private void forgetRemovedJobs(JobHost host, Predicate<String> wasRemoved) {
        earlierJobs.removeAll(wanted.keySet());
        for (String key : List.copyOf(earlierJobs)) {
            if (!jobs.containsKey(key) && wasRemoved.test(key)) {
                earlierJobs.remove(key);
                SupervisedJob job = addJob(host, key, crontabs.ofRemoved(key));
                job.remove();
                job.start();
            }
        }
    }

    private SupervisedJob addJob(JobHost host, String key, JobSpec spec) {
        SupervisedJob job = host.newJob(
                spec,
                edits.orElseThrow(),
                options.stopTimeout(),
                text -> log.report(about(key, text)),
                text -> log.alert(about(key, text)));
        jobs.put(key, job);
        return job;
    }

    /**
     * Lets the current runs finish, until the time for that is over or another signal arrives. Each job moves as soon as
     * it is idle. One that no other host could take continues here as long as this host has to wait anyway.
     */
    private void finishJobs() throws InterruptedException {
        if (options.jobPatience().isZero()) {
            return;
        }
        List<SupervisedJob> busy =
                jobs.values().stream().filter(SupervisedJob::isBusy).toList();
        if (!busy.isEmpty()) {
            log.report("Waiting up to " + DurationText.write(options.jobPatience()) + " for "
                    + Formats.count(busy.size(), "job") + " to finish. Another signal stops "
                    + (busy.size() == 1 ? "it." : "them."));
        }
        Set<SupervisedJob> continuing = new HashSet<>(jobs.values());
        long start = context.time().nanoTime();
        while (!haveEnded(jobs.values()) && context.time().since(start).compareTo(options.jobPatience()) < 0) {
            boolean isWaiting = !haveEnded(busy);
            for (SupervisedJob job : List.copyOf(continuing)) {
                if (!isWaiting || busy.contains(job) || !job.isOnlyHost()) {
                    continuing.remove(job);
                    job.finish();
                }
            }
            if (Signals.ENDING.contains(nextSignal(POLL_INTERVAL))) {
                return;
            }
        }
    }

    /** Asks the current runs to stop, and waits for them. Another signal kills them. */
    private void stopJobs() throws InterruptedException {
        jobs.values().forEach(SupervisedJob::stop);
        while (!haveEnded(jobs.values())) {
            if (Signals.ENDING.contains(nextSignal(POLL_INTERVAL))) {
                jobs.values().forEach(SupervisedJob::stop);
            }
        }
    }

    private static boolean haveEnded(Collection<SupervisedJob> some) {
        return some.stream().allMatch(SupervisedJob::hasEnded);
    }

    /** Some messages already begin with the name of the job. */
    private static String about(String key, String text) {
        String ownPrefix = "Job " + CrontabSet.nameOf(key) + ": ";
        return "Job " + key + ": " + (text.startsWith(ownPrefix) ? text.substring(ownPrefix.length()) : text);
    }
}
