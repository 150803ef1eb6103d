package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.CommandResult.CheckInResult;
import dev.coordinator.lease.CommandResult.Rejected;
import dev.coordinator.lease.CommandResult.RejectionReason;
import dev.coordinator.lease.LeaseStateMachine.ClusterLimits;
import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import dev.coordinator.lease.PoolView.InstanceView;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a cluster accepts, refuses and forgets under its budget. */
final class StateBudgetTest {
    private static final long BUDGET = 400_000;
    private static final int GREEDY = PoolShare.accountOf("greedy");
    private static final int MODEST = PoolShare.accountOf("modest");
    private static final InstanceAttributes LARGE = labelled(2_000);

    private LeaseStateMachine machine = new LeaseStateMachine(ClusterLimits.FIXED, RulesVersion.latest());
    private long now;
    private long seq;

    @Test
    void growthIsRefusedWithTheLimitAndTheValueAndChangesNothing() {
        setBudget(BUDGET);
        fill("shard", GREEDY);
        StateSnapshot before = machine.snapshot();

        Rejected refusal = (Rejected) apply(checkIn("another", "a", LARGE, GREEDY));

        assertThat(refusal.reason()).isEqualTo(RejectionReason.LIMIT_REACHED);
        assertThat(refusal.violations().get(0).limit()).contains("at most 360000 bytes", "budget of 400000");
        assertThat(Long.parseLong(refusal.violations().get(0).value())).isGreaterThan(360_000);
        assertThat(apply(checkIn("shard-0", "b", LARGE, GREEDY))).isInstanceOf(Rejected.class);
        assertThat(machine.snapshot()).isEqualTo(before);
    }

    @Test
    void oneCallerLeavesRoomForOthersAndAllTogetherKeepTheBudget() {
        setBudget(BUDGET);
        fill("shard", GREEDY);

        assertThat(fill("billing", MODEST)).isGreaterThan(5);
        for (int caller = 0; caller < 20; caller++) {
            fill("app" + caller, PoolShare.accountOf("caller" + caller));
        }
        assertThat(machine.usage().neededBytes()).isBetween(BUDGET * 98 / 100, BUDGET);
    }

    @Test
    void aReplacementJoinsAFullClusterAlthoughOthersHaveTakenTheRoomOfTheDead() {
        setBudget(BUDGET);
        apply(checkIn("orders", "a", LARGE, GREEDY));
        fill("shard", GREEDY);
        leave("orders", "a");
        advance(BudgetRules.KEEP_ROOM_MILLIS);
        fill("more", GREEDY);
        fill("billing", MODEST);

        assertThat(role(apply(checkIn("orders", "b", labelled(2_500), GREEDY)))).isEqualTo(Role.PRIMARY);
        assertThat(apply(checkIn("orders", "c", LARGE, GREEDY))).isInstanceOf(Rejected.class);
    }

    @Test
    void instancesThatWereCutOffReturnAlthoughNewcomersHaveWaitedForRoom() {
        setBudget(BUDGET);
        int pools = fill("shard", GREEDY);

        advance(BudgetRules.KEEP_ROOM_MILLIS);

        assertThat(machine.isLive(new PoolName("shard-0"), new InstanceId("a"))).isFalse();
        assertThat(fill("newcomer", GREEDY)).isZero();
        fill("billing", MODEST);
        for (int pool = 0; pool < pools; pool++) {
            assertThat(role(apply(checkIn("shard-" + pool, "a", LARGE, GREEDY))))
                    .isEqualTo(Role.PRIMARY);
        }
    }

    @Test
    void allInstancesAreReplacedAtOnceAlthoughTheCeilingHasMadeTheClusterForgetSome() {
        setBudget(BUDGET);
        int pools = fill("shard", GREEDY);
        for (int pool = 0; pool < pools; pool++) {
            leave("shard-" + pool, "a");
        }
        for (int restart = 0; restart < 200; restart++) {
            now++;
            apply(checkIn("shard-0", "pod-" + restart, LARGE, GREEDY));
            leave("shard-0", "pod-" + restart);
        }

        assertThat(instances("shard-1")).isEmpty();
        assertThat(fill("newcomer", GREEDY)).isZero();
        for (int pool = 0; pool < pools; pool++) {
            assertThat(role(apply(checkIn("shard-" + pool, "b", LARGE, GREEDY))))
                    .isEqualTo(Role.PRIMARY);
        }
    }

