package dev.coordinator.server.watch;

import dev.coordinator.lease.ChangeId;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolView;
import dev.coordinator.server.watch.WatchHub.ChangeBuffer;
import dev.coordinator.server.watch.WatchHub.ChangeBuffer.BufferedChange;
import dev.coordinator.server.watch.WatchHub.WatchFilter;
import dev.coordinator.server.watch.Watcher.WatchMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Subscription of one watcher: sends the initial state and then the changes. Used only by the thread of the hub.
 *
 * <p>It copies no changes. It stores the number of the first change that it has not sent, and continues from there
 * whenever the watcher is ready. Once it has sent all changes there is no such number, until the next matching change.
 */
final class Subscription {

    /** Number of changes to process before other subscriptions get their turn. */
    private static final int TURN = 256;

    private static final long NONE = -1;

    private final WatchHub hub;
    private final ChangeBuffer buffer;
    private final InitialStateTurns turns;
    private final WatchFilter filter;
    private final Watcher watcher;
    private Optional<InitialState> loadingState = Optional.empty();
    private Optional<InitialState> initialState = Optional.empty();
    private boolean resyncDue;
    private boolean pageAwaited;
    private ChangeId next = ChangeId.NONE;
    private long pending = NONE;
    private boolean caughtUp;
    private int backlog;
    private boolean ended;

    Subscription(WatchHub hub, ChangeBuffer buffer, InitialStateTurns turns, WatchFilter filter, Watcher watcher) {
        this.hub = hub;
        this.buffer = buffer;
        this.turns = turns;
        this.filter = filter;
        this.watcher = watcher;
    }

    WatchFilter filter() {
        return filter;
    }

    void start(Optional<WatchCursor> cursor) {
        Optional<ChangeId> streamPosition = cursor.filter(hub::isOfThisCluster).map(WatchCursor::position);
        if (streamPosition.isPresent() && buffer.hasAllFrom(streamPosition.get())) {
            follow(streamPosition.get());
            sendAvailable();
        } else {
            readState(cursor.isPresent());
        }
    }

    /** Called with the number of a new matching change. */
    void changeAvailable(long number) {
        if (ended || loadingState.isPresent()) {
            return;
        }
        pending = pending == NONE ? number : pending;
        if (caughtUp && ++backlog > hub.backlog() && !watcher.isReady()) {
            closeAsTooSlow();
        } else {
            sendAvailable();
        }
    }

    /** Called when a snapshot has replaced the state of the node, with all changes up to {@code logIndex}. */
    void stateReplaced(long logIndex) {
        boolean missed = loadingState
                .map(state -> state.hasPages() && state.firstIndex() < logIndex)
                .orElse(next.isBefore(ChangeId.after(logIndex)));
        if (!ended && missed) {
            readState(true);
        }
    }

    void end() {
        ended = true;
        turns.readEnded(this);
    }

    void close() {
        ended = true;
        watcher.hubClosed();
    }

    /** Sends changes for as long as the watcher is ready. An initial state waits for its turn. */
    void sendAvailable() {
        if (!ended && loadingState.isPresent()) {
            continueInitialState(loadingState.get());
        } else if (!ended) {
            sendChanges();
        }
    }

    private void readState(boolean resync) {
        loadingState = Optional.of(new InitialState());
        initialState = Optional.empty();
        resyncDue |= resync;
        pageAwaited = false;
        pending = NONE;
        sendAvailable();
    }

    private void continueInitialState(InitialState state) {
        if (resyncDue && watcher.isReady()) {
            resyncDue = false;
            send(ChangeId.NONE, new WatchMessage.Resync());
        }
        if (resyncDue || pageAwaited || !watcher.isReady()) {
            return;
        }
        if (state.hasPages()) {
            turns.request(this, state.hasSinglePage());
        } else {
            readPage(state);
        }
    }

    /** Sends a part of the initial state. Returns whether it could send more at once. */
    boolean takeTurn() {
        if (ended || pageAwaited || loadingState.filter(InitialState::hasPages).isEmpty()) {
            return false;
        }
        InitialState state = loadingState.orElseThrow();
        for (int sent = 0; watcher.isReady(); sent++) {
            if (sent == InitialStateTurns.POOLS_PER_TURN) {
                return true;
            }
            Optional<PoolView> pool = state.pollUnsent();
            if (pool.isPresent()) {
                send(ChangeId.NONE, new WatchMessage.CurrentState(pool.get()));
            } else if (state.isComplete()) {
                finishInitialState(state);
                return false;
            } else {
                turns.readBegan(this);
                readPage(state);
                return false;
            }
        }
        return false;
    }

    private void readPage(InitialState state) {
        pageAwaited = true;
        watcher.read(
                state.lastRead(),
                InitialState.PAGE,
                (logIndex, pools) -> hub.execute(() -> pageReceived(state, logIndex, pools)));
    }

