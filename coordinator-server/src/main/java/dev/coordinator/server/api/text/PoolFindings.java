package dev.coordinator.server.api.text;

import dev.coordinator.common.text.DurationText;
import dev.coordinator.job.internal.JobNames;
import dev.coordinator.lease.DualClaim;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.LeaseState;
import dev.coordinator.lease.LeaseStateMachine.ClusterLimits;
import dev.coordinator.lease.PoolSetting;
import dev.coordinator.lease.PoolSettings;
import dev.coordinator.lease.PoolView;
import dev.coordinator.lease.PoolView.InstanceView;
import dev.coordinator.lease.PoolView.ScheduledSwitchoverView;
import dev.coordinator.lease.PoolView.SuspensionView;
import dev.coordinator.lease.ReportedJobs;
import dev.coordinator.lease.ReportedJobs.ProblemKind;
import dev.coordinator.lease.ReportedJobs.ReportedProblem;
import dev.coordinator.lease.Role;
import dev.coordinator.server.api.jobstatus.JobStatus;
import dev.coordinator.server.api.jobstatus.JobStatus.JobTrouble;
import dev.coordinator.v1.Finding;
import dev.coordinator.v1.Severity;
import dev.coordinator.v1.internal.ReportedWork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Everything about a pool that an operator should know or repair, with a remedy. */
public final class PoolFindings {

    /** Dual claims are kept as long as the pool, but reported only for this time. */
    private static final long RECENT_MILLIS = Duration.ofDays(1).toMillis();

    /** A longer pause or cordon without an end may have been forgotten. */
    private static final long LONG_SUSPENSION_MILLIS = Duration.ofHours(1).toMillis();

    /** A group that needs longer to start may have a fault that older rules or an older host don't report. */
    private static final long USUAL_START_MILLIS = Duration.ofMinutes(2).toMillis();

    private static final int MAX_INSTANCES = ClusterLimits.FIXED.instancesPerPool();

    /** From this number on, the maximum may be reached within days. */
    private static final int MANY_INSTANCES = MAX_INSTANCES * 8 / 10;

    /** With a shorter lease, even an election on a LAN may take longer than the remaining lease. */
    private static final long SHORT_LEASE_MILLIS = 5_000;

    /** Fraction of the lease. A smaller margin leaves no time to stop if two clock rates differ by a percent. */
    private static final double SMALL_MARGIN = 0.02;

    static final String REQUIRED_REMEDY = "start an instance, or change pools.required on every node";

    private static final String DIFFERS_REMEDY =
            "make them the same on all instances; otherwise a failover changes what runs, or when";

    private final PoolView pool;
    private final String name;
    private final boolean isRequired;
    private final long wallMillis;
    private final List<Finding> found = new ArrayList<>();

    private PoolFindings(PoolView pool, boolean isRequired, long wallMillis) {
        this.isRequired = isRequired;
        this.pool = pool;
        this.name = pool.name().value();
        this.wallMillis = wallMillis;
    }

    /**
     * Finds them, the most urgent first.
     *
     * @param isRequired whether the pool should always have a primary
     * @param wallMillis this node's wall clock
     */
    public static List<Finding> of(PoolView pool, boolean isRequired, long wallMillis) {
        PoolFindings findings = new PoolFindings(pool, isRequired, wallMillis);
        findings.checkPrimary();
        findings.checkIdentities();
        findings.checkInstances();
        findings.checkOperations();
        findings.checkSettings();
        findings.checkJobs(JobStatus.allOf(pool, wallMillis), false);
        findings.checkHosts();
        findings.checkGroup();
        JobStatus.hostDifference(pool)
                .ifPresent(
                        text -> findings.warn(PoolCheck.JOB_DIFFERS, "hosts of one crontab: " + text, DIFFERS_REMEDY));
        findings.found.sort(Comparator.comparingInt(Finding::getRank));
        return findings.found;
    }

    /** Returns those of one job, the most urgent first. */
    public static List<Finding> ofJob(PoolView pool, JobStatus job, long wallMillis) {
        PoolFindings findings = new PoolFindings(pool, false, wallMillis);
        findings.checkJobs(List.of(job), true);
        findings.checkHosts();
        findings.found.sort(Comparator.comparingInt(Finding::getRank));
        return findings.found;
    }

