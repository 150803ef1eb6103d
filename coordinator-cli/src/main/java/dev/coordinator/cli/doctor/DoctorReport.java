package dev.coordinator.cli.doctor;

import com.google.protobuf.Struct;
import dev.coordinator.cli.doctor.Finding.Severity;
import dev.coordinator.command.text.Formats;
import dev.coordinator.command.text.JsonObjectBuilder;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.command.text.TextLayout;
import dev.coordinator.command.text.TextWidth;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Report with the findings of all checks.
 *
 * <p>A check says {@code ok} only if it has seen everything. So {@code versions}, {@code lag}, {@code disk-latency} and
 * {@code certificates} have no such line while a node doesn't respond. {@code site-loss} warns if instances name more
 * than 100 sites without nodes. The report lists up to 10,000 pools with problems, and as many with warnings.
 *
 * @param entries the worst first, then in the order of the checks
 */
public record DoctorReport(List<CheckFinding> entries) {

    /** If a check has more findings of one level than this, the rest is only counted. */
    private static final int MAX_SIMILAR = 10;

    /**
     * No problems for a script: an operator may have stopped these hosts, and the work runs after its primary has given
     * way. But a message must tell of them.
     */
    private static final Set<String> WARNINGS_TO_SEND = Set.of("hosts-stopped", "standby-lost", "gave-way");

    private static final int LEVEL_COLUMNS = 9;

    static final List<DoctorCheck> ALL = List.of(
            new DoctorCheck("quorum", NodeChecks::quorum),
            new DoctorCheck("one-cluster", NodeChecks::oneCluster),
            new DoctorCheck("reachability", NodeChecks::reachability),
            new DoctorCheck("links", SiteChecks::links),
            new DoctorCheck("site-loss", SiteChecks::siteLoss),
            new DoctorCheck("steadiness", NodeChecks::stability),
            new DoctorCheck("leader-agreement", NodeChecks::leaderAgreement),
            new DoctorCheck("same-log", NodeChecks::divergedLogs),
            new DoctorCheck("elections", NodeChecks::elections),
            new DoctorCheck("membership", NodeChecks::membership),
            new DoctorCheck("lag", ofAllNodes(NodeChecks::lag)),
            new DoctorCheck("clock-rate", ClockRateProbe::rate),
            new DoctorCheck("versions", ofAllNodes(NodeChecks::versions)),
            new DoctorCheck("versions", NodeChecks::tooOldReleases),
            new DoctorCheck("change", HostChecks::membership),
            new DoctorCheck("disk-latency", ofAllNodes(HostChecks::diskLatency)),
            new DoctorCheck("wall-clock", HostChecks::wallClocks),
            new DoctorCheck("certificates", ofAllNodes(HostChecks::expiry)),
            new DoctorCheck("access", AccessChecks::sameRules),
            new DoctorCheck("same-webhooks", WebhookChecks::sameWebhooks),
            new DoctorCheck("backup", BackupChecks::age),
            new DoctorCheck("restore-wait", BackupChecks::restoreWait),
            new DoctorCheck("largest-caller", BudgetChecks::largestCaller),
            new DoctorCheck("host-down", PoolChecks::hostsDown),
            new DoctorCheck("pools-readable", PoolChecks::readability));

    /**
     * A finding with the name of its check.
     *
     * @param parts number of the things that it joins; 0 if they aren't counted
     */
    record CheckFinding(String check, Finding finding, int parts) {

        CheckFinding(String check, Finding finding) {
            this(check, finding, 0);
        }

        private CheckFinding forMessage() {
            return WARNINGS_TO_SEND.contains(check)
                    ? new CheckFinding(
                            check, Finding.problem(finding.subject(), finding.message(), finding.remedy()), parts)
                    : this;
        }
    }

    public DoctorReport {
        entries = List.copyOf(entries);
    }

    /** Returns a check that says ok only if every node has responded. A node that hasn't is a problem of its own. */
    private static Function<InspectionData, Stream<Finding>> ofAllNodes(
            Function<InspectionData, Stream<Finding>> check) {
        return data -> check.apply(data).filter(finding -> finding.severity() != Severity.OK || !data.missesNode());
    }

