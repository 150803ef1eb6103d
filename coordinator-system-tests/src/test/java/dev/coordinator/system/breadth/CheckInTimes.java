package dev.coordinator.system.breadth;

import static dev.coordinator.system.breadth.BreadthTable.count;

import com.google.common.collect.Maps;
import dev.coordinator.system.breadth.BreadthTable.Row;
import dev.coordinator.system.harness.ClusterFixture;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.TestNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/** Check-ins and checkpoints at a follower of three nodes. Each caller has a connection, and one request at a time. */
record CheckInTimes(BreadthTable table, DrawnInputs inputs) {

    private static final int RENEWALS = 5;

    /** @param rounds grants and writes of each caller */
    private record Size(int callers, int labels, int checkpoints, int rounds) {}

    private static final Size SMALL = new Size(1, 0, 1, 50);
    private static final Size LARGE = new Size(64, 16, 32, 10);

    /** With their names, 32 values of this length nearly fill the 4,096 bytes of a pool. */
    private static final int VALUE_LENGTH = 110;

    void measure(Path folder) throws Exception {
        try (ClusterFixture cluster =
                new ClusterFixture(folder, ClusterSpec.nodes(3).withSteadyLeader())) {
            TestNode follower = cluster.nodes().node((cluster.nodes().awaitLeader() + 1) % 3);
            for (ApiInterface via : ApiInterface.allOf(cluster, follower)) {
                BreadthTable warmUp = new BreadthTable();
                measure(warmUp, via, SMALL);
                measure(table, via, SMALL);
                measure(table, via, LARGE);
            }
        }
    }

    private void measure(BreadthTable into, ApiInterface via, Size size) throws Exception {
        String callers = count(size.callers(), "caller") + ", ";
        Row grants = into.row("first check-in", via.name(), callers + count(size.labels(), "label"));
        Row renewals = into.row("renewal", via.name(), callers + count(size.labels(), "label"));
        Row writes = into.row("checkpoint write", via.name(), callers + count(size.checkpoints(), "value"));
        List<Callable<Void>> work = new ArrayList<>();
        for (int caller = 0; caller < size.callers(); caller++) {
            List<String> pools = inputs.pools(inputs.letters(12), size.rounds());
            Map<String, String> labels = inputs.values(size.labels(), 40);
            Map<String, String> values = inputs.values(size.checkpoints(), VALUE_LENGTH);
            work.add(() -> {
                try (ApiConnection connection = via.connect()) {
                    List<TimedPrimary> primaries = pools.stream()
                            .map(pool -> new TimedPrimary(connection, pool, labels))
                            .toList();
                    for (TimedPrimary primary : primaries) {
                        primary.checkIn(grants);
                    }
                    for (int round = 0; round < size.rounds(); round++) {
                        String mark = Integer.toString(round);
                        primaries
                                .get(0)
                                .writeCheckpoints(
                                        writes,
                                        Maps.transformValues(values, value -> mark + value.substring(mark.length())));
                    }
                    for (int round = 0; round < RENEWALS; round++) {
                        primaries.get(0).checkIn(renewals);
                    }
                }
                return null;
            });
        }
        Concurrently.run(work);
    }
}
