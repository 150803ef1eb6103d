package dev.coordinator.system.harness;

/** A node from one start to its end. */
sealed interface NodeIncarnation permits ServerProcess, EmbeddedNode {

    boolean isAlive();

    /** Ends it as abruptly as possible, and waits for that. Does nothing if it has ended. */
    void kill() throws InterruptedException;
}
