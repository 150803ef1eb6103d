package dev.coordinator.server.replication.codec;

import dev.coordinator.journal.v1.StoredCheckpoints;
import dev.coordinator.journal.v1.UpdateCheckpoints;
import dev.coordinator.journal.v1.VisibleCheckpoints;
import dev.coordinator.journal.v1.WriteResult;
import dev.coordinator.lease.CheckpointResult;
import dev.coordinator.lease.CheckpointWrite;
import dev.coordinator.lease.CheckpointsView;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.IncarnationId;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.PoolCheckpoints;
import dev.coordinator.lease.PoolName;

/** Checkpoints, their writes and the results ↔ protobuf messages. */
final class CheckpointCodec {

    private CheckpointCodec() {}

    static dev.coordinator.journal.v1.CheckpointWrite encode(CheckpointWrite write) {
        return dev.coordinator.journal.v1.CheckpointWrite.newBuilder()
                .setEpoch(write.epoch())
                .addAllValues(InstanceCodec.labels(write.values()))
                .build();
    }

    static CheckpointWrite decode(dev.coordinator.journal.v1.CheckpointWrite in) {
        return new CheckpointWrite(in.getEpoch(), InstanceCodec.labels(in.getValuesList()));
    }

    static UpdateCheckpoints encode(Command.UpdateCheckpoints update) {
        UpdateCheckpoints.Builder out = UpdateCheckpoints.newBuilder()
                .setPool(update.pool().value())
                .addAllValues(InstanceCodec.labels(update.values()))
                .setClear(update.clear());
        OperatorActionCodec.encode(update.requester(), out::setActor);
        update.precondition().map(PreconditionCodec::encode).ifPresent(out::setPrecondition);
        return out.build();
    }

    static Command decode(UpdateCheckpoints in) {
        return new Command.UpdateCheckpoints(
                new PoolName(in.getPool()),
                InstanceCodec.labels(in.getValuesList()),
                in.getClear(),
                OperatorActionCodec.decode(in.getActor()),
                PreconditionCodec.decode(in.hasPrecondition(), in.getPrecondition()));
    }

    static StoredCheckpoints encode(PoolCheckpoints checkpoints) {
        StoredCheckpoints.Builder out = StoredCheckpoints.newBuilder()
                .addAllValues(InstanceCodec.labels(checkpoints.values()))
                .setWrittenByEpoch(checkpoints.writtenByEpoch())
                .setWrittenWallMs(checkpoints.writtenWallMillis())
                .setClusterEpoch(checkpoints.clusterEpoch())
                .setAnnouncedUntilMs(checkpoints.announcedUntil().millis());
        for (PoolCheckpoints.Receipt receipt : checkpoints.receipts()) {
            out.addReceipts(StoredCheckpoints.Receipt.newBuilder()
                    .setInstanceId(receipt.writer().value())
                    .setIncarnation(receipt.incarnation().bits())
                    .setEpoch(receipt.epoch())
                    .setFingerprint(receipt.fingerprint()));
        }
        return out.build();
    }

    static PoolCheckpoints decode(StoredCheckpoints in) {
        return new PoolCheckpoints(
                InstanceCodec.labels(in.getValuesList()),
                in.getWrittenByEpoch(),
                in.getWrittenWallMs(),
                in.getClusterEpoch(),
                new ClusterTime(in.getAnnouncedUntilMs()),
                CodecSupport.decodeList(in.getReceiptsList(), CheckpointCodec::decodeReceipt));
    }

    private static PoolCheckpoints.Receipt decodeReceipt(StoredCheckpoints.Receipt in) {
        return new PoolCheckpoints.Receipt(
                InstanceId.of(in.getInstanceId()),
                new IncarnationId(in.getIncarnation()),
                in.getEpoch(),
                in.getFingerprint());
    }

    static VisibleCheckpoints encode(CheckpointsView view) {
        return VisibleCheckpoints.newBuilder()
                .addAllValues(InstanceCodec.labels(view.values()))
                .setMayBeOld(view.mayBeOld())
                .setRecordsOmitted(view.omitsRecords())
                .build();
    }

    static CheckpointsView decode(VisibleCheckpoints in) {
        return new CheckpointsView(InstanceCodec.labels(in.getValuesList()), in.getMayBeOld(), in.getRecordsOmitted());
    }

    static WriteResult encode(CheckpointResult result) {
        return WriteResult.newBuilder()
                .setOutcome(CodecSupport.ordinal(result.outcome()))
                .setMessage(result.message())
                .build();
    }

    static CheckpointResult decode(WriteResult in) {
        return new CheckpointResult(
                CodecSupport.enumConstant(CheckpointResult.WriteOutcome.values(), in.getOutcome()), in.getMessage());
    }
}
