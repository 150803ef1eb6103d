package dev.coordinator.server.replication.codec;

import com.google.protobuf.ByteString;
import dev.coordinator.journal.v1.Label;
import dev.coordinator.journal.v1.SeatState;
import dev.coordinator.lease.ChallengedIncarnation;
import dev.coordinator.lease.DualClaim;
import dev.coordinator.lease.DuplicateId;
import dev.coordinator.lease.IncarnationId;
import dev.coordinator.lease.IncarnationInfo;
import dev.coordinator.lease.InstanceAttributes;
import dev.coordinator.lease.InstanceAttributes.Info;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.InstanceTurns;
import dev.coordinator.lease.Liveness;
import dev.coordinator.lease.RenewalHandle;
import dev.coordinator.lease.ReplacedIncarnation;
import dev.coordinator.lease.StateSnapshot.InstanceSnapshot;
import dev.coordinator.lease.WorkFacts;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Instances, with the attributes that they report, and conflicts between their incarnations ↔ protobuf messages. */
final class InstanceCodec {

    private InstanceCodec() {}

    static SeatState encode(InstanceSnapshot instance) {
        SeatState.Builder out = SeatState.newBuilder()
                .setId(instance.id().value())
                .setIncarnation(instance.incarnation().bits())
                .addAllLossesMs(instance.lossesMillis())
                .setHandle(instance.renewalHandle().number())
                .setSeq(instance.seq())
                .setLastSeenMs(instance.lastCheckInMillis())
                .setToldNextMs(instance.nextCheckInMillis())
                .setLiveSinceMs(instance.liveSinceMillis())
                .setEligibleSinceMsPlusOne(instance.eligibleSinceMillis() + 1)
                .setYieldsUntilMs(instance.yieldsUntilMillis())
                .setAlarmedEpoch(instance.claimedForeignEpoch())
                .setForgottenEpoch(instance.forgottenEpoch())
                .setFailedEpoch(instance.turns().failedEpoch())
                .setJoinedEpoch(instance.turns().joinedEpoch())
                .setMovedEpoch(instance.turns().movedEpoch())
                .setGaveWay(instance.turns().hasGivenWay())
                .setPresence(CodecSupport.ordinal(instance.liveness()))
                .setProfile(encode(instance.attributes()));
        instance.superseded().forEach(incarnation -> out.addSuperseded(incarnation.bits()));
        instance.challengedIncarnations()
                .forEach(challengedIncarnation -> out.addContenders(dev.coordinator.journal.v1.Contender.newBuilder()
                        .setIncarnation(challengedIncarnation.incarnation().bits())
                        .setNonce(challengedIncarnation.nonce())));
        instance.replaced()
                .forEach(each -> out.addReplaced(dev.coordinator.journal.v1.ReplacedRun.newBuilder()
                        .setIncarnation(each.incarnation().bits())
                        .setLastSeq(each.lastSeq())));
        instance.cordon().ifPresent(cordon -> out.setCordon(OperatorActionCodec.encode(cordon)));
        instance.duplicateId().ifPresent(duplicateId -> out.setDispute(encode(duplicateId)));
        instance.eviction().ifPresent(eviction -> out.setEviction(OperatorActionCodec.encode(eviction)));
        return out.build();
    }

    static InstanceSnapshot decode(SeatState in) {
        return new InstanceSnapshot(
                InstanceId.of(in.getId()),
                new IncarnationId(in.getIncarnation()),
                CodecSupport.decodeList(in.getSupersededList(), IncarnationId::new),
                CodecSupport.decodeList(
                        in.getContendersList(),
                        contender -> new ChallengedIncarnation(
                                new IncarnationId(contender.getIncarnation()), contender.getNonce())),
                CodecSupport.decodeList(
                        in.getReplacedList(),
                        each -> new ReplacedIncarnation(new IncarnationId(each.getIncarnation()), each.getLastSeq())),
                in.getLossesMsList(),
                decode(in.getProfile()),
                new RenewalHandle(in.getHandle()),
                in.getSeq(),
                in.getLastSeenMs(),
                in.getToldNextMs(),
                in.getLiveSinceMs(),
                in.getEligibleSinceMsPlusOne() - 1,
                in.getYieldsUntilMs(),
                in.getAlarmedEpoch(),
                in.getForgottenEpoch(),
                InstanceTurns.of(in.getFailedEpoch(), in.getJoinedEpoch(), in.getMovedEpoch(), in.getGaveWay()),
                CodecSupport.enumConstant(Liveness.values(), in.getPresence()),
                in.hasCordon() ? Optional.of(OperatorActionCodec.suspension(in.getCordon())) : Optional.empty(),
                in.hasDispute() ? Optional.of(decode(in.getDispute())) : Optional.empty(),
                in.hasEviction() ? Optional.of(OperatorActionCodec.eviction(in.getEviction())) : Optional.empty());
    }

