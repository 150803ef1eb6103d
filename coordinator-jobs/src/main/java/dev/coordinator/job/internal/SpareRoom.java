package dev.coordinator.job.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The room in a pool's checkpoints that {@link PastRuns} only borrows, and gives back to any write that needs it. */
public final class SpareRoom {

    /** The limit of the lease rules for the names and values of a pool. */
    public static final int POOL_BYTES = 4096;

    private SpareRoom() {}

    /**
     * Returns the changes together with shorter records of jobs, so that the write fits. The longest list loses its
     * oldest run first, and the counts of failed runs go last. Returns the changes as they are if they fit, or if they
     * wouldn't fit even then.
     *
     * <p><b>The result overwrites records, so {@code stored} must still be current when it is applied.</b> An older record
     * would let a run start twice.
     *
     * @param stored all checkpoints of the pool
     * @param changes of a write; an empty value removes its name
     */
    public static Map<String, String> reclaim(Map<String, String> stored, Map<String, String> changes) {
        Map<String, String> after = new TreeMap<>(stored);
        after.putAll(changes);
        after.values().removeIf(String::isEmpty);
        long excess = bytes(after) - POOL_BYTES;
        if (excess <= 0) {
            return changes;
        }
        Map<String, JsonObject> records = recordsIn(after);
        Map<String, String> amended = new TreeMap<>(changes);
        while (excess > 0) {
            Optional<Map.Entry<String, JsonObject>> next = records.entrySet().stream()
                    .filter(entry -> spareParts(entry.getValue()) > 0)
                    .max(Comparator.comparingInt(entry -> spareParts(entry.getValue())));
            if (next.isEmpty()) {
                return changes;
            }
            String name = next.get().getKey();
            JsonObject record = next.get().getValue();
            removeOnePart(record);
            String shorter = record.toString();
            excess -= bytes(after.put(name, shorter)) - bytes(shorter);
            amended.put(name, shorter);
        }
        return amended;
    }

    /** An application may use a name that begins with {@code job/} for other data, which must stay as it is. */
    private static Map<String, JsonObject> recordsIn(Map<String, String> checkpoints) {
        Map<String, JsonObject> records = new TreeMap<>();
        checkpoints.forEach((name, text) -> {
            if (name.startsWith(JobNames.RECORD) && JobRecord.parse(text).isPresent()) {
                JsonObject json = JobJson.object(text);
                if (!json.has("runs") || !PastRuns.parse(text).runs().isEmpty()) {
                    records.put(name, json);
                }
            }
        });
        return records;
    }

    /** Each run is a part, and so is the count of failed runs. A record with runs has more than any without. */
    private static int spareParts(JsonObject record) {
        if (record.get("runs") instanceof JsonArray runs) {
            return 1 + runs.size();
        }
        return record.has("failedAt") ? 1 : 0;
    }

    private static void removeOnePart(JsonObject record) {
        if (record.get("runs") instanceof JsonArray runs) {
            runs.remove(runs.size() - 1);
            if (runs.isEmpty()) {
                record.remove("runs");
            }
        } else {
            record.remove("failed");
            record.remove("failedAt");
        }
    }

    static long bytes(Map<String, String> checkpoints) {
        return checkpoints.entrySet().stream()
                .mapToLong(each -> bytes(each.getKey()) + bytes(each.getValue()))
                .sum();
    }

    static long bytes(String text) {
        return text.getBytes(UTF_8).length;
    }
}
