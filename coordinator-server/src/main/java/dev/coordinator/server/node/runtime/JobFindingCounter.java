package dev.coordinator.server.node.runtime;

import dev.coordinator.lease.PoolView;
import dev.coordinator.server.api.job.JobScan;
import dev.coordinator.server.api.jobstatus.JobStatus;
import dev.coordinator.server.api.jobstatus.JobStatus.JobTrouble;
import dev.coordinator.server.metrics.JobFindingCount;
import dev.coordinator.server.replication.StateReader;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Counter of the findings about jobs, for the metrics. A count reads the record of every job. So the more jobs there are,
 * the longer scrapes share one count. Regular scrapes don't wait for the next one. Thread-safe.
 */
final class JobFindingCounter {

    /** About a hundred times what the count of a job needs, so that counting takes 1 % of a CPU. */
    private static final Duration VALID_PER_JOB = Duration.ofMillis(3);

    private static final Duration MAX_VALID = Duration.ofMinutes(1);

    private final Consumer<JobFindingCount> metrics;
    private final Time time;
    private volatile long validNanos;
    private volatile long countedNanos;

    JobFindingCounter(Consumer<JobFindingCount> metrics, Time time) {
        this.metrics = metrics;
        this.time = time;
        this.countedNanos = time.nanoTime();
    }

    /** Counts again, unless the last count is still valid. Runs {@code then} when one is recent, or has failed. */
    void refresh(StateReader reader, Runnable then) {
        long age = time.nanoTime() - countedNanos;
        if (age < validNanos) {
            then.run();
        } else if (age < 2 * validNanos) {
            countedNanos = time.nanoTime(); // Later scrapes begin no further count.
            then.run();
            count(reader, () -> {});
        } else {
            count(reader, then);
        }
    }

    private void count(StateReader reader, Runnable then) {
        JobFindingCount count = new JobFindingCount();
        AtomicInteger jobs = new AtomicInteger();
        Predicate<PoolView> visitor = pool -> {
            for (JobStatus status : JobStatus.allOf(pool, time.millis())) {
                jobs.incrementAndGet();
                status.troubles().keySet().forEach(kind -> count.add(pool.name(), status.name(), kind));
            }
            JobStatus.hostDifference(pool).ifPresent(_ -> count.add(pool.name(), "", JobTrouble.DIFFERS));
            return true;
        };
        Runnable done = () -> {
            metrics.accept(count);
            validNanos = Math.min(VALID_PER_JOB.toNanos() * jobs.get(), MAX_VALID.toNanos());
            countedNanos = time.nanoTime();
            then.run();
        };
        new JobScan(reader, "", visitor, done, _ -> then.run()).after(Optional.empty());
    }
}
