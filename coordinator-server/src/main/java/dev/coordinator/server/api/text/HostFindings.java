package dev.coordinator.server.api.text;

import dev.coordinator.common.work.GroupLabels;
import dev.coordinator.common.work.ReportedWork;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.PoolView;
import dev.coordinator.lease.ReportedJobs;
import dev.coordinator.lease.ReportedJobs.ProblemKind;
import dev.coordinator.lease.ReportedJobs.ReportedProblem;
import dev.coordinator.v1.Severity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The findings of a pool that come from what its instances report about their hosts and their groups. */
record HostFindings(PoolView pool, FindingList found) {

    /** As many as one host can report, so that a standing problem doesn't hide the text of the next. */
    private static final int MAX_HOST_TEXTS = 8;

    /** A group that needs longer to start may have a fault that older rules or an older host don't report. */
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

    void checkHooks() {
        String text = labelOfHosts(GroupLabels.HOOK_FAILED, _ -> true);
        if (!text.isEmpty()) {
            found.warn(
                    PoolCheck.HOOK_FAILED,
                    "a hook has failed " + text,
                    "see the log of coordctl there; this finding ends with that host's next term, or a restart of its coordctl");
        }
    }

    /** Finds installations that keep running although {@code coordctl install} would refuse them now. */
    void checkUndeclared() {
        String text = labelOfHosts(GroupLabels.UNDECLARED, value -> !value.isEmpty());
        if (!text.isEmpty()) {
            found.problem(
                    PoolCheck.UNDECLARED,
                    "work can run twice or lose its data, and that is not declared; " + text,
                    "run coordctl install again on each host; it changes nothing, and names the safe alternative and the value for --accept");
        }
    }

    /** The view has the labels of the primary, and of the hosts of a group. */
    private String labelOfHosts(String key, Predicate<String> counts) {
        Map<InstanceId, Map<String, String>> labels = new LinkedHashMap<>();
        pool.primary().ifPresent(primary -> labels.put(primary.instance(), primary.labels()));
        pool.groupHosts().forEach(host -> labels.put(host.id(), host.labels()));
        return labels.entrySet().stream()
                .filter(host -> host.getValue().containsKey(key)
                        && counts.test(host.getValue().get(key)))
                .limit(MAX_HOST_TEXTS)
                .map(host -> "on " + host.getKey() + ": " + host.getValue().get(key))
                .collect(Collectors.joining("; "));
    }

    void checkGroup(long wallMillis) {
        if (pool.groupHosts().isEmpty()) {
            return;
        }
        pool.primary()
                .filter(primary -> ReportedWork.isYetToStart(
                        primary.labels(), primary.epoch().number()))
                .ifPresent(primary -> found.add(
                        PoolCheck.GROUP_STARTING,
                        wallMillis - primary.sinceWallMillis() < USUAL_START_MILLIS
                                ? Severity.SEVERITY_INFO
                                : Severity.SEVERITY_WARNING,
                        primary.instance() + " is primary, but has not reported that its service runs",
                        "on its host run: journalctl --unit 'coordctl-service@*'"));
        checkGates();
        GroupDifferences.ofMembers(pool.groupHosts())
                .ifPresent(
                        text -> found.problem(
                                PoolCheck.MEMBERS_DIFFER,
                                text,
                                "run coordctl install with the same members on all hosts; otherwise a failover changes what runs"));
        GroupDifferences.ofImages(pool.groupHosts())
                .ifPresent(text -> found.warn(
                        PoolCheck.IMAGES_DIFFER,
                        text,
                        "pull or load the same images on all hosts; otherwise a failover may change the version"));
    }

    private void checkGates() {
        List<String> gaps = pool.groupHosts().stream()
                .filter(host -> !host.labels()
                        .getOrDefault(GroupLabels.OUTSIDE_GATE, "")
                        .isEmpty())
                .map(host -> "on " + host.id() + ": " + host.labels().get(GroupLabels.OUTSIDE_GATE))
                .toList();
        if (!gaps.isEmpty()) {
            found.problem(
                    PoolCheck.OUTSIDE_GATE,
                    "work can run without the lease "
                            + gaps.stream().limit(MAX_HOST_TEXTS).collect(Collectors.joining("; ")),
                    gaps.size(),
                    "run coordctl install again on each host, and then docker compose up -d on the primary; remove the"
                            + " containers that the project no longer has");
        }
    }

    private boolean repeatsGap(ReportedProblem problem) {
        return problem.kind() == ProblemKind.START_DOUBTED
                && pool.groupHosts().stream().anyMatch(host -> ReportedWork.isGapInGate(host.labels(), problem.text()));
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

    /** A host of 2.0.0 also sends some facts as doubts. */
    private static boolean repeatsFact(ReportedProblem problem, ReportedJobs report) {
        return problem.kind() == ProblemKind.START_DOUBTED
                && Stream.of(ProblemKind.START_REFUSED, ProblemKind.TERM_FAILED, ProblemKind.PART_DOWN)
                        .anyMatch(fact -> report.problems().contains(new ReportedProblem(fact, problem.text())));
    }

    private Map<String, List<String>> instancesByText(ProblemKind kind) {
        Map<String, List<String>> instancesByText = new LinkedHashMap<>();
        pool.jobs()
                .reports()
                .forEach(each -> each.standingProblems()
                        .filter(problem ->
                                problem.kind() == kind && !repeatsFact(problem, each.report()) && !repeatsGap(problem))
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
