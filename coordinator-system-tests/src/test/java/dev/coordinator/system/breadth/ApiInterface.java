package dev.coordinator.system.breadth;

import static org.awaitility.Awaitility.await;

import dev.coordinator.system.harness.ClusterFixture;
import dev.coordinator.system.harness.TestNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;

/** One way to the API of a node. */
record ApiInterface(String name, Callable<ApiConnection> connector) {

    /** Starts an agent in front of the node, and returns gRPC and HTTP, each directly and through that agent. */
    static List<ApiInterface> allOf(ClusterFixture cluster, TestNode node) throws IOException {
        Path sockets = Files.createDirectory(cluster.file("s"));
        Path agentGrpc = sockets.resolve("api.sock");
        Path agentHttp = sockets.resolve("http.sock");
        cluster.start("agent.log", "agent", "--sockets=" + sockets, "--endpoints=" + node.api());
        await("the sockets of the agent").until(() -> Files.exists(agentGrpc) && Files.exists(agentHttp));
        InetSocketAddress http = new InetSocketAddress(
                InetAddress.getLoopbackAddress(), node.addresses().httpPort());
        return List.of(
                new ApiInterface("gRPC", () -> new GrpcApiConnection(node.api())),
                new ApiInterface("HTTP", () -> new HttpApiConnection(http)),
                new ApiInterface("agent, gRPC", () -> new GrpcApiConnection("unix:" + agentGrpc)),
                new ApiInterface("agent, HTTP", () -> new HttpApiConnection(UnixDomainSocketAddress.of(agentHttp))));
    }

    ApiConnection connect() throws Exception {
        return connector.call();
    }
}
