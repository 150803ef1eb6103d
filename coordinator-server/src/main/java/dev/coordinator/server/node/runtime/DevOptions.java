package dev.coordinator.server.node.runtime;

import dev.coordinator.server.api.call.DefaultLease;

/**
 * What only a development node can be given.
 *
 * @param countsEpochsFromClock whether a new cluster begins above the epochs of the one that it replaces, which running
 *     applications and their databases remember
 */
public record DevOptions(DefaultLease defaultLease, boolean countsEpochsFromClock) {

    public static final DevOptions NONE = new DevOptions(DefaultLease.NONE, false);
}
