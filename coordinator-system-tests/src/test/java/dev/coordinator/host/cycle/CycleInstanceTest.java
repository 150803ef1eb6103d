package dev.coordinator.host.cycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.host.cycle.CycleInstance.RoleNotice;
import dev.coordinator.host.cycle.SimulatedCycleCluster.Fault;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.Operation;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Programs, their agents and the real lease rules in simulated time. After every step of the clock, at most one program
 * may be working.
 */
final class CycleInstanceTest {

    private static final long TTL = 30_000;
    private static final long PACE = 10_000;

    private final List<Program> programs = new ArrayList<>();
    private final List<String> messages = new ArrayList<>();
    private SimulatedCycleCluster cluster = new SimulatedCycleCluster(TTL, TTL / 3);
    private long pace = PACE;
    private long stopMillis = Long.MAX_VALUE;
    private final Program a = new Program("a");
    private final Program b = new Program("b");
    private final Program c = new Program("c");

    static Stream<Arguments> paces() {
        return Stream.of(10_000L, 15_000L, 30_000L)
                .flatMap(pace -> Stream.of(2 * pace, 3 * pace, 10 * pace)
                        .flatMap(ttl -> Stream.of(1_000L, pace / 2, ttl / 3)
                                .map(interval -> Arguments.of(pace, ttl, interval))));
    }

    @ParameterizedTest
    @MethodSource("paces")
    void everyPaceWorksWithADeadlineOfTwiceThatPace(long pace, long ttl, long interval) {
        this.pace = pace;
        cluster = new SimulatedCycleCluster(ttl, interval);
        start();
        c.priority = 5;
        runWhile(3 * ttl, a::isWorking);

        a.kill();
        runUntil(ttl + pace + 1_000, c::isWorking);
        runWhile(2 * ttl, c::isWorking);

        cluster.operate(switchoverTo(b));
        runUntil(2 * pace + ttl / 10 + 1_000, b::isWorking);
        runWhile(2 * ttl, b::isWorking);
    }

    @Test
    void unelectablePrimaryIsReplacedWellBeforeItsDeadline() {
        pace = 2_000;
        start();

        a.electable = false;

        runUntil(2 * pace + TTL / 10, () -> b.isWorking() || c.isWorking());
    }

    @ParameterizedTest
    @ValueSource(strings = {"switchover", "cordon", "failover", "evict", "unelectable"})
    void leaseStaysWhileAProgramMissesItsResponses(String move) {
        start();
        a.losesResponses = true;

        switch (move) {
            case "switchover" -> cluster.operate(switchoverTo(b));
            case "cordon" -> cluster.operate(new Operation.Cordon(a.id(), OptionalLong.empty()));
            case "failover" -> cluster.operate(new Operation.Failover(Optional.of(b.id()), false));
            case "evict" -> cluster.operate(new Operation.Evict(a.id(), Optional.empty()));
            default -> a.electable = false;
        }

        runWhile(TTL * 8 / 10 - PACE, a::isWorking);
        runUntil(TTL + PACE, () -> b.isWorking() || c.isWorking());
    }

    @Test
    void restartedAgentDoesNotNameItsProgramWhileTheOldLeaseLasts() {
        start();

        a.restartAgent();

        assertThat(a.request().primary()).isEmpty();
        assertThat(b.request().primary()).contains("a");
        runUntil(TTL + PACE, this::anyWorks);
    }

    @Test
    void restartedAgentThatHearsUnelectableReleasesNothing() {
        start();
        a.losesResponses = true;
        a.electable = false;

        a.restartAgent();

        runWhile(TTL * 8 / 10 - PACE, a::isWorking);
        runUntil(TTL + PACE, () -> b.isWorking() || c.isWorking());
    }

    @Test
    void restartedProgramContinuesUnderTheSameLease() {
        start();
        a.kill();
        run(PACE);

        a.restart();

        runUntil(100, a::isWorking);
    }

    @Test
    void laterOfTwoAgentsWithOneIdStaysAndTheOtherReturnsAfterIt() {
        start();
        b.kill();
        c.kill();
        Program twin = new Program("a");
        twin.start(0);

        runUntil(3 * TTL, twin::isWorking);
        runWhile(3 * TTL, twin::isWorking);
        assertThat(messages).singleElement().asString().contains("another process has replaced this one");

        twin.kill();
        runUntil(3 * TTL, a::isWorking);
    }

    @Test
    void slowRenewalNamesNoProgram() {
        start();
        cluster.faults = () -> Fault.RESPONSE_SLOW;

        assertThatThrownBy(a::request).hasMessageContaining("the program could work beyond its end");
    }