    @Test
    void poolsWhoseInstancesStayAwayGiveAllTheirRoomToTheLiving() {
        setBudget(BUDGET);
        int pools = fill("shard", GREEDY);
        for (int pool = 0; pool < pools; pool++) {
            leave("shard-" + pool, "a");
        }

        advance(BudgetRules.KEEP_ROOM_MILLIS - 1);
        assertThat(fill("early", GREEDY)).isZero();
        advance(1);

        assertThat(machine.usage().neededBytes()).isZero();
        assertThat(fill("other", GREEDY)).isEqualTo(pools);
    }

    @Test
    void evictionsHaveALimitOfTheirOwnAndLeaveTheReserveToReplacements() {
        setBudget(BUDGET);
        int pools = fill("shard", GREEDY);
        Operation evict = new Operation.Evict(new InstanceId("a"), Optional.empty());
        int evicted = 0;
        while (evicted < pools && !(request("shard-" + evicted, evict) instanceof Rejected)) {
            leave("shard-" + evicted++, "a");
        }

        assertThat(evicted).isBetween(pools / 4, pools / 2);
        Rejected refusal = (Rejected) request("shard-" + evicted, evict);
        assertThat(refusal.violations().get(0).limit()).contains("for cordons and evictions", "budget of 400000");
        operate("shard-" + evicted, new Operation.Cordon(new InstanceId("a"), OptionalLong.empty()));
        for (int pool = 0; pool < evicted; pool++) {
            assertThat(role(apply(checkIn("shard-" + pool, "b", labelled(2_200), GREEDY))))
                    .isEqualTo(Role.PRIMARY);
        }
        assertThat(machine.usage().totalBytes()).isLessThanOrEqualTo(BUDGET * 5 / 4);
    }

    @Test
    void repeatedEvictionsOfTheSameInstancesEndInARefusal() {
        setBudget(BUDGET);
        fill("shard", GREEDY);
        int refusals = 0;

        for (long process = 2; process < 200; process++) {
            for (int pool = 0; pool < 20; pool++) {
                Operation evict = new Operation.Evict(new InstanceId("a"), Optional.empty());
                refusals += request("shard-" + pool, evict) instanceof Rejected ? 1 : 0;
                assertThat(role(apply(restart("shard-" + pool, process)))).isEqualTo(Role.PRIMARY);
            }
        }

        assertThat(refusals).isPositive();
        assertThat(machine.usage().neededBytes()).isLessThanOrEqualTo(BUDGET * 11 / 10);
    }

    @Test
    void allInstancesOfAFullClusterCanBeCordonedAndTheirReplacementsEndAtTheCeiling() {
        setBudget(BUDGET);
        int pools = fill("shard", GREEDY);
        for (int pool = 0; pool < pools; pool++) {
            operate("shard-" + pool, new Operation.Cordon(new InstanceId("a"), OptionalLong.empty()));
        }
        assertThat(machine.usage().neededBytes()).isLessThan(BUDGET);

        int replaced = 0;
        for (int pool = 0; pool < pools; pool++) {
            leave("shard-" + pool, "a");
            replaced += apply(checkIn("shard-" + pool, "b", LARGE, GREEDY)) instanceof Rejected ? 0 : 1;
        }

        assertThat(replaced).isBetween(pools / 3, pools / 2);
        assertThat(machine.usage().totalBytes()).isLessThanOrEqualTo(BUDGET * 5 / 4);
    }

    private Command restart(String pool, long incarnation) {
        return new Command.CheckIn(
                new PoolName(pool),
                new InstanceId("a"),
                new IncarnationId(incarnation),
                List.of(new IncarnationId(incarnation - 1)),
                0,
                1,
                LARGE,
                ReportedEpoch.NONE,
                false,
                true);
    }

