package dev.coordinator.server.watch;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolView;
import java.util.List;
import java.util.Optional;

/**
 * Receiver of a watch. All methods are called by the thread of the hub, one at a time, and must not block or throw.
 * {@link #closedAsTooSlow} and {@link #hubClosed} are the last call.
 */
public interface Watcher {

    /**
     * Whether it can receive another message now. When that changes to true, the watcher must call {@link
     * WatchHub.Watch#ready}.
     */
    boolean isReady();

    /**
     * Receives a message.
     *
     * @param cursor position after this message
     */
    void send(WatchCursor cursor, WatchMessage message);

    /**
     * Reads up to {@code max} matching pools in order of name, starting after {@code after}.
     *
     * <p>The first page, for which {@code after} is empty, must reflect every command that was answered before; later
     * pages must not be older. A watcher that cannot read must cancel its watch.
     */
    void read(Optional<PoolName> after, int max, PageReader reader);

    /** The watcher has more unsent changes than allowed, and was disconnected. */
    void closedAsTooSlow();

    /** The hub is closing, and the watch has ended. */
    void hubClosed();

    /** Callback for a page. May be called by any thread. */
    @FunctionalInterface
    interface PageReader {
        /**
         * Receives a page. It is the last one if it has fewer pools than requested.
         *
         * @param logIndex last log entry that the page reflects
         */
        void page(long logIndex, List<PoolView> pools);
    }

    /** Message to a watcher. */
    sealed interface WatchMessage {

        /** Current state of a matching pool. Only sent before {@link Synced}. */
        record CurrentState(PoolView pool) implements WatchMessage {}

        /** All matching pools were sent; changes follow. */
        record Synced() implements WatchMessage {}

        /** Change of a matching pool. */
        record Changed(long logIndex, Change change) implements WatchMessage {}

        /** Changes were missed. All earlier messages are obsolete, and the current state follows. */
        record Resync() implements WatchMessage {}
    }
}
