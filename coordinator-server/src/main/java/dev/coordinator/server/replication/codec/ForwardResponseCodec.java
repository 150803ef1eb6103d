package dev.coordinator.server.replication.codec;

import com.google.common.primitives.ImmutableLongArray;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.coordinator.journal.v1.Answer;
import dev.coordinator.journal.v1.ForwardReply;
import dev.coordinator.journal.v1.Left;
import dev.coordinator.journal.v1.NotAppended;
import dev.coordinator.journal.v1.Operated;
import dev.coordinator.journal.v1.Outcome;
import dev.coordinator.journal.v1.PartOfOutcomes;
import dev.coordinator.journal.v1.Passed;
import dev.coordinator.journal.v1.Primary;
import dev.coordinator.journal.v1.Refused;
import dev.coordinator.lease.CheckInExtras;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.CommandResult.LeaseValidity;
import dev.coordinator.lease.CommandResult.NextCheckIn;
import dev.coordinator.lease.CommandResult.RejectionReason;
import dev.coordinator.lease.CommandResult.Violation;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.JobOrders;
import dev.coordinator.lease.LeaseEpoch;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolView.PrimaryView;
import dev.coordinator.lease.RenewalHandle;
import dev.coordinator.lease.Role;
import dev.coordinator.lease.RoleReason;
import dev.coordinator.server.replication.codec.PeerMessage.ForwardResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** Responses to forwarded batches ↔ bytes. */
public final class ForwardResponseCodec {

    private ForwardResponseCodec() {}

    /** Encodes a response of any length. */
    public static byte[] encode(ForwardResponse forwardResponse) {
        ForwardReply.Builder reply = ForwardReply.newBuilder();
        switch (forwardResponse) {
            case ForwardResponse.Completed completed -> {
                PartBuilder part = new PartBuilder(completed);
                IntStream.range(0, completed.commandResults().size()).forEach(part::add);
                reply.setPart(part.build(completed.continuation()));
            }
            case ForwardResponse.Unknown _ -> reply.setUnknown(dev.coordinator.journal.v1.Unknown.getDefaultInstance());
            case ForwardResponse.NotLeading _ ->
                reply.setNotAppended(NotAppended.newBuilder().setNotLeading(true));
            case ForwardResponse.Overloaded _ -> reply.setNotAppended(NotAppended.getDefaultInstance());
        }
        return reply.build().toByteArray();
    }

    /**
     * Encodes the next part of a response, which may be its only one.
     *
     * @param from number of results in the previous parts
     * @param continuation identifies the remaining results, if there are any
     * @param fullBytes size after which no further result is added
     */
    public static EncodedPart encodePart(
            ForwardResponse.Completed completed, int from, long continuation, int fullBytes) {
        PartBuilder part = new PartBuilder(completed);
        int next = from;
        while (next < completed.commandResults().size() && part.bytes < fullBytes) {
            part.add(next);
            next++;
        }
        boolean isLast = next == completed.commandResults().size();
        ForwardReply reply = ForwardReply.newBuilder()
                .setPart(part.build(isLast ? 0 : continuation))
                .build();
        return new EncodedPart(reply.toByteArray(), isLast);
    }

    /** An encoded part of a response. */
    @SuppressWarnings("ArrayRecordComponent") // It is written once and read once.
    public record EncodedPart(byte[] bytes, boolean isLast) {}

    /** Builder of a part. Encodes each primary once, however many results contain it. */
    private static final class PartBuilder {

        private final PartOfOutcomes.Builder part = PartOfOutcomes.newBuilder();
        private final dev.coordinator.journal.v1.Outcomes.Builder outcomes =
                dev.coordinator.journal.v1.Outcomes.newBuilder();
        private final Map<PrimaryView, Integer> positions = new HashMap<>();
        private final ForwardResponse.Completed completed;
        private long bytes;

        PartBuilder(ForwardResponse.Completed completed) {
            this.completed = completed;
            outcomes.setLogIndex(completed.lastLogIndex());
        }

