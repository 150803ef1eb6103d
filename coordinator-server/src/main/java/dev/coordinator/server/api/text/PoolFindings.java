package dev.coordinator.server.api.text;

import dev.coordinator.common.text.DurationText;
import dev.coordinator.job.internal.JobNames;
import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.DualClaim;
import dev.coordinator.lease.FailbackWait;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.LeaseState;
import dev.coordinator.lease.LeaseStateMachine.ClusterLimits;
import dev.coordinator.lease.MissingHosts;
import dev.coordinator.lease.PoolSetting;
import dev.coordinator.lease.PoolSettings;
import dev.coordinator.lease.PoolView;
import dev.coordinator.lease.PoolView.InstanceView;
import dev.coordinator.lease.PoolView.ScheduledSwitchoverView;
import dev.coordinator.lease.PoolView.SuspensionView;
import dev.coordinator.lease.Role;
import dev.coordinator.server.api.jobstatus.JobStatus;
import dev.coordinator.server.api.jobstatus.JobStatus.JobTrouble;
import dev.coordinator.server.api.work.WorkReports;
import dev.coordinator.v1.Finding;
import dev.coordinator.v1.Severity;
import dev.coordinator.v1.WorkKind;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Everything about a pool that an operator should know or repair, with a remedy. */
public final class PoolFindings {

    /** Dual claims are kept as long as the pool, but reported only for this time. */
    private static final long RECENT_MILLIS = Duration.ofDays(1).toMillis();

    /** A longer pause or cordon without an end may have been forgotten. */
    private static final long LONG_SUSPENSION_MILLIS = Duration.ofHours(1).toMillis();

    /** Longer than a reboot takes. */
    private static final long LONG_ABSENCE_MILLIS = Duration.ofMinutes(10).toMillis();

    private static final int MAX_INSTANCES = ClusterLimits.FIXED.instancesPerPool();

    /** From this number on, the maximum may be reached within days. */
    private static final int MANY_INSTANCES = MAX_INSTANCES * 8 / 10;

    /** With a shorter lease, even an election on a LAN may take longer than the remaining lease. */
    private static final long SHORT_LEASE_MILLIS = 5_000;

    /** A group without services needs almost no time to stop, so more of its lease is left for an election. */
    private static final long SHORT_LEASE_OF_ADDRESSES_MILLIS = 3_000;

    private static final String LONGER_LEASE_OPTION = "--lease-ttl " + exact(2 * SHORT_LEASE_MILLIS);

    /** Fraction of the lease. A smaller margin leaves no time to stop if two clock rates differ by a percent. */
    private static final double SMALL_MARGIN = 0.02;

    static final String REQUIRED_REMEDY = "start an instance, or change pools.required on every node";

    private static final String DIFFERS_REMEDY =
            "make them the same on all instances; otherwise a failover changes what runs, or when";

