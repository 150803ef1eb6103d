package dev.coordinator.client;

import java.nio.file.Path;

/**
 * Unix domain socket on this machine where a node or an agent accepts requests. It doesn't use TLS: the permissions of
 * the socket file control who may connect.
 *
 * @param path absolute path of the socket file
 */
public record UnixEndpoint(Path path) implements Endpoint {

    public UnixEndpoint {
        if (!path.isAbsolute()) {
            throw new IllegalArgumentException("'unix:" + path + "': the path of a socket must begin with /");
        }
    }

    @Override
    public String toString() {
        return PREFIX + path;
    }
}
