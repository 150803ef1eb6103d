package dev.coordinator.server.signing;

import dev.coordinator.lease.ClusterTime;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.signing.KeyRing.KeyUpdate;
import java.util.Optional;

/**
 * Holder of the replicated public keys. Updated by the thread that applies the log. Thread-safe; never blocks.
 */
public final class PublicKeyHolder {

    private volatile KeyRing ring = KeyRing.NONE;

    /**
     * Processes an applied log entry.
     *
     * @param nodes nodes of the cluster after the entry
     * @param nodesChanged whether the entry changed the nodes
     */
    public void applied(Optional<KeyUpdate> update, Roster nodes, boolean nodesChanged, ClusterTime now) {
        if (update.isPresent() || nodesChanged) {
            KeyRing among = nodesChanged ? ring.retainMembers(nodes, now) : ring;
            ring = update.map(each -> among.apply(each, now, nodes)).orElse(among);
        }
    }

    /** Replaces the keys by those of a snapshot. */
    public void restore(KeyRing snapshot) {
        ring = snapshot;
    }

    public KeyRing ring() {
        return ring;
    }
}