    private void pageReceived(InitialState state, long logIndex, List<PoolView> pools) {
        turns.readEnded(this);
        if (!ended && loadingState.filter(current -> current == state).isPresent()) {
            pageAwaited = false;
            state.add(logIndex, pools);
            sendAvailable();
        }
    }

    private void finishInitialState(InitialState state) {
        ChangeId from = ChangeId.after(state.firstIndex());
        if (!buffer.hasAllFrom(from)) {
            handleMissedChanges(from);
            return;
        }
        loadingState = Optional.empty();
        initialState = Optional.of(state);
        follow(from);
        send(state.isConsistent() ? from : ChangeId.NONE, new WatchMessage.Synced());
        sendAvailable();
    }

    private void follow(ChangeId from) {
        next = from;
        pending = buffer.firstNumberFrom(from);
        caughtUp = false;
        backlog = 0;
    }

    private void sendChanges() {
        for (int turn = 0; pending != NONE && watcher.isReady(); turn++) {
            if (pending >= hub.dispatched()) {
                pending = NONE;
                backlog = 0;
                caughtUp = true;
            } else if (turn == TURN) {
                hub.execute(this::sendAvailable);
                return;
            } else {
                Optional<BufferedChange> each = buffer.get(pending);
                if (each.isPresent()) {
                    sendIfWanted(each.get());
                    pending++;
                } else if (buffer.hasAllFrom(next)) {
                    pending = buffer.firstNumberFrom(next);
                } else {
                    handleMissedChanges(next);
                    return;
                }
            }
        }
    }

    private void sendIfWanted(BufferedChange each) {
        if (matches(each)) {
            next = each.streamPosition().next();
            backlog = Math.max(0, backlog - 1);
            send(
                    cursorAfter(each),
                    new WatchMessage.Changed(each.streamPosition().index(), each.change()));
        }
    }

    /**
     * Cursor after a change. While pages reflect different log entries there is no exact position, and the watch must
     * start again.
     */
    private ChangeId cursorAfter(BufferedChange each) {
        boolean exact = initialState
                .map(state -> state.isConsistent() || each.streamPosition().index() > state.lastIndex())
                .orElse(true);
        return exact ? each.streamPosition().next() : ChangeId.NONE;
    }

    private boolean matches(BufferedChange each) {
        return !each.streamPosition().isBefore(next)
                && filter.matches(each.change().pool())
                && initialState
                        .map(state -> !state.reflects(
                                each.change().pool(), each.streamPosition().index()))
                        .orElse(true);
    }

    private void handleMissedChanges(ChangeId from) {
        if (buffer.isReplacedBySnapshot(from)) {
            readState(true);
        } else {
            closeAsTooSlow();
        }
    }

    private void closeAsTooSlow() {
        hub.remove(this);
        watcher.closedAsTooSlow();
    }

    private void send(ChangeId streamPosition, WatchMessage message) {
        watcher.send(hub.cursor(streamPosition), message);
    }

    /**
     * Initial state that a watch receives before the changes: the matching pools, read page by page.
     *
     * <p>The log continues between pages, so a later page reflects more changes than an earlier one. A change must be sent
     * after the initial state exactly if the page with its pool does not reflect it.
     */
    static final class InitialState {

        /** Number of pools per page. Limits how long a read locks the state. */
        static final int PAGE = 256;

        private record PageBoundary(Optional<PoolName> last, long index) {}

        private final List<PageBoundary> pages = new ArrayList<>();
        private final ArrayDeque<PoolView> unsent = new ArrayDeque<>();
        private Optional<PoolName> lastRead = Optional.empty();
        private boolean complete;

        void add(long logIndex, List<PoolView> pools) {
            unsent.addAll(pools);
            complete = pools.size() < PAGE;
            if (!pools.isEmpty()) {
                lastRead = Optional.of(pools.getLast().name());
            }
            pages.add(new PageBoundary(complete ? Optional.empty() : lastRead, logIndex));
        }

        Optional<PoolView> pollUnsent() {
            return Optional.ofNullable(unsent.poll());
        }

        Optional<PoolName> lastRead() {
            return lastRead;
        }

        boolean isComplete() {
            return complete;
        }

        boolean hasPages() {
            return !pages.isEmpty();
        }

        boolean hasSinglePage() {
            return complete && pages.size() == 1;
        }

        /** Last log entry that all pages reflect. */
        long firstIndex() {
            return pages.getFirst().index();
        }

        /** Whether all pages reflect the same log entries. */
        boolean isConsistent() {
            return firstIndex() == lastIndex();
        }

        /** Last log entry that any page reflects. */
        long lastIndex() {
            return pages.getLast().index();
        }

        /** Whether the page with this pool reflects the log entry {@code index}. */
        boolean reflects(PoolName pool, long index) {
            if (index > lastIndex()) {
                return false;
            }
            for (PageBoundary page : pages) {
                if (page.last().isEmpty() || pool.compareTo(page.last().get()) <= 0) {
                    return index <= page.index();
                }
            }
            return false;
        }
    }
}
