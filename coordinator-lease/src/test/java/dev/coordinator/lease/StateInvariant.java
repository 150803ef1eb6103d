package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.LeaseStateMachine.RenewalListener;
import dev.coordinator.lease.StateSnapshot.InstanceSnapshot;
import dev.coordinator.lease.StateSnapshot.PoolSnapshot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Invariant that must hold after every log entry. Each keeps the history that it needs. */
interface StateInvariant {

    void check(WalkStep walkStep);

    /** The cluster was lost and recovered from a snapshot. */
    default void recovered(boolean unsafeNow) {}

    static List<StateInvariant> all() {
        return List.of(
                new EpochsOnlyRise(),
                new AtMostOnePrimary(),
                new NoLeaseEndsEarly(),
                new DeadlinesNeverMoveEarlier(),
                new OnlyAResponseMakesAPrimary(),
                new NoFreshCandidateIsOverlooked(),
                new ADeletedPoolGrantsNothing(),
                new AQuietPoolGrantsNothing(),
                new APausedPoolMakesNoAutomaticMove(),
                new NoOtherIsChosenDuringADrain(),
                new ACordonedInstanceIsNeverChosen(),
                new ApplyingDeadlinesEarlyHasNoEffect(),
                new InstancesAndHandlesAreCounted(),
                new PrimariesSeeConfirmedWrites(),
                new StatedLeasesDoNotFlap(),
                new ARestoreCanTrustTheTtlCap(),
                new ThePreferredSiteComesFirst(),
                new TheStateKeepsItsBudget());
    }

    /** S2: epochs only rise. */
    final class EpochsOnlyRise implements StateInvariant {
        private long highest;

        @Override
        public void check(WalkStep walkStep) {
            for (Change change : walkStep.changes()) {
                if (change.kind() == ChangeKind.GRANTED) {
                    assertThat(change.epoch()).isGreaterThan(highest);
                    highest = change.epoch();
                }
            }
            assertThat(walkStep.after().lastEpoch()).isGreaterThanOrEqualTo(highest);
        }
    }

    /**
     * S1: at most one. An instance that received a grant counts as primary until its validity ends or it gives the
     * lease up.
     */
    final class AtMostOnePrimary implements StateInvariant {
        private final Map<PoolName, Long> currentEpochs = new HashMap<>();
        private final Map<PoolName, Long> validUntil = new HashMap<>();

        @Override
        public void check(WalkStep walkStep) {
            long now = walkStep.after().time().millis();
            for (Change change : walkStep.changes()) {
                if (change.cause() == ChangeCause.UNSAFE_NOW) {
                    validUntil.remove(change.pool());
                }
                if (change.kind() == ChangeKind.GRANTED) {
                    assertThat(currentEpochs).doesNotContainKey(change.pool());
                    assertThat(now).isGreaterThanOrEqualTo(validUntil.getOrDefault(change.pool(), 0L));
                    currentEpochs.put(change.pool(), change.epoch());
                }
                if (change.kind() == ChangeKind.VACATED && change.epoch() != 0) {
                    assertThat(currentEpochs.remove(change.pool())).isEqualTo(change.epoch());
                    long until = validUntil.getOrDefault(change.pool(), 0L);
                    if (change.cause() == ChangeCause.EXPIRED) {
                        assertThat(now).isGreaterThanOrEqualTo(until);
                    }
                    validUntil.remove(change.pool());
                }
                if (change.kind() == ChangeKind.DESIGNATED) {
                    assertThat(now).isGreaterThanOrEqualTo(validUntil.getOrDefault(change.pool(), 0L));
                }
                if (change.kind() == ChangeKind.POOL_REMOVED) {
                    assertThat(currentEpochs).doesNotContainKey(change.pool());
                }
                if (change.kind() == ChangeKind.POOL_DELETED) {
                    currentEpochs.remove(change.pool());
                }
            }
            for (CommandResult commandResult : walkStep.commandResults()) {
                if (commandResult instanceof CommandResult.CheckInResult checkInResult && isOfGrant(checkInResult)) {
                    validUntil.merge(
                            checkInResult.pool(), now + checkInResult.validity().validMillis(), Math::max);
                }
            }
        }

        @Override
        public void recovered(boolean unsafeNow) {
            currentEpochs.clear();
            if (unsafeNow) {
                validUntil.clear();
            }
        }

        private boolean isOfGrant(CommandResult.CheckInResult checkInResult) {
            return checkInResult
                    .validity()
                    .epoch()
                    .map(leaseEpoch ->
                            Long.valueOf(leaseEpoch.number()).equals(currentEpochs.get(checkInResult.pool())))
                    .orElse(false);
        }
    }