    /** Whether it delays, prevents or triggers a change of primary, or puts the successor in question. */
    static boolean affectsFailover(Finding finding) {
        return Stream.of(
                        PoolCheck.GRANTS_NOTHING,
                        PoolCheck.DRAINING,
                        PoolCheck.PAUSED,
                        PoolCheck.SWITCHOVER_SCHEDULED,
                        PoolCheck.NO_INSTANCE_CAN_START,
                        PoolCheck.START_FAILED,
                        PoolCheck.START_REFUSED,
                        PoolCheck.TERM_FAILED,
                        PoolCheck.MEMBERS_DIFFER,
                        PoolCheck.START_DOUBTED)
                .anyMatch(kind -> kind.title.equals(finding.getTitle()));
    }

    private void checkPrimary() {
        LeaseState state = pool.leaseState();
        if (pool.idle()) {
            checkIdle();
        } else if (state instanceof LeaseState.Vacant) {
            checkVacancy();
        } else if (state instanceof LeaseState.Designated designated) {
            warn(
                    PoolCheck.PRIMARY_AWAITED,
                    "no primary: " + designated.instance() + " is chosen but has not checked in yet",
                    "coordctl watch " + name);
        } else if (pool.waitsOnlyForPreferredSite()) {
            add(
                    PoolCheck.BOOTSTRAPPING,
                    Severity.SEVERITY_INFO,
                    "no primary yet: it waits up to one check-in interval for an instance in the preferred site "
                            + pool.preferredSite().orElseThrow(),
                    "");
        } else if (state instanceof LeaseState.Bootstrapping) {
            add(
                    PoolCheck.BOOTSTRAPPING,
                    severityWithoutPrimary(),
                    "no primary yet: " + pool.successors() + " of "
                            + count(pool.settings().minCandidates(), "required candidate") + " present",
                    "start the missing instances, or run: coordctl failover " + name);
        } else if (pool.grantsNothingForMillis() > 0) {
            boolean isUnwanted = state instanceof LeaseState.Deleted && pool.live() == 0 && !isRequired;
            add(
                    PoolCheck.GRANTS_NOTHING,
                    isUnwanted ? Severity.SEVERITY_INFO : severityWithoutPrimary(),
                    "no lease is granted for another " + DurationText.atMost(pool.grantsNothingForMillis())
                            + " after a " + (state instanceof LeaseState.Deleted ? "deletion" : "recovery"),
                    "");
        }
        pool.primary().ifPresent(primary -> checkHolder(primary.instance()));
    }

    /** Of a state without a primary that may be intended. */
    private Severity severityWithoutPrimary() {
        return isRequired ? Severity.SEVERITY_PROBLEM : Severity.SEVERITY_WARNING;
    }

    private void checkIdle() {
        if (isRequired) {
            problem(
                    PoolCheck.NO_PRIMARY,
                    "no primary, although one is required: all instances have left",
                    REQUIRED_REMEDY);
        } else {
            add(PoolCheck.IDLE, Severity.SEVERITY_INFO, "idle: all instances have left", "");
        }
    }

    private void checkVacancy() {
        String paused = pool.pause().isPresent() ? "; the pool is paused" : "";
        if (pool.instances() == 0) {
            add(
                    PoolCheck.NO_PRIMARY,
                    severityWithoutPrimary(),
                    "no primary, and no instances",
                    isRequired ? REQUIRED_REMEDY : "start an instance, or run: coordctl pool delete " + name);
        } else if (pool.live() == 0) {
            problem(
                    PoolCheck.NO_PRIMARY,
                    (pool.instances() == 1
                                    ? "no primary: its only instance is not running"
                                    : "no primary: none of " + count(pool.instances(), "instance") + " is running")
                            + paused,
                    "start an instance; to see when each last checked in: coordctl instances " + name);
        } else {
            problem(
                    PoolCheck.NO_PRIMARY,
                    "no primary, although " + pool.live() + " of " + count(pool.instances(), "instance") + " check in"
                            + paused,
                    paused.isEmpty() ? "to see why: coordctl explain " + name : "coordctl resume " + name);
        }
    }

