package dev.coordinator.server.auth;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lookup of a claim by its path, such as {@code kubernetes.io.pod.name}. Dots separate the levels, but may also belong
 * to a name: on each level, the longest name that fits is taken.
 */
final class ClaimPath {

    private static final int MAX_CHARACTERS = 256;
    private static final int MAX_LEVELS = 16;

    private ClaimPath() {}

    /** Returns the texts, whole numbers and booleans at the path: one, or those of a list. Empty texts are left out. */
    static List<String> values(Map<String, Object> claims, String path) {
        return find(claims, path, MAX_LEVELS)
                .filter(text -> !text.isEmpty() && text.length() <= MAX_CHARACTERS)
                .distinct()
                .toList();
    }

    private static Stream<String> find(@Nullable Object value, String path, int levelsLeft) {
        if (levelsLeft == 0) {
            return Stream.empty();
        }
        // Only at the end. Two paths through one list of objects would combine values of different objects.
        if (value instanceof List<?> list && path.isEmpty()) {
            return list.stream().flatMap(item -> find(item, path, levelsLeft - 1));
        }
        if (value instanceof Map<?, ?> object) {
            return object.keySet().stream()
                    .map(String::valueOf)
                    .filter(name -> !name.isEmpty() && (path.equals(name) || path.startsWith(name + ".")))
                    .max(Comparator.comparingInt(String::length))
                    .stream()
                    .flatMap(name -> find(
                            object.get(name),
                            path.substring(Math.min(path.length(), name.length() + 1)),
                            levelsLeft - 1));
        }
        boolean isPlain = value instanceof String || value instanceof Long || value instanceof Boolean;
        return path.isEmpty() && isPlain ? Stream.of(String.valueOf(value)) : Stream.empty();
    }
}