    private final PoolView pool;
    private final String name;
    private final boolean isRequired;
    private final long wallMillis;
    private final FindingList found = new FindingList();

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
        return of(pool, JobStatus.allOf(pool, wallMillis), isRequired, wallMillis);
    }

    /** The same, for a caller that has read the jobs of the pool already. */
    public static List<Finding> of(PoolView pool, List<JobStatus> jobs, boolean isRequired, long wallMillis) {
        PoolFindings findings = new PoolFindings(pool, isRequired, wallMillis);
        findings.checkPrimary();
        findings.checkFailing();
        new GiveWayFindings(pool, jobs, findings.found).check();
        pool.failbackWait().ifPresent(findings::reportFailbackWait);
        findings.checkIdentities();
        findings.checkInstances();
        findings.checkOperations();
        findings.checkSettings();
        findings.checkJobs(jobs, false);
        HostFindings hosts = new HostFindings(pool, findings.found);
        hosts.checkHosts();
        hosts.checkReports(wallMillis);
        JobStatus.hostDifference(pool)
                .ifPresent(text ->
                        findings.found.warn(PoolCheck.JOB_DIFFERS, "hosts of one crontab: " + text, DIFFERS_REMEDY));
        return findings.found.byUrgency();
    }

    /** Returns those of one job, the most urgent first. */
    public static List<Finding> ofJob(PoolView pool, JobStatus job, long wallMillis) {
        PoolFindings findings = new PoolFindings(pool, false, wallMillis);
        findings.checkJobs(List.of(job), true);
        new HostFindings(pool, findings.found).checkHosts();
        return findings.found.byUrgency();
    }

    /** Whether it delays, prevents or triggers a change of primary, or puts the successor in question. */
    static boolean affectsFailover(Finding finding) {
        return Stream.of(
                        PoolCheck.GRANTS_NOTHING,
                        PoolCheck.DRAINING,
                        PoolCheck.PAUSED,
                        PoolCheck.SWITCHOVER_SCHEDULED,
                        PoolCheck.NO_INSTANCE_CAN_START,
                        PoolCheck.KEEPS_FAILING,
                        PoolCheck.PART_FAILING,
                        PoolCheck.START_FAILED,
                        PoolCheck.START_REFUSED,
                        PoolCheck.TERM_FAILED,
                        PoolCheck.MEMBERS_DIFFER,
                        PoolCheck.START_DOUBTED)
                .anyMatch(kind -> kind.title().equals(finding.getTitle()));
    }

    private void checkPrimary() {
        if (pool.idle()) {
            checkIdle();
        } else {
            checkLeaseState();
        }
        pool.primary().ifPresent(primary -> checkHolder(primary.instance()));
    }

    private void checkLeaseState() {
        switch (pool.leaseState()) {
            case LeaseState.Held _, LeaseState.Draining _ -> {}
            case LeaseState.Vacant _ -> checkVacancy();
            case LeaseState.Designated designated ->
                found.warn(
                        PoolCheck.PRIMARY_AWAITED,
                        "no primary: " + designated.instance() + " is chosen but has not checked in yet",
                        "coordctl watch " + name);
            case LeaseState.Bootstrapping _
            when pool.waitsOnlyForPreferredSite() ->
                found.add(
                        PoolCheck.BOOTSTRAPPING,
                        Severity.SEVERITY_INFO,
                        "no primary yet: it waits up to one check-in interval for an instance in the preferred site "
                                + pool.preferredSite().orElseThrow(),
                        "");
            case LeaseState.Bootstrapping _ ->
                found.add(
                        PoolCheck.BOOTSTRAPPING,
                        severityWithoutPrimary(),
                        "no primary yet: " + pool.successors() + " of "
                                + count(pool.settings().minCandidates(), "required candidate") + " present",
                        "start the missing instances, or run: coordctl failover " + name);
            case LeaseState.Quiet quiet
            when quiet.trigger().cause() == ChangeCause.FIRST ->
                found.add(
                        PoolCheck.GRANTS_NOTHING,
                        severityWithoutPrimary(),
                        "no lease is granted for another " + DurationText.atMost(pool.grantsNothingForMillis())
                                + ", because the cluster is new, and a primary of a lost one may still be working",
                        "wait. If no earlier primary can be running: coordctl failover " + name + " --unsafe-now");
            case LeaseState.Quiet _ -> checkWait("recovery", severityWithoutPrimary());
            case LeaseState.Deleted _ ->
                checkWait(
                        "deletion",
                        pool.live() == 0 && !isRequired ? Severity.SEVERITY_INFO : severityWithoutPrimary());
        }
    }

    private void checkWait(String cause, Severity severity) {
        if (pool.grantsNothingForMillis() > 0) {
            String left = DurationText.atMost(pool.grantsNothingForMillis());
            found.add(
                    PoolCheck.GRANTS_NOTHING,
                    severity,
                    "no lease is granted for another " + left + " after a " + cause,
                    "");
        }
    }

    /** Of a state without a primary that may be intended. */
    private Severity severityWithoutPrimary() {
        return isRequired ? Severity.SEVERITY_PROBLEM : Severity.SEVERITY_WARNING;
    }

    private void checkIdle() {
        if (isRequired) {
            found.problem(
                    PoolCheck.NO_PRIMARY,
                    "no primary, although one is required: all instances have left",
                    REQUIRED_REMEDY);
        } else {
            found.add(PoolCheck.IDLE, Severity.SEVERITY_INFO, "idle: all instances have left", "");
            missingFor(pool.settings().leaseTtlMillis())
                    .ifPresent(missing -> found.warn(
                            PoolCheck.HOSTS_STOPPED, "no installed host runs: " + describe(missing), remedy(missing)));
        }
    }

    /** The installed hosts that don't run, if none of them has checked in for this time. */
    private Optional<MissingHosts> missingFor(long millis) {
        return pool.missingHosts().filter(missing -> missing.silentForMillis() >= millis);
    }

    private static String describe(MissingHosts missing) {
        return missing.latest()
                + (missing.count() == 1 ? " has" : " and " + count(missing.count() - 1, "other host") + " have")
                + " not checked in for " + DurationText.rough(missing.silentForMillis());
    }

    private String remedy(MissingHosts missing) {
        return "start that host, or its unit of coordctl. If it is gone for good, run coordctl uninstall there, or:"
                + " coordctl cordon " + name + " " + missing.latest() + " --for "
                + exact(pool.settings().retentionMillis());
    }

    private void checkFailing() {
        pool.failing()
                .ifPresent(failing -> found.problem(
                        PoolCheck.KEEPS_FAILING,
                        failing.terms() + " terms in a row have failed"
                                + failing.lastFailure()
                                        .map(last -> "; the last one " + ChangeText.ofFailure(last))
                                        .orElse(""),
                        "see the logs of the instances, and: coordctl history " + name + " --since 1h"));
    }

    private void reportFailbackWait(FailbackWait wait) {
        String switchover = "coordctl switchover " + name + " --to " + wait.instance();
        if (wait.hasGivenWay()) {
            found.warn(
                    PoolCheck.FAILBACK_WAITS,
                    "no failback goes to " + wait.instance()
                            + ", because it has given way for a part that kept failing",
                    "repair it; then restart it, or run: " + switchover);
        } else {
            found.add(
                    PoolCheck.FAILBACK_WAITS,
                    Severity.SEVERITY_INFO,
                    "after a failed term, no failback goes to " + wait.instance() + " until the primary has worked for "
                            + DurationText.rough(pool.settings().flapWindowMillis()),
                    "to move the lease now: " + switchover);
        }
    }

    private void checkVacancy() {
        String paused = pool.pause().isPresent() ? "; the pool is paused" : "";
        if (pool.instances() == 0) {
            found.add(
                    PoolCheck.NO_PRIMARY,
                    severityWithoutPrimary(),
                    "no primary, and no instances",
                    isRequired ? REQUIRED_REMEDY : "start an instance, or run: coordctl pool delete " + name);
        } else if (pool.live() == 0) {
            found.problem(
                    PoolCheck.NO_PRIMARY,
                    (pool.instances() == 1
                                    ? "no primary: its only instance is not running"
                                    : "no primary: none of " + count(pool.instances(), "instance") + " is running")
                            + paused,
                    "start an instance; to see when each last checked in: coordctl instances " + name);
        } else {
            found.problem(
                    PoolCheck.NO_PRIMARY,
                    "no primary, although " + pool.live() + " of " + count(pool.instances(), "instance") + " check in"
                            + paused,
                    paused.isEmpty() ? "to see why: coordctl explain " + name : "coordctl resume " + name);
        }
    }

    private void checkHolder(InstanceId primary) {
        if (pool.successors() == 0) {
            found.warn(
                    PoolCheck.NO_SUCCESSOR,
                    hasStandbyWithFault(primary)
                            ? "no healthy successor: if " + primary + " fails, only a host with a fault can take over"
                            : "no successor: if " + primary + " fails, no instance takes over",
                    "start another instance; to see why the others can't: coordctl instances " + name);
            missingFor(LONG_ABSENCE_MILLIS)
                    .ifPresent(missing -> found.warn(
                            PoolCheck.STANDBY_LOST, "the last standby is lost: " + describe(missing), remedy(missing)));
        }
        if (pool.leaseState() instanceof LeaseState.Draining) {
            String successor = pool.target()
                    .map(target -> ", and " + target + " takes over")
                    .orElse("");
            String end = pool.callOffInMillis() > 0
                    ? "; it stays primary if it doesn't within " + DurationText.atMost(pool.callOffInMillis())
                    : "";
            found.add(PoolCheck.DRAINING, Severity.SEVERITY_INFO, primary + " is asked to stop" + successor + end, "");
        } else if (overdueMillis(pool) > 0) {
            found.warn(
                    PoolCheck.RENEWAL_OVERDUE,
                    primary + " is overdue with its check-in; its lease ends in "
                            + DurationText.rough(pool.leaseRemainingMillis()),
                    "check that it is running and reaches the nodes: coordctl instances " + name);
        }
    }

    /** A host whose link or preferred check fails is unelectable, but takes over when the pool stays vacant. */
    private boolean hasStandbyWithFault(InstanceId primary) {
        return pool.hosts().stream()
                .filter(host -> WorkReports.hostOf(host.attributes()).getKind() == WorkKind.WORK_KIND_GROUP)
                .map(PoolView.InstanceView::id)
                .anyMatch(host -> !host.equals(primary) && pool.jobs().questionsStartOf(host));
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
            DualClaim latest = pool.dualClaims().getLast();
            if (latest.wallMillis() > wallMillis - RECENT_MILLIS) {
                String address = latest.claimant().address();
                found.problem(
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
            found.problem(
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
            found.add(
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
            found.warn(
                    PoolCheck.FLAPPING,
                    "flapping: lost up to " + pool.maxInstanceLosses() + " times in "
                            + DurationText.rough(pool.settings().flapWindowMillis()) + ": "
                            + names(InstanceView::isFlapping),
                    "coordctl history " + name + " --since 1h");
        } else if (isInCrashLoop()) {
            found.warn(
                    PoolCheck.FLAPPING,
                    "flapping: the primary has failed or restarted again and again"
                            + (pool.crashLoopBeganWallMillis() == 0
                                    ? ", for longer than its history reaches"
                                    : " since " + ChangeText.time(pool.crashLoopBeganWallMillis())),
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
                .ifPresent(pause -> found.add(
                        PoolCheck.PAUSED,
                        isForgotten(pause) ? Severity.SEVERITY_WARNING : Severity.SEVERITY_INFO,
                        "paused, so no other instance takes over automatically; " + describe(pause),
                        "coordctl resume " + name));
        String cordoned = names(each -> each.cordon().filter(this::isForgotten).isPresent());
        if (!cordoned.isEmpty()) {
            found.warn(
                    PoolCheck.CORDONED,
                    "cordoned for more than an hour, without an end time: " + cordoned,
                    "coordctl uncordon " + name + " " + cordoned.split(",", 2)[0]);
        }
        pool.scheduledSwitchover()
                .ifPresent(scheduled ->
                        found.add(PoolCheck.SWITCHOVER_SCHEDULED, Severity.SEVERITY_INFO, describe(scheduled), ""));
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
        Set<JobTrouble> troubles = EnumSet.noneOf(JobTrouble.class);
        jobs.forEach(job -> troubles.addAll(job.troubles().keySet()));
        for (JobTrouble trouble : troubles) {
            List<JobStatus> affected = jobs.stream()
                    .filter(job -> job.troubles().containsKey(trouble))
                    .sorted(Comparator.comparing(job -> !job.ofLastRun().contains(trouble)))
                    .toList();
            String text = affected.stream()
                            .limit(3)
                            .map(job -> job.troubles().get(trouble))
                            .collect(Collectors.joining("; "))
                    + (affected.size() > 3 ? "; and " + count(affected.size() - 3, "more job") : "");
            String clear = "coordctl checkpoint clear " + name + " " + JobNames.RECORD
                    + affected.getFirst().job().getName();
            String seeLogs = "check whether the work must be repeated; the logs of the instances name the runs";
            String seeRuns = areRunsShown
                    ? "check whether the work must be repeated; the output of a run is in the log of its instance"
                    : "check whether the work must be repeated: coordctl jobs show " + name + " "
                            + affected.getFirst().job().getName();
            int standing = (int) affected.stream()
                    .filter(job -> job.ofLastRun().contains(trouble))
                    .count();
            String start = "start an instance, such as the unit coordctl-cron@ of a crontab";
            switch (trouble) {
                case OVERDUE ->
                    found.problem(
                            PoolCheck.JOB_OVERDUE,
                            text,
                            affected.size(),
                            (pool.live() == 0 ? start : "see the log of the primary") + "; if the job was removed: "
                                    + clear);
                case INTERRUPTED -> reportRuns(PoolCheck.JOB_INTERRUPTED, text, standing, seeRuns);
                case MISSED -> reportRuns(PoolCheck.JOB_MISSED, text, standing, seeLogs);
                case FAILED -> reportRuns(PoolCheck.JOB_FAILED, text, standing, seeRuns);
                case FAILED_RECENTLY -> found.warn(PoolCheck.JOB_FAILED_EARLIER, text, seeRuns);
                case NOT_RUN ->
                    found.warn(
                            PoolCheck.JOB_NOT_RUN,
                            text,
                            (pool.live() == 0
                                            ? start
                                            : "run the same jobs on all instances of a pool, or use one pool for each job")
                                    + "; if the job was removed: " + clear);
                case DIFFERS -> found.warn(PoolCheck.JOB_DIFFERS, text, DIFFERS_REMEDY);
                case PAUSE_IGNORED ->
                    found.warn(
                            PoolCheck.JOB_PAUSE_IGNORED,
                            text,
                            "stop that instance, or run the job with 'coordctl run' or 'coordctl cron'");
                case UNREADABLE -> found.warn(PoolCheck.JOB_UNREADABLE, text, clear);
            }
        }
    }

    /** A last run that has gone wrong is a problem, so that the timer tells of it, as cron's mail did. */
    private void reportRuns(PoolCheck check, String text, int lastRuns, String remedy) {
        if (lastRuns > 0) {
            found.problem(check, text, lastRuns, remedy);
        } else {
            found.warn(check, text, remedy);
        }
    }

    private void checkSettings() {
        PoolSettings settings = pool.settings();
        Map<String, String> warnings = settingsWarnings(settings);
        if (warnings.containsKey(LONGER_LEASE_OPTION)
                && settings.leaseTtlMillis() >= SHORT_LEASE_OF_ADDRESSES_MILLIS
                && new HostFindings(pool, found).moveOnlyAddresses()) {
            warnings.remove(LONGER_LEASE_OPTION);
        }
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
        warnings.forEach(
                (option, text) -> found.warn(PoolCheck.SETTINGS, text, "coordctl pool set " + name + " " + option));
    }

    /** Warnings about valid settings with surprising effects, by the option that corrects them. */
    public static Map<String, String> settingsWarnings(PoolSettings settings) {
        Map<String, String> warnings = new LinkedHashMap<>();
        if (settings.leaseTtlMillis() < SHORT_LEASE_MILLIS) {
            warnings.put(
                    LONGER_LEASE_OPTION,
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
}
