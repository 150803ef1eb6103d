package dev.coordinator.system.breadth;

import static dev.coordinator.system.breadth.BreadthTable.count;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Splitter;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.system.harness.ClusterFixture;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * {@code drain} and {@code rebalance} with their default options, and three nodes. Each of four hosts is a Java client.
 * The first host begins with all primaries, and each pool is on two of the others too.
 */
record FleetTimes(BreadthTable table, DrawnInputs inputs) {

    private static final List<String> HOSTS = List.of("h0", "h1", "h2", "h3");
    private static final String DRAINED = "--label=host=h0";
    private static final Logger CLIENT_LOG = Logger.getLogger("dev.coordinator.client");

    void measure(Path folder) throws Exception {
        CLIENT_LOG.setLevel(Level.WARNING);
        try (ClusterFixture cluster = ClusterFixture.withSteadyLeader(folder)) {
            for (String size : Splitter.on(',').split(System.getProperty("breadth.pools", "12,1000,10000"))) {
                measure(cluster, "of-" + size + "-pools", Integer.parseInt(size));
            }
        }
    }

    private void measure(ClusterFixture cluster, String prefix, int count) throws Exception {
        List<Coordinator> clients = HOSTS.stream()
                .map(host -> Coordinator.connect(cluster.nodes().endpointList()))
                .toList();
        try {
            List<Membership> instances = join(clients, inputs.pools(prefix, count));
            TimedCommands commands = TimedCommands.of(cluster);
            String size = count(count, "pool");
            String scope = "--prefix=" + prefix;

            commands.coordctl(table.row("drain --dry-run", "coordctl", size), "drain", DRAINED, scope, "--dry-run");
            assertThat(primaries(instances, count)).containsOnly("h0");

            commands.coordctl(table.row("drain", "coordctl", size + ", all move"), "drain", DRAINED, scope);
            assertThat(primaries(instances, count)).doesNotContain("h0");

            commands.coordctl(table.row("drain --undo", "coordctl", size), "drain", DRAINED, scope, "--undo");
            commands.coordctl(
                    table.row("rebalance", "coordctl", size + ", a quarter moves"), "rebalance", "--by=host", scope);
            assertThat(primaries(instances, count).entrySet())
                    .allMatch(host -> host.getCount() == count / HOSTS.size());
        } finally {
            clients.forEach(Coordinator::close);
        }
    }

    private List<Membership> join(List<Coordinator> clients, List<String> pools) {
        List<Membership> instances = new ArrayList<>();
        pools.forEach(pool -> instances.add(join(clients, 0, pool)));
        await("all primaries").until(() -> instances.stream().allMatch(Membership::isPrimary));
        int others = HOSTS.size() - 1;
        for (int index = 0; index < pools.size(); index++) {
            // The first standby goes round, so that an even spread exists.
            int first = index % others;
            int second = (first + 1 + inputs.below(others - 1)) % others;
            instances.add(join(clients, 1 + first, pools.get(index)));
            instances.add(join(clients, 1 + second, pools.get(index)));
        }
        await("all standbys").until(() -> instances.stream().allMatch(Membership::isRegistered));
        return instances;
    }

    private static Membership join(List<Coordinator> clients, int host, String pool) {
        return clients.get(host).join(Member.of(pool, HOSTS.get(host)).label("host", HOSTS.get(host)));
    }

    /** The hosts of the primaries, as the applications see them, once each pool has one. */
    private static Multiset<String> primaries(List<Membership> instances, int pools) {
        return HashMultiset.create(await("a primary in each pool")
                .until(
                        () -> instances.stream()
                                .filter(Membership::isPrimary)
                                .map(instance -> instance.member().instanceId())
                                .toList(),
                        hosts -> hosts.size() == pools));
    }
}