    /** S5: a lease ends by its deadline, or earlier by a request of the same instance id; never after its deadline. */
    final class NoLeaseEndsEarly implements StateInvariant {
        @Override
        public void check(WalkStep walkStep) {
            for (PoolSnapshot before : walkStep.before().pools()) {
                WalkStep.held(before).ifPresent(held -> check(walkStep, before.name(), held));
            }
            for (PoolSnapshot after : walkStep.after().pools()) {
                WalkStep.held(after)
                        .ifPresent(held -> assertThat(
                                        held.deadline().isAfter(walkStep.after().time()))
                                .isTrue());
            }
        }

        private static void check(WalkStep walkStep, PoolName pool, LeaseState.Held held) {
            boolean continues = WalkStep.pool(walkStep.after(), pool)
                    .flatMap(WalkStep::held)
                    .map(now -> now.grant().equals(held.grant()))
                    .orElse(false);
            boolean expired = !held.deadline().isAfter(walkStep.after().time());
            boolean byOperator = walkStep.changes().stream()
                    .filter(change -> change.pool().equals(pool))
                    .anyMatch(change ->
                            change.cause() == ChangeCause.UNSAFE_NOW || change.kind() == ChangeKind.POOL_DELETED);
            boolean byItsInstance = walkStep.acceptedFrom(pool, held.grant().primary()).stream()
                    .anyMatch(command -> mayEnd(held, command));
            assertThat(continues || expired || byItsInstance || byOperator)
                    .as("lease " + held)
                    .isTrue();
        }

        private static boolean mayEnd(LeaseState.Held held, Command command) {
            if (command instanceof Command.CheckIn checkIn) {
                boolean itsIncarnation =
                        checkIn.incarnation().equals(held.grant().incarnation());
                boolean notTheLease = !checkIn.attributes().electable()
                        && checkIn.incarnation().isBare();
                return (itsIncarnation
                                && (checkIn.release()
                                        || checkIn.reportedEpoch() instanceof ReportedEpoch.None
                                        || notTheLease))
                        || checkIn.supersedes().contains(held.grant().incarnation());
            }
            return (command instanceof Command.Leave leave
                            && leave.incarnation().equals(held.grant().incarnation()))
                    || (command instanceof Command.Renewal renewal
                            && renewal.reportedEpoch() instanceof ReportedEpoch.None);
        }
    }

    /**
     * S5: deadlines never move earlier, and later only by a check-in of the holder that doesn't report another epoch.
     */
    final class DeadlinesNeverMoveEarlier implements StateInvariant {
        @Override
        public void check(WalkStep walkStep) {
            for (PoolSnapshot after : walkStep.after().pools()) {
                Optional<LeaseState.Held> before =
                        WalkStep.pool(walkStep.before(), after.name()).flatMap(WalkStep::held);
                Optional<LeaseState.Held> now = WalkStep.held(after);
                if (before.isPresent()
                        && now.isPresent()
                        && before.get().grant().equals(now.get().grant())) {
                    check(walkStep, after.name(), before.get(), now.get());
                }
            }
        }

        private static void check(WalkStep walkStep, PoolName pool, LeaseState.Held before, LeaseState.Held now) {
            assertThat(now.deadline()).isGreaterThanOrEqualTo(before.deadline());
            if (!now.deadline().equals(before.deadline())) {
                long epoch = before.grant().epoch().number();
                assertThat(walkStep.acceptedFrom(pool, before.grant().primary()))
                        .anyMatch(command -> !(holding(command) instanceof ReportedEpoch.Claimed claimed)
                                || claimed.number() == epoch);
            }
        }

        private static ReportedEpoch holding(Command command) {
            if (command instanceof Command.CheckIn checkIn) {
                return checkIn.reportedEpoch();
            }
            return command instanceof Command.Renewal renewal ? renewal.reportedEpoch() : ReportedEpoch.UNSPECIFIED;
        }
    }