        /** Adds the result with this position in the response. */
        void add(int number) {
            Outcome outcome = outcome(completed.commandResults().get(number))
                    .setLaterEntries(
                            outcomes.getLogIndex() - completed.logIndexes().get(number))
                    .build();
            bytes += outcome.getSerializedSize();
            outcomes.addOutcomes(outcome);
        }

        private Outcome.Builder outcome(CommandResult commandResult) {
            Outcome.Builder out = Outcome.newBuilder();
            return switch (commandResult) {
                case CommandResult.CheckInResult checkedIn ->
                    out.setAnswer(encode(checkedIn)
                            .setSharedPrimary(
                                    checkedIn.primary().map(this::position).orElse(0)));
                case CommandResult.Left(var ended) ->
                    out.setLeft(Left.newBuilder()
                            .setEndedEpoch(ended.map(LeaseEpoch::number).orElse(0L)));
                case CommandResult.BarrierPassed _ -> out.setPassed(Passed.getDefaultInstance());
                case CommandResult.SettingsApplied(var settings) -> out.setSettings(SettingsCodec.encodeAll(settings));
                case CommandResult.CheckpointsUpdated(var checkpoints) ->
                    out.setCheckpoints(CheckpointCodec.encode(checkpoints));
                case CommandResult.Rejected rejected -> out.setRefused(encode(rejected));
                case CommandResult.OperationAccepted accepted -> out.setOperated(encode(accepted));
            };
        }

        /** Position of the primary in the list, counted from 1. */
        private int position(PrimaryView view) {
            return positions.computeIfAbsent(view, absent -> {
                Primary primary = encode(absent);
                bytes += primary.getSerializedSize();
                part.addPrimaries(primary);
                return part.getPrimariesCount();
            });
        }

        PartOfOutcomes build(long continuation) {
            return part.setOutcomes(outcomes).setContinuation(continuation).build();
        }
    }

    /**
     * Decodes the bytes that {@link #encode} returned.
     *
     * @throws DecodingException if the bytes are not a response
     */
    public static ForwardResponse decode(byte[] bytes) {
        try {
            ForwardReply reply = ForwardReply.parseFrom(bytes);
            return switch (reply.getReplyCase()) {
                case OUTCOMES -> decode(reply.getOutcomes(), List.of(), 0);
                case PART ->
                    decode(
                            reply.getPart().getOutcomes(),
                            CodecSupport.decodeList(reply.getPart().getPrimariesList(), ForwardResponseCodec::decode),
                            reply.getPart().getContinuation());
                case NOT_APPENDED ->
                    reply.getNotAppended().getNotLeading()
                            ? new ForwardResponse.NotLeading()
                            : new ForwardResponse.Overloaded();
                case UNKNOWN -> new ForwardResponse.Unknown();
                case REPLY_NOT_SET -> throw new DecodingException("an empty response");
            };
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            throw new DecodingException("unreadable response of " + bytes.length + " bytes", e);
        }
    }

    private static Refused encode(CommandResult.Rejected rejected) {
        Refused.Builder out = Refused.newBuilder().setReason(CodecSupport.ordinal(rejected.reason()));
        rejected.violations()
                .forEach(violation -> out.addViolations(dev.coordinator.journal.v1.Violation.newBuilder()
                        .setField(violation.field())
                        .setLimit(violation.limit())
                        .setValue(violation.value())));
        return out.build();
    }

    private static Operated encode(CommandResult.OperationAccepted operationAccepted) {
        Operated.Builder out = Operated.newBuilder()
                .setPrimary(CodecSupport.idText(operationAccepted.primary()))
                .setSuccessor(CodecSupport.idText(operationAccepted.successor()));
        operationAccepted.withinMillis().ifPresent(out::setWithinMs);
        return out.build();
    }

