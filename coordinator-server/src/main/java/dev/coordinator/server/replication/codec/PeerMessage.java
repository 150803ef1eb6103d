package dev.coordinator.server.replication.codec;

import com.google.common.primitives.ImmutableLongArray;
import dev.coordinator.lease.Change;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.server.signing.KeyRing.ProposedKey;
import java.util.Collections;
import java.util.List;

/** Message from one node to another. */
public sealed interface PeerMessage {

    /**
     * Commands for the leader, without a timestamp. Has a response.
     *
     * @param urgent whether a caller waits for the results
     */
    record Forward(List<Command> commands, boolean urgent) implements PeerMessage {}

    /**
     * Requests the next part of a response. Has a response.
     *
     * @param continuation from the previous part
     * @param received number of results received so far
     */
    record Fetch(long continuation, int received) implements PeerMessage {
        public Fetch {
            if (received < 0) {
                throw new IllegalArgumentException("the number of results must not be negative: " + received);
            }
        }
    }

    /**
     * Changes that the leader has just applied at {@code logIndex}, before the other nodes apply them, or designations
     * that it expects after that entry. Without a response.
     */
    record Announcement(long logIndex, List<Change> changes) implements PeerMessage {}

    /** A public key with which the node wants to sign, for the leader. Without a response. */
    record ProposeKey(ProposedKey key) implements PeerMessage {}

    /** The leader's response to a forwarded batch. */
    sealed interface ForwardResponse {

        /**
         * The results of the commands, in order. If they are too long for one message, it has only some of them.
         *
         * @param logIndexes the entry of each command. A batch may be spread over several
         * @param continuation identifies the remaining results, for {@link PeerMessage.Fetch}; 0 if there are none
         */
        record Completed(ImmutableLongArray logIndexes, List<CommandResult> commandResults, long continuation)
                implements ForwardResponse {
            public Completed {
                commandResults = List.copyOf(commandResults);
            }

            public Completed(long logIndex, List<CommandResult> commandResults) {
                this(
                        ImmutableLongArray.copyOf(Collections.nCopies(commandResults.size(), logIndex)),
                        commandResults,
                        0);
            }

            long lastLogIndex() {
                return logIndexes.stream().max().orElse(0);
            }
        }

        /** Nothing was appended, because the node is not the leader. */
        record NotLeading() implements ForwardResponse {}

        /** Nothing was appended, because the queue is full. */
        record Overloaded() implements ForwardResponse {}

        /** Some commands may have been appended, or may still be. */
        record Unknown() implements ForwardResponse {}
    }
}
