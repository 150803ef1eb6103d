package dev.coordinator.server.watch;

import dev.coordinator.server.lease.PoolName;
import dev.coordinator.server.lease.PoolView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Initial state that a watch receives before the changes: the matching pools, read page by page.
 *
 * <p>The log continues between pages, so a later page reflects more changes than an earlier one. A change must be sent
 * after the initial state exactly if the page with its pool does not reflect it.
 */
final class InitialState {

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
            lastRead = Optional.of(pools.get(pools.size() - 1).name());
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

    /** Last log entry that all pages reflect. */
    long firstIndex() {
        return pages.get(0).index();
    }

    /** Whether all pages reflect the same log entries. */
    boolean isConsistent() {
        return firstIndex() == lastIndex();
    }

    /** Last log entry that any page reflects. */
    long lastIndex() {
        return pages.get(pages.size() - 1).index();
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
