package dev.coordinator.server.simulation;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;

/**
 * S11: if the terms of k instances fail, a healthy one is primary after at most k + 1 failed terms. The applications tell
 * which terms have failed, so this doesn't rely on the verdict of the cluster.
 */
final class AHealthyInstanceWorks implements Rule {

    static final String TAKE_TURNS = "broken instances take turns";
    static final String KEEPS_THE_LEASE = "a broken instance keeps the lease";

    private final String pool;
    private final List<String> failed = new ArrayList<>();
    private boolean hasHealthyCandidate;
    private int mostFailures;

    AHealthyInstanceWorks(String pool) {
        this.pool = pool;
    }

    void healthyInstanceHasJoined() {
        hasHealthyCandidate = true;
    }

    void termHasFailed(String instance) {
        if (!hasHealthyCandidate) {
            return;
        }
        failed.add(instance);
        mostFailures = Math.max(mostFailures, failed.size());
        int instances = new HashSet<>(failed).size();
        if (failed.size() > instances + 1) {
            throw broken(pool, (instances == 1 ? KEEPS_THE_LEASE : TAKE_TURNS) + ": " + failed);
        }
    }

    /** Failback has its own rules, and may choose a broken instance. */
    void observe(AppliedCommand step) {
        if (step.changes(ChangeKind.DRAINING).anyMatch(change -> change.cause() == ChangeCause.FAILBACK)) {
            failed.clear();
        }
    }

    int mostFailures() {
        return mostFailures;
    }
}
