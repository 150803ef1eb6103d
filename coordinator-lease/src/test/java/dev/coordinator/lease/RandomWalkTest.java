package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import dev.coordinator.testing.SearchDepth;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Many short runs of random entries. After each entry the invariants hold and three machines agree: the original, one
 * restored from a snapshot, and one that also applies empty entries. Meanwhile {@link ConcurrentSnapshots} are taken.
 */
@Tag("search")
final class RandomWalkTest {

    private static final int RUNS = SearchDepth.times(200);
    private static final int ENTRIES = 60;

    @Test
    void invariantsHoldAndReplicasAgreeForRandomEntries() {
        WalkCoverage walkCoverage = new WalkCoverage();
        for (long seed = 1; seed <= RUNS; seed++) {
            new Run(seed, walkCoverage).walk();
        }
        walkCoverage.isComplete();
    }

    private static final class Run {
        private final long seed;
        private final WalkCoverage walkCoverage;
        private final RandomWalk randomWalk;
        private LeaseStateMachine machine = new LeaseStateMachine();
        private LeaseStateMachine busy = new LeaseStateMachine();
        private final List<StateInvariant> stateInvariants = StateInvariant.all();
        private final List<WalkStep> walkSteps = new ArrayList<>();
        private StateSnapshot snapshot = machine.snapshot();
        private Optional<LeaseStateMachine> twin = Optional.empty();
        private final ConcurrentSnapshots snapshots;

        Run(long seed, WalkCoverage walkCoverage) {
            this.seed = seed;
            this.walkCoverage = walkCoverage;
            this.randomWalk = new RandomWalk(seed);
            this.snapshots = new ConcurrentSnapshots(seed);
        }

        void walk() {
            try {
                for (int i = 0; i < ENTRIES; i++) {
                    if (randomWalk.percent(1)) {
                        recover();
                    }
                    step(randomWalk.next(machine), randomWalk.commands());
                }
                survive();
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError("seed " + seed + "\n" + scenario() + e, e);
            }
        }

        private void step(EntryTimestamp entryTimestamp, List<Command> commands) {
            StateSnapshot before = snapshot;
            snapshots.step(machine, before);
            if (randomWalk.percent(10)) {
                twin = Optional.of(LeaseStateMachine.from(before));
            }
            walkSteps.add(new WalkStep(before, entryTimestamp, commands, List.of(), List.of(), machine, before));
            List<Change> changes = new ArrayList<>();
            List<CommandResult> commandResults = machine.apply(entryTimestamp, commands, changes::add);
            WalkStep walkStep = new WalkStep(
                    before, entryTimestamp, commands, commandResults, changes, machine, machine.snapshot());
            snapshot = walkStep.after();
            walkSteps.set(walkSteps.size() - 1, walkStep);
            twin.ifPresent(other -> agrees(walkStep, other, 0));
            agrees(walkStep, busy, 1);
            walkCoverage.add(walkStep);
            stateInvariants.forEach(stateInvariant -> stateInvariant.check(walkStep));
            randomWalk.answered(commands, commandResults);
        }

        /** Loses the cluster and recovers it from its snapshot. */
        private void recover() {
            Recovery recovery = randomWalk.recovery(snapshot);
            Recovery.RecoveryResult outcome = recovery.recover(snapshot);
            assertThat(recovery.recover(snapshot)).isEqualTo(outcome);
            snapshot = ((Recovery.RecoveryResult.Recovered) outcome).snapshot();
            machine = LeaseStateMachine.from(snapshot);
            busy = LeaseStateMachine.from(snapshot);
            twin = Optional.empty();
            stateInvariants.forEach(stateInvariant -> stateInvariant.recovered(recovery.unsafeNow()));
        }

        /**
         * S7: when all others are silent, a new instance becomes primary once the lease and the other candidates have
         * expired.
         */
        private void survive() {
            EntryTimestamp last = new EntryTimestamp(machine.time(), 0);
            Command resume = new Command.Operate(RandomWalk.POOL, new Operation.Resume(), Requester.NONE);
            Command makeRoom = new Command.ChangePolicy(new PolicyChange.SetStateBudget(1 << 20), Requester.NONE);
            machine.apply(last, List.of(resume, makeRoom), change -> {});
            Optional<PoolView> pool = machine.view(RandomWalk.POOL);
            Optional<LeaseState> leaseState = pool.map(PoolView::leaseState);
            if (leaseState
                    .filter(each -> each instanceof LeaseState.Bootstrapping || each instanceof LeaseState.Quiet)
                    .isPresent()) {
                return;
            }
            if (pool.filter(Run::willBootstrap).isPresent()) {
                return;
            }
            long overAt = machine.time().millis()
                    + pool.map(PoolView::leaseRemainingMillis).orElse(0L)
                    + pool.map(PoolView::grantsNothingForMillis)
                            .orElse(snapshot.quietUntil().millis())
                    + 140_000;
            CommandResult.CheckInResult checkInResult;
            long seq = 0;
            long now = machine.time().millis();
            do {
                EntryTimestamp entryTimestamp = new EntryTimestamp(new ClusterTime(now), 0);
                checkInResult = (CommandResult.CheckInResult)
                        machine.apply(entryTimestamp, List.of(RandomWalk.newcomer(++seq)), change -> {})
                                .get(0);
                now += checkInResult.next().millis();
            } while (checkInResult.role() != Role.PRIMARY && now < overAt);
            assertThat(checkInResult.role()).isEqualTo(Role.PRIMARY);
        }

        /** A deleted pool starts again as a new one, so a single instance may not be enough for its first grant. */
        private static boolean willBootstrap(PoolView pool) {
            return pool.leaseState() instanceof LeaseState.Deleted
                    && pool.settings().minCandidates() > 1;
        }

        private static void agrees(WalkStep walkStep, LeaseStateMachine other, int emptyEntries) {
            List<Change> changes = new ArrayList<>();
            for (int i = 0; i < emptyEntries; i++) {
                other.apply(walkStep.entryTimestamp(), List.of(), changes::add);
            }
            List<CommandResult> commandResults =
                    other.apply(walkStep.entryTimestamp(), walkStep.commands(), changes::add);
            for (int i = 0; i < emptyEntries; i++) {
                other.apply(walkStep.entryTimestamp(), List.of(), changes::add);
            }
            assertThat(commandResults).isEqualTo(walkStep.commandResults());
            assertThat(changes).isEqualTo(walkStep.changes());
            assertThat(other.snapshot()).isEqualTo(walkStep.after());
        }

        private String scenario() {
            StringBuilder scenario = new StringBuilder();
            for (WalkStep walkStep : walkSteps) {
                scenario.append("at ").append(walkStep.entryTimestamp().time()).append('\n');
                for (int i = 0; i < walkStep.commands().size(); i++) {
                    scenario.append("  ")
                            .append(LogDescription.line(walkStep.commands().get(i)))
                            .append("\n    -> ");
                    scenario.append(
                                    i < walkStep.commandResults().size()
                                            ? LogDescription.line(
                                                    walkStep.commandResults().get(i))
                                            : "?")
                            .append('\n');
                }
                walkStep.changes()
                        .forEach(change -> scenario.append("  ! ")
                                .append(LogDescription.line(change))
                                .append('\n'));
            }
            return scenario.toString();
        }
    }
}
