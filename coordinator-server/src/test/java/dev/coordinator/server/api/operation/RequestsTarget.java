package dev.coordinator.server.api.operation;

import static dev.coordinator.server.fuzz.FuzzTarget.require;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Struct;
import com.google.protobuf.Timestamp;
import com.google.protobuf.Value;
import com.google.rpc.Status;
import dev.coordinator.common.net.ListenerLimits.LimitMeter;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import dev.coordinator.lease.PoolView;
import dev.coordinator.lease.StateSnapshot;
import dev.coordinator.server.api.call.ApiException;
import dev.coordinator.server.api.call.FieldViolations.Validated;
import dev.coordinator.server.api.checkin.CheckInRequestParser;
import dev.coordinator.server.fuzz.FuzzInputParts;
import dev.coordinator.server.fuzz.FuzzTarget;
import dev.coordinator.server.replication.codec.LogEntry;
import dev.coordinator.server.replication.codec.LogEntryCodec;
import dev.coordinator.v1.CallOffHandoverRequest;
import dev.coordinator.v1.CancelSwitchOverRequest;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CordonRequest;
import dev.coordinator.v1.DeletePoolRequest;
import dev.coordinator.v1.EvictRequest;
import dev.coordinator.v1.FailOverRequest;
import dev.coordinator.v1.LeaveRequest;
import dev.coordinator.v1.PauseRequest;
import dev.coordinator.v1.PoolSettings;
import dev.coordinator.v1.Renewal;
import dev.coordinator.v1.ResumeRequest;
import dev.coordinator.v1.ScheduleSwitchOverRequest;
import dev.coordinator.v1.SwitchOverRequest;
import dev.coordinator.v1.UncordonRequest;
import dev.coordinator.v1.UpdatePoolSettingsRequest;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Fuzz target for sequences of client and operator requests, through validation into the log and the state. A request
 * that passes validation must be applicable, because a command that can't be applied stops every node.
 */
public final class RequestsTarget implements FuzzTarget {

    private static final CheckInRequest FIRST = CheckInRequest.newBuilder()
            .setPool("p")
            .setInstanceId("a")
            .setIncarnation(7)
            .setSeq(1)
            .setPriority(3)
            .setAddress("10.0.0.1:80")
            .putLabels("zone", "x")
            .setInfo(Struct.newBuilder()
                    .putFields("n", Value.newBuilder().setNumberValue(1).build()))
            .build();

    private static final CheckInRequest SECOND =
            CheckInRequest.newBuilder().setPool("p").setInstanceId("b").build();

    private static final CheckInRequest UNELECTABLE =
            SECOND.toBuilder().setElectable(false).setUnelectableReason("full").build();

    private static final long WALL = 1_800_000_000_000L;

    @FunctionalInterface
    private interface Reader {
        Command read(byte[] bytes) throws InvalidProtocolBufferException;
    }

    private static final List<Reader> READERS = List.of(
            bytes -> valid(new CheckInRequestParser(true, LimitMeter.NONE).parse(CheckInRequest.parseFrom(bytes))),
            bytes -> valid(CheckInRequestParser.parse(Renewal.parseFrom(bytes))),
            bytes -> valid(CheckInRequestParser.parse(LeaveRequest.parseFrom(bytes))),
            bytes -> OperationRequestParser.parse(UpdatePoolSettingsRequest.parseFrom(bytes)),
            bytes -> OperationRequestParser.parse(SwitchOverRequest.parseFrom(bytes)),
            bytes -> OperationRequestParser.parse(ScheduleSwitchOverRequest.parseFrom(bytes)),
            bytes -> OperationRequestParser.parse(CancelSwitchOverRequest.parseFrom(bytes)),
            bytes -> OperationRequestParser.parse(FailOverRequest.parseFrom(bytes)),
            bytes -> OperationRequestParser.parse(CallOffHandoverRequest.parseFrom(bytes)),
            bytes -> OperationRequestParser.parse(PauseRequest.parseFrom(bytes)),
            bytes -> OperationRequestParser.parse(ResumeRequest.parseFrom(bytes)),
            bytes -> OperationRequestParser.parse(CordonRequest.parseFrom(bytes)),
            bytes -> OperationRequestParser.parse(UncordonRequest.parseFrom(bytes)),
            bytes -> OperationRequestParser.parse(EvictRequest.parseFrom(bytes)),
            bytes -> OperationRequestParser.parse(DeletePoolRequest.parseFrom(bytes)));

    @Override
    public boolean accepts(byte[] input) {
        LeaseStateMachine state = new LeaseStateMachine();
        long millis = 0;
        boolean taken = false;
        for (FuzzInputParts.Piece piece : FuzzInputParts.of(input).all()) {
            millis += 1_000L * (piece.kind() / READERS.size());
            Optional<Command> command = command(piece);
            if (command.isPresent()) {
                taken = true;
                apply(command.get(), new EntryTimestamp(new ClusterTime(millis), WALL + millis), state);
            }
        }
        if (taken) {
            StateSnapshot snapshot = state.snapshot();
            require(
                    LeaseStateMachine.from(snapshot).snapshot().equals(snapshot),
                    "a state changes when it is restored");
            state.list("", Optional.empty(), 100).forEach(pool -> readable(pool, state));
        }
        return taken;
    }

