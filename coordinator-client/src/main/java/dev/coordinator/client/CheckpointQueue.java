package dev.coordinator.client;

import dev.coordinator.client.CheckpointException.Reason;
import dev.coordinator.client.MembershipStateMachine.Effect;
import dev.coordinator.v1.CheckInResponse;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Queue of the writes of checkpoints that wait for their result, all of the epoch that is held.
 *
 * <p>Every check-in carries the first write until its result is known, and only then the next one. Each check-in has a
 * higher sequence number, so a late attempt never overwrites a later write.
 */
final class CheckpointQueue {

    private static final int MAX_WAITING = 1000;

    private final Deque<PendingWrite> writes = new ArrayDeque<>();
    private final Consumer<Effect> effects;
    /** First and latest check-in that carried the first write; 0 if none did. */
    private long firstSeq;

    private long latestSeq;
    /** A check-in was rejected with its write. The lease is renewed before the next write can cause that again. */
    private boolean renewsFirst;

    /**
     * @param result completed by the receiver of {@link Effect.WriteEnded}
     * @param recordsReader present if this only reads the records of jobs, which takes turns with the writes
     */
    record PendingWrite(
            Epoch epoch,
            Map<String, String> values,
            CompletableFuture<Void> result,
            Optional<Consumer<Map<String, String>>> recordsReader) {

        PendingWrite(Epoch epoch, Map<String, String> values, CompletableFuture<Void> result) {
            this(epoch, values, result, Optional.empty());
        }

        static PendingWrite readOfRecords(Epoch epoch, Consumer<Map<String, String>> reader) {
            return new PendingWrite(epoch, Map.of(), new CompletableFuture<>(), Optional.of(reader));
        }
    }

    CheckpointQueue(Consumer<Effect> effects) {
        this.effects = effects;
    }

    void add(PendingWrite write) {
        if (writes.size() < MAX_WAITING) {
            writes.add(write);
        } else {
            fail(write, new CheckpointException(Reason.REJECTED, MAX_WAITING + " writes are waiting already"));
        }
    }

    boolean isEmpty() {
        return writes.isEmpty();
    }

    /** Whether a write waits for its first check-in. */
    boolean isDue() {
        return !writes.isEmpty() && firstSeq == 0 && !renewsFirst;
    }

    /** Returns the write that a new check-in carries. */
    Optional<PendingWrite> attachTo(long seq) {
        if (writes.isEmpty() || renewsFirst) {
            return Optional.empty();
        }
        if (firstSeq == 0) {
            firstSeq = seq;
        }
        latestSeq = seq;
        return Optional.of(writes.element());
    }

    boolean isCarriedBy(long seq) {
        return firstSeq != 0 && seq >= firstSeq;
    }

    /** Ends the first write, if the response has its result. */
    void responseReceived(CheckInResponse response) {
        renewsFirst = false;
        if (isCarriedBy(response.getSeq())) {
            Optional<CheckpointException> failure = writes.element()
                    .recordsReader()
                    .map(reader -> read(response, reader))
                    .orElseGet(() -> failure(response));
            // After a rejection, a later attempt that is under way may still succeed.
            if (failure.isEmpty() || response.getSeq() == latestSeq) {
                endFirst(failure);
            }
        }
    }

    /**
     * The latest check-in, which carried a write, was rejected as a whole. If it was denied, the primary has just lost
     * its access, and a proxy may have delivered a copy of the request before that.
     */
    void checkInRejected(RequestFailure.PermanentRejection rejection) {
        renewsFirst = true;
        endFirst(
                rejection.denied()
                        ? failure(Reason.OUTCOME_UNKNOWN, "access has ended during the write: " + rejection.message())
                        : rejection(Reason.REJECTED, rejection.message(), isRepeated()));
    }

    void leaseEnded(Epoch epoch) {
        while (!writes.isEmpty()) {
            endFirst(Optional.of(
                    firstSeq == 0 ? CheckpointException.notPrimary(epoch) : CheckpointException.unknownOutcome(epoch)));
        }
    }

    void fail(PendingWrite write, CheckpointException failure) {
        effects.accept(new Effect.WriteEnded(write, Optional.of(failure)));
    }

    private static Optional<CheckpointException> read(CheckInResponse response, Consumer<Map<String, String>> reader) {
        if (!response.hasJobPlan()) {
            return failure(Reason.REJECTED, "the node or agent has ignored the request for the records. Upgrade it");
        }
        if (!response.getJobPlan().getProblem().isEmpty()) {
            return failure(Reason.REJECTED, response.getJobPlan().getProblem());
        }
        reader.accept(response.getJobPlan().getRecordsMap());
        return Optional.empty();
    }

    private Optional<CheckpointException> failure(CheckInResponse response) {
        Epoch epoch = writes.element().epoch();
        String message = response.getCheckpointWrite().getMessage();
        // An earlier attempt may have been applied while the epoch lasted.
        Optional<CheckpointException> ended = Optional.of(
                isRepeated() ? CheckpointException.unknownOutcome(epoch) : CheckpointException.notPrimary(epoch));
        // A write that was applied is accepted again in its epoch, unless an operator has changed the checkpoints
        // since.
        // The response contains them in that case.
        boolean mayBeApplied = isRepeated() && (response.hasCheckpoints() || response.getEpoch() != epoch.number());
        return switch (response.getCheckpointWrite().getOutcome()) {
            case CHECKPOINT_OUTCOME_CONFIRMED -> Optional.empty();
            case CHECKPOINT_OUTCOME_NOT_HOLDER -> ended;
            case CHECKPOINT_OUTCOME_INVALID -> failure(Reason.INVALID, message);
            case CHECKPOINT_OUTCOME_TOO_LARGE -> rejection(Reason.TOO_LARGE, message, mayBeApplied);
            case CHECKPOINT_OUTCOME_CLUSTER_FULL -> rejection(Reason.CLUSTER_FULL, message, mayBeApplied);
            case CHECKPOINT_OUTCOME_UPGRADE_NOT_FINALIZED ->
                rejection(Reason.UPGRADE_NOT_FINALIZED, message, mayBeApplied);
            case CHECKPOINT_OUTCOME_UNSPECIFIED ->
                response.getEpoch() == epoch.number()
                        ? rejection(Reason.REJECTED, "the node has ignored the write. Upgrade it first", isRepeated())
                        : ended;
            case UNRECOGNIZED -> failure(Reason.OUTCOME_UNKNOWN, message);
        };
    }

    private boolean isRepeated() {
        return firstSeq != latestSeq;
    }

    /** @param mayBeApplied whether an earlier attempt of the write may have been applied */
    private static Optional<CheckpointException> rejection(Reason reason, String message, boolean mayBeApplied) {
        return mayBeApplied
                ? failure(
                        Reason.OUTCOME_UNKNOWN, "a repetition of the write has failed with " + reason + ": " + message)
                : failure(reason, message);
    }

    private static Optional<CheckpointException> failure(Reason reason, String message) {
        return Optional.of(new CheckpointException(reason, message));
    }

    private void endFirst(Optional<CheckpointException> failure) {
        firstSeq = 0;
        effects.accept(new Effect.WriteEnded(writes.remove(), failure));
    }
}
