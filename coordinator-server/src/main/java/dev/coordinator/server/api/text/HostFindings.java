package dev.coordinator.server.api.text;

import dev.coordinator.common.work.ReportedWork;
import dev.coordinator.lease.PoolView;
import dev.coordinator.lease.PoolView.InstanceView;
import dev.coordinator.lease.ReportedJobs.ProblemKind;
import dev.coordinator.lease.Role;
import dev.coordinator.server.api.work.WorkReports;
import dev.coordinator.v1.HostReport;
import dev.coordinator.v1.Severity;
import dev.coordinator.v1.WorkKind;
import dev.coordinator.v1.WorkReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The findings of a pool that come from what its instances report about their hosts and their groups. */
record HostFindings(PoolView pool, FindingList found) {

    /** As many as one host can report, so that a standing problem doesn't hide the text of the next. */
    private static final int MAX_HOST_TEXTS = 8;

    /** A group that needs longer to start may have a fault that its host doesn't see. */
    private static final long USUAL_START_MILLIS = Duration.ofMinutes(2).toMillis();

    /** One finding for each kind of problem that instances report. */
    void checkHosts() {
        if (pool.jobs().reports().isEmpty()) {
            return;
        }
        hostProblem(
                ProblemKind.PROCESS_SURVIVES,
                PoolCheck.PROCESS_SURVIVES,
                "",
                "end it as root; until then its instance doesn't release the lease, which can still expire");
        hostProblem(
                ProblemKind.FILE_UNREADABLE,
                PoolCheck.CRONTAB_UNREADABLE,
                "",
                "restore the file; its jobs keep their records meanwhile");
        hostProblem(
                ProblemKind.LINE_REJECTED,
                PoolCheck.CRONTAB_REJECTED,
                "",
                "correct the line, and test the file: coordctl cron --check FILE");
        checkStarts();
        checkFailedTerms();
        hostProblem(
                ProblemKind.PART_DOWN,
                PoolCheck.PART_DOWN,
                "not everything works ",
                pool.successors() == 0
                        ? "repair it there, or on another host"
                        : "repair it there, or move the work: coordctl switchover " + pool.name());
        hostProblems(ProblemKind.RAN_ON_STANDBY)
                .ifPresent(text -> found.warn(
                        PoolCheck.RAN_ON_STANDBY,
                        "work has run without the lease " + text,
                        "check its data, and find what has started it; this finding ends after an hour"));
        hostProblem(
                ProblemKind.DAEMON_STAYS,
                PoolCheck.DAEMON_STAYS,
                "a daemon was left running outside the lease ",
                "declare whether it must end with the lease: --daemons=stop or --daemons=keep, or the comment"
                        + " '# daemons: stop' or '# daemons: keep' above the line of a crontab");
        hostProblems(ProblemKind.GUARD_STAND_IN)
                .ifPresent(text -> found.warn(
                        PoolCheck.GUARD_STAND_IN,
                        "a shell stand-in replaces the native guard, so processes that detach or lose their parent can"
                                + " outlive the lease; " + text,
                        "if the build has no guard, install a release, or build with a C compiler such as gcc; otherwise"
                                + " correct what the host reports. Then restart coordctl there"));
    }

    /** The findings that come from a {@link HostReport}. */
    void checkReports(long wallMillis) {
        if (pool.hosts().stream()
                .allMatch(host -> WorkReports.hostOf(host.attributes()).equals(HostReport.getDefaultInstance()))) {
            return; // Libraries report no host.
        }
        checkStartOfGroup(wallMillis);
        MixedWork.among(pool.hosts())
                .ifPresent(text -> found.problem(
                        PoolCheck.MIXED_WORK,
                        "two kinds of work share the pool, so only one of them runs: " + text,
                        "uninstall one of them on all hosts, and install it in another pool; then restart the other"));
        List<String> gaps = textsOfHosts(HostReport::getOutsideGate);
        if (!gaps.isEmpty()) {
            found.problem(
                    PoolCheck.OUTSIDE_GATE,
                    "work can run without the lease " + joined(gaps),
                    gaps.size(),
                    "run coordctl install again on each host, and then docker compose up -d on the primary; remove the"
                            + " containers that the project no longer has");
        }
        GroupDifferences.ofMembers(pool.hosts())
                .ifPresent(
                        text -> found.problem(
                                PoolCheck.MEMBERS_DIFFER,
                                text,
                                "run coordctl install with the same members on all hosts; otherwise a failover changes what runs"));
        GroupDifferences.ofImages(pool.hosts())
                .ifPresent(text -> found.warn(
                        PoolCheck.IMAGES_DIFFER,
                        text,
                        "pull or load the same images on all hosts; otherwise a failover may change the version"));
        List<String> hooks = textsOfHosts(HostReport::getFailedHook);
        if (!hooks.isEmpty()) {
            found.warn(
                    PoolCheck.HOOK_FAILED,
                    "a hook has failed " + joined(hooks),
                    "see the log of coordctl there; this finding ends with that host's next term, or a restart of its coordctl");
        }
        List<String> risks = textsOfHosts(host -> host.getUndeclaredList().stream()
                .filter(risk -> !risk.equals(ReportedWork.MIXED_WORK))
                .collect(Collectors.joining(" ")));
        if (!risks.isEmpty()) {
            found.problem(
                    PoolCheck.UNDECLARED,
                    "work can run twice or lose its data, and that is not declared; " + joined(risks),
                    "run coordctl install again on each host; it changes nothing, and names the safe alternative and the value for --accept");
        }
    }

