package dev.coordinator.cli.bench;

import dev.coordinator.client.tls.ClientTls;
import dev.coordinator.server.tls.TestAuthority;
import dev.coordinator.system.harness.NodeCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;

/**
 * Three running nodes of a {@link Contender}, with default settings and mutual TLS.
 *
 * @param goAddresses at which the product's Go client reaches them
 * @param tls files of their clients
 * @param leader finds the number of the node that leads
 */
record ContenderNodes(
        List<ProcessHandle> processes,
        List<String> addresses,
        List<String> goAddresses,
        ClientTls tls,
        IntSupplier leader,
        Runnable stop)
        implements AutoCloseable {

    static final int COUNT = 3;

    static ContenderNodes ofCoordinator(Path release, Path folder) throws IOException, InterruptedException {
        NodeCluster nodes = ComparedClusters.startOwn(release, folder);
        return new ContenderNodes(
                nodes.processes(),
                List.of(nodes.endpoints()),
                IntStream.range(0, COUNT).mapToObj(nodes::http).toList(),
                nodes.tls(),
                nodes::awaitLeader,
                nodes::stop);
    }

    static ContenderNodes ofEtcd(Map<String, String> environment, Path parent) throws IOException {
        Path folder = Files.createTempDirectory(parent, "etcd");
        TestAuthority authority = new TestAuthority("An authority");
        authority.node("client").writeTo(folder, "client");
        ClientTls tls = ClientTls.trusting(authority.writeTo(folder, "ca.crt"))
                .showing(folder.resolve("client.crt"), folder.resolve("client.key"));
        EtcdNodes nodes = new EtcdNodes(folder, Optional.of(tls), environment);
        return new ContenderNodes(
                nodes.processes(),
                nodes.addresses(),
                nodes.addresses(),
                tls,
                () -> nodes.addresses().indexOf(nodes.leader()),
                nodes::close);
    }

    ProcessHandle follower() {
        return processes.get((leader.getAsInt() + 1) % COUNT);
    }

    /** The CPU time of all nodes together, since their start. */
    Duration cpuTime() {
        return processes.stream()
                .map(node ->
                        node.info().totalCpuDuration().orElseThrow(() -> new IllegalStateException("a node has ended")))
                .reduce(Duration.ZERO, Duration::plus);
    }

    double residentMibPerNode() throws IOException {
        double sum = 0;
        for (ProcessHandle node : processes) {
            sum += ProcessMemory.residentMib(node);
        }
        return sum / COUNT;
    }

    @Override
    public void close() {
        stop.run();
    }
}