    /** S3: only the response to a check-in makes a primary. */
    final class OnlyAResponseMakesAPrimary implements StateInvariant {
        @Override
        public void check(WalkStep walkStep) {
            List<String> granted = new ArrayList<>();
            walkStep.changes().stream()
                    .filter(change -> change.kind() == ChangeKind.GRANTED)
                    .forEach(change ->
                            granted.add(change.pool() + " " + change.to().orElseThrow() + " " + change.epoch()));
            List<String> answered = new ArrayList<>();
            for (CommandResult commandResult : walkStep.commandResults()) {
                if (commandResult instanceof CommandResult.CheckInResult checkInResult
                        && checkInResult.reason() == RoleReason.GRANTED) {
                    answered.add(checkInResult.pool() + " " + checkInResult.instance() + " "
                            + checkInResult.validity().epoch().orElseThrow());
                }
            }
            assertThat(answered).isEqualTo(granted);
        }
    }

    /** S7: while a candidate is on time, an instance holds the lease or is designated. */
    final class NoFreshCandidateIsOverlooked implements StateInvariant {
        @Override
        public void check(WalkStep walkStep) {
            for (PoolSnapshot pool : walkStep.after().pools()) {
                if (pool.leaseState() instanceof LeaseState.Vacant
                        && pool.pause().isEmpty()) {
                    assertThat(walkStep.machine()
                                    .instances(pool.name(), Optional.empty(), 100)
                                    .orElseThrow())
                            .noneMatch(instance -> instance.fresh()
                                    && instance.attributes().electable()
                                    && instance.cordon().isEmpty());
                }
            }
        }
    }

    /** †: the name of a deleted pool grants nothing until the deadline of its lease. */
    final class ADeletedPoolGrantsNothing implements StateInvariant {
        @Override
        public void check(WalkStep walkStep) {
            for (PoolSnapshot before : walkStep.before().pools()) {
                if (before.leaseState() instanceof LeaseState.Deleted deleted
                        && deleted.until().isAfter(walkStep.after().time())) {
                    assertThat(WalkStep.pool(walkStep.after(), before.name()).map(PoolSnapshot::leaseState))
                            .contains(deleted);
                }
            }
            for (Change change : walkStep.changes()) {
                if (change.kind() == ChangeKind.POOL_DELETED && change.epoch() != 0) {
                    ClusterTime deadline = WalkStep.pool(walkStep.before(), change.pool())
                            .flatMap(WalkStep::held)
                            .filter(held -> held.grant().epoch().number() == change.epoch())
                            .map(LeaseState.Held::deadline)
                            .orElse(ClusterTime.ZERO);
                    assertThat(WalkStep.pool(walkStep.after(), change.pool()).map(PoolSnapshot::leaseState))
                            .get()
                            .matches(leaseState -> leaseState instanceof LeaseState.Deleted deleted
                                    && !deadline.isAfter(deleted.until()));
                }
            }
        }
    }

    /** After a recovery nothing is granted until the quiet time ends or an operator accepts the risk. */
    final class AQuietPoolGrantsNothing implements StateInvariant {
        @Override
        public void check(WalkStep walkStep) {
            for (PoolSnapshot before : walkStep.before().pools()) {
                boolean unsafe =
                        walkStep.changes().stream().anyMatch(change -> change.cause() == ChangeCause.UNSAFE_NOW);
                if (before.leaseState() instanceof LeaseState.Quiet quiet
                        && quiet.until().isAfter(walkStep.after().time())
                        && !unsafe) {
                    assertThat(changesOf(walkStep, before.name(), ChangeKind.GRANTED))
                            .isEmpty();
                }
            }
        }
    }

    /** While a pool is paused, only the last primary or an operator's choice is designated or granted the lease. */
    final class APausedPoolMakesNoAutomaticMove implements StateInvariant {
        @Override
        public void check(WalkStep walkStep) {
            for (PoolSnapshot before : walkStep.before().pools()) {
                boolean paused = before.pause().isPresent()
                        && WalkStep.pool(walkStep.after(), before.name())
                                .map(PoolSnapshot::pause)
                                .equals(Optional.of(before.pause()));
                boolean operated = walkStep.commands().stream()
                        .anyMatch(command -> command instanceof Command.Operate operate
                                && operate.pool().equals(before.name()));
                boolean scheduled = !changesOf(walkStep, before.name(), ChangeKind.SWITCHOVER_BEGUN)
                        .isEmpty();
                if (paused && !operated && !scheduled) {
                    Pool pool = Pool.from(before);
                    changesOf(walkStep, before.name(), ChangeKind.DESIGNATED, ChangeKind.GRANTED)
                            .forEach(change -> assertThat(change.to().orElseThrow())
                                    .as(change.toString())
                                    .matches(to -> pool.wasLastPrimary(to)
                                            || (pool.isTargetChosenByOperator()
                                                    && pool.target().equals(Optional.of(to)))));
                }
            }
        }
    }

