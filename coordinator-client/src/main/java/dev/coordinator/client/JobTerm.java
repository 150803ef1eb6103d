package dev.coordinator.client;

import dev.coordinator.client.CheckpointQueue.PendingWrite;
import dev.coordinator.client.MembershipSnapshot.EpochCheckpoints;
import dev.coordinator.client.internal.job.DeclaredJob;
import dev.coordinator.client.internal.job.JobIncidents;
import dev.coordinator.client.internal.job.JobObserver;
import dev.coordinator.client.internal.job.JobScheduler.FailedPart;
import dev.coordinator.job.internal.JobBatch;
import dev.coordinator.job.internal.JobBatch.JobDecision;
import dev.coordinator.job.internal.JobDefinition;
import dev.coordinator.job.internal.JobNames;
import dev.coordinator.job.internal.LostRuns;
import dev.coordinator.job.internal.PendingRequests;
import dev.coordinator.v1.JobIncident;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Jobs of a primary in one term: plans them, commits the decisions, and starts the confirmed runs. It has one request at a time
 * under way. Used on the event loop only.
 *
 * <p>A decision counts only when its write is confirmed. After any other outcome, the jobs are planned again.
 */
final class JobTerm {

    private static final BackgroundLog LOG = new BackgroundLog(JobTerm.class);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /** A failure, an interrupted run and missed runs. */
    private static final int MAX_INCIDENTS_OF_A_JOB = 3;

    /** A write has at most 64 names, and a start changes three. */
    private static final int MAX_UNDONE_AT_ONCE = 21;

    private static final int MAX_DELETED_AT_ONCE = 64;

    private final Epoch epoch;
    private final long begin;
    private final JobContext context;
    private final Predicate<String> isUnusedRecord;
    private final Supplier<JobObserver> observer;
    private final JobRecords records = new JobRecords();
    private final Map<String, JobState> jobs = new LinkedHashMap<>();

    private Optional<RecordRequest> request = Optional.empty();
    private Optional<Problem> problem = Optional.empty();
    private boolean hasDeletedUnusedRecords;
    private long now;

    /** A write or a read, and what follows from its confirmation. */
    private record RecordRequest(PendingWrite write, Runnable onConfirmed) {}

    /** Why the latest request has failed. */
    private record Problem(String text, long sinceNanos) {}

    /**
     * Decision about a job.
     *
     * @param notBefore the earliest time of the next plan
     * @param undo the write that takes its start back
     */
    private record Plan(
            JobState state, JobDecision decision, long notBefore, boolean wasPaused, Map<String, String> undo) {}

    JobTerm(Epoch epoch, JobContext context, Predicate<String> isUnusedRecord, Supplier<JobObserver> observer) {
        this.observer = observer;
        this.isUnusedRecord = isUnusedRecord;
        this.epoch = epoch;
        this.begin = context.time().instant().getEpochSecond();
        this.context = context;
    }

    Epoch epoch() {
        return epoch;
    }

    boolean hasJobs() {
        return !jobs.isEmpty();
    }

    void declare(Map<String, DeclaredJob> declared) {
        declared.forEach((name, job) -> jobs.computeIfAbsent(name, _ -> new JobState(job)));
        jobs.forEach((name, state) -> state.declare(Optional.ofNullable(declared.get(name))));
    }

    /** Reads the records again, because the caller may have written some, and deletes those that are no longer used. */
    void reviewRecords() {
        records.distrust();
        hasDeletedUnusedRecords = false;
    }

    /** Takes the next step. Call it after each response, after each end of a run, and at {@link #untilNextDue}. */
    void update(EpochCheckpoints checkpoints) {
        if (jobs.isEmpty()
                && request.isEmpty()
                && (hasDeletedUnusedRecords
                        || (!checkpoints.omitsRecords()
                                && checkpoints.known().values().keySet().stream()
                                        .noneMatch(isUnusedRecord)))) {
            records.distrust();
            return;
        }
        long before = now;
        now = context.time().instant().getEpochSecond();
        Optional<RecordRequest> confirmed = takeConfirmed();
        records.follow(checkpoints, context.channel().requests().requests().getRevision());
        confirmed.ifPresent(done -> done.onConfirmed().run());
        if (records.takeChange() || now < before) {
            jobs.values().forEach(JobState::planAgain);
        }
        boolean admitsRuns =
                context.gate().admittedForJobs().filter(epoch::equals).isPresent();
        jobs.values().forEach(state -> state.followStart(admitsRuns, now, context));
        if (request.isEmpty()) {
            jobs.values().removeIf(JobState::isObsolete);
            if (mayRetry() && (jobs.isEmpty() || context.channel().hasDescribedJobs())) {
                sendNext(admitsRuns);
            }
        }
    }

