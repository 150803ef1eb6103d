package dev.coordinator.server.api.call;

import dev.coordinator.common.net.TcpListenAddress;
import dev.coordinator.common.net.UnixListenAddress;
import dev.coordinator.gateway.http.GatewaySettings;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.config.NodeConfiguration.ApiLimits;
import dev.coordinator.server.config.RequiredPools;
import dev.coordinator.server.tls.ListenerTls;
import java.util.Optional;

/**
 * Configuration of one node's API server.
 *
 * @param tcp listen address for gRPC
 * @param unix Unix domain socket for gRPC; empty: none
 * @param tls for the ports of gRPC and HTTP; empty: plain text
 * @param http empty: HTTP is off
 * @param createPools whether the first check-in to an unknown pool creates it
 * @param clusterId id of the cluster
 * @param self id of this node
 * @param version of the software
 * @param jitterSeed for the random spread of check-ins
 */
public record ApiServerConfig(
        TcpListenAddress tcp,
        Optional<UnixListenAddress> unix,
        Optional<ListenerTls> tls,
        ApiLimits limits,
        Optional<GatewaySettings> http,
        boolean createPools,
        RequiredPools requiredPools,
        String clusterId,
        NodeId self,
        String version,
        long jitterSeed,
        DefaultLease defaultLease) {}
