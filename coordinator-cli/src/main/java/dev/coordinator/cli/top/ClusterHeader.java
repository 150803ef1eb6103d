package dev.coordinator.cli.top;

import dev.coordinator.cli.cluster.NodeTable;
import dev.coordinator.cli.cluster.NodeView;
import dev.coordinator.cli.cluster.QuorumStatus;
import dev.coordinator.cli.top.ClusterSnapshot.ApplyRates;
import dev.coordinator.cli.top.ClusterSnapshot.DataSource;
import dev.coordinator.cli.top.ClusterSnapshot.TimePoint;
import dev.coordinator.cli.top.ScreenRenderer.ScreenSize;
import dev.coordinator.command.text.Style;
import dev.coordinator.command.text.Table;
import dev.coordinator.command.text.Table.Columns;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.v1.StatusResponse;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Header of the screen: quorum, rates, age of the data, and nodes. */
record ClusterHeader(ClusterSnapshot snapshot, TimePoint now, ZoneId zone, ScreenSize size) {

    private static final DateTimeFormatter CLOCK = DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT);

    /** With fewer rows the nodes are hidden, to leave space for the pools. */
    private static final int ROWS_FOR_NODES = 16;

    /** Minimum width to show the nodes' addresses. */
    private static final int COLUMNS_FOR_ADDRESSES = 72;

    /**
     * All lines.
     *
     * @param source source of the data below the header
     */
    List<String> lines(DataSource source) {
        List<String> lines = new ArrayList<>(size.paragraph(style(), clock() + "  " + quorumSummary(), 3));
        String activity = Stream.of(rates(), source.isStale() ? "" : read(source))
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining("; "));
        if (!activity.isEmpty()) {
            lines.add(size.line(Style.PLAIN, activity));
        }
        if (source.isStale()) {
            lines.addAll(size.paragraph(Style.BAD, stale(source), 4));
        }
        if (size.rows() >= ROWS_FOR_NODES && !snapshot.nodes().isEmpty()) {
            lines.addAll(nodes().lines(size.layout()));
        }
        return lines;
    }

    private String clock() {
        return CLOCK.format(now.wallTime().atZone(zone));
    }

    private String quorumSummary() {
        return snapshot.quorumStatus()
                .map(quorum -> quorum.responding() == 0 ? "No node responds." : quorum.summary())
                .orElse("Connecting...");
    }

    private Style style() {
        if (snapshot.quorumStatus().isEmpty()) {
            return Style.PLAIN;
        }
        QuorumStatus quorum = snapshot.quorumStatus().get();
        if (!quorum.hasQuorum()) {
            return Style.BAD;
        }
        return quorum.responding() < quorum.nodes() ? Style.WARNING : Style.GOOD;
    }

    private String rates() {
        if (snapshot.applyRates().isEmpty()) {
            return "";
        }
        ApplyRates rates = snapshot.applyRates().get();
        String checkIns = rates.checkIns()
                .map(rate -> perSecond(rate, "check-ins") + ", ")
                .orElse("");
        return checkIns + perSecond(rates.entries(), "log entries") + " at " + rates.node();
    }

    private static String perSecond(double rate, String what) {
        return String.format(Locale.ROOT, rate < 9.95 ? "%.1f %s/s" : "%.0f %s/s", rate, what);
    }

    private String read(DataSource source) {
        return "read " + DurationText.rough(now.millisSince(source.time())) + " ago from " + source.node();
    }

    private String stale(DataSource source) {
        if (source.node().isEmpty()) {
            return "No data yet: " + source.staleReason() + ".";
        }
        String what = source.isLatestPoll()
                ? "STALE: possibly outdated data of " + source.node()
                : "STALE: read " + DurationText.rough(now.millisSince(source.time())) + " ago from " + source.node();
        return what + "; " + source.staleReason() + ". Remaining times are not updated.";
    }

    private Table nodes() {
        long committed = snapshot.nodes().stream()
                .flatMap(node -> node.status().stream())
                .mapToLong(StatusResponse::getCommittedIndex)
                .max()
                .orElse(0);
        boolean isWide = size.columns() >= COLUMNS_FOR_ADDRESSES;
        return new Columns<NodeView>()
                .add("NODE", NodeView::nodeId)
                .add("ROLE", NodeTable::role)
                .addIf(isWide, "TERM", node -> node.status().map(StatusResponse::getTerm))
                .add("BEHIND", node -> node.status().map(status -> Math.max(0, committed - status.getAppliedIndex())))
                .addIf(isWide, "UP", NodeTable::uptime)
                .addIf(isWide, "API", NodeView::apiAddress)
                .add("PROBLEM", NodeTable::problem)
                .of(snapshot.nodes());
    }
}
