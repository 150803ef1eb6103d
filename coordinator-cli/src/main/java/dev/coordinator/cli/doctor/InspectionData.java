package dev.coordinator.cli.doctor;

import dev.coordinator.cli.cluster.NodeView;
import dev.coordinator.cli.cluster.QuorumStatus;
import dev.coordinator.cli.doctor.ClockRateProbe.ClockRateMeasurement;
import dev.coordinator.cli.doctor.InspectionData.PoolReadResult;
import dev.coordinator.v1.GetPolicyResponse;
import dev.coordinator.v1.Host;
import dev.coordinator.v1.ListSitesResponse;
import dev.coordinator.v1.NodeRole;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.StatusResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Data about a cluster, collected from one machine within a few seconds.
 *
 * @param time time of the collection by this machine's wall clock
 * @param version of coordctl
 * @param endpointsSource where the endpoints are configured, for messages
 * @param earlier first status of every known node
 * @param later second status of every known node
 * @param laterAge maximum age of the second status at {@code time}
 * @param elapsed minimum time between the two statuses
 * @param clock empty if there was no leader with a quorum whose clock could be read twice
 * @param sites with the verdicts on their loss; empty if no node names a site, or none has answered
 * @param hosts of the instances; empty if no pool needs attention, or the leader has not listed them
 * @param policy of the cluster; empty without a quorum
 */
public record InspectionData(
        Instant time,
        String version,
        String endpointsSource,
        List<NodeView> earlier,
        List<NodeView> later,
        Duration laterAge,
        Duration elapsed,
        Optional<ClockRateMeasurement> clock,
        PoolReadResult pools,
        ListSitesResponse sites,
        List<Host> hosts,
        Optional<GetPolicyResponse> policy) {

    public InspectionData {
        earlier = List.copyOf(earlier);
        later = List.copyOf(later);
        hosts = List.copyOf(hosts);
    }

    /** The quorum status, from the second status of the nodes. */
    public QuorumStatus quorum() {
        return QuorumStatus.of(later);
    }

    /** The second status of all nodes that responded. */
    Stream<StatusResponse> respondingNodes() {
        return later.stream().flatMap(node -> node.status().stream());
    }

    /** The second status of all nodes of the cluster that responded. */
    Stream<StatusResponse> respondingMembers() {
        return later.stream().filter(node -> !node.isOutsideCluster()).flatMap(node -> node.status().stream());
    }

    /** Whether a node of the cluster has not responded. */
    boolean missesNode() {
        return later.stream().anyMatch(node -> node.status().isEmpty() && !node.isUnknownEndpoint());
    }

    Optional<StatusResponse> earlierStatus(StatusResponse node) {
        return earlier.stream()
                .flatMap(view -> view.status().stream())
                .filter(status -> status.getNodeId().equals(node.getNodeId()))
                .findFirst();
    }

    /** The leader that a majority follows, if it responded. */
    Optional<StatusResponse> leader() {
        QuorumStatus quorum = quorum();
        if (!quorum.hasQuorum()) {
            return Optional.empty();
        }
        return respondingNodes()
                .filter(status -> status.getNodeId().equals(quorum.leader()))
                .filter(status -> status.getRole() == NodeRole.NODE_ROLE_LEADER)
                .findFirst();
    }

    /**
     * Result of reading the pools.
     *
     * @param pools the first ones of each severity, sorted by name; empty if none could be read
     * @param checked number of pools that were read
     * @param unlisted number of pools that need attention, and are missing in {@code pools}
     * @param staleSource the node whose possibly outdated data was read without a quorum; otherwise empty
     * @param error why the pools couldn't be read; empty if they could
     */
    public record PoolReadResult(List<Pool> pools, int checked, int unlisted, String staleSource, String error) {

        public PoolReadResult {
            pools = List.copyOf(pools);
        }

        static PoolReadResult failed(String problem) {
            return new PoolReadResult(List.of(), 0, 0, "", problem);
        }
    }
}
