package dev.coordinator.server.raft;

import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcFactory;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.SPI;
import dev.coordinator.server.raft.JRaftConfig.JRaftNodeOptions;
import dev.coordinator.server.raft.transport.PeerClient;
import dev.coordinator.server.raft.transport.PeerRpc;
import dev.coordinator.server.raft.transport.PeerServer;
import dev.coordinator.server.raft.transport.PeerServer.PeerHostVerifier;
import dev.coordinator.time.Time;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * JRaft's factory for the transport between nodes: {@link PeerServer} receives requests, {@link PeerClient} sends
 * them, and {@link PeerRpc} lists them.
 *
 * <p>JRaft creates it through {@code META-INF/services}; hence it is public, and one instance serves all nodes of a
 * process. Settings of a single node, such as TLS, are passed to each client by its {@code helper}.
 */
@SPI(name = "coordinator", priority = 10)
public final class PeerRpcFactory implements RaftRpcFactory {

    /** JRaft creates this factory, and its own timers follow the machine's clock too. */
    private final Time time = Time.system();

    /** Nothing to register: {@link PeerRpc} has the parsers. */
    @Override
    public void registerProtobufSerializer(String className, Object... arguments) {}

    @Override
    public RpcClient createRpcClient(@Nullable ConfigHelper<RpcClient> helper) {
        RpcClient client = new PeerClient(time);
        if (helper != null) {
            helper.config(client);
        }
        return client;
    }

    /** Configures JRaft's client with the peer addresses and TLS of its node. */
    @Override
    public ConfigHelper<RpcClient> defaultJRaftClientConfigHelper(RpcOptions options) {
        return client -> {
            if (options instanceof JRaftNodeOptions nodeOptions && client instanceof PeerClient peers) {
                nodeOptions.configure(peers);
            }
        };
    }

    /** Creates a server without TLS. Nodes create their own {@link PeerServer} instead. */
    @Override
    public RpcServer createRpcServer(Endpoint bind, @Nullable ConfigHelper<RpcServer> helper) {
        RpcServer server = new PeerServer(bind, Optional.empty(), PeerHostVerifier.ANY, () -> {}, time);
        if (helper != null) {
            helper.config(server);
        }
        return server;
    }
}
