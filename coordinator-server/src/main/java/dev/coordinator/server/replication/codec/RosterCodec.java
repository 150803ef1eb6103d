package dev.coordinator.server.replication.codec;

import dev.coordinator.journal.v1.Entry;
import dev.coordinator.journal.v1.ImageHeader;
import dev.coordinator.journal.v1.RecordedNodeChange;
import dev.coordinator.lease.Requester;
import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.ClusterMember.MemberState;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.cluster.NodeChange;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.cluster.RosterHistory;
import dev.coordinator.server.cluster.RosterHistory.RecordedChange;
import dev.coordinator.server.cluster.RosterUpdate;
import dev.coordinator.server.cluster.StorageId;
import java.util.Optional;

/** Nodes of the cluster ↔ protobuf messages. */
final class RosterCodec {

    private RosterCodec() {}

    static void encode(RosterUpdate next, Entry.Builder out) {
        out.setRoster(encode(next.roster()));
        next.change().ifPresent(change -> out.setNodeChange(encode(change)));
    }

    static Optional<RosterUpdate> decode(Entry in) {
        if (in.hasRoster()) {
            return Optional.of(new RosterUpdate(
                    decode(in.getRoster()),
                    in.hasNodeChange() ? Optional.of(decode(in.getNodeChange())) : Optional.empty()));
        }
        if (in.hasNodeChange()) {
            throw new DecodingException("a change of the nodes without the resulting roster");
        }
        return Optional.empty();
    }

    /** Writes no roster if the log never contained one. */
    static void encode(RosterHistory nodes, ImageHeader.Builder out) {
        if (nodes.roster().isWritten()) {
            out.setRoster(encode(nodes.roster()));
        }
        nodes.history()
                .forEach(recorded -> out.addNodeChanges(RecordedNodeChange.newBuilder()
                        .setVersion(recorded.version())
                        .setWallMs(recorded.wallMillis())
                        .setChange(encode(recorded.change()))));
    }

    static RosterHistory decode(ImageHeader in) {
        return new RosterHistory(
                in.hasRoster() ? written(in.getRoster()) : Roster.NONE,
                CodecSupport.decodeList(
                        in.getNodeChangesList(),
                        each -> new RecordedChange(each.getVersion(), each.getWallMs(), decode(each.getChange()))));
    }

    private static Roster written(dev.coordinator.journal.v1.Roster in) {
        Roster roster = decode(in);
        if (!roster.isWritten()) {
            throw new DecodingException("a roster of version " + roster.version() + ", which the log cannot contain");
        }
        return roster;
    }

    private static dev.coordinator.journal.v1.NodeChange encode(NodeChange change) {
        dev.coordinator.journal.v1.NodeChange.Builder out = dev.coordinator.journal.v1.NodeChange.newBuilder()
                .setKind(CodecSupport.ordinal(change.kind()))
                .setMember(encode(change.member()));
        OperatorActionCodec.encode(change.requester(), out::setRequester);
        return out.build();
    }

    private static NodeChange decode(dev.coordinator.journal.v1.NodeChange in) {
        return new NodeChange(
                CodecSupport.enumConstant(NodeChange.Kind.values(), in.getKind()),
                decode(in.getMember()),
                OperatorActionCodec.decode(in.getRequester()));
    }

    /** Whether name and comment are valid Unicode, so that decoding returns the same text. */
    static boolean isEncodable(Requester requester) {
        return CodecSupport.isWellFormed(requester.name()) && CodecSupport.isWellFormed(requester.comment());
    }

    private static dev.coordinator.journal.v1.Roster encode(Roster roster) {
        dev.coordinator.journal.v1.Roster.Builder out =
                dev.coordinator.journal.v1.Roster.newBuilder().setVersion(roster.version());
        roster.members().values().forEach(clusterMember -> out.addMembers(encode(clusterMember)));
        return out.build();
    }

    private static dev.coordinator.journal.v1.Member encode(ClusterMember clusterMember) {
        return dev.coordinator.journal.v1.Member.newBuilder()
                .setId(clusterMember.id().value())
                .setFolder(clusterMember.storageId().number())
                .setApi(encode(clusterMember.api()))
                .setRaft(encode(clusterMember.raft()))
                .setStanding(CodecSupport.ordinal(clusterMember.state()))
                .build();
    }

    private static Roster decode(dev.coordinator.journal.v1.Roster in) {
        return new Roster(in.getVersion(), CodecSupport.decodeList(in.getMembersList(), RosterCodec::decode));
    }

    private static ClusterMember decode(dev.coordinator.journal.v1.Member in) {
        return new ClusterMember(
                new NodeId(in.getId()),
                new StorageId(in.getFolder()),
                decode(in.getApi()),
                decode(in.getRaft()),
                CodecSupport.enumConstant(MemberState.values(), in.getStanding()));
    }

    private static dev.coordinator.journal.v1.Address encode(HostPort address) {
        return dev.coordinator.journal.v1.Address.newBuilder()
                .setHost(address.host())
                .setPort(address.port())
                .build();
    }

    private static HostPort decode(dev.coordinator.journal.v1.Address in) {
        return new HostPort(in.getHost(), in.getPort());
    }
}
