package dev.coordinator.server.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolView;
import dev.coordinator.server.watch.Watcher.WatchMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Watcher that records what it receives. The test decides how many messages it accepts, and supplies its pages. */
final class ScriptedWatcher implements Watcher {

    /** A requested page. */
    record PageRequest(Optional<PoolName> after, PageReader reader) {}

    private final List<String> received = new ArrayList<>();
    private final List<String> cursors = new ArrayList<>();
    private final List<PageRequest> asked = new ArrayList<>();
    private boolean isReady = true;
    private int left = Integer.MAX_VALUE;
    private Runnable beforeEachMessage = () -> {};

    synchronized void beforeEachMessage(Runnable action) {
        beforeEachMessage = action;
    }

    /** Accepts this number of further messages. */
    synchronized void takeOnly(int messages) {
        left = messages;
        isReady = messages > 0;
    }

    @Override
    public synchronized boolean isReady() {
        return isReady;
    }

    @Override
    public synchronized void send(WatchCursor cursor, WatchMessage message) {
        beforeEachMessage.run();
        received.add(describe(message));
        cursors.add(cursor.text());
        left--;
        isReady = left > 0;
    }

    private static String describe(WatchMessage message) {
        if (message instanceof WatchMessage.Changed changed) {
            return changed.logIndex() + " " + changed.change().pool();
        }
        if (message instanceof WatchMessage.CurrentState present) {
            return present.pool().name().value();
        }
        return message instanceof WatchMessage.Synced ? "synced" : "resync";
    }

    @Override
    public synchronized void read(Optional<PoolName> after, int max, PageReader reader) {
        asked.add(new PageRequest(after, reader));
    }

    @Override
    public synchronized void closedAsTooSlow() {
        received.add("too slow");
    }

    @Override
    public synchronized void hubClosed() {
        received.add("closing");
    }

    /** Supplies the next requested page; waits for the request. */
    Optional<PoolName> page(long logIndex, List<PoolView> pools) {
        await().until(() -> !hasNoPageRequest());
        PageRequest next;
        synchronized (this) {
            next = asked.remove(0);
        }
        next.reader().page(logIndex, pools);
        return next.after();
    }

    private synchronized boolean hasNoPageRequest() {
        return asked.isEmpty();
    }

    synchronized List<String> received() {
        return List.copyOf(received);
    }

    synchronized String lastCursor() {
        return cursors.get(cursors.size() - 1);
    }

    /** Waits until exactly these messages were received. */
    void awaitReceived(String... messages) {
        await().untilAsserted(() -> assertThat(received()).containsExactly(messages));
    }
}
