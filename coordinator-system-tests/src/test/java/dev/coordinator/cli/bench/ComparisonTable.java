package dev.coordinator.cli.bench;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** Figures of Coordinator beside those of etcd or of an earlier release, from several runs. */
final class ComparisonTable {

    private final String prefix;
    private final String other;
    private final Map<String, List<Pair>> rows = new LinkedHashMap<>();

    private record Pair(double theirs, double own) {

        double ratio() {
            return own / theirs;
        }
    }

    /**
     * @param prefix of each printed line
     * @param other name of what Coordinator is compared with
     */
    ComparisonTable(String prefix, String other) {
        this.prefix = prefix;
        this.other = other;
    }

    /** Records and prints one measurement. */
    void add(String row, double theirs, double own) {
        Pair pair = new Pair(theirs, own);
        rows.computeIfAbsent(row, first -> new ArrayList<>()).add(pair);
        System.out.printf(
                Locale.ROOT,
                "%s %s: %s %.1f, Coordinator %.1f, ratio %.2f%n",
                prefix,
                row,
                other,
                theirs,
                own,
                pair.ratio());
    }

    /** Each ratio is that of two figures from the same run. */
    void printMedians() {
        rows.forEach((row, pairs) -> {
            double[] ratios = sorted(pairs, Pair::ratio);
            System.out.printf(
                    Locale.ROOT,
                    "%s median of %d, %s: %s %.1f, Coordinator %.1f, ratio %.2f (%.2f to %.2f)%n",
                    prefix,
                    pairs.size(),
                    row,
                    other,
                    median(sorted(pairs, Pair::theirs)),
                    median(sorted(pairs, Pair::own)),
                    median(ratios),
                    ratios[0],
                    ratios[ratios.length - 1]);
        });
    }

    private static double[] sorted(List<Pair> pairs, ToDoubleFunction<Pair> figure) {
        return pairs.stream().mapToDouble(figure).sorted().toArray();
    }

    static double median(double[] sorted) {
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }
}