    @Test
    void aProcessThatWasEvictedLongAgoIsNeverForgotten() {
        setBudget(BUDGET);
        for (long process = 1; process < 60; process++) {
            apply(fromProcess(process, ((CheckInResult) apply(fromProcess(process, 0))).nonce()));
            if (process == 2 || process == 40) {
                operate("orders", new Operation.Evict(new InstanceId("a"), Optional.empty()));
            }
        }
        Instance instance =
                Pool.from(machine.snapshot().pools().get(0)).instances().get(0);

        instance.forgetPast();

        assertThat(instance.isEnded(new IncarnationId(2))).isTrue();
        assertThat(instance.isEnded(new IncarnationId(40))).isTrue();
        assertThat(instance.isEnded(new IncarnationId(41))).isFalse();
        assertThat(instance.pastBytes()).isZero();
    }

    @Test
    void aReplacementJoinsAsSoonAsTheDeadInstanceIsOverdue() {
        setBudget(BUDGET);
        apply(checkIn("orders", "a", LARGE, GREEDY));
        fill("shard", GREEDY);
        assertThat(apply(checkIn("orders", "b", LARGE, GREEDY))).isInstanceOf(Rejected.class);

        now += 2 * PoolScenario.INTERVAL;

        assertThat(role(apply(checkIn("orders", "b", LARGE, GREEDY)))).isEqualTo(Role.STANDBY);
        assertThat(apply(checkIn("orders", "c", LARGE, GREEDY))).isInstanceOf(Rejected.class);
    }

    @Test
    void aPrimaryThatReportsMoreKeepsItsLeaseAndItsEarlierLabels() {
        setBudget(BUDGET);
        apply(checkIn("orders", "a", labelled(10), GREEDY));
        fill("shard", GREEDY);

        CheckInResult result =
                (CheckInResult) apply(checkIn("orders", "a", labelled(9_000).withAddress("10.0.0.7:80"), GREEDY));

        assertThat(result.role()).isEqualTo(Role.PRIMARY);
        assertThat(result.extras().budgetNotice()).contains("not stored", "at most 360000", BudgetRules.REMEDY);
        assertThat(result.renewalHandle().isNone()).isTrue();
        assertThat(instances("orders").get(0).attributes())
                .isEqualTo(labelled(10).withAddress("10.0.0.7:80"));
    }

    @Test
    void anInstanceWhoseLabelsAreNotStoredKeepsNoFormerSite() {
        setBudget(BUDGET);
        apply(checkIn(
                "orders",
                "a",
                InstanceAttributes.DEFAULT.withLabels(new TreeMap<>(Map.of("site", "fra", "host", "h1"))),
                GREEDY));
        fill("shard", GREEDY);
        Map<String, String> moved = Map.of("site", "ams", "host", "h1", "text", "x".repeat(9_000));

        apply(checkIn("orders", "a", InstanceAttributes.DEFAULT.withLabels(new TreeMap<>(moved)), GREEDY));

        assertThat(instances("orders").get(0).attributes().labels()).isEqualTo(Map.of("host", "h1"));
    }

    @Test
    void aReplacedProcessThatHoldsTheLeaseIsNeverForgotten() {
        setBudget(BUDGET);
        assertThat(role(apply(fromProcess(1, 0)))).isEqualTo(Role.PRIMARY);
        for (long process = 2; process < 10; process++) {
            apply(fromProcess(process, ((CheckInResult) apply(fromProcess(process, 0))).nonce()));
        }
        Pool pool = Pool.from(machine.snapshot().pools().get(0));
        Instance instance = pool.instances().get(0);

        instance.forgetPast();

        assertThat(instance.incarnationHistory().superseded())
                .containsExactly(new IncarnationId(1), new IncarnationId(8));
        assertThat(instance.incarnationHistory().advanceReplaced(new IncarnationId(1), ++seq))
                .isTrue();
        assertThat(instance.pastBytes()).isZero();
    }

