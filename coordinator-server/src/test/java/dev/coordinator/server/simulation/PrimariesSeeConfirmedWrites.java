package dev.coordinator.server.simulation;

import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.CheckpointResult;
import dev.coordinator.lease.CheckpointWrite;
import dev.coordinator.lease.CheckpointsView;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.LeaseEpoch;
import dev.coordinator.lease.LeaseState;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.RulesVersion;
import dev.coordinator.lease.StateSnapshot;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * S9: a new primary sees every confirmed write. The expected checkpoints are computed here from the commands and their
 * results. Only the holder of the lease changes them, in the order of its sequence numbers.
 */
final class PrimariesSeeConfirmedWrites implements LogInvariant {

    private final Map<PoolName, Map<String, String>> expected = new HashMap<>();
    private final Map<AppliedCommand.InstanceIncarnation, Long> lastSeqs = new HashMap<>();
    private final Set<CheckpointWrite> applied = new HashSet<>();
    private final Set<PoolName> written = new HashSet<>();
    private final boolean isRestored;
    private final CoverageReport coverageReport;

    PrimariesSeeConfirmedWrites(StateSnapshot begins, CoverageReport coverageReport) {
        this.coverageReport = coverageReport;
        this.isRestored = !begins.possiblyGrantedEpochs().isEmpty();
        begins.pools()
                .forEach(pool -> valuesOf(pool.name()).putAll(pool.checkpoints().values()));
    }

    @Override
    public void check(AppliedCommand step) {
        step.changes(ChangeKind.POOL_DELETED)
                .forEach(change -> valuesOf(change.pool()).clear());
        step.processed().ifPresent(processed -> {
            if (processed.command() instanceof Command.UpdateCheckpoints update && !step.isRejected()) {
                if (update.clear()) {
                    valuesOf(update.pool()).clear();
                }
                write(update.pool(), update.values());
                if (update.clear() || !step.after().rules().isAtLeast(RulesVersion.V4)) {
                    written.add(update.pool());
                }
            } else if (processed.command() instanceof Command.CheckIn checkIn
                    && checkIn.write().isPresent()) {
                step.checkInResult().ifPresent(result -> checkWrite(step, checkIn, result));
            }
        });
        step.checkInResult().ifPresent(result -> checkDelivery(step, result));
        expected.forEach((name, values) -> require(
                AppliedCommand.pool(step.after(), name)
                        .map(pool -> pool.checkpoints().values().equals(values))
                        .orElse(values.isEmpty()),
                name,
                () -> "the checkpoints are not " + values));
    }

    private void checkWrite(AppliedCommand step, Command.CheckIn checkIn, CommandResult.CheckInResult result) {
        CheckpointWrite write = checkIn.write().orElseThrow();
        AppliedCommand.InstanceIncarnation incarnation =
                step.sender().orElseThrow().instanceIncarnation();
        boolean isConfirmed = result.extras().write().orElseThrow().equals(CheckpointResult.CONFIRMED);
        boolean holds = AppliedCommand.held(step.before(), checkIn.pool())
                .map(LeaseState.Held::grant)
                .filter(grant -> grant.epoch().number() == write.epoch()
                        && grant.incarnation().equals(checkIn.incarnation()))
                .isPresent();
        if (isConfirmed
                && holds
                && checkIn.seq() > lastSeqs.getOrDefault(incarnation, 0L)
                && result.extras().checkpoints().isPresent()) {
            lastSeqs.put(incarnation, checkIn.seq());
            applied.add(write);
            write(checkIn.pool(), write.values());
            written.add(checkIn.pool());
            coverageReport.count(CoverageItem.CHECKPOINTS_WRITTEN);
            coverageReport.count(CoverageItem.CHECKPOINTS_WITH_RELEASE, checkIn.release() ? 1 : 0);
        } else if (isConfirmed) {
            require(
                    applied.contains(write) || isRestored,
                    checkIn.pool(),
                    () -> write + " is confirmed, and was never applied");
            coverageReport.count(CoverageItem.CHECKPOINTS_REPEATED);
        } else {
            coverageReport.count(CoverageItem.CHECKPOINTS_REJECTED);
        }
    }

    /** Every response from which a process can learn its epoch contains the checkpoints. */
    private void checkDelivery(AppliedCommand step, CommandResult.CheckInResult result) {
        Optional<LeaseEpoch> held = result.validity().epoch();
        if (held.isEmpty()
                || step.sender()
                        .orElseThrow()
                        .reportedEpoch()
                        .equals(ReportedEpoch.of(held.get().number()))) {
            return;
        }
        Optional<CheckpointsView> delivered = result.extras().checkpoints();
        Map<String, String> values = valuesOf(result.pool());
        require(
                delivered.map(view -> view.values().equals(values)).orElse(values.isEmpty()),
                result.pool(),
                () -> result.instance() + " gets epoch " + held.get() + " without the checkpoints " + values);
        boolean mayBeOld = isRestored && !written.contains(result.pool());
        require(
                !mayBeOld || delivered.filter(CheckpointsView::mayBeOld).isPresent(),
                result.pool(),
                "the primary doesn't learn that its checkpoints may be old");
        coverageReport.count(CoverageItem.CHECKPOINTS_DELIVERED, values.isEmpty() ? 0 : 1);
    }

    private void write(PoolName pool, Map<String, String> changes) {
        valuesOf(pool).putAll(changes);
        valuesOf(pool).values().removeIf(String::isEmpty);
    }

    private Map<String, String> valuesOf(PoolName pool) {
        return expected.computeIfAbsent(pool, name -> new HashMap<>());
    }
}
