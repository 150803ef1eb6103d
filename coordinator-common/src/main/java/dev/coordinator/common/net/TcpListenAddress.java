package dev.coordinator.common.net;

import java.io.IOException;
import java.net.InetSocketAddress;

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
        InetSocketAddress address = host.isEmpty() ? new InetSocketAddress(port) : new InetSocketAddress(host, port);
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
