package dev.coordinator.lease;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Checkpoints of a pool: the named values that a primary hands to the next one.
 *
 * @param values in order of name; none is empty
 * @param writtenByEpoch epoch of the primary that wrote last; 0: an operator did, or there was no write
 * @param writtenWallMillis time of the last write, for display; 0: there was none
 * @param clusterEpoch highest epoch of the cluster at the last write, which shows whether a restore came after it.
 *     An operator's correction after a restore doesn't count
 * @param announcedUntil exclusive; until then every response to the holder contains them, because an operator has
 *     changed them
 * @param receipts the last write of each of the latest epochs that wrote, oldest first
 */
public record PoolCheckpoints(
        SortedMap<String, String> values,
        long writtenByEpoch,
        long writtenWallMillis,
        long clusterEpoch,
        ClusterTime announcedUntil,
        List<Receipt> receipts) {

    /** Maximum number of checkpoints of a pool, beside those in its {@link JobRoom}. */
    public static final int MAX_COUNT = 32;
    /** Maximum size of the names and values of a pool, in bytes of UTF-8. */
    public static final int MAX_BYTES = 4096;
    /** Maximum length of a name. */
    public static final int MAX_NAME_CHARACTERS = 128;
    /** What each checkpoint adds to its size for the limit of the cluster: about the memory that a node needs for it. */
    public static final int OVERHEAD_BYTES = 128;

    public static final PoolCheckpoints NONE =
            new PoolCheckpoints(Collections.emptySortedMap(), 0, 0, 0, ClusterTime.ZERO, List.of());

    static final int MAX_RECEIPTS = 4;

    public PoolCheckpoints {
        values = sorted(values);
        receipts = List.copyOf(receipts);
    }

    /** Returns these checkpoints with other values. That doesn't count as a write. */
    public PoolCheckpoints withValues(SortedMap<String, String> newValues) {
        return new PoolCheckpoints(
                newValues, writtenByEpoch, writtenWallMillis, clusterEpoch, announcedUntil, receipts);
    }

    static SortedMap<String, String> sorted(Map<String, String> values) {
        return values.isEmpty()
                ? Collections.emptySortedMap()
                : Collections.unmodifiableSortedMap(new TreeMap<>(values));
    }

    /** Returns why no pool can accept these changes, whatever it contains; empty if one may. */
    public static Optional<CheckpointResult> rejectionOf(SortedMap<String, String> changes) {
        return rejectionOf(changes, RulesVersion.latest());
    }

    static Optional<CheckpointResult> rejectionOf(SortedMap<String, String> changes, RulesVersion rules) {
        if (changes.size() > 2 * MAX_COUNT) {
            return tooLarge("a write sets or removes at most " + 2 * MAX_COUNT + " checkpoints, not " + changes.size());
        }
        for (String name : List.copyOf(changes.keySet())) {
            if (!isName(name)) {
                return Optional.of(new CheckpointResult(
                        CheckpointResult.WriteOutcome.INVALID,
                        "the name of a checkpoint has 1 to " + MAX_NAME_CHARACTERS
                                + " characters of [A-Za-z0-9._:/-], not " + described(name)));
            }
        }
        return rejectionBySize(NONE.valuesAfter(changes), rules);
    }

    private static boolean isName(String name) {
        return !name.isEmpty()
                && name.length() <= MAX_NAME_CHARACTERS
                && name.chars().allMatch(c -> PoolName.NameRules.allowed((char) c));
    }

    private static String described(String name) {
        return name.length() > MAX_NAME_CHARACTERS
                ? name.length() + " characters"
                : '"' + name.replaceAll("[^ -~]", "?") + '"';
    }

    /** Returns why a pool can't contain these values; empty if it can. */
    static Optional<CheckpointResult> rejectionBySize(SortedMap<String, String> values, RulesVersion rules) {
        return rules.isAtLeast(RulesVersion.V11) ? JobRoom.rejectionBySize(values) : rejectionBySize(values);
    }

    /** The same, if all of them count towards the limits of the application. */
    static Optional<CheckpointResult> rejectionBySize(SortedMap<String, String> values) {
        if (values.size() > MAX_COUNT) {
            return tooLarge("a pool has at most " + MAX_COUNT + " checkpoints, not " + values.size());
        }
        long bytes = bytes(values);
        if (bytes <= MAX_BYTES) {
            return Optional.empty();
        }
        Map.Entry<String, String> largest =
                Collections.max(values.entrySet(), Comparator.comparingLong(PoolCheckpoints::bytes));
        return tooLarge("the checkpoints of a pool have at most " + MAX_BYTES + " bytes, names included, not " + bytes
                + "; the largest is " + largest.getKey() + ", with " + bytes(largest));
    }

    static Optional<CheckpointResult> tooLarge(String message) {
        return Optional.of(new CheckpointResult(CheckpointResult.WriteOutcome.TOO_LARGE, message));
    }

    /** Size of the names and values, in bytes of UTF-8. */
    public static long bytes(SortedMap<String, String> values) {
        long bytes = 0;
        for (Map.Entry<String, String> entry : List.copyOf(values.entrySet())) {
            bytes += bytes(entry);
        }
        return bytes;
    }

    private static long bytes(Map.Entry<String, String> entry) {
        return (long) entry.getKey().length() + entry.getValue().getBytes(StandardCharsets.UTF_8).length;
    }

    /** Size that counts towards the limit of the cluster. */
    static long storedBytes(SortedMap<String, String> values) {
        return bytes(values) + (long) OVERHEAD_BYTES * values.size();
    }

    /** Returns the values after the changes, in which an empty value removes its name. */
    SortedMap<String, String> valuesAfter(Map<String, String> changes) {
        SortedMap<String, String> after = new TreeMap<>(values);
        after.putAll(changes);
        after.values().removeIf(String::isEmpty);
        return after;
    }

    /** Returns the receipts with a new one, which replaces that of the same epoch. */
    List<Receipt> receiptsWith(Receipt receipt) {
        List<Receipt> next = new ArrayList<>(receipts);
        next.removeIf(each -> each.epoch() == receipt.epoch());
        next.add(receipt);
        return next.subList(Math.max(0, next.size() - MAX_RECEIPTS), next.size());
    }

    /** Omits the values, which must not appear in logs. */
    @Override
    public String toString() {
        return values.keySet() + " by epoch " + writtenByEpoch;
    }

    /** Record of an applied write. With it, a repetition is confirmed after its epoch has ended. */
    public record Receipt(InstanceId writer, IncarnationId incarnation, long epoch, long fingerprint) {}
}
