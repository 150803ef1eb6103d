package dev.coordinator.server.membership;

import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.NodePlacement;
import dev.coordinator.server.cluster.Pace;
import dev.coordinator.server.cluster.RosterHolder;
import dev.coordinator.server.replication.LogChecksumHistory;
import dev.coordinator.server.replication.LogChecksumHistory.LogChecksum;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Tracker of the status that other nodes report: their replication lag, the lease rules that they support, and whether
 * they have applied the same log.
 *
 * <p>Requests it every few seconds, at most once a second while a client reads it, and less often from nodes that do
 * not respond. Thread-safe and non-blocking.
 */
public final class PeerStatusTracker {

    private static final long MIN_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long REPORT_VALID_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The longest time from the end of a request, also of one that has failed, until the next one to the same node. */
    public static final Duration LONGEST_PAUSE = Duration.ofNanos(BACKOFF_NANOS + INTERVAL_NANOS);

    /**
     * A running machine refuses a connection to a stopped node faster than this; a machine that is down does not
     * respond at all.
     */
    private static final long REFUSED_WITHIN_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /**
     * The latest report of one node.
     *
     * @param nodeInfo empty: it did not respond
     * @param lag in log entries
     * @param tookNanos time until the response or the failure
     */
    private record Report(Optional<NodeInfo> nodeInfo, long lag, long atNanos, long tookNanos) {}

    private final NodeId self;
    private final RosterHolder rosterHolder;
    private final VoterConfiguration voterConfiguration;
    private final LongSupplier committed;
    private final Time time;
    private final LogDivergenceDetector divergenceDetector;
    private final Map<NodeId, Report> reports = new ConcurrentHashMap<>();
    private final Map<NodeId, NodePlacement> placements = new ConcurrentHashMap<>();
    private final AtomicLong lastRound;

    /**
     * @param committed the last log entry that this node knows to be committed
     * @param applied checksum of the log that this node has applied
     * @param onDiverged called once, with the reason, if a majority has applied another log: then this node must
     *     stop
     */
    public PeerStatusTracker(
            NodeId self,
            RosterHolder rosterHolder,
            VoterConfiguration voterConfiguration,
            LongSupplier committed,
            LogChecksumHistory applied,
            Consumer<String> onDiverged,
            Time time) {
        this.self = self;
        this.rosterHolder = rosterHolder;
        this.voterConfiguration = voterConfiguration;
        this.committed = committed;
        this.time = time;
        this.divergenceDetector = new LogDivergenceDetector(applied, onDiverged);
        this.lastRound = new AtomicLong(time.nanoTime() - INTERVAL_NANOS);
    }

    /**
     * Requests the status of the other nodes if it is due, and compares their logs with this node's; to be called
     * at least once a second.
     */
    public void tick() {
        requestIfOlderThan(INTERVAL_NANOS);
        divergenceDetector.tick(rosterHolder.current());
    }

    private void requestIfOlderThan(long pauseNanos) {
        long now = time.nanoTime();
        long last = lastRound.get();
        if (Pace.isDue(now - last, pauseNanos) && lastRound.compareAndSet(last, now)) {
            others().stream()
                    .filter(clusterMember -> !isBackingOff(clusterMember.id(), now))
                    .forEach(clusterMember -> request(clusterMember));
        }
    }

    private List<ClusterMember> others() {
        return rosterHolder.current().members().values().stream()
                .filter(clusterMember -> !clusterMember.id().equals(self))
                .toList();
    }

    /**
     * Replication lag by node, in log entries, without nodes that have not reported it lately. Triggers a new request.
     */
    public Map<NodeId, Long> lagByNode() {
        requestIfOlderThan(MIN_INTERVAL_NANOS);
        Map<NodeId, Long> behind = new TreeMap<>();
        recent().forEach((node, report) -> behind.put(node, report.lag()));
        return behind;
    }

    /** By node, whether it has applied another log than this one; without nodes that could not be compared. */
    public Map<NodeId, Boolean> divergedNodes() {
        return divergenceDetector.divergedNodes();
    }

    /**
     * The newest version of the lease rules that each of the other nodes supports, by its latest report. Nodes that
     * have not responded for 10 s are missing.
     */
    public Map<NodeId, Integer> newestRules() {
        Map<NodeId, Integer> newest = new TreeMap<>();
        recent().forEach((node, report) -> report.nodeInfo().ifPresent(found -> newest.put(node, found.newestRules())));
        return newest;
    }

    /** {@link NodeInfo#report} by node. Nodes that have not responded for 10 s are missing. */
    public Map<NodeId, String> reportsByNode() {
        Map<NodeId, String> texts = new TreeMap<>();
        recent().forEach((node, report) -> report.nodeInfo().ifPresent(found -> texts.put(node, found.report())));
        return texts;
    }

    /** The place that another node has reported last, however long ago. */
    public Optional<NodePlacement> placementOf(NodeId node) {
        return Optional.ofNullable(placements.get(node));
    }

    private Map<NodeId, Report> recent() {
        long now = time.nanoTime();
        Map<NodeId, Report> recent = new TreeMap<>(reports);
        recent.values().removeIf(report -> report.nodeInfo().isEmpty() || now - report.atNanos() >= REPORT_VALID_NANOS);
        return recent;
    }

    /**
     * Whether to pause requests to the node: connecting to a machine that is down blocks a thread that others need.
     */
    private boolean isBackingOff(NodeId node, long now) {
        Report report = reports.get(node);
        return report != null
                && report.nodeInfo().isEmpty()
                && report.tookNanos() > REFUSED_WITHIN_NANOS
                && now - report.atNanos() < BACKOFF_NANOS;
    }

    /**
     * Computes the lag against the entries committed before the request, because later ones are not the node's lag.
     */
    private void request(ClusterMember clusterMember) {
        long before = committed.getAsLong();
        long asked = time.nanoTime();
        voterConfiguration.requestNodeInfo(clusterMember.raft(), found -> {
            Optional<NodeInfo> same = found.filter(info -> info.node().equals(clusterMember.id()));
            long behind = Math.max(0, before - same.map(NodeInfo::lastLogIndex).orElse(before));
            long now = time.nanoTime();
            reports.put(clusterMember.id(), new Report(same, behind, now, now - asked));
            if (same.isPresent()) {
                placements.put(clusterMember.id(), same.get().placement());
                divergenceDetector.recordReport(clusterMember.id(), checksum(clusterMember, same));
            } else {
                divergenceDetector.recordNoResponse(clusterMember.id());
            }
        });
    }

    /** Empty for a node on another data directory: it is not the voter in the roster. */
    private static Optional<LogChecksum> checksum(ClusterMember clusterMember, Optional<NodeInfo> found) {
        return found.filter(info -> info.storageId().equals(clusterMember.storageId()))
                .flatMap(NodeInfo::applied);
    }
}