    public static DoctorReport of(InspectionData data) {
        Stream<CheckFinding> found = ALL.stream()
                .flatMap(check -> check.run().apply(data).map(finding -> new CheckFinding(check.name(), finding)));
        return new DoctorReport(Stream.of(found, HostChecks.findings(data), PoolChecks.findings(data))
                .flatMap(entries -> entries)
                .sorted(Comparator.comparing(entry -> entry.finding().severity()))
                .toList());
    }

    /** Pools with problems or warnings, the worst first. */
    public List<String> poolsWithFindings() {
        return entries.stream()
                .map(CheckFinding::finding)
                .filter(finding -> finding.severity() != Severity.OK)
                .flatMap(finding -> finding.pool().stream())
                .distinct()
                .toList();
    }

    long count(Severity severity) {
        return entries.stream()
                .filter(entry -> entry.finding().severity() == severity)
                .count();
    }

    /** What {@code --notify} tells the operator. */
    DoctorReport onlyProblems() {
        return new DoctorReport(entries.stream()
                .map(CheckFinding::forMessage)
                .filter(entry -> entry.finding().severity() == Severity.PROBLEM)
                .toList());
    }

    public boolean hasProblem() {
        return count(Severity.PROBLEM) > 0;
    }

    /** "2 problems, 1 warning." */
    String summary() {
        long problems = count(Severity.PROBLEM);
        long warnings = count(Severity.WARNING);
        if (problems + warnings == 0) {
            return "No problems found.";
        }
        return (problems == 0 ? "No problem" : Formats.count(problems, "problem"))
                + (warnings == 0 ? "" : ", " + Formats.count(warnings, "warning")) + ".";
    }

    /** One finding per line. On a terminal the lines are wrapped, and the remedy begins on a new line. */
    public List<String> lines(TextLayout layout) {
        List<String> lines = new ArrayList<>(TextWidth.wrap(summary(), columns(layout)));
        Map<String, List<Finding>> alike = entries.stream()
                .collect(Collectors.groupingBy(
                        entry -> entry.check() + " " + entry.finding().severity(),
                        LinkedHashMap::new,
                        Collectors.mapping(CheckFinding::finding, Collectors.toList())));
        alike.values().forEach(findings -> {
            findings.stream().limit(MAX_SIMILAR).forEach(finding -> lines.addAll(lines(finding, layout)));
            if (findings.size() > MAX_SIMILAR) {
                Finding rest = new Finding(
                        findings.getFirst().severity(),
                        Finding.POOLS,
                        (findings.size() - MAX_SIMILAR) + " more have the same problem",
                        "to list all: coordctl doctor -o json");
                lines.addAll(lines(rest, layout));
            }
        });
        return lines;
    }

    private static List<String> lines(Finding finding, TextLayout layout) {
        String level = finding.severity().label();
        String start = layout.style(finding.severity().style(), level) + " ".repeat(LEVEL_COLUMNS - level.length());
        String what = SanitizedText.of(finding.subject() + ": " + finding.message());
        String next = finding.remedy().isEmpty() ? "" : SanitizedText.of("fix: " + finding.remedy());
        if (!layout.isTerminal()) {
            return List.of(start + what + (next.isEmpty() ? "" : "; " + next));
        }
        List<String> text = new ArrayList<>(TextWidth.wrap(what, columns(layout) - LEVEL_COLUMNS));
        text.addAll(TextWidth.wrap(next, columns(layout) - LEVEL_COLUMNS));
        List<String> lines = new ArrayList<>();
        text.forEach(line -> lines.add((lines.isEmpty() ? start : " ".repeat(LEVEL_COLUMNS)) + line));
        return List.copyOf(lines);
    }

    private static int columns(TextLayout layout) {
        return layout.columns().orElse(Integer.MAX_VALUE);
    }

    public Struct json() {
        return new JsonObjectBuilder()
                .with("problems", count(Severity.PROBLEM))
                .with("warnings", count(Severity.WARNING))
                .with("findings", entries.stream().map(DoctorReport::json).toList())
                .build();
    }

    private static Struct json(CheckFinding entry) {
        return new JsonObjectBuilder()
                .with("level", entry.finding().severity().label())
                .with("check", entry.check())
                .with("where", entry.finding().subject())
                .with("what", entry.finding().message())
                .with("next", entry.finding().remedy())
                .build();
    }

    /**
     * One check.
     *
     * @param name identifier for scripts; never changes
     * @param run finds problems in the data; returns nothing if the data is not sufficient
     */
    record DoctorCheck(String name, Function<InspectionData, Stream<Finding>> run) {}
}
