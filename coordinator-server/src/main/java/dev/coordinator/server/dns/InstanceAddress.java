package dev.coordinator.server.dns;

import dev.coordinator.server.cluster.HostPort;
import io.netty.util.NetUtil;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Address of an application's instance, as far as DNS can express it. Names aren't resolved.
 *
 * @param host a domain name or an IP address
 * @param ip the bytes of the IP address; none for a domain name
 * @param port 0: unknown
 */
@SuppressWarnings("ArrayRecordComponent") // Not compared.
record InstanceAddress(String host, byte[] ip, int port) {

    private static final Pattern DOMAIN_NAME = Pattern.compile("[^.]{1,63}(?:\\.[^.]{1,63})*");

    /** Parses {@code host:port} or {@code host}; empty for anything else, such as a URL, and for {@code 0.0.0.0}. */
    static Optional<InstanceAddress> parse(String reported) {
        Optional<HostPort> complete = HostPort.parse(reported);
        return complete.or(() -> HostPort.parse(reported + ":1"))
                .or(() -> HostPort.parse("[" + reported + "]:1"))
                .filter(address -> !address.isWildcard())
                .map(address -> new InstanceAddress(
                        address.host(),
                        ip(address.host()),
                        complete.map(HostPort::port).orElse(0)))
                .filter(address -> address.ip().length > 0
                        || DOMAIN_NAME.matcher(address.host()).matches());
    }

    private static byte[] ip(String host) {
        byte[] bytes = NetUtil.createByteArrayFromIpAddressString(host);
        return bytes == null ? new byte[0] : bytes;
    }

    boolean isDomainName() {
        return ip.length == 0;
    }
}
