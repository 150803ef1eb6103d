package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.StateSnapshot.PoolSnapshot;

/**
 * Every state since the cap was last raised could be the backup from which the cluster is restored now. So no lease may last longer than the
 * shortest wait that any of these states has promised.
 */
final class ARestoreCanTrustTheTtlCap implements StateInvariant {

    private long shortestWaitMillis = Long.MAX_VALUE;

    @Override
    public void check(WalkStep walkStep) {
        StateSnapshot after = walkStep.after();
        TtlCap cap = after.policy().ttlCap();
        if (cap.millis() > walkStep.before().policy().ttlCap().millis()) {
            assertThat(after.rules().isAtLeast(RulesVersion.V10)).isTrue();
            shortestWaitMillis = Long.MAX_VALUE;
        }
        shortestWaitMillis = Math.min(shortestWaitMillis, cap.restoreWaitMillis(after.time()));
        for (PoolSnapshot pool : after.pools()) {
            assertThat(pool.settings().leaseTtlMillis()).isLessThanOrEqualTo(cap.millis());
            assertThat(
                            pool.leaseState() instanceof LeaseState.Deleted deleted
                                    ? deleted.until()
                                    : WalkStep.held(pool)
                                            .map(LeaseState.Held::deadline)
                                            .orElse(after.time()))
                    .isLessThanOrEqualTo(after.time().plusMillis(shortestWaitMillis));
        }
        assertThat(after.quietUntil()).isLessThanOrEqualTo(after.time().plusMillis(shortestWaitMillis));
    }
}
