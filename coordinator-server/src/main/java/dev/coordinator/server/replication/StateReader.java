package dev.coordinator.server.replication;

import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.StateSnapshot;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/** Reader of this node's state. Safe for use by any thread; only {@link #copyState} blocks. */
public interface StateReader {

    /** Runs a query that sees every result returned before this call. Needs a quorum. */
    <T> void readLinearizable(Function<LeaseStateMachine, T> query, ReadCallback<T> readCallback);

    /**
     * Runs a query on the state that this node has applied, however old. Needs no quorum. Fails until the node has
     * applied something since startup, and while it replays its log.
     */
    <T> void readStale(Function<LeaseStateMachine, T> query, ReadCallback<T> readCallback);

    /**
     * Age of the state that a query has received. Empty if this node has applied no entry from a leader since startup: its
     * stored state may have any age.
     */
    Optional<Duration> ageOfState(LeaseStateMachine state);

    /**
     * Copies the whole state that this node has applied, while the log continues. Blocks until the copy is complete.
     */
    StateCopy copyState();

    /** The state after one log entry. */
    record StateCopy(long logIndex, StateSnapshot snapshot) {}

    /** Callback for the result of a read. Exactly one method is called, once, on any thread. */
    interface ReadCallback<T> {
        /**
         * The query has run.
         *
         * @param logIndex the last entry that the result reflects
         */
        void succeeded(long logIndex, T result);

        /** The query did not run; a retry is always safe. */
        void failed(CommandFailure commandFailure);

        static <T> ReadCallback<T> of(BiConsumer<Long, T> onSuccess, Consumer<CommandFailure> onFailure) {
            return new ReadCallback<>() {
                @Override
                public void succeeded(long logIndex, T result) {
                    onSuccess.accept(logIndex, result);
                }

                @Override
                public void failed(CommandFailure commandFailure) {
                    onFailure.accept(commandFailure);
                }
            };
        }
    }
}
