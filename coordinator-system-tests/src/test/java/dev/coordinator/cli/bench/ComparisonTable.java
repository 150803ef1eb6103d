package dev.coordinator.cli.bench;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** Figures of Coordinator beside those of etcd, from several runs. */
final class ComparisonTable {

    private final String prefix;
    private final Map<String, List<Pair>> rows = new LinkedHashMap<>();

    private record Pair(double etcd, double own) {

        double ratio() {
            return own / etcd;
        }
    }

    /** @param prefix of each printed line */
    ComparisonTable(String prefix) {
        this.prefix = prefix;
    }

    /** Records and prints one measurement. */
    void add(String row, double etcd, double own) {
        Pair pair = new Pair(etcd, own);
        rows.computeIfAbsent(row, first -> new ArrayList<>()).add(pair);
        System.out.printf(
                Locale.ROOT, "%s %s: etcd %.1f, Coordinator %.1f, ratio %.2f%n", prefix, row, etcd, own, pair.ratio());
    }

    /** Each ratio is that of two figures from the same run. */
    void printMedians() {
        rows.forEach((row, pairs) -> {
            double[] ratios = sorted(pairs, Pair::ratio);
            System.out.printf(
                    Locale.ROOT,
                    "%s median of %d, %s: etcd %.1f, Coordinator %.1f, ratio %.2f (%.2f to %.2f)%n",
                    prefix,
                    pairs.size(),
                    row,
                    median(sorted(pairs, Pair::etcd)),
                    median(sorted(pairs, Pair::own)),
                    median(ratios),
                    ratios[0],
                    ratios[ratios.length - 1]);
        });
    }

    private static double[] sorted(List<Pair> pairs, ToDoubleFunction<Pair> figure) {
        return pairs.stream().mapToDouble(figure).sorted().toArray();
    }

    private static double median(double[] sorted) {
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }
}
