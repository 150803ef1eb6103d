package dev.coordinator.cli.top;

import dev.coordinator.cli.pool.PoolText;
import dev.coordinator.v1.Pool;
import java.util.Comparator;

/**
 * State of the view that the user controls with keys.
 *
 * @param help whether the help is shown
 * @param opened the pool that is open; empty if the list is shown
 * @param scroll number of lines of the open pool above the screen
 * @param selected the pool that Enter opens; empty for the first one of the list
 * @param filter part of the names of pools or primaries; empty for all pools
 * @param typing whether the filter is being edited
 * @param isDone whether the user has quit
 */
record ViewState(
        boolean help,
        String opened,
        int scroll,
        String selected,
        String filter,
        boolean typing,
        SortOrder sortOrder,
        boolean reversed,
        boolean isDone) {

    static ViewState first(SortOrder sortOrder) {
        return new ViewState(false, "", 0, "", "", false, sortOrder, false, false);
    }

    ViewState withHelp(boolean shown) {
        return new ViewState(shown, opened, scroll, selected, filter, typing, sortOrder, reversed, isDone);
    }

    ViewState openPool(String pool) {
        return new ViewState(help, pool, 0, pool, filter, typing, sortOrder, reversed, isDone);
    }

    ViewState closePool() {
        return new ViewState(help, "", 0, selected, filter, typing, sortOrder, reversed, isDone);
    }

    ViewState scrolledTo(int line) {
        return new ViewState(help, opened, Math.max(0, line), selected, filter, typing, sortOrder, reversed, isDone);
    }

    ViewState withSelection(String pool) {
        return new ViewState(help, opened, scroll, pool, filter, typing, sortOrder, reversed, isDone);
    }

    ViewState withFilter(String text, boolean stillTyping) {
        return new ViewState(help, opened, scroll, "", text, stillTyping, sortOrder, reversed, isDone);
    }

    ViewState withOrder(SortOrder by, boolean backwards) {
        return new ViewState(help, opened, scroll, "", filter, typing, by, backwards, isDone);
    }

    ViewState quit() {
        return new ViewState(help, opened, scroll, selected, filter, typing, sortOrder, reversed, true);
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
