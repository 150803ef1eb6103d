package dev.coordinator.server.replication.codec;

import dev.coordinator.journal.v1.Candidate;
import dev.coordinator.journal.v1.Change;
import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Change.RankedCandidate.Verdict;
import dev.coordinator.lease.Change.Trigger;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.PoolName;
import java.util.Optional;

/** Changes of a pool, with what triggered them ↔ protobuf messages. */
final class ChangeCodec {

    private ChangeCodec() {}

    static Change encode(dev.coordinator.lease.Change change) {
        Change.Builder out = Change.newBuilder()
                .setKind(CodecSupport.ordinal(change.kind()))
                .setTrigger(encode(change.trigger()))
                .setFrom(CodecSupport.idText(change.from()))
                .setTo(CodecSupport.idText(change.to()))
                .setEpoch(change.epoch())
                .setWallMs(change.wallMillis())
                .setVacantForMs(change.vacantForMillis())
                .setPreviousSilentForMs(change.previousSilentForMillis())
                .setScheduledWallMs(change.scheduledWallMillis());
        change.job().ifPresent(event -> out.setJob(JobCodec.encode(event)));
        change.rankedCandidates()
                .forEach(rankedCandidate -> out.addCandidates(Candidate.newBuilder()
                        .setInstanceId(rankedCandidate.instance().value())
                        .setVerdict(CodecSupport.ordinal(rankedCandidate.verdict()))));
        return out.build();
    }

    static dev.coordinator.lease.Change decode(PoolName pool, Change in) {
        return new dev.coordinator.lease.Change(
                pool,
                CodecSupport.enumConstant(ChangeKind.values(), in.getKind()),
                decode(in.getTrigger()),
                CodecSupport.optional(in.getFrom(), InstanceId::of),
                CodecSupport.optional(in.getTo(), InstanceId::of),
                in.getEpoch(),
                in.getWallMs(),
                in.getVacantForMs(),
                in.getPreviousSilentForMs(),
                in.getScheduledWallMs(),
                CodecSupport.decodeList(
                        in.getCandidatesList(),
                        candidate -> new dev.coordinator.lease.Change.RankedCandidate(
                                InstanceId.of(candidate.getInstanceId()),
                                CodecSupport.enumConstant(Verdict.values(), candidate.getVerdict()))),
                in.hasJob() ? Optional.of(JobCodec.decode(in.getJob())) : Optional.empty());
    }

    static dev.coordinator.journal.v1.Trigger encode(Trigger trigger) {
        dev.coordinator.journal.v1.Trigger.Builder out = dev.coordinator.journal.v1.Trigger.newBuilder()
                .setCause(CodecSupport.ordinal(trigger.cause()))
                .setMissedCheckIns(trigger.missedCheckIns());
        OperatorActionCodec.encode(trigger.requester(), out::setActor);
        return out.build();
    }

    static Trigger decode(dev.coordinator.journal.v1.Trigger in) {
        return new Trigger(
                CodecSupport.enumConstant(ChangeCause.values(), in.getCause()),
                OperatorActionCodec.decode(in.getActor()),
                in.getMissedCheckIns());
    }
}
