package dev.coordinator.server.api.cluster;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.coordinator.lease.StateUsage;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.membership.PeerStatusTracker;
import dev.coordinator.server.replication.StateReader;
import dev.coordinator.server.replication.StateReader.ReadCallback;
import dev.coordinator.time.Time;
import dev.coordinator.v1.ActivityPeriod;
import dev.coordinator.v1.ListenerCertificate;
import dev.coordinator.v1.NodeReport;
import dev.coordinator.v1.StatusResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

/**
 * Reporter of this node's figures: samples them for the charts, and exchanges them with the other nodes. They travel
 * as text in the info that nodes request from each other anyway. Thread-safe.
 */
public final class NodeReporter {

    private static final int MAX_FINDINGS = 8;

    /** The info of a node must stay a small message. Findings may quote whole files. */
    private static final int MAX_BYTES = 4_096;

    /** The findings are the main cost of a report, and the other nodes fetch it only every two seconds. */
    private static final Duration MAX_STATUS_AGE = Duration.ofMillis(1_500);

    private final StateReader reader;
    private final ClusterContext nodes;
    private final ActivityLog activity;
    private final BiFunction<Integer, StateUsage, StatusResponse> status;
    private final Time time;
    private Optional<NodeReport> own = Optional.empty();
    private Optional<StatusResponse> latestStatus = Optional.empty();
    private long latestStatusNanos;
    private long lastCheckIns = -1;
    private long lastNanos;

    /** @param status of this node, given the active version of the rules and the size of the state */
    public NodeReporter(
            StateReader reader,
            ClusterContext nodes,
            ActivityLog activity,
            BiFunction<Integer, StateUsage, StatusResponse> status,
            Time time) {
        this.time = time;
        this.reader = reader;
        this.nodes = nodes;
        this.activity = activity;
        this.status = status;
    }

    private record Applied(long checkIns, int rules, StateUsage usage) {}

    /** Takes a sample and publishes a report, now or soon. */
    public void tick(int connections) {
        reader.readStale(
                machine -> new Applied(machine.checkIns(), machine.rules().number(), machine.usage()),
                ReadCallback.of(
                        (_, applied) ->
                                sample(applied.checkIns(), publish(applied.rules(), applied.usage(), connections)),
                        _ -> publish(0, StateUsage.NONE, connections)));
    }

    /** Returns the id of the leader. */
    private synchronized String publish(int rules, StateUsage usage, int connections) {
        StatusResponse now = recentStatus(rules, usage);
        NodeReport.Builder report = NodeReport.newBuilder()
                .setNodeId(now.getNodeId())
                .setVersion(now.getVersion())
                .setUptimeMs(now.getUptimeMs())
                .setConnections(connections)
                .setDiskFreeBytes(now.getDiskFreeBytes())
                .setLogWrites(now.getLogWrites())
                .setHeapMaxBytes(now.getMemory().getHeapMaxBytes())
                .setCommitUs(nodes.self().takeCommitMicros())
                .setCertificateEndMs(now.getCertificatesList().stream()
                        .mapToLong(ListenerCertificate::getNotAfterMs)
                        .min()
                        .orElse(0));
        now.getFindingsList().stream()
                .filter(finding -> finding.getSerializedSize() <= MAX_BYTES / MAX_FINDINGS)
                .limit(MAX_FINDINGS)
                .forEach(report::addFindings);
        own = Optional.of(report.build());
        nodes.self().publishReport(Base64.getEncoder().encodeToString(own.get().toByteArray()));
        return now.getLeaderId();
    }

    private StatusResponse recentStatus(int rules, StateUsage usage) {
        if (latestStatus.isEmpty() || time.since(latestStatusNanos).compareTo(MAX_STATUS_AGE) > 0) {
            latestStatus = Optional.of(status.apply(rules, usage));
            latestStatusNanos = time.nanoTime();
        }
        return latestStatus.get();
    }

    private synchronized void sample(long checkIns, String leader) {
        long nanos = time.nanoTime();
        if (lastCheckIns >= 0) {
            activity.sample(ActivityPeriod.newBuilder()
                    .setEndMs(time.millis())
                    .setLengthMs((int) Math.max(1, TimeUnit.NANOSECONDS.toMillis(nanos - lastNanos)))
                    // The count starts again when a snapshot replaces the state.
                    .setCheckIns((int) Math.max(0, checkIns - lastCheckIns))
                    .setCommitUs(reports().stream()
                            .filter(report -> report.getNodeId().equals(leader))
                            .mapToInt(NodeReport::getCommitUs)
                            .findFirst()
                            .orElse(0)));
        }
        lastCheckIns = checkIns;
        lastNanos = nanos;
    }

    /** The report of this node, then those of the others. */
    public synchronized List<NodeReport> reports() {
        List<NodeReport> all = new ArrayList<>(own.stream().toList());
        for (Map.Entry<NodeId, String> other :
                nodes.peerStatusTracker().reportsByNode().entrySet()) {
            decode(other.getValue())
                    .filter(report -> report.getNodeId().equals(other.getKey().value()))
                    .ifPresent(all::add);
        }
        return all;
    }

    /** Maximum heap in bytes by node: of this one, and of the others that have reported it lately. */
    public static Map<NodeId, Long> heaps(NodeId self, ClusterContext.LocalNode own, PeerStatusTracker peers) {
        Map<NodeId, Long> heaps = new HashMap<>();
        peers.reportsByNode()
                .forEach((node, text) -> decode(text)
                        .map(NodeReport::getHeapMaxBytes)
                        .filter(bytes -> bytes > 0)
                        .ifPresent(bytes -> heaps.put(node, bytes)));
        heaps.put(self, own.heap().maxBytes());
        return heaps;
    }

    private static Optional<NodeReport> decode(String text) {
        try {
            return Optional.of(NodeReport.parseFrom(Base64.getDecoder().decode(text)));
        } catch (InvalidProtocolBufferException | IllegalArgumentException unreadable) {
            return Optional.empty();
        }
    }
}
