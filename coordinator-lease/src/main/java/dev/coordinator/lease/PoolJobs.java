package dev.coordinator.lease;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Names by which checkpoints and labels belong to scheduled jobs; see {@code docs/reference/job-records.md}. The lease
 * rules read only {@linkplain JobRoom how a value begins}.
 */
public final class PoolJobs {

    /** Prefix of the record of a job, which the primary writes. */
    public static final String RECORD = "job/";

    // Prefixes of an operator's requests. The lease rules depend on them, so a change needs a new RulesVersion.
    public static final String RUN = "job-run/";
    public static final String PAUSE = "job-pause/";
    public static final String RESUME = "job-resume/";

    /** Label with which an instance announces its jobs. */
    public static final String LABEL = "coordinator/jobs";

    /** Label with a digest of the file that defines the jobs of an instance. */
    public static final String FILE_LABEL = "coordinator/job-file";

    private PoolJobs() {}

    /** An instance of a pool with jobs. */
    public record LabelledInstance(InstanceId id, boolean live, SortedMap<String, String> labels) {}

    /**
     * Pools with jobs, among some consecutive pools.
     *
     * @param continueAfter the last pool that was examined; empty if no more follow
     */
    public record JobPoolsPage(List<PoolView> pools, Optional<PoolName> continueAfter) {}

    static boolean isRequest(String checkpoint) {
        return checkpoint.startsWith(RUN) || checkpoint.startsWith(PAUSE) || checkpoint.startsWith(RESUME);
    }

    static boolean hasJobs(Pool pool) {
        SortedMap<String, String> checkpoints = pool.checkpoints().values();
        if (!checkpoints.isEmpty() && (hasPrefix(checkpoints, RECORD) || hasPrefix(checkpoints, PAUSE))) {
            return true;
        }
        if (pool.jobState().reporters().stream()
                .anyMatch(reporter -> !reporter.report().jobs().isEmpty())) {
            return true;
        }
        for (Instance instance : pool.instances()) {
            SortedMap<String, String> labels = instance.attributes().labels();
            if (labels.containsKey(LABEL) || labels.containsKey(FILE_LABEL)) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasPrefix(SortedMap<String, String> checkpoints, String prefix) {
        return !checkpoints.subMap(prefix, prefix + Character.MAX_VALUE).isEmpty();
    }

    /** Returns all instances if the pool has jobs, and otherwise none. */
    static List<LabelledInstance> instances(Pool pool) {
        return hasJobs(pool)
                ? pool.instances().stream()
                        .map(each -> new LabelledInstance(
                                each.id(), each.isLive(), each.attributes().labels()))
                        .toList()
                : List.of();
    }
}
