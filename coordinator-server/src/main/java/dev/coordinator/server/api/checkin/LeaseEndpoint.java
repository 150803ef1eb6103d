package dev.coordinator.server.api.checkin;

import dev.coordinator.common.net.FairQuota;
import dev.coordinator.common.net.ListenerLimits.LimitKind;
import dev.coordinator.common.net.ListenerLimits.LimitMeter;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.server.api.access.AuthInterceptor;
import dev.coordinator.server.api.call.ApiErrors;
import dev.coordinator.server.api.call.CallExecutors;
import dev.coordinator.server.api.call.Caller;
import dev.coordinator.server.api.call.CommandDispatcher;
import dev.coordinator.server.api.call.FieldViolations.Validated;
import dev.coordinator.server.api.call.ReplicationErrors;
import dev.coordinator.server.api.call.Responder;
import dev.coordinator.server.config.NodeConfiguration.ApiLimits;
import dev.coordinator.server.replication.StateReader;
import dev.coordinator.time.Time;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.LeaveRequest;
import dev.coordinator.v1.LeaveResponse;
import dev.coordinator.v1.SessionRequest;
import dev.coordinator.v1.SessionResponse;
import io.grpc.Context;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

/** gRPC service for check-ins, leaves and sessions. Ends all sessions when the node stops. */
public final class LeaseEndpoint extends LeaseServiceGrpc.LeaseServiceImplBase {

    private static final int TICKS_BETWEEN_SEARCHES = 60;

    private final CheckInServices services;
    private final int maxInstancesPerSession;
    private final CallExecutors executors;
    private final Set<Session> sessions = ConcurrentHashMap.newKeySet();
    private final FairQuota sessionQuota;
    private final SessionMemory sessionMemory = SessionMemory.ofThisProcess();
    private final AtomicInteger ticks = new AtomicInteger();
    private volatile boolean stopping;
    private volatile boolean stalled;

    /** What processes check-ins, whether they arrive in a session or alone. */
    public record CheckInServices(
            CheckInRequestParser parser,
            CommandDispatcher commands,
            CheckInProtoMapper protoMapper,
            FencingTokenIssuer tokenIssuer,
            NudgeDispatcher nudges,
            StateReader state,
            AuthInterceptor authInterceptor,
            LimitMeter meter,
            Time time) {

        JobPlanning jobPlanning() {
            return new JobPlanning(state, time);
        }
    }

    public LeaseEndpoint(CheckInServices services, ApiLimits limits, CallExecutors executors) {
        this.services = services;
        this.maxInstancesPerSession = limits.maxInstancesPerSession();
        this.sessionQuota = new FairQuota(limits.maxSessions());
        this.executors = executors;
    }

    @Override
    public void checkIn(CheckInRequest request, StreamObserver<CheckInResponse> observer) {
        Responder<CheckInResponse> responder = Responder.to(observer, executors);
        Validated<? extends Command> parsed = services.commands()
                .checkRate(Caller.current().quotaKey(), services.parser().parse(request));
        if (request.hasPlanJobs() && parsed instanceof Validated.Valid<? extends Command>(Command.CheckIn checkIn)) {
            Context call = Context.current();
            services.jobPlanning()
                    .plan(
                            request,
                            checkIn,
                            planned -> call.run(() -> submit(
                                    request, new Validated.Valid<>(planned.command()), responder, planned::addTo)));
        } else {
            submit(request, parsed, responder, UnaryOperator.identity());
        }
    }

    private void submit(
            CheckInRequest request,
            Validated<? extends Command> command,
            Responder<CheckInResponse> responder,
            UnaryOperator<CheckInResponse> withPlan) {
        FencingTokenIssuer tokens = services.tokenIssuer();
        CheckInProtoMapper protoMapper = services.protoMapper();
        FencingTokenIssuer.TokenRequest requested = tokens.tokenRequest(request.getFencingAudience());
        services.commands()
                .submitAsync(
                        command,
                        ReplicationErrors.RetryAdvice.WITH_HIGHER_SEQ,
                        responder,
                        CommandResult.CheckInResult.class,
                        (logIndex, result, _) -> tokens.issue(
                                requested,
                                result,
                                token -> responder.send(() -> withPlan.apply(protoMapper.toCheckInResponse(
                                        logIndex, request.getHoldingEpoch(), result, token)))));
    }

    @Override
    public void leave(LeaveRequest request, StreamObserver<LeaveResponse> observer) {
        CommandDispatcher commands = services.commands();
        commands.submit(
                commands.checkRate(Caller.current().quotaKey(), CheckInRequestParser.parse(request)),
                ReplicationErrors.RetryAdvice.WITH_HIGHER_SEQ,
                Responder.to(observer, executors),
                CommandResult.Left.class,
                CheckInProtoMapper::toLeaveResponse);
    }

    @Override
    public StreamObserver<SessionRequest> session(StreamObserver<SessionResponse> observer) {
        Session session = new Session(
                services,
                maxInstancesPerSession,
                sessionMemory,
                this::sessionClosed,
                executors.current(),
                (ServerCallStreamObserver<SessionResponse>) observer);
        if (!sessionQuota.tryAcquire(session.quotaKey().name())) {
            services.meter().reached(LimitKind.SESSIONS);
            session.end(ApiErrors.limitReached("sessions", "sessions at one node", sessionQuota));
            return session;
        }
        sessions.add(session);
        session.start();
        if (stopping) {
            session.end(ApiErrors.nodeStopping());
        } else if (stalled) {
            session.end(ApiErrors.nodeStalled());
        }
        return session;
    }

    private void sessionClosed(Session session) {
        if (sessions.remove(session)) {
            sessionQuota.release(session.quotaKey().name());
        }
    }

    /** Ends every session, and any that opens later, so that clients move to another node at once. */
    public void endSessions() {
        stopping = true;
        sessions.forEach(session -> session.end(ApiErrors.nodeStopping()));
    }

    /** Sets whether this node is stalled. Meanwhile it ends all sessions, so that clients move to another node. */
    public void setStalled(boolean isStalled) {
        stalled = isStalled;
        if (isStalled) {
            sessions.forEach(session -> session.end(ApiErrors.nodeStalled()));
        }
    }

    /** Lets the sessions forget their dead instances from time to time. To be called every second. */
    public void tick() {
        if (ticks.incrementAndGet() % TICKS_BETWEEN_SEARCHES == 0) {
            sessions.forEach(Session::forgetDepartedInstances);
        }
    }

    /** Accepts sessions again. */
    public void acceptSessions() {
        stopping = false;
    }

    /** Number of open sessions. */
    public int sessions() {
        return sessions.size();
    }
}
