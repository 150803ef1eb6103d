package dev.coordinator.server.simulation;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.LeaseState;
import dev.coordinator.lease.Operation;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolSettings;
import dev.coordinator.lease.Role;
import java.util.HashMap;
import java.util.Map;

/**
 * S5: a lease ends at its deadline, by a request of its holder, or by an operator's {@code unsafe-now}, and by nothing
 * else. The deadline is computed here from the responses. PRIMARY is valid for a TTL from its timestamp, whatever
 * settings follow. DRAINING is valid for the reported time plus the margin: a TTL again in a planned handover, the
 * remaining time in any other drain.
 */
final class NoLeaseEndsEarly implements LogInvariant {

    private final Map<PoolName, Long> validUntil = new HashMap<>();

    @Override
    public void check(AppliedCommand appliedCommand) {
        appliedCommand.changes(ChangeKind.POOL_DELETED).forEach(change -> validUntil.remove(change.pool()));
        appliedCommand
                .changes(ChangeKind.VACATED)
                .filter(change -> change.epoch() != 0)
                .forEach(change -> {
                    if (change.cause() == ChangeCause.EXPIRED) {
                        long until = validUntil.getOrDefault(change.pool(), 0L);
                        require(
                                appliedCommand.now().millis() >= until,
                                change.pool(),
                                "epoch " + change.epoch() + " expires at " + appliedCommand.now() + ", its deadline is "
                                        + until + "ms");
                    } else {
                        require(
                                isRequestedByHolder(appliedCommand, change),
                                change.pool(),
                                "no authorized request has ended epoch " + change.epoch() + " (" + change.cause()
                                        + ")");
                    }
                    validUntil.remove(change.pool());
                });
        appliedCommand
                .checkInResult()
                .filter(checkInResult -> checkInResult.role() == Role.PRIMARY || checkInResult.role() == Role.DRAINING)
                .ifPresent(checkInResult -> {
                    long duration = durationMillis(appliedCommand, checkInResult);
                    validUntil.merge(checkInResult.pool(), appliedCommand.now().millis() + duration, Math::max);
                });
    }

    private static long durationMillis(AppliedCommand appliedCommand, CommandResult.CheckInResult checkInResult) {
        PoolSettings settings = AppliedCommand.pool(appliedCommand.after(), checkInResult.pool())
                .orElseThrow()
                .settings();
        if (checkInResult.role() == Role.PRIMARY) {
            return settings.leaseTtlMillis();
        }
        long valid = checkInResult.validity().validMillis();
        return valid == 0 ? 0 : valid + settings.safetyMarginMillis();
    }

    private static boolean isRequestedByHolder(AppliedCommand appliedCommand, Change change) {
        LeaseState.Held held =
                AppliedCommand.held(appliedCommand.before(), change.pool()).orElseThrow();
        if (appliedCommand.processed().isEmpty()) {
            return false;
        }
        Command command = appliedCommand.processed().get().command();
        if (command instanceof Command.Operate operate) {
            return change.cause() == ChangeCause.UNSAFE_NOW
                    && operate.operation() instanceof Operation.Failover failover
                    && failover.unsafeNow();
        }
        AppliedCommand.Sender sender = appliedCommand.sender().orElseThrow();
        boolean isHolder = sender.instance().equals(held.grant().primary())
                && sender.incarnationId().equals(held.grant().incarnation());
        boolean another = sender.reportedEpoch() instanceof ReportedEpoch.Claimed claimed
                && claimed.number() != held.grant().epoch().number();
        boolean hasStopped = !another && (sender.release() || sender.reportedEpoch() instanceof ReportedEpoch.None);
        boolean leaves = command instanceof Command.Leave;
        return switch (change.cause()) {
            case RELEASED -> isHolder && hasStopped;
            case LEFT -> isHolder && leaves;
            case WORK_FAILED -> isHolder && (hasStopped || leaves);
            case PROCESS_DIED -> isHolder && command instanceof Command.Leave leave && leave.processDied();
            case UNELECTABLE ->
                isHolder
                        && isUnelectable(appliedCommand, change.pool(), sender)
                        && (hasStopped
                                || leaves
                                || (!another && sender.incarnationId().isBare()));
            case ANSWER_LOST -> isHolder && sender.reportedEpoch() instanceof ReportedEpoch.None;
            case SUPERSEDED ->
                sender.instance().equals(held.grant().primary())
                        && command instanceof Command.CheckIn checkIn
                        && checkIn.supersedes().contains(held.grant().incarnation());
            default -> false;
        };
    }

    private static boolean isUnelectable(AppliedCommand appliedCommand, PoolName pool, AppliedCommand.Sender sender) {
        // The attributes of a replaced process are not stored.
        if (appliedCommand.processed().orElseThrow().command() instanceof Command.CheckIn checkIn) {
            return !checkIn.attributes().electable();
        }
        return AppliedCommand.instance(appliedCommand.after(), pool, sender.instance())
                .filter(instance -> !instance.attributes().electable())
                .isPresent();
    }
}
