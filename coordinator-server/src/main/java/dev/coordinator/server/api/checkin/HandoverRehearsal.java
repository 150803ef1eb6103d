package dev.coordinator.server.api.checkin;

import dev.coordinator.common.net.ListenerLimits.LimitMeter;
import dev.coordinator.lease.Change;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import dev.coordinator.server.api.call.FieldViolations.Validated;
import dev.coordinator.server.replication.codec.ForwardResponseCodec;
import dev.coordinator.server.replication.codec.LogEntry;
import dev.coordinator.server.replication.codec.LogEntryCodec;
import dev.coordinator.server.replication.codec.PeerMessage;
import dev.coordinator.server.replication.codec.PeerMessage.ForwardResponse;
import dev.coordinator.server.replication.codec.PeerMessageCodec;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.LeaveRequest;
import dev.coordinator.v1.Nudge;
import dev.coordinator.v1.Renewal;
import dev.coordinator.v1.SessionRequest;
import dev.coordinator.v1.SessionResponse;
import java.util.ArrayList;
import java.util.List;

/**
 * One handover in a private state, from the requests to the responses. It loads and links the code, which would otherwise
 * take most of the time of a node's first real handover. It touches neither the node's state nor its log or network.
 */
public final class HandoverRehearsal {

    private static final String POOL = "rehearsal";
    private static final EntryTimestamp NOW = new EntryTimestamp(ClusterTime.ZERO, 1);

    private final CheckInRequestParser parser = new CheckInRequestParser(true, LimitMeter.NONE);
    private final LeaseStateMachine state = new LeaseStateMachine();
    private final NudgeDispatcher nudges = new NudgeDispatcher();
    private final List<Change> changes = new ArrayList<>();

    private HandoverRehearsal() {}

    /** Returns the changes of the rehearsed pool. */
    public static List<Change> run() {
        return new HandoverRehearsal().handOver();
    }

    private List<Change> handOver() {
        commit(state.initialCommand().stream().toList());
        commit(List.of(checkIn("a")));
        CommandResult.CheckInResult standby =
                (CommandResult.CheckInResult) commit(List.of(checkIn("b"))).getFirst();

        Command leave = parse(SessionRequest.newBuilder()
                .setLeave(LeaveRequest.newBuilder()
                        .setPool(POOL)
                        .setInstanceId("a")
                        .setIncarnation(1)
                        .setSeq(2)));
        announce(state.forecastHandovers(NOW.time()).designationAfter(leave).stream()
                .toList());
        Command renewal = parse(SessionRequest.newBuilder()
                .setRenewal(Renewal.newBuilder()
                        .setHandle(standby.renewalHandle().number())
                        .setSeq(2)
                        .setHoldingEpoch(0)));
        CommandResult.Left left =
                (CommandResult.Left) commit(List.of(leave, renewal)).getFirst();

        announce(changes);
        respond(SessionResponse.newBuilder().setNudge(Nudge.newBuilder()));
        respond(SessionResponse.newBuilder().setLeave(CheckInProtoMapper.toLeaveResponse(1, left)));
        return changes;
    }

    private Command checkIn(String instance) {
        return parse(SessionRequest.newBuilder()
                .setCheckIn(CheckInRequest.newBuilder()
                        .setPool(POOL)
                        .setInstanceId(instance)
                        .setIncarnation(1)
                        .setSeq(1)));
    }

    private Command parse(SessionRequest.Builder request) {
        Command command = ((Validated.Valid<? extends Command>) parser.parse(request.build())).value();
        LogEntryCodec.requireEncodable(command);
        return command;
    }

    /** Takes the way of commands that a follower forwards. */
    private List<CommandResult> commit(List<Command> commands) {
        PeerMessage.Forward forward = (PeerMessage.Forward) transmit(new PeerMessage.Forward(commands, true));
        LogEntry entry = LogEntryCodec.decode(LogEntryCodec.encode(new LogEntry(NOW, forward.commands())));
        List<CommandResult> results = state.apply(entry.entryTimestamp(), entry.commands(), changes::add);
        byte[] response = ForwardResponseCodec.encode(new ForwardResponse.Completed(1, results));
        return ((ForwardResponse.Completed) ForwardResponseCodec.decode(response)).commandResults();
    }

    private void announce(List<Change> announced) {
        nudges.publish(1, ((PeerMessage.Announcement) transmit(new PeerMessage.Announcement(1, announced))).changes());
    }

    private static void respond(SessionResponse.Builder response) {
        var _ = response.build().toByteArray();
    }

    private static PeerMessage transmit(PeerMessage message) {
        return PeerMessageCodec.decode(PeerMessageCodec.encode(message));
    }
}
