package dev.coordinator.client.internal.job;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.coordinator.client.Checkpoints;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Membership;
import dev.coordinator.job.internal.JobDefinition;
import dev.coordinator.job.internal.JobNames;
import dev.coordinator.job.internal.JobRecord;
import dev.coordinator.job.internal.JobRecord.RunResult;
import dev.coordinator.job.internal.PastRuns;
import dev.coordinator.job.internal.ZoneChange;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Records of the jobs that are named after their methods, during one term. The user has not asked for these records, so
 * they need no operator: they use only room that the pool can spare, and the record of a job that is gone is deleted.
 *
 * <p>The first jobs get a checkpoint each, and the others are {@link SharedRecords}.
 */
public final class UnnamedJobs {

    /** Stands between the class and the method in the name of such a job. */
    public static final String SEPARATOR = "::";

    private static final int MAX_OWN_RECORDS = 12;

    /** The pool is filled up to here. The last quarter is for other checkpoints to grow into. */
    private static final int USABLE_BYTES = 3072;

    private static final int USABLE_NAMES = 24;

    /** With its name, and without the list of runs, which only borrows room. */
    private static final int RECORD_BYTES = 200;

    private final Membership membership;
    private final Epoch epoch;
    private final Consumer<String> warnings;
    private final Set<String> withOwnRecord = new HashSet<>();
    private final SharedRecords shared;
    private final SharedRecords inMemory;
    private CompletableFuture<?> written = CompletableFuture.completedFuture(null);

    public UnnamedJobs(Membership membership, Epoch epoch, Consumer<String> warnings) {
        this.membership = membership;
        this.epoch = epoch;
        this.warnings = warnings;
        this.shared = new SharedRecords(membership, epoch, true);
        this.inMemory = new SharedRecords(membership, epoch, false);
    }

    /**
     * Returns how many of these jobs get a checkpoint each in an empty pool. At least one, because a starter of 2.0.0
     * makes up no run after a primary that announces none.
     */
    public static int announced(int jobs) {
        return Math.clamp((USABLE_BYTES - jobs * SharedRecords.BYTES_PER_JOB) / RECORD_BYTES, 1, MAX_OWN_RECORDS);
    }

    /**
     * Gives each job its record at the start of the term, so that no due time passes while a scheduler is busy.
     *
     * @param jobs the most important first
     * @param unrecorded jobs whose records end with the term
     * @param named jobs with a given name, whose records stay even if that has the separator
     */
    public synchronized void begin(
            List<JobDefinition> jobs, List<JobDefinition> unrecorded, List<JobDefinition> named, Instant now) {
        Checkpoints stored = membership.checkpoints(epoch);
        Map<String, String> changes = new HashMap<>();
        int freeBytes = USABLE_BYTES - jobs.size() * SharedRecords.BYTES_PER_JOB;
        int freeNames = USABLE_NAMES - 1;
        for (Map.Entry<String, String> each : stored.values().entrySet()) {
            boolean isRecord = each.getKey().startsWith(JobNames.RECORD);
            if (isRecord
                    && each.getKey().contains(SEPARATOR)
                    && named.stream().noneMatch(job -> job.checkpoint().equals(each.getKey()))) {
                changes.put(each.getKey(), "");
            } else if (!each.getKey().equals(SharedRecords.CHECKPOINT)) {
                int bytes = (each.getKey() + each.getValue()).getBytes(UTF_8).length;
                freeBytes -= isRecord && JobRecord.parse(each.getValue()).isPresent() ? RECORD_BYTES : bytes;
                freeNames--;
            }
        }
        boolean hasRoom = freeBytes >= 0 && freeNames >= 0;
        int ownRecords = Math.min(MAX_OWN_RECORDS, Math.min(freeNames, freeBytes / RECORD_BYTES));
        for (JobDefinition job : jobs) {
            JobRecord record = withZone(recordOf(job, stored, now), job, now);
            if (withOwnRecord.size() < ownRecords) {
                withOwnRecord.add(job.name());
                changes.put(job.checkpoint(), text(job, record, stored, now));
            } else {
                (hasRoom ? shared : inMemory).put(job, record.toJson());
            }
        }
        unrecorded.forEach(job -> inMemory.put(job, first(job, now).toJson()));
        if (!hasRoom && !jobs.isEmpty()) {
            warnings.accept("The checkpoints of the pool " + membership.member().pool() + " have no room to record its"
                    + " cron methods, so a run that is due in a failover is lost. Give them another pool.");
        }
        reportRemovedJobs(jobs, stored, changes.keySet(), now);
        changes.put(SharedRecords.CHECKPOINT, shared.text());
        changes.entrySet()
                .removeIf(change ->
                        change.getValue().equals(stored.get(change.getKey()).orElse("")));
        if (!changes.isEmpty()) {
            written = membership.writeCheckpointsAsync(epoch, changes);
        }
    }