    private Optional<RecordRequest> takeConfirmed() {
        if (request.isEmpty() || !request.get().write().result().isDone()) {
            return Optional.empty();
        }
        RecordRequest ended = request.get();
        request = Optional.empty();
        CompletableFuture<Void> result = ended.write().result();
        if (result.isCompletedExceptionally()) {
            failed(result.exceptionNow(), ended.write().recordsReader().isPresent());
            return Optional.empty();
        }
        if (ended.write().recordsReader().isEmpty()) {
            problem = Optional.empty();
        }
        records.written(ended.write().values());
        return Optional.of(ended);
    }

    private void failed(Throwable failure, boolean isRead) {
        Optional<CheckpointException.Reason> reason =
                failure instanceof CheckpointException rejected ? Optional.of(rejected.reason()) : Optional.empty();
        if (isRead || reason.equals(Optional.of(CheckpointException.Reason.OUTCOME_UNKNOWN))) {
            records.distrust();
        }
        String text = String.valueOf(failure.getMessage());
        if (problem.filter(earlier -> earlier.text().equals(text)).isEmpty()) {
            LOG.log(Level.WARNING, "{0} jobs wait until their records can be stored: {1}", context.instance(), text);
            observer.get().recordsRejected(text);
        }
        problem = Optional.of(new Problem(text, context.time().nanoTime()));
    }

    private boolean mayRetry() {
        return problem.filter(
                        latest -> context.time().since(latest.sinceNanos()).compareTo(RETRY_DELAY) < 0)
                .isEmpty();
    }

    private boolean hasJobRoom() {
        return context.channel().hasJobRoom() || records.areOmitted();
    }

    private void sendNext(boolean admitsRuns) {
        List<JobState> cancelled = jobs.values().stream()
                .filter(state -> !state.undo().isEmpty())
                .limit(MAX_UNDONE_AT_ONCE)
                .toList();
        if (!cancelled.isEmpty()) {
            Map<String, String> undo = new HashMap<>();
            cancelled.forEach(state -> undo.putAll(state.undo()));
            write(undo, () -> cancelled.forEach(JobState::undone));
        } else if (records.beginRead()) {
            Map<String, String> read = new HashMap<>();
            send(PendingWrite.readOfRecords(epoch, read::putAll), () -> records.read(read));
        } else if (admitsRuns
                && !hasDeletedUnusedRecords
                && jobs.values().stream().noneMatch(this::stillWritesUnusedRecord)) {
            deleteUnusedRecords();
        } else {
            plan(admitsRuns);
        }
    }

    private boolean stillWritesUnusedRecord(JobState state) {
        return state.isRemoved() && isUnusedRecord.test(state.job().definition().checkpoint());
    }

    private void deleteUnusedRecords() {
        Map<String, String> deletions = new TreeMap<>();
        records.values().keySet().stream()
                .filter(isUnusedRecord)
                .limit(MAX_DELETED_AT_ONCE)
                .forEach(name -> deletions.put(name, ""));
        if (deletions.isEmpty()) {
            hasDeletedUnusedRecords = true;
            plan(true);
            return;
        }
        write(
                deletions,
                () -> LOG.log(
                        Level.WARNING,
                        "{0} deleted the records of jobs that were renamed or removed, with any run that was due: {1}",
                        context.instance(),
                        deletions.keySet()));
    }

