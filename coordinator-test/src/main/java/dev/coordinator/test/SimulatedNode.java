package dev.coordinator.test;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.rpc.Status;
import dev.coordinator.client.internal.SimulatedClient.Network.Responses;
import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.JobRoom;
import dev.coordinator.lease.LeaseEpoch;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import dev.coordinator.lease.Operation;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolView;
import dev.coordinator.lease.Requester;
import dev.coordinator.lease.Role;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.LeaveRequest;
import dev.coordinator.v1.LeaveResponse;
import dev.coordinator.v1.Nudge;
import dev.coordinator.v1.SessionRequest;
import dev.coordinator.v1.SessionResponse;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Cluster as clients see it: one node that decides by the lease rules, and loses nothing while it is stopped. */
final class SimulatedNode {

    private static final String SERVICE = "coordinator.v1.LeaseService/";

    private final VirtualTime time;
    private final Random random;
    private final Consumer<Change> listener;
    private final LeaseStateMachine rules = new LeaseStateMachine();
    private final Map<PoolInstance, InstanceConnection> sessions = new LinkedHashMap<>();
    private final Map<PoolName, SimulatedProcess> primaries = new HashMap<>();
    private final List<Change> changes = new ArrayList<>();
    /** What an agent would report at the end of each process that it watches. */
    private final Map<SimulatedProcess, Map<Long, LeaveRequest>> exitReports = new HashMap<>();

    private final List<LeaveRequest> undeliveredReports = new ArrayList<>();
    /** Deadline for which an event was added. */
    private ClusterTime timer = ClusterTime.NEVER;

    private boolean stopped;
    private long stoppedAtMillis;
    private long stoppedForMillis;

    SimulatedNode(VirtualTime time, Random random, Consumer<Change> listener) {
        this.time = time;
        this.random = random;
        this.listener = listener;
        rules.initialCommand().ifPresent(this::decide);
    }

    /** Identifies an instance. */
    record PoolInstance(PoolName pool, InstanceId instance) {}

    /**
     * Where the latest check-in of an instance came from.
     *
     * @param stream receives requests to check in now; empty after a single call
     */
    private record InstanceConnection(SimulatedProcess process, long incarnation, Optional<Responses> stream) {}

    /** Cluster time stands still while the cluster has no leader. */
    void stop() {
        if (!stopped) {
            stoppedAtMillis = millis();
            stopped = true;
        }
    }

    void start() {
        if (stopped) {
            stoppedForMillis += millis() - stoppedAtMillis;
            stopped = false;
            startTimer();
            deliverReports();
        }
    }

    /** Plays the agent: ends the incarnations that have declared that they end with this process. */
    void processEnded(SimulatedProcess process) {
        undeliveredReports.addAll(exitReports.getOrDefault(process, Map.of()).values());
        exitReports.remove(process);
        deliverReports();
    }

    private void deliverReports() {
        if (!stopped) {
            undeliveredReports.forEach(this::leave);
            undeliveredReports.clear();
        }
    }

    private CheckInResponse watch(SimulatedProcess process, CheckInRequest request, CheckInResponse response) {
        LeaveRequest report = LeaveRequest.newBuilder()
                .setPool(request.getPool())
                .setInstanceId(request.getInstanceId())
                .setIncarnation(request.getIncarnation())
                .setSeq(Integer.MAX_VALUE)
                .setProcessDied(true)
                .build();
        exitReports.computeIfAbsent(process, _ -> new LinkedHashMap<>()).put(request.getIncarnation(), report);
        CheckInResponse.Builder watched = response.toBuilder();
        watched.getProcessWatchBuilder().setWatching(true);
        return watched.build();
    }

    boolean isStopped() {
        return stopped;
    }

