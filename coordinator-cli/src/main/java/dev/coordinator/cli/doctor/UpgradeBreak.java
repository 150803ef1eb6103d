package dev.coordinator.cli.doctor;

import dev.coordinator.common.work.GroupLabels;
import dev.coordinator.job.internal.JobLabels;
import dev.coordinator.v1.HostProblemKind;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.JobResult;
import dev.coordinator.v1.Pool;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Break of release 2.0.0 that the state of a pool of 1.6.0 shows. {@code docs/operate/upgrade-to-2.md} has all breaks. */
enum UpgradeBreak {
    FAILBACK(
            "after a failed term, failback waits until another instance has worked for ten minutes",
            "for a quicker one, lower flap_window"),
    LONG_LEASE(
            "the lease is above ten minutes, which a new cluster refuses",
            "before you create one, or cap the TTL of this one, shorten the lease or plan a higher cap"),
    TIMER(
            "a member is a timer, which is a problem until it is declared",
            "put its job into a crontab, or repeat install with the --accept that it names"),
    CONTAINERS(
            "data of containers that stays on the host is a problem until it is declared",
            "after the upgrade, repeat install on each host. It names such data"),
    DAEMON(
            "a daemon stays outside the lease. 'coordctl run' stops it, and in an installed program or a crontab it is a problem",
            "declare --daemons=keep or --daemons=stop, or in a crontab '# daemons: keep' or '# daemons: stop'"),
    CRONTAB(
            "jobs of a crontab get /etc/environment, and a command with two backslashes is a problem",
            "on each host, run the new 'coordctl cron --check' with the crontab"),
    DIFFERENT_CRONTABS(
            "the hosts have different crontabs, of which only one runs",
            "give all the same file, and put the lines of a single host into a crontab of their own"),
    JOBS(
            "planned moves and TERM wait for a running job",
            "give your own units and containers time to stop, or lower --wait-for-jobs"),
    FAILED_JOB(
            "the last run of a job has failed or was interrupted, so doctor exits with 1", "repair or pause the job"),
    MISSED_RUN(
            "a job has missed a run, after which doctor exits with 1 until the job's next run",
            "run or pause the job, or let late runs start with --catch-up"),
    MISSING_HOST(
            "an installed host that doesn't check in is never forgotten",
            "if it is gone for good, run: coordctl cordon POOL HOST --for 24h");

    private static final Duration CAP_OF_NEW_CLUSTERS = Duration.ofMinutes(10);

    private final String consequence;
    private final String remedy;

    UpgradeBreak(String consequence, String remedy) {
        this.consequence = consequence;
        this.remedy = remedy;
    }

    String consequence() {
        return consequence;
    }

    String remedy() {
        return remedy;
    }

    boolean concerns(Pool pool, List<Instance> instances) {
        List<Instance> live = instances.stream().filter(Instance::getLive).toList();
        return switch (this) {
            case FAILBACK -> pool.getSettings().getFailback();
            case LONG_LEASE -> pool.getSettings().getLeaseTtlMs() > CAP_OF_NEW_CLUSTERS.toMillis();
            case TIMER -> labels(live, GroupLabels.MEMBERS).anyMatch(members -> members.matches(".*\\.timer([,)].*)?"));
            case CONTAINERS ->
                labels(live, GroupLabels.MEMBERS).anyMatch(members -> members.matches(".*the (container|project) .*"));
            case DAEMON ->
                live.stream()
                        .flatMap(instance -> instance.getProblemsList().stream())
                        .anyMatch(problem -> problem.getKind() == HostProblemKind.HOST_PROBLEM_KIND_DAEMON_STAYS);
            case CRONTAB -> crontabs(live) > 0;
            case DIFFERENT_CRONTABS -> crontabs(live) > 1;
            case JOBS -> pool.getJobsCount() > 0;
            case FAILED_JOB ->
                pool.getJobsList().stream()
                        .filter(job -> !job.getPaused())
                        .anyMatch(job -> job.getResult() == JobResult.JOB_RESULT_FAILED
                                || job.getResult() == JobResult.JOB_RESULT_INTERRUPTED);
            case MISSED_RUN ->
                pool.getFindingsList().stream()
                                .anyMatch(finding -> finding.getCheck().equals("job-missed"))
                        && pool.getJobsList().stream().anyMatch(job -> job.getMissed() > 0 && !job.getPaused());
            case MISSING_HOST ->
                instances.stream()
                        .filter(host -> host.containsLabels(GroupLabels.INSTALLED))
                        .anyMatch(host -> !host.getLive() && !host.hasCordon() && !host.hasEviction());
        };
    }

    /** Only the pool of a crontab's hosts has their time zones. So a crontab counts once, and not for each job. */
    private static long crontabs(List<Instance> live) {
        return live.stream()
                .filter(host -> host.containsLabels(JobLabels.ZONE))
                .map(host -> host.getLabelsOrDefault(JobLabels.FILE, ""))
                .distinct()
                .count();
    }

    private static Stream<String> labels(List<Instance> instances, String name) {
        return instances.stream().map(instance -> instance.getLabelsOrDefault(name, ""));
    }
}
