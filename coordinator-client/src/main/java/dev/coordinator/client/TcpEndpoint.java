package dev.coordinator.client;

import java.net.URI;
import java.net.URISyntaxException;

/**
 * TCP port of a node's gRPC API.
 *
 * @param host a host name, an IPv4 address, or an IPv6 address without brackets
 * @param port from 1 to 65535
 */
public record TcpEndpoint(String host, int port) implements Endpoint {

    private static final int MAX_HOST = 253;
    private static final int LAST_PORT = 65535;

    public TcpEndpoint {
        if (host.length() > MAX_HOST || !(host.indexOf(':') < 0 ? isName(host) : isIpv6(host))) {
            throw new IllegalArgumentException("'" + host + "' is not a host name or an address");
        }
        if (port < 1 || port > LAST_PORT) {
            throw new IllegalArgumentException("the port must be from 1 to " + LAST_PORT + ", was " + port);
        }
    }

    /**
     * Whether it is a host name or an IPv4 address. Accepts underscores, which Docker uses although the rules for host
     * names forbid them.
     */
    private static boolean isName(String host) {
        return !host.isEmpty()
                && host.charAt(0) != '.'
                && !host.contains("..")
                && host.chars().allMatch(TcpEndpoint::isNameCharacter);
    }

    /** Whether it is an IPv6 address, with or without a zone: {@code fe80::1%eth0}. */
    private static boolean isIpv6(String host) {
        int zone = host.indexOf('%');
        String address = zone < 0 ? host : host.substring(0, zone);
        boolean hasValidZone = zone < 0
                || (zone + 1 < host.length()
                        && host.substring(zone + 1).chars().allMatch(TcpEndpoint::isNameCharacter));
        try {
            var _ = new URI(null, null, address, 1, null, null, null);
            return hasValidZone && address.charAt(0) != '[';
        } catch (URISyntaxException e) {
            return false;
        }
    }

    private static boolean isNameCharacter(int c) {
        return (c < 128 && Character.isLetterOrDigit(c)) || c == '-' || c == '_' || c == '.';
    }

    static TcpEndpoint parse(String text) {
        int scheme = text.indexOf("://");
        if (scheme >= 0) {
            return parseUrl(text, text.substring(0, scheme), text.substring(scheme + 3));
        }
        if (text.startsWith("[")) {
            return parseBracketed(text);
        }
        int colon = text.indexOf(':');
        if (colon < 0) {
            return new TcpEndpoint(text, DEFAULT_PORT);
        }
        if (text.indexOf(':', colon + 1) >= 0) {
            throw new IllegalArgumentException("'" + text + "': write an IPv6 address as [address]:port");
        }
        return new TcpEndpoint(text.substring(0, colon), port(text, colon + 1));
    }

    private static TcpEndpoint parseUrl(String text, String scheme, String rest) {
        String hostAndPort = rest.endsWith("/") ? rest.substring(0, rest.length() - 1) : rest;
        if (hostAndPort.indexOf('/') >= 0 || hostAndPort.indexOf('?') >= 0) {
            throw new IllegalArgumentException("'" + text + "': an endpoint has no path; write host:port");
        }
        if (scheme.equalsIgnoreCase("https")) {
            throw new IllegalArgumentException("'" + text + "': write " + hostAndPort
                    + "; TLS has its own setting and is not part of the endpoint");
        }
        if (!scheme.equalsIgnoreCase("http")) {
            throw new IllegalArgumentException("'" + text + "': write " + hostAndPort);
        }
        return parse(hostAndPort);
    }

    private static TcpEndpoint parseBracketed(String text) {
        int close = text.indexOf(']');
        if (close < 0 || text.indexOf(':') < 0 || text.indexOf(':') > close) {
            throw new IllegalArgumentException("'" + text + "' is not an IPv6 address in brackets");
        }
        String host = text.substring(1, close);
        if (close + 1 == text.length()) {
            return new TcpEndpoint(host, DEFAULT_PORT);
        }
        if (text.charAt(close + 1) != ':') {
            throw new IllegalArgumentException("'" + text + "': only :port may follow an address in brackets");
        }
        return new TcpEndpoint(host, port(text, close + 2));
    }

    private static int port(String text, int from) {
        String digits = text.substring(from);
        if (digits.isEmpty() || digits.length() > 5 || !digits.chars().allMatch(c -> c >= '0' && c <= '9')) {
            throw new IllegalArgumentException("'" + text + "' is not host:port");
        }
        return Integer.parseInt(digits);
    }

    /**
     * Written by hand: the generated method of a record is linked at its first call, which costs a tenth of the run
     * time of a coordctl command.
     */
    @Override
    public int hashCode() {
        return host.hashCode() * 31 + port;
    }

    @Override
    public String toString() {
        return host.indexOf(':') < 0 ? host + ":" + port : "[" + host + "]:" + port;
    }
}
