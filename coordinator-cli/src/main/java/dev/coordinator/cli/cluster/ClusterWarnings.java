package dev.coordinator.cli.cluster;

import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.command.text.Style;
import dev.coordinator.command.text.TextLayout;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.v1.Finding;
import dev.coordinator.v1.Severity;
import dev.coordinator.v1.StatusResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Warnings about the cluster: the nodes' own findings, and what only a comparison shows; critical ones first.
 *
 * <p>They need only one status of each node. The checks of doctor compare two, which takes seconds.
 */
public final class ClusterWarnings {

    /** A wall clock that differs by more makes histories misleading. */
    private static final Duration MAX_CLOCK_SKEW = Duration.ofSeconds(5);

    private final List<Warning> found = new ArrayList<>();

    private ClusterWarnings() {}

    /** @param nowMillis this machine's wall clock */
    static List<Warning> of(ClusterStatus clusterStatus, QuorumStatus quorum, long nowMillis) {
        ClusterWarnings warnings = new ClusterWarnings();
        if (!quorum.hasQuorum()) {
            warnings.critical(
                    "no quorum confirmed: too few voters report one leader. Without it, no lease is granted or renewed");
        }
        clusterStatus.nodes().forEach(node -> warnings.node(node, nowMillis, clusterStatus.duration()));
        clusterStatus.nodes().stream().flatMap(NodeView::findings).distinct().forEach(warnings::add);
        warnings.versions(clusterStatus);
        warnings.found.sort(Comparator.comparing(warning -> !warning.isCritical()));
        return warnings.found;
    }

    private void add(Finding finding) {
        found.add(new Warning(
                finding.getSeverity() == Severity.SEVERITY_PROBLEM,
                (finding.getNodeId().isEmpty() ? "" : finding.getNodeId() + ": ") + finding.getText()));
    }

    private void node(NodeView node, long nowMillis, Duration statusAge) {
        String name = node.name();
        if (node.isUnknownEndpoint()) {
            warning(name + " is not the address of a node, and does not respond: " + node.error());
            return;
        }
        if (node.status().isEmpty()) {
            warning(name + " does not respond: " + node.error());
            return;
        }
        StatusResponse status = node.status().get();
        if (node.hasLostData() || (node.isOutsideCluster() && !status.getWaitingToBeAdded())) {
            warning(name + " " + NodeTable.problem(node, status.getRole()));
        }
        clockSkew(status, nowMillis, statusAge).ifPresent(skew -> warning(name + "'s " + skew));
    }

    /**
     * Describes a wall clock that differs too much from this machine's.
     *
     * @param statusAge at most; a node that doesn't respond makes the status of the others old
     */
    public static Optional<String> clockSkew(StatusResponse status, long nowMillis, Duration statusAge) {
        long ahead = status.getWallTimeMs() - nowMillis;
        long skew = ahead > 0 ? ahead : -ahead - statusAge.toMillis();
        return status.getWallTimeMs() > 0 && skew > MAX_CLOCK_SKEW.toMillis()
                ? Optional.of("wall clock is " + DurationText.rough(skew) + (ahead > 0 ? " ahead of" : " behind")
                        + " this machine's; leases are not affected, but times in histories are wrong")
                : Optional.empty();
    }

    private void versions(ClusterStatus clusterStatus) {
        Set<String> versions = new TreeSet<>();
        clusterStatus.responses().forEach(status -> versions.add(status.getVersion()));
        if (versions.size() > 1) {
            warning("the nodes run different versions: " + String.join(", ", versions));
        }
    }

    private void critical(String sentence) {
        found.add(new Warning(true, sentence));
    }

    private void warning(String sentence) {
        found.add(new Warning(false, sentence));
    }

    /**
     * A warning about the cluster.
     *
     * @param isCritical whether something doesn't work, or would not after one more failure
     */
    record Warning(boolean isCritical, String message) {

        List<String> lines(TextLayout layout) {
            Style style = isCritical ? Style.BAD : Style.WARNING;
            return layout.hanging(isCritical ? "!! " : "!  ", SanitizedText.of(message), style);
        }
    }
}
