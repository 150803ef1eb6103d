package dev.coordinator.server.config;

import java.util.List;
import java.util.Optional;

/**
 * Pattern for names in which each {@code *} matches any characters, or none. Matching takes time linear in each part.
 *
 * @param parts the texts before, between and after the stars; a single part is a name without a star
 */
public record Glob(List<String> parts) {

    public Glob {
        parts = List.copyOf(parts);
    }

    /** Parses text in which every star is a wildcard. */
    public static Glob parse(String text) {
        return new Glob(List.of(text.split("\\*", -1)));
    }

    /** Returns the only name that matches; empty if the pattern has a star. */
    public Optional<String> literal() {
        return parts.size() == 1 ? Optional.of(parts.getFirst()) : Optional.empty();
    }

    public boolean matchesEverything() {
        return parts.size() > 1 && parts.stream().allMatch(String::isEmpty);
    }

    public boolean matches(String name) {
        String first = parts.getFirst();
        if (parts.size() == 1) {
            return name.equals(first);
        }
        String last = parts.getLast();
        if (name.length() < first.length() + last.length() || !name.startsWith(first) || !name.endsWith(last)) {
            return false;
        }
        int from = first.length();
        int end = name.length() - last.length();
        for (int i = 1; i < parts.size() - 1; i++) {
            int found = name.indexOf(parts.get(i), from);
            if (found < 0 || found + parts.get(i).length() > end) {
                return false;
            }
            from = found + parts.get(i).length();
        }
        return true;
    }

    public static boolean anyMatches(List<Glob> globs, String name) {
        for (Glob glob : globs) {
            if (glob.matches(name)) {
                return true;
            }
        }
        return false;
    }

    /** The text with which all matching names begin. */
    public String prefix() {
        return parts.getFirst();
    }

    /** In the format of {@link #parse}. */
    @Override
    public String toString() {
        return String.join("*", parts);
    }
}