    private Command fromProcess(long incarnation, long nonce) {
        return new Command.CheckIn(
                new PoolName("orders"),
                new InstanceId("a"),
                new IncarnationId(incarnation),
                List.of(),
                nonce,
                ++seq,
                LARGE,
                ReportedEpoch.UNSPECIFIED,
                false,
                true);
    }

    @Test
    void checkpointsOfAFullClusterUseTheReserveAndLeaveTheRoomOfInstancesAlone() {
        setBudget(BUDGET);
        apply(checkIn("orders", "a", LARGE, GREEDY));
        int pools = fill("shard", GREEDY);

        assertThat(write("orders", "offset", 4_000, GREEDY)).isTrue();
        leave("orders", "a");
        useUpReserve("shard", pools, GREEDY);

        assertThat(role(apply(checkIn("orders", "b", LARGE, GREEDY)))).isEqualTo(Role.PRIMARY);
        assertThat(machine.usage().neededBytes()).isLessThan(BUDGET * 95 / 100);
    }

    @ParameterizedTest
    @EnumSource(names = {"V6", "V7"})
    void aJobKeepsItsRecordAndCanBePausedWhenEvenTheReserveIsUsedUp(RulesVersion admittedUnder) {
        machine = new LeaseStateMachine(ClusterLimits.FIXED, admittedUnder);
        setBudget(BUDGET);
        assertThat(write("report", "job/report", 100, GREEDY)).isTrue();
        int pools = fill("shard", GREEDY);
        apply(new Command.RaiseRules(RulesVersion.V7));
        fill("billing", MODEST);
        useUpReserve("shard", pools, GREEDY);

        for (int size : List.of(1_024, 200, 1_024)) {
            assertThat(write("report", "job/report", size, GREEDY)).isTrue();
        }
        assertThat(apply(new Command.UpdateCheckpoints(
                        new PoolName("report"), new TreeMap<>(Map.of("job-pause/report", "1")), false, Requester.NONE)))
                .isInstanceOf(CommandResult.CheckpointsUpdated.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void neitherALargeCallerNorASmallOneTakesTheReserveOfTheOther(boolean isNoisyLarge) {
        setBudget(BUDGET);
        apply(checkIn("billing", "a", LARGE, MODEST));
        if (!isNoisyLarge) {
            fill("early", MODEST);
        }
        int pools = fill("shard", GREEDY);
        fill("late", MODEST);
        useUpReserve("shard", pools, GREEDY);
        machine = LeaseStateMachine.from(machine.snapshot());

        leave("billing", "a");

        assertThat(role(apply(checkIn("billing", "b", labelled(3_000), MODEST))))
                .isEqualTo(Role.PRIMARY);
        assertThat(machine.usage().largestAccount()).isEqualTo(isNoisyLarge ? GREEDY : MODEST);
    }

    @Test
    void manyCallersThatUseTheReserveEndAtTheCeiling() {
        setBudget(BUDGET);
        for (int caller = 1; caller < 300; caller++) {
            apply(checkIn("app-" + caller, "a", LARGE, caller));
        }

        for (int caller = 1; caller <= machine.pools(); caller++) {
            write("app-" + caller, "o", 1_000, caller);
        }

        assertThat(machine.usage().totalBytes()).isBetween(BUDGET, BUDGET * 5 / 4);
    }

    @Test
    void replacementsThatReportMoreLaterDoNotEnlargeTheirPool() {
        setBudget(BUDGET);
        Set<Long> sizes = new HashSet<>();
        for (int pod = 10; pod < 30; pod++) {
            apply(checkIn("orders", "pod-" + pod, LARGE, GREEDY));
            apply(checkIn("orders", "pod-" + pod, LARGE.withAddress("10.0.0.7:80"), GREEDY));
            leave("orders", "pod-" + pod);
            sizes.add(machine.usage().neededBytes());
        }

        assertThat(sizes).hasSize(1);
    }

    @Test
    void theCheckpointsOfOneCallerDoNotStopThoseOfAnother() {
        machine = new LeaseStateMachine(new ClusterLimits(10, 3, 1_000), RulesVersion.latest());
        setBudget(BUDGET);

        assertThat(write("shard", "offset", 860, GREEDY)).isTrue();
        assertThat(write("billing", "offset", 100, MODEST)).isTrue();
    }

    @Test
    void theChurnOfOneCallerCostsAnotherNeitherItsHistoryNorItsLastInstance() {
        setBudget(BUDGET);
        apply(checkIn("calm", "a", LARGE, MODEST));
        for (int round = 0; round < 9; round++) {
            operate("calm", new Operation.Pause(OptionalLong.empty()));
            operate("calm", new Operation.Resume());
        }
        leave("calm", "a");
        Optional<List<Change>> history = machine.history(new PoolName("calm"));

        for (int pod = 0; pod < 1_000; pod++) {
            now += 60_000;
            apply(checkIn("once-" + pod, "a", InstanceAttributes.DEFAULT, GREEDY));
            leave("once-" + pod, "a");
        }

        assertThat(machine.pools()).isLessThan(500);
        assertThat(instances("calm")).hasSize(1);
        assertThat(machine.history(new PoolName("calm"))).isEqualTo(history);
    }

    /** Enlarges the checkpoints of the pools of {@link #fill} until not one byte more is accepted. */
    private void useUpReserve(String prefix, int pools, int account) {
        int size = 0;
        for (int pool = 0; pool < pools; pool++) {
            size = 0;
            for (int step = 2_048; step > 0; step /= 2) {
                size += write(prefix + "-" + pool, "o", size + step, account) ? step : 0;
            }
        }
        assertThat(size).as("what the last pool has got").isZero();
    }

    /** Returns whether the write of the primary was confirmed. */
    private boolean write(String pool, String name, int size, int account) {
        long epoch = ((CheckInResult) apply(checkIn(pool, "a", LARGE, account)))
                .validity()
                .epoch()
                .orElseThrow()
                .number();
        CheckInResult result = (CheckInResult) apply(checkIn(pool, "a", LARGE, account)
                .withWrite(Optional.of(new CheckpointWrite(epoch, Map.of(name, "7".repeat(size))))));
        return result.extras().write().orElseThrow().equals(CheckpointResult.CONFIRMED);
    }

    @Test
    void inVersion6AFullClusterRefusesNewCheckpointsOfAPrimaryButNotAnOperatorsRequest() {
        machine = new LeaseStateMachine(ClusterLimits.FIXED, RulesVersion.V6);
        setBudget(BUDGET);
        apply(checkIn("orders", "a", LARGE, GREEDY));
        fill("shard", GREEDY);
        CheckpointWrite write = new CheckpointWrite(1, Map.of("offset", "7".repeat(4_000)));

        CheckInResult result =
                (CheckInResult) apply(checkIn("orders", "a", LARGE, GREEDY).withWrite(Optional.of(write)));

        assertThat(result.role()).isEqualTo(Role.PRIMARY);
        assertThat(result.extras().write().orElseThrow().outcome())
                .isEqualTo(CheckpointResult.WriteOutcome.CLUSTER_FULL);
        assertThat(apply(new Command.UpdateCheckpoints(
                        new PoolName("orders"), new TreeMap<>(write.values()), false, Requester.NONE)))
                .isInstanceOf(CommandResult.CheckpointsUpdated.class);
    }

    @Test
    void deletingAPoolMakesRoom() {
        setBudget(BUDGET);
        fill("shard", GREEDY);

        operate("shard-0", new Operation.Delete());
        operate("shard-1", new Operation.Delete());

        assertThat(fill("more", GREEDY)).isPositive();
    }

    @Test
    void theOldestDepartedAreForgottenFirstButNoneThatAnOperatorHasCordonedOrEvicted() {
        setBudget(BUDGET);
        apply(checkIn("kept", "cordoned", LARGE, GREEDY));
        apply(checkIn("kept", "evicted", LARGE, GREEDY));
        operate("kept", new Operation.Cordon(new InstanceId("cordoned"), OptionalLong.empty()));
        operate("kept", new Operation.Evict(new InstanceId("evicted"), Optional.empty()));
        leave("kept", "cordoned");

        for (int pod = 0; pod < 1_000; pod++) {
            now += 60_000;
            assertThat(role(apply(checkIn("once-" + pod, "a", LARGE, GREEDY)))).isEqualTo(Role.PRIMARY);
            leave("once-" + pod, "a");
            assertThat(machine.usage().totalBytes()).isLessThanOrEqualTo(BUDGET * 5 / 4);
        }

        assertThat(instances("kept")).hasSize(2);
        int remembered = machine.pools() - 1;
        assertThat(remembered).isBetween(50, 200);
        for (int pod = 1_000 - remembered; pod < 1_000; pod++) {
            assertThat(instances("once-" + pod)).hasSize(1);
        }
    }

    @Test
    void longHistoriesGiveWayBeforeShortOnesAndSaySo() {
        setBudget(BUDGET);
        apply(checkIn("calm", "a", LARGE, MODEST));
        int pools = fill("shard", GREEDY);

        for (int round = 0; round < 20; round++) {
            for (int pool = 0; pool < pools; pool++) {
                now++;
                operate("shard-" + pool, new Operation.Pause(OptionalLong.empty()));
                operate("shard-" + pool, new Operation.Resume());
            }
        }

        assertThat(machine.usage().totalBytes()).isLessThanOrEqualTo(BUDGET * 5 / 4);
        assertThat(machine.history(new PoolName("calm")).orElseThrow()).hasSize(1);
        assertThat(machine.history(new PoolName("shard-0")).orElseThrow()).hasSizeBetween(1, 10);
        assertThat(machine.forgottenWallMillis(new PoolName("shard-0"))).isPositive();
        assertThat(Pool.from(machine.snapshot().pools().get(1)).historyCompleteSinceWallMillis())
                .isPositive();
    }

    @Test
    void restartsOfOneInstanceDoNotOutgrowTheCeiling() {
        setBudget(BUDGET);
        int pools = fill("shard", GREEDY);

        for (long incarnation = 2; incarnation < 60; incarnation++) {
            for (int pool = 0; pool < pools; pool++) {
                assertThat(role(apply(restart("shard-" + pool, incarnation)))).isEqualTo(Role.PRIMARY);
            }
        }

        assertThat(machine.usage().totalBytes()).isLessThanOrEqualTo(BUDGET * 5 / 4);
    }

    @Test
    void aStateAboveItsFirstBudgetLosesNothingAndStillReplacesItsDead() {
        for (int pool = 0; pool < 500; pool++) {
            apply(checkIn("shard-" + pool, "gone", LARGE, PoolShare.NO_ACCOUNT));
            leave("shard-" + pool, "gone");
            apply(checkIn("shard-" + pool, "a", LARGE, PoolShare.NO_ACCOUNT));
        }
        long before = machine.usage().totalBytes();

        setBudget(BUDGET);

        assertThat(machine.usage().totalBytes()).isEqualTo(before).isGreaterThan(5 * BUDGET);
        assertThat(apply(checkIn("another", "a", LARGE, GREEDY))).isInstanceOf(Rejected.class);
        leave("shard-7", "a");
        assertThat(role(apply(checkIn("shard-7", "b", LARGE, GREEDY)))).isEqualTo(Role.PRIMARY);
        assertThat(machine.instances()).isEqualTo(1_001);

        for (int restart = 0; restart < 200; restart++) {
            leave("shard-7", restart == 0 ? "b" : "pod-" + restart);
            apply(checkIn("shard-7", restart == 199 ? "c" : "pod-" + (restart + 1), LARGE, GREEDY));
        }
        assertThat(machine.usage().totalBytes()).isLessThanOrEqualTo(before + BUDGET / 20);

        for (int pool = 0; pool < 500; pool++) {
            leave("shard-" + pool, pool == 7 ? "c" : "a");
            operate("shard-" + pool, new Operation.Delete());
        }
        assertThat(machine.usage())
                .isEqualTo(new StateUsage(
                        0, 0, new StateBudget(BUDGET, 0), PoolShare.NO_ACCOUNT, 0, RulesVersion.latest()));
    }

    @Test
    void inAFullPoolANewInstanceDisplacesTheOldestDepartedOneFromVersion6On() {
        machine = new LeaseStateMachine(new ClusterLimits(10, 3, 1_000), RulesVersion.V5);
        for (String id : List.of("c", "a", "b")) {
            now++;
            apply(checkIn("report", id, LARGE, GREEDY));
            leave("report", id);
        }
        assertThat(apply(checkIn("report", "d", LARGE, GREEDY))).isInstanceOf(Rejected.class);

        apply(new Command.RaiseRules(RulesVersion.V6));

        assertThat(role(apply(checkIn("report", "d", LARGE, GREEDY)))).isEqualTo(Role.PRIMARY);
        assertThat(instances("report")).extracting(view -> view.id().value()).containsExactly("a", "b", "d");
    }

    @Test
    void theBudgetFollowsTheHeap() {
        assertThat(StateBudget.bytesForHeap(512L << 20) >> 20).isEqualTo(149);
        assertThat(StateBudget.bytesForHeap(2_048L << 20) >> 20).isEqualTo(661);
        assertThat(StateBudget.bytesForHeap(64L << 20) >> 20).isEqualTo(8);
    }

    /** Adds pools with one large instance until the cluster refuses, and returns their number. */
    private int fill(String prefix, int account) {
        for (int pools = 0; pools < 1_000; pools++) {
            if (apply(checkIn(prefix + "-" + pools, "a", LARGE, account)) instanceof Rejected) {
                return pools;
            }
        }
        throw new AssertionError("the cluster refuses nothing");
    }

    private static InstanceAttributes labelled(int characters) {
        return InstanceAttributes.DEFAULT.withLabels(new TreeMap<>(Map.of("text", "x".repeat(characters))));
    }

    private Command.CheckIn checkIn(String pool, String id, InstanceAttributes attributes, int account) {
        return new Command.CheckIn(
                        new PoolName(pool),
                        new InstanceId(id),
                        new IncarnationId(1),
                        List.of(),
                        0,
                        ++seq,
                        attributes,
                        ReportedEpoch.UNSPECIFIED,
                        false,
                        true)
                .withAccount(account);
    }

    private void leave(String pool, String id) {
        assertThat(apply(TestCommands.leave(new PoolName(pool), new InstanceId(id), new IncarnationId(1), ++seq)))
                .isInstanceOf(CommandResult.Left.class);
    }

    private void operate(String pool, Operation operation) {
        assertThat(request(pool, operation)).isInstanceOf(CommandResult.OperationAccepted.class);
    }

    private CommandResult request(String pool, Operation operation) {
        return apply(new Command.Operate(new PoolName(pool), operation, PoolScenario.OPERATOR));
    }

    /** Lets time pass, with a log entry at each deadline as a leader appends them. */
    private void advance(long millis) {
        long end = now + millis;
        while (now < end) {
            now = Math.min(end, machine.nextDue().orElse(ClusterTime.NEVER).millis());
            machine.apply(new EntryTimestamp(new ClusterTime(now), 1_000 + now), List.of(), change -> {});
        }
    }

    private void setBudget(long bytes) {
        assertThat(apply(new Command.ChangePolicy(new PolicyChange.SetStateBudget(bytes), Requester.NONE)))
                .isEqualTo(CommandResult.BARRIER_PASSED);
    }

    private List<InstanceView> instances(String pool) {
        return machine.instances(new PoolName(pool), Optional.empty(), 10).orElseThrow();
    }

    private static Role role(CommandResult result) {
        assertThat(result).isInstanceOf(CheckInResult.class);
        return ((CheckInResult) result).role();
    }

    private CommandResult apply(Command command) {
        return machine.apply(new EntryTimestamp(new ClusterTime(now), 1_000 + now), List.of(command), change -> {})
                .get(0);
    }
}
