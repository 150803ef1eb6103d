package dev.coordinator.cli.fleet;

import dev.coordinator.command.text.Formats;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolSettings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Short list of many pools that are about to be deleted. It groups them by their signs of use, and then by their names.
 * Rare ones come first, so a real pool stands out among those that were created by mistake.
 */
final class DeletionPreview {

    private static final int MAX_LINES_OF_GROUP = 10;
    private static final int UNKNOWN_CALLER = 0;

    private final List<ChosenPool> pools = new ArrayList<>();
    private final Map<Integer, Integer> poolsByCaller = new TreeMap<>();

    /** Only this much is kept in memory. */
    private record ChosenPool(String name, Set<SignOfUse> signs, int caller) {}

    private enum SignOfUse {
        CHECKPOINTS("checkpoints"),
        JOBS("scheduled jobs"),
        SETTINGS("an operator's settings"),
        ONE_INSTANCE("a live instance"),
        INSTANCES("several live instances");

        private final String text;

        SignOfUse(String text) {
            this.text = text;
        }

        boolean isShownBy(Pool pool) {
            return switch (this) {
                case CHECKPOINTS -> pool.getCheckpointCount() > 0;
                case JOBS -> pool.getJobsCount() > 0;
                case SETTINGS -> !pool.getOwnSettings().equals(PoolSettings.getDefaultInstance());
                case ONE_INSTANCE -> pool.getLive() == 1;
                case INSTANCES -> pool.getLive() > 1;
            };
        }
    }

    void add(Pool pool) {
        Set<SignOfUse> signs = EnumSet.allOf(SignOfUse.class);
        signs.removeIf(sign -> !sign.isShownBy(pool));
        pools.add(new ChosenPool(pool.getName(), signs, pool.getCallerAccount()));
        if (pool.getCallerAccount() != UNKNOWN_CALLER) {
            poolsByCaller.merge(pool.getCallerAccount(), 1, Integer::sum);
        }
    }

    List<String> lines() {
        int mainCaller = poolsByCaller.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .orElse(UNKNOWN_CALLER);
        pools.sort(Comparator.comparingInt(pool -> poolsByCaller.getOrDefault(pool.caller(), Integer.MAX_VALUE)));
        List<String> lines = new ArrayList<>();
        rareFirst(pools, pool -> describe(pool, mainCaller)).forEach(group -> {
            lines.add("  " + Formats.count(group.size(), "pool") + " " + describe(group.getFirst(), mainCaller) + ":");
            lines.addAll(names(group));
        });
        return lines;
    }

    private static String describe(ChosenPool pool, int mainCaller) {
        String caller = pool.caller() == mainCaller || pool.caller() == UNKNOWN_CALLER ? "" : "of another caller, ";
        return caller
                + (pool.signs().isEmpty()
                        ? "without a live instance"
                        : pool.signs().stream()
                                .map(sign -> sign.text)
                                .collect(Collectors.joining(" and ", "with ", "")));
    }

    /** If there are too many to name each, those that differ only in their numbers share a line. */
    private static List<String> names(List<ChosenPool> group) {
        boolean fits = group.size() <= MAX_LINES_OF_GROUP;
        List<List<ChosenPool>> shown = rareFirst(
                        group, pool -> fits ? pool.name() : pool.name().replaceAll("\\p{XDigit}{4,}|\\d+", "0"))
                .limit(MAX_LINES_OF_GROUP)
                .toList();
        List<String> lines = new ArrayList<>();
        shown.forEach(similar -> lines.add("    " + similar.getFirst().name()
                + (similar.size() == 1 ? "" : " and " + (similar.size() - 1) + " more like it")));
        int hidden = group.size() - shown.stream().mapToInt(List::size).sum();
        if (hidden > 0) {
            lines.add("    and " + hidden + " more, which --dry-run -o json lists");
        }
        return lines;
    }

    private static Stream<List<ChosenPool>> rareFirst(List<ChosenPool> pools, Function<ChosenPool, String> key) {
        return pools.stream()
                .collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .sorted(Comparator.comparingInt(List::size));
    }
}
