package dev.coordinator.command.text;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Table with headings and aligned columns.
 *
 * <p>On a terminal no line is wider than the terminal. The widest columns are narrowed first, down to a readable width.
 * Cut text has an ellipsis: names in the middle, sentences at the end. Columns that still don't fit are in another
 * table below, which repeats the first column.
 */
public final class Table {

    private static final String GAP = "  ";
    private static final int MIN_COLUMN_WIDTH = 10;

    private final List<String> headings;
    private final List<List<Cell>> rows = new ArrayList<>();

    public Table(String... headings) {
        this.headings = List.of(headings);
    }

    public void add(List<Cell> row) {
        if (row.size() != headings.size()) {
            throw new IllegalArgumentException(row.size() + " cells under " + headings.size() + " headings");
        }
        rows.add(List.copyOf(row));
    }

    public boolean isEmpty() {
        return rows.isEmpty();
    }

    /** All lines, without line breaks. */
    public List<String> lines(TextLayout layout) {
        int[] widths = widths(layout);
        List<String> lines = new ArrayList<>();
        for (List<Integer> columns : tables(widths, layout.columns().orElse(Integer.MAX_VALUE))) {
            if (!lines.isEmpty()) {
                lines.add("");
            }
            lines.add(line(
                    headings.stream().map(text -> new Cell(text, Style.HEADING)).toList(), columns, widths, layout));
            rows.forEach(row -> lines.add(line(row, columns, widths, layout)));
        }
        return lines;
    }

    /** Splits the columns into tables that fit; the first column is in each. */
    private static List<List<Integer>> tables(int[] widths, int room) {
        List<List<Integer>> tables = new ArrayList<>();
        List<Integer> table = new ArrayList<>(List.of(0));
        int used = widths[0];
        for (int column = 1; column < widths.length; column++) {
            if (used + GAP.length() + widths[column] > room && table.size() > 1) {
                tables.add(table);
                table = new ArrayList<>(List.of(0));
                used = widths[0];
            }
            table.add(column);
            used += GAP.length() + widths[column];
        }
        tables.add(table);
        return tables;
    }

    private static String line(List<Cell> row, List<Integer> columns, int[] widths, TextLayout layout) {
        StringBuilder line = new StringBuilder();
        for (int column : columns) {
            Cell cell = row.get(column);
            String text = TextWidth.fitCell(cell.text(), widths[column]);
            line.append(layout.style(cell.style(), text))
                    .append(" ".repeat(widths[column] - TextWidth.of(text)))
                    .append(GAP);
        }
        return line.toString().stripTrailing();
    }

    private int[] widths(TextLayout layout) {
        int[] widths = new int[headings.size()];
        for (int column = 0; column < widths.length; column++) {
            int index = column;
            widths[column] = Math.max(
                    TextWidth.of(headings.get(column)),
                    rows.stream()
                            .mapToInt(row -> TextWidth.of(row.get(index).text()))
                            .max()
                            .orElse(0));
        }
        layout.columns().ifPresent(columns -> narrow(widths, columns));
        return widths;
    }

    /**
     * Narrows the widest columns first. If that isn't enough, each column is only narrowed to fit next to the first
     * one.
     */
    private static void narrow(int[] widths, int columns) {
        int[] narrowed = widths.clone();
        int excess = Arrays.stream(widths).sum() + GAP.length() * (widths.length - 1) - columns;
        int widest = widest(narrowed);
        while (excess > 0 && narrowed[widest] > MIN_COLUMN_WIDTH) {
            narrowed[widest]--;
            excess--;
            widest = widest(narrowed);
        }
        int room = columns - GAP.length();
        int first = Math.min(widths[0], room / 2);
        for (int column = 0; column < widths.length; column++) {
            int max = column == 0 ? first : room - first;
            widths[column] = excess > 0 ? Math.min(widths[column], max) : narrowed[column];
        }
    }

    private static int widest(int[] widths) {
        int widest = 0;
        for (int column = 1; column < widths.length; column++) {
            widest = widths[column] >= widths[widest] ? column : widest;
        }
        return widest;
    }

    /** Columns of a table whose rows have the same type. */
    public static final class Columns<R> {

        private final Map<String, Function<R, ?>> values = new LinkedHashMap<>();

        /**
         * Adds a column.
         *
         * @param value the cell of a row: a {@link Cell}, or anything whose text is displayed; may be optional
         */
        public Columns<R> add(String heading, Function<R, ?> value) {
            values.put(heading, value);
            return this;
        }

        /** Adds the column only if {@code isShown}. */
        public Columns<R> addIf(boolean isShown, String heading, Function<R, ?> value) {
            return isShown ? add(heading, value) : this;
        }

        public Table of(Collection<? extends R> rows) {
            Table table = new Table(values.keySet().toArray(String[]::new));
            for (R row : rows) {
                table.add(values.values().stream()
                        .map(value -> Cell.of((Object) value.apply(row)))
                        .toList());
            }
            return table;
        }
    }

    /** Cell of a table. An empty one is displayed as a dash. */
    public record Cell(String text, Style style) {

        public Cell {
            style = text.isEmpty() ? Style.PLAIN : style;
            text = text.isEmpty() ? "-" : SanitizedText.of(text);
        }

        public static Cell of(String text) {
            return new Cell(text, Style.PLAIN);
        }

        private static Cell of(Object value) {
            Object present = value instanceof Optional<?> optional
                    ? optional.map(Object.class::cast).orElse("")
                    : value;
            return present instanceof Cell cell ? cell : of(present.toString());
        }
    }
}
