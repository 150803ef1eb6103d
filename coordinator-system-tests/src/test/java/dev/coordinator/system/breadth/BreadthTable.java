package dev.coordinator.system.breadth;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;

/** Measured times and counts, in rows by feature, interface and size. Thread-safe. */
final class BreadthTable {

    private final Map<String, Row> rows = new LinkedHashMap<>();
    private final List<String> counts = new ArrayList<>();

    /** Returns the row with these headings, which is added by the first call. */
    synchronized Row row(String feature, String via, String size) {
        return rows.computeIfAbsent(feature + " | " + via + " | " + size, headings -> new Row());
    }

    synchronized void addCount(String feature, String via, String size, long number) {
        counts.add("| " + feature + " | " + via + " | " + size + " | " + number + " |\n");
    }

    static String count(int number, String noun) {
        return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
    }

    synchronized String asMarkdown() {
        StringBuilder text = new StringBuilder("""
                | feature | interface | size | samples | median, ms | worst, ms |
                |---|---|---|---|---|---|
                """);
        rows.forEach((headings, row) -> text.append("| " + headings + " | " + row.figures() + " |\n"));
        if (!counts.isEmpty()) {
            text.append("\n| feature | interface | size | number |\n|---|---|---|---|\n");
            counts.forEach(text::append);
        }
        return text.toString();
    }

    /** The samples of one row. */
    static final class Row {

        private final List<Long> nanos = new ArrayList<>();

        <T> T time(Callable<T> work) throws Exception {
            long start = System.nanoTime();
            T result = work.call();
            add(Duration.ofNanos(System.nanoTime() - start));
            return result;
        }

        synchronized void add(Duration sample) {
            nanos.add(sample.toNanos());
        }

        private synchronized String figures() {
            if (nanos.isEmpty()) {
                return "0 | | ";
            }
            Collections.sort(nanos);
            return nanos.size() + " | " + millis(nanos.get((nanos.size() - 1) / 2)) + " | "
                    + millis(nanos.get(nanos.size() - 1));
        }

        private static String millis(long sampleNanos) {
            double millis = sampleNanos / 1e6;
            return String.format(Locale.ROOT, millis < 100 ? "%.1f" : "%,.0f", millis);
        }
    }
}