    private void checkHolder(InstanceId primary) {
        if (pool.successors() == 0) {
            warn(
                    PoolCheck.NO_SUCCESSOR,
                    "no successor: if " + primary + " fails, no instance takes over",
                    "start another instance; to see why the others can't: coordctl instances " + name);
        }
        if (pool.leaseState() instanceof LeaseState.Draining) {
            String successor = pool.target()
                    .map(target -> ", and " + target + " takes over")
                    .orElse("");
            String end = pool.callOffInMillis() > 0
                    ? "; it stays primary if it doesn't within " + DurationText.atMost(pool.callOffInMillis())
                    : "";
            add(PoolCheck.DRAINING, Severity.SEVERITY_INFO, primary + " is asked to stop" + successor + end, "");
        } else if (overdueMillis(pool) > 0) {
            warn(
                    PoolCheck.RENEWAL_OVERDUE,
                    primary + " is overdue with its check-in; its lease ends in "
                            + DurationText.rough(pool.leaseRemainingMillis()),
                    "check that it is running and reaches the nodes: coordctl instances " + name);
        }
    }

    /** One interval, its jitter of a tenth, and the half interval after which an instance counts as stale. */
    public static long overdueAfterMillis(PoolSettings settings) {
        return settings.checkInIntervalMillis() * 8 / 5;
    }

    /**
     * Time since the last check-in of a primary that is overdue; otherwise 0. The remaining lease alone doesn't tell:
     * a lease from before the TTL was lowered is longer, and that of a draining primary may not be renewed.
     */
    public static long overdueMillis(PoolView pool) {
        if (pool.primary().isEmpty()) {
            return 0;
        }
        long silent = pool.leaseState() instanceof LeaseState.Draining
                ? 0
                : pool.settings().leaseTtlMillis() - pool.leaseRemainingMillis();
        for (InstanceView each : pool.notableInstances()) {
            if (!each.fresh() && (each.role() == Role.PRIMARY || each.role() == Role.DRAINING)) {
                silent = each.lastCheckInAgoMillis();
            }
        }
        return silent > overdueAfterMillis(pool.settings()) ? silent : 0;
    }

    private void checkIdentities() {
        if (!pool.dualClaims().isEmpty()) {
            DualClaim latest = pool.dualClaims().get(pool.dualClaims().size() - 1);
            if (latest.wallMillis() > wallMillis - RECENT_MILLIS) {
                String address = latest.claimant().address();
                problem(
                        PoolCheck.DUAL_CLAIM,
                        latest.instance() + " claimed epoch " + Long.toUnsignedString(latest.epoch())
                                + " within the last day, which was not granted to it: there may have been two primaries",
                        "look for a cloned machine or a copied state file at "
                                + (address.isEmpty() ? latest.instance().value() : address) + ": coordctl pool "
                                + name + ". If all nodes were installed again without their data, restore a backup");
            }
        }
        String duplicates = names(each -> each.duplicateId().isPresent());
        if (!duplicates.isEmpty()) {
            problem(
                    PoolCheck.DUPLICATE_ID,
                    "two processes check in as " + duplicates,
                    "stop one of them, or give it another instance id: coordctl instances " + name);
        }
    }

    private void checkInstances() {
        int kept = pool.instances() - pool.displaceable();
        if (kept >= MANY_INSTANCES) {
            boolean isFull = kept >= MAX_INSTANCES;
            boolean hasDeparted = pool.live() < kept;
            add(
                    PoolCheck.MANY_INSTANCES,
                    isFull ? Severity.SEVERITY_PROBLEM : Severity.SEVERITY_WARNING,
                    kept + " of at most " + MAX_INSTANCES + " instances, "
                            + (hasDeparted ? "of which only " + pool.live() : "and all") + " are live; "
                            + (isFull ? "" : "at the limit, ") + "new ones are rejected",
                    hasDeparted
                            ? "use instance ids that stay the same after a restart; to forget lost instances sooner:"
                                    + " coordctl pool set " + name + " --retention 1h"
                            : "run fewer instances in this pool, or divide them among several pools");
        }
        if (pool.maxInstanceLosses() >= InstanceView.MIN_FLAPPING_LOSSES) {
            warn(
                    PoolCheck.FLAPPING,
                    "flapping: lost up to " + pool.maxInstanceLosses() + " times in "
                            + DurationText.rough(pool.settings().flapWindowMillis()) + ": "
                            + names(InstanceView::isFlapping),
                    "coordctl history " + name + " --since 1h");
        } else if (isInCrashLoop()) {
            warn(
                    PoolCheck.FLAPPING,
                    "flapping: the primary has failed or restarted again and again since "
                            + ChangeText.time(pool.crashLoopSinceWallMillis()),
                    "see the logs of the instances, and: coordctl history " + name + " --since 1h");
        }
    }

