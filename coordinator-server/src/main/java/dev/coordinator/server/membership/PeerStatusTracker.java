package dev.coordinator.server.membership;

import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.NodePlacement;
import dev.coordinator.server.cluster.Pace;
import dev.coordinator.server.cluster.RosterHolder;
import dev.coordinator.server.link.ElectionTimeout;
import dev.coordinator.server.link.LinkMatrix;
import dev.coordinator.server.link.LinkMeter;
import dev.coordinator.server.link.LinkReport;
import dev.coordinator.server.link.LinkState;
import dev.coordinator.server.link.LinkState.VotingAbility;
import dev.coordinator.server.replication.LogChecksumHistory;
import dev.coordinator.server.replication.LogChecksumHistory.LogChecksum;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracker of the status that other nodes report: their replication lag, the lease rules that they support, whether they
 * have applied the same log, and their links. The same requests measure this node's links.
 *
 * <p>Requests it every two seconds, and more often while a client reads it or the leader changes. Thread-safe and
 * non-blocking.
 */
public final class PeerStatusTracker {

    private static final Logger LOG = LoggerFactory.getLogger(PeerStatusTracker.class);

    private static final long URGENT_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long MIN_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long REPORT_VALID_NANOS = TimeUnit.SECONDS.toNanos(10);

    /**
     * The longest time from the end of a request until the next one to the same node, with room for a busy machine.
     */
    public static final Duration LONGEST_PAUSE = Duration.ofSeconds(12);

    /**
     * The latest report of one node.
     *
     * @param lag in log entries
     * @param isLatest false if a later request has failed
     */
    private record Report(NodeInfo nodeInfo, long lag, long atNanos, boolean isLatest) {}

    /**
     * What another node has reported.
     *
     * @param lag in log entries
     * @param age time since the response
     */
    record PeerStatus(NodeInfo info, long lag, Duration age) {}

    /** This node as an end of its links. No method may block. */
    public interface LinkOwner {

        NodePlacement placement();

        ElectionTimeout electionTimeout();

        /** Whether this node has had no slow work lately. */
        boolean isPrompt();

        /**
         * Called after each response.
         *
         * @param roundTrip of the slowest link. A node that doesn't respond at present counts with its last one
         * @param witnesses the other nodes that are
         */
        void linksMeasured(Duration roundTrip, Set<NodeId> witnesses);
    }

    private final NodeId self;
    private final LinkOwner owner;
    private final RosterHolder rosterHolder;
    private final VoterConfiguration voterConfiguration;
    private final LongSupplier committed;
    private final Time time;
    private final LogDivergenceDetector divergenceDetector;
    private final Map<NodeId, Report> reports = new ConcurrentHashMap<>();
    private final Map<NodeId, LinkMeter> meters = new ConcurrentHashMap<>();
    private final AtomicLong lastRound;

