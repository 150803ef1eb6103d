package dev.coordinator.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.cli.bench.CallTimeAgent.Mark;
import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.system.harness.ServerProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Benchmark of the steps of a grant, from the client's call to its response, with mutual TLS and default settings. One grant
 * is under way at a time. It fails if a grant doesn't pass the steps in this order.
 *
 * <p>Run it with {@code -Plong -Drun=grant}
 */
@Tag("grant")
final class GrantStepFigures {

    private static final int WARM_UP_GRANTS = 600;
    private static final int GRANTS = 1_000;

    private static final String SERVER = "dev.coordinator.server.";
    private static final String JRAFT = "com.alipay.sofa.jraft.";
    private static final String APPEND_IN_MEMORY = JRAFT + "storage.impl.LogManagerImpl#appendEntries";
    private static final String APPEND_ON_DISK = SERVER + "raft.TimedLogStorage#appendEntries";

    private enum Place {
        CALLED_NODE,
        LEADER,
        /** The follower that is first. */
        FOLLOWER
    }

    /** A step ends when a node enters a method, or returns from it. */
    private record Step(String name, Place place, String method, boolean isReturn, boolean onlyIfForwarded) {

        static Step until(Place place, String method, String name) {
            return new Step(name, place, method, false, false);
        }

        static Step untilReturn(Place place, String method, String name) {
            return new Step(name, place, method, true, false);
        }

        Step ifForwarded() {
            return new Step(name, place, method, isReturn, true);
        }
    }

    private static final List<Step> STEPS = List.of(
            Step.until(Place.CALLED_NODE, SERVER + "api.checkin.Session#receive", "request to api"),
            Step.until(Place.CALLED_NODE, SERVER + "replication.CommandPipeline#submit", "validation"),
            Step.until(Place.LEADER, SERVER + "replication.PeerMessageHandler#appendForwarded", "forward to raft-peers")
                    .ifForwarded(),
            Step.until(Place.LEADER, APPEND_IN_MEMORY, "entry to JRaft-NodeImpl"),
            Step.until(Place.LEADER, JRAFT + "core.Replicator#continueSending", "hop to raft-group"),
            Step.until(Place.FOLLOWER, APPEND_IN_MEMORY, "entry to raft-in of a follower"),
            Step.until(Place.FOLLOWER, APPEND_ON_DISK, "hop to JRaft-LogManager"),
            Step.untilReturn(Place.FOLLOWER, APPEND_ON_DISK, "write and sync"),
            Step.until(Place.LEADER, JRAFT + "core.FSMCallerImpl#onCommitted", "acknowledgement to the leader"),
            Step.until(Place.LEADER, SERVER + "replication.InFlightBatch#committed", "hop to JRaft-FSMCaller"),
            Step.until(Place.LEADER, SERVER + "replication.InFlightBatch#completed", "lease rules and listeners"),
            Step.until(Place.CALLED_NODE, SERVER + "replication.ForwardedBatch#responded", "result to the follower")
                    .ifForwarded(),
            Step.until(Place.CALLED_NODE, SERVER + "api.checkin.Session#commandDecided", "hops to api"));

    /** A grant as its client has seen it. */
    private record Grant(int node, long began, long ended) {

        long nanos() {
            return ended - began;
        }
    }

    private record Point(int node, String method, boolean isReturn) {}

    private final Map<Point, NavigableSet<Long>> times = new HashMap<>();

    @TempDir
    Path folder;

    private int leader;

    @Test
    void stepsOfAGrant() throws Exception {
        String agent = CallTimeAgent.install(
                folder, STEPS.stream().map(Step::method).distinct().toList());
        NodeCluster nodes = ComparedClusters.ownNodes(ServerProcess.THIS_RELEASE)
                .withJavaOptions(agent)
                .start(folder);
        List<Grant> grants = new ArrayList<>();
        try (AwaitedWrites writes =
                new AwaitedWrites(List.of(nodes.endpoints()), ComparedClusters.credentials(nodes.tls()))) {
            for (int round = 0; round < WARM_UP_GRANTS + GRANTS; round++) {
                long began = AwaitedWrites.afterPause();
                writes.obtainGrant(round);
                grants.add(new Grant(round % 3, began, System.nanoTime()));
            }
            leader = nodes.awaitLeader();
            for (int node = 0; node < 3; node++) {
                stopAndReadTimes(node, nodes.process(node));
            }
        } finally {
            nodes.stop();
        }
        List<Grant> measured = grants.subList(WARM_UP_GRANTS, grants.size());
        print("at the leader", measured, false);
        print("at a follower", measured, true);
    }

    private void stopAndReadTimes(int node, ServerProcess process) throws Exception {
        long id = process.handle().pid();
        process.stop();
        for (Mark mark : CallTimeAgent.marksOf(id, folder)) {
            times.computeIfAbsent(new Point(node, mark.method(), mark.isReturn()), first -> new TreeSet<>())
                    .add(mark.nanos());
        }
    }

    /** Prints means, because only these add up. It leaves out the slowest tenth, which has met other work of the nodes. */
    private void print(String title, List<Grant> all, boolean isForwarded) {
        List<Grant> sorted = all.stream()
                .filter(grant -> isForwarded == (grant.node() != leader))
                .sorted(Comparator.comparingLong(Grant::nanos))
                .toList();
        List<Grant> grants = sorted.subList(0, sorted.size() * 9 / 10);
        long[] reached = grants.stream().mapToLong(Grant::began).toArray();
        for (Step step : STEPS) {
            if (isForwarded || !step.onlyIfForwarded()) {
                long[] nanos = new long[reached.length];
                for (int i = 0; i < reached.length; i++) {
                    nanos[i] = endOf(step, grants.get(i), reached[i]) - reached[i];
                    reached[i] += nanos[i];
                }
                printMean(title, step.name(), LongStream.of(nanos));
            }
        }
        printMean(
                title,
                "response to the client",
                IntStream.range(0, reached.length).mapToLong(i -> grants.get(i).ended() - reached[i]));
        printMean(title, "all", grants.stream().mapToLong(Grant::nanos));
    }

    private long endOf(Step step, Grant grant, long began) {
        IntStream nodes = switch (step.place()) {
            case CALLED_NODE -> IntStream.of(grant.node());
            case LEADER -> IntStream.of(leader);
            case FOLLOWER -> IntStream.range(0, 3).filter(node -> node != leader);
        };
        OptionalLong end = nodes.mapToObj(node -> new Point(node, step.method(), step.isReturn()))
                .flatMap(point -> times.getOrDefault(point, new TreeSet<>()).subSet(began, grant.ended()).stream())
                .mapToLong(Long::longValue)
                .min();
        assertThat(end).as("%s of %s", step, grant).isPresent();
        return end.orElseThrow();
    }

    private static void printMean(String title, String step, LongStream nanos) {
        System.out.printf(
                Locale.ROOT,
                "GRANT %s, %s: %.2f ms%n",
                title,
                step,
                nanos.average().orElseThrow() / 1e6);
    }
}
