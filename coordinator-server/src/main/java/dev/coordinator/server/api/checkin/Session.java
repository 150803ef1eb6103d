package dev.coordinator.server.api.checkin;

import com.google.rpc.Code;
import com.google.rpc.Status;
import dev.coordinator.common.net.ListenerLimits.LimitKind;
import dev.coordinator.gateway.http.Patience;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.IncarnationId;
import dev.coordinator.lease.RenewalHandle;
import dev.coordinator.lease.Role;
import dev.coordinator.server.api.call.ApiErrors;
import dev.coordinator.server.api.call.CallExecutors;
import dev.coordinator.server.api.call.Caller;
import dev.coordinator.server.api.call.FieldViolations;
import dev.coordinator.server.api.call.FieldViolations.Validated;
import dev.coordinator.server.api.call.ReplicationErrors;
import dev.coordinator.server.api.checkin.LeaseEndpoint.CheckInServices;
import dev.coordinator.server.api.checkin.NudgeDispatcher.InstanceKey;
import dev.coordinator.server.api.checkin.NudgeDispatcher.NudgeListener;
import dev.coordinator.server.replication.CommandSubmitter.CommandCallback;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.CommandSubmitter.QuotaKey;
import dev.coordinator.server.replication.Urgency;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.Nudge;
import dev.coordinator.v1.NudgeReason;
import dev.coordinator.v1.SessionRequest;
import dev.coordinator.v1.SessionResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Stream of check-ins from a client, and of responses and nudges to it.
 *
 * <p>All state belongs to one event loop. Both directions are bounded: with {@link #MAX_IN_FLIGHT} pending requests
 * the session reads no more, and with {@link #MAX_UNSENT} unread messages it ends. The end of a session says nothing
 * about its instances.
 */
final class Session implements StreamObserver<SessionRequest>, NudgeListener {

    /** Limit of pending requests. */
    static final int MAX_IN_FLIGHT = 1024;

    /**
     * Number of pending requests above which no renewal is {@linkplain Urgency#routine routine}. Waiting renewals would
     * otherwise fill a busy session, and an urgent request behind them would not be read.
     */
    static final int MAX_IN_FLIGHT_FOR_ROUTINE = MAX_IN_FLIGHT / 8;

    /** Limit of messages that the client has not read. */
    static final int MAX_UNSENT = 1024;

    private final CheckInServices services;
    private final Consumer<Session> onClose;
    private final CallExecutors.CallExecutor executor;
    private final ServerCallStreamObserver<SessionResponse> observer;
    private final SessionInstances instances;
    private final DepartureSearch departures;
    private final SessionAuthorizer authorizer;
    private final Caller caller;
    private final QuotaKey quotaKey;
    private final Set<Long> inFlight = new HashSet<>();
    private final ArrayDeque<SessionResponse> unsent = new ArrayDeque<>();
    private boolean isNextPatient;
    private boolean halfClosed;
    private boolean ended;

    /** @param onClose called when the session has ended, possibly twice */
    Session(
            CheckInServices services,
            int maxInstances,
            SessionMemory memory,
            Consumer<Session> onClose,
            CallExecutors.CallExecutor executor,
            ServerCallStreamObserver<SessionResponse> observer) {
        this.services = services;
        this.onClose = onClose;
        this.executor = executor;
        this.observer = observer;
        this.instances = new SessionInstances(services.nudges(), this, maxInstances, memory, services.time());
        this.departures = new DepartureSearch(instances, services.state(), executor, services.time());
        this.caller = Caller.current();
        this.quotaKey = caller.quotaKey();
        this.isNextPatient = caller.origin().patience() != Patience.NONE;
        this.authorizer = new SessionAuthorizer(services.authInterceptor(), caller, instances);
    }

    /** Must be called on the thread that starts the call. */
    void start() {
        observer.disableAutoRequest();
        observer.setOnReadyHandler(() -> executor.run(this::flush));
        observer.setOnCancelHandler(() -> executor.run(this::close));
        observer.request(MAX_IN_FLIGHT);
    }

    @Override
    public void onNext(SessionRequest request) {
        executor.run(() -> receive(request));
    }

    @Override
    public void onError(Throwable cause) {
        executor.run(this::close);
    }

    @Override
    public void onCompleted() {
        executor.run(() -> {
            halfClosed = true;
            instances.clear();
            completeIfDone();
        });
    }

    @Override
    public void nudge(InstanceKey instance, NudgeReason reason) {
        executor.run(() -> {
            instances.nudged(instance);
            if (authorizer.isPermitted(instance)) {
                send(SessionResponse.newBuilder()
                        .setNudge(Nudge.newBuilder()
                                .setPool(instance.pool().value())
                                .setInstanceId(instance.instance().value())
                                .setReason(reason))
                        .build());
            }
        });
    }

    QuotaKey quotaKey() {
        return quotaKey;
    }

    void forgetDepartedInstances() {
        executor.run(departures::start);
    }

    /** Ends the stream with an error. */
    void end(Status status) {
        executor.run(() -> {
            if (!ended) {
                close();
                observer.onError(ApiErrors.toException(status));
            }
        });
    }

    private void receive(SessionRequest request) {
        if (ended) {
            return;
        }
        long id = request.getId();
        if (id == 0 || !inFlight.add(id)) {
            observer.request(1);
            sendError(id, badId(id));
            return;
        }
        Optional<Status> error = authorizer.authorize(request);
        if (error.isPresent()) {
            reject(request, error.get());
            return;
        }
        switch (services.commands().checkRate(quotaKey, services.parser().parse(request))) {
            case Validated.Invalid(Status status) -> {
                requestFinished(id);
                sendError(id, status);
            }
            case Validated.Valid(Command.CheckIn checkIn)
            when request.getCheckIn().hasPlanJobs() ->
                services.jobPlanning()
                        .plan(
                                request.getCheckIn(),
                                checkIn,
                                planned -> executor.run(() -> submit(request, planned.command(), planned::addTo)));
            case Validated.Valid(Command command) -> submit(request, command, UnaryOperator.identity());
        }
    }

    /**
     * A client that is no longer authenticated loses the session. One that may not check in for this instance may still
     * do so for others.
     */
    private void reject(SessionRequest request, Status why) {
        requestFinished(request.getId());
        if (why.getCode() == Code.UNAUTHENTICATED_VALUE) {
            end(why);
        } else {
            sendError(request.getId(), why);
        }
    }

    private static Status badId(long id) {
        FieldViolations violations = new FieldViolations();
        violations.add("id", "above 0 and not that of a request in flight", Long.toUnsignedString(id));
        return ApiErrors.invalidFields(violations);
    }

    private Urgency urgencyOf(Command command) {
        Urgency urgency = instances.urgencyOf(command);
        return urgency.isNow() || inFlight.size() <= MAX_IN_FLIGHT_FOR_ROUTINE ? urgency : Urgency.SOON;
    }

    private void submit(SessionRequest request, Command command, UnaryOperator<CheckInResponse> withPlan) {
        if (ended) {
            return;
        }
        long id = request.getId();
        Duration timeout = Duration.ofMillis(Integer.toUnsignedLong(request.getTimeoutMs()));
        FencingTokenIssuer.TokenRequest requested = services.tokenIssuer().tokenRequest(request);
        if (command instanceof Command.CheckIn checkIn && !reserve(instanceOf(checkIn))) {
            requestFinished(id);
            services.meter().reached(LimitKind.SESSION_INSTANCES);
            sendError(id, ApiErrors.limitReached("instances", "instances in one session", instances.maxInstances()));
            return;
        }
        Urgency urgency = isNextPatient ? Urgency.SOON : urgencyOf(command);
        isNextPatient = false;
        services.commands().submit(caller, command, urgency.withinTimeout(timeout), new CommandCallback() {
            @Override
            public void completed(long logIndex, CommandResult commandResult) {
                services.tokenIssuer()
                        .issue(
                                requested,
                                commandResult,
                                token -> executor.run(() -> Session.this.commandDecided(
                                        id, command, logIndex, commandResult, token, withPlan)));
            }

            @Override
            public void failed(CommandFailure failure) {
                executor.run(() -> Session.this.commandFailed(id, command, failure));
            }
        });
    }

    /** Makes room for an instance; false: the session is full. The search starts early, because it needs some time. */
    private boolean reserve(InstanceKey instance) {
        if (instances.lacksRoomSoon(instance)) {
            departures.start();
        }
        return instances.reserve(instance);
    }

    private void commandDecided(
            long id,
            Command command,
            long logIndex,
            CommandResult commandResult,
            FencingTokenIssuer.IssuedToken token,
            UnaryOperator<CheckInResponse> withPlan) {
        if (ended) {
            return;
        }
        requestFinished(id);
        if (commandResult instanceof CommandResult.CheckInResult checkedIn) {
            CommandResult.CheckInResult shown = updateInstance(logIndex, command, checkedIn);
            send(response(id)
                    .setCheckIn(withPlan.apply(
                            services.protoMapper().toCheckInResponse(logIndex, holdingEpochOf(command), shown, token)))
                    .build());
        } else if (commandResult instanceof CommandResult.Left left && command instanceof Command.Leave leave) {
            instances.remove(new InstanceKey(leave.pool(), leave.instance()), leave.incarnation());
            send(response(id)
                    .setLeave(CheckInProtoMapper.toLeaveResponse(logIndex, left))
                    .build());
        } else {
            checkInRejected(command);
            sendError(id, services.commands().rejectionError(commandResult));
        }
        completeIfDone();
    }

    /** Returns the result for the client, without a handle that this session has no room for. */
    private CommandResult.CheckInResult updateInstance(
            long logIndex, Command command, CommandResult.CheckInResult checkedIn) {
        InstanceKey instance = new InstanceKey(checkedIn.pool(), checkedIn.instance());
        if (checkedIn.role() == Role.SUPERSEDED) {
            instances.remove(
                    instance, command instanceof Command.CheckIn full ? full.incarnation() : IncarnationId.BARE);
        } else if (checkedIn.nonce() != 0) {
            // Its process may die before it answers the challenge.
            instances.checkInRejected(instance);
        } else if (!halfClosed) {
            if (!instances.checkedIn(instance, checkedIn.renewalHandle().number(), logIndex, checkedIn.next())) {
                return checkedIn.with(checkedIn.extras(), RenewalHandle.NONE);
            }
            if (command instanceof Command.CheckIn full) {
                instances.setIncarnation(instance, full.incarnation());
                instances.setStatesLease(instance, statesLease(full));
            }
        }
        return checkedIn;
    }

    private void commandFailed(long id, Command command, CommandFailure failure) {
        if (!ended) {
            requestFinished(id);
            if (command instanceof Command.CheckIn full && statesLease(full)) {
                instances.setStatesLease(instanceOf(full), true); // It may have been applied.
            }
            if (command instanceof Command.Renewal renewal) {
                instances.renewalFailed(renewal);
            }
            checkInRejected(command);
            sendError(id, services.commands().replicationError(failure, ReplicationErrors.RetryAdvice.WITH_HIGHER_SEQ));
            completeIfDone();
        }
    }

    private void checkInRejected(Command command) {
        if (command instanceof Command.CheckIn checkIn) {
            instances.checkInRejected(instanceOf(checkIn));
        }
    }

    private static boolean statesLease(Command.CheckIn checkIn) {
        return checkIn.attributes().leaseTtlMillis() != 0;
    }

    /** Returns the epoch that a check-in or a renewal reports; 0: none. */
    private static long holdingEpochOf(Command command) {
        Command.ReportedEpoch reported = command instanceof Command.Renewal renewal
                ? renewal.reportedEpoch()
                : ((Command.CheckIn) command).reportedEpoch();
        return reported instanceof Command.ReportedEpoch.Claimed claimed ? claimed.number() : 0;
    }

    private static InstanceKey instanceOf(Command.CheckIn checkIn) {
        return new InstanceKey(checkIn.pool(), checkIn.instance());
    }

    private void requestFinished(long id) {
        inFlight.remove(id);
        observer.request(1);
    }

    private static SessionResponse.Builder response(long id) {
        return SessionResponse.newBuilder().setId(id);
    }

    private void sendError(long id, Status status) {
        send(response(id).setError(status).build());
    }

    private void send(SessionResponse message) {
        if (ended) {
            return;
        }
        unsent.add(message);
        flush();
        if (unsent.size() > MAX_UNSENT) {
            services.meter().reached(LimitKind.BACKLOG);
            end(ApiErrors.tooSlow(
                    "SLOW_SESSION", "more than " + MAX_UNSENT + " messages of this session were not read"));
        }
    }

    private void flush() {
        while (!ended && !unsent.isEmpty() && observer.isReady()) {
            observer.onNext(unsent.remove());
        }
    }

    private void completeIfDone() {
        if (halfClosed && !ended && inFlight.isEmpty()) {
            unsent.forEach(observer::onNext);
            close();
            observer.onCompleted();
        }
    }

    private void close() {
        ended = true;
        unsent.clear();
        instances.clear();
        onClose.accept(this);
    }
}
