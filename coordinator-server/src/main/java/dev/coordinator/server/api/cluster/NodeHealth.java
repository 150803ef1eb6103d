package dev.coordinator.server.api.cluster;

import dev.coordinator.server.replication.ReplicatedLog.LogStatus;
import io.grpc.BindableService;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.protobuf.services.HealthStatusManager;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Health of this node, for load balancers and orchestrators. A node is healthy if it has not failed, is not stalled or being
 * drained, knows the leader, and has replayed its log.
 */
public final class NodeHealth {

    static final String FAILED = "the node has failed; its log says why";

    private final Supplier<LogStatus> log;
    private final HealthStatusManager grpcHealth = new HealthStatusManager();
    private volatile List<String> services = List.of();
    private volatile boolean draining;

    public NodeHealth(Supplier<LogStatus> log) {
        this.log = log;
        update();
    }

    /** Sets the services that are reported besides the node as a whole. */
    public void setServices(List<String> names) {
        services = List.copyOf(names);
        update();
    }

    public BindableService service() {
        return grpcHealth.getHealthService();
    }

    /** Updates the reported status. One thread at a time, so that an older status never replaces a newer one. */
    public synchronized void update() {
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
        } else if (status.stalled()) {
            problems.add("this node makes no progress; its log says why");
        } else if (status.leader().isEmpty()) {
            problems.add("this node knows no leader");
        } else if (status.replaying()) {
            problems.add("this node is replaying its log");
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
    public void stop() {
        grpcHealth.enterTerminalState();
    }
}
