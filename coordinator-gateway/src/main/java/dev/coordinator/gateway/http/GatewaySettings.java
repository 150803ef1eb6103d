package dev.coordinator.gateway.http;

import dev.coordinator.common.net.TcpListenAddress;
import dev.coordinator.common.net.UnixListenAddress;
import java.util.Optional;
import java.util.Set;

/**
 * Settings of the HTTP server.
 *
 * @param tcp address to listen on; empty: no TCP port
 * @param unix Unix domain socket to listen on, always without TLS; empty: none
 * @param maxConnections open at the same time
 * @param maxBodyBytes of one request
 * @param hosts names by which browsers reach this node, in lower case, in addition to IP addresses and {@code
 *     localhost}
 */
public record GatewaySettings(
        Optional<TcpListenAddress> tcp,
        Optional<UnixListenAddress> unix,
        int maxConnections,
        int maxBodyBytes,
        ConsoleMode console,
        Set<String> hosts) {

    public GatewaySettings {
        hosts = Set.copyOf(hosts);
        if (maxConnections < 1 || maxBodyBytes < 1) {
            throw new IllegalArgumentException("each limit must be at least 1: " + maxConnections + " connections, "
                    + maxBodyBytes + " bytes per body");
        }
    }

    /** Mode of the web console. */
    public enum ConsoleMode {
        /** The console isn't served. */
        OFF,
        /** The console shows the cluster, without any actions. */
        READ_ONLY,
        /** The console also offers the actions of an operator. */
        ON
    }
}
