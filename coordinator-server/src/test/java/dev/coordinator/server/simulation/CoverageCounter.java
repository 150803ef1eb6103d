package dev.coordinator.server.simulation;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.CommandResult.RejectionReason;
import dev.coordinator.lease.LeaseState;
import dev.coordinator.lease.Operation;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.Role;
import dev.coordinator.lease.RoleReason;
import dev.coordinator.lease.StateSnapshot.InstanceSnapshot;
import dev.coordinator.lease.StateSnapshot.PoolSnapshot;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Counts the events of a run. A run in which an event never happens proves nothing about it. */
final class CoverageCounter {

    private static final long DEADLINE_RACE_MILLIS = 100;

    private final CoverageReport coverageReport;
    private final LocalLeases localLeases;
    private final Map<AppliedCommand.InstanceIncarnation, Long> lastDeadlines = new HashMap<>();

    CoverageCounter(CoverageReport coverageReport, LocalLeases localLeases) {
        this.coverageReport = coverageReport;
        this.localLeases = localLeases;
    }

    void count(AppliedCommand appliedCommand) {
        appliedCommand.changes().forEach(this::count);
        leaseStates(appliedCommand);
        if (appliedCommand.before().rules() != appliedCommand.after().rules()
                && appliedCommand.before().pools().stream()
                        .anyMatch(pool -> AppliedCommand.held(pool).isPresent())) {
            coverageReport.count(CoverageItem.UPGRADES);
        }
        appliedCommand
                .processed()
                .filter(NothingIsGrantedAfterARestore::isUnsafeNow)
                .ifPresent(processed -> unsafe(appliedCommand, processed));
        appliedCommand
                .before()
                .pools()
                .forEach(pool -> AppliedCommand.held(pool)
                        .ifPresent(held -> lastDeadlines.put(
                                holder(pool.name(), held), held.deadline().millis())));
        if (appliedCommand.processed().isPresent()) {
            processed(appliedCommand, appliedCommand.processed().get().commandResult());
        } else {
            coverageReport.count(
                    CoverageItem.INSTANCES_FORGOTTEN,
                    Math.max(
                            0,
                            instances(appliedCommand.before().pools())
                                    - instances(appliedCommand.after().pools())));
        }
        appliedCommand.sender().ifPresent(sender -> {
            Long deadline = lastDeadlines.get(sender.instanceIncarnation());
            if (deadline != null && Math.abs(appliedCommand.now().millis() - deadline) <= DEADLINE_RACE_MILLIS) {
                coverageReport.count(CoverageItem.DEADLINE_RACES);
                coverageReport.count(
                        CoverageItem.DEADLINE_RACES_LOST, appliedCommand.now().millis() >= deadline ? 1 : 0);
            }
        });
    }

    /** In a pool that grants nothing yet, it is unknown who holds an old lease. */
    private void unsafe(AppliedCommand appliedCommand, AppliedCommand.ProcessedCommand processed) {
        PoolName pool = ((Command.Operate) processed.command()).pool();
        AppliedCommand.pool(appliedCommand.before(), pool)
                .filter(before -> before.leaseState() instanceof LeaseState.Quiet)
                .ifPresent(before -> {
                    coverageReport.count(CoverageItem.UNSAFE_MOVES);
                    localLeases.exempt(pool.value(), appliedCommand.before().lastEpoch());
                });
    }

    private static AppliedCommand.InstanceIncarnation holder(PoolName pool, LeaseState.Held held) {
        return new AppliedCommand.InstanceIncarnation(
                pool, held.grant().primary(), held.grant().incarnation());
    }

    private static long instances(List<PoolSnapshot> pools) {
        long instances = 0;
        for (PoolSnapshot pool : pools) {
            for (InstanceSnapshot ignored : pool.instances()) {
                instances++;
            }
        }
        return instances;
    }

    private void processed(AppliedCommand appliedCommand, CommandResult commandResult) {
        if (commandResult instanceof CommandResult.Left) {
            coverageReport.count(CoverageItem.LEAVES);
        } else if (commandResult instanceof CommandResult.Rejected rejected
                && rejected.reason() == RejectionReason.STALE_SEQUENCE) {
            coverageReport.count(CoverageItem.STALE_REJECTED);
        } else if (commandResult instanceof CommandResult.CheckInResult checkInResult) {
            coverageReport.count(
                    CoverageItem.PROOFS_ASKED, checkInResult.reason() == RoleReason.PROVE_INCARNATION ? 1 : 0);
            coverageReport.count(CoverageItem.BOOTSTRAPS, checkInResult.reason() == RoleReason.BOOTSTRAPPING ? 1 : 0);
            drained(appliedCommand, checkInResult);
        }
        evicted(appliedCommand);
        if (appliedCommand.processed().orElseThrow().command() instanceof Command.SetPoolSettings
                && commandResult instanceof CommandResult.SettingsApplied) {
            coverageReport.count(CoverageItem.SETTINGS_CHANGED);
        }
    }

    private void drained(AppliedCommand appliedCommand, CommandResult.CheckInResult checkInResult) {
        Optional<LeaseState.Held> before = AppliedCommand.held(appliedCommand.before(), checkInResult.pool());
        if (checkInResult.role() == Role.DRAINING
                && before.isPresent()
                && !before.equals(AppliedCommand.held(appliedCommand.after(), checkInResult.pool()))) {
            coverageReport.count(CoverageItem.DRAINS_RENEWED);
        }
    }

