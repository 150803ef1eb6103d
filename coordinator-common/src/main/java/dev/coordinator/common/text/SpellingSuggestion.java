package dev.coordinator.common.text;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;

/** Suggestion for a mistyped word. */
public final class SpellingSuggestion {

    /** A shorter prefix could belong to many words. */
    private static final int MIN_PREFIX = 3;

    private SpellingSuggestion() {}

    /** The known word that needs the fewest corrections; empty if none is similar. */
    public static Optional<String> of(String typed, Collection<String> known) {
        int letters = typed.replace("-", "").length();
        int maxDistance = letters == 1 ? 0 : Math.max(1, letters / 3);
        return known.stream()
                .min(Comparator.comparingInt(word -> distance(typed, word)))
                .filter(word -> distance(typed, word) <= maxDistance);
    }

    /** A prefix of a word counts as one correction. */
    private static int distance(String typed, String known) {
        String from = typed.toLowerCase(Locale.ROOT);
        String to = known.toLowerCase(Locale.ROOT);
        boolean isBegun = to.startsWith(from) && from.replace("-", "").length() >= MIN_PREFIX;
        return isBegun ? Math.min(1, to.length() - from.length()) : corrections(from, to);
    }

    /** The fewest letters inserted, deleted, replaced, or swapped with the next one (optimal string alignment). */
    public static int corrections(String from, String to) {
        int[][] fewest = new int[from.length() + 1][to.length() + 1];
        for (int i = 0; i <= from.length(); i++) {
            for (int j = 0; j <= to.length(); j++) {
                if (i == 0 || j == 0) {
                    fewest[i][j] = i + j;
                    continue;
                }
                int replaced = fewest[i - 1][j - 1] + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
                fewest[i][j] = Math.min(replaced, 1 + Math.min(fewest[i - 1][j], fewest[i][j - 1]));
                boolean isSwapped = i > 1
                        && j > 1
                        && from.charAt(i - 1) == to.charAt(j - 2)
                        && from.charAt(i - 2) == to.charAt(j - 1);
                if (isSwapped) {
                    fewest[i][j] = Math.min(fewest[i][j], fewest[i - 2][j - 2] + 1);
                }
            }
        }
        return fewest[from.length()][to.length()];
    }
}
