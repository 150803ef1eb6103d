package dev.coordinator.cli.top;

import dev.coordinator.cli.top.ClusterSnapshot.DataSource;
import dev.coordinator.cli.top.ClusterSnapshot.PoolDetails;
import dev.coordinator.cli.top.ClusterSnapshot.TimePoint;
import dev.coordinator.cli.top.ViewState.InputMode;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.command.text.Style;
import dev.coordinator.command.text.TextLayout;
import dev.coordinator.command.text.TextWidth;
import dev.coordinator.v1.Pool;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;

/** Renderer of the screen: header, list of pools or one pool, and the keys in the last line. */
record ScreenRenderer(ZoneId zone) {

    private static final String ORDER = "Pools with problems are listed first, the most urgent ones at the top.";

    /** Keys and their descriptions, which begin in the same column. */
    private static final List<String> KEYS = List.of(
            "Up, Down, PgUp, PgDn   move",
            "Home                   go to the first, and stay on the first position",
            "End                    go to the last",
            "Enter                  open the pool: instances, changes, settings",
            "Esc, Backspace         back; in the list: clear the filter",
            "/                      filter by part of the pool's or primary's name",
            "s                      sort by trouble, name, lease left, latest change",
            "r                      reverse the order",
            "?, h                   this help",
            "q                      back; in the list: quit",
            "Ctrl-C                 quit");

    private static final int KEY_WIDTH = "Up, Down, PgUp, PgDn   ".length();

    /** Renders lines that fit on the screen. */
    Frame render(ClusterSnapshot snapshot, ViewState view, TimePoint now, ScreenSize size) {
        if (view.mode() == InputMode.HELP) {
            return help(size);
        }
        return view.opened().isEmpty() ? list(snapshot, view, now, size) : pool(snapshot, view, now, size);
    }

    private Frame list(ClusterSnapshot snapshot, ViewState view, TimePoint now, ScreenSize size) {
        List<Pool> rows = snapshot.poolListing().visible(view, now);
        PoolListView list = new PoolListView(snapshot.poolListing(), rows, view, size);
        List<String> lines = new ArrayList<>(new ClusterHeader(snapshot, now, zone, size)
                .lines(snapshot.poolListing().dataSource()));
        if (!snapshot.poolListing().dataSource().node().isEmpty()) {
            separate(lines, size);
            lines.addAll(list.summary());
        }
        int room = Math.max(1, size.rows() - lines.size() - 2);
        lines.addAll(list.page(room));
        return new Frame(
                bounded(lines, footer(view, size), size),
                rows.stream().map(Pool::getName).toList(),
                room,
                0);
    }

    private Frame pool(ClusterSnapshot snapshot, ViewState view, TimePoint now, ScreenSize size) {
        PoolDetails details = snapshot.poolDetails()
                .filter(read -> read.name().equals(view.opened()))
                .orElseGet(() -> PoolDetails.missing(view.opened(), new DataSource("", now, "loading", false)));
        List<String> lines = new ArrayList<>(new ClusterHeader(snapshot, now, zone, size).lines(details.dataSource()));
        separate(lines, size);
        List<String> body = new PoolDetailsView(details, now, zone, size).lines();
        int room = Math.max(1, size.rows() - lines.size() - 1);
        int from = Math.min(view.scroll(), Math.max(0, body.size() - room));
        lines.addAll(body.subList(from, Math.min(body.size(), from + room)));
        String keys = body.size() > room
                ? "Lines " + (from + 1) + " to " + Math.min(body.size(), from + room) + " of " + body.size()
                        + "  Down more  Esc back  ? help"
                : "Esc back  ? help";
        return new Frame(bounded(lines, size.line(Style.HEADING, keys), size), List.of(), room, body.size());
    }

    private static Frame help(ScreenSize size) {
        List<String> lines = new ArrayList<>(size.layout().lines(ORDER));
        lines.add("");
        KEYS.forEach(key -> lines.addAll(
                size.layout().hanging(key.substring(0, KEY_WIDTH), key.substring(KEY_WIDTH), Style.PLAIN)));
        return new Frame(bounded(lines, size.line(Style.HEADING, "Any key: back  q quit"), size), List.of(), 1, 0);
    }

    private static String footer(ViewState view, ScreenSize size) {
        return view.mode() == InputMode.TYPING
                ? size.line(Style.HEADING, "Filter: " + view.query().filter() + "_  Enter apply  Esc clear")
                : size.line(Style.HEADING, "? help  q quit  Enter open  / filter  s sort  r reverse");
    }

    private static void separate(List<String> lines, ScreenSize size) {
        if (size.rows() >= 16) {
            lines.add("");
        }
    }

    /** Fills or cuts the lines so that the footer is always at the bottom. */
    private static List<String> bounded(List<String> lines, String footer, ScreenSize size) {
        List<String> all = new ArrayList<>(lines.subList(0, Math.min(lines.size(), size.rows() - 1)));
        while (all.size() < size.rows() - 1) {
            all.add("");
        }
        all.add(footer);
        return all;
    }

    /**
     * Lines on the screen, and the data that key bindings need.
     *
     * @param lines lines from top to bottom, at most as many as the screen has rows
     * @param poolNames names of all listed pools in order, including those outside the screen
     * @param pageSize number of pools, or lines of the open pool, that fit on the screen
     * @param totalLines total number of lines of the open pool
     */
    record Frame(List<String> lines, List<String> poolNames, int pageSize, int totalLines) {

        Frame {
            lines = List.copyOf(lines);
            poolNames = List.copyOf(poolNames);
        }
    }

    /** Size and colours of the screen; at least one column and one row. */
    record ScreenSize(int columns, int rows, boolean colours) {

        ScreenSize {
            columns = Math.max(1, columns);
            rows = Math.max(1, rows);
        }

        /** Output format for text that is this many columns narrower than the screen. */
        TextLayout layout(int less) {
            return new TextLayout(OptionalInt.of(Math.max(1, columns - less)), colours);
        }

        TextLayout layout() {
            return layout(0);
        }

        String line(Style style, String text) {
            return layout().style(style, layout().cut(SanitizedText.of(text)));
        }

        /** Wrapped text of at most this many lines; an ellipsis shows that text was cut. */
        List<String> paragraph(Style style, String text, int max) {
            List<String> lines = new ArrayList<>(TextWidth.wrap(SanitizedText.of(text), columns));
            if (lines.size() > max) {
                lines.subList(max, lines.size()).clear();
                lines.set(max - 1, TextWidth.fit(lines.get(max - 1), columns - 1) + "…");
            }
            return lines.stream().map(line -> layout().style(style, line)).toList();
        }
    }
}
