package dev.coordinator.host.group;

import dev.coordinator.host.group.SimulatedGroupHost.GroupFault;
import java.time.Duration;
import java.util.Optional;

/** Fault of a host that is never repaired, and that no standby can see. Each term there fails in the same way. */
final class BrokenHost {

    enum Breakage {
        START_FAILS,
        /** It fails at its deadline. */
        START_HANGS,
        SERVICE_ENDS,
        LIVENESS_CHECK_FAILS,
        COORDCTL_IS_KILLED,
        /** It returns when its lease has ended. */
        HOST_FALLS_SILENT
    }

    private final SimulatedPool pool;
    private final SimulatedGroupHost host;
    private final Breakage breakage;
    private final Duration timeToFail;

    private Optional<Duration> primarySince = Optional.empty();
    private Duration silentUntil = Duration.ZERO;

    BrokenHost(SimulatedPool pool, SimulatedGroupHost host, Breakage breakage, Duration timeToFail) {
        this.pool = pool;
        this.host = host;
        this.breakage = breakage;
        this.timeToFail = timeToFail;
    }

    void tick() {
        primarySince = Elapsed.since(host.hasTerm(), primarySince, pool.now);
        boolean isDue = Elapsed.atLeast(timeToFail, primarySince, pool.now);
        switch (breakage) {
            case START_FAILS -> {
                host.projectStart = timeToFail;
                setFault(GroupFault.START_FAILS, true);
            }
            case START_HANGS -> {
                host.startTimeout = timeToFail;
                setFault(GroupFault.MOUNT_HANGS, true);
            }
            case SERVICE_ENDS -> setFault(GroupFault.SERVICE_DIES, isDue);
            case LIVENESS_CHECK_FAILS -> setFault(GroupFault.RESPONDS_WITH_ERRORS, isDue);
            case COORDCTL_IS_KILLED -> {
                if (isDue) {
                    primarySince = Optional.empty();
                    host.restartCoordctl();
                }
            }
            case HOST_FALLS_SILENT -> {
                if (isDue) {
                    silentUntil = pool.now.plus(pool.setup.ttl().dividedBy(2));
                }
                setFault(GroupFault.NO_CLUSTER, pool.now.compareTo(silentUntil) < 0);
            }
        }
    }

    private void setFault(GroupFault fault, boolean stands) {
        if (stands) {
            host.faults.add(fault);
        } else {
            host.faults.remove(fault);
        }
    }

    @Override
    public String toString() {
        return host.id + ": " + breakage + " after " + timeToFail;
    }
}
