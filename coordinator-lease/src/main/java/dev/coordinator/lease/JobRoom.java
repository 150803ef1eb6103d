package dev.coordinator.lease;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/**
 * Room that the records of jobs, the operators' requests and the checkpoints of a crontab's jobs have among the checkpoints of
 * a pool, since version 11 of the rules. They don't count towards the limits of the application's checkpoints.
 */
public final class JobRoom {

    public static final int MAX_JOBS = 1_000;

    /** Holds a record with ten runs of instances with the longest id. A longer value is a checkpoint of the application. */
    static final int MAX_VALUE_CHARACTERS = 2_560;

    /** Keeps all records of a pool within one message of gRPC. */
    static final int MAX_RECORD_BYTES = 3 << 20;

    /** A primary receives the requests with each confirmed write. */
    static final int MAX_REQUEST_BYTES = 256 << 10;

    /** Of the checkpoints of all jobs of a crontab, for the same reason. Each job has the limits of an application. */
    static final int MAX_CRONTAB_BYTES = 256 << 10;

    /** {@code cron/JOB/NAME} is the checkpoint NAME of a crontab's job. */
    private static final String OF_CRONTAB = "cron/";

    /** More would exceed the largest message that the Java client of 2.0.0 accepts. */
    static final int MAX_DELIVERED_BYTES = 128 << 10;

    private static final String RECORD_START = "{\"next\":";

    private JobRoom() {}

    /** An application may use a name that begins with {@code job/} for other data, which its primary must receive. */
    private static boolean isRecord(String name, String value) {
        return name.startsWith(PoolJobs.RECORD)
                && value.startsWith(RECORD_START)
                && value.length() <= MAX_VALUE_CHARACTERS;
    }

    private static boolean isRequest(String name, String value) {
        return PoolJobs.isRequest(name) && value.length() <= MAX_VALUE_CHARACTERS;
    }

    public static SortedMap<String, String> records(SortedMap<String, String> values) {
        return select(values, JobRoom::isRecord);
    }

    static SortedMap<String, String> withoutRecords(SortedMap<String, String> values) {
        return select(values, (name, value) -> !isRecord(name, value));
    }

    /** Keeps the records that this epoch has written, so that a client that expects all records can still run its jobs. */
    static SortedMap<String, String> withoutRecordsBefore(long epoch, SortedMap<String, String> values) {
        String mark = "\"epoch\":" + epoch + ",";
        return select(values, (name, value) -> !isRecord(name, value) || value.contains(mark));
    }

    /** Returns why a pool can't contain these values; empty if it can. */
    static Optional<CheckpointResult> rejectionBySize(SortedMap<String, String> values) {
        SortedMap<String, String> records = records(values);
        if (records.size() > MAX_JOBS) {
            return PoolCheckpoints.tooLarge("a pool has records of at most " + MAX_JOBS + " jobs, not " + records.size()
                    + "; clear those of removed jobs");
        }
        SortedMap<String, String> others =
                select(values, (name, value) -> !isRecord(name, value) && !isRequest(name, value));
        SortedMap<String, String> ofCrontab =
                select(others, (name, _) -> !scopeOf(name).isEmpty());
        return rejectionByBytes("records of", records, MAX_RECORD_BYTES)
                .or(() -> rejectionByBytes("requests for", select(values, JobRoom::isRequest), MAX_REQUEST_BYTES))
                .or(() -> rejectionByBytes("checkpoints of", ofCrontab, MAX_CRONTAB_BYTES))
                .or(() -> rejectionByScope(others));
    }

    /** Returns how the names of a job's own checkpoints begin; empty for a checkpoint of the application. */
    private static String scopeOf(String name) {
        return name.startsWith(OF_CRONTAB) ? name.substring(0, name.indexOf('/', OF_CRONTAB.length()) + 1) : "";
    }

    private static Optional<CheckpointResult> rejectionByScope(SortedMap<String, String> values) {
        SortedMap<String, SortedMap<String, String>> byScope = new TreeMap<>();
        for (Map.Entry<String, String> entry : List.copyOf(values.entrySet())) {
            String scope = scopeOf(entry.getKey());
            byScope.computeIfAbsent(scope, _ -> new TreeMap<>())
                    .put(entry.getKey().substring(scope.length()), entry.getValue());
        }
        return List.copyOf(byScope.values()).stream()
                .flatMap(scope -> PoolCheckpoints.rejectionBySize(scope).stream())
                .findFirst();
    }

    private static Optional<CheckpointResult> rejectionByBytes(String what, SortedMap<String, String> values, int max) {
        long bytes = PoolCheckpoints.bytes(values);
        return bytes <= max
                ? Optional.empty()
                : PoolCheckpoints.tooLarge(
                        "the " + what + " the jobs of a pool have at most " + max + " bytes, not " + bytes);
    }

    private static SortedMap<String, String> select(
            SortedMap<String, String> values, BiPredicate<String, String> test) {
        SortedMap<String, String> selected = new TreeMap<>();
        for (Map.Entry<String, String> entry : List.copyOf(values.entrySet())) {
            if (test.test(entry.getKey(), entry.getValue())) {
                selected.put(entry.getKey(), entry.getValue());
            }
        }
        return selected;
    }
}
