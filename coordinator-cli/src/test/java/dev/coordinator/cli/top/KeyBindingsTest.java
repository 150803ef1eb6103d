package dev.coordinator.cli.top;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.cli.top.KeyReader.KeyPress;
import dev.coordinator.cli.top.ViewState.InputMode;
import dev.coordinator.cli.top.ViewState.SortOrder;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeyBindingsTest {

    private static final List<String> NAMES = List.of("a", "b", "c", "d", "e");

    private ViewState viewState = ViewState.first(SortOrder.TROUBLE);

    @Test
    void theSelectionStaysInTheList() {
        press(KeyPress.KeyType.DOWN);
        assertThat(viewState.selected()).isEqualTo("b");
        press(KeyPress.KeyType.PAGE_DOWN);
        assertThat(viewState.selected()).isEqualTo("e");
        press(KeyPress.KeyType.DOWN);
        assertThat(viewState.selected()).isEqualTo("e");
        press(KeyPress.KeyType.PAGE_UP);
        assertThat(viewState.selected()).isEqualTo("b");
        press(KeyPress.KeyType.UP);
        assertThat(viewState.selected()).isEmpty();
        press(KeyPress.KeyType.END);
        assertThat(viewState.selected()).isEqualTo("e");
        press(KeyPress.KeyType.HOME);
        assertThat(viewState.selected()).isEmpty();
    }

    @Test
    void enterOpensTheSelectedPoolAndEscapeReturnsToIt() {
        press(KeyPress.KeyType.ENTER);
        assertThat(viewState.opened()).isEqualTo("a");
        press(KeyPress.KeyType.ESCAPE);
        press(KeyPress.KeyType.DOWN);
        press(KeyPress.KeyType.DOWN);
        press(KeyPress.KeyType.ENTER);
        assertThat(viewState.opened()).isEqualTo("c");
        type("q");
        assertThat(viewState.opened()).isEmpty();
        assertThat(viewState.selected()).isEqualTo("c");
        assertThat(viewState.mode()).isNotEqualTo(InputMode.DONE);
    }

    @Test
    void anOpenPoolIsScrolledWithinItsLines() {
        press(KeyPress.KeyType.ENTER);
        press(KeyPress.KeyType.END);
        assertThat(viewState.scroll()).isEqualTo(7);
        press(KeyPress.KeyType.DOWN);
        assertThat(viewState.scroll()).isEqualTo(7);
        press(KeyPress.KeyType.PAGE_UP);
        assertThat(viewState.scroll()).isEqualTo(4);
        press(KeyPress.KeyType.HOME);
        press(KeyPress.KeyType.UP);
        assertThat(viewState.scroll()).isZero();
    }

    @Test
    void aFilterCanBeTypedKeptAndCleared() {
        type("/");
        type("q");
        type("x");
        press(KeyPress.KeyType.BACKSPACE);
        assertThat(viewState.query().filter()).isEqualTo("q");
        assertThat(viewState.mode()).isEqualTo(InputMode.TYPING);
        press(KeyPress.KeyType.ENTER);
        assertThat(viewState.mode()).isNotEqualTo(InputMode.TYPING);
        assertThat(viewState.query().filter()).isEqualTo("q");
        press(KeyPress.KeyType.ESCAPE);
        assertThat(viewState.query().filter()).isEmpty();
        type("/");
        type("z");
        press(KeyPress.KeyType.ESCAPE);
        assertThat(viewState.query().filter()).isEmpty();
        assertThat(viewState.mode()).isNotEqualTo(InputMode.TYPING);
    }

    @Test
    void theSortOrderCyclesAndCanBeReversed() {
        for (SortOrder sortOrder : List.of(SortOrder.NAME, SortOrder.LEASE, SortOrder.CHANGE, SortOrder.TROUBLE)) {
            type("r");
            type("s");
            assertThat(viewState.query().sortOrder()).isEqualTo(sortOrder);
            assertThat(viewState.query().reversed()).isFalse();
        }
        type("r");
        assertThat(viewState.query().reversed()).isTrue();
    }

    @Test
    void helpIsShownOverEveryView() {
        press(KeyPress.KeyType.ENTER);
        type("?");
        assertThat(viewState.mode()).isEqualTo(InputMode.HELP);
        press(KeyPress.KeyType.DOWN);
        assertThat(viewState.mode()).isNotEqualTo(InputMode.HELP);
        assertThat(viewState.opened()).isEqualTo("a");
    }

    @Test
    void quitAndAClosedTerminalEndTop() {
        press(KeyPress.KeyType.TERMINAL_CLOSED);
        assertThat(viewState.mode()).isEqualTo(InputMode.DONE);
        viewState = ViewState.first(SortOrder.NAME);
        type("q");
        assertThat(viewState.mode()).isEqualTo(InputMode.DONE);
    }

    @Test
    void anEmptyListHasNothingToOpen() {
        viewState = KeyBindings.handle(viewState, KeyPress.of(KeyPress.KeyType.ENTER), List.of(), 3, 0);
        viewState = KeyBindings.handle(viewState, KeyPress.of(KeyPress.KeyType.END), List.of(), 3, 0);
        assertThat(viewState).isEqualTo(ViewState.first(SortOrder.TROUBLE));
    }

    private void press(KeyPress.KeyType kind) {
        viewState = KeyBindings.handle(viewState, KeyPress.of(kind), NAMES, 3, 10);
    }

    private void type(String character) {
        viewState = KeyBindings.handle(viewState, KeyPress.text(character), NAMES, 3, 10);
    }
}
