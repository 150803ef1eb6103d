package dev.coordinator.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.cli.CliRunner;
import dev.coordinator.system.faults.check.Event.CheckIn;
import dev.coordinator.v1.ListenerCertificate;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** What operators do to a running cluster. */
final class Procedures {

    private Procedures() {}

    /** Runs a command of coordctl until it succeeds. All commands on a cluster may be repeated. */
    static void operate(CliRunner coordctl, String... arguments) {
        Threads.awaiting("coordctl " + String.join(" ", arguments))
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> {
                    CliRunner.Result result = coordctl.run(arguments);
                    FaultDriver.log(result.toString());
                    return result.status() == 0;
                });
    }

    static AutoCloseable reloadCertificates(Stage stage) {
        List<List<Long>> before =
                stage.all.stream().map(node -> loadTimes(stage, node)).toList();
        stage.all.forEach(stage.nodes::renew);
        for (int node : stage.all) {
            assertThat(before.get(node)).as("certificates of n%d", node).isNotEmpty();
            Threads.waitFor(
                    "new certificates of n" + node,
                    () -> loadTimes(stage, node).stream().noneMatch(before.get(node)::contains));
        }
        return Fault.NOTHING;
    }

    private static List<Long> loadTimes(Stage stage, int node) {
        return stage.status(node).getCertificatesList().stream()
                .map(ListenerCertificate::getLoadedMs)
                .toList();
    }

    static AutoCloseable transferLeadership(Stage stage) {
        List<Integer> order = stage.leaderFirst();
        long term = stage.status(order.get(0)).getTerm();
        stage.operate("cluster", "transfer-leader");
        Threads.waitFor("a new term", () -> stage.status(order.get(1)).getTerm() > term);
        return Fault.NOTHING;
    }

    /** The removed node keeps running while the fault lasts. */
    static AutoCloseable removeAndAdd(Stage stage) {
        List<Integer> order = stage.leaderFirst();
        int victim = order.get(0);
        stage.impair(List.of(victim));
        stage.operate("cluster", "remove", "n" + victim, "--wait-for", "30s");
        awaitNodes(stage, order.get(1), stage.all.size() - 1);
        return () -> {
            stage.nodes.process(victim).stop();
            rejoin(stage, victim, "add");
            awaitNodes(stage, order.get(1), stage.all.size());
        };
    }

    private static void awaitNodes(Stage stage, int asked, int count) {
        Threads.waitFor(count + " nodes", () -> stage.status(asked).getNodesCount() == count);
    }

    /** Makes a stopped node a new voter without data, by a command of {@code coordctl cluster}. */
    static void rejoin(Stage stage, int node, String... command) throws IOException, InterruptedException {
        DiskFaults.empty(stage, node);
        stage.nodes.prepareToJoin(node);
        stage.nodes.startAgain(node);
        assertThat(stage.status(node).getWaitingToBeAdded())
                .as("n%d waits to be added", node)
                .isTrue();
        List<String> arguments = new ArrayList<>(List.of("cluster"));
        arguments.addAll(List.of(command));
        arguments.addAll(List.of(
                "n" + node, "--api", stage.nodes.api(node), "--raft", stage.nodes.raft(node), "--wait-for", "30s"));
        stage.operate(arguments.toArray(String[]::new));
    }

    static AutoCloseable roll(Stage stage) throws InterruptedException {
        return roll(stage, stage.leaderFirst(), stage.testedRelease);
    }

    static AutoCloseable upgradeLeader(Stage stage) throws InterruptedException {
        return roll(stage, List.of(stage.leader()), stage.testedRelease);
    }

    static AutoCloseable rollBack(Stage stage) throws InterruptedException {
        return roll(stage, stage.leaderFirst(), Stage.earlierRelease());
    }

    private static AutoCloseable roll(Stage stage, List<Integer> order, Path release) throws InterruptedException {
        for (int node : order) {
            String libraries = librariesOf(stage, node);
            stage.impair(List.of(node));
            assertThat(stage.nodes.process(node).stop())
                    .as("status of n%d", node)
                    .isEqualTo(Stage.STOPPED);
            Path before = stage.releases.set(node, release);
            stage.recover();
            assertThat(librariesOf(stage, node).equals(libraries))
                    .as("whether n%d still runs %s", node, libraries)
                    .isEqualTo(before.equals(release));
        }
        return Fault.NOTHING;
    }

    /** Until the next release, a build has the version of the last one. So only its class path tells the two apart. */
    private static String librariesOf(Stage stage, int node) {
        return Stream.of(stage.nodes.process(node).handle().info().arguments().orElseThrow())
                .dropWhile(argument -> !argument.equals("-cp"))
                .skip(1)
                .findFirst()
                .orElseThrow();
    }

    /** If the earlier release has the newest rules, the command must succeed and leave them as they are. */
    static AutoCloseable finalizeUpgrade(Stage stage) {
        long newest = stage.status(0).getNewestRulesVersion();
        stage.operate("cluster", "finalize-upgrade");
        Threads.waitFor("the newest rules", () -> stage.status(0).getRulesVersion() == newest);
        return Fault.NOTHING;
    }

    static AutoCloseable leadFromEachNode(Stage stage) {
        for (int leader : stage.all) {
            stage.operate("cluster", "transfer-leader", "--to", "n" + leader);
            stage.recover();
            long from = System.nanoTime();
            Threads.pause(stage.duration());
            assertThat(stage.leader()).isEqualTo(leader);
            for (int node : stage.all) {
                List<Duration> times = stage.history.all(CheckIn.class).stream()
                        .filter(each ->
                                each.pool().equals(Probes.register(node)) && each.sent() > from && each.isAnswered())
                        .map(each -> Duration.ofNanos(each.received() - each.sent()))
                        .sorted()
                        .toList();
                stage.note(
                        "check-ins at n%d while n%d leads: %s".formatted(node, leader, FaultDriver.percentiles(times)));
            }
        }
        return Fault.NOTHING;
    }
}
