package dev.coordinator.lease;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Write of checkpoints by the primary, with a check-in.
 *
 * @param epoch as the writer names it; may never have been granted
 * @param values in order of name; an empty value removes its name
 */
public record CheckpointWrite(long epoch, SortedMap<String, String> values) {

    private static final long FNV_BASIS = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    public CheckpointWrite {
        values = PoolCheckpoints.sorted(values);
    }

    public CheckpointWrite(long epoch, Map<String, String> values) {
        this(epoch, new TreeMap<>(values));
    }

    /** Hash of the names and values, by which a repeated write is recognized: FNV-1a, with 64 bits. */
    long fingerprint() {
        long hash = FNV_BASIS;
        for (Map.Entry<String, String> entry : List.copyOf(values.entrySet())) {
            hash = hash(hash(hash, entry.getKey()), entry.getValue());
        }
        return hash;
    }

    private static long hash(long before, String text) {
        long hash = (before ^ text.length()) * FNV_PRIME;
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * FNV_PRIME;
        }
        return hash;
    }

    /** Omits the values, which must not appear in logs. */
    @Override
    public String toString() {
        return values.keySet() + " in epoch " + epoch;
    }
}