    /** No other instance is chosen until the holder has stopped or its deadline has passed. */
    final class NoOtherIsChosenDuringADrain implements StateInvariant {
        @Override
        public void check(WalkStep walkStep) {
            Map<PoolName, Boolean> held = new HashMap<>();
            walkStep.before()
                    .pools()
                    .forEach(pool -> held.put(pool.name(), WalkStep.held(pool).isPresent()));
            for (Change change : walkStep.changes()) {
                switch (change.kind()) {
                    case DESIGNATED ->
                        assertThat(held.getOrDefault(change.pool(), false)).isFalse();
                    case GRANTED -> assertThat(held.put(change.pool(), true)).isNotEqualTo(true);
                    case VACATED, POOL_DELETED -> held.put(change.pool(), false);
                    default -> {}
                }
            }
        }
    }

    /** A cordoned instance is neither designated nor granted the lease. */
    final class ACordonedInstanceIsNeverChosen implements StateInvariant {
        @Override
        public void check(WalkStep walkStep) {
            for (PoolSnapshot pool : walkStep.after().pools()) {
                Optional<InstanceId> chosen = pool.leaseState() instanceof LeaseState.Designated designated
                        ? Optional.of(designated.instance())
                        : pool.leaseState() instanceof LeaseState.Held held
                                ? Optional.of(held.grant().primary())
                                : Optional.empty();
                assertThat(pool.instances().stream()
                                .filter(instance -> instance.cordon().isPresent())
                                .map(InstanceSnapshot::id))
                        .noneMatch(id -> chosen.filter(id::equals).isPresent());
            }
        }
    }

    private static List<Change> changesOf(WalkStep walkStep, PoolName pool, ChangeKind... kinds) {
        return walkStep.changes().stream()
                .filter(change -> change.pool().equals(pool) && List.of(kinds).contains(change.kind()))
                .toList();
    }

    /** S8: it doesn't matter when a pool's deadlines are processed, and none that is due is left. */
    final class ApplyingDeadlinesEarlyHasNoEffect implements StateInvariant {
        @Override
        public void check(WalkStep walkStep) {
            ClusterTime due = walkStep.machine().nextDue().orElse(ClusterTime.NEVER);
            assertThat(due).isGreaterThan(walkStep.after().time());
            long lastMoment = Math.min(due.millis() - 1, walkStep.after().time().millis() + 100_000_000);
            for (PoolSnapshot snapshot : walkStep.after().pools()) {
                Pool pool = Pool.from(snapshot);
                pool.setPreferredSite(walkStep.after()
                        .policy()
                        .preferredSiteOf(snapshot.name().value()));
                ApplyContext applyContext = new ApplyContext(
                        new ClusterTime(lastMoment),
                        0,
                        new IdAllocator(RulesVersion.latest()),
                        change -> {},
                        RenewalListener.UNMEASURED);
                new LeaseTransitions(applyContext, pool).applyDue();
                new LeaseTransitions(applyContext, pool).startFailbackIfDue();
                assertThat(pool.snapshot()).isEqualTo(snapshot);
            }
        }
    }

    /** No two instances share a handle, and the cluster's instance count is right. */
    final class InstancesAndHandlesAreCounted implements StateInvariant {
        @Override
        public void check(WalkStep walkStep) {
            List<InstanceSnapshot> instances = walkStep.after().pools().stream()
                    .flatMap(pool -> pool.instances().stream())
                    .toList();
            assertThat(walkStep.machine().instances()).isEqualTo(instances.size());
            assertThat(instances.stream()
                            .map(InstanceSnapshot::renewalHandle)
                            .filter(renewalHandle -> !renewalHandle.isNone()))
                    .doesNotHaveDuplicates()
                    .allMatch(renewalHandle ->
                            renewalHandle.number() <= walkStep.after().lastHandle());
        }
    }

    /**
     * Checkpoints: the state contains exactly the confirmed writes, in order; each grant delivers them; only the holder
     * of an epoch changes them. Follows the results, independently of the rules.
     */
    final class PrimariesSeeConfirmedWrites implements StateInvariant {

        private final Map<PoolName, Map<String, String>> expected = new HashMap<>();
        private final Map<PoolName, Long> newestEpochs = new HashMap<>();
        private final Map<Long, String> holders = new HashMap<>();
        private final Set<CheckpointWrite> applied = new HashSet<>();