    @Test
    void shortOutageOfTheClusterFailsNoCheckIn() {
        start();
        long end = cluster.millis() + 3_000;
        cluster.faults = () -> cluster.millis() < end ? Fault.REQUEST_LOST : Fault.NONE;

        assertThat(a.request().primary()).contains("a");
    }

    @Test
    void responseProvesNoStopIfOneThatNamesTheProgramMayBeReadAfterIt() {
        start();
        a.nextAt = Long.MAX_VALUE;
        RoleNotice naming = a.request();
        cluster.operate(switchoverTo(b));

        a.read(a.request());
        a.read(naming);

        runWhile(TTL * 8 / 10, a::isWorking);
    }

    @Test
    void responseThatNamesTheProgramMayBeReadAfterTheAgentHasGivenUpOnIt() {
        start();
        a.nextAt = Long.MAX_VALUE;
        RoleNotice naming = a.request();
        run(5_000);
        naming.onEnd().accept(() -> false);
        cluster.operate(switchoverTo(b));

        a.read(a.request());
        a.worksUntil = cluster.millis() + TTL * 7 / 10;

        runWhile(TTL * 6 / 10, a::isWorking);
    }

    @Test
    void replacedAgentKeepsTheLeaseWhileItsProgramMayWork() {
        pace = 2_000;
        start();
        a.losesResponses = true;
        Program twin = new Program("a");
        twin.start(0);
        run(2 * pace);

        a.electable = false;

        runWhile(TTL / 2, a::isWorking);
        runUntil(TTL, () -> twin.isWorking() || b.isWorking() || c.isWorking());
    }

    @Test
    void replacedAgentThatMayNotReadReturnsWhenThePoolHasNoPrimary() {
        cluster.mayRead = false;
        start();
        b.kill();
        c.kill();
        Program twin = new Program("a");
        twin.start(0);
        runUntil(3 * TTL, twin::isWorking);
        runWhile(5 * TTL, twin::isWorking);

        twin.kill();

        runUntil(6 * TTL, a::isWorking);
    }

    @Test
    void failuresThatPassAreRetried() {
        assertThat(Stream.of(Status.UNAVAILABLE, Status.RESOURCE_EXHAUSTED, Status.DEADLINE_EXCEEDED))
                .allMatch(
                        status -> CycleException.of(status.asRuntimeException()).isTransient());
    }

    @Test
    void responseProvesNoStopAfterTheProgramWasNamedAgain() {
        start();
        a.nextAt = Long.MAX_VALUE;
        cluster.operate(switchoverTo(b));
        RoleNotice denial = a.request();
        cluster.operate(new Operation.CallOff());
        a.read(a.request());
        cluster.operate(switchoverTo(b));

        denial.onEnd().accept(() -> true);
        a.request().onEnd().accept(() -> false);

        runWhile(TTL * 8 / 10, a::isWorking);
    }

    @Test
    void delayedReleaseEndsNoLeaseAfterTheProgramWasNamedAgain() {
        start();
        a.nextAt = Long.MAX_VALUE;
        cluster.operate(switchoverTo(b));
        a.read(a.request());
        cluster.faults = () -> Fault.REQUEST_DELAYED;
        cluster.sleep(TTL / 10);
        a.agent.runDue();
        cluster.faults = () -> Fault.NONE;
        cluster.operate(new Operation.CallOff());
        a.read(a.request());

        cluster.applyDelayed();

        runWhile(TTL * 8 / 10, a::isWorking);
    }

    @Test
    void leaseThatADeadProgramNeverLearnedOfIsReleasedEarly() {
        start();
        b.kill();

        cluster.operate(switchoverTo(b));

        runUntil(PACE + TTL / 10, () -> !a.isWorking());
        runUntil(TTL * 6 / 10 + PACE, this::anyWorks);
    }

    @Test
    void switchoverFitsIntoTheDrainTimeoutWithALongDeadline() {
        cluster = new SimulatedCycleCluster(3_600_000, 30_000);
        stopMillis = 10_000;
        start();

        cluster.operate(switchoverTo(b));

        runUntil(60_000, b::isWorking);
    }

    @Test
    void permissionToCheckInIsEnough() {
        cluster.mayRead = false;
        start();

        cluster.operate(switchoverTo(b));

        runUntil(2 * PACE + TTL / 10 + 1_000, b::isWorking);
    }

    @Test
    void deadlineBelowCyclesMinimumIsReported() {
        cluster = new SimulatedCycleCluster(9_000, 3_000);
        pace = 3_000;

        start();

        assertThat(messages).hasSize(3).allMatch(message -> message.contains("lease_ttl is 9s"));
    }

