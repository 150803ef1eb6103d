package dev.coordinator.cli.top;

import dev.coordinator.cli.pool.PoolText;
import dev.coordinator.v1.Pool;
import java.util.Comparator;

/**
 * State of the view that the user controls with keys.
 *
 * @param opened the pool that is open; empty if the list is shown
 * @param scroll number of lines of the open pool above the screen
 * @param selected the pool that Enter opens; empty for the first one of the list
 */
record ViewState(InputMode mode, String opened, int scroll, String selected, PoolQuery query) {

    enum InputMode {
        BROWSING,
        /** The filter is being edited. */
        TYPING,
        HELP,
        /** The user has quit. */
        DONE
    }

    /** @param filter part of the names of pools or primaries; empty for all pools */
    record PoolQuery(String filter, SortOrder sortOrder, boolean reversed) {}

    static ViewState first(SortOrder sortOrder) {
        return new ViewState(InputMode.BROWSING, "", 0, "", new PoolQuery("", sortOrder, false));
    }

    ViewState in(InputMode next) {
        return new ViewState(next, opened, scroll, selected, query);
    }

    ViewState openPool(String pool) {
        return new ViewState(mode, pool, 0, pool, query);
    }

    ViewState scrolledTo(int line) {
        return new ViewState(mode, opened, Math.max(0, line), selected, query);
    }

    /** Shows the list, with this pool selected. */
    ViewState select(String pool) {
        return new ViewState(mode, "", 0, pool, query);
    }

    ViewState sortedBy(SortOrder sortOrder, boolean reversed) {
        return new ViewState(mode, "", 0, "", new PoolQuery(query.filter(), sortOrder, reversed));
    }

    ViewState filteredBy(String filter) {
        return new ViewState(mode, "", 0, "", new PoolQuery(filter, query.sortOrder(), query.reversed()));
    }

    /** Sort order of the list of pools. The constants are the values of {@code --sort}. */
    enum SortOrder {
        TROUBLE("trouble"),
        NAME("name"),
        LEASE("lease left"),
        CHANGE("latest change");

        private final String label;

        SortOrder(String words) {
            this.label = words;
        }

        String label() {
            return label;
        }

        /** Pools that are equal in this order are sorted by name. */
        Comparator<Pool> comparator() {
            Comparator<Pool> first = switch (this) {
                case TROUBLE -> Comparator.comparingInt(PoolText::rank);
                case NAME -> Comparator.comparing(Pool::getName);
                case LEASE ->
                    Comparator.comparingLong(pool -> pool.hasPrimary() ? pool.getLeaseRemainingMs() : Long.MAX_VALUE);
                case CHANGE ->
                    Comparator.comparingLong(
                            pool -> -pool.getLastChange().getTime().getSeconds());
            };
            return first.thenComparing(Pool::getName);
        }

        /** The next order when the user presses the key. */
        SortOrder next() {
            return switch (this) {
                case TROUBLE -> NAME;
                case NAME -> LEASE;
                case LEASE -> CHANGE;
                case CHANGE -> TROUBLE;
            };
        }
    }
}
