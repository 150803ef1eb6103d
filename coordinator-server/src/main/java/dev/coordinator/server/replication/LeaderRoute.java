package dev.coordinator.server.replication;

import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.replication.ReplicatedLog.Term;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/**
 * Destination of batches: this node's log, or the leader. Counts the batches in flight there. Each new leadership is a
 * new route, so batches that are stuck on the way to a dead leader block nothing.
 */
sealed interface LeaderRoute {

    /** No leader is known. */
    record NoLeader() implements LeaderRoute {}

    /** This node is the leader; batches are appended to its log. */
    record Local(Term term, RouteState routeState, InFlightBatches inFlightBatches) implements LeaderRoute {
        Local(Term term) {
            this(term, new RouteState(), new InFlightBatches());
        }
    }

    /** Another node is the leader; batches are forwarded to it. */
    record Remote(NodeId leader, long term, RouteState routeState) implements LeaderRoute {
        boolean isTo(NodeId node, long inTerm) {
            return leader.equals(node) && term == inTerm;
        }
    }

    /** The one instance of {@link NoLeader}. */
    LeaderRoute UNKNOWN = new NoLeader();

    /** Batches in flight on a route, and what followers have yet to learn. Guarded by the lock of the route's owner. */
    final class RouteState {
        private int batches;
        private int blockingBatches;
        private boolean commitNotifyPending;

        /** @param window maximum number of batches that block others */
        boolean hasFewerThan(int window) {
            return blockingBatches < window;
        }

        boolean isIdle() {
            return batches == 0;
        }

        /** @param blocks whether other batches have to wait for this one */
        void batchSent(boolean blocks) {
            batches++;
            blockingBatches += blocks ? 1 : 0;
            commitNotifyPending = false;
        }

        /**
         * Notes that followers wait to learn of a commit. The batches in flight were sent too early to tell them; the
         * next one will.
         */
        void markCommitNotifyPending() {
            commitNotifyPending = true;
        }

        boolean isCommitNotifyPending() {
            return commitNotifyPending;
        }

        void batchStoppedBlocking() {
            blockingBatches--;
        }

        /** @param blocks whether other batches still had to wait for this one */
        void batchEnded(boolean blocks) {
            batches--;
            blockingBatches -= blocks ? 1 : 0;
        }
    }

    /**
     * Batches of one leadership that are in the log, in append order.
     *
     * <p>The log applies them in this order, or reports that they failed. If a later batch has been applied while an
     * earlier one is still here, the log has lost the callback of the earlier one, which would block all batches after
     * it. Guarded by the lock of {@link CommandPipeline}.
     */
    final class InFlightBatches {

        /**
         * Number of checks, ten per second once it is late, after which a batch is overdue. Checks are counted instead of time, because
         * a clock continues while the process is frozen.
         */
        static final int OVERDUE_CHECKS = 300;

        private final SequencedSet<InFlightBatch> batches = new LinkedHashSet<>();
        private int oldestBatchChecks;

        List<InFlightBatch> all() {
            return List.copyOf(batches);
        }

        void add(InFlightBatch batch) {
            batches.add(batch);
        }

        /**
         * Counts one check. Returns whether to append an empty entry, to find out what happened to the oldest batch:
         * the quorum may be slow, or the callback lost. To be called at the node's pace.
         */
        boolean checkOverdue() {
            if (batches.isEmpty()) {
                return false;
            }
            oldestBatchChecks++;
            return oldestBatchChecks % OVERDUE_CHECKS == 0;
        }

        /** Whether the oldest batch was here at the last two checks. */
        boolean isOldestLate() {
            return oldestBatchChecks > 1;
        }

        /** @throws IllegalStateException if the log has lost the callback of an earlier batch; this node must stop */
        void applied(InFlightBatch batch) {
            if (oldestBatchChecks >= OVERDUE_CHECKS && !isOldest(batch)) {
                throw new IllegalStateException("the log has applied a batch, but lost the callback of an earlier one");
            }
            remove(batch);
        }

        void remove(InFlightBatch batch) {
            if (isOldest(batch)) {
                oldestBatchChecks = 0;
            }
            batches.remove(batch);
        }

        private boolean isOldest(InFlightBatch batch) {
            return !batches.isEmpty() && batches.getFirst().equals(batch);
        }
    }
}
