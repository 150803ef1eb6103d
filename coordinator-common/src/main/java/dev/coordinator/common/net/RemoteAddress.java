package dev.coordinator.common.net;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.HexFormat;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Text for the remote address of a connection. */
public final class RemoteAddress {

    /** Text for all clients of Unix domain sockets. */
    public static final String UNIX = "a unix socket";

    private static final Pattern IPV6 = Pattern.compile("(?=[^:]*:)[0-9a-fA-F:][0-9a-fA-F:.]*");
    private static final int NETWORK_BYTES = 8;

    private RemoteAddress() {}

    /** Returns the address without its port. Clients of Unix domain sockets have none. */
    public static String of(@Nullable SocketAddress remote) {
        if (remote instanceof InetSocketAddress inet) {
            InetAddress address = inet.getAddress();
            return address == null ? inet.getHostString() : withoutZone(address.getHostAddress());
        }
        boolean isUnix = remote instanceof UnixDomainSocketAddress
                || remote instanceof io.netty.channel.unix.DomainSocketAddress;
        return isUnix ? UNIX : "an unknown address";
    }

    /**
     * Returns the key under which limits count this address: a whole /64 network for IPv6, because providers assign one
     * to each customer.
     */
    public static String quotaKey(String address) {
        if (!IPV6.matcher(address).matches()) {
            return address;
        }
        byte[] bytes = NetUtil.createByteArrayFromIpAddressString(address);
        return bytes == null || bytes.length <= NETWORK_BYTES
                ? address
                : HexFormat.ofDelimiter(":").formatHex(bytes, 0, NETWORK_BYTES) + "::/64";
    }

    /** Removes the zone of an IPv6 address, which names a local network interface and means nothing elsewhere. */
    private static String withoutZone(String address) {
        int zone = address.indexOf('%');
        return zone < 0 ? address : address.substring(0, zone);
    }
}
