package dev.coordinator.host.cron;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Incarnation;
import dev.coordinator.client.Membership;
import dev.coordinator.client.internal.job.JobChannel;
import dev.coordinator.host.startcheck.IdleListener;
import dev.coordinator.host.startcheck.OtherPrimary;
import dev.coordinator.job.internal.JobNames;
import dev.coordinator.job.internal.JobRecord;
import dev.coordinator.job.internal.PendingRequests;
import dev.coordinator.job.internal.RecordWithRuns;
import dev.coordinator.time.Time;
import dev.coordinator.v1.Job;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Migration of the jobs that 2.0.0 has stored, each in a pool of its own, into the pool of their crontab. For one thread.
 *
 * <p>The primary takes the leases of all these pools, so no host of 2.0.0 runs a job. It copies their checkpoints, and then leaves
 * a pause in each, so no such host runs one later. Until that pause, the old record counts: a migration may be repeated.
 */
final class SpreadJobs {

    /** For a host that may not list the pools, this checkpoint shows that it has visited them. */
    private static final String VISITED = "cron/migrated";

    private static final List<String> OF_A_JOB =
            List.of(JobNames.RECORD, JobNames.RUN, JobNames.PAUSE, JobNames.RESUME);
    private static final Pattern DENIAL = Pattern.compile("PERMISSION_DENIED|NOT_FOUND UNKNOWN_POOL");

    /** Longer than a new pool waits for its preferred site. */
    private static final Duration LEASE_TIMEOUT = Duration.ofMinutes(1);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    enum Migration {
        NOT_NEEDED,
        /** A host of 2.0.0 still runs the jobs. */
        BLOCKED,
        DONE
    }

    private final Coordinator coordinator;
    private final Membership crontab;
    private final RecordedJobs recorded;
    private final Time time;

    SpreadJobs(Coordinator coordinator, Membership crontab, RecordedJobs recorded, Time time) {
        this.coordinator = coordinator;
        this.crontab = crontab;
        this.recorded = recorded;
        this.time = time;
    }

    /**
     * Migrates those of these jobs that need it. None of them may run meanwhile.
     *
     * @param keys see {@link CrontabSet}. They follow the crontab's pool in the names of their own ones
     * @throws IllegalArgumentException if the pools can't be listed now, or one grants no lease
     * @throws dev.coordinator.client.CheckpointException if a lease has ended, or a write is rejected
     */
    Migration migrate(Set<String> keys, Epoch epoch) throws InterruptedException {
        Optional<List<Job>> listed = recorded.below();
        if (listed.isEmpty()) {
            return crontab.checkpoints(epoch).get(VISITED).isPresent() ? Migration.NOT_NEEDED : visitAll(keys, epoch);
        }
        List<Job> spread = listed.get().stream()
                .filter(job -> keys.contains(keyOf(job)) && job.getName().equals(CrontabSet.nameOf(keyOf(job))))
                .filter(job -> !job.getPause().getActor().equals(PendingRequests.MOVER))
                .toList();
        // Only a primary holds jobs. Beside a standby, a host that is stopping would give up those that it still runs.
        return spread.stream().anyMatch(Job::getHoldable)
                ? Migration.BLOCKED
                : visit(spread.stream().map(this::keyOf).toList(), epoch);
    }

    private String keyOf(Job job) {
        return job.getPool().substring(crontab.member().pool().length() + 1);
    }

    private Migration visitAll(Set<String> keys, Epoch epoch) throws InterruptedException {
        Migration result = visit(keys, epoch);
        if (result != Migration.BLOCKED && !keys.isEmpty()) {
            crontab.writeCheckpoints(epoch, Map.of(VISITED, "true"));
        }
        return result;
    }

    private Migration visit(Collection<String> keys, Epoch epoch) throws InterruptedException {
        Map<String, Membership> pools = new HashMap<>();
        try {
            for (String key : keys) {
                String pool = crontab.member().pool() + "/" + key;
                pools.put(
                        key, coordinator.join(crontab.member().inPool(pool), Incarnation.random(), new IdleListener()));
            }
            return awaitLeases(pools.values(), epoch) ? move(pools, epoch) : Migration.BLOCKED;
        } finally {
            pools.values().forEach(Membership::close);
        }
    }

