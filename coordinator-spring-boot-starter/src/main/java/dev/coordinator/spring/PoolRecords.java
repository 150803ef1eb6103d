package dev.coordinator.spring;

import dev.coordinator.client.CheckpointException;
import dev.coordinator.client.Checkpoints;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.client.internal.job.JobAnnouncement;
import dev.coordinator.client.internal.job.UnnamedJobs;
import dev.coordinator.job.internal.JobDefinition;
import dev.coordinator.job.internal.JobNames;
import dev.coordinator.spring.MethodSettings.Recording;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

/** {@link RecordedJob}s of one pool: announces them, and provides their records in each term. Thread-safe. */
final class PoolRecords {

    private static final Log LOG = LogFactory.getLog(RecordedJob.class);

    /** Each job asks every second, and one check is enough for all. */
    private static final Duration ANNOUNCEMENT_INTERVAL = Duration.ofMillis(500);

    /** Checkpoint of the methods that have none of their own. */
    private static final String SHARED_RECORDS = "job-times";

    private final Supplier<List<RecordedJob>> jobs;
    private final Time time;
    private final Map<RecordedJob, CompletableFuture<?>> lateWrites = new ConcurrentHashMap<>();

    private Optional<Epoch> term = Optional.empty();
    private Optional<UnnamedJobs> unnamed = Optional.empty();
    private OptionalLong announcedNanos = OptionalLong.empty();
    private volatile boolean wasRestored;

    PoolRecords(Supplier<List<RecordedJob>> jobs, Time time) {
        this.jobs = jobs;
        this.time = time;
    }

    /** Returns the member with labels for its jobs. */
    Member announcedBy(Member member) {
        List<RecordedJob> all = jobs.get();
        List<JobDefinition> unnamedJobs = definitions(all, Recording.UNNAMED);
        List<JobDefinition> listed = Stream.concat(
                        definitions(all, Recording.NAMED).stream(),
                        unnamedJobs.stream().limit(UnnamedJobs.announced(unnamedJobs.size())))
                .toList();
        return listed.isEmpty() ? member : JobAnnouncement.addTo(member, listed);
    }

    /** Lazy beans add jobs, and the application can replace the labels. */
    synchronized void announce(Membership membership) {
        if (announcedNanos.isEmpty() || time.since(announcedNanos.getAsLong()).compareTo(ANNOUNCEMENT_INTERVAL) >= 0) {
            announcedNanos = OptionalLong.of(time.nanoTime());
            Member current = membership.member();
            Member announced = announcedBy(current);
            if (!announced.equals(current)) {
                membership.update(announced);
            }
        }
    }

    /** Returns the rarest job first, because each of its runs matters most. */
    private static List<JobDefinition> definitions(List<RecordedJob> all, Recording recording) {
        return all.stream()
                .filter(job -> job.recording() == recording)
                .sorted(Comparator.comparingLong(RecordedJob::rarity)
                        .reversed()
                        .thenComparing(job -> job.definition().name()))
                .map(RecordedJob::definition)
                .toList();
    }

    /** After a handover that was cancelled, the term continues with its records. */
    synchronized void beginTerm(Membership membership, Epoch epoch) {
        if (term.equals(Optional.of(epoch)) && unnamed.isPresent()) {
            return;
        }
        List<RecordedJob> all = jobs.get();
        UnnamedJobs records = new UnnamedJobs(membership, epoch, LOG::warn);
        term = Optional.of(epoch);
        unnamed = Optional.of(records);
        try {
            wasRestored = membership.checkpoints(epoch).mayBeOld();
            records.begin(
                    definitions(all, Recording.UNNAMED),
                    definitions(all, Recording.NONE),
                    definitions(all, Recording.NAMED),
                    time.instant());
        } catch (CheckpointException e) {
            LOG.debug("the term has already ended", e);
        }
    }

    /** Notes that a job has stopped waiting for the response to a write. */
    void addLateWrite(RecordedJob job, CompletableFuture<?> response) {
        lateWrites.put(job, response);
    }

    /** Whether the cluster has yet to respond to a late write. Then no other job needs to wait for it. */
    boolean hasLateWrite() {
        return lateWrites.values().stream().anyMatch(response -> !response.isDone());
    }

    /** Call it before the lease is released, when no run begins any more. */
    void endTerm() {
        lateWrites.keySet().forEach(RecordedJob::endTerm);
        lateWrites.clear();
    }

    /** A context that starts again has a new membership, which may begin with the same epoch. */
    synchronized void forgetTerm() {
        term = Optional.empty();
    }

    /** Returns the membership that has the record of a job without a given name; empty if the job must wait. */
    synchronized Optional<Membership> recordsOf(JobDefinition job, Epoch epoch) {
        return term.equals(Optional.of(epoch))
                ? unnamed.flatMap(records -> records.membershipFor(job))
                : Optional.empty();
    }

    /**
     * Hides the records that the application has not asked for, because it may take each checkpoint for its own. The first
     * write of a record also clears {@link Checkpoints#mayBeOld}, which the application must still see.
     */
    Checkpoints asSeenByApplication(Checkpoints checkpoints) {
        Map<String, String> values = new HashMap<>(checkpoints.values());
        values.keySet().removeIf(PoolRecords::isUnnamedRecord);
        return new Checkpoints(values, wasRestored || checkpoints.mayBeOld());
    }

    private static boolean isUnnamedRecord(String checkpoint) {
        return checkpoint.equals(SHARED_RECORDS)
                || (checkpoint.startsWith(JobNames.RECORD) && checkpoint.contains(UnnamedJobs.SEPARATOR));
    }

    void applicationWrote() {
        wasRestored = false;
    }
}
