package dev.coordinator.server.replication.codec;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.coordinator.journal.v1.Announcement;
import dev.coordinator.journal.v1.FetchOutcomes;
import dev.coordinator.journal.v1.Forward;
import dev.coordinator.journal.v1.PoolChange;
import dev.coordinator.lease.Change;
import dev.coordinator.lease.PoolName;
import java.util.List;

/** Messages between nodes ↔ bytes. */
public final class PeerMessageCodec {

    private PeerMessageCodec() {}

    public static byte[] encode(PeerMessage message) {
        dev.coordinator.journal.v1.PeerMessage.Builder out =
                dev.coordinator.journal.v1.PeerMessage.newBuilder().setFormat(LogEntryCodec.FORMAT);
        switch (message) {
            case PeerMessage.Forward forward ->
                out.setForward(Forward.newBuilder()
                        .addAllRuns(CommandCodec.encode(forward.commands()))
                        .setUnhurried(!forward.urgent())
                        .setAcceptsParts(true));
            case PeerMessage.Announcement announcement -> out.setAnnouncement(encode(announcement));
            case PeerMessage.ProposeKey proposeKey -> out.setOfferedKey(KeyCodec.encode(proposeKey.key()));
            case PeerMessage.Fetch fetch ->
                out.setFetchOutcomes(FetchOutcomes.newBuilder()
                        .setContinuation(fetch.continuation())
                        .setReceived(fetch.received()));
        }
        return out.build().toByteArray();
    }

    private static Announcement encode(PeerMessage.Announcement announcement) {
        Announcement.Builder out = Announcement.newBuilder().setLogIndex(announcement.logIndex());
        announcement
                .changes()
                .forEach(change -> out.addChanges(
                        PoolChange.newBuilder().setPool(change.pool().value()).setChange(ChangeCodec.encode(change))));
        return out.build();
    }

    /**
     * Decodes the bytes that {@link #encode} returned.
     *
     * @throws DecodingException if the bytes are not a message of a known format
     */
    public static PeerMessage decode(byte[] bytes) {
        try {
            dev.coordinator.journal.v1.PeerMessage in =
                    UnknownFieldCheck.parseKnownFields(dev.coordinator.journal.v1.PeerMessage.parser(), bytes);
            LogEntryCodec.requireFormat(in.getFormat());
            UnknownFieldCheck.requireNothingSkipped(in, bytes);
            return switch (in.getMessageCase()) {
                case FORWARD ->
                    new PeerMessage.Forward(
                            CommandCodec.decode(in.getForward().getRunsList()),
                            !in.getForward().getUnhurried());
                case ANNOUNCEMENT -> decode(in.getAnnouncement());
                case OFFERED_KEY -> new PeerMessage.ProposeKey(KeyCodec.decode(in.getOfferedKey()));
                case FETCH_OUTCOMES ->
                    new PeerMessage.Fetch(
                            in.getFetchOutcomes().getContinuation(),
                            in.getFetchOutcomes().getReceived());
                case MESSAGE_NOT_SET -> throw new DecodingException("an empty message between nodes");
            };
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            throw new DecodingException("unreadable message of " + bytes.length + " bytes", e);
        }
    }

    private static PeerMessage decode(Announcement in) {
        List<Change> changes = CodecSupport.decodeList(
                in.getChangesList(), each -> ChangeCodec.decode(new PoolName(each.getPool()), each.getChange()));
        return new PeerMessage.Announcement(in.getLogIndex(), changes);
    }
}
