package dev.coordinator.system.breadth;

import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.WatchResponse.MessageCase;
import java.io.Closeable;
import java.io.IOException;

/** One connection to a node or an agent. It repeats no request. Any thread may close it, which ends a watch. */
interface ApiConnection extends Closeable {

    CheckInResponse checkIn(CheckInRequest request) throws IOException;

    /** Begins to watch the pools with this prefix. The connection serves nothing else afterwards. */
    WatchMessages watch(String prefix) throws IOException;

    /** The messages of a watch. */
    interface WatchMessages {

        /**
         * Waits for the next message, and returns its kind.
         *
         * @throws IOException if the watch has ended
         */
        MessageCase next() throws IOException;
    }
}