    /** An instance that restarts at once is never lost, so only the history shows this. */
    private boolean isInCrashLoop() {
        long since = pool.crashLoopSinceWallMillis();
        return since > 0 && !pool.idle() && wallMillis - since < pool.settings().flapWindowMillis();
    }

    private void checkOperations() {
        pool.pause()
                .ifPresent(pause -> add(
                        PoolCheck.PAUSED,
                        isForgotten(pause) ? Severity.SEVERITY_WARNING : Severity.SEVERITY_INFO,
                        "paused, so no other instance takes over automatically; " + describe(pause),
                        "coordctl resume " + name));
        String cordoned = names(each -> each.cordon().filter(this::isForgotten).isPresent());
        if (!cordoned.isEmpty()) {
            warn(
                    PoolCheck.CORDONED,
                    "cordoned for more than an hour, without an end time: " + cordoned,
                    "coordctl uncordon " + name + " " + cordoned.split(",", 2)[0]);
        }
        pool.scheduledSwitchover()
                .ifPresent(scheduled ->
                        add(PoolCheck.SWITCHOVER_SCHEDULED, Severity.SEVERITY_INFO, describe(scheduled), ""));
    }

    private boolean isForgotten(SuspensionView suspension) {
        return suspension.remainingMillis().isEmpty()
                && wallMillis - suspension.sinceWallMillis() >= LONG_SUSPENSION_MILLIS;
    }

    private static String describe(SuspensionView suspension) {
        String until = suspension.remainingMillis().isPresent()
                ? "ends in " + DurationText.atMost(suspension.remainingMillis().getAsLong())
                : "without an end time";
        return until + ", since " + ChangeText.time(suspension.sinceWallMillis()) + ", "
                + ChangeText.attribution(suspension.requester());
    }

    private static String describe(ScheduledSwitchoverView scheduled) {
        return "a switchover" + scheduled.to().map(to -> " to " + to).orElse("") + " is scheduled for "
                + ChangeText.time(scheduled.atWallMillis()) + ", in " + DurationText.atMost(scheduled.remainingMillis())
                + ", " + ChangeText.attribution(scheduled.requester());
    }

    /**
     * One finding of each kind, which names the first few jobs.
     *
     * @param areRunsShown whether the reader sees the last runs beside the findings, and needs no command for them
     */
    private void checkJobs(List<JobStatus> jobs, boolean areRunsShown) {
        for (JobTrouble trouble : JobTrouble.values()) {
            List<JobStatus> affected = jobs.stream()
                    .filter(job -> job.troubles().containsKey(trouble))
                    .toList();
            if (affected.isEmpty()) {
                continue;
            }
            String text = affected.stream()
                            .limit(3)
                            .map(job -> job.troubles().get(trouble))
                            .collect(Collectors.joining("; "))
                    + (affected.size() > 3 ? "; and " + count(affected.size() - 3, "more job") : "");
            String clear = "coordctl checkpoint clear " + name + " " + JobNames.RECORD
                    + affected.get(0).job().getName();
            String seeLogs = "check whether the work must be repeated; the logs of the instances name the runs";
            String seeRuns = areRunsShown
                    ? "check whether the work must be repeated; the output of a run is in the log of its instance"
                    : "check whether the work must be repeated: coordctl jobs show " + name + " "
                            + affected.get(0).job().getName();
            switch (trouble) {
                case OVERDUE ->
                    problem(
                            PoolCheck.JOB_OVERDUE,
                            text,
                            "see the log of the primary; if the job was removed: " + clear);
                case INTERRUPTED -> warn(PoolCheck.JOB_INTERRUPTED, text, seeRuns);
                case MISSED -> warn(PoolCheck.JOB_MISSED, text, seeLogs);
                case FAILED, FAILED_RECENTLY -> warn(PoolCheck.JOB_FAILED, text, seeRuns);
                case NOT_RUN ->
                    warn(
                            PoolCheck.JOB_NOT_RUN,
                            text,
                            "run the same jobs on all instances of a pool, or use one pool for each job;"
                                    + " if the job was removed: " + clear);
                case DIFFERS -> warn(PoolCheck.JOB_DIFFERS, text, DIFFERS_REMEDY);
                case PAUSE_IGNORED ->
                    warn(
                            PoolCheck.JOB_PAUSE_IGNORED,
                            text,
                            "upgrade that instance if it is of release 1.0.0, or stop it");
                case UNREADABLE -> warn(PoolCheck.JOB_UNREADABLE, text, clear);
            }
        }
    }

