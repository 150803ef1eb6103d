package dev.coordinator.server.node.runtime;

import dev.coordinator.gateway.http.LocalRoute;
import dev.coordinator.lease.Change;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.StateStatistics;
import dev.coordinator.lease.StateUsage;
import dev.coordinator.server.config.RequiredPoolCount;
import dev.coordinator.server.config.RequiredPools;
import dev.coordinator.server.metrics.CheckInMetrics;
import dev.coordinator.server.metrics.MetricsRegistry;
import dev.coordinator.server.metrics.MetricsRegistry.LogPosition;
import dev.coordinator.server.replication.CommandSubmitter;
import dev.coordinator.server.replication.CommandSubmitter.CommandCallback;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.LogMetrics;
import dev.coordinator.server.replication.ReplicatedLog.LogStatus;
import dev.coordinator.server.replication.StateReader;
import dev.coordinator.time.Time;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the node's parts with its metrics. */
final class NodeMetrics implements LogMetrics {

    private static final Logger LOG = LoggerFactory.getLogger(NodeMetrics.class);

    /** Pools that are counted while the state is locked. */
    private static final int POOLS_PER_PAGE = 1_000;

    private static final int OK = 200;
    private static final int INTERNAL_ERROR = 500;

    /** Instead of a start time, if the duration isn't measured. */
    private static final long UNTIMED = Long.MIN_VALUE;

    private final MetricsRegistry metricsRegistry;
    private final int poolsShown;
    private final RequiredPools requiredPools;
    private final Time time;
    private final JvmHeap heap;
    private final JobFindingCounter jobs;
    private final AtomicLong commits = new AtomicLong();
    private final AtomicLong commitNanos = new AtomicLong();
    private volatile Consumer<Runnable> lastCount = Runnable::run;

    /** @param poolsShown number of pools with their own series */
    NodeMetrics(MetricsRegistry metricsRegistry, int poolsShown, RequiredPools requiredPools, JvmHeap heap, Time time) {
        this.heap = heap;
        this.jobs = new JobFindingCounter(metricsRegistry.state()::updateJobs, time);
        this.time = time;
        this.requiredPools = requiredPools;
        this.metricsRegistry = metricsRegistry;
        this.poolsShown = poolsShown;
    }

    @Override
    public void batchClosed(int commands, long queuedNanos) {
        metricsRegistry.batches().recordClosed(commands, queuedNanos);
    }

    @Override
    public void batchCommitted(long nanos) {
        metricsRegistry.batches().recordCommitted(nanos);
        commitNanos.addAndGet(nanos);
        commits.incrementAndGet();
    }

    /** Mean time of the commits since the last call, in microseconds; 0: there were none. */
    int takeCommitMicros() {
        long count = commits.getAndSet(0);
        return count == 0 ? 0 : (int) Math.min(Integer.MAX_VALUE, commitNanos.getAndSet(0) / count / 1_000);
    }

    @Override
    public void batchApplied(long nanos, List<Change> changes) {
        metricsRegistry.batches().recordApplied(nanos);
        metricsRegistry.leases().recordChanges(changes);
    }

    @Override
    public void renewed(long leftMillis, long ttlMillis) {
        metricsRegistry.leases().recordRenewal(leftMillis, ttlMillis);
    }

    @Override
    public void written(long nanos) {
        metricsRegistry.storage().recordWrite(nanos);
    }

    @Override
    public void snapshotTaken(long nanos) {
        metricsRegistry.storage().recordSnapshot(nanos);
    }

    @Override
    public void snapshotFailed() {
        metricsRegistry.storage().recordFailedSnapshot();
    }

    @Override
    public void snapshotDamaged() {
        metricsRegistry.storage().recordDamagedSnapshot();
    }

    @Override
    public void snapshotStored(long index, long bytes, long writtenAtMillis) {
        metricsRegistry.storage().setLatestSnapshot(index, bytes, writtenAtMillis);
    }

    @Override
    public void connectionRejected() {
        metricsRegistry.access().recordRejectedPeer();
    }

    /**
     * Counts the check-ins that are submitted to {@code next}. Renewals that wait for others on purpose aren't timed.
     */
    CommandSubmitter measure(CommandSubmitter next) {
        return (quotaKey, command, urgency, commandCallback) -> {
            boolean counts = command instanceof Command.CheckIn || command instanceof Command.Renewal;
            long since = urgency.isNow() ? time.nanoTime() : UNTIMED;
            next.submit(
                    quotaKey,
                    command,
                    urgency,
                    counts
                            ? new MeasuredCompletion(metricsRegistry.checkIns(), commandCallback, since, time)
                            : commandCallback);
        };
    }

