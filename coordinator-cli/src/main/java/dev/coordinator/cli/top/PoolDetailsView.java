package dev.coordinator.cli.top;

import dev.coordinator.cli.instance.InstanceTable;
import dev.coordinator.cli.pool.PoolCommand;
import dev.coordinator.cli.pool.PoolText;
import dev.coordinator.cli.top.ClusterSnapshot.PoolDetails;
import dev.coordinator.cli.top.ClusterSnapshot.TimePoint;
import dev.coordinator.cli.top.ScreenRenderer.ScreenSize;
import dev.coordinator.command.text.Formats;
import dev.coordinator.command.text.KeyValueList;
import dev.coordinator.command.text.Style;
import dev.coordinator.v1.Change;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.Pool;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;

/** View of one pool: state, instances, latest changes and settings. */
record PoolDetailsView(PoolDetails details, TimePoint now, ZoneId zone, ScreenSize size) {

    /** With fewer columns the table of instances is shorter. */
    private static final int COLUMNS_FOR_ALL = 100;

    /** All lines, including those that don't fit on the screen. */
    List<String> lines() {
        List<String> lines = new ArrayList<>();
        if (details.pool().isEmpty()) {
            lines.add(size.line(Style.BAD, details.name()));
            lines.addAll(size.paragraph(
                    Style.PLAIN,
                    details.dataSource().isStale() ? "Not loaded yet." : "This pool doesn't exist any more.",
                    2));
            return lines;
        }
        Pool pool = details.dataSource().extrapolate(details.pool().get(), now);
        lines.add(size.line(PoolText.style(pool), pool.getName() + ": " + PoolText.summary(pool)));
        lines.addAll(PoolCommand.currentState(new KeyValueList(), pool, zone).lines(size.layout()));
        addInstances(lines, pool);
        addChanges(lines);
        heading(lines, "Settings");
        KeyValueList settings = new KeyValueList();
        PoolText.addSettings(settings, pool.getSettings());
        lines.addAll(settings.lines(size.layout()));
        return lines;
    }

    private void addInstances(List<String> lines, Pool pool) {
        if (details.instances().isEmpty()) {
            return;
        }
        List<Instance> instances = details.instances().stream()
                .map(each -> details.dataSource().extrapolate(each, now))
                .toList();
        lines.add("");
        lines.addAll(InstanceTable.withTimeToLoss(
                        instances, pool.getSettings().getLeaseTtlMs(), size.columns() >= COLUMNS_FOR_ALL)
                .lines(size.layout()));
        if (details.truncated()) {
            lines.add(size.line(
                    Style.PLAIN,
                    "There are more than " + Formats.count(instances.size(), "instance")
                            + ". To see all: coordctl instances "
                            + pool.getName()));
        }
    }

    private void addChanges(List<String> lines) {
        if (details.changes().isEmpty()) {
            return;
        }
        heading(lines, "Latest changes, newest first");
        for (Change change : details.changes()) {
            lines.addAll(PoolText.historyLines(change, size.layout(), zone, false));
        }
    }

    private void heading(List<String> lines, String text) {
        lines.add("");
        lines.add(size.line(Style.HEADING, text));
    }
}
