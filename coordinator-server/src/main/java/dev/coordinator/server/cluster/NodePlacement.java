package dev.coordinator.server.cluster;

import dev.coordinator.common.text.SiteName;
import java.util.Optional;

/**
 * Place of a node, from its own configuration. It is not replicated: each node reports it to the others.
 *
 * @param witness whether the node leads only until another one can
 */
public record NodePlacement(Optional<SiteName> site, boolean witness) {

    /** Of a node that names no site and is no witness. */
    public static final NodePlacement NONE = new NodePlacement(Optional.empty(), false);
}
