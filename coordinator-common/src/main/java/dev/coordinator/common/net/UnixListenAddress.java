package dev.coordinator.common.net;

import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Set;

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