    List<PoolInstance> instancesOf(SimulatedProcess process) {
        return sessions.entrySet().stream()
                .filter(entry -> entry.getValue().process().equals(process))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** The process that holds the lease of a pool, also after it has crashed. */
    Optional<SimulatedProcess> primary(PoolName pool) {
        return rules.view(pool).flatMap(PoolView::primary).map(_ -> primaries.get(pool));
    }

    Map<String, String> checkpoints(PoolName pool) {
        return rules.checkpoints(pool).map(view -> Map.copyOf(view.values())).orElse(Map.of());
    }

    CommandResult operate(PoolName pool, Operation operation) {
        return decide(new Command.Operate(pool, operation, new Requester("test", "")));
    }

    CommandResult decide(Command command) {
        CommandResult result = apply(List.of(command)).getFirst();
        sendNudges();
        return result;
    }

    /** Opens a call, and returns the receiver of its requests, which may arrive later. */
    Consumer<byte[]> open(String method, SimulatedProcess process, Responses responses) {
        return request -> {
            if (!stopped) {
                try {
                    receive(method, process, responses, request);
                } catch (InvalidProtocolBufferException e) {
                    throw new UncheckedIOException(e);
                }
            }
        };
    }

    private void receive(String method, SimulatedProcess process, Responses responses, byte[] request)
            throws InvalidProtocolBufferException {
        switch (method) {
            case SERVICE + "Session" -> {
                SessionRequest message = SessionRequest.parseFrom(request);
                SessionResponse.Builder response = SessionResponse.newBuilder().setId(message.getId());
                Message decided = message.hasLeave()
                        ? leave(message.getLeave())
                        : checkIn(message.getCheckIn(), process, Optional.of(responses));
                switch (decided) {
                    case CheckInResponse checkedIn -> response.setCheckIn(checkedIn);
                    case LeaveResponse left -> response.setLeave(left);
                    case Status error -> response.setError(error);
                    default -> throw new IllegalStateException("no response: " + decided);
                }
                responses.received(response.build().toByteArray());
            }
            case SERVICE + "CheckIn" ->
                respond(responses, checkIn(CheckInRequest.parseFrom(request), process, Optional.empty()));
            case SERVICE + "Leave" -> respond(responses, leave(LeaveRequest.parseFrom(request)));
            default -> throw new IllegalStateException("the simulated node has no method " + method);
        }
    }

    private static void respond(Responses responses, Message decided) {
        if (decided instanceof Status error) {
            responses.ended(error.toByteArray());
        } else {
            responses.received(decided.toByteArray());
            responses.ended(Status.getDefaultInstance().toByteArray());
        }
    }

    /** Returns the response or a status. */
    private Message checkIn(CheckInRequest request, SimulatedProcess process, Optional<Responses> stream) {
        InstanceConnection session = new InstanceConnection(process, request.getIncarnation(), stream);
        CommandResult result = apply(List.of(CheckInMapper.command(request))).getFirst();
        if (result instanceof CommandResult.CheckInResult checkedIn) {
            // Before the session of the new incarnation takes the place of the replaced one.
            changes.stream()
                    .filter(change -> change.kind() == ChangeKind.SEAT_TAKEN)
                    .forEach(this::nudge);
            if (checkedIn.role() != Role.SUPERSEDED && checkedIn.nonce() == 0) {
                sessions.put(new PoolInstance(checkedIn.pool(), checkedIn.instance()), session);
            }
            if (checkedIn.role() == Role.PRIMARY) {
                primaries.put(checkedIn.pool(), session.process());
            }
            sendNudges();
            CheckInResponse response =
                    CheckInMapper.response(checkedIn, checkedIn.next().delayMillis(random::nextDouble));
            if (request.getPlanJobs().getReadRecords()) {
                response = withRecords(response, checkedIn.pool());
            }
            return request.hasEndsWithProcess() ? watch(process, request, response) : response;
        }
        return error(result);
    }

    private CheckInResponse withRecords(CheckInResponse response, PoolName pool) {
        CheckInResponse.Builder planned = response.toBuilder();
        planned.getJobPlanBuilder().putAllRecords(JobRoom.records(new TreeMap<>(checkpoints(pool))));
        return planned.build();
    }

    private Message leave(LeaveRequest request) {
        CommandResult result = decide(CheckInMapper.command(request));
        if (result instanceof CommandResult.Left left) {
            // A replaced incarnation doesn't remove the session of its successor.
            sessions.computeIfPresent(
                    new PoolInstance(new PoolName(request.getPool()), InstanceId.of(request.getInstanceId())),
                    (instance, session) -> session.incarnation() == request.getIncarnation() ? null : session);
            return LeaveResponse.newBuilder()
                    .setEndedEpoch(left.ended().map(LeaseEpoch::number).orElse(0L))
                    .build();
        }
        return error(result);
    }

    /** Returns the status for a check-in or a leave that hasn't had its usual result. */
    private static Status error(CommandResult result) {
        return switch (result) {
            case CommandResult.Rejected rejected -> CheckInMapper.error(rejected);
            case CommandResult.CheckInResult _,
                    CommandResult.Left _,
                    CommandResult.BarrierPassed _,
                    CommandResult.SettingsApplied _,
                    CommandResult.CheckpointsUpdated _,
                    CommandResult.OperationAccepted _ -> throw new IllegalStateException("unexpected result " + result);
        };
    }

    private List<CommandResult> apply(List<Command> commands) {
        EntryTimestamp now = new EntryTimestamp(
                new ClusterTime(millis() - stoppedForMillis), time.instant().toEpochMilli());
        List<CommandResult> results = rules.apply(now, commands, change -> {
            listener.accept(change);
            changes.add(change);
        });
        startTimer();
        return results;
    }

    /** Requests check-ins from the instances that the latest changes concern. */
    private void sendNudges() {
        List<Change> latest = List.copyOf(changes);
        changes.clear();
        latest.stream()
                .filter(change -> change.needsImmediateCheckIn() || isJobRequest(change))
                .forEach(this::nudge);
    }

    private static boolean isJobRequest(Change change) {
        return change.kind() == ChangeKind.CHECKPOINTS_CHANGED || change.kind() == ChangeKind.JOB_STOP_REQUESTED;
    }

    private void nudge(Change change) {
        Optional<InstanceId> concerned = change.kind() == ChangeKind.DRAINING ? change.from() : change.to();
        concerned
                .map(instance -> sessions.get(new PoolInstance(change.pool(), instance)))
                .flatMap(InstanceConnection::stream)
                .ifPresent(stream -> stream.received(SessionResponse.newBuilder()
                        .setNudge(Nudge.newBuilder()
                                .setPool(change.pool().value())
                                .setInstanceId(concerned.orElseThrow().value()))
                        .build()
                        .toByteArray()));
    }

    private long millis() {
        return Duration.ofNanos(time.nanos()).toMillis();
    }

    /** Applies the rules at the next deadline, such as the end of a lease. */
    private void startTimer() {
        ClusterTime due = rules.nextDue().orElse(ClusterTime.NEVER);
        if (due.equals(ClusterTime.NEVER) || due.equals(timer)) {
            return;
        }
        timer = due;
        time.add(Duration.ofMillis(due.millis() + stoppedForMillis - millis()), () -> {
            if (timer.equals(due)) {
                timer = ClusterTime.NEVER;
                if (!stopped) {
                    apply(List.of());
                    sendNudges();
                }
            }
        });
    }
}
