package dev.coordinator.lease.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Change.RankedCandidate;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.CommandResult.RejectionReason;
import dev.coordinator.lease.LeaseState;
import dev.coordinator.lease.LeaseState.DrainCause;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.PoolView;
import dev.coordinator.lease.Role;
import dev.coordinator.lease.RoleReason;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Coverage of the scenarios: every possible result and every row of the state table occurs in one. */
final class ScenarioCoverageTest {

    private final Set<Role> roles = EnumSet.noneOf(Role.class);
    private final Set<RoleReason> reasons = EnumSet.noneOf(RoleReason.class);
    private final Set<ChangeKind> kinds = EnumSet.noneOf(ChangeKind.class);
    private final Set<ChangeCause> causes = EnumSet.noneOf(ChangeCause.class);
    private final Set<RankedCandidate.Verdict> verdicts = EnumSet.noneOf(RankedCandidate.Verdict.class);
    private final Set<RejectionReason> rejectionReasons = EnumSet.noneOf(RejectionReason.class);
    private final Set<DrainCause> drains = EnumSet.noneOf(DrainCause.class);
    private final Set<String> steps = new TreeSet<>();

    @Test
    void scenariosCoverEverything() {
        for (Path file : ScenarioFile.filesIn(ScenarioFile.FOLDER)) {
            Map<String, String> leaseStates = new TreeMap<>();
            new ScenarioRunner((scenarioRunner, scenarioEntry, outcome) -> {
                        add(outcome);
                        add(leaseStates, scenarioRunner.machine());
                    })
                    .play(ScenarioFile.read(file));
        }
        assertThat(roles).containsExactly(Role.values());
        assertThat(reasons).containsExactly(RoleReason.values());
        assertThat(kinds).isEqualTo(EnumSet.complementOf(EnumSet.of(ChangeKind.QUIETED)));
        assertThat(causes).containsExactly(ChangeCause.values());
        assertThat(verdicts).containsExactly(RankedCandidate.Verdict.values());
        assertThat(rejectionReasons).containsExactly(RejectionReason.values());
        assertThat(drains).containsExactly(DrainCause.values());
        assertThat(steps)
                .contains(
                        "none > Bootstrapping",
                        "none > Vacant",
                        "none > Held",
                        "Bootstrapping > Vacant",
                        "Bootstrapping > Designated",
                        "Bootstrapping > Held",
                        "Vacant > Designated",
                        "Vacant > Held",
                        "Designated > Held",
                        "Designated > another Designated",
                        "Designated > Vacant",
                        "Held > another Held",
                        "Held > Draining",
                        "Held > Designated",
                        "Held > Vacant",
                        "Draining > Designated",
                        "Draining > Vacant",
                        "Draining > Held",
                        "Draining > another Draining",
                        "Held > Deleted",
                        "Deleted > Held",
                        "Held > Quiet",
                        "Quiet > Held",
                        "Quiet > Vacant",
                        "Quiet > Designated");
    }

    private void add(ScenarioCluster.Outcome outcome) {
        for (CommandResult commandResult : outcome.commandResults()) {
            if (commandResult instanceof CommandResult.CheckInResult checkInResult) {
                roles.add(checkInResult.role());
                reasons.add(checkInResult.reason());
            } else if (commandResult instanceof CommandResult.Rejected rejected) {
                rejectionReasons.add(rejected.reason());
            }
        }
        for (Change change : outcome.changes()) {
            kinds.add(change.kind());
            causes.add(change.cause());
            change.rankedCandidates().forEach(rankedCandidate -> verdicts.add(rankedCandidate.verdict()));
        }
    }

    private void add(Map<String, String> leaseStates, LeaseStateMachine after) {
        for (PoolView pool : after.list("", Optional.empty(), 100)) {
            String name = pool.name().value();
            if (pool.leaseState() instanceof LeaseState.Draining draining) {
                drains.add(draining.cause());
            }
            String now = identity(pool.leaseState());
            String before = leaseStates.getOrDefault(name, "none");
            if (!before.equals(now)) {
                String to = kind(now);
                steps.add(kind(before) + " > " + (kind(before).equals(to) ? "another " : "") + to);
                leaseStates.put(name, now);
            }
        }
    }

    /** Identity of a lease state: a renewal doesn't change it. */
    private static String identity(LeaseState leaseState) {
        if (leaseState instanceof LeaseState.Held held) {
            return "Held " + held.grant().epoch();
        }
        if (leaseState instanceof LeaseState.Draining draining) {
            return "Draining " + draining.cause() + " " + draining.successor();
        }
        return leaseState instanceof LeaseState.Designated designated
                ? "Designated " + designated.instance()
                : leaseState.getClass().getSimpleName();
    }

    private static String kind(String identity) {
        return identity.split(" ", 2)[0];
    }
}
