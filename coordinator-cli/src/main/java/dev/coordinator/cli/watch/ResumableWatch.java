package dev.coordinator.cli.watch;

import com.google.common.collect.Comparators;
import dev.coordinator.client.Endpoint;
import dev.coordinator.client.internal.ErrorDetails;
import dev.coordinator.command.CancellationSignal;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.command.connection.ClusterClient.ClusterUnavailableException;
import dev.coordinator.command.connection.FailedAttempt;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.WatchRequest;
import dev.coordinator.v1.WatchResponse;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Watch that resumes on another node when its stream breaks.
 *
 * <p>It continues after the last delivered message, so that messages are neither lost nor delivered twice. If no
 * endpoint responds, it retries with increasing pauses. It fails if no endpoint responds in the first round, or if none
 * has responded for {@code retryFor}.
 *
 * <p>It doesn't use the rounds of {@link ClusterClient}: a watch has no deadline, and each message starts a new round.
 */
public final class ResumableWatch {

    private static final Duration MIN_BACKOFF = Duration.ofMillis(100);
    private static final Duration MAX_BACKOFF = Duration.ofSeconds(2);

    /** A node that can't continue from a cursor reports it sooner than this. */
    private static final Duration ACCEPTED_AFTER = Duration.ofSeconds(1);

    private final ClusterClient cluster;
    private final List<Endpoint> endpoints;
    private final WatchRequest request;
    private final Duration retryFor;
    private final CancellationSignal cancellation;
    private final Consumer<String> note;

    private final List<FailedAttempt> round = new ArrayList<>();
    private String cursor;
    private boolean everResponded;
    private long silentSinceNanos;
    private Duration backoff = MIN_BACKOFF;

    /**
     * Sends nothing yet.
     *
     * @param note receives messages about broken streams, for display
     */
    public ResumableWatch(
            ClusterClient cluster,
            WatchRequest request,
            Duration retryFor,
            CancellationSignal cancellation,
            Consumer<String> note) {
        this.cluster = cluster;
        this.endpoints = cluster.endpointsByLastResponse();
        this.request = request;
        this.retryFor = retryFor;
        this.cancellation = cancellation;
        this.note = note;
        this.cursor = request.getCursor();
    }

    /**
     * Marks this watch as the continuation of another, so that it also retries after a first round without a response.
     */
    public ResumableWatch resumed() {
        everResponded = true;
        return this;
    }

    /** The cursor of the last delivered message; empty before the first. */
    public String cursor() {
        return cursor;
    }

    /**
     * Delivers messages until it is stopped or the receiver returns false.
     *
     * @throws ClusterUnavailableException if no endpoint responds any more
     * @throws StatusRuntimeException if the cluster rejects the watch
     */
    public void run(Predicate<WatchResponse> receiver) {
        cancellation.context().run(() -> followEndpoints(receiver));
    }

    private void followEndpoints(Predicate<WatchResponse> receiver) {
        silentSinceNanos = cluster.time().nanoTime();
        for (int turn = 0; !cancellation.isCancelled(); turn++) {
            Endpoint endpoint = endpoints.get(turn % endpoints.size());
            try {
                if (!follow(endpoint, receiver)) {
                    return;
                }
                streamFailed(
                        endpoint,
                        Status.UNAVAILABLE.withDescription("ended the stream").asRuntimeException());
            } catch (StatusRuntimeException failure) {
                streamFailed(endpoint, failure);
            }
        }
    }

    /**
     * Reads one stream. Returns true if the stream ended, false if the receiver wants no more messages.
     *
     * <p>With a cursor a node sends nothing until something changes, so an open stream counts as a response. Without a
     * cursor a node first sends the current state, so a node that sends nothing is waiting for a leader.
     */
    private boolean follow(Endpoint endpoint, Predicate<WatchResponse> receiver) {
        Iterator<WatchResponse> messages = cluster.openStream(
                endpoint,
                PoolServiceGrpc.getWatchMethod(),
                request.toBuilder().setCursor(cursor).build());
        long openedNanos = cluster.time().nanoTime();
        try {
            while (messages.hasNext()) {
                WatchResponse message = messages.next();
                boolean more = receiver.test(message);
                cursor = message.getCursor().isEmpty() ? cursor : message.getCursor();
                responseReceived();
                if (!more) {
                    return false;
                }
            }
            streamEnded(openedNanos);
            return true;
        } catch (StatusRuntimeException failure) {
            // Sent by an agent, but only after it has tried every node.
            if (!ErrorDetails.of(failure).reason().equals("NO_COORDINATOR")) {
                streamEnded(openedNanos);
            }
            throw failure;
        }
    }

    private void streamEnded(long openedNanos) {
        if (!cursor.isEmpty() && cluster.time().nanoTime() - openedNanos >= ACCEPTED_AFTER.toNanos()) {
            responseReceived();
        }
    }

    private void responseReceived() {
        everResponded = true;
        round.clear();
        backoff = MIN_BACKOFF;
        silentSinceNanos = cluster.time().nanoTime();
    }

    private void streamFailed(Endpoint endpoint, StatusRuntimeException failure) {
        if (cancellation.isCancelled()) {
            return;
        }
        if (!isRetryable(failure)) {
            throw failure;
        }
        FailedAttempt attempt = new FailedAttempt(endpoint, failure, true);
        if (everResponded && round.isEmpty()) {
            note.accept(endpoint + ": " + attempt.description() + "; continuing on another node.");
        }
        round.add(attempt);
        if (round.size() < endpoints.size()) {
            return;
        }
        if (!everResponded || cluster.time().nanoTime() - silentSinceNanos >= retryFor.toNanos()) {
            throw new ClusterUnavailableException(round);
        }
        cancellation.sleep(backoff);
        backoff = Comparators.min(backoff.multipliedBy(2), MAX_BACKOFF);
        round.clear();
    }

    private static boolean isRetryable(StatusRuntimeException failure) {
        return switch (failure.getStatus().getCode()) {
            case UNAVAILABLE, DEADLINE_EXCEEDED, INTERNAL, ABORTED -> true;
            case RESOURCE_EXHAUSTED ->
                ErrorDetails.of(failure).reason().equals("SLOW_WATCHER")
                        || ErrorDetails.of(failure).retryAfter().isPresent();
            default -> false;
        };
    }
}
