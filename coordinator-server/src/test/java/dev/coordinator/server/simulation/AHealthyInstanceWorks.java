package dev.coordinator.server.simulation;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import java.util.ArrayList;
import java.util.List;

/**
 * S11: if k instances are broken, a healthy one is primary after at most k + 1 failed terms. An instance that replaces
 * another one under a new id counts as the same. The applications tell which terms have failed, so this doesn't rely on
 * the verdict of the cluster.
 */
final class AHealthyInstanceWorks implements Rule {

    static final String TAKE_TURNS = "broken instances take turns";
    static final String KEEPS_THE_LEASE = "a broken instance keeps the lease";
    static final String NEW_IDS = "broken instances pass the queue under new ids";
    static final String FAILBACK = "failback keeps returning to a broken instance";

    private final String pool;
    private final List<String> failed = new ArrayList<>();
    private boolean hasHealthyCandidate;
    private int failbacks;
    private int mostFailures;

    AHealthyInstanceWorks(String pool) {
        this.pool = pool;
    }

    /** The id of the first instance, for the ids of those that have replaced it. */
    static String originOf(String instance) {
        return instance.substring(0, 1);
    }

    void healthyInstanceIsCandidate() {
        hasHealthyCandidate = true;
    }

    /** The count begins again when a healthy instance is a candidate. */
    void restartCount() {
        hasHealthyCandidate = false;
        failed.clear();
        failbacks = 0;
    }

    void termHasFailed(String instance) {
        if (!hasHealthyCandidate) {
            return;
        }
        failed.add(instance);
        mostFailures = Math.max(mostFailures, failed.size());
        long origins =
                failed.stream().map(AHealthyInstanceWorks::originOf).distinct().count();
        if (failed.size() > origins + 1) {
            throw broken(pool, kindOfStarvation(origins) + ": " + failed);
        }
    }

    private String kindOfStarvation(long origins) {
        if (failed.stream().distinct().count() > origins) {
            return NEW_IDS;
        }
        if (failbacks > 0) {
            return FAILBACK;
        }
        return origins == 1 ? KEEPS_THE_LEASE : TAKE_TURNS;
    }

    void observe(AppliedCommand step) {
        if (step.changes(ChangeKind.DRAINING).anyMatch(change -> change.cause() == ChangeCause.FAILBACK)) {
            failbacks++;
        }
    }

    int mostFailures() {
        return mostFailures;
    }
}
