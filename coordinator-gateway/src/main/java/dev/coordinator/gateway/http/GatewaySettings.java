package dev.coordinator.gateway.http;

import dev.coordinator.gateway.http.CallerHeaders.PresentedCertificate;
import io.netty.channel.ChannelPipeline;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLSession;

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

    /** TLS of the gateway's port: adds the TLS handlers, and reads client certificates. */
    public interface TlsFrontend {

        /** Plaintext: no TLS. */
        TlsFrontend NONE = new TlsFrontend() {
            @Override
            public void addHandlers(ChannelPipeline pipeline) {}

            @Override
            public PresentedCertificate certificate(SSLSession session) {
                return PresentedCertificate.NONE;
            }
        };

        /** Adds the handlers that must come first to the pipeline of a new connection. */
        void addHandlers(ChannelPipeline pipeline);

        /** Returns the certificate that the client has presented. */
        PresentedCertificate certificate(SSLSession session);
    }

    /**
     * TCP address of a listener. Unlike an address to connect to, it may lack the host or the port.
     *
     * @param host address or name of the interface; empty: all interfaces
     * @param port 0: any free port
     */
    public record TcpListenAddress(String host, int port) {

        /**
         * Resolves the host.
         *
         * @throws IOException if the host is unknown
         */
        public InetSocketAddress address() throws IOException {
            InetSocketAddress address =
                    host.isEmpty() ? new InetSocketAddress(port) : new InetSocketAddress(host, port);
            if (address.isUnresolved()) {
                throw new IOException("the host is unknown");
            }
            return address;
        }

        @Override
        public String toString() {
            return (host.isEmpty() ? "*" : host) + ":" + port;
        }
    }

    /**
     * Unix domain socket of a listener.
     *
     * @param path of the socket file
     * @param permissions of the socket file; a user who may write to it may connect
     */
    public record UnixListenAddress(Path path, Set<PosixFilePermission> permissions) {

        public UnixListenAddress {
            permissions = Set.copyOf(permissions);
        }

        @Override
        public String toString() {
            return "unix:" + path;
        }
    }
}
