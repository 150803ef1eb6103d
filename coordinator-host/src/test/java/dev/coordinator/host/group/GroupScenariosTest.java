package dev.coordinator.host.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.host.group.SimulatedGroupHost.GroupFault;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Written cases for the {@link GroupStateMachine}. Each begins with h1 as primary of a pool with failback. */
final class GroupScenariosTest {

    private static final Duration LONG = Duration.ofMinutes(10);

    private final SimulatedPool pool = new SimulatedPool(new Random(1), PoolSetup.of(Duration.ofSeconds(10), true));
    private final SimulatedGroupHost h1 = pool.hosts.get(0);
    private final SimulatedGroupHost h2 = pool.hosts.get(1);
    private final SimulatedGroupHost h3 = pool.hosts.get(2);

    @BeforeEach
    void start() {
        pool.pass(Duration.ofMinutes(1));
        requireService(h1, 0);
    }

    @Test
    void aPrimaryThatHasLostTwoLinksGivesWayToAStandbyThatReturns() {
        inject(GroupFault.NO_CLUSTER, 30, h2, h3);
        inject(GroupFault.ETH1_DOWN, 30, h1);
        inject(GroupFault.ETH0_DOWN, 30, h1);
        assertThat(h1.client.delivered().partsDown()).containsExactly("eth0 is down", "eth1 is down");

        h2.faults.clear();

        requireService(h2, 5);
    }

    @Test
    void aHandoverIsCompletedAlthoughTheStopHidesItsCause() {
        inject(GroupFault.OWN_ADDRESS_LOST, 0, h1);

        requireService(h2, 5);
    }

    @Test
    void aCommandThatHangsDoesNotDelayTheHandoverAfterALostLink() {
        inject(GroupFault.QUESTIONS_HANG, 65, h1);
        inject(GroupFault.ETH0_DOWN, 0, h1);

        requireService(h2, 4);
    }

    @Test
    void aCommandThatHangsDoesNotHideAServiceWithoutAProcess() {
        inject(GroupFault.QUESTIONS_HANG, 0, h1);
        inject(GroupFault.SERVICE_DIES, 0, h1);

        requireService(h2, 32);
    }

    @ParameterizedTest
    @EnumSource(names = {"ETH0_DOWN", "CHECK_FAILS"})
    void aFlapMovesNothing(GroupFault fault) {
        inject(fault, 1, h1);
        h1.faults.clear();

        requireTermsAfterALongTime(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"ETH0_DOWN", "CHECK_FAILS"})
    void aHandicapOfAllHostsMovesNothingUntilOneRecovers(GroupFault fault) {
        inject(fault, 1, h1);
        inject(fault, 0, h2, h3);
        requireTermsAfterALongTime(1);
        assertThat(h1.hasTerm()).isTrue();

        h3.faults.clear();

        requireService(h3, 5);
    }

    @Test
    void aHostWithAFailingCheckTakesOverIfThereIsNoOther() {
        inject(GroupFault.CHECK_FAILS, 10, h2, h3);
        inject(GroupFault.NO_CLUSTER, 20, h1);

        assertThat(h2.hasTerm() || h3.hasTerm()).isTrue();
        requireTermsAfterALongTime(2);
    }

    @Test
    void aHostWithAHandicapGivesWayLessAndLessOftenToOneWhoseStartFails() {
        inject(GroupFault.NO_CLUSTER, 20, h3);
        inject(GroupFault.START_FAILS, 0, h2);
        inject(GroupFault.ETH0_DOWN, 1800, h1);
        pool.terms = 0;

        requireTermsAfterALongTime(2);
    }

    @Test
    void ifAllChecksFailAHostWhoseTermHasFailedLetsTheOthersGoFirst() {
        SimulatedPool slow = new SimulatedPool(new Random(1), PoolSetup.of(Duration.ofMinutes(2), false));
        slow.pass(Duration.ofMinutes(1));
        SimulatedGroupHost broken = slow.primary().orElseThrow();
        slow.hosts.forEach(host -> host.faults.add(GroupFault.CHECK_FAILS));
        slow.pass(Duration.ofMinutes(5));
        assertThat(broken.hasTerm()).isTrue();
        slow.terms = 0;

        broken.faults.addAll(List.of(GroupFault.SERVICE_DIES, GroupFault.START_FAILS));
        slow.pass(Duration.ofSeconds(45));

        assertThat(slow.terms).isEqualTo(1);
        assertThat(slow.hosts)
                .filteredOn(SimulatedGroupHost::hasTerm)
                .hasSize(1)
                .doesNotContain(broken);
    }

    @Test
    void aFailbackWaitsUntilCoordctlHasRestarted() {
        failAndRepairThePreferredHost();

        h1.restartCoordctl();

        requireService(h1, 30);
    }

    @Test
    void anOperatorCanMoveTheLeaseToAHostThatHasFailed() {
        failAndRepairThePreferredHost();

        pool.switchOver(h1);

        requireService(h1, 2);
        requireTermsAfterALongTime(3);
        assertThat(h1.client.delivered().failedTerm()).isEmpty();
    }

    @Test
    void aHostThatHasFailedRemainsACandidateForAFailover() {
        failAndRepairThePreferredHost();

        inject(GroupFault.NO_CLUSTER, 0, h2, h3);

        requireService(h1, 12);
    }

    private void failAndRepairThePreferredHost() {
        inject(GroupFault.SERVICE_DIES, 0, h1);
        requireService(h2, 4);
        h1.faults.clear();
        requireTermsAfterALongTime(2);
        assertThat(h1.client.delivered().failedTerm()).hasValue("web has ended: status 1");
    }