    private static Optional<Command> command(FuzzInputParts.Piece piece) {
        try {
            return Optional.of(READERS.get(piece.kind() % READERS.size())
                    .read(piece.content().toByteArray()));
        } catch (ApiException invalid) {
            require(invalid.status().getSerializedSize() < 8_000, "an error is too long for the headers of a response");
        } catch (InvalidProtocolBufferException noMessage) {
            // Rejected before any service receives it.
        }
        return Optional.empty();
    }

    private static <C extends Command> C valid(Validated<C> request) {
        return switch (request) {
            case Validated.Valid(C command) -> command;
            case Validated.Invalid(Status error) -> throw new ApiException(error);
        };
    }

    private static void apply(Command command, EntryTimestamp entryTimestamp, LeaseStateMachine state) {
        LogEntryCodec.requireEncodable(command);
        LogEntry logEntry = new LogEntry(entryTimestamp, List.of(command));
        require(
                LogEntryCodec.decode(LogEntryCodec.encode(logEntry)).equals(logEntry),
                "followers read another command than the leader");
        require(
                state.apply(entryTimestamp, logEntry.commands(), change -> {}).size() == 1,
                "a command without a decision");
    }

    private static void readable(PoolView pool, LeaseStateMachine state) {
        require(state.explain(pool.name()).isPresent(), "a pool that can't be explained");
        require(state.history(pool.name()).isPresent(), "a pool without a history");
    }

    @Override
    public List<byte[]> seeds() {
        return Stream.concat(ofHandovers().stream(), ofInstances().stream()).toList();
    }

    private static List<byte[]> ofHandovers() {
        return List.of(
                sequence(
                        FIRST,
                        SECOND,
                        Renewal.newBuilder()
                                .setHandle(1)
                                .setSeq(2)
                                .setHoldingEpoch(1)
                                .build()),
                sequence(
                        FIRST,
                        SECOND,
                        SwitchOverRequest.newBuilder().setPool("p").setTo("b").build(),
                        FIRST),
                sequence(
                        FIRST,
                        SECOND,
                        scheduled(),
                        CancelSwitchOverRequest.newBuilder().setPool("p").build()),
                sequence(
                        FIRST,
                        SECOND,
                        FailOverRequest.newBuilder()
                                .setPool("p")
                                .setUnsafeNow(true)
                                .build(),
                        SECOND),
                sequence(
                        SECOND,
                        FIRST,
                        PauseRequest.newBuilder().setPool("p").setForMs(60_000).build(),
                        UNELECTABLE));
    }

    private static List<byte[]> ofInstances() {
        return List.of(
                sequence(
                        FIRST,
                        CordonRequest.newBuilder()
                                .setPool("p")
                                .setInstanceId("a")
                                .build(),
                        SECOND,
                        FIRST),
                sequence(
                        FIRST,
                        EvictRequest.newBuilder()
                                .setPool("p")
                                .setInstanceId("a")
                                .setIncarnation(7)
                                .build()),
                sequence(
                        FIRST,
                        LeaveRequest.newBuilder()
                                .setPool("p")
                                .setInstanceId("a")
                                .setIncarnation(7)
                                .setSeq(2)
                                .build()),
                sequence(
                        FIRST,
                        DeletePoolRequest.newBuilder()
                                .setPool("p")
                                .setRequestedBy("x")
                                .build(),
                        SECOND),
                sequence(
                        settings(),
                        SECOND,
                        FIRST,
                        CallOffHandoverRequest.newBuilder().setPool("p").build()),
                sequence(
                        FIRST,
                        ResumeRequest.newBuilder().setPool("p").setComment("c").build()),
                sequence(
                        FIRST,
                        UncordonRequest.newBuilder()
                                .setPool("p")
                                .setInstanceId("a")
                                .build()));
    }

    private static ScheduleSwitchOverRequest scheduled() {
        return ScheduleSwitchOverRequest.newBuilder()
                .setPool("p")
                .setAt(Timestamp.newBuilder().setSeconds(WALL / 1_000 + 60))
                .build();
    }

    private static UpdatePoolSettingsRequest settings() {
        return UpdatePoolSettingsRequest.newBuilder()
                .setPool("p")
                .setSettings(PoolSettings.newBuilder()
                        .setCheckInIntervalMs(1_000)
                        .setLeaseTtlMs(10_000)
                        .setFailback(true)
                        .setMinCandidates(2))
                .build();
    }

    /** Requests with 30 s between each and the next. */
    private static byte[] sequence(MessageLite... requests) {
        List<String> kinds = List.of(
                "CheckInRequest",
                "Renewal",
                "LeaveRequest",
                "UpdatePoolSettingsRequest",
                "SwitchOverRequest",
                "ScheduleSwitchOverRequest",
                "CancelSwitchOverRequest",
                "FailOverRequest",
                "CallOffHandoverRequest",
                "PauseRequest",
                "ResumeRequest",
                "CordonRequest",
                "UncordonRequest",
                "EvictRequest",
                "DeletePoolRequest");
        return new FuzzInputParts(IntStream.range(0, requests.length)
                        .mapToObj(i -> new FuzzInputParts.Piece(
                                kinds.indexOf(requests[i].getClass().getSimpleName()) + 10 * READERS.size(),
                                requests[i].toByteString()))
                        .toList())
                .toBytes();
    }
}