        @Override
        public void check(WalkStep walkStep) {
            for (int i = 0; i < walkStep.commands().size(); i++) {
                follow(walkStep.commands().get(i), walkStep.commandResults().get(i));
            }
            expected.forEach((name, values) -> assertThat(WalkStep.pool(walkStep.after(), name)
                            .<Map<String, String>>map(pool -> pool.checkpoints().values())
                            .orElse(Map.of()))
                    .isEqualTo(values));
            assertThat(walkStep.machine().checkpointBytes())
                    .isEqualTo(expected.values().stream()
                            .mapToLong(values -> PoolCheckpoints.storedBytes(new TreeMap<>(values)))
                            .sum());
        }

        private void follow(Command command, CommandResult result) {
            if (command instanceof Command.UpdateCheckpoints update
                    && result instanceof CommandResult.CheckpointsUpdated) {
                if (update.clear()) {
                    valuesOf(update.pool()).clear();
                }
                write(update.pool(), update.values());
            } else if (command instanceof Command.Operate operate
                    && operate.operation() instanceof Operation.Delete
                    && !(result instanceof CommandResult.Rejected)) {
                valuesOf(operate.pool()).clear();
            } else if (result instanceof CommandResult.CheckInResult answer) {
                follow(command, answer);
            }
        }

        private void follow(Command command, CommandResult.CheckInResult answer) {
            if (command instanceof Command.CheckIn checkIn
                    && answer.extras()
                            .write()
                            .filter(CheckpointResult.CONFIRMED::equals)
                            .isPresent()) {
                CheckpointWrite write = checkIn.write().orElseThrow();
                assertThat(holders.get(write.epoch())).isEqualTo(answer.pool() + " " + answer.instance());
                if (answer.extras().checkpoints().isPresent()
                        && newestEpochs.getOrDefault(answer.pool(), 0L) == write.epoch()
                        && isApplied(answer, write)) {
                    write(answer.pool(), write.values());
                    applied.add(write);
                }
                assertThat(applied)
                        .as("a confirmed write is applied, now or earlier")
                        .contains(write);
            }
            Optional<Map<String, String>> delivered =
                    answer.extras().checkpoints().map(CheckpointsView::values);
            if (answer.reason() == RoleReason.GRANTED) {
                long epoch = answer.validity().epoch().orElseThrow().number();
                newestEpochs.put(answer.pool(), epoch);
                holders.put(epoch, answer.pool() + " " + answer.instance());
                delivered = Optional.of(delivered.orElse(Map.of()));
            }
            delivered.ifPresent(values -> assertThat(values).isEqualTo(valuesOf(answer.pool())));
        }

        /** A repetition that gets a new grant has checkpoints in its response, too, but changes none. */
        private static boolean isApplied(CommandResult.CheckInResult answer, CheckpointWrite write) {
            Map<String, String> delivered =
                    answer.extras().checkpoints().orElseThrow().values();
            return answer.reason() != RoleReason.GRANTED
                    || write.values().entrySet().stream()
                            .allMatch(each -> each.getValue().equals(delivered.getOrDefault(each.getKey(), "")));
        }

        private void write(PoolName pool, Map<String, String> changes) {
            valuesOf(pool).putAll(changes);
            valuesOf(pool).values().removeIf(String::isEmpty);
        }

        private Map<String, String> valuesOf(PoolName pool) {
            return expected.computeIfAbsent(pool, name -> new HashMap<>());
        }
    }

    /** A stated lease never overrides an operator, leaves the settings valid, and stays until its time. */
    final class StatedLeasesDoNotFlap implements StateInvariant {

        @Override
        public void check(WalkStep walkStep) {
            for (PoolSnapshot after : walkStep.after().pools()) {
                PoolSettings settings = Pool.from(after).settings();
                assertThat(SettingsValidator.violationsOf(settings)).isEmpty();
                if (after.settingsOverrides().hasTiming()) {
                    assertThat(settings).isEqualTo(after.settingsOverrides().effective());
                }
                boolean isNewlyCapped = walkStep.after().policy().ttlCap().millis()
                        < walkStep.before().policy().ttlCap().millis();
                if (!isNewlyCapped
                        && changesOf(walkStep, after.name(), ChangeKind.POOL_DELETED, ChangeKind.POOL_REMOVED)
                                .isEmpty()) {
                    WalkStep.pool(walkStep.before(), after.name())
                            .map(PoolSnapshot::statedLease)
                            .filter(before ->
                                    before.keptUntil().isAfter(walkStep.after().time()))
                            .ifPresent(before -> assertThat(after.statedLease()).isEqualTo(before));
                }
            }
        }
    }
}
