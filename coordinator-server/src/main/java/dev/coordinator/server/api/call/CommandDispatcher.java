package dev.coordinator.server.api.call;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.rpc.Code;
import com.google.rpc.Status;
import dev.coordinator.common.net.ListenerLimits.LimitKind;
import dev.coordinator.common.net.ListenerLimits.LimitMeter;
import dev.coordinator.common.net.RateLimiter;
import dev.coordinator.gateway.errors.ErrorStatuses;
import dev.coordinator.gateway.http.Patience;
import dev.coordinator.lease.Change;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.CommandResult.RejectionReason;
import dev.coordinator.lease.PoolName;
import dev.coordinator.server.api.call.Caller.CallOrigin;
import dev.coordinator.server.api.call.FieldViolations.Validated;
import dev.coordinator.server.api.text.RefusalText;
import dev.coordinator.server.replication.AdmissionPolicy;
import dev.coordinator.server.replication.CommandSubmitter.CommandCallback;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.CommandSubmitter.QuotaKey;
import dev.coordinator.server.replication.Urgency;
import dev.coordinator.time.Time;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Submits validated commands to the log. Operators' calls wait in {@link #execute}; check-ins pass a callback. */
public record CommandDispatcher(
        CommandScreen screen,
        QueryExecutor queries,
        CommandDispatcher.RequestRateLimiter requestRateLimiter,
        LimitMeter meter) {

    /**
     * Submits a command of the current caller, and waits for its result.
     *
     * @throws ApiException if there is none, or not the expected one
     */
    @CanIgnoreReturnValue
    public <D extends CommandResult> Indexed<D> execute(
            Command command, ReplicationErrors.RetryAdvice advice, Class<D> expected) {
        CompletableFuture<Indexed<CommandResult>> outcome = new CompletableFuture<>();
        submit(
                Caller.current(),
                command,
                Urgency.NOW,
                expecting(
                        CommandResult.class,
                        advice,
                        (logIndex, result) -> outcome.complete(new Indexed<>(logIndex, result)),
                        error -> outcome.completeExceptionally(new ApiException(error))));
        Indexed<CommandResult> result = BlockingCalls.await(outcome);
        if (expected.isInstance(result.value())) {
            return new Indexed<>(result.logIndex(), expected.cast(result.value()));
        }
        if (command instanceof Command.Conditional late && result.value() instanceof CommandResult.Rejected rejected) {
            throw refusal(late, rejected);
        }
        throw new ApiException(rejectionError(result.value()));
    }

    /** Checks only the precondition of a command that would change nothing. */
    public void requirePrecondition(Command.Conditional command) {
        Optional<CommandResult.Rejected> rejection = queries.read(
                        QueryExecutor.ReadConsistency.LINEARIZABLE, machine -> machine.rejectionOf(command))
                .value();
        if (rejection.isPresent()) {
            throw refusal(command, rejection.get());
        }
    }

    /** The rules refuse a late command with two numbers, which mean nothing to an operator. */
    private ApiException refusal(Command.Conditional command, CommandResult.Rejected rejected) {
        Status error = rejectionError(rejected);
        Optional<String> whatHasHappened = switch (rejected.reason()) {
            case WRONG_EPOCH -> RefusalText.ofNewPrimary(historyIfReadable(command.pool()));
            case OPERATOR_HAS_ACTED -> RefusalText.ofAction(historyIfReadable(command.pool()));
            default -> Optional.empty();
        };
        return new ApiException(error.toBuilder()
                .setMessage(whatHasHappened.orElse(error.getMessage()))
                .build());
    }

    private List<Change> historyIfReadable(PoolName pool) {
        try {
            return queries.read(QueryExecutor.ReadConsistency.LINEARIZABLE, machine -> machine.history(pool))
                    .value()
                    .orElse(List.of());
        } catch (ApiException _) {
            return List.of();
        }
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
        switch (request) {
            case Validated.Valid<? extends Command>(Command command) ->
                submit(
                        caller,
                        command,
                        urgencyOfCall(caller.origin(), command),
                        expecting(
                                expected,
                                advice,
                                (logIndex, result) -> sender.deliver(logIndex, result, responder),
                                responder::fail));
            case Validated.Invalid<? extends Command>(Status error) -> responder.fail(error);
        }
    }

    private interface ResultHandler<D> {
        void handle(long logIndex, D result);
    }

    private <D extends CommandResult> CommandCallback expecting(
            Class<D> expected,
            ReplicationErrors.RetryAdvice advice,
            ResultHandler<D> handler,
            Consumer<Status> onError) {
        return new CommandCallback() {
            @Override
            public void completed(long logIndex, CommandResult result) {
                if (expected.isInstance(result)) {
                    handler.handle(logIndex, expected.cast(result));
                } else {
                    onError.accept(rejectionError(result));
                }
            }

            @Override
            public void failed(CommandFailure failure) {
                onError.accept(replicationError(failure, advice));
            }
        };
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
        return queries.errors().toError(failure, advice);
    }

    /** Returns the error for a result that is not the expected one. */
    public Status rejectionError(CommandResult commandResult) {
        if (!(commandResult instanceof CommandResult.Rejected rejected)) {
            String message = "unexpected result for this request: "
                    + commandResult.getClass().getSimpleName();
            return ErrorStatuses.error(Code.INTERNAL, message, "UNEXPECTED_DECISION", Map.of())
                    .build();
        }
        if (rejected.reason() == RejectionReason.LIMIT_REACHED) {
            meter.reached(LimitKind.STATE);
        }
        return ApiErrors.rejected(rejected);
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
                    (int) Math.ceilDiv(waitNanos, TimeUnit.MILLISECONDS.toNanos(1))));
        }
    }
}
