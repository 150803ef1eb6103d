package dev.coordinator.cli.fleet;

import com.google.common.collect.Comparators;
import dev.coordinator.client.Endpoint;
import dev.coordinator.client.internal.ErrorDetails;
import dev.coordinator.command.connection.ClusterClient.ClusterUnavailableException;
import dev.coordinator.command.connection.FailedAttempt;
import dev.coordinator.time.Time;
import dev.coordinator.v1.MovePrimariesRequest;
import dev.coordinator.v1.MovePrimariesResponse;
import dev.coordinator.v1.MoveServiceGrpc;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Future;

/** Call that lets a node move primaries. It is safe to repeat, so another node continues if that one fails. */
record MoveCall(PatientClient client, FleetReport report) {

    /** Of rounds in which a node has begun the move. Each may last as long as the whole move. */
    private static final int MAX_INTERRUPTIONS = 10;

    /** A node sends a message every second. */
    private static final Duration MIN_SILENCE = Duration.ofSeconds(3);

    /** Passes the messages to the report until the last one, and returns the report. */
    FleetReport run(MovePrimariesRequest request) {
        Time time = client.cluster().time();
        long sinceNanos = time.nanoTime();
        while (true) {
            int begun = report.begunAttempts();
            List<FailedAttempt> attempts = new ArrayList<>();
            for (Endpoint node : client.cluster().endpoints()) {
                try {
                    follow(node, report.beginAttempt(request));
                    return report;
                } catch (StatusRuntimeException failure) {
                    attempts.add(requireTemporary(new FailedAttempt(node, failure, true)));
                }
            }
            if (report.begunAttempts() == 0) {
                refuseOldNodes(attempts);
            }
            sinceNanos = report.begunAttempts() > begun ? time.nanoTime() : sinceNanos;
            if (begun >= MAX_INTERRUPTIONS || time.since(sinceNanos).compareTo(client.patience()) >= 0) {
                throw new ClusterUnavailableException(attempts);
            }
            client.sleep(PatientClient.RETRY_PAUSE);
        }
    }

    private FailedAttempt requireTemporary(FailedAttempt attempt) {
        if (client.stop().isCancelled()) {
            throw new CancellationException();
        }
        if (attempt.isWorthAnotherNode()
                || isOldNode(attempt)
                || ErrorDetails.of(attempt.failure()).retryAfter().isPresent()) {
            return attempt;
        }
        throw attempt.failure();
    }

    /** One new node is enough. If it responds, its error has a reason, and it is worth another round. */
    private static void refuseOldNodes(List<FailedAttempt> attempts) {
        if (attempts.stream().anyMatch(MoveCall::isOldNode)
                && attempts.stream()
                        .allMatch(
                                each -> ErrorDetails.of(each.failure()).reason().isEmpty())) {
            throw Status.FAILED_PRECONDITION
                    .withDescription("The nodes run an older release, which can't carry out this command. Nothing was"
                            + " changed. Upgrade a node first, or use the coordctl of their release.")
                    .asRuntimeException();
        }
    }

    private static boolean isOldNode(FailedAttempt attempt) {
        return attempt.failure().getStatus().getCode() == Status.Code.UNIMPLEMENTED;
    }

    /** Reads the stream of one node to its end. */
    private void follow(Endpoint node, MovePrimariesRequest request) {
        try (Context.CancellableContext call = client.stop().context().withCancellation()) {
            call.run(() -> {
                Iterator<MovePrimariesResponse> stream =
                        client.cluster().openStream(node, MoveServiceGrpc.getMovePrimariesMethod(), request);
                while (hasNext(stream, call)) {
                    report.add(stream.next());
                }
            });
        }
    }

    /** Cancels the call if the node stays silent. */
    private boolean hasNext(Iterator<MovePrimariesResponse> stream, Context.CancellableContext call) {
        Duration silence = Comparators.max(client.cluster().timeout(), MIN_SILENCE);
        Future<?> watchdog = client.cluster().time().schedule(silence, () -> call.cancel(null));
        try {
            return stream.hasNext();
        } finally {
            watchdog.cancel(false);
        }
    }
}
