package dev.coordinator.server.membership;

import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.membership.ClusterMembershipService.MembershipResult;
import dev.coordinator.server.replication.ReplicatedLog.LogStatus;
import dev.coordinator.time.Time;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers leadership away from a leader that is being drained: tries once a second until it has succeeded. For a
 * single thread.
 *
 * <p>While no other node can take over, this one remains leader.
 */
public final class DrainLeadershipTransfer {

    private static final Logger LOG = LoggerFactory.getLogger(DrainLeadershipTransfer.class);
    private static final long BETWEEN_ATTEMPTS_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final NodeId self;
    private final ClusterMembershipService clusterMembershipService;
    private final BooleanSupplier draining;
    private final Supplier<LogStatus> status;
    private final Time time;
    private long attemptAtNanos;

    /** @param draining whether the node is being drained */
    public DrainLeadershipTransfer(
            NodeId self,
            ClusterMembershipService clusterMembershipService,
            BooleanSupplier draining,
            Supplier<LogStatus> status,
            Time time) {
        this.self = self;
        this.clusterMembershipService = clusterMembershipService;
        this.draining = draining;
        this.status = status;
        this.time = time;
        this.attemptAtNanos = time.nanoTime();
    }

    /** To be called periodically. */
    public void tick() {
        boolean due = time.nanoTime() - attemptAtNanos >= 0;
        if (due && draining.getAsBoolean() && status.get().role() == LogStatus.RaftRole.LEADER) {
            attemptAtNanos = time.nanoTime() + BETWEEN_ATTEMPTS_NANOS;
            clusterMembershipService.transferLeadership(self, Optional.empty(), DrainLeadershipTransfer::logResult);
        }
    }

    private static void logResult(MembershipResult membershipResult) {
        LOG.info(
                "event=handing-over-leadership why=drained begun={}",
                membershipResult instanceof MembershipResult.Rejected rejected
                        ? "\"" + rejected.message() + "\""
                        : "yes");
    }
}
