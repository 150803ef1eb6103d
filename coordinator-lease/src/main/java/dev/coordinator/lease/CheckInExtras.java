package dev.coordinator.lease;

import java.util.Optional;

/**
 * Parts of the result of a check-in that are rare. Renewals share {@link #NONE}.
 *
 * @param checkpoints all checkpoints of the pool, for the holder of the lease
 * @param write the result of the write in the check-in
 * @param leaseTtlNotice why the pool does not use the lease that the instance states; empty if it does
 * @param jobOrders for the holder of the lease
 * @param budgetNotice why a full cluster has not stored all that the instance reports; empty if it has
 * @param jobReportRevision that of the stored report, if the check-in had one with a revision; otherwise 0
 */
public record CheckInExtras(
        Optional<CheckpointsView> checkpoints,
        Optional<CheckpointResult> write,
        String leaseTtlNotice,
        JobOrders jobOrders,
        String budgetNotice,
        long jobReportRevision) {

    public static final CheckInExtras NONE =
            new CheckInExtras(Optional.empty(), Optional.empty(), "", JobOrders.NONE, "", 0);

    CheckInExtras withCheckpoints(CheckpointsView view) {
        return new CheckInExtras(Optional.of(view), write, leaseTtlNotice, jobOrders, budgetNotice, jobReportRevision);
    }

    public CheckInExtras withWrite(CheckpointResult result) {
        return new CheckInExtras(
                checkpoints, Optional.of(result), leaseTtlNotice, jobOrders, budgetNotice, jobReportRevision);
    }

    public CheckInExtras withLeaseTtlNotice(String notice) {
        return notice.equals(leaseTtlNotice)
                ? this
                : new CheckInExtras(checkpoints, write, notice, jobOrders, budgetNotice, jobReportRevision);
    }

    CheckInExtras withJobOrders(JobOrders orders) {
        return orders.equals(jobOrders)
                ? this
                : new CheckInExtras(checkpoints, write, leaseTtlNotice, orders, budgetNotice, jobReportRevision);
    }

    CheckInExtras withBudgetNotice(String notice) {
        return new CheckInExtras(checkpoints, write, leaseTtlNotice, jobOrders, notice, jobReportRevision);
    }

    CheckInExtras withJobReportRevision(long revision) {
        return new CheckInExtras(checkpoints, write, leaseTtlNotice, jobOrders, budgetNotice, revision);
    }
}
