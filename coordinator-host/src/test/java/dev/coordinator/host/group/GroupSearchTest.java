package dev.coordinator.host.group;

import dev.coordinator.host.group.GroupEffect.PublishReport;
import dev.coordinator.host.group.SimulatedGroupHost.GroupFault;
import dev.coordinator.testing.SearchDepth;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Seeded faults on three hosts of a group. Nothing is reset between the rounds. */
@Tag("search")
final class GroupSearchTest {

    private static final int ROUNDS = 8;

    /** Two starts may each hang for 11 minutes, and a host that had found no better one stays for up to 10 minutes. */
    private static final Duration RECOVERY = Duration.ofMinutes(40);

    private static final Duration QUIET = Duration.ofMinutes(4);

    private static final List<GroupFault> FAULTS = List.of(GroupFault.values());

    private static final List<GroupFault> HANDICAPS =
            List.of(GroupFault.ETH0_DOWN, GroupFault.ETH1_DOWN, GroupFault.CHECK_FAILS);

    static IntStream seeds() {
        return IntStream.rangeClosed(1, SearchDepth.times(12));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aHealthyHostServesAndStaysOrElseTheOutageIsReported(int seed) {
        PoolSetup setup = PoolSetup.of(Duration.ofSeconds(List.of(5, 10, 120).get(seed % 3)), seed % 2 == 0);
        SimulatedPool pool = new SimulatedPool(
                new Random(seed), seed % 4 < 2 ? setup : setup.withLivenessCheck(Duration.ofMinutes(1)));
        pool.pass(Duration.ofMinutes(1));
        for (int round = 0; round < ROUNDS; round++) {
            for (int count = pool.random.nextInt(5); count >= 0; count--) {
                disturb(pool, pool.hosts.get(pool.random.nextInt(3)));
                pool.pass(Duration.ofMillis(1L << pool.random.nextInt(17)));
            }
            judge(pool);
        }
    }

    private static void disturb(SimulatedPool pool, SimulatedGroupHost host) {
        GroupFault fault = FAULTS.get(pool.random.nextInt(FAULTS.size()));
        if (fault == GroupFault.RESPONDS_WITH_ERRORS && pool.setup.startPeriod().isEmpty()) {
            return; // Nothing could notice it.
        }
        switch (pool.random.nextInt(13)) {
            case 0 -> host.forceStart();
            case 1 -> host.restartCoordctl();
            case 2 -> pool.switchOver(host);
            case 3 -> pool.hosts.forEach(each -> each.faults.add(fault));
            case 4, 5 ->
                pool.hosts.stream().filter(SimulatedGroupHost::hasTerm).forEach(each -> each.faults.add(fault));
            case 6, 7 -> host.faults.add(fault);
            case 8 -> handicapAllAndRestartThePrimary(pool);
            default -> host.faults.clear();
        }
        pool.note(pool.hosts.toString());
    }

    private static void handicapAllAndRestartThePrimary(SimulatedPool pool) {
        for (SimulatedGroupHost host : pool.hosts) {
            host.faults.clear();
            host.faults.add(HANDICAPS.get(pool.random.nextInt(HANDICAPS.size())));
        }
        pool.pass(Duration.ofSeconds(pool.random.nextInt(10)));
        pool.hosts.stream().filter(SimulatedGroupHost::hasTerm).forEach(SimulatedGroupHost::restartCoordctl);
    }

    private static void judge(SimulatedPool pool) {
        boolean hasSettled = awaitQuiet(pool);
        Optional<SimulatedGroupHost> primary = pool.primary();
        if (pool.hosts.stream().anyMatch(host -> host.faults.isEmpty())) {
            pool.require(hasSettled, "a healthy host serves, and the lease stays");
        }
        if (pool.hosts.stream().allMatch(host -> HANDICAPS.containsAll(host.faults))) {
            pool.require(hasSettled && primary.isPresent(), "a handicap alone stops nothing");
        }
        primary.ifPresent(host -> judgeReport(pool, host));
        if (hasSettled && primary.isPresent()) {
            pool.require(
                    pool.hosts.stream().noneMatch(host -> host.runsWithoutLease() && !host.has(GroupFault.NO_CLUSTER)),
                    "forced work stops when the pool has a primary");
        }
    }

    private static boolean awaitQuiet(SimulatedPool pool) {
        boolean canServe = pool.hosts.stream().anyMatch(host -> host.faults.isEmpty());
        for (Duration end = pool.now.plus(RECOVERY); pool.now.compareTo(end) < 0; ) {
            int terms = pool.terms;
            if (!pool.passUntil(QUIET, () -> pool.terms != terms) && (!canServe || isServed(pool))) {
                return true;
            }
        }
        return false;
    }

    /** A crashing container may be unimportant, so it moves nothing. */
    private static boolean isServed(SimulatedPool pool) {
        return pool.hosts.stream()
                .anyMatch(host -> host.serves() || (host.hasTerm() && host.has(GroupFault.CONTAINER_CRASHES)));
    }

    /** The nodes report a pool without a primary themselves. */
    private static void judgeReport(SimulatedPool pool, SimulatedGroupHost primary) {
        pool.passUntil(Duration.ofSeconds(5), () -> !primary.hasTerm());
        if (!primary.hasTerm()) {
            return;
        }
        PublishReport report = primary.client.delivered();
        boolean claimsToRun = primary.claimsToRun();
        if (primary.has(GroupFault.QUESTIONS_HANG) || primary.has(GroupFault.MOUNT_HANGS)) {
            pool.require(
                    pool.passUntil(
                            Duration.ofMinutes(2),
                            () -> !primary.client.delivered().doubts().isEmpty()),
                    "a host that can't see says so");
        } else if (primary.serves()) {
            pool.require(claimsToRun && report.failedTerm().isEmpty(), "a group that serves has no problem");
        } else {
            boolean namesCause =
                    !report.partsDown().isEmpty() || report.failedTerm().isPresent();
            pool.require(!claimsToRun && namesCause, "a group that is down is reported");
        }
    }
}
