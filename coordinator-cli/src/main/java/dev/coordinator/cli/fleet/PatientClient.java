package dev.coordinator.cli.fleet;

import com.google.common.collect.Comparators;
import dev.coordinator.client.internal.ErrorDetails;
import dev.coordinator.command.CancellationSignal;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.command.connection.ClusterClient.ClusterUnavailableException;
import dev.coordinator.command.connection.ClusterClient.OutcomeUnknownException;
import dev.coordinator.command.connection.PoolQueries;
import dev.coordinator.v1.Pool;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.Function;

/** Client for requests that are safe to repeat. It outlasts a change of the leader, and an overloaded node. */
record PatientClient(ClusterClient cluster, CancellationSignal stop) {

    /** A request is repeated for this multiple of {@code --timeout}. */
    private static final int TIMEOUTS = 6;

    static final Duration RETRY_PAUSE = Duration.ofMillis(250);

    /** Reads a pool; empty if it doesn't exist. */
    Optional<Pool> find(String pool) {
        return PoolQueries.unlessMissing(() -> call(any -> PoolQueries.fetch(any, pool)));
    }

    <Q, A> A read(MethodDescriptor<Q, A> method, Q request) {
        return call(any -> any.read(method, request));
    }

    <Q, A> A write(MethodDescriptor<Q, A> method, Q request) {
        return call(any -> any.write(method, request));
    }

    /** Sends a request that may have conditions. Returns false if it was rejected because the pool has changed. */
    <Q, A> boolean writeIfUnchanged(MethodDescriptor<Q, A> method, Q request) {
        try {
            write(method, request);
            return true;
        } catch (StatusRuntimeException rejection) {
            if (List.of("WRONG_EPOCH", "OPERATOR_HAS_ACTED")
                    .contains(ErrorDetails.of(rejection).reason())) {
                return false;
            }
            throw rejection;
        }
    }

    /** Empty if a repetition would fail too. */
    private static Optional<Duration> retryPause(RuntimeException failure) {
        return failure instanceof StatusRuntimeException rejection
                ? ErrorDetails.of(rejection).retryAfter().map(pause -> Comparators.max(pause, RETRY_PAUSE))
                : Optional.of(RETRY_PAUSE);
    }

    /** How long a request is repeated. */
    Duration patience() {
        return cluster.timeout().multipliedBy(TIMEOUTS);
    }

    private <A> A call(Function<ClusterClient, A> request) {
        long endNanos = cluster.time().nanoTime() + patience().toNanos();
        while (true) {
            try {
                return request.apply(cluster);
            } catch (ClusterUnavailableException | OutcomeUnknownException | StatusRuntimeException failure) {
                Optional<Duration> pause = retryPause(failure);
                if (pause.isEmpty() || cluster.time().nanoTime() - endNanos >= 0) {
                    throw failure;
                }
                sleep(pause.get());
            }
        }
    }

    /** @throws CancellationException if the run is stopped */
    void sleep(Duration pause) {
        if (!stop.sleep(pause)) {
            throw new CancellationException();
        }
    }
}
