package dev.coordinator.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.coordinator.client.CheckpointException.Reason;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Named values that a primary leaves for the next one, such as the offset in a queue; see
 * {@link Membership#checkpoints}.
 *
 * @param values the values by name: at most 32, with at most 4096 bytes of UTF-8 for all names and values together
 * @param mayBeOld whether the cluster was restored from a backup since the last write, so that confirmed writes may be
 *     missing
 */
public record Checkpoints(Map<String, String> values, boolean mayBeOld) {

    /** Checkpoints of a pool that has none. */
    public static final Checkpoints NONE = new Checkpoints(Map.of(), false);

    private static final int MAX_NAMES = 32;
    private static final int MAX_BYTES = 4096;
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._:/-]{1,128}");

    public Checkpoints {
        values = Collections.unmodifiableMap(new TreeMap<>(values));
    }

    /** Returns the value of a name; empty if it has none. */
    public Optional<String> get(String name) {
        return Optional.ofNullable(values.get(name));
    }

    /**
     * Returns a copy with these changes applied, as a write would apply them. Sends nothing to the cluster.
     *
     * @param changes as in {@link Membership#writeCheckpoints}
     * @throws CheckpointException if a change is invalid, or the result is too large
     */
    public Checkpoints with(Map<String, String> changes) {
        requireAtMost(2 * MAX_NAMES, changes.size(), "names in one write");
        Map<String, String> changed = new TreeMap<>(values);
        changes.forEach((name, value) -> {
            if (!NAME.matcher(name).matches()) {
                throw new CheckpointException(
                        Reason.INVALID,
                        "the name of a checkpoint must be 1 to 128 of [A-Za-z0-9._:/-], was '%.200s'".formatted(name));
            }
            if (!UTF_8.newEncoder().canEncode(value)) {
                throw new CheckpointException(Reason.INVALID, "checkpoint " + name + " must be valid Unicode text");
            }
            changed.compute(name, (key, old) -> value.isEmpty() ? null : value);
        });
        requireAtMost(MAX_NAMES, changed.size(), "names");
        long bytes = changed.entrySet().stream()
                .mapToLong(entry -> (entry.getKey() + entry.getValue()).getBytes(UTF_8).length)
                .sum();
        requireAtMost(MAX_BYTES, bytes, "bytes");
        return new Checkpoints(changed, false);
    }

    private static void requireAtMost(int limit, long size, String unit) {
        if (size > limit) {
            throw new CheckpointException(
                    Reason.TOO_LARGE, "checkpoints may have at most " + limit + " " + unit + ", would have " + size);
        }
    }
}
