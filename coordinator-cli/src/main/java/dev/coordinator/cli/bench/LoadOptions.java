package dev.coordinator.cli.bench;

import dev.coordinator.cli.cluster.ClusterStatus;
import dev.coordinator.cli.cluster.QuorumStatus;
import dev.coordinator.client.Endpoint;
import dev.coordinator.command.CommonOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import picocli.CommandLine.Option;

/** Options for the amount of load and its target. */
final class LoadOptions {

    private static final int MAX_POOLS = 500_000;
    private static final int MAX_INSTANCES = 1_000;
    private static final int MAX_TOTAL_INSTANCES = 2_000_000;
    private static final int MAX_CONNECTIONS = 1_000;
    private static final int MAX_IN_FLIGHT = 100_000;
    private static final Duration REGISTRATION_BASE = Duration.ofSeconds(30);
    private static final int MIN_REGISTRATIONS_PER_SECOND = 500;

    @Option(
            names = "--pools",
            paramLabel = "N",
            defaultValue = "1000",
            description = "Number of pools. Default: ${DEFAULT-VALUE}.")
    int pools;

    @Option(
            names = "--instances",
            paramLabel = "N",
            defaultValue = "3",
            description = "Number of instances per pool. Default: ${DEFAULT-VALUE}.")
    int instances;

    @Option(
            names = "--in-flight",
            paramLabel = "N",
            defaultValue = "64",
            description = "Maximum number of requests that wait for a response, over all connections. Default: "
                    + "${DEFAULT-VALUE}.")
    int inFlight;

    @Option(
            names = "--connections",
            paramLabel = "N",
            defaultValue = "4",
            description = "Number of connections, among which the instances are divided. Default: ${DEFAULT-VALUE}.")
    int connections;

    @Option(
            names = "--through",
            paramLabel = "NODES",
            defaultValue = "all",
            description = "Nodes to connect to, in turn: all, leader or followers. Default: ${DEFAULT-VALUE}.")
    NodeSelection nodes = NodeSelection.all;

    @Option(
            names = "--among-others",
            description = "Run even if the cluster has other pools. Their instances are affected by the load.")
    boolean amongOthers;

    /** @throws dev.coordinator.command.UsageException when an option is out of range */
    void check() {
        CommonOptions.requireRange("--pools", pools, 1, MAX_POOLS);
        CommonOptions.requireRange("--instances", instances, 1, MAX_INSTANCES);
        CommonOptions.requireRange("--pools times --instances", instanceCount(), 1, MAX_TOTAL_INSTANCES);
        CommonOptions.requireRange("--connections", connections, 1, MAX_CONNECTIONS);
        CommonOptions.requireRange("--in-flight", inFlight, 1, Math.min(MAX_IN_FLIGHT, instanceCount()));
    }

    long instanceCount() {
        return (long) pools * instances;
    }

    /** Time limit for the first check-in of all instances. */
    Duration registrationTimeout() {
        return REGISTRATION_BASE.plusSeconds(instanceCount() / MIN_REGISTRATIONS_PER_SECOND);
    }

    /** Number of connections that can be busy at once. */
    int usedConnections() {
        return Math.min(connections, inFlight);
    }

    /** Creates the instances, ordered so that neighbours belong to different pools. */
    List<SimulatedInstance> simulatedInstances(String prefix) {
        long incarnation = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
        List<SimulatedInstance> simulatedInstances = new ArrayList<>();
        for (int instance = 0; instance < instances; instance++) {
            for (int pool = 0; pool < pools; pool++) {
                simulatedInstances.add(new SimulatedInstance(prefix + pool, "i" + instance, incarnation));
            }
        }
        return simulatedInstances;
    }

    /** Selection of nodes to connect to. The names are the values of the option. */
    enum NodeSelection {
        all,
        leader,
        followers;

        /** Selects from the nodes that responded. */
        List<Endpoint> select(ClusterStatus clusterStatus) {
            String leading = QuorumStatus.of(clusterStatus.nodes()).leader();
            return clusterStatus.endpointsByNode().entrySet().stream()
                    .filter(node -> this == all || node.getKey().equals(leading) == (this == leader))
                    .map(Map.Entry::getValue)
                    .toList();
        }
    }
}