    private record MeasuredCompletion(
            CheckInMetrics metrics, CommandCallback commandCallback, long sinceNanos, Time time)
            implements CommandCallback {

        @Override
        public void completed(long logIndex, CommandResult commandResult) {
            if (commandResult instanceof CommandResult.CheckInResult checkInResult) {
                if (sinceNanos == UNTIMED) {
                    metrics.recordAnswered(checkInResult.role());
                } else {
                    metrics.recordAnswered(checkInResult.role(), time.nanoTime() - sinceNanos);
                }
            } else {
                metrics.recordUnanswered(CheckInMetrics.Unanswered.REFUSED);
            }
            commandCallback.completed(logIndex, commandResult);
        }

        @Override
        public void failed(CommandFailure commandFailure) {
            metrics.recordUnanswered(
                    switch (commandFailure) {
                        case NO_LEADER -> CheckInMetrics.Unanswered.NO_LEADER;
                        case OVERLOADED -> CheckInMetrics.Unanswered.OVERLOADED;
                        case NODE_STALLED -> CheckInMetrics.Unanswered.NODE_STALLED;
                        case OUTCOME_UNKNOWN -> CheckInMetrics.Unanswered.OUTCOME_UNKNOWN;
                    });
            commandCallback.failed(commandFailure);
        }
    }

    static LogPosition position(LogStatus status) {
        return new LogPosition(
                status.role() == LogStatus.RaftRole.LEADER,
                status.leader().isPresent(),
                status.term(),
                status.lastLogIndex(),
                status.committedIndex(),
                status.appliedIndex());
    }

    /**
     * The route that Prometheus scrapes. Pools and instances are counted first; a node that can't read its state shows
     * its last count.
     */
    LocalRoute page(StateReader stateReader) {
        return new LocalRoute("/metrics", (accept, callback) -> read(stateReader, () -> callback.accept(page(accept))));
    }

    /** The same text for the gRPC API. */
    void text(StateReader stateReader, Consumer<String> callback) {
        read(stateReader, () -> callback.accept(page("").body()));
    }

    /** Adds a count to each scrape. It must run its argument when it has ended, also after a failure. */
    void alsoCount(Consumer<Runnable> count) {
        lastCount = count;
    }

    private void read(StateReader stateReader, Runnable then) {
        new PoolCount(stateReader, () -> jobs.refresh(stateReader, () -> lastCount.accept(then)))
                .from(Optional.empty());
    }

    /** Always returns a page: any failure becomes status 500. */
    private LocalRoute.Page page(String accept) {
        try {
            MetricsRegistry.MetricsPage page = metricsRegistry.render(accept);
            return new LocalRoute.Page(OK, page.type(), page.text());
        } catch (RuntimeException | LinkageError | StackOverflowError broken) {
            LOG.error("event=request-not-served path=/metrics", broken);
            return new LocalRoute.Page(
                    INTERNAL_ERROR,
                    "text/plain; charset=utf-8",
                    "# The metrics can't be read; this node's log says why.\n");
        }
    }

    /** Counts all pools in pages, so that the log is never blocked for long. */
    private final class PoolCount implements StateReader.ReadCallback<CountProgress> {

        private final StateReader stateReader;
        private final Runnable then;
        private final RequiredPoolCount required = new RequiredPoolCount(requiredPools);
        private final StateStatistics stateStatistics = new StateStatistics(poolsShown, required::add);

        PoolCount(StateReader stateReader, Runnable then) {
            this.stateReader = stateReader;
            this.then = then;
        }

        void from(Optional<PoolName> last) {
            stateReader.readStale(
                    machine -> new CountProgress(
                            machine.addStatistics(last, POOLS_PER_PAGE, stateStatistics),
                            machine.time(),
                            machine.checkpointBytes(),
                            machine.usage()),
                    this);
        }

        @Override
        public void succeeded(long logIndex, CountProgress counted) {
            if (counted.last().isPresent()) {
                from(counted.last());
            } else {
                try {
                    metricsRegistry.state().update(stateStatistics, counted.time());
                    metricsRegistry.state().updateRequired(required.byPattern());
                    metricsRegistry.state().updateCheckpoints(counted.checkpointBytes());
                    metricsRegistry
                            .state()
                            .updateMemory(counted.usage(), (double) heap.read().retainedBytes() / JvmHeap.MAX_BYTES);
                } finally {
                    then.run();
                }
            }
        }

        @Override
        public void failed(CommandFailure commandFailure) {
            then.run();
        }
    }

    /** Last pool that was counted. */
    private record CountProgress(Optional<PoolName> last, ClusterTime time, long checkpointBytes, StateUsage usage) {}
}