    private void evicted(AppliedCommand appliedCommand) {
        if (appliedCommand.processed().orElseThrow().command() instanceof Command.Operate operate
                && operate.operation() instanceof Operation.Evict evict
                && evict.incarnation().isPresent()) {
            coverageReport.count(
                    CoverageItem.EVICTIONS_NAMED,
                    appliedCommand.changes(ChangeKind.EVICTED).count());
            coverageReport.count(CoverageItem.EVICTIONS_REJECTED, appliedCommand.isRejected() ? 1 : 0);
            coverageReport.count(
                    CoverageItem.EVICTIONS_REPEATED,
                    !appliedCommand.isRejected() && appliedCommand.changes().isEmpty() ? 1 : 0);
        }
    }

    private void leaseStates(AppliedCommand appliedCommand) {
        for (PoolSnapshot after : appliedCommand.after().pools()) {
            boolean same = AppliedCommand.pool(appliedCommand.before(), after.name())
                    .filter(before ->
                            before.leaseState().getClass() == after.leaseState().getClass())
                    .isPresent();
            if (!same) {
                coverageReport.count(itemFor(after.leaseState()));
            }
        }
    }

    private static CoverageItem itemFor(LeaseState leaseState) {
        if (leaseState instanceof LeaseState.Bootstrapping) {
            return CoverageItem.POOLS_BOOTSTRAPPING;
        }
        if (leaseState instanceof LeaseState.Vacant) {
            return CoverageItem.POOLS_VACANT;
        }
        if (leaseState instanceof LeaseState.Designated) {
            return CoverageItem.POOLS_DESIGNATED;
        }
        if (leaseState instanceof LeaseState.Held) {
            return CoverageItem.POOLS_HELD;
        }
        if (leaseState instanceof LeaseState.Draining) {
            return CoverageItem.POOLS_DRAINING;
        }
        return leaseState instanceof LeaseState.Quiet ? CoverageItem.POOLS_QUIET : CoverageItem.POOLS_DELETED;
    }

    private void count(Change change) {
        if (change.kind() == ChangeKind.VACATED && change.cause() == ChangeCause.UNSAFE_NOW) {
            coverageReport.count(CoverageItem.UNSAFE_MOVES);
            localLeases.exempt(change.epoch());
        }
        switch (change.kind()) {
            case GRANTED -> granted(change);
            case DRAINING -> drained(change.cause());
            case DRAIN_CALLED_OFF -> {
                coverageReport.count(CoverageItem.DRAINS_CANCELLED);
                coverageReport.count(CoverageItem.HANDOVERS_TIMED_OUT, change.cause() == ChangeCause.TIMED_OUT ? 1 : 0);
            }
            case DUAL_CLAIM -> coverageReport.count(CoverageItem.DUAL_CLAIMS);
            case SEAT_TAKEN -> coverageReport.count(CoverageItem.INSTANCES_TAKEN_OVER);
            case DUPLICATE_ID -> coverageReport.count(CoverageItem.DUPLICATES);
            case PAUSED -> coverageReport.count(CoverageItem.PAUSES);
            case CORDONED -> coverageReport.count(CoverageItem.CORDONS);
            case EVICTED -> coverageReport.count(CoverageItem.EVICTIONS);
            case SWITCHOVER_SCHEDULED -> coverageReport.count(CoverageItem.SCHEDULED);
            case SWITCHOVER_BEGUN -> coverageReport.count(CoverageItem.SCHEDULED_BEGUN);
            case SWITCHOVER_DROPPED -> {
                coverageReport.count(CoverageItem.SCHEDULED_DROPPED);
                coverageReport.count(CoverageItem.SCHEDULED_TOO_LATE, change.cause() == ChangeCause.TOO_LATE ? 1 : 0);
            }
            case POOL_DELETED -> coverageReport.count(CoverageItem.DELETIONS);
            case POOL_REMOVED -> coverageReport.count(CoverageItem.POOLS_REMOVED);
            case VACATED, DESIGNATED -> count(change.cause());
            default -> {}
        }
    }

    private void granted(Change change) {
        coverageReport.count(CoverageItem.GRANTS);
        if (change.rankedCandidates().stream()
                .anyMatch(each -> each.verdict() == Change.RankedCandidate.Verdict.OTHER_SITE)) {
            coverageReport.count(CoverageItem.SITE_CHOICES);
        }
        coverageReport.count(
                CoverageItem.HANDOVERS,
                change.cause() == ChangeCause.SWITCHOVER || change.cause() == ChangeCause.FAILBACK ? 1 : 0);
    }

    private void drained(ChangeCause cause) {
        coverageReport.count(CoverageItem.DRAINS);
        switch (cause) {
            case SWITCHOVER -> coverageReport.count(CoverageItem.SWITCHOVERS);
            case FAILBACK -> coverageReport.count(CoverageItem.FAILBACKS);
            case GAVE_WAY -> coverageReport.count(CoverageItem.GIVINGS_WAY);
            case FAILOVER -> coverageReport.count(CoverageItem.FAILOVERS);
            case EVICTED -> coverageReport.count(CoverageItem.PRIMARIES_EVICTED);
            default -> {}
        }
    }

    private void count(ChangeCause cause) {
        switch (cause) {
            case EXPIRED -> coverageReport.count(CoverageItem.EXPIRIES);
            case RELEASED -> coverageReport.count(CoverageItem.RELEASES);
            case SUPERSEDED -> coverageReport.count(CoverageItem.LEASES_SUPERSEDED);
            case PROCESS_DIED -> coverageReport.count(CoverageItem.DEATHS_REPORTED);
            case ANSWER_LOST -> coverageReport.count(CoverageItem.RESPONSES_LOST);
            case NO_SHOW -> coverageReport.count(CoverageItem.NO_SHOWS);
            default -> {}
        }
    }
}
