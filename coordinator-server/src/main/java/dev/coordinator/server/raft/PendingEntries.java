package dev.coordinator.server.raft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import dev.coordinator.server.replication.ReplicatedLog.AppendFailure;
import dev.coordinator.server.replication.ReplicatedLog.Proposal;
import dev.coordinator.time.Time;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Entries that this node has proposed and whose result is not known yet.
 *
 * <p>Each is settled once: passed to the consumer, or failed. JRaft loses a closure on some of its error paths; such
 * entries fail when the node closes, so no proposer waits forever.
 */
final class PendingEntries {

    /** Longer than the time between two ticks. */
    private static final long REFUSED_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

    private final Set<PendingEntry> unsettled = ConcurrentHashMap.newKeySet();
    private final FatalErrorLatch fatalErrorLatch;
    private final Time time;
    private final AtomicLong applied = new AtomicLong();
    private volatile long refusedUntilNanos;

    PendingEntries(FatalErrorLatch fatalErrorLatch, Time time) {
        this.time = time;
        this.refusedUntilNanos = time.nanoTime();
        this.fatalErrorLatch = fatalErrorLatch;
    }

    PendingEntry add(Proposal proposal) {
        PendingEntry pendingEntry = new PendingEntry(proposal);
        unsettled.add(pendingEntry);
        return pendingEntry;
    }

    /**
     * A number that stays the same while entries wait or are refused as too many, and none is applied. Otherwise
     * {@link WorkMarker#IDLE}.
     */
    long waiting() {
        return unsettled.isEmpty() && time.nanoTime() - refusedUntilNanos >= 0 ? WorkMarker.IDLE : applied.get() + 1;
    }

    void failAll(AppendFailure failure) {
        List.copyOf(unsettled).forEach(pendingEntry -> pendingEntry.fail(failure));
    }

    /** A proposed entry, and the closure that JRaft calls if it fails. */
    final class PendingEntry implements Closure {

        private final Proposal proposal;

        private PendingEntry(Proposal proposal) {
            this.proposal = proposal;
        }

        /** The proposal; empty if it has already failed. */
        Optional<Proposal> takeProposal() {
            applied.incrementAndGet();
            refusedUntilNanos = time.nanoTime();
            return unsettled.remove(this) ? Optional.of(proposal) : Optional.empty();
        }

        void fail(AppendFailure failure) {
            if (!unsettled.remove(this)) {
                return;
            }
            if (failure == AppendFailure.BUSY) {
                refusedUntilNanos = time.nanoTime() + REFUSED_NANOS;
            }
            try {
                proposal.failed(failure);
            } catch (RuntimeException broken) {
                fatalErrorLatch.raise("the callback for a failed entry has thrown an exception", broken);
            }
        }

        @Override
        public void run(Status status) {
            fail(AppendFailureMapper.fromStatus(status));
        }
    }

    /**
     * Maps JRaft's status of a failed append to an {@link ReplicatedLog.AppendFailure}.
     *
     * <p>EPERM has two meanings, and only the message tells them apart: a rejection before anything was appended, and
     * "Leader stepped down", after which one entry was seen to vanish and another to be applied. Every status that is not
     * known to be a rejection counts as an unknown outcome.
     */
    static final class AppendFailureMapper {

        private static final String NOT_LEADER_MESSAGE = "Is not leader.";
        private static final String TRANSFER_MESSAGE = "Is transferring leadership.";
        private static final String OTHER_TERM_PREFIX = "expected_term=";

        private AppendFailureMapper() {}

        static AppendFailure fromStatus(Status status) {
            return switch (status.getRaftError()) {
                case EBUSY ->
                    TRANSFER_MESSAGE.equals(status.getErrorMsg()) ? AppendFailure.NOT_LEADER : AppendFailure.BUSY;
                case ENODESHUTDOWN -> AppendFailure.NOT_LEADER;
                case EPERM -> fromPermissionError(String.valueOf(status.getErrorMsg()));
                default -> AppendFailure.OUTCOME_UNKNOWN;
            };
        }

        private static AppendFailure fromPermissionError(String message) {
            return message.equals(NOT_LEADER_MESSAGE) || message.startsWith(OTHER_TERM_PREFIX)
                    ? AppendFailure.NOT_LEADER
                    : AppendFailure.OUTCOME_UNKNOWN;
        }
    }
}
