package dev.coordinator.host.agent;

import com.google.common.collect.Comparators;
import dev.coordinator.command.connection.EventLoopTimer;
import dev.coordinator.gateway.http.CallerHeaders;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.LeaveRequest;
import dev.coordinator.v1.LeaveResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/**
 * Report that the process of an incarnation has exited: a leave in its name, repeated until the cluster has answered.
 * The leave names the incarnation, so it can't affect a later one, however late it is. Confined to the agent's event
 * loop.
 */
final class ExitReport {

    /** The longest lease that a cluster grants. */
    static final Duration LONGEST_LEASE = Duration.ofHours(3);

    /** How long a first check-in may be on its way after its process has exited. */
    static final Duration CHECK_IN_DELAY = Duration.ofSeconds(15);

    private static final Duration CALL_TIMEOUT = NodePatience.LONGEST;
    private static final Duration FIRST_PAUSE = Duration.ofMillis(25);
    private static final Duration MAX_PAUSE = Duration.ofSeconds(1);

    /**
     * Incarnation whose process has exited.
     *
     * @param credential the Authorization header of its check-ins; empty: they had the agent's permissions
     * @param wasAccepted whether the cluster is known to have accepted one of its check-ins
     * @param wasLeaving whether it had sent a leave of its own, so that its exit is no crash
     */
    record EndedIncarnation(
            IncarnationKey id, int pid, Optional<String> credential, boolean wasAccepted, boolean wasLeaving) {}

    private final EventLoopTimer timer;
    private final UpstreamConnection upstream;
    private final Consumer<String> reporter;
    private final EndedIncarnation ended;
    private final Runnable onDone;
    private final long exitNanos;
    private Optional<String> credential;
    private Duration pause = FIRST_PAUSE;
    private boolean hasLoggedFailure;
    private volatile boolean cancelled;

    /** @param onDone runs when the report was answered or given up */
    ExitReport(
            EventLoopTimer timer,
            UpstreamConnection upstream,
            Consumer<String> reporter,
            EndedIncarnation ended,
            Runnable onDone) {
        this.timer = timer;
        this.upstream = upstream;
        this.reporter = reporter;
        this.ended = ended;
        this.onDone = onDone;
        this.credential = ended.credential();
        this.exitNanos = timer.time().nanoTime();
    }

    /** Sends the report. Thread-safe. */
    void send() {
        if (!cancelled) {
            upstream.connect(this::sendTo, why -> retry(why.getMessage()));
        }
    }

    /** Sends nothing more. Thread-safe. */
    void cancel() {
        cancelled = true;
    }

    /**
     * The incarnation may have sent later check-ins to a node directly, so only the highest seq is certainly above
     * them.
     */
    private LeaveRequest request() {
        return LeaveRequest.newBuilder()
                .setPool(ended.id().pool())
                .setInstanceId(ended.id().instance())
                .setIncarnation(ended.id().incarnation())
                .setSeq(Long.MAX_VALUE)
                .setProcessDied(!ended.wasLeaving())
                .build();
    }

    private void sendTo(Channel node) {
        if (cancelled) {
            return;
        }
        Metadata headers = new Metadata();
        credential.ifPresent(own -> headers.put(CallerHeaders.AUTHORIZATION, own));
        ClientCall<LeaveRequest, LeaveResponse> call = (credential.isPresent() ? node : upstream.withToken(node))
                .newCall(LeaseServiceGrpc.getLeaveMethod(), CallOptions.DEFAULT);
        Future<?> timeout = timer.schedule(CALL_TIMEOUT, () -> {
            upstream.disconnect(node);
            call.cancel("the node did not respond in time", null);
        });
        call.start(new LeaveAttempt(node, timeout), headers);
        call.request(1);
        call.sendMessage(request());
        call.halfClose();
    }

    private void answered(Status status, long endedEpoch) {
        String error = status.getCode() + ": " + status.getDescription();
        switch (status.getCode()) {
            case OK ->
                finish(
                        endedEpoch == 0
                                ? "ended its incarnation, which held no lease"
                                : "ended its lease, epoch " + endedEpoch);
            case NOT_FOUND, FAILED_PRECONDITION -> {
                if (ended.wasAccepted() || hasPassed(CHECK_IN_DELAY)) {
                    finish("its incarnation has already ended");
                } else {
                    sendAfterPause();
                }
            }
            case UNAUTHENTICATED, PERMISSION_DENIED -> {
                // The incarnation's token may have expired. The agent's own gives a caller nothing that it doesn't have
                // anyway. If that is refused too, the operator may still renew it, or correct the access rules.
                boolean hasTriedBoth = credential.isEmpty();
                credential = hasTriedBoth ? ended.credential() : Optional.empty();
                if (hasTriedBoth) {
                    retry(error);
                } else {
                    send();
                }
            }
            case INVALID_ARGUMENT -> finish("the cluster has rejected the report (" + error + ")");
            default -> retry(error);
        }
    }

    private void retry(String why) {
        if (hasPassed(LONGEST_LEASE)) {
            finish("gave up reporting that after " + LONGEST_LEASE.toHours() + " hours (" + why + ")");
            return;
        }
        sendAfterPause();
        if (!hasLoggedFailure) {
            hasLoggedFailure = true;
            log("can't report that yet, and keeps trying (" + why + ")");
        }
    }

    private void sendAfterPause() {
        var _ = timer.schedule(pause, this::send);
        pause = Comparators.min(pause.multipliedBy(2), MAX_PAUSE);
    }

    private boolean hasPassed(Duration sinceExit) {
        return timer.time().nanoTime() - exitNanos >= sinceExit.toNanos();
    }

    private void finish(String outcome) {
        onDone.run();
        log(outcome);
    }

    private void log(String outcome) {
        reporter.accept("process " + ended.pid() + " of " + ended.id() + " has exited: " + outcome);
    }

    private final class LeaveAttempt extends ClientCall.Listener<LeaveResponse> {

        private final Channel node;
        private final Future<?> timeout;
        private long endedEpoch;

        LeaveAttempt(Channel node, Future<?> timeout) {
            this.node = node;
            this.timeout = timeout;
        }

        @Override
        public void onMessage(LeaveResponse response) {
            endedEpoch = response.getEndedEpoch();
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (cancelled) {
                timeout.cancel(false);
                return;
            }
            upstream.recordResponse(node, status.getCode() != Status.Code.UNAVAILABLE);
            timer.loop().execute(() -> {
                timeout.cancel(false);
                answered(status, endedEpoch);
            });
        }
    }
}