    /** Encodes the result of a check-in without the primary. */
    private static Answer.Builder encode(CommandResult.CheckInResult checkInResult) {
        Answer.Builder out = Answer.newBuilder()
                .setPool(checkInResult.pool().value())
                .setInstanceId(checkInResult.instance().value())
                .setRole(CodecSupport.ordinal(checkInResult.role()))
                .setReason(CodecSupport.ordinal(checkInResult.reason()))
                .setEpoch(
                        checkInResult.validity().epoch().map(LeaseEpoch::number).orElse(0L))
                .setLeaseValidMs(checkInResult.validity().validMillis())
                .setNextCheckInMs(checkInResult.next().millis())
                .setNextIsExact(checkInResult.next().exact())
                .setStepDown(checkInResult.stepDownWithinMillis().isPresent())
                .setStepDownWithinMs(checkInResult.stepDownWithinMillis().orElse(0))
                .setPaused(checkInResult.paused())
                .setSeq(checkInResult.seq())
                .setNonce(checkInResult.nonce())
                .setHandle(checkInResult.renewalHandle().number());
        checkInResult.nextInLine().forEach(next -> out.addNextInLine(next.value()));
        checkInResult
                .supersededBy()
                .ifPresent(incarnationInfo -> out.setSupersededBy(InstanceCodec.encode(incarnationInfo)));
        CheckInExtras extras = checkInResult.extras();
        if (!extras.equals(CheckInExtras.NONE)) {
            extras.checkpoints().ifPresent(view -> out.setCheckpoints(CheckpointCodec.encode(view)));
            extras.write().ifPresent(result -> out.setWrite(CheckpointCodec.encode(result)));
            out.setLeaseTtlNotice(extras.leaseTtlNotice());
            out.setBudgetNotice(extras.budgetNotice());
            out.setNoStandbyWithoutDoubt(extras.jobOrders().noStandbyWithoutDoubt());
            extras.jobOrders().runsMayFinish().ifPresent(out::setRunsMayFinish);
            out.setGivesWay(extras.jobOrders().givesWay());
            out.setCheckpointsRevision(extras.jobOrders().revision());
            out.setJobReportRevision(extras.jobReportRevision());
            out.setHoldJobsForMs(extras.jobOrders().holdForMillis());
            extras.jobOrders().stops().forEach(run -> out.addStopRuns(JobCodec.encode(run)));
        }
        return out;
    }

    private static Primary encode(PrimaryView primary) {
        return Primary.newBuilder()
                .setInstanceId(primary.instance().value())
                .setEpoch(primary.epoch().number())
                .setSinceWallMs(primary.sinceWallMillis())
                .setAddress(primary.address())
                .addAllLabels(InstanceCodec.labels(primary.labels()))
                .setConfirmed(primary.confirmed())
                .build();
    }

    private static ForwardResponse.Completed decode(
            dev.coordinator.journal.v1.Outcomes in, List<PrimaryView> sharedPrimaries, long continuation) {
        return new ForwardResponse.Completed(
                ImmutableLongArray.copyOf(in.getOutcomesList().stream()
                        .mapToLong(outcome -> in.getLogIndex() - outcome.getLaterEntries())),
                CodecSupport.decodeList(in.getOutcomesList(), outcome -> decode(outcome, sharedPrimaries)),
                continuation);
    }

    private static CommandResult decode(Outcome in, List<PrimaryView> sharedPrimaries) {
        return switch (in.getOutcomeCase()) {
            case ANSWER -> decode(in.getAnswer(), primary(in.getAnswer(), sharedPrimaries));
            case LEFT -> new CommandResult.Left(epoch(in.getLeft().getEndedEpoch()));
            case PASSED -> CommandResult.BARRIER_PASSED;
            case SETTINGS -> new CommandResult.SettingsApplied(SettingsCodec.decodeAll(in.getSettings()));
            case CHECKPOINTS -> new CommandResult.CheckpointsUpdated(CheckpointCodec.decode(in.getCheckpoints()));
            case REFUSED -> decode(in.getRefused());
            case OPERATED -> decode(in.getOperated());
            case OUTCOME_NOT_SET -> throw new DecodingException("a kind of result that this release does not know");
        };
    }

