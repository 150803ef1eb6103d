package dev.coordinator.server.api;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.coordinator.gateway.http.LocalRoute;
import dev.coordinator.server.api.ClusterContext.LocalNode;
import dev.coordinator.server.replication.ReplicatedLog.LogStatus;
import io.grpc.BindableService;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.protobuf.services.HealthStatusManager;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Health of this node, for load balancers and orchestrators. A node is healthy if it has not failed, is not being
 * drained, and knows the leader.
 */
final class NodeHealth {

    static final String FAILED = "the node has failed; its log says why";

    private final Supplier<LogStatus> log;
    private final HealthStatusManager grpcHealth = new HealthStatusManager();
    private volatile List<String> services = List.of();
    private volatile boolean draining;

    NodeHealth(Supplier<LogStatus> log) {
        this.log = log;
        update();
    }

    /** Sets the services that are reported besides the node as a whole. */
    void setServices(List<String> names) {
        services = List.copyOf(names);
        update();
    }

    BindableService service() {
        return grpcHealth.getHealthService();
    }

    /** Updates the reported status. */
    void update() {
        ServingStatus status = problems().isEmpty() ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
        grpcHealth.setStatus(HealthStatusManager.SERVICE_NAME_ALL_SERVICES, status);
        services.forEach(service -> grpcHealth.setStatus(service, status));
    }

    /** Returns why the node can't serve, for people; empty: it is healthy. */
    List<String> problems() {
        LogStatus status = log.get();
        List<String> problems = new ArrayList<>();
        if (status.role() == LogStatus.RaftRole.FAILED) {
            problems.add(FAILED);
        } else if (status.leader().isEmpty()) {
            problems.add("this node knows no leader");
        }
        if (draining) {
            problems.add("the node is being drained");
        }
        return problems;
    }

    /** Whether only a restart can help. */
    boolean hasFailed() {
        return log.get().role() == LogStatus.RaftRole.FAILED;
    }

    /** @param isDraining whether the node is being drained before a stop */
    void setDraining(boolean isDraining) {
        draining = isDraining;
        update();
    }

    /** Reports the node as not serving from now on, whatever the state of the log. */
    void stop() {
        grpcHealth.enterTerminalState();
    }

    /**
     * HTTP routes for orchestrators: {@code /livez} says whether to restart the node, {@code /readyz} whether to send
     * it requests.
     */
    static final class HealthRoutes {

        private static final String JSON = "application/json";
        private static final int OK = 200;
        private static final int UNAVAILABLE = 503;

        private HealthRoutes() {}

        static List<LocalRoute> routes(NodeHealth nodeHealth) {
            return List.of(
                    new LocalRoute(
                            "/livez",
                            (accept, callback) -> callback.accept(
                                    page("live", nodeHealth.hasFailed() ? List.of(NodeHealth.FAILED) : List.of()))),
                    new LocalRoute(
                            "/readyz", (accept, callback) -> callback.accept(page("ready", nodeHealth.problems()))));
        }

        private static LocalRoute.Page page(String key, List<String> problems) {
            JsonArray reasons = new JsonArray();
            problems.forEach(reasons::add);
            JsonObject body = new JsonObject();
            body.addProperty(key, problems.isEmpty());
            body.add("reasons", reasons);
            return new LocalRoute.Page(problems.isEmpty() ? OK : UNAVAILABLE, JSON, body + "\n");
        }
    }

    /**
     * Drains this node before a stop, and undoes that. The state is lost when the process ends. Safe for use by any
     * thread.
     */
    static final class NodeDrain {

        private final LocalNode self;
        private final LeaseEndpoint leases;
        private final NodeHealth nodeHealth;
        private boolean draining;

        NodeDrain(LocalNode self, LeaseEndpoint leases, NodeHealth nodeHealth) {
            this.self = self;
            this.leases = leases;
            this.nodeHealth = nodeHealth;
        }

        synchronized void drain() {
            draining = true;
            self.avoidLeadership(true);
            nodeHealth.setDraining(true);
            leases.endSessions();
        }

        synchronized void undrain() {
            draining = false;
            self.avoidLeadership(false);
            leases.acceptSessions();
            nodeHealth.setDraining(false);
        }

        /** Number of open sessions. */
        int sessions() {
            return leases.sessions();
        }

        synchronized boolean isDraining() {
            return draining;
        }
    }
}
