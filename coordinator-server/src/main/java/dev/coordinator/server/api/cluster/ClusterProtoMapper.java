package dev.coordinator.server.api.cluster;

import dev.coordinator.common.text.SiteName;
import dev.coordinator.server.api.call.StateAccess.SigningContext;
import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.ClusterMember.MemberState;
import dev.coordinator.server.cluster.NodeChange;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.cluster.RosterHistory.RecordedChange;
import dev.coordinator.server.link.LinkMatrix;
import dev.coordinator.server.membership.MembershipReconciler.ChangeProgress;
import dev.coordinator.server.replication.WriteLatency;
import dev.coordinator.server.signing.KeyRing.PublishedKey;
import dev.coordinator.server.signing.KeyRing.VerificationKey;
import dev.coordinator.server.tls.CertificateEnd;
import dev.coordinator.server.tls.ListenerTls.CertificateStatus;
import dev.coordinator.v1.JsonWebKey;
import dev.coordinator.v1.JsonWebKeySet;
import dev.coordinator.v1.ListenerCertificate;
import dev.coordinator.v1.Node;
import dev.coordinator.v1.NodeChangeKind;
import dev.coordinator.v1.NodeLink;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Converts nodes, their changes, certificates and public keys to protobuf messages. */
final class ClusterProtoMapper {

    /** A listener may trust all authorities of the system. */
    private static final int MAX_ISSUERS = 10;

    private ClusterProtoMapper() {}

    /** Converts the nodes with everything that this node knows about them. */
    static List<Node> toProto(ClusterContext nodes, LinkMatrix links, Map<NodeId, Long> behind) {
        Optional<Set<NodeId>> reachable = nodes.self().reachableVoters();
        Optional<ChangeProgress> changeProgress =
                reachable.isPresent() ? nodes.changeProgress().get() : Optional.empty();
        Map<NodeId, Boolean> contradictions = nodes.peerStatusTracker().divergedNodes();
        return nodes.rosterHolder().current().members().values().stream()
                .map(member -> {
                    Node.Builder node = node(member);
                    links.placementOf(member.id())
                            .ifPresent(place -> node.setSite(
                                            place.site().map(SiteName::value).orElse(""))
                                    .setWitness(place.witness()));
                    links.reportOf(member.id())
                            .ifPresent(report -> node.setElectionTimeoutMs(
                                            report.electionTimeout().toMillis())
                                    .setElectionTimeoutFixed(report.isTimeoutFixed()));
                    reachable.ifPresent(voters -> node.setWithinReach(voters.contains(member.id())));
                    changeProgress
                            .filter(last -> last.node().equals(member.id()))
                            .ifPresent(last -> {
                                node.setLastLogIndex(last.lastLogIndex()).setTrouble(last.lastError());
                                node.setWithinReach(node.getWithinReach()
                                        || last.lastError().isEmpty());
                            });
                    if (behind.containsKey(member.id())) {
                        node.setBehind(behind.get(member.id()));
                    }
                    if (contradictions.containsKey(member.id())) {
                        node.setContradicted(contradictions.get(member.id()));
                    }
                    return node.build();
                })
                .toList();
    }

    static List<NodeLink> toProto(LinkMatrix links) {
        List<NodeLink> all = new ArrayList<>();
        List<NodeId> nodes = links.nodes();
        for (NodeId from : nodes) {
            for (NodeId to : nodes) {
                links.link(from, to)
                        .ifPresent(link -> all.add(NodeLink.newBuilder()
                                .setFrom(from.value())
                                .setTo(to.value())
                                .setUp(link.reachable())
                                .setRoundTripUs(
                                        link.reachable()
                                                ? link.roundTrip()
                                                        .map(last -> Math.max(1, micros(last)))
                                                        .orElse(0L)
                                                : 0)
                                .setBroken(links.isBroken(from, to))
                                .setSilentMs(link.silent().toMillis())
                                .build()));
            }
        }
        return all;
    }

    static List<Node> toProto(Roster roster) {
        return roster.members().values().stream()
                .map(member -> node(member).build())
                .toList();
    }

    static dev.coordinator.v1.LogWrites toProto(WriteLatency writes) {
        return dev.coordinator.v1.LogWrites.newBuilder()
                .setWindowMs(writes.window().toMillis())
                .setCount(writes.count())
                .setMedianUs(micros(writes.median()))
                .setP99Us(micros(writes.p99()))
                .setMaxUs(micros(writes.max()))
                .build();
    }

