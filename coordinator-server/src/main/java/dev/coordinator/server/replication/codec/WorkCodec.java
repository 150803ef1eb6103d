package dev.coordinator.server.replication.codec;

import com.google.protobuf.ByteString;
import dev.coordinator.journal.v1.StoredWork;
import dev.coordinator.lease.InstanceAttributes.Info;
import dev.coordinator.lease.WorkFacts;
import dev.coordinator.lease.WorkFacts.BrokenPart;
import dev.coordinator.lease.WorkFacts.TermFailure;
import java.util.Optional;

/** What an instance reports about its work ↔ protobuf messages. */
final class WorkCodec {

    private WorkCodec() {}

    static StoredWork encode(WorkFacts work) {
        StoredWork.Builder out = StoredWork.newBuilder()
                .setAwaitedJob(work.awaitedJob())
                .setInstalled(work.installed())
                .setHost(ByteString.copyFrom(work.host().toBytes()));
        work.startedEpoch().ifPresent(out::setStartedEpoch);
        work.failure().ifPresent(failure -> out.setFailure(encode(failure)));
        work.failingParts()
                .forEach(part -> out.addFailingPartsBuilder()
                        .setJob(part.isJob())
                        .setName(part.name())
                        .setReason(part.reason()));
        return out.build();
    }

    static WorkFacts decode(StoredWork in) {
        return new WorkFacts(
                CodecSupport.optional(in.hasStartedEpoch(), in.getStartedEpoch()),
                in.hasFailure() ? Optional.of(decode(in.getFailure())) : Optional.empty(),
                CodecSupport.decodeList(
                        in.getFailingPartsList(),
                        part -> new BrokenPart(part.getJob(), part.getName(), part.getReason())),
                in.getAwaitedJob(),
                in.getInstalled(),
                Info.of(in.getHost().toByteArray()));
    }

    static StoredWork.Failure encode(TermFailure failure) {
        return StoredWork.Failure.newBuilder()
                .setEpoch(failure.epoch())
                .setReason(failure.reason())
                .build();
    }

    static TermFailure decode(StoredWork.Failure in) {
        return new TermFailure(in.getEpoch(), in.getReason());
    }
}