    static dev.coordinator.journal.v1.Profile encode(InstanceAttributes instanceAttributes) {
        dev.coordinator.journal.v1.Profile.Builder out = dev.coordinator.journal.v1.Profile.newBuilder()
                .setUnelectable(!instanceAttributes.electable())
                .setUnelectableReason(instanceAttributes.unelectableReason())
                .setPriority(instanceAttributes.priority())
                .setAddress(instanceAttributes.address())
                .addAllLabels(labels(instanceAttributes.labels()))
                .setInfo(ByteString.copyFrom(instanceAttributes.info().toBytes()))
                .setLeaseTtlMs(instanceAttributes.leaseTtlMillis());
        if (!instanceAttributes.work().equals(WorkFacts.NONE)) {
            out.setWork(WorkCodec.encode(instanceAttributes.work()));
        }
        return out.build();
    }

    static InstanceAttributes decode(dev.coordinator.journal.v1.Profile in) {
        if (in.getSerializedSize() == 0) {
            return InstanceAttributes.DEFAULT;
        }
        return new InstanceAttributes(
                !in.getUnelectable(),
                in.getUnelectableReason(),
                in.getPriority(),
                in.getAddress(),
                labels(in.getLabelsList()),
                Info.of(in.getInfo().toByteArray()),
                in.getLeaseTtlMs(),
                in.hasWork() ? WorkCodec.decode(in.getWork()) : WorkFacts.NONE);
    }

    /** Whether all texts are valid Unicode, so that decoding returns the same texts. */
    static boolean isEncodable(InstanceAttributes instanceAttributes) {
        return CodecSupport.isWellFormed(instanceAttributes.address())
                && CodecSupport.isWellFormed(instanceAttributes.unelectableReason())
                && CodecSupport.isWellFormed(instanceAttributes.labels())
                && instanceAttributes.work().texts().allMatch(CodecSupport::isWellFormed);
    }

    static List<Label> labels(SortedMap<String, String> labels) {
        return labels.entrySet().stream()
                .map(label -> Label.newBuilder()
                        .setKey(label.getKey())
                        .setValue(label.getValue())
                        .build())
                .toList();
    }

    static SortedMap<String, String> labels(List<Label> labels) {
        SortedMap<String, String> map = new TreeMap<>();
        labels.forEach(label -> map.put(label.getKey(), label.getValue()));
        return map;
    }

    static dev.coordinator.journal.v1.Occupant encode(IncarnationInfo incarnationInfo) {
        return dev.coordinator.journal.v1.Occupant.newBuilder()
                .setIncarnation(incarnationInfo.incarnation().bits())
                .setAddress(incarnationInfo.address())
                .build();
    }

    static IncarnationInfo decode(dev.coordinator.journal.v1.Occupant in) {
        return new IncarnationInfo(new IncarnationId(in.getIncarnation()), in.getAddress());
    }

    static dev.coordinator.journal.v1.Dispute encode(DuplicateId duplicateId) {
        return dev.coordinator.journal.v1.Dispute.newBuilder()
                .setOwner(encode(duplicateId.owner()))
                .setOther(encode(duplicateId.other()))
                .setWallMs(duplicateId.wallMillis())
                .build();
    }

    static DuplicateId decode(dev.coordinator.journal.v1.Dispute in) {
        return new DuplicateId(decode(in.getOwner()), decode(in.getOther()), in.getWallMs());
    }

    static dev.coordinator.journal.v1.Alarm encode(DualClaim dualClaim) {
        return dev.coordinator.journal.v1.Alarm.newBuilder()
                .setInstanceId(dualClaim.instance().value())
                .setClaimant(encode(dualClaim.claimant()))
                .setEpoch(dualClaim.epoch())
                .setHolder(CodecSupport.idText(dualClaim.holder()))
                .setWallMs(dualClaim.wallMillis())
                .build();
    }

    static DualClaim decode(dev.coordinator.journal.v1.Alarm in) {
        return new DualClaim(
                InstanceId.of(in.getInstanceId()),
                decode(in.getClaimant()),
                in.getEpoch(),
                CodecSupport.optional(in.getHolder(), InstanceId::of),
                in.getWallMs());
    }
}
