package dev.coordinator.client;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * Address of one node's gRPC API: a TCP port or a Unix domain socket. {@code toString()} returns a form that
 * {@link #parse} accepts.
 */
public sealed interface Endpoint permits TcpEndpoint, UnixEndpoint {

    /** Default port of the gRPC API. */
    int DEFAULT_PORT = 7400;

    /** Prefix of the path of a Unix domain socket. */
    String PREFIX = "unix:";

    /**
     * Parses {@code host}, {@code host:port}, {@code [ipv6]}, {@code [ipv6]:port} or {@code unix:/path}. The URL {@code
     * http://host:port/} is accepted too. {@code https://} is rejected, because an endpoint doesn't decide whether TLS
     * is used.
     *
     * @throws IllegalArgumentException if the text has none of these forms; the message explains the correct form
     */
    static Endpoint parse(String text) {
        EndpointList.refuseSecrets(text);
        String trimmed = text.strip();
        return trimmed.startsWith(PREFIX)
                ? new UnixEndpoint(Path.of(trimmed.substring(PREFIX.length())))
                : TcpEndpoint.parse(trimmed);
    }

    /**
     * Parses several endpoints. Each argument is one endpoint or a comma-separated list. Removes duplicates, and
     * ignores spaces and a comma at the end.
     *
     * @throws IllegalArgumentException if an endpoint is malformed, there is none, or there are more than 64
     */
    static List<Endpoint> parseAll(String... texts) {
        Arrays.stream(texts).forEach(EndpointList::refuseSecrets);
        return EndpointList.validate(Arrays.stream(texts)
                .map(text -> text.stripTrailing().endsWith(",") ? text.substring(0, text.lastIndexOf(',')) : text)
                .flatMap(text -> Arrays.stream(text.split(",", -1)))
                .map(Endpoint::parse)
                .toList());
    }
}
