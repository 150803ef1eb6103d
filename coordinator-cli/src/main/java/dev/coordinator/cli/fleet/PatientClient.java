package dev.coordinator.cli.fleet;

import com.google.common.collect.Comparators;
import dev.coordinator.client.internal.ErrorDetails;
import dev.coordinator.command.CancellationSignal;
import dev.coordinator.command.ServiceStartWait;
import dev.coordinator.command.StartVerdict;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.command.connection.ClusterClient.ClusterUnavailableException;
import dev.coordinator.command.connection.ClusterClient.OutcomeUnknownException;
import dev.coordinator.command.connection.PoolQueries;
import dev.coordinator.v1.ListPoolsRequest;
import dev.coordinator.v1.ListPoolsResponse;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolServiceGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.Function;

/** Client for requests that are safe to repeat. It outlasts a change of the leader, and an overloaded node. */
record PatientClient(ClusterClient cluster, CancellationSignal stop) {

    /** A request is repeated for this multiple of {@code --timeout}. */
    private static final int TIMEOUTS = 6;

    private static final Duration RETRY_PAUSE = Duration.ofMillis(250);

    /** Reads a pool; empty if it doesn't exist. */
    Optional<Pool> find(String pool) {
        return PoolQueries.unlessMissing(() -> call(any -> PoolQueries.fetch(any, pool)));
    }

    /**
     * Reads a pool with its instances; empty if it doesn't exist. Each read costs a commit, so it uses a list, which has
     * both.
     */
    Optional<PoolMembers> findMembers(String name) {
        ListPoolsResponse page = read(
                PoolServiceGrpc.getListPoolsMethod(),
                ListPoolsRequest.newBuilder()
                        .setPrefix(name)
                        .setPageSize(1)
                        .setWithInstances(true)
                        .build());
        if (page.getPoolsCount() == 0 || !page.getPools(0).getName().equals(name)) {
            return find(name).flatMap(this::members); // A list silently omits a pool that the caller may not read.
        }
        return page.getInstancesCount() == 0
                ? members(page.getPools(0))
                : Optional.of(
                        new PoolMembers(page.getPools(0), page.getInstances(0).getInstancesList()));
    }

    /** Reads the instances of a pool; empty if it no longer exists. */
    Optional<PoolMembers> members(Pool pool) {
        return PoolQueries.unlessMissing(() -> call(any -> PoolQueries.instances(any, pool.getName())))
                .map(instances -> new PoolMembers(
                        pool,
                        instances.stream()
                                .map(instance ->
                                        instance.toBuilder().clearInfo().build())
                                .toList()));
    }

    /**
     * Waits until the group of the pool's primary runs.
     *
     * @throws CancellationException if the run is stopped
     */
    StartVerdict awaitStart(Pool pool) {
        StartVerdict verdict = new ServiceStartWait(
                        pool.getPrimary().getInstanceId(), cluster.time(), stop::isCancelled, _ -> {})
                .await(cluster, pool.getName(), pool.getPrimary().getEpoch());
        if (stop.isCancelled()) {
            throw new CancellationException();
        }
        return verdict;
    }

    <Q, A> A read(MethodDescriptor<Q, A> method, Q request) {
        return call(any -> any.read(method, request));
    }

    <Q, A> A write(MethodDescriptor<Q, A> method, Q request) {
        return call(any -> any.write(method, request));
    }

    /** Sends a request that may name an epoch. Returns false if it was rejected because the pool has another one. */
    <Q, A> boolean writeIfSamePrimary(MethodDescriptor<Q, A> method, Q request) {
        try {
            write(method, request);
            return true;
        } catch (StatusRuntimeException rejection) {
            if (ErrorDetails.of(rejection).reason().equals("WRONG_EPOCH")) {
                return false;
            }
            throw rejection;
        }
    }

    /**
     * Sends a request that must not be repeated blindly, because its reason may have ended in the meantime.
     *
     * @return false if it has failed in a way that may pass, and may or may not have been applied
     */
    <Q, A> boolean writeOnce(MethodDescriptor<Q, A> method, Q request) {
        try {
            cluster.write(method, request);
            return true;
        } catch (ClusterUnavailableException | OutcomeUnknownException | StatusRuntimeException failure) {
            sleep(retryPause(failure).orElseThrow(() -> failure));
            return false;
        }
    }

    /** Empty if a repetition would fail too. */
    private static Optional<Duration> retryPause(RuntimeException failure) {
        return failure instanceof StatusRuntimeException rejection
                ? ErrorDetails.of(rejection).retryAfter().map(pause -> Comparators.max(pause, RETRY_PAUSE))
                : Optional.of(RETRY_PAUSE);
    }

    private <A> A call(Function<ClusterClient, A> request) {
        long endNanos = cluster.time().nanoTime()
                + cluster.timeout().multipliedBy(TIMEOUTS).toNanos();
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
