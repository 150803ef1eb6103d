package dev.coordinator.cli.top;

import dev.coordinator.cli.top.KeyReader.KeyPress;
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
            return view.quit();
        }
        if (view.help()) {
            return isText(key, "q") ? view.quit() : view.withHelp(false);
        }
        if (view.typing()) {
            return typed(view, key);
        }
        return view.opened().isEmpty() ? inList(view, key, names, page) : inPool(view, key, page, lines);
    }

    private static ViewState typed(ViewState view, KeyPress key) {
        String filter = view.filter();
        return switch (key.kind()) {
            case ENTER -> view.withFilter(filter, false);
            case ESCAPE -> view.withFilter("", false);
            case BACKSPACE ->
                view.withFilter(
                        filter.isEmpty() ? "" : filter.substring(0, filter.offsetByCodePoints(filter.length(), -1)),
                        true);
            case TEXT -> filter.length() < MAX_FILTER_LENGTH ? view.withFilter(filter + key.text(), true) : view;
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
            case HOME -> view.withSelection("");
            case END -> select(view, names, names.size() - 1);
            case ENTER -> names.isEmpty() ? view : view.openPool(names.get(at));
            case ESCAPE -> view.filter().isEmpty() ? view : view.withFilter("", false);
            case BACKSPACE, TERMINAL_CLOSED -> view;
            case TEXT -> command(view, key);
        };
    }

    /**
     * If the first pool is selected, the selection stays on the first position, even if another pool moves there.
     */
    private static ViewState select(ViewState view, List<String> names, int at) {
        return at <= 0 || names.isEmpty()
                ? view.withSelection("")
                : view.withSelection(names.get(Math.min(at, names.size() - 1)));
    }

    private static ViewState command(ViewState view, KeyPress key) {
        return switch (key.text()) {
            case "q" -> view.quit();
            case "?", "h" -> view.withHelp(true);
            case "/" -> view.withFilter(view.filter(), true);
            case "s" -> view.withOrder(view.sortOrder().next(), false);
            case "r" -> view.withOrder(view.sortOrder(), !view.reversed());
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
            case ESCAPE, BACKSPACE, ENTER -> view.closePool();
            case TEXT ->
                switch (key.text()) {
                    case "q" -> view.closePool();
                    case "?", "h" -> view.withHelp(true);
                    default -> view;
                };
            case TERMINAL_CLOSED -> view;
        };
    }

    private static boolean isText(KeyPress key, String text) {
        return key.kind() == KeyPress.KeyType.TEXT && key.text().equals(text);
    }
}