    /** One finding for each kind of problem that instances report. */
    private void checkHosts() {
        if (pool.jobs().reports().isEmpty()) {
            return;
        }
        hostProblems(ProblemKind.PROCESS_SURVIVES)
                .ifPresent(text -> problem(
                        PoolCheck.PROCESS_SURVIVES,
                        text,
                        "end it as root; until then its instance doesn't release the lease, which can still expire"));
        hostProblems(ProblemKind.FILE_UNREADABLE)
                .ifPresent(text -> problem(
                        PoolCheck.CRONTAB_UNREADABLE, text, "restore the file; its jobs keep their records meanwhile"));
        hostProblems(ProblemKind.LINE_REJECTED)
                .ifPresent(text -> problem(
                        PoolCheck.CRONTAB_REJECTED,
                        text,
                        "correct the line, and test the file: coordctl cron --check FILE"));
        checkStarts();
        checkFailedTerms();
        hostProblems(ProblemKind.PART_DOWN)
                .ifPresent(text -> problem(
                        PoolCheck.PART_DOWN,
                        "not everything works " + text,
                        pool.successors() == 0
                                ? "repair it there, or on another host"
                                : "repair it there, or move the work: coordctl switchover " + name));
        hostProblems(ProblemKind.RAN_ON_STANDBY)
                .ifPresent(text -> warn(
                        PoolCheck.RAN_ON_STANDBY,
                        "work has run without the lease " + text,
                        "check its data, and find what has started it; this finding ends after an hour"));
        hostProblems(ProblemKind.DAEMON_STAYS)
                .ifPresent(text -> warn(
                        PoolCheck.DAEMON_STAYS,
                        text,
                        "declare whether it must end with the lease: --daemons=stop or --daemons=keep, or the comment"
                                + " '# daemons: stop' or '# daemons: keep' above the line of a crontab"));
        hostProblems(ProblemKind.GUARD_STAND_IN)
                .ifPresent(text -> warn(
                        PoolCheck.GUARD_STAND_IN,
                        "a shell stand-in replaces the native guard, so processes that detach or lose their parent can"
                                + " outlive the lease; " + text,
                        "if the build has no guard, install a release, or build with a C compiler such as gcc; otherwise"
                                + " correct what the host reports. Then restart coordctl there"));
    }

    private void checkGroup() {
        if (pool.groupHosts().isEmpty()) {
            return;
        }
        pool.primary()
                .filter(primary -> ReportedWork.isYetToStart(
                        primary.labels(), primary.epoch().number()))
                .ifPresent(primary -> add(
                        PoolCheck.GROUP_STARTING,
                        wallMillis - primary.sinceWallMillis() < USUAL_START_MILLIS
                                ? Severity.SEVERITY_INFO
                                : Severity.SEVERITY_WARNING,
                        primary.instance() + " is primary, but has not reported that its service runs",
                        "on its host run: journalctl --unit 'coordctl-service@*'"));
        GroupDifferences.ofMembers(pool.groupHosts())
                .ifPresent(
                        text -> problem(
                                PoolCheck.MEMBERS_DIFFER,
                                text,
                                "run coordctl install with the same members on all hosts; otherwise a failover changes what runs"));
        GroupDifferences.ofImages(pool.groupHosts())
                .ifPresent(text -> warn(
                        PoolCheck.IMAGES_DIFFER,
                        text,
                        "pull or load the same images on all hosts; otherwise a failover may change the version"));
    }

    private void checkStarts() {
        String repair = "repair the host, and start coordctl there again if it has exited";
        hostProblems(ProblemKind.START_FAILED).ifPresent(text -> {
            if (pool.jobs().noInstanceCanStart()) {
                problem(
                        PoolCheck.NO_INSTANCE_CAN_START,
                        "no instance can start the program; " + text,
                        repair + "; if the program is no longer needed: coordctl pool delete " + name);
            } else {
                problem(PoolCheck.START_FAILED, "the program has failed to start " + text, repair);
            }
        });
        hostProblems(ProblemKind.START_REFUSED)
                .ifPresent(text -> problem(
                        PoolCheck.START_REFUSED,
                        "the next start will be refused " + text,
                        "correct that before the lease moves; the host repeats its check"));
        hostProblems(ProblemKind.START_DOUBTED)
                .ifPresent(
                        text -> warn(
                                PoolCheck.START_DOUBTED,
                                "the program may fail to start " + text,
                                "repair the host before it is needed. If this finding outlasts the repair, restart coordctl there"));
    }