    /**
     * @param committed the last log entry that this node knows to be committed
     * @param applied checksum of the log that this node has applied
     * @param onDiverged called once, with the reason, if a majority has applied another log: then this node must
     *     stop
     */
    public PeerStatusTracker(
            NodeId self,
            LinkOwner owner,
            RosterHolder rosterHolder,
            VoterConfiguration voterConfiguration,
            LongSupplier committed,
            LogChecksumHistory applied,
            Consumer<String> onDiverged,
            Time time) {
        this.self = self;
        this.owner = owner;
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

    /** Requests the status unless that has just happened. A lost leader may be the first sign of a slower link. */
    public void refresh() {
        requestIfOlderThan(URGENT_INTERVAL_NANOS);
    }

    private void requestIfOlderThan(long pauseNanos) {
        long now = time.nanoTime();
        long last = lastRound.get();
        if (Pace.isDue(now - last, pauseNanos) && lastRound.compareAndSet(last, now)) {
            Map<NodeId, ClusterMember> members = rosterHolder.current().members();
            meters.keySet().retainAll(members.keySet());
            reports.keySet().retainAll(members.keySet());
            members.values().stream()
                    .filter(clusterMember -> !clusterMember.id().equals(self))
                    .forEach(clusterMember -> request(clusterMember, LinkMeter.SAMPLES - 1));
        }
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
        recent().forEach((node, report) -> newest.put(node, report.nodeInfo().newestRules()));
        return newest;
    }

    /** The latest info by node. Nodes that have not responded for 10 s are missing. */
    public Map<NodeId, NodeInfo> infoByNode() {
        Map<NodeId, NodeInfo> infos = new TreeMap<>();
        recent().forEach((node, report) -> infos.put(node, report.nodeInfo()));
        return infos;
    }

    /** {@link NodeInfo#report} by node. Nodes that have not responded for 10 s are missing. */
    public Map<NodeId, String> reportsByNode() {
        Map<NodeId, String> texts = new TreeMap<>();
        recent().forEach((node, report) -> texts.put(node, report.nodeInfo().report()));
        return texts;
    }

    /** Of the nodes that have responded to the last request. */
    List<PeerStatus> statuses() {
        return recent().values().stream()
                .map(report -> new PeerStatus(report.nodeInfo(), report.lag(), time.since(report.atNanos())))
                .toList();
    }

    /** Whether this node or another one names its site. */
    public boolean hasSites() {
        for (Report report : reports.values()) {
            if (report.nodeInfo().placement().site().isPresent()) {
                return true;
            }
        }
        return owner.placement().site().isPresent();
    }

    /** The links from this node, for the other nodes. */
    public LinkReport ownLinks() {
        long now = time.nanoTime();
        List<LinkState> links = new ArrayList<>();
        meters.values().forEach(meter -> links.add(meter.state(now)));
        ElectionTimeout timeout = owner.electionTimeout();
        return new LinkReport(links, timeout.current(), timeout.isFixed());
    }

    /** The links between all nodes. */
    public LinkMatrix links() {
        LinkReport own = ownLinks();
        Map<NodeId, LinkReport> all = new HashMap<>();
        all.put(self, own);
        for (LinkState link : own.links()) {
            Report report = reports.get(link.to());
            if (report != null && link.reachable()) {
                report.nodeInfo().links().ifPresent(its -> all.put(link.to(), its.after(time.since(report.atNanos()))));
            }
        }
        return new LinkMatrix(
                self,
                owner.placement(),
                List.copyOf(rosterHolder.current().members().values()),
                all);
    }

    private Map<NodeId, Report> recent() {
        long now = time.nanoTime();
        Map<NodeId, Report> recent = new TreeMap<>(reports);
        recent.values().removeIf(report -> !report.isLatest() || now - report.atNanos() >= REPORT_VALID_NANOS);
        return recent;
    }

    /**
     * Computes the lag against the entries committed before the request, because later ones are not the node's lag.
     *
     * @param repeats how many more requests may follow at once, to confirm that the link has become slower
     */
    private void request(ClusterMember clusterMember, int repeats) {
        NodeId node = clusterMember.id();
        long before = committed.getAsLong();
        long asked = time.nanoTime();
        voterConfiguration.requestNodeInfo(clusterMember.raft(), found -> {
            LinkMeter meter = meters.computeIfAbsent(node, first -> new LinkMeter(first, asked));
            Optional<NodeInfo> same = found.filter(info -> info.node().equals(node));
            if (same.isEmpty()) {
                meter.recordFailure();
                // Requests overlap: one that was sent before the last response says nothing new.
                reports.computeIfPresent(
                        node,
                        (key, last) -> last.atNanos() - asked > 0
                                ? last
                                : new Report(last.nodeInfo(), last.lag(), last.atNanos(), false));
                divergenceDetector.recordNoResponse(node);
                return;
            }
            NodeInfo info = same.get();
            long now = time.nanoTime();
            Report previous = reports.put(node, new Report(info, Math.max(0, before - info.lastLogIndex()), now, true));
            if (info.isTooOld() && (previous == null || !previous.nodeInfo().isTooOld())) {
                LOG.error(
                        "event=peer-too-old peer={} why=\"its release is before {}, and doesn't work with this one\""
                                + " then=\"roll this node back, and upgrade all nodes to {} first\"",
                        node,
                        RulesFloor.RELEASE,
                        RulesFloor.RELEASE);
            }
            divergenceDetector.recordReport(node, checksum(clusterMember, info));
            meter.recordAbility(ability(clusterMember, info));
            boolean mayBeSlower = meter.recordResponse(
                    info.placement(), Duration.ofNanos(now - asked), info.isPrompt() && owner.isPrompt(), now);
            notifyOwner();
            if (mayBeSlower && repeats > 0) {
                request(clusterMember, repeats - 1);
            }
        });
    }

    private static VotingAbility ability(ClusterMember clusterMember, NodeInfo info) {
        if (!info.storageId().equals(clusterMember.storageId())) {
            return VotingAbility.DATA_LOST;
        }
        return info.isStalled() ? VotingAbility.STALLED : VotingAbility.ABLE;
    }

    private void notifyOwner() {
        Duration slowest = Duration.ZERO;
        Set<NodeId> witnesses = new HashSet<>();
        for (Map.Entry<NodeId, LinkMeter> meter : meters.entrySet()) {
            Duration roundTrip = meter.getValue().confirmedRoundTrip().orElse(Duration.ZERO);
            slowest = roundTrip.compareTo(slowest) > 0 ? roundTrip : slowest;
            Report report = reports.get(meter.getKey());
            if (report != null && report.nodeInfo().placement().witness()) {
                witnesses.add(meter.getKey());
            }
        }
        owner.linksMeasured(slowest, witnesses);
    }

    /** Empty for a node on another data directory: it is not the voter in the roster. */
    private static Optional<LogChecksum> checksum(ClusterMember clusterMember, NodeInfo info) {
        return info.storageId().equals(clusterMember.storageId()) ? info.applied() : Optional.empty();
    }
}
