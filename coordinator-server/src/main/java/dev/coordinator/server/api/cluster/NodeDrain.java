package dev.coordinator.server.api.cluster;

import dev.coordinator.server.api.checkin.LeaseEndpoint;
import dev.coordinator.server.api.cluster.ClusterContext.LocalNode;

/**
 * Drains this node before a stop, and undoes that. The state is lost when the process ends. Safe for use by any
 * thread.
 */
public final class NodeDrain {

    private final LocalNode self;
    private final LeaseEndpoint leases;
    private final NodeHealth nodeHealth;
    private boolean draining;

    public NodeDrain(LocalNode self, LeaseEndpoint leases, NodeHealth nodeHealth) {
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
