package dev.coordinator.host.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.host.group.SimulatedGroupHost.GroupFault;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Written cases for slow and failing starts. Each begins with h1 as primary of a pool without failback. */
final class GroupStartTest {

    /** Of the liveness check. */
    private static final Duration START_PERIOD = Duration.ofMinutes(20);

    private final SimulatedPool pool = new SimulatedPool(
            new Random(1), PoolSetup.of(Duration.ofSeconds(10), false).withLivenessCheck(START_PERIOD));
    private final SimulatedGroupHost h1 = pool.hosts.get(0);
    private final SimulatedGroupHost h2 = pool.hosts.get(1);

    @BeforeEach
    void start() {
        pool.pass(Duration.ofMinutes(1));
        assertThat(h1.claimsToRun()).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"MOUNT_HANGS", "START_HANGS"})
    void aStartThatHangsEndsAMinuteAfterItsTimeout(GroupFault fault) {
        h2.faults.add(fault);
        pool.switchOver(h2);
        pool.pass(SimulatedGroupHost.START_TIMEOUT.plusSeconds(55));
        assertThat(h2.hasTerm()).isTrue();
        assertThat(h2.client.delivered().slowStart()).isPresent();
        // Version 9 of the lease rules reads these words.
        assertThat(h2.client.delivered().partsDown()).containsExactly("the group is still starting after 2m");

        assertThat(pool.passUntil(Duration.ofSeconds(10), h1::serves)).isTrue();

        assertThat(h2.client.delivered().failedTerm().orElseThrow()).contains("has not ended within 10m");
        assertThat(h2.client.delivered().slowStart()).isEmpty();
    }

    @Test
    void aHostWhoseEarlierStartStillHangsFailsAtOnceAndStartsAfterTheRepair() {
        h2.faults.add(GroupFault.MOUNT_HANGS);
        pool.switchOver(h2);
        pool.pass(Duration.ofMinutes(12));
        pool.terms = 0;

        pool.switchOver(h2);
        pool.pass(Duration.ofSeconds(10));
        assertThat(pool.terms).isEqualTo(2);
        assertThat(pool.hosts).filteredOn(SimulatedGroupHost::serves).hasSize(1).doesNotContain(h2);

        h2.faults.clear();
        pool.switchOver(h2);
        assertThat(pool.passUntil(Duration.ofSeconds(3), h2::serves)).isTrue();
    }

    @Test
    void aSlowUnitHasTheTimeThatSystemdAllows() {
        h2.databaseStart = Duration.ofHours(2);

        pool.switchOver(h2);

        assertThat(pool.passUntil(Duration.ofMinutes(121), h2::claimsToRun)).isTrue();
        assertThat(pool.terms).isEqualTo(2);
    }

    @Test
    void aCrashingContainerIsNoSlowStart() {
        h2.faults.add(GroupFault.CONTAINER_CRASHES);
        pool.switchOver(h2);

        pool.pass(Duration.ofMinutes(5));

        assertThat(h2.client.delivered().partsDown()).containsExactly("a container crashes");
        assertThat(h2.client.delivered().slowStart()).isEmpty();
    }

    @Test
    void aGroupRunsOnlyWhenItHasPassedItsCheckAndUntilThenHasNoProblem() {
        h2.faults.add(GroupFault.RESPONDS_WITH_ERRORS);
        pool.switchOver(h2);

        assertThat(pool.passUntil(Duration.ofMinutes(15), h2::claimsToRun)).isFalse();
        assertThat(h2.client.delivered().partsDown()).isEmpty();
        assertThat(h2.client.delivered().slowStart().orElseThrow()).isGreaterThan(START_PERIOD);

        h2.faults.clear();

        assertThat(pool.passUntil(Duration.ofSeconds(11), h2::claimsToRun)).isTrue();
        assertThat(h2.client.delivered().slowStart()).isEmpty();
    }

    @Test
    void aHostForgetsItsFailedTermOnlyWhenItHasPassedItsCheck() {
        h1.faults.add(GroupFault.RESPONDS_WITH_ERRORS);
        assertThat(pool.passUntil(Duration.ofMinutes(1), h2::claimsToRun)).isTrue();

        pool.switchOver(h1);
        pool.pass(Duration.ofMinutes(5));
        assertThat(h1.hasTerm()).isTrue();
        assertThat(h1.client.delivered().failedTerm()).hasValue("the liveness check has failed");

        h1.faults.clear();

        assertThat(pool.passUntil(Duration.ofSeconds(11), h1::claimsToRun)).isTrue();
        assertThat(h1.client.delivered().failedTerm()).isEmpty();
    }

    @Test
    void aCheckThatNeverPassesEndsTheTermAsAFailedStart() {
        h2.faults.add(GroupFault.RESPONDS_WITH_ERRORS);
        pool.switchOver(h2);

        pool.pass(START_PERIOD.plusMinutes(1));

        assertThat(h1.claimsToRun()).isTrue();
        assertThat(h2.client.delivered().startedEpoch()).isZero();
        assertThat(h2.client.delivered().failedTerm()).hasValue("at its last start, the liveness check has failed");
    }

    @Test
    void aProjectHasItsWholeStartTimeoutBeforeTheCheckBegins() {
        h2.startTimeout = Duration.ofHours(1);
        h2.projectStart = Duration.ofMinutes(59);

        pool.switchOver(h2);

        assertThat(pool.passUntil(Duration.ofHours(1), h2::claimsToRun)).isTrue();
        assertThat(pool.terms).isEqualTo(2);
    }
}
