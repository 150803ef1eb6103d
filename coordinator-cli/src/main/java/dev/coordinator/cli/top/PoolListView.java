package dev.coordinator.cli.top;

import com.google.common.collect.Iterables;
import dev.coordinator.cli.pool.PoolText;
import dev.coordinator.cli.top.ClusterSnapshot.PoolListing;
import dev.coordinator.cli.top.ScreenRenderer.ScreenSize;
import dev.coordinator.command.text.Formats;
import dev.coordinator.command.text.Style;
import dev.coordinator.command.text.Table;
import dev.coordinator.command.text.Table.Cell;
import dev.coordinator.command.text.Table.Columns;
import dev.coordinator.v1.Pool;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** View of the list of pools: a summary and one page. */
record PoolListView(PoolListing listing, List<Pool> rows, ViewState view, ScreenSize size) {

    private static final String SELECTED = "> ";
    private static final String OTHER = "  ";

    private static final int COLUMNS_FOR_PRIMARY = 60;
    private static final int COLUMNS_FOR_COUNTS = 76;
    private static final int COLUMNS_FOR_EPOCH = 100;

    /** "1200 pools by trouble: 1 no primary, 3 draining, 1196 held." */
    List<String> summary() {
        Map<String, Integer> counts = new LinkedHashMap<>();
        List<Pool> byUrgency =
                rows.stream().sorted(Comparator.comparingInt(PoolText::rank)).toList();
        byUrgency.forEach(pool -> counts.merge(PoolText.mostUrgent(pool), 1, Integer::sum));
        Style style = byUrgency.isEmpty() ? Style.PLAIN : PoolText.style(byUrgency.getFirst());
        String kinds = counts.entrySet().stream()
                .map(kind -> kind.getValue() + " " + kind.getKey())
                .collect(Collectors.joining(", ", counts.isEmpty() ? "" : ": ", ""));
        return size.paragraph(style, which() + " by " + order() + kinds + ".", 2);
    }

    private String which() {
        String read = (listing.truncated() ? "the first " : "")
                + Formats.count(listing.pools().size(), "pool");
        return view.query().filter().isEmpty()
                ? read
                : rows.size() + " of " + read + " with '" + view.query().filter() + "'";
    }

    private String order() {
        return view.query().sortOrder().label() + (view.query().reversed() ? ", reversed" : "");
    }

    /** The headings and the page that contains the selected pool. */
    List<String> page(int max) {
        if (rows.isEmpty() || max < 1) {
            return List.of();
        }
        int selected = selected();
        int from = selected / max * max;
        List<Pool> shown = rows.subList(from, Math.min(rows.size(), from + max));
        List<String> lines = new ArrayList<>();
        List<String> plain = table(shown).lines(size.layout(SELECTED.length()));
        for (int line = 0; line < plain.size(); line++) {
            lines.add((line == selected - from + 1 ? SELECTED : OTHER) + plain.get(line));
        }
        return List.copyOf(lines);
    }

    private int selected() {
        return Math.max(0, Iterables.indexOf(rows, pool -> pool.getName().equals(view.selected())));
    }

    private Table table(List<Pool> shown) {
        boolean hasCounts = size.columns() >= COLUMNS_FOR_COUNTS;
        return new Columns<Pool>()
                .add("POOL", Pool::getName)
                .add("STATE", pool -> new Cell(PoolText.summary(pool), PoolText.style(pool)))
                .addIf(
                        size.columns() >= COLUMNS_FOR_PRIMARY,
                        "PRIMARY",
                        pool -> pool.getPrimary().getInstanceId())
                .addIf(size.columns() >= COLUMNS_FOR_EPOCH, "EPOCH", PoolText::epoch)
                .add("LEASE", PoolText::leaseLeft)
                .addIf(hasCounts, "LIVE", pool -> pool.getLive() + " of " + pool.getInstances())
                .addIf(hasCounts, "SUCCESSORS", PoolText::successors)
                .of(shown);
    }
}