    /** The longest wait comes first, so that frequent jobs starve no other. */
    private void plan(boolean admitsRuns) {
        List<JobState> due = jobs.values().stream()
                .filter(state -> state.needsPlan(admitsRuns, now))
                .sorted(Comparator.comparingLong(state -> state.mustRecordEnd() ? 0 : state.next()))
                .toList();
        if (due.isEmpty()) {
            return;
        }
        JobBatch batch = new JobBatch(
                records.values(),
                new JobBatch.PlanningPrimary(
                        context.instance().instanceId(), epoch.number(), records.mayBeOld(), hasJobRoom()),
                now);
        List<Plan> plans = new ArrayList<>();
        for (JobState state : due) {
            if (batch.hasRoom() && context.channel().hasRoomFor(MAX_INCIDENTS_OF_A_JOB)) {
                plans.add(add(state, batch, admitsRuns));
            }
        }
        if (!batch.changes().isEmpty()) {
            write(Map.copyOf(batch.changes()), () -> plans.forEach(this::follow));
        } else if (!plans.isEmpty()) {
            plans.forEach(this::follow);
            context.wake().run();
        }
    }

    /** Adds a job to the batch. Its incidents travel with the write, because the cluster ignores a repetition. */
    private Plan add(JobState state, JobBatch batch, boolean admitsRuns) {
        JobDefinition job = state.job().definition().inTermOfAge(now - begin);
        boolean mayStart =
                admitsRuns && !state.mustRecordEnd() && records.values().containsKey(job.checkpoint());
        JobDecision decision = batch.add(job, state.lastRun(), mayStart);
        state.takeFailure().ifPresent(context.channel()::report);
        for (LostRuns lost : decision.lost()) {
            JobIncident.Builder incident = JobIncidents.of(job.name(), lost);
            if (lost instanceof LostRuns.InterruptedRun(long due)) {
                incident.setInstanceId(batch.instanceOf(job, due));
            }
            context.channel().report(incident.build());
        }
        Map<String, String> undo = new HashMap<>();
        Stream.of(JobNames.RECORD, JobNames.RUN, JobNames.RESUME)
                .map(prefix -> prefix + job.name())
                .filter(name -> batch.changes().containsKey(name))
                .forEach(name -> undo.put(name, records.values().getOrDefault(name, "")));
        return new Plan(state, decision, mayStart ? now + 1 : 0, isPaused(state), undo);
    }

    private void follow(Plan plan) {
        JobState state = plan.state();
        String name = state.job().name();
        plan.decision()
                .warnings()
                .forEach(text -> LOG.log(Level.WARNING, "{0} job {1}: {2}", context.instance(), name, text));
        plan.decision().warnings().forEach(text -> observer.get().warning(name, text));
        if (state.planned(plan.decision(), plan.notBefore())) {
            plan.decision().next().stream()
                    .filter(next -> next > now)
                    .forEach(next -> observer.get().nextRun(name, Instant.ofEpochSecond(next)));
        }
        plan.decision().start().ifPresent(due -> {
            JobStart start = new JobStart(state.job(), epoch, due, context);
            state.started(start, plan.undo());
            // The confirmation has brought each pause that was committed before the start.
            boolean isNewlyPaused = isPaused(state) && !plan.wasPaused();
            if (isNewlyPaused || state.job().definition().isConfirmedTooLate(now - due)) {
                start.cancel();
            } else {
                start.submit();
            }
        });
    }

    private boolean isPaused(JobState state) {
        return new PendingRequests(records.values(), state.job().name()).paused();
    }

    private void write(Map<String, String> changes, Runnable onConfirmed) {
        send(new PendingWrite(epoch, changes, new CompletableFuture<>()), onConfirmed);
    }

    private void send(PendingWrite write, Runnable onConfirmed) {
        request = Optional.of(new RecordRequest(write, onConfirmed));
        context.writes().accept(write);
    }

    /** Returns the time until the next job is due, if that is within the next second. */
    Optional<Duration> untilNextDue() {
        return jobs.values().stream().anyMatch(state -> state.next() == now + 1)
                ? Optional.of(Duration.between(context.time().instant(), Instant.ofEpochSecond(now + 1)))
                : Optional.empty();
    }

    /** Whether no job runs, and the records show that. A write that the cluster rejects doesn't hold the lease. */
    boolean isSettled() {
        boolean isRejected = problem.isPresent() && !mayRetry();
        return request.isEmpty()
                && jobs.values().stream().noneMatch(state -> state.hasStart() || (state.needsWrite() && !isRejected));
    }

    List<FailedPart> brokenParts() {
        return jobs.values().stream()
                .flatMap(state -> state.asBrokenPart().stream())
                .toList();
    }
}
