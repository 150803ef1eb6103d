package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Change.RankedCandidate;
import dev.coordinator.lease.CommandResult.RejectionReason;
import java.util.EnumSet;
import java.util.Set;

/** Coverage of random walks: a walk in which an event never happens proves nothing about it. */
final class WalkCoverage {

    private final Set<ChangeKind> kinds = EnumSet.noneOf(ChangeKind.class);
    private final Set<ChangeCause> causes = EnumSet.noneOf(ChangeCause.class);
    private final Set<Role> roles = EnumSet.noneOf(Role.class);
    private final Set<CheckpointResult.WriteOutcome> writes = EnumSet.noneOf(CheckpointResult.WriteOutcome.class);
    private final Set<RoleReason> reasons = EnumSet.noneOf(RoleReason.class);
    private final Set<RejectionReason> rejectionReasons = EnumSet.noneOf(RejectionReason.class);
    private final Set<RankedCandidate.Verdict> verdicts = EnumSet.noneOf(RankedCandidate.Verdict.class);

    void add(WalkStep walkStep) {
        for (Change change : walkStep.changes()) {
            kinds.add(change.kind());
            causes.add(change.cause());
            change.rankedCandidates().forEach(rankedCandidate -> verdicts.add(rankedCandidate.verdict()));
        }
        for (CommandResult commandResult : walkStep.commandResults()) {
            if (commandResult instanceof CommandResult.CheckInResult checkInResult) {
                roles.add(checkInResult.role());
                reasons.add(checkInResult.reason());
                checkInResult.extras().write().ifPresent(write -> writes.add(write.outcome()));
            } else if (commandResult instanceof CommandResult.Rejected rejected) {
                rejectionReasons.add(rejected.reason());
            }
        }
    }

    void isComplete() {
        assertThat(kinds).isEqualTo(EnumSet.complementOf(EnumSet.of(ChangeKind.QUIETED)));
        assertThat(causes).containsExactly(ChangeCause.values());
        assertThat(roles).containsExactly(Role.values());
        assertThat(reasons).containsExactly(RoleReason.values());
        // Few walks have two moves in a row without a restart. The scenarios cover that verdict.
        assertThat(verdicts).containsAll(EnumSet.complementOf(EnumSet.of(RankedCandidate.Verdict.GAVE_WAY)));
        assertThat(rejectionReasons).containsExactly(RejectionReason.values());
        assertThat(writes).containsExactly(CheckpointResult.WriteOutcome.values());
    }
}
