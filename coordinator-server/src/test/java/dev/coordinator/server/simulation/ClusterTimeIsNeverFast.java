package dev.coordinator.server.simulation;

/**
 * S5, S6: timestamps never decrease, not even across a change of leader. Over any period, cluster time advances no
 * faster than the fastest allowed clock, and no timestamp is more than 2 s past the last applied one. One millisecond
 * is allowed for rounding.
 */
final class ClusterTimeIsNeverFast implements LogInvariant {

    private static final long MAX_AHEAD_MILLIS = 2_000;
    private static final double FASTEST = 1 + RunPlan.MAX_DRIFT;

    private double maxBehindMillis = Double.NEGATIVE_INFINITY;

    @Override
    public void check(AppliedCommand appliedCommand) {
        if (appliedCommand.processed().isPresent()) {
            return;
        }
        long ahead = appliedCommand.timestampMillis()
                - appliedCommand.before().time().millis();
        if (ahead > MAX_AHEAD_MILLIS) {
            throw broken("a timestamp is " + ahead + " ms past the last one applied");
        }
        if (ahead < 0) {
            throw broken("a timestamp is " + -ahead + " ms before the last one applied");
        }
        double behind = appliedCommand.entry().appendedNanos() / 1e6 * FASTEST - appliedCommand.timestampMillis();
        if (behind < maxBehindMillis - 1.001) {
            throw broken("cluster time is too fast: " + (maxBehindMillis - behind) + " ms more went by than in truth");
        }
        maxBehindMillis = Math.max(maxBehindMillis, behind);
    }
}
