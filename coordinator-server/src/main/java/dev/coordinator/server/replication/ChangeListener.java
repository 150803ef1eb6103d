package dev.coordinator.server.replication;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.CommandResult;
import java.util.List;

/** Listener for all changes of the state. Must not block. */
public interface ChangeListener {

    /**
     * The leader has applied changes that this node has yet to apply, or it {@linkplain HeldHandovers expects}
     * designations after the entry {@code logIndex}, which may never happen. Called on any thread, possibly never,
     * possibly after this node has applied them. Use it only to notify the affected instances early; everything else
     * waits for {@link #applied}.
     */
    void announced(long logIndex, List<Change> changes);

    /**
     * A log entry that changed something was applied. {@code changes} are in order and not empty. Called in log order,
     * on the apply thread.
     */
    void applied(long logIndex, List<Change> changes);

    /**
     * Results of all commands of an entry, in order, on every node alike, whether or not a caller waits for them on
     * this node. Called after {@link #applied}, on the apply thread.
     */
    default void commandsCompleted(long logIndex, List<CommandResult> commandResults) {}

    /**
     * The state was replaced by a snapshot that includes everything up to {@code logIndex}. Called on the apply thread.
     */
    void stateReplaced(long logIndex);
}
