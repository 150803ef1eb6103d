package dev.coordinator.server.simulation;

import dev.coordinator.lease.Command;
import dev.coordinator.lease.RulesVersion;

/** When a replaced process leaves, its lease ends at once. {@link AtMostOnePrimary} checks that this is safe. */
final class ReloadsHandOver implements LogInvariant {

    private final CoverageReport coverageReport;

    ReloadsHandOver(CoverageReport coverageReport) {
        this.coverageReport = coverageReport;
    }

    @Override
    public void check(AppliedCommand step) {
        if (step.processed().isPresent()
                && step.processed().get().command() instanceof Command.Leave leave
                && step.before().rules().isAtLeast(RulesVersion.V3)
                && isFromReplacedHolder(step)) {
            require(
                    AppliedCommand.held(step.after(), leave.pool()).isEmpty(),
                    leave.pool(),
                    () -> "the replaced incarnation of " + leave.instance() + " has left, and its lease continues");
            coverageReport.count(CoverageItem.RELOADS);
        }
    }

    /** Whether the sender holds the lease, and another process has replaced it. */
    static boolean isFromReplacedHolder(AppliedCommand step) {
        return step.sender()
                .filter(sender -> !sender.incarnationId().isBare())
                .filter(sender -> AppliedCommand.held(step.before(), sender.pool())
                        .filter(held -> held.grant().incarnation().equals(sender.incarnationId()))
                        .isPresent())
                .flatMap(sender -> AppliedCommand.instance(step.before(), sender.pool(), sender.instance())
                        .filter(instance -> !instance.incarnation().equals(sender.incarnationId())))
                .isPresent();
    }
}
