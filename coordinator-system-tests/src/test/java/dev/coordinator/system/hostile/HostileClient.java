package dev.coordinator.system.hostile;

import java.io.IOException;

/** Hostile traffic of one kind against a test node. Ends automatically, whatever the node does. */
@FunctionalInterface
public interface HostileClient {

    /** Runs once, over its own connections. It is no failure if the node closes them. */
    void commit(TargetNode targetNode) throws IOException;

    /** Name in reports. */
    default String label() {
        return getClass().getSimpleName();
    }
}
