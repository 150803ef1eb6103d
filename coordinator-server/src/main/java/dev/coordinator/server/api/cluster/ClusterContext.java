package dev.coordinator.server.api.cluster;

import dev.coordinator.server.api.backup.BackupContext;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.RosterHolder;
import dev.coordinator.server.membership.ClusterMembershipService;
import dev.coordinator.server.membership.MembershipReconciler.ChangeProgress;
import dev.coordinator.server.membership.PeerStatusTracker;
import dev.coordinator.server.membership.UpgradeFinalizer;
import dev.coordinator.server.replication.WriteLatency;
import dev.coordinator.server.tls.ListenerTls.CertificateStatus;
import dev.coordinator.server.webhook.Webhooks.WebhookStatus;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Access of the API to the nodes of the cluster.
 *
 * @param clusterName for people; may be empty
 * @param rosterHolder current list of nodes
 * @param clusterMembershipService adds, moves and removes nodes
 * @param changeProgress of the node that is joining or leaving
 * @param self status of this node
 * @param peerStatusTracker replication lag of the other nodes, and the links
 * @param webhooks deliveries by this node
 */
public record ClusterContext(
        String clusterName,
        RosterHolder rosterHolder,
        ClusterMembershipService clusterMembershipService,
        Supplier<Optional<ChangeProgress>> changeProgress,
        LocalNode self,
        PeerStatusTracker peerStatusTracker,
        Supplier<List<WebhookStatus>> webhooks,
        BackupContext backups,
        UpgradeFinalizer upgrade) {

    /** This node, as the API sees it. Safe for use by any thread; never blocks. */
    public interface LocalNode {

        /** Voters that the leader has heard from lately; empty unless this node leads. */
        Optional<Set<NodeId>> reachableVoters();

        /** Whether this node waits to be added to a cluster: its log is empty, and it is not one of the first nodes. */
        boolean isAwaitingJoin();

        /** File system of the data directory, measured a short while ago. */
        DiskSpace disk();

        /** Heap of this process. */
        HeapSpace heap();

        /** Latency of the latest writes to the log. */
        WriteLatency logWrites();

        /** Mean time of the commits of this node as the leader since the last call, in microseconds; 0: none. */
        int takeCommitMicros();

        /** Sets the text that other nodes receive with the info of this node. It has no spaces. */
        void publishReport(String report);

        /** Certificates of the listeners that use TLS. */
        List<CertificateStatus> certificates();

        /**
         * Collects the metrics of this node in Prometheus text format.
         *
         * @param callback receives the text, now or later, on any thread, once
         */
        void metrics(Consumer<String> callback);

        /** Whether to avoid leadership: the node then hands it over when it leads, and stands for election last. */
        void avoidLeadership(boolean draining);

        /**
         * Free space of a file system.
         *
         * @param freeBytes 0: unknown
         * @param totalBytes 0: unknown
         */
        record DiskSpace(long freeBytes, long totalBytes) {}

        /**
         * Use of a heap.
         *
         * @param retainedBytes what garbage collection has left
         * @param maxBytes 0: unknown
         */
        record HeapSpace(long retainedBytes, long maxBytes) {}
    }
}
