package dev.coordinator.host.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.host.group.BrokenHost.Breakage;
import dev.coordinator.host.group.PoolSetup.HostRank;
import dev.coordinator.lease.RulesVersion;
import dev.coordinator.testing.SearchDepth;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Guarantee 11 for groups: if the terms of k hosts fail within {@code flap_window}, a healthy one is primary after at most k + 1
 * failed terms. A seed chooses the hosts that stay broken, how and when each fails, and priorities, sites and failback.
 */
@Tag("search")
final class BrokenHostsSearchTest {

    private static final RulesVersion LATEST = RulesVersion.of(RulesVersion.latestNumber());

    /** With the time to notice the failure, that is within the default {@code flap_window}. */
    private static final Duration LONGEST_TIME_TO_FAIL = Duration.ofMinutes(6);

    /** Enough for more failed terms than the guarantee permits. */
    private static final Duration RUN = Duration.ofHours(1);

    /** Each further one begins with a failback. */
    private static final int ROUNDS = 10;

    private static final List<Breakage> CRASHES = List.of(Breakage.COORDCTL_IS_KILLED);
    private static final List<Breakage> REPORTED_FAILURES =
            List.of(Breakage.START_FAILS, Breakage.START_HANGS, Breakage.SERVICE_ENDS, Breakage.LIVENESS_CHECK_FAILS);

    static IntStream seeds() {
        return IntStream.rangeClosed(1, SearchDepth.times(24));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aHealthyHostIsPrimaryAfterAtMostOneFailedTermMoreThanThereAreBrokenHosts(int seed) {
        SimulatedPool pool = poolOf(seed, LATEST);

        pool.require(!starves(pool, List.of(Breakage.values())), "guarantee 11");
    }

    @Test
    void withVersion8OfTheRulesTheSearchFindsBrokenHostsThatTakeTurns() {
        assertThat(anySeed(pool -> starves(pool, REPORTED_FAILURES))).isTrue();
    }

    @Test
    void withVersion8OfTheRulesTheSearchFindsAFavouriteThatKeepsCrashing() {
        assertThat(anySeed(pool -> starves(pool, CRASHES))).isTrue();
    }

    private static boolean anySeed(Predicate<SimulatedPool> outcome) {
        return seeds().mapToObj(seed -> poolOf(seed, RulesVersion.V8)).anyMatch(outcome);
    }

    private static SimulatedPool poolOf(int seed, RulesVersion rules) {
        Random random = new Random(new Random(seed).nextLong());
        List<HostRank> hosts = Stream.generate(() -> new HostRank(random.nextInt(3), random.nextBoolean() ? "a" : "b"))
                .limit(2 + random.nextInt(4))
                .toList();
        Duration ttl = Duration.ofSeconds(List.of(5, 10, 120).get(random.nextInt(3)));
        return new SimulatedPool(
                random, new PoolSetup(rules, ttl, random.nextBoolean(), Optional.of(Duration.ofMinutes(1)), hosts));
    }

    private static boolean starves(SimulatedPool pool, List<Breakage> breakages) {
        pool.require(pool.passUntil(Duration.ofMinutes(5), () -> pool.primary().isPresent()), "the pool begins");
        pool.pass(Duration.ofMinutes(pool.random.nextInt(15)));
        List<SimulatedGroupHost> hosts = new ArrayList<>(pool.hosts);
        Collections.shuffle(hosts, pool.random);
        Collections.swap(hosts, 0, hosts.indexOf(pool.primary().orElseThrow()));
        int count = 1 + pool.random.nextInt(hosts.size() - 1);
        List<BrokenHost> broken = hosts.subList(0, count).stream()
                .map(host -> breakHost(pool, host, breakages))
                .toList();
        List<SimulatedGroupHost> healthy = hosts.subList(count, hosts.size());
        pool.note("broken: " + broken);
        hosts.get(0).crashGroup();
        return !reachesHealthyHost(pool, broken, healthy);
    }

    /**
     * A failback keeps its own rules. It may return to a host that has crashed, and may end the term of another broken host before
     * that has failed. So the count begins again with each failback.
     */
    private static boolean reachesHealthyHost(
            SimulatedPool pool, List<BrokenHost> broken, List<SimulatedGroupHost> healthy) {
        for (int round = 0; round < ROUNDS; round++) {
            pool.failedTerms = 0;
            pool.failbacks = 0;
            Duration end = pool.now.plus(RUN);
            while (pool.failbacks == 0 && pool.now.compareTo(end) < 0) {
                broken.forEach(BrokenHost::tick);
                pool.tick();
                if (pool.failedTerms > broken.size() + 1) {
                    return false;
                }
            }
            if (pool.failbacks == 0) {
                return healthy.stream().anyMatch(SimulatedGroupHost::serves);
            }
        }
        return true;
    }

    /** Short times are as likely as long ones. */
    private static BrokenHost breakHost(SimulatedPool pool, SimulatedGroupHost host, List<Breakage> breakages) {
        double seconds = Math.pow((double) LONGEST_TIME_TO_FAIL.toSeconds(), pool.random.nextDouble());
        return new BrokenHost(
                pool, host, breakages.get(pool.random.nextInt(breakages.size())), Duration.ofSeconds((long) seconds));
    }
}