    private static long micros(Duration duration) {
        return TimeUnit.NANOSECONDS.toMicros(duration.toNanos());
    }

    private static Node.Builder node(ClusterMember member) {
        return Node.newBuilder()
                .setNodeId(member.id().value())
                .setApiAddress(member.api().toString())
                .setRaftAddress(member.raft().toString())
                .setStanding(toProto(member.state()));
    }

    private static dev.coordinator.v1.NodeStanding toProto(MemberState memberState) {
        return switch (memberState) {
            case MEMBER -> dev.coordinator.v1.NodeStanding.NODE_STANDING_MEMBER;
            case JOINING -> dev.coordinator.v1.NodeStanding.NODE_STANDING_JOINING;
            case LEAVING -> dev.coordinator.v1.NodeStanding.NODE_STANDING_LEAVING;
        };
    }

    static JsonWebKeySet toKeySet(SigningContext signingContext) {
        JsonWebKeySet.Builder set = JsonWebKeySet.newBuilder();
        signingContext
                .publicKeys()
                .ring()
                .validAt(signingContext.clock().get())
                .forEach(key -> set.addKeys(toProto(key)));
        return set.build();
    }

    private static JsonWebKey toProto(PublishedKey published) {
        VerificationKey key = published.proposed().key();
        return JsonWebKey.newBuilder()
                .setKty("EC")
                .setCrv("P-256")
                .setAlg("ES256")
                .setUse("sig")
                .setKid(key.id())
                .setX(key.x())
                .setY(key.y())
                .setNodeId(published.proposed().node().value())
                .setRetiring(published.isRetiring())
                .build();
    }

    static List<ListenerCertificate> certificatesToProto(List<CertificateStatus> certificates) {
        return certificates.stream().map(ClusterProtoMapper::toProto).toList();
    }

    private static ListenerCertificate toProto(CertificateStatus status) {
        ListenerCertificate.Builder message = ListenerCertificate.newBuilder()
                .setListener(status.listener())
                .setSubject(status.subject())
                .addAllSubjectAltNames(status.names())
                .setNotBeforeMs(status.notBefore().toEpochMilli())
                .setNotAfterMs(status.notAfter().toEpochMilli())
                .setLoadedMs(status.loaded().toEpochMilli());
        message.setWarnFromMs(Math.max(1, status.ends().getFirst().warnFrom().toEpochMilli()));
        status.ends().stream()
                .skip(1)
                .sorted(Comparator.comparing(CertificateEnd::warnFrom))
                .limit(MAX_ISSUERS)
                .forEach(end -> message.addIssuersBuilder()
                        .setSubject(end.subject())
                        .setTrusted(end.use().isAuthority())
                        .setOwnChain(end.use() != CertificateEnd.CertificateUse.OTHER_AUTHORITY)
                        .setNotAfterMs(end.notAfter().toEpochMilli())
                        .setWarnFromMs(end.warnFrom().toEpochMilli()));
        status.authoritiesNotAfter().ifPresent(first -> message.setAuthoritiesNotAfterMs(first.toEpochMilli()));
        status.failure()
                .ifPresent(failure ->
                        message.setReloadFailedMs(failure.at().toEpochMilli()).setReloadFailure(failure.why()));
        return message.build();
    }

    static List<dev.coordinator.v1.NodeChange> changesToProto(List<RecordedChange> history) {
        return history.stream().map(ClusterProtoMapper::toProto).toList();
    }

    private static dev.coordinator.v1.NodeChange toProto(RecordedChange recorded) {
        NodeChange change = recorded.change();
        return dev.coordinator.v1.NodeChange.newBuilder()
                .setKind(toProto(change.kind()))
                .setNode(node(change.member()))
                .setRequestedBy(change.requester().name())
                .setComment(change.requester().comment())
                .setWallTimeMs(recorded.wallMillis())
                .setRosterVersion(recorded.version())
                .build();
    }

    private static NodeChangeKind toProto(NodeChange.Kind kind) {
        return switch (kind) {
            case ADDED -> NodeChangeKind.NODE_CHANGE_KIND_ADDED;
            case JOINED -> NodeChangeKind.NODE_CHANGE_KIND_JOINED;
            case MOVED -> NodeChangeKind.NODE_CHANGE_KIND_MOVED;
            case REMOVED -> NodeChangeKind.NODE_CHANGE_KIND_REMOVED;
            case LEFT -> NodeChangeKind.NODE_CHANGE_KIND_LEFT;
        };
    }
}
