package dev.coordinator.server.api.call;

import com.google.rpc.Code;
import com.google.rpc.Status;
import dev.coordinator.common.net.ListenerLimits.LimitKind;
import dev.coordinator.common.net.ListenerLimits.LimitMeter;
import dev.coordinator.common.net.RateLimiter;
import dev.coordinator.gateway.errors.ErrorStatuses;
import dev.coordinator.gateway.http.Patience;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.CommandResult.RejectionReason;
import dev.coordinator.server.api.call.Caller.CallOrigin;
import dev.coordinator.server.api.call.FieldViolations.Validated;
import dev.coordinator.server.replication.AdmissionPolicy;
import dev.coordinator.server.replication.CommandSubmitter.CommandCallback;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.CommandSubmitter.QuotaKey;
import dev.coordinator.server.replication.Urgency;
import dev.coordinator.time.Time;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Submits validated commands to the log, and responds with their results or errors. */
public final class CommandDispatcher {

    private final CommandScreen screen;
    private final ReplicationErrors errors;
    private final RequestRateLimiter requestRateLimiter;
    private final LimitMeter meter;

    public CommandDispatcher(
            CommandScreen screen, ReplicationErrors errors, RequestRateLimiter requestRateLimiter, LimitMeter meter) {
        this.screen = screen;
        this.errors = errors;
        this.requestRateLimiter = requestRateLimiter;
        this.meter = meter;
    }

    /** Converts the expected result to a response. */
    public interface ResponseMapper<D, R> {
        R of(long logIndex, D result);
    }

    /** Sends a response for the expected result, now or later. */
    public interface ResponseSender<D, R> {
        void deliver(long logIndex, D result, Responder<R> responder);
    }

    public <D extends CommandResult, R> void submit(
            Validated<? extends Command> request,
            ReplicationErrors.RetryAdvice advice,
            Responder<R> responder,
            Class<D> expected,
            ResponseMapper<D, R> mapper) {
        submitAsync(
                request,
                advice,
                responder,
                expected,
                (logIndex, response, to) -> to.send(() -> mapper.of(logIndex, response)));
    }

    public <D extends CommandResult, R> void submitAsync(
            Validated<? extends Command> request,
            ReplicationErrors.RetryAdvice advice,
            Responder<R> responder,
            Class<D> expected,
            ResponseSender<D, R> sender) {
        Caller caller = Caller.current();
        CallOrigin origin = caller.origin();
        request.ifValid(
                responder,
                command -> submit(caller, command, urgencyOfCall(origin, command), new CommandCallback() {
                    @Override
                    public void completed(long logIndex, CommandResult commandResult) {
                        if (expected.isInstance(commandResult)) {
                            sender.deliver(logIndex, expected.cast(commandResult), responder);
                        } else {
                            responder.fail(rejectionError(commandResult));
                        }
                    }

                    @Override
                    public void failed(CommandFailure failure) {
                        responder.fail(replicationError(failure, advice));
                    }
                }));
    }

    /** A single call may wait only if it is a long poll over HTTP, whose client has offered to wait for seconds. */
    private static Urgency urgencyOfCall(CallOrigin origin, Command command) {
        if (!origin.byHttp() || origin.patience() == Patience.NONE) {
            return Urgency.NOW;
        }
        return origin.patience() == Patience.ROUTINE && command instanceof Command.CheckIn checkIn
                ? Urgency.routine(checkIn.pool())
                : Urgency.SOON;
    }

    /** Submits a command whose caller makes the response, as a session does. */
    public void submit(Caller caller, Command command, Urgency urgency, CommandCallback callback) {
        screen.submit(
                caller, command, urgency, command instanceof Command.CheckIn ? countingNotices(callback) : callback);
    }

    /** A check-in that a full cluster has applied only in part has reached a limit too. */
    private CommandCallback countingNotices(CommandCallback next) {
        return new CommandCallback() {
            @Override
            public void completed(long logIndex, CommandResult result) {
                if (result instanceof CommandResult.CheckInResult checkedIn
                        && !checkedIn.extras().budgetNotice().isEmpty()) {
                    meter.reached(LimitKind.STATE);
                }
                next.completed(logIndex, result);
            }

            @Override
            public void failed(CommandFailure failure) {
                next.failed(failure);
            }
        };
    }

    /** Returns the request, or an error if the caller exceeds its rate. */
    public Validated<? extends Command> checkRate(QuotaKey quotaKey, Validated<? extends Command> request) {
        if (request instanceof Validated.Valid<? extends Command> valid) {
            Optional<Status> error =
                    requestRateLimiter.acquireOrReject(quotaKey, AdmissionPolicy.maxFillPercent(valid.value()));
            if (error.isPresent()) {
                return new Validated.Invalid<>(error.get());
            }
        }
        return request;
    }

    public Status replicationError(CommandFailure failure, ReplicationErrors.RetryAdvice advice) {
        if (failure == CommandFailure.OVERLOADED) {
            meter.reached(LimitKind.QUEUE);
        }
        return errors.toError(failure, advice);
    }

    /** Returns the error for a result that is not the expected one. */
    public Status rejectionError(CommandResult commandResult) {
        if (commandResult instanceof CommandResult.Rejected rejected
                && rejected.reason() == RejectionReason.LIMIT_REACHED) {
            meter.reached(LimitKind.STATE);
        }
        return commandResult instanceof CommandResult.Rejected rejected
                ? ApiErrors.rejected(rejected)
                : ErrorStatuses.error(
                                Code.INTERNAL,
                                "unexpected result for this request: "
                                        + commandResult.getClass().getSimpleName(),
                                "UNEXPECTED_DECISION",
                                Map.of())
                        .build();
    }

    /**
     * Limits the requests of each caller in a second. Less important ones are rejected sooner: reads when half of the
     * number is used, renewals of primaries last.
     */
    public static final class RequestRateLimiter {

        private final int perSecond;
        private final RateLimiter rateLimiter;
        private final LimitMeter meter;

        /** @param perSecond 0: unlimited */
        public RequestRateLimiter(int perSecond, LimitMeter meter, Time time) {
            this.perSecond = perSecond;
            this.rateLimiter = new RateLimiter(Math.max(1, perSecond), perSecond, time);
            this.meter = meter;
        }

        /**
         * Counts a request, or returns an error that says when to retry.
         *
         * @param share percentage of the number that such requests may use
         */
        public Optional<Status> acquireOrReject(QuotaKey caller, int share) {
            long waitNanos = perSecond == 0 ? 0 : rateLimiter.acquire(caller.name(), share);
            if (waitNanos == 0) {
                return Optional.empty();
            }
            meter.reached(LimitKind.REQUESTS);
            return Optional.of(ErrorStatuses.withRetryDelay(
                    ApiErrors.limitError("requests", "requests a second of one caller", perSecond, perSecond + 1L),
                    (int) TimeUnit.NANOSECONDS.toMillis(waitNanos + TimeUnit.MILLISECONDS.toNanos(1) - 1)));
        }
    }
}
