package dev.coordinator.cli.doctor;

import dev.coordinator.command.text.Style;
import dev.coordinator.v1.Pool;
import java.util.Locale;
import java.util.Optional;

/**
 * Result of a check for one node, pool or the cluster.
 *
 * @param subject a node's id, an endpoint, "pool orders", "site fra" or "cluster"
 * @param message the finding, as text that follows the subject and a colon
 * @param remedy the remedy, if possible a command; empty if there is nothing to do
 */
record Finding(Severity severity, String subject, String message, String remedy) {

    static final String CLUSTER = "cluster";
    static final String POOLS = "pools";

    /** Precedes the name of a site. */
    static final String SITE = "site ";

    private static final String POOL = "pool ";

    static String pool(Pool pool) {
        return POOL + pool.getName();
    }

    /** The name of the pool that this is about, if any. */
    Optional<String> pool() {
        return subject.startsWith(POOL) ? Optional.of(subject.substring(POOL.length())) : Optional.empty();
    }

    /** A finding of a node itself. */
    static Finding of(String subject, dev.coordinator.v1.Finding finding) {
        boolean isProblem = finding.getSeverity() == dev.coordinator.v1.Severity.SEVERITY_PROBLEM;
        return new Finding(
                isProblem ? Severity.PROBLEM : Severity.WARNING, subject, finding.getText(), finding.getRemedy());
    }

    static Finding problem(String where, String what, String next) {
        return new Finding(Severity.PROBLEM, where, what, next);
    }

    static Finding warning(String where, String what, String next) {
        return new Finding(Severity.WARNING, where, what, next);
    }

    static Finding ok(String where, String what) {
        return new Finding(Severity.OK, where, what, "");
    }

    /** Severity of a finding, the worst first. */
    enum Severity {
        /** Something doesn't work, there may be two primaries, or one more failure means no quorum. */
        PROBLEM(Style.BAD),
        /** Works, but needs attention before it fails. */
        WARNING(Style.WARNING),
        /** Checked, no problem found. */
        OK(Style.GOOD);

        private final Style style;

        Severity(Style style) {
            this.style = style;
        }

        Style style() {
            return style;
        }

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
