package dev.coordinator.cli.top;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.cli.top.KeyReader.KeyPress;
import dev.coordinator.cli.top.ScreenRenderer.ScreenSize;
import dev.coordinator.testing.Timeouts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jline.terminal.Attributes;
import org.jline.terminal.Size;
import org.jline.terminal.Terminal;
import org.jline.terminal.impl.LineDisciplineTerminal;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class JLineScreenTest {

    private static final Duration TIMEOUT = Timeouts.PATIENCE;

    private final ByteArrayOutputStream written = new ByteArrayOutputStream();
    private final LineDisciplineTerminal terminal =
            new LineDisciplineTerminal("test", "xterm", written, StandardCharsets.UTF_8);
    private final JLineScreen stage;

    JLineScreenTest() throws IOException {
        terminal.setSize(Size.of(60, 10));
        stage = new JLineScreen(terminal, written, false);
    }

    @AfterEach
    void stop() {
        stage.close();
    }

    @Test
    void theTerminalIsRestored() throws IOException {
        assertThat(written.toString(StandardCharsets.UTF_8)).contains("\u001b[?1049h", "\u001b[?25l");
        assertThat(terminal.getAttributes().getLocalFlag(Attributes.LocalFlag.ECHO))
                .isFalse();
        assertThat(terminal.getAttributes().getLocalFlag(Attributes.LocalFlag.ICANON))
                .isFalse();
        assertThat(terminal.getAttributes().getLocalFlag(Attributes.LocalFlag.ISIG))
                .isTrue();
        assertThat(terminal.getAttributes().getControlChar(Attributes.ControlChar.VSUSP))
                .isZero();

        List<Attributes> set = new ArrayList<>();
        LineDisciplineTerminal watched = new LineDisciplineTerminal("test", "xterm", written, StandardCharsets.UTF_8) {
            @Override
            public void setAttributes(Attributes attributes) {
                set.add(attributes);
                super.setAttributes(attributes);
            }
        };
        Attributes original = watched.getAttributes();
        JLineScreen another = new JLineScreen(watched, written, false);
        written.reset();
        another.close();
        another.close();

        assertThat(written.toString(StandardCharsets.UTF_8))
                .containsOnlyOnce("\u001b[?1049l")
                .contains("\u001b[?25h");
        Attributes last = set.get(set.size() - 1);
        assertThat(last.getLocalFlags()).isEqualTo(original.getLocalFlags());
        assertThat(last.getControlChars()).isEqualTo(original.getControlChars());
    }

    @Test
    void theTerminalIsRestoredWhenTheLibraryClosesItFirst() throws IOException {
        stage.size();
        terminal.close();
        written.reset();

        stage.show(List.of("late"));
        assertThat(stage.readKey(TIMEOUT)).contains(KeyPress.of(KeyPress.KeyType.TERMINAL_CLOSED));
        stage.close();

        assertThat(written.toString(StandardCharsets.UTF_8)).containsOnlyOnce("\u001b[?1049l");
    }

    @Test
    void nothingIsDrawnOnARestoredTerminal() {
        stage.close();
        int length = written.size();

        stage.show(List.of("late"));

        assertThat(written.size()).isEqualTo(length);
    }

    @Test
    void onlyChangedLinesAreDrawnAgain() {
        stage.size();
        stage.show(List.of("one", "two"));
        int length = written.size();
        stage.show(List.of("one", "two"));
        assertThat(written.toString(StandardCharsets.UTF_8).substring(length)).doesNotContain("one", "two");

        stage.show(List.of("one", "other"));

        assertThat(written.toString(StandardCharsets.UTF_8).substring(length))
                .contains("ther")
                .doesNotContain("one");
    }

    @Test
    void wideCharactersAreNotDrawnBeyondTheEdge() {
        stage.size();
        stage.show(List.of("\u6f22".repeat(60)));

        assertThat(written.toString(StandardCharsets.UTF_8).chars().filter(point -> point == '\u6f22'))
                .hasSize(30);
    }

    @Test
    void aNewSizeOfTheTerminalIsNoticed() {
        assertThat(stage.size()).isEqualTo(new ScreenSize(60, 10, false));
        terminal.setSize(Size.of(40, 20));

        terminal.raise(Terminal.Signal.WINCH);

        assertThat(stage.size()).isEqualTo(new ScreenSize(40, 20, false));
    }

    @Test
    void keysAreRead() throws IOException {
        terminal.processInputBytes("s\u001b[B".getBytes(StandardCharsets.UTF_8));

        assertThat(stage.readKey(TIMEOUT)).contains(KeyPress.text("s"));
        assertThat(stage.readKey(TIMEOUT)).contains(KeyPress.of(KeyPress.KeyType.DOWN));
        assertThat(stage.readKey(Duration.ofMillis(1))).isEqualTo(Optional.empty());
    }
}