    /** Whether each live instance is a group with no other members than floating addresses. */
    boolean moveOnlyAddresses() {
        return pool.hosts().stream()
                .map(host -> WorkReports.hostOf(host.attributes()))
                .allMatch(host ->
                        host.getMembersCount() > 0 && host.getFloatingIpsList().containsAll(host.getMembersList()));
    }

    private List<String> textsOfHosts(Function<HostReport, String> field) {
        List<String> texts = new ArrayList<>();
        for (InstanceView host : pool.hosts()) {
            String text = field.apply(WorkReports.hostOf(host.attributes()));
            if (!text.isEmpty()) {
                texts.add("on " + host.id() + ": " + text);
            }
        }
        return texts;
    }

    private static String joined(List<String> texts) {
        return texts.stream().limit(MAX_HOST_TEXTS).collect(Collectors.joining("; "));
    }

    private void checkStartOfGroup(long wallMillis) {
        pool.primary()
                .filter(primary -> pool.hosts().stream()
                        .anyMatch(host -> isYetToStart(host, primary.epoch().number())))
                .ifPresent(primary -> found.add(
                        PoolCheck.GROUP_STARTING,
                        wallMillis - primary.sinceWallMillis() < USUAL_START_MILLIS
                                ? Severity.SEVERITY_INFO
                                : Severity.SEVERITY_WARNING,
                        primary.instance() + " is primary, but has not reported that its service runs",
                        "on its host run: journalctl --unit 'coordctl-service@*'"));
    }

    private static boolean isYetToStart(InstanceView host, long epoch) {
        WorkReport work = WorkReports.of(host.attributes());
        return (host.role() == Role.PRIMARY || host.role() == Role.DRAINING)
                && work.getHost().getKind() == WorkKind.WORK_KIND_GROUP
                && work.getStartedEpoch() < epoch;
    }

    private void checkStarts() {
        String repair = "repair the host, and start coordctl there again if it has exited";
        if (pool.jobs().noInstanceCanStart()) {
            hostProblems(ProblemKind.START_FAILED)
                    .ifPresent(text -> found.problem(
                            PoolCheck.NO_INSTANCE_CAN_START,
                            "no instance can start the program; " + text,
                            repair + "; if the program is no longer needed: coordctl pool delete " + pool.name()));
        } else {
            hostProblem(ProblemKind.START_FAILED, PoolCheck.START_FAILED, "the program has failed to start ", repair);
        }
        hostProblem(
                ProblemKind.START_REFUSED,
                PoolCheck.START_REFUSED,
                "the next start will be refused ",
                "correct that before the lease moves; the host repeats its check");
        hostProblems(ProblemKind.START_DOUBTED)
                .ifPresent(
                        text -> found.warn(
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
            found.warn(
                    PoolCheck.TERM_FAILED,
                    (pool.settings().failback() ? "failback waits, because " : "") + "the last term has failed " + text,
                    "repair the host; then restart coordctl there, or run: coordctl switchover " + pool.name()
                            + " --to " + (hosts.size() == 1 ? hosts.getFirst() : "INSTANCE"));
        });
    }

    private Map<String, List<String>> instancesByText(ProblemKind kind) {
        Map<String, List<String>> instancesByText = new LinkedHashMap<>();
        pool.jobs()
                .reports()
                .forEach(each -> each.standingProblems()
                        .filter(problem -> problem.kind() == kind)
                        .forEach(problem -> instancesByText
                                .computeIfAbsent(problem.text(), _ -> new ArrayList<>())
                                .add(each.instance().value())));
        return instancesByText;
    }

    private Optional<String> hostProblems(ProblemKind kind) {
        Map<String, List<String>> instancesByText = instancesByText(kind);
        String text = instancesByText.entrySet().stream()
                .limit(MAX_HOST_TEXTS)
                .map(each -> "on "
                        + (each.getValue().size() > 3
                                ? each.getValue().size() + " hosts"
                                : String.join(", ", each.getValue()))
                        + ": " + each.getKey())
                .collect(Collectors.joining("; "));
        int more = instancesByText.size() - MAX_HOST_TEXTS;
        return text.isEmpty() ? Optional.empty() : Optional.of(more > 0 ? text + "; and " + more + " more" : text);
    }

    /** A problem that joins all that hosts report of one kind. */
    private void hostProblem(ProblemKind reported, PoolCheck kind, String prefix, String remedy) {
        hostProblems(reported)
                .ifPresent(text -> found.problem(
                        kind,
                        prefix + text,
                        instancesByText(reported).values().stream()
                                .mapToInt(List::size)
                                .sum(),
                        remedy));
    }
}