    private void checkFailedTerms() {
        hostProblems(ProblemKind.TERM_FAILED).ifPresent(text -> {
            List<String> hosts = pool.jobs().reports().stream()
                    .filter(each -> each.live() && each.report().has(ProblemKind.TERM_FAILED))
                    .map(each -> each.instance().value())
                    .toList();
            warn(
                    PoolCheck.TERM_FAILED,
                    (pool.settings().failback() ? "failback waits, because " : "") + "the last term has failed " + text,
                    "repair the host; then restart coordctl there, or run: coordctl switchover " + name + " --to "
                            + (hosts.size() == 1 ? hosts.get(0) : "INSTANCE"));
        });
    }

    /** A host also sends some facts as doubts, for clusters with older rules. */
    private static boolean repeatsFact(ReportedProblem problem, ReportedJobs report) {
        return problem.kind() == ProblemKind.START_DOUBTED
                && Stream.of(ProblemKind.START_REFUSED, ProblemKind.TERM_FAILED)
                        .anyMatch(fact -> report.problems().contains(new ReportedProblem(fact, problem.text())));
    }

    private Optional<String> hostProblems(ProblemKind kind) {
        Map<String, List<String>> instancesByText = new LinkedHashMap<>();
        pool.jobs()
                .reports()
                .forEach(each -> each.standingProblems()
                        .filter(problem -> problem.kind() == kind && !repeatsFact(problem, each.report()))
                        .forEach(problem -> instancesByText
                                .computeIfAbsent(problem.text(), text -> new ArrayList<>())
                                .add(each.instance().value())));
        String text = instancesByText.entrySet().stream()
                .limit(3)
                .map(each -> "on "
                        + (each.getValue().size() > 3
                                ? each.getValue().size() + " hosts"
                                : String.join(", ", each.getValue()))
                        + ": " + each.getKey())
                .collect(Collectors.joining("; "));
        int more = instancesByText.size() - 3;
        return text.isEmpty() ? Optional.empty() : Optional.of(more > 0 ? text + "; and " + more + " more" : text);
    }

    private void checkSettings() {
        PoolSettings settings = pool.settings();
        Map<String, String> warnings = settingsWarnings(settings);
        if (pool.timingSource() != PoolView.TimingSource.OPERATOR
                && pool.ownSettings().get(PoolSetting.DRAIN_TIMEOUT).isEmpty()) {
            warnings.remove(drainTimeoutOption(settings)); // The operator has chosen neither of its two values.
        }
        if (settings.safetyMarginMillis() < settings.leaseTtlMillis() * SMALL_MARGIN) {
            warnings.put(
                    "--safety-margin " + exact(settings.leaseTtlMillis() / 10),
                    "safety_margin is " + exact(settings.safetyMarginMillis()) + " of "
                            + exact(settings.leaseTtlMillis()) + ": too little for clock drift and the time to stop");
        }
        if (settings.failback() && settings.holdDownMillis() < settings.leaseTtlMillis()) {
            warnings.put(
                    "--hold-down 5m",
                    "hold_down is " + exact(settings.holdDownMillis()) + ", less than lease_ttl = "
                            + exact(settings.leaseTtlMillis())
                            + ": the lease may move back after every short recovery");
        }
        warnings.forEach((option, text) -> warn(PoolCheck.SETTINGS, text, "coordctl pool set " + name + " " + option));
    }

    /** Warnings about valid settings with surprising effects, by the option that corrects them. */
    public static Map<String, String> settingsWarnings(PoolSettings settings) {
        Map<String, String> warnings = new LinkedHashMap<>();
        if (settings.leaseTtlMillis() < SHORT_LEASE_MILLIS) {
            warnings.put(
                    "--lease-ttl " + exact(2 * SHORT_LEASE_MILLIS),
                    "lease_ttl is " + exact(settings.leaseTtlMillis())
                            + ": an election in the cluster may stop the primary");
        }
        if (settings.drainTimeoutMillis() < settings.checkInIntervalMillis()) {
            warnings.put(
                    drainTimeoutOption(settings),
                    "drain_timeout is " + exact(settings.drainTimeoutMillis()) + ", less than check_in_interval = "
                            + exact(settings.checkInIntervalMillis()) + ": planned handovers may be cancelled");
        }
        return warnings;
    }

