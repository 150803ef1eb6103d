package dev.coordinator.server.replication.codec;

import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.Eviction;
import dev.coordinator.lease.IncarnationId;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.Requester;
import dev.coordinator.lease.ScheduledSwitchover;
import dev.coordinator.lease.Suspension;
import java.util.function.Consumer;

/**
 * Operator actions that are in effect (pause, cordon, eviction, scheduled switchover), with who requested them ↔
 * protobuf messages.
 */
final class OperatorActionCodec {

    private OperatorActionCodec() {}

    /** Passes the message to {@code out}, unless there is no requester. */
    static void encode(Requester requester, Consumer<dev.coordinator.journal.v1.Actor> out) {
        if (!requester.equals(Requester.NONE)) {
            out.accept(dev.coordinator.journal.v1.Actor.newBuilder()
                    .setName(requester.name())
                    .setComment(requester.comment())
                    .build());
        }
    }

    static Requester decode(dev.coordinator.journal.v1.Actor in) {
        return new Requester(in.getName(), in.getComment());
    }

    static dev.coordinator.journal.v1.Suspension encode(Suspension suspension) {
        dev.coordinator.journal.v1.Suspension.Builder out =
                dev.coordinator.journal.v1.Suspension.newBuilder().setSinceWallMs(suspension.sinceWallMillis());
        CodecSupport.setUnlessNever(suspension.until(), out::setUntilMs);
        encode(suspension.requester(), out::setActor);
        return out.build();
    }

    static Suspension suspension(dev.coordinator.journal.v1.Suspension in) {
        return new Suspension(
                CodecSupport.timeOrNever(in.hasUntilMs(), in.getUntilMs()), in.getSinceWallMs(), decode(in.getActor()));
    }

    static dev.coordinator.journal.v1.Eviction encode(Eviction eviction) {
        dev.coordinator.journal.v1.Eviction.Builder out = dev.coordinator.journal.v1.Eviction.newBuilder()
                .setIncarnation(eviction.incarnation().bits())
                .setAtMs(eviction.at().millis())
                .setWallMs(eviction.wallMillis());
        encode(eviction.requester(), out::setActor);
        return out.build();
    }

    static Eviction eviction(dev.coordinator.journal.v1.Eviction in) {
        return new Eviction(
                new IncarnationId(in.getIncarnation()),
                new ClusterTime(in.getAtMs()),
                in.getWallMs(),
                decode(in.getActor()));
    }

    static dev.coordinator.journal.v1.Appointment encode(ScheduledSwitchover scheduledSwitchover) {
        dev.coordinator.journal.v1.Appointment.Builder out = dev.coordinator.journal.v1.Appointment.newBuilder()
                .setTo(CodecSupport.idText(scheduledSwitchover.to()))
                .setDueMs(scheduledSwitchover.due().millis())
                .setAtWallMs(scheduledSwitchover.atWallMillis())
                .setSinceWallMs(scheduledSwitchover.sinceWallMillis());
        encode(scheduledSwitchover.requester(), out::setActor);
        return out.build();
    }

    static ScheduledSwitchover scheduledSwitchover(dev.coordinator.journal.v1.Appointment in) {
        return new ScheduledSwitchover(
                CodecSupport.optional(in.getTo(), InstanceId::of),
                new ClusterTime(in.getDueMs()),
                in.getAtWallMs(),
                in.getSinceWallMs(),
                decode(in.getActor()));
    }

    /** Whether name and comment are valid Unicode, so that decoding returns the same text. */
    static boolean isEncodable(Requester requester) {
        return CodecSupport.isWellFormed(requester.name()) && CodecSupport.isWellFormed(requester.comment());
    }
}
