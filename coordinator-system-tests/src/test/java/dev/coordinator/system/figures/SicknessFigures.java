package dev.coordinator.system.figures;

import static org.awaitility.Awaitility.await;

import dev.coordinator.system.faults.SickCluster;
import dev.coordinator.system.faults.Sickness;
import dev.coordinator.system.harness.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Benchmark of a cluster with one sick node: the longest time without an answered check-in. Prints the times and asserts
 * nothing. {@code -Dsickness=HUNG_DISK} selects one kind.
 */
@Tag("figures")
final class SicknessFigures {

    private static final Duration OBSERVED = Duration.ofSeconds(Integer.getInteger("sickness.seconds", 12));

    @TempDir
    Path folder;

    static Stream<Arguments> cases() {
        return Stream.of(Sickness.values())
                .filter(sickness -> sickness.name().matches(System.getProperty("sickness", ".*")))
                .flatMap(sickness -> Stream.of(Arguments.of(sickness, true), Arguments.of(sickness, false)));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void longestTimeWithoutACheckIn(Sickness sickness, boolean onLeader) throws Exception {
        SickCluster cluster = new SickCluster(folder);
        try {
            IntStream.range(0, 3).forEach(node -> cluster.awaitCheckIns(node, 200));
            int sick = (cluster.nodes().awaitLeader() + (onLeader ? 0 : 1)) % 3;
            IntStream.range(0, 3).forEach(node -> cluster.probe(node).reset());

            cluster.infect(sick, sickness);
            await().pollDelay(OBSERVED).atMost(OBSERVED.multipliedBy(2)).until(() -> true);

            ServerProcess process = cluster.nodes().process(sick);
            System.out.printf(
                    "FIGURE %s on %s: %d ms without a check-in at a healthy node; slowest response of the sick node %d ms; it %s%n",
                    sickness,
                    onLeader ? "the leader" : "a follower",
                    Math.max(
                            cluster.probe((sick + 1) % 3).longestGap().toMillis(),
                            cluster.probe((sick + 2) % 3).longestGap().toMillis()),
                    cluster.probe(sick).slowestResponse().toMillis(),
                    outcome(process));
        } finally {
            cluster.stop();
        }
    }

    private static String outcome(ServerProcess process) throws IOException {
        String stall = Pattern.compile("event=(stalled .*)")
                .matcher(process.output())
                .results()
                .map(found -> "logged " + found.group(1))
                .findFirst()
                .orElse("logged no stall");
        return process.isAlive() ? stall : stall + ", and ended with " + process.exitStatus();
    }
}
