package dev.coordinator.host.cycle;

import dev.coordinator.common.net.UnixListenAddress;
import java.util.Optional;

/**
 * Settings of the socket for Cycle's API.
 *
 * @param sidecar the only instance that the socket serves; empty: each caller's token decides
 */
public record CycleSettings(UnixListenAddress socket, Optional<CycleIdentity> sidecar) {}
