package dev.coordinator.server.cluster;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * TCP address: a host name, an IPv4 or an IPv6 address, and a port. Does not resolve names.
 *
 * @param host 1 to 255 characters; an IPv6 address without brackets, optionally with a zone: {@code fe80::1%eth0}
 * @param port 1 to 65535
 */
public record HostPort(String host, int port) {

    /** Wider than {@link #parse} allows, because rosters may contain such hosts. */
    private static final Pattern STORED_HOST = Pattern.compile("[!-~&&[^/\\[\\],@?#]]{1,255}");

    private static final int MAX_NAME = 253;
    private static final int MAX_PORT = 65535;
    private static final Pattern WHOLE = Pattern.compile("(?:\\[([^\\[\\]]+)\\]|([^\\[\\]:]+)):(\\d{1,5})");
    private static final Pattern NAME = Pattern.compile("[a-z0-9_]([a-z0-9._-]*[a-z0-9_])?\\.?");
    private static final Pattern NUMERIC = Pattern.compile("[0-9.]+");
    private static final Pattern IPV4 =
            Pattern.compile("(?:(?:25[0-5]|2[0-4]\\d|1?\\d?\\d)\\.){3}(?:25[0-5]|2[0-4]\\d|1?\\d?\\d)");
    private static final Pattern IPV6_CHARACTERS = Pattern.compile("[0-9a-f:.]+");
    private static final Pattern ZONE = Pattern.compile("%[A-Za-z0-9._-]{1,32}");
    private static final Pattern URL = Pattern.compile("[A-Za-z][A-Za-z0-9+.-]*://.*");

    public HostPort {
        if (!STORED_HOST.matcher(host).matches()) {
            throw new IllegalArgumentException("a host must be a name or an IP address, not \"" + host + "\"");
        }
        if (!isPort(port)) {
            throw new IllegalArgumentException("a port must be from 1 to 65535, not " + port);
        }
    }

    /** Parses {@code host:port}, with an IPv6 address in brackets, to lower case; empty if {@code text} is anything else. */
    public static Optional<HostPort> parse(String text) {
        Matcher matcher = WHOLE.matcher(lowerCase(text));
        if (!matcher.matches()) {
            return Optional.empty();
        }
        boolean bracketed = matcher.group(1) != null;
        String host = bracketed ? matcher.group(1) : matcher.group(2);
        int port = Integer.parseInt(matcher.group(3));
        boolean good = (bracketed ? isIpv6(host) : isHost(host)) && isPort(port);
        return good ? Optional.of(new HostPort(host, port)) : Optional.empty();
    }

    /**
     * Parses an address for the roster, which keeps the host as the operator wrote it.
     *
     * @throws IllegalArgumentException if it is not {@code host:port}
     */
    public static HostPort parseVerbatim(String text) {
        int colon = text.lastIndexOf(':');
        String host = text.substring(0, Math.max(0, colon));
        boolean bracketed = host.startsWith("[") && host.endsWith("]");
        if (host.isEmpty() || (!bracketed && host.contains(":"))) {
            throw new IllegalArgumentException("an address must be host:port or [ipv6]:port, not \"" + text + "\"");
        }
        return new HostPort(
                bracketed ? host.substring(1, host.length() - 1) : host, Integer.parseInt(text.substring(colon + 1)));
    }

    /** Explains why {@code text} is not an address, if it is a common mistake. */
    public static Optional<String> mistake(String text) {
        if (URL.matcher(text).matches()) {
            return Optional.of(
                    "remove " + text.substring(0, text.indexOf("://") + 3) + " and everything after the port");
        }
        if (text.matches(":?\\d+")) {
            return Optional.of("the host is missing");
        }
        boolean isHostAlone = text.matches("localhost|[A-Za-z0-9_.-]+\\.[A-Za-z0-9_-]+\\.?");
        return isHostAlone ? Optional.of("the port is missing") : Optional.empty();
    }

    /** Keeps the case of the zone, which is the name of a network interface. */
    private static String lowerCase(String text) {
        int zone = text.indexOf('%');
        return zone < 0
                ? text.toLowerCase(Locale.ROOT)
                : text.substring(0, zone).toLowerCase(Locale.ROOT) + text.substring(zone);
    }

    /** Whether only this machine can reach the address: {@code localhost}, {@code 127.0.0.0/8}, {@code ::1}. */
    public boolean isLoopback() {
        return withoutLastDot(host).equals("localhost")
                || literal().map(InetAddress::isLoopbackAddress).orElse(false);
    }

    /** Whether the address means all addresses of this machine: {@code 0.0.0.0}, {@code ::}. */
    public boolean isWildcard() {
        return literal().map(InetAddress::isAnyLocalAddress).orElse(false);
    }

    /** The host as Java shows it in a certificate: an IPv6 address with all its groups and without a zone, a name without its last dot. */
    public String certificateName() {
        return host.contains(":") ? literal().map(InetAddress::getHostAddress).orElse(host) : withoutLastDot(host);
    }

    /** A last dot keeps the resolver from appending search domains. Certificates and DNS records have none. */
    public static String withoutLastDot(String host) {
        return host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
    }

    /** Text form for {@link #parse}. */
    @Override
    public String toString() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }

    private Optional<InetAddress> literal() {
        return IPV4.matcher(host).matches() || isIpv6(host) ? resolved(withoutZone(host)) : Optional.empty();
    }

    /** The JDK accepts a zone only if this machine has that interface. */
    private static String withoutZone(String host) {
        int zone = host.indexOf('%');
        return zone < 0 ? host : host.substring(0, zone);
    }

    private static boolean isHost(String host) {
        if (host.contains(":")) {
            return isIpv6(host);
        }
        if (NUMERIC.matcher(host).matches()) {
            return IPV4.matcher(host).matches();
        }
        return withoutLastDot(host).length() <= MAX_NAME && NAME.matcher(host).matches();
    }

    private static boolean isPort(int port) {
        return port >= 1 && port <= MAX_PORT;
    }

    private static boolean isIpv6(String host) {
        String address = withoutZone(host);
        return address.contains(":")
                && (address.equals(host)
                        || ZONE.matcher(host.substring(address.length())).matches())
                && IPV6_CHARACTERS.matcher(address).matches()
                && resolved("[" + address + "]").isPresent();
    }

    /** @param literal a numeric address, for which the JDK queries no name service */
    private static Optional<InetAddress> resolved(String literal) {
        try {
            return Optional.of(InetAddress.getAllByName(literal)[0]);
        } catch (UnknownHostException e) {
            return Optional.empty();
        }
    }
}
