package dev.coordinator.server.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;

/**
 * The address of a host to which this machine has a route. Java puts the IPv4 addresses of a name first, also on a
 * machine that has only IPv6.
 */
public final class RoutedAddress {

    private RoutedAddress() {}

    /** Returns the first address with a route, or else the first one; unresolved for an unknown name. May block. */
    public static InetSocketAddress of(String host, int port) {
        InetAddress[] all;
        try {
            all = InetAddress.getAllByName(host);
        } catch (UnknownHostException unknown) {
            return InetSocketAddress.createUnresolved(host, port);
        }
        if (all.length > 1) {
            for (InetAddress each : all) {
                InetSocketAddress address = new InetSocketAddress(each, port);
                if (hasRoute(address)) {
                    return address;
                }
            }
        }
        return new InetSocketAddress(all[0], port);
    }

    /** Connecting a UDP socket only looks up the route, and sends nothing. */
    private static boolean hasRoute(InetSocketAddress address) {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(address);
            return true;
        } catch (IOException | UncheckedIOException unreachable) {
            return false;
        }
    }
}
