package dev.coordinator.host.cycle;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.coordinator.host.cycle.CycleConnection.CycleRequest;
import dev.coordinator.time.Time;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.Pool;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Routes of Cycle's API, and the instances that use them. Thread-safe. */
final class CycleApi {

    /**
     * Response to a request.
     *
     * @param onEnd as that of {@link CycleInstance.RoleNotice}
     */
    record CycleResponse(int status, JsonObject body, Consumer<BooleanSupplier> onEnd) {

        static CycleResponse of(CycleException error) {
            return new CycleResponse(error.status(), error.envelope(), _ -> {});
        }

        static CycleResponse ofData(JsonElement data, Consumer<BooleanSupplier> onEnd) {
            JsonObject body = new JsonObject();
            body.add("data", data);
            return new CycleResponse(200, body, onEnd);
        }
    }

    private final Time time;
    private final long startNanos;
    private final Optional<CycleIdentity> sidecar;
    private final CycleCluster cluster;
    private final Consumer<String> reporter;

    /** Only tokens that the cluster accepts add an entry, apart from the one of a sidecar. */
    private final Map<CycleIdentity, CycleInstance> instances = new ConcurrentHashMap<>();

    CycleApi(Time time, Optional<CycleIdentity> sidecar, CycleCluster cluster, Consumer<String> reporter) {
        this.time = time;
        this.startNanos = time.nanoTime();
        this.sidecar = sidecar;
        this.cluster = cluster;
        this.reporter = reporter;
    }

    /** @throws CycleException with the error for the program */
    CycleResponse handle(CycleRequest request) {
        long arrivedNanos = time.nanoTime();
        return switch (request.method() + " " + request.path()) {
            case "POST /v1/ha/election/checkin", "POST /v1/ha/checkin" -> checkIn(request, arrivedNanos);
            case "GET /v1/container" ->
                CycleResponse.ofData(read(request, arrivedNanos).container(), _ -> {});
            case "GET /v1/container/instances" ->
                CycleResponse.ofData(read(request, arrivedNanos).instances(), _ -> {});
            default ->
                throw new CycleException(
                        "404.uri",
                        "the agent serves only POST /v1/ha/election/checkin, POST /v1/ha/checkin, GET /v1/container"
                                + " and GET /v1/container/instances");
        };
    }

    private CycleResponse checkIn(CycleRequest request, long arrivedNanos) {
        CycleReport report = CycleReport.parse(token(request), request.body());
        CycleInstance.RoleNotice notice = instances
                .computeIfAbsent(
                        identify(report.token(), arrivedNanos),
                        caller -> new CycleInstance(time, startNanos, caller, cluster, reporter))
                .checkIn(report, arrivedNanos);
        JsonObject data = new JsonObject();
        data.addProperty("time", wallTime().toString());
        data.addProperty("primary_instance_id", notice.primary().orElse(null));
        return CycleResponse.ofData(data, notice.onEnd());
    }

    private ContainerView read(CycleRequest request, long arrivedNanos) {
        String token = token(request);
        CycleIdentity caller = identify(token, arrivedNanos);
        String name = request.containerId().orElse(caller.pool());
        Optional<Pool> pool = CycleWaits.retry(time, arrivedNanos, () -> cluster.pool(token, name));
        boolean isOwn = name.equals(caller.pool());
        if (pool.isEmpty() && !isOwn) {
            throw new CycleException("404.container", "there is no pool " + name);
        }
        List<Instance> members = CycleWaits.retry(time, arrivedNanos, () -> cluster.instances(token, name));
        CycleInstance own = instances.get(caller);
        return new ContainerView(
                pool.orElse(Pool.newBuilder().setName(name).build()),
                members,
                isOwn ? Optional.of(caller) : Optional.empty(),
                own != null && own.isPrimary(),
                wallTime());
    }

    private CycleIdentity identify(String token, long arrivedNanos) {
        return sidecar.orElseGet(() -> CycleWaits.retry(time, arrivedNanos, () -> cluster.identify(token)));
    }

    /** Responses state times in whole milliseconds. */
    private Instant wallTime() {
        return Instant.ofEpochMilli(time.millis());
    }

    private static String token(CycleRequest request) {
        if (!request.token().matches("[!-~]+")) {
            throw new CycleException("401.auth-invalid", "the header X-CYCLE-TOKEN must contain a token");
        }
        return request.token();
    }

    /** Returns the instances of programs that have checked in lately, and drops the others. */
    Collection<CycleInstance> activeInstances() {
        instances.values().removeIf(CycleInstance::isForgotten);
        return instances.values();
    }
}