    static IntStream seeds() {
        return IntStream.range(0, 100);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void randomFaultsNeverYieldTwoPrimariesAndEndWithOne(int seed) {
        Random random = new Random(seed);
        pace = TTL / (2 + random.nextInt(8));
        cluster.mayRead = random.nextInt(4) > 0;
        start();
        cluster.faults = () -> random.nextInt(4) == 0 ? List.of(Fault.values()).get(random.nextInt(5)) : Fault.NONE;
        for (int i = 0; i < 150; i++) {
            disturb(programs.get(random.nextInt(3)), random.nextInt(14));
            run(random.nextInt((int) pace));
        }

        cluster.faults = () -> Fault.NONE;
        for (Program program : programs) {
            disturb(program, 0);
        }
        run(5 * TTL);
        runWhile(TTL, this::anyWorks);
    }

    private void disturb(Program program, int how) {
        switch (how) {
            case 0, 1, 2, 3 -> {
                program.losesResponses = false;
                program.electable = true;
                program.nextAt = Math.min(program.nextAt, cluster.millis() + pace);
                cluster.operate(new Operation.Uncordon(program.id()));
            }
            case 4 -> program.losesResponses = true;
            case 5 -> program.electable = false;
            case 6 -> program.restartAgent();
            case 7 -> program.kill();
            case 8 -> program.restart();
            case 9 -> cluster.operate(switchoverTo(program));
            case 10 -> cluster.operate(new Operation.Cordon(program.id(), OptionalLong.empty()));
            case 11 -> cluster.operate(new Operation.Evict(program.id(), Optional.empty()));
            case 12 -> cluster.operate(new Operation.CallOff());
            default -> cluster.applyDelayed();
        }
    }

    /** Starts three programs at different phases of their pace. The first one is primary. */
    private void start() {
        cluster.onStep = () -> assertThat(programs.stream().filter(Program::isWorking))
                .as("working at %d", cluster.millis())
                .hasSizeLessThan(2);
        a.start(0);
        b.start(pace / 3);
        c.start(2 * pace / 3);
        run(2 * pace + 200);
        assertThat(a.isWorking()).isTrue();
    }

    private static Operation switchoverTo(Program program) {
        return new Operation.Switchover(Optional.of(program.id()));
    }

    private boolean anyWorks() {
        return programs.stream().anyMatch(Program::isWorking);
    }

    private void run(long millis) {
        runWhile(millis, () -> true);
    }

    private void runWhile(long millis, BooleanSupplier condition) {
        long end = cluster.millis() + millis;
        while (cluster.millis() < end) {
            assertThat(condition.getAsBoolean()).as("at %d", cluster.millis()).isTrue();
            step();
        }
    }

    private void runUntil(long maxMillis, BooleanSupplier condition) {
        long end = cluster.millis() + maxMillis;
        while (!condition.getAsBoolean()) {
            assertThat(cluster.millis()).as("the time").isLessThanOrEqualTo(end);
            step();
        }
    }

    private void step() {
        programs.forEach(Program::step);
        cluster.sleep(100);
    }

    /** Program with its agent. It needs a twentieth of the TTL to stop. */
    private final class Program {

        private final String name;
        private CycleInstance agent;
        private long nextAt;
        private long worksUntil;
        private boolean electable = true;
        private int priority;
        private boolean losesResponses;

        Program(String name) {
            this.name = name;
            this.agent = newAgent();
        }

        void start(long delay) {
            nextAt = cluster.millis() + delay;
            restartAgent();
            programs.add(this);
        }

        InstanceId id() {
            return InstanceId.of(name);
        }

        void restartAgent() {
            agent = newAgent();
        }

        private CycleInstance newAgent() {
            return new CycleInstance(cluster.time, 0, cluster.identify(name), cluster, messages::add);
        }

        void kill() {
            worksUntil = 0;
            nextAt = Long.MAX_VALUE;
        }

        void restart() {
            worksUntil = 0;
            nextAt = cluster.millis();
        }

        boolean isWorking() {
            return cluster.millis() < worksUntil;
        }

        void step() {
            if (agent.isDue()) {
                agent.runDue();
            }
            if (cluster.millis() >= nextAt) {
                nextAt = cluster.millis() + pace;
                try {
                    RoleNotice notice = request();
                    if (losesResponses) {
                        notice.onEnd().accept(() -> false);
                    } else {
                        read(notice);
                    }
                } catch (CycleException failure) {
                    assertThat(failure.status()).isEqualTo(503);
                }
            }
        }

        RoleNotice request() {
            return agent.checkIn(new CycleReport(name, electable, priority), cluster.time.nanoTime());
        }

        void read(RoleNotice notice) {
            long stopped = cluster.millis() + Math.min(stopMillis, cluster.ttl / 20);
            worksUntil = notice.primary().equals(Optional.of(name))
                    ? stopped + cluster.ttl * 8 / 10
                    : Math.min(worksUntil, stopped);
            notice.onEnd().accept(() -> true);
        }

        @Override
        public String toString() {
            return name;
        }
    }
}