    /** The deployment that renames a method may have cut its run off, or fallen on its due time. */
    private void reportRemovedJobs(List<JobDefinition> jobs, Checkpoints stored, Set<String> records, Instant now) {
        for (String name : records) {
            if (jobs.stream().anyMatch(job -> job.checkpoint().equals(name))) {
                continue;
            }
            stored.get(name)
                    .flatMap(JobRecord::parse)
                    .map(record -> record.run().result() == RunResult.RUNNING
                            ? record.run().due()
                            : record.next())
                    .filter(due -> due <= now.getEpochSecond())
                    .ifPresent(due -> warnings.accept("Job " + name.substring(JobNames.RECORD.length())
                            + ": the run for " + Instant.ofEpochSecond(due) + " is lost, because its method was"
                            + " renamed or removed. Give a job a name to keep its record."));
        }
        long others = SharedRecords.countOthers(
                jobs, stored.get(SharedRecords.CHECKPOINT).orElse(""));
        if (others > 0) {
            warnings.accept("Cron methods with a shared record were renamed or removed: " + others
                    + ". A run of them that was due during the change is lost.");
        }
    }

    /** A shared record doesn't show whether it is from a backup, so none is used after a restore. */
    private JobRecord recordOf(JobDefinition job, Checkpoints stored, Instant now) {
        String sharedText =
                stored.mayBeOld() ? "" : stored.get(SharedRecords.CHECKPOINT).orElse("");
        return stored.get(job.checkpoint())
                .flatMap(JobRecord::parse)
                .or(() -> SharedRecords.find(job, sharedText).map(record -> record.withEpoch(epoch.number())))
                .orElseGet(() -> first(job, now));
    }

    private JobRecord first(JobDefinition job, Instant now) {
        return JobRecord.waitingFor(job.schedule().after(now.getEpochSecond())).withEpoch(epoch.number());
    }

    /** Otherwise the runner of each job would write its record again, only to add that. */
    private static JobRecord withZone(JobRecord record, JobDefinition job, Instant now) {
        return record.zone().equals(JobRecord.ZoneMark.NONE)
                ? ZoneChange.mark(record, job.schedule(), now.getEpochSecond())
                : record;
    }

    private static String text(JobDefinition job, JobRecord record, Checkpoints stored, Instant now) {
        String before = stored.get(job.checkpoint()).orElse("");
        return JobRecord.parse(before).equals(Optional.of(record))
                ? before
                : PastRuns.parse(before).addTo(record, now.getEpochSecond());
    }

    /**
     * Returns the membership that the {@link JobRunner} of this job must use; empty until the cluster has responded to the
     * write of {@link #begin}. A job that has come later has its record in memory.
     */
    public synchronized Optional<Membership> membershipFor(JobDefinition job) {
        if (!written.isDone()) {
            return Optional.empty();
        }
        return Optional.of(
                withOwnRecord.contains(job.name()) ? membership : (shared.has(job) ? shared : inMemory).viewOf(job));
    }
}
