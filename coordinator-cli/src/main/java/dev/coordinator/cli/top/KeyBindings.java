package dev.coordinator.cli.top;

import dev.coordinator.cli.top.KeyReader.KeyPress;
import dev.coordinator.cli.top.ViewState.InputMode;
import java.util.List;

/** Key bindings: the new view state after a key press. */
final class KeyBindings {

    private static final int MAX_FILTER_LENGTH = 100;

    private KeyBindings() {}

    /**
     * @param names names of the listed pools, in order
     * @param page number of lines per page
     * @param lines total number of lines of the open pool
     */
    static ViewState handle(ViewState view, KeyPress key, List<String> names, int page, int lines) {
        if (key.kind() == KeyPress.KeyType.TERMINAL_CLOSED) {
            return view.in(InputMode.DONE);
        }
        return switch (view.mode()) {
            case BROWSING -> view.opened().isEmpty() ? inList(view, key, names, page) : inPool(view, key, page, lines);
            case TYPING -> typed(view, key);
            case HELP -> view.in(key.equals(KeyPress.text("q")) ? InputMode.DONE : InputMode.BROWSING);
            case DONE -> view;
        };
    }

    private static ViewState typed(ViewState view, KeyPress key) {
        String filter = view.query().filter();
        return switch (key.kind()) {
            case ENTER -> view.in(InputMode.BROWSING);
            case ESCAPE -> view.filteredBy("").in(InputMode.BROWSING);
            case BACKSPACE ->
                view.filteredBy(
                        filter.isEmpty() ? "" : filter.substring(0, filter.offsetByCodePoints(filter.length(), -1)));
            case TEXT -> filter.length() < MAX_FILTER_LENGTH ? view.filteredBy(filter + key.text()) : view;
            default -> view;
        };
    }

    private static ViewState inList(ViewState view, KeyPress key, List<String> names, int page) {
        int at = Math.max(0, names.indexOf(view.selected()));
        return switch (key.kind()) {
            case UP -> select(view, names, at - 1);
            case DOWN -> select(view, names, at + 1);
            case PAGE_UP -> select(view, names, at - page);
            case PAGE_DOWN -> select(view, names, at + page);
            case HOME -> view.select("");
            case END -> select(view, names, names.size() - 1);
            case ENTER -> names.isEmpty() ? view : view.openPool(names.get(at));
            case ESCAPE -> view.query().filter().isEmpty() ? view : view.filteredBy("");
            case BACKSPACE, TERMINAL_CLOSED -> view;
            case TEXT -> command(view, key);
        };
    }

    /**
     * If the first pool is selected, the selection stays on the first position, even if another pool moves there.
     */
    private static ViewState select(ViewState view, List<String> names, int at) {
        return at <= 0 || names.isEmpty() ? view.select("") : view.select(names.get(Math.min(at, names.size() - 1)));
    }

    private static ViewState command(ViewState view, KeyPress key) {
        return switch (key.text()) {
            case "q" -> view.in(InputMode.DONE);
            case "?", "h" -> view.in(InputMode.HELP);
            case "/" -> view.select("").in(InputMode.TYPING);
            case "s" -> view.sortedBy(view.query().sortOrder().next(), false);
            case "r" -> view.sortedBy(view.query().sortOrder(), !view.query().reversed());
            default -> view;
        };
    }

    private static ViewState inPool(ViewState view, KeyPress key, int page, int lines) {
        int last = Math.max(0, lines - page);
        int at = Math.min(view.scroll(), last);
        return switch (key.kind()) {
            case UP -> view.scrolledTo(at - 1);
            case DOWN -> view.scrolledTo(Math.min(last, at + 1));
            case PAGE_UP -> view.scrolledTo(at - page);
            case PAGE_DOWN -> view.scrolledTo(Math.min(last, at + page));
            case HOME -> view.scrolledTo(0);
            case END -> view.scrolledTo(last);
            case ESCAPE, BACKSPACE, ENTER -> view.select(view.selected());
            case TEXT ->
                switch (key.text()) {
                    case "q" -> view.select(view.selected());
                    case "?", "h" -> view.in(InputMode.HELP);
                    default -> view;
                };
            case TERMINAL_CLOSED -> view;
        };
    }
}
