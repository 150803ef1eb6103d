package dev.coordinator.server.node.runtime;

import dev.coordinator.server.api.cluster.ClusterContext.LocalNode;
import dev.coordinator.server.api.cluster.ClusterContext.LocalNode.DiskSpace;
import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.RosterHolder;
import dev.coordinator.server.membership.LeaderPlacement;
import dev.coordinator.server.raft.RaftNode;
import dev.coordinator.server.replication.WriteLatency;
import dev.coordinator.server.tls.ListenerTls.CertificateStatus;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Status of this node for the API. It is refreshed periodically, so that no request waits for a disk or a lock. */
final class LocalNodeStatus implements LocalNode {

    private static final Logger LOG = LoggerFactory.getLogger(LocalNodeStatus.class);

    private final RaftNode log;
    private final Path data;
    private final NodeTlsContexts tls;
    private final LeaderPlacement leaderPlacement;
    private final Consumer<Consumer<String>> metrics;
    private final IntSupplier commitMicros;
    private final JvmHeap heap;
    private final Executor executor;
    private final AtomicBoolean tickQueued = new AtomicBoolean();
    private volatile DiskSpace diskSpace = new DiskSpace(0, 0);

    /** Belongs to the executor's thread. Finding it is expensive: Java reads the table of all mounts. */
    private @Nullable FileStore store;

    /**
     * Uses the parts of a running node.
     *
     * @param metrics passes the text of the metrics to a consumer, now or later
     * @param executor with one thread, which may wait
     */
    LocalNodeStatus(
            RaftNode log,
            LeaderPlacement leaderPlacement,
            Consumer<Consumer<String>> metrics,
            IntSupplier commitMicros,
            Path data,
            NodeTlsContexts tls,
            JvmHeap heap,
            Executor executor) {
        this.log = log;
        this.metrics = metrics;
        this.commitMicros = commitMicros;
        this.leaderPlacement = leaderPlacement;
        this.data = data;
        this.tls = tls;
        this.heap = heap;
        this.executor = executor;
    }

    /** Warns if the other nodes use other addresses for this node than its configuration has. */
    static void warnIfMoved(RosterHolder rosterHolder, NodeId self) {
        Optional<ClusterMember> known = rosterHolder.current().member(self);
        Optional<ClusterMember> configured = rosterHolder.configuredElsewhere(self);
        if (known.isPresent() && configured.isPresent()) {
            LOG.warn(
                    "event=found-elsewhere node={} configured-api={} configured-raft={} known-api={} known-raft={}"
                            + " why=\"if it has moved, tell the others: coordctl cluster move. If most nodes have"
                            + " moved, stop each and run coordinator-server readdress\"",
                    self,
                    configured.get().api(),
                    configured.get().raft(),
                    known.get().api(),
                    known.get().raft());
        }
    }

    /** Refreshes the status; call it at the pace of the node. */
    void tick() {
        if (tickQueued.compareAndSet(false, true)) {
            executor.execute(() -> {
                tickQueued.set(false);
                diskSpace = readDiskSpace();
                log.tick();
                leaderPlacement.tick();
            });
        }
    }

    private DiskSpace readDiskSpace() {
        try {
            if (store == null) {
                store = Files.getFileStore(data);
            }
            return new DiskSpace(store.getUsableSpace(), store.getTotalSpace());
        } catch (IOException failure) {
            return new DiskSpace(0, 0);
        }
    }

    @Override
    public Optional<Set<NodeId>> reachableVoters() {
        return log.reachableVoters();
    }

    @Override
    public boolean isAwaitingJoin() {
        return log.isAwaitingJoin();
    }

    @Override
    public DiskSpace disk() {
        return diskSpace;
    }

    @Override
    public HeapSpace heap() {
        return heap.read();
    }

    @Override
    public WriteLatency logWrites() {
        return log.logWrites();
    }

    @Override
    public List<CertificateStatus> certificates() {
        return tls.certificates();
    }

    @Override
    public void metrics(Consumer<String> callback) {
        metrics.accept(callback);
    }

    @Override
    public int takeCommitMicros() {
        return commitMicros.getAsInt();
    }

    @Override
    public void publishReport(String report) {
        log.publishReport(report);
    }

    @Override
    public void avoidLeadership(boolean draining) {
        log.setDraining(draining);
    }
}