    private static CommandResult decode(Refused in) {
        return new CommandResult.Rejected(
                CodecSupport.enumConstant(RejectionReason.values(), in.getReason()),
                CodecSupport.decodeList(
                        in.getViolationsList(),
                        violation -> new Violation(violation.getField(), violation.getLimit(), violation.getValue())));
    }

    private static CommandResult decode(Operated in) {
        return new CommandResult.OperationAccepted(
                CodecSupport.optional(in.getPrimary(), InstanceId::of),
                CodecSupport.optional(in.getSuccessor(), InstanceId::of),
                CodecSupport.optional(in.hasWithinMs(), in.getWithinMs()));
    }

    private static Optional<PrimaryView> primary(Answer in, List<PrimaryView> shared) {
        int position = in.getSharedPrimary();
        if (position == 0) {
            return in.hasPrimary() ? Optional.of(decode(in.getPrimary())) : Optional.empty();
        }
        if (position < 0 || position > shared.size()) {
            throw new DecodingException("a reference to primary " + position + ", of " + shared.size());
        }
        return Optional.of(shared.get(position - 1));
    }

    private static CommandResult decode(Answer in, Optional<PrimaryView> primary) {
        return new CommandResult.CheckInResult(
                new PoolName(in.getPool()),
                InstanceId.of(in.getInstanceId()),
                CodecSupport.enumConstant(Role.values(), in.getRole()),
                CodecSupport.enumConstant(RoleReason.values(), in.getReason()),
                new LeaseValidity(epoch(in.getEpoch()), in.getLeaseValidMs()),
                new NextCheckIn(in.getNextCheckInMs(), in.getNextIsExact()),
                CodecSupport.optional(in.getStepDown(), in.getStepDownWithinMs()),
                primary,
                CodecSupport.decodeList(in.getNextInLineList(), InstanceId::of),
                in.getPaused(),
                in.getSeq(),
                in.getNonce(),
                new RenewalHandle(in.getHandle()),
                in.hasSupersededBy() ? Optional.of(InstanceCodec.decode(in.getSupersededBy())) : Optional.empty(),
                extras(in));
    }

    private static CheckInExtras extras(Answer in) {
        boolean hasJobOrders = in.getHoldJobsForMs() != 0
                || in.getStopRunsCount() > 0
                || in.getNoStandbyWithoutDoubt()
                || in.hasRunsMayFinish()
                || in.getGivesWay()
                || in.getCheckpointsRevision() != 0;
        if (!in.hasCheckpoints()
                && !in.hasWrite()
                && in.getLeaseTtlNotice().isEmpty()
                && in.getBudgetNotice().isEmpty()
                && in.getJobReportRevision() == 0
                && !hasJobOrders) {
            return CheckInExtras.NONE;
        }
        return new CheckInExtras(
                in.hasCheckpoints() ? Optional.of(CheckpointCodec.decode(in.getCheckpoints())) : Optional.empty(),
                in.hasWrite() ? Optional.of(CheckpointCodec.decode(in.getWrite())) : Optional.empty(),
                in.getLeaseTtlNotice(),
                new JobOrders(
                        in.getHoldJobsForMs(),
                        CodecSupport.decodeList(in.getStopRunsList(), JobCodec::decode),
                        in.getNoStandbyWithoutDoubt(),
                        in.hasRunsMayFinish() ? Optional.of(in.getRunsMayFinish()) : Optional.empty(),
                        in.getGivesWay(),
                        in.getCheckpointsRevision()),
                in.getBudgetNotice(),
                in.getJobReportRevision());
    }

    private static PrimaryView decode(Primary in) {
        return new PrimaryView(
                InstanceId.of(in.getInstanceId()),
                new LeaseEpoch(in.getEpoch()),
                in.getSinceWallMs(),
                in.getAddress(),
                InstanceCodec.labels(in.getLabelsList()),
                in.getConfirmed());
    }

    private static Optional<LeaseEpoch> epoch(long number) {
        return number == 0 ? Optional.empty() : Optional.of(new LeaseEpoch(number));
    }
}