    @Test
    void afterALostLinkTheFailbackNeedsAGoodTermButNoRestart() {
        inject(GroupFault.ETH0_DOWN, 10, h1);
        h1.faults.clear();

        requireService(h2, 30);
        requireService(h1, 600);
    }

    @Test
    void aLateErrorOfAnEarlierStartIsIgnored() {
        inject(GroupFault.START_HANGS, 0, h2);
        inject(GroupFault.NO_CLUSTER, 15, h1, h3);
        inject(GroupFault.NO_CLUSTER, 15, h2);
        h2.faults.clear();

        requireTermsAfterALongTime(3);
        requireService(h2, 0);
        assertThat(h2.lateErrors).isEqualTo(1);
    }

    @Test
    void theEndOfTheFirstMemberMovesTheGroupToo() {
        inject(GroupFault.DATABASE_DIES, 0, h1);

        requireService(h2, 4);
        assertThat(h1.client.delivered().failedTerm()).hasValue("db has ended: status 1");
    }

    @Test
    void forcedWorkStaysUntilItsHostKnowsOfAPrimary() {
        inject(GroupFault.NO_CLUSTER, 10, h2);
        h2.forceStart();
        pool.pass(LONG);
        assertThat(h2.runsWithoutLease()).isTrue();

        h2.faults.clear();
        pool.pass(Duration.ofSeconds(2)); // One step, and the backstop.

        assertThat(h2.runsWithoutLease()).isFalse();
        assertThat(h2.client.delivered().strayWork().orElseThrow()).endsWith("while h1 was primary");
        assertThat(h2.wasStopPlanned).isFalse();
    }

    @Test
    void theEndOfAForcedStartIsAPlannedStopIfNoOtherHostIsPrimary() {
        inject(GroupFault.NO_CLUSTER, 30, h1, h2, h3);
        h1.forceStart();

        h1.faults.clear();
        pool.pass(Duration.ofSeconds(30));

        requireService(h1, 0);
        assertThat(h1.wasStopPlanned).isTrue();
    }

    @Test
    void aWorkerThatGivesUpWithStatus0GivesWayWithoutAFailedTerm() {
        h1.givesUp = true;

        requireService(h2, 100);
        requireTermsAfterALongTime(2);
        assertThat(pool.failedTerms).isZero();
    }

    @Test
    void aWorkerThatGivesUpIsNotStoppedWithoutASuccessor() {
        inject(GroupFault.NO_CLUSTER, 30, h2, h3);
        h1.givesUp = true;

        requireTermsAfterALongTime(1);
        assertThat(h1.client.delivered().partsDown()).singleElement().asString().contains("--accept short-runs=web");

        h1.givesUp = false;
        pool.pass(Duration.ofSeconds(7));
        assertThat(h1.claimsToRun()).isTrue();
    }

    @Test
    void aLivenessCheckThatCannotRunIsReportedAndStopsNothing() {
        h1.breakLivenessCheck();

        requireTermsAfterALongTime(1);
        assertThat(h1.client.delivered().partsDown()).containsExactly("the check can't be run");
    }

    @Test
    void aCrashingContainerIsReportedAndMovesNothing() {
        inject(GroupFault.CONTAINER_CRASHES, 0, h2);
        inject(GroupFault.NO_CLUSTER, 0, h1);

        requireTermsAfterALongTime(2);
        assertThat(h2.client.delivered().partsDown()).containsExactly("a container crashes");
        assertThat(h2.claimsToRun()).isFalse();
    }

    @Test
    void anIdleServiceIsAskedOnceAMinuteAndItsCrashesAreStillSeen() {
        h1.questions = 0;
        pool.pass(LONG);
        assertThat(h1.questions).as("for two members").isEqualTo(20);

        for (int crash = 0; crash < 3; crash++) {
            h1.crashService();
            pool.pass(Duration.ofSeconds(1));
        }

        requireService(h2, 7);
    }

    @Test
    void anIdleHostIsInspectedOnceAMinuteAndARepairIsSeenSooner() {
        h2.inspections = 0;
        pool.pass(LONG);
        assertThat(h2.inspections).isEqualTo(10);

        inject(GroupFault.START_IS_REFUSED, 62, h2);
        assertThat(h2.client.delivered().refusal()).hasValue("no gate");
        h2.faults.clear();
        pool.pass(Duration.ofSeconds(22));

        assertThat(h2.client.delivered().refusal()).isEmpty();
    }

    @Test
    void idleHostsRestAndMostOfTheirInspectionsAreRoutine() {
        for (SimulatedGroupHost host : List.of(h1, h2)) {
            host.steps = 0;
            host.inspections = 0;
            host.routineInspections = 0;
        }

        pool.pass(Duration.ofMinutes(30));

        assertThat(h1.steps).as("for the inspection and two questions").isLessThanOrEqualTo(30 * 6);
        assertThat(h2.steps).isLessThanOrEqualTo(30 * 2);
        assertThat(h2.inspections - h2.routineInspections).isBetween(1, 2);
    }

    private void inject(GroupFault fault, int seconds, SimulatedGroupHost... hosts) {
        Stream.of(hosts).forEach(host -> host.faults.add(fault));
        pool.pass(Duration.ofSeconds(seconds));
    }

    private void requireService(SimulatedGroupHost host, int seconds) {
        pool.require(
                pool.passUntil(Duration.ofSeconds(seconds), host::serves),
                host.id + " serves within " + seconds + " s");
    }

    private void requireTermsAfterALongTime(int terms) {
        pool.pass(LONG);
        pool.require(pool.terms == terms, "there were " + terms + " terms");
    }
}