    /** Returns false if a pool has another host. */
    private boolean awaitLeases(Collection<Membership> pools, Epoch epoch) throws InterruptedException {
        long start = time.nanoTime();
        while (true) {
            Optional<Membership> awaited = pools.stream()
                    .filter(pool -> !pool.isPrimary() && !isDenied(pool))
                    .findFirst();
            if (crontab.stopReason(epoch).isPresent() || pools.stream().anyMatch(SpreadJobs::hasOtherHost)) {
                return false;
            }
            if (awaited.isEmpty()) {
                return true;
            }
            if (time.since(start).compareTo(LEASE_TIMEOUT) >= 0) {
                throw new IllegalArgumentException("this host gets no lease. See: coordctl explain "
                        + awaited.get().member().pool());
            }
            time.sleep(POLL_INTERVAL);
        }
    }

    private static boolean hasOtherHost(Membership pool) {
        return OtherPrimary.of(pool).isPresent()
                || (pool.isPrimary() && !pool.status().nextInLine().isEmpty());
    }

    /** Then this crontab has never run in that pool. */
    private static boolean isDenied(Membership pool) {
        return pool.status().failure().filter(DENIAL.asPredicate()).isPresent();
    }

    private Migration move(Map<String, Membership> pools, Epoch epoch) {
        Map<String, Map<String, String>> stored = new HashMap<>();
        pools.forEach((key, pool) -> {
            Map<String, String> values =
                    isDenied(pool) ? Map.of() : pool.checkpoints(epochOf(pool)).values();
            if (!values.isEmpty() && !new PendingRequests(values, CrontabSet.nameOf(key)).hasMoved()) {
                stored.put(key, values);
            }
        });
        stored.forEach((key, values) -> crontab.writeCheckpoints(epoch, copyOf(key, values)));
        pools.forEach((key, pool) -> Optional.ofNullable(stored.get(key))
                .ifPresent(values -> pool.writeCheckpoints(epochOf(pool), pauseOf(CrontabSet.nameOf(key), values))));
        return stored.isEmpty() ? Migration.NOT_NEEDED : Migration.DONE;
    }

    private static Epoch epochOf(Membership pool) {
        return pool.lease()
                .orElseThrow(() -> new IllegalArgumentException(
                        "the lease of " + pool.member().pool() + " has ended"))
                .epoch();
    }

    private Map<String, String> copyOf(String key, Map<String, String> stored) {
        String job = CrontabSet.jobName(key);
        Map<String, String> others = new HashMap<>(stored);
        Map<String, String> copy = new HashMap<>();
        for (String prefix : OF_A_JOB) {
            copy.put(
                    prefix + job,
                    Optional.ofNullable(others.remove(prefix + CrontabSet.nameOf(key)))
                            .orElse(""));
        }
        others.forEach((name, value) -> copy.put(JobSpec.checkpointScope(job) + name, value));
        if (!JobChannel.of(crontab).hasJobRoom()) {
            copy.computeIfPresent(JobNames.RECORD + job, (_, record) -> withoutRuns(record));
        }
        return copy;
    }

    private String withoutRuns(String text) {
        return RecordWithRuns.parse(text)
                .map(stored -> stored.history()
                        .withoutRuns()
                        .addTo(stored.record(), time.instant().getEpochSecond()))
                .orElse(text);
    }

    /** It begins before the next due time, so that a resume makes up no run that the crontab's pool has done. */
    private Map<String, String> pauseOf(String job, Map<String, String> stored) {
        long now = time.instant().getEpochSecond();
        long since = JobRecord.parse(stored.getOrDefault(JobNames.RECORD + job, ""))
                .map(record -> Math.min(record.next(), now))
                .orElse(now);
        Map<String, String> changes = new HashMap<>(Map.of(JobNames.RUN + job, "", JobNames.RESUME + job, ""));
        changes.putAll(new PendingRequests(Map.of(), job)
                .pause(
                        PendingRequests.MOVER,
                        "3.0.0 has moved it to the pool " + crontab.member().pool(),
                        since));
        return changes;
    }
}
