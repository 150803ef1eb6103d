package dev.coordinator.server.api.text;

import dev.coordinator.v1.Finding;
import dev.coordinator.v1.Severity;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Findings of one pool, while they are collected. */
final class FindingList {

    private final List<Finding> found = new ArrayList<>();

    void problem(PoolCheck kind, String text, String remedy) {
        add(kind, Severity.SEVERITY_PROBLEM, text, remedy);
    }

    /** @param parts number of the things that it joins. The timer of doctor sends a message when that changes */
    void problem(PoolCheck kind, String text, int parts, String remedy) {
        found.add(finding(kind, Severity.SEVERITY_PROBLEM, text, remedy)
                .setParts(parts)
                .build());
    }

    void warn(PoolCheck kind, String text, String remedy) {
        add(kind, Severity.SEVERITY_WARNING, text, remedy);
    }

    void add(PoolCheck kind, Severity severity, String text, String remedy) {
        found.add(finding(kind, severity, text, remedy).build());
    }

    private static Finding.Builder finding(PoolCheck kind, Severity severity, String text, String remedy) {
        return kind.newFinding().setSeverity(severity).setText(text).setRemedy(remedy);
    }

    List<Finding> byUrgency() {
        found.sort(Comparator.comparingInt(Finding::getRank));
        return found;
    }
}