    private static String drainTimeoutOption(PoolSettings settings) {
        return "--drain-timeout " + exact(settings.checkInIntervalMillis());
    }

    private static String exact(long millis) {
        return DurationText.write(Duration.ofMillis(millis));
    }

    /** The first few that match; empty if none does. */
    private String names(Predicate<InstanceView> filter) {
        return pool.notableInstances().stream()
                .filter(filter)
                .limit(3)
                .map(each -> each.id().value())
                .collect(Collectors.joining(", "));
    }

    private static String count(int number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    private void problem(PoolCheck kind, String text, String remedy) {
        add(kind, Severity.SEVERITY_PROBLEM, text, remedy);
    }

    private void warn(PoolCheck kind, String text, String remedy) {
        add(kind, Severity.SEVERITY_WARNING, text, remedy);
    }

    private void add(PoolCheck kind, Severity severity, String text, String remedy) {
        found.add(Finding.newBuilder()
                .setCheck(kind.check)
                .setSeverity(severity)
                .setTitle(kind.title)
                .setText(text)
                .setRemedy(remedy)
                .setRank(kind.rank)
                .build());
    }

    /** Kinds of findings, the most urgent first. Users' scripts know the names of the checks. */
    private enum PoolCheck {
        NO_PRIMARY(1, "primary", "no primary"),
        NO_INSTANCE_CAN_START(1, "start-impossible", "no instance can start"),
        DUAL_CLAIM(2, "dual-claim", "dual claim"),
        DUPLICATE_ID(3, "duplicate-id", "duplicate id"),
        PROCESS_SURVIVES(3, "process-survives", "process survives"),
        RAN_ON_STANDBY(3, "ran-on-standby", "ran on a standby"),
        PART_DOWN(3, "part-down", "part down"),
        GRANTS_NOTHING(4, "primary", "no grants"),
        PRIMARY_AWAITED(5, "primary", "waiting for primary"),
        BOOTSTRAPPING(6, "primary", "bootstrapping"),
        RENEWAL_OVERDUE(7, "renewal", "renewal overdue"),
        START_FAILED(7, "start-failed", "start failed"),
        START_REFUSED(7, "start-refused", "start refused"),
        MEMBERS_DIFFER(7, "members-differ", "members differ"),
        CRONTAB_UNREADABLE(7, "crontab-unreadable", "crontab unreadable"),
        CRONTAB_REJECTED(7, "crontab-rejected", "crontab line rejected"),
        JOB_OVERDUE(7, "job-overdue", "job overdue"),
        JOB_NOT_RUN(7, "job-not-run", "job not run"),
        JOB_INTERRUPTED(7, "job-interrupted", "job interrupted"),
        JOB_FAILED(7, "job-failed", "job failed"),
        NO_SUCCESSOR(8, "successor", "no successor"),
        START_DOUBTED(8, "start-doubted", "start in doubt"),
        TERM_FAILED(8, "term-failed", "last term failed"),
        MANY_INSTANCES(9, "seats", "too many instances"),
        DRAINING(10, "drain", "draining"),
        GROUP_STARTING(10, "group-starting", "starting"),
        PAUSED(11, "pause", "paused"),
        FLAPPING(12, "flapping", "flapping"),
        SWITCHOVER_SCHEDULED(13, "schedule", "switchover scheduled"),
        CORDONED(14, "cordon", ""),
        SETTINGS(15, "settings", ""),
        JOB_PAUSE_IGNORED(19, "job-pause-ignored", "job ignores pause"),
        JOB_MISSED(22, "job-missed", "job missed"),
        JOB_UNREADABLE(23, "job-record", "job unreadable"),
        JOB_DIFFERS(24, "job-differs", "job differs"),
        IMAGES_DIFFER(24, "images-differ", "images differ"),
        DAEMON_STAYS(25, "daemon-stays", "daemon stays"),
        GUARD_STAND_IN(26, "guard-stand-in", "no native guard"),
        /** Above 100, so lists show it after the pools without findings. */
        IDLE(101, "idle", "idle");

        private final int rank;
        private final String check;
        private final String title;

        PoolCheck(int rank, String check, String title) {
            this.rank = rank;
            this.check = check;
            this.title = title;
        }
    }
}
