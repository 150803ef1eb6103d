package dev.coordinator.cli.bench;

import static org.awaitility.Awaitility.await;

import dev.coordinator.cli.bench.LoadOptions.NodeSelection;
import dev.coordinator.cli.cluster.ClusterStatus;
import dev.coordinator.client.Endpoint;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.time.Time;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.core.ConditionTimeoutException;

/** Three nodes in processes of their own, to be measured. */
final class BenchNodes {

    static final Duration PATIENCE = Duration.ofSeconds(60);

    private static final int COUNT = 3;

    private final NodeCluster nodes;

    /** Starts the nodes of a built checkout, with additional environment variables. */
    BenchNodes(Path release, Path folder, Map<String, String> environment) throws IOException, InterruptedException {
        this.nodes = ClusterSpec.nodes(COUNT)
                .ofRelease(release)
                .withoutHttp()
                .withEnvironment(environment)
                .launch(folder);
        try {
            await().atMost(PATIENCE)
                    .until(() -> !addresses(NodeSelection.leader).isEmpty()
                            && addresses(NodeSelection.followers).size() == COUNT - 1);
        } catch (ConditionTimeoutException neverReady) {
            nodes.stop();
            throw neverReady;
        }
    }

    List<String> addresses(NodeSelection nodeSelection) {
        try (ClusterClient clusterClient = connect()) {
            return nodeSelection.select(ClusterStatus.collect(clusterClient)).stream()
                    .map(Endpoint::toString)
                    .toList();
        }
    }

    ClusterClient connect() {
        return connect(Duration.ofSeconds(5));
    }

    /** Returns a client with this request timeout. */
    ClusterClient connect(Duration timeout) {
        return new ClusterClient(Time.system(), Endpoint.parseAll(nodes.endpointList()), timeout);
    }

    NodeCluster stage() {
        return nodes;
    }

    /** Process ids of the running nodes. */
    List<Long> pids() {
        return nodes.processes().stream().map(ProcessHandle::pid).toList();
    }

    /** Opens a connection for the load worker with this number. */
    static ManagedChannel open(List<String> to, int worker, EventLoop loop) {
        return NettyChannelBuilder.forTarget(to.get(worker % to.size()))
                .usePlaintext()
                .eventLoopGroup(loop)
                .channelType(NioSocketChannel.class)
                .directExecutor()
                .build();
    }
}
